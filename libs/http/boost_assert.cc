// Boost calls these functions when one of its assertions fails. A client's bytes can cause that, so they
// throw an exception, which aborts only the work for that client.
#include <stdexcept>
#include <string>
#include <boost/assert.hpp>

namespace boost {

void assertion_failed(char const* expression, char const* function, char const* file, long line) {
  throw std::logic_error("assertion of Boost failed: " + std::string(expression) + " in " + function + ", " +
                         file + ":" + std::to_string(line));
}

void assertion_failed_msg(char const* expression, char const* message, char const* function, char const* file,
                          long line) {
  assertion_failed((std::string(expression) + " (" + message + ")").c_str(), function, file, line);
}

}  // namespace boost
