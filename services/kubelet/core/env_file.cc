#include "services/kubelet/core/env_file.h"

#include <algorithm>
#include <string>

namespace coxswain::kubelet {

Result<std::string_view> find_in_env_file(std::string_view text, std::string_view key) {
  std::string_view rest = text;
  const auto take = [&](std::size_t bytes) {
    const std::string_view taken = rest.substr(0, bytes);
    rest.remove_prefix(taken.size());
    return taken;
  };
  const auto is_at_line_end = [&] {
    take(rest.find_first_not_of(" \t\r"));
    return rest.empty() || rest[0] == '#' || rest[0] == '\n';
  };
  const auto malformed = [&] {
    const auto line = 1 + std::count(text.data(), rest.data(), '\n');
    return make_error(ErrorCode::kInvalidArgument,
                      "line " + std::to_string(line) + " must have the form NAME='value'");
  };
  for (; !rest.empty(); take(rest.find('\n')), take(1)) {
    if (is_at_line_end()) continue;
    const std::string_view name = take(rest.find_first_of("=\n"));
    if (!rest.starts_with('=') || name.empty() || name.back() == ' ' || name.back() == '\t')
      return malformed();
    take(1);
    std::string_view value;  // stays empty if a blank follows, as in a shell
    if (!rest.starts_with(' ') && !rest.starts_with('\t')) {
      const std::size_t end = rest.find('\'', 1);
      if (!rest.starts_with('\'') || end == std::string_view::npos) return malformed();
      value = take(end + 1).substr(1, end - 1);
      if (!is_at_line_end() || value.contains('\0')) return malformed();
    }
    if (name == key) return value;
  }
  return std::string_view();
}

}  // namespace coxswain::kubelet
