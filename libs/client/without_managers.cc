#include "libs/client/without_managers.h"

#include <cstring>

#include "libs/common/json/compact_text.h"

namespace coxswain::client {

std::string_view without_managers(std::string_view text, std::string& buffer) {
  // No JSON string can contain this, because its quotes would be escaped.
  constexpr std::string_view kStart = R"(,"managedFields":[{"manager":)";
  constexpr std::size_t kList = kStart.find('[');
  buffer.clear();
  while (const void* found = memmem(text.data(), text.size(), kStart.data(), kStart.size())) {
    const auto at = static_cast<std::size_t>(static_cast<const char*>(found) - text.data());
    if (buffer.empty()) buffer.reserve(text.size());
    buffer += text.substr(0, at);
    text.remove_prefix(json::behind_value(text, at + kList));
  }
  if (buffer.empty()) return text;
  return buffer += text;
}

}  // namespace coxswain::client
