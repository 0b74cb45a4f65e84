// Tests are compiled without optimisation. The linker keeps the first copy of each template function, so
// their slow copies of std::string would replace those of the libraries under test. Tests link this file
// first, which can halve their time.
#include <string>
#include <string_view>
#include <vector>

template class std::basic_string<char>;
template class std::basic_string_view<char>;
template class std::vector<std::string>;
