#include "libs/client/without_managers.h"

#include <cstring>

#include "libs/common/json/compact_text.h"

namespace coxswain::client {

std::string_view without_managers(std::string_view text, std::string& buffer) {
  // No JSON string can contain this, because its second quote would be escaped.
  constexpr std::string_view kStart = R"("managedFields":[{)";
  constexpr std::size_t kList = kStart.find('[');
  buffer.clear();
  while (const void* found = memmem(text.data(), text.size(), kStart.data(), kStart.size())) {
    const auto at = static_cast<std::size_t>(static_cast<const char*>(found) - text.data());
    if (buffer.empty()) buffer.reserve(text.size());
    const bool is_member =
        at > 0 && (text[at - 1] == ',' || text[at - 1] == '{');  // not the end of a longer name
    buffer += text.substr(0, is_member ? at : at + kList);
    text.remove_prefix(is_member ? json::behind_value(text, at + kList) : at + kList);
    if (buffer.ends_with(','))
      buffer.pop_back();
    else if (is_member && text.starts_with(','))
      text.remove_prefix(1);
  }
  if (buffer.empty()) return text;
  return buffer += text;
}

}  // namespace coxswain::client
