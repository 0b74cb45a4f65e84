#include "cli/streams/detach_keys.h"

#include "libs/common/base/strings.h"

namespace coxswain::cli::streams {

Result<DetachKeys> DetachKeys::parse(std::string_view text) {
  constexpr std::string_view kWithControl = "@abcdefghijklmnopqrstuvwxyz[\\]^_";
  DetachKeys out;
  for (const std::string& key : split(text, ',')) {
    const std::size_t control =
        key.size() == 6 && key.starts_with("ctrl-") ? kWithControl.find(key[5]) : key.npos;
    if (control == key.npos && key.size() != 1 && key != "DEL") {
      return make_error(ErrorCode::kInvalidArgument, "--detach-keys has the unknown key \"" + key +
                                                         "\": write keys such as ctrl-p,ctrl-q");
    }
    out.keys_ += control != key.npos ? static_cast<char>(control) : key == "DEL" ? '\x7f' : key[0];
  }
  return out;
}

std::string DetachKeys::filter(std::string_view typed) {
  if (keys_.empty()) return std::string(typed);
  std::string out;
  for (const char key : typed) {
    if (were_pressed()) break;
    for (held_ += key; !keys_.starts_with(held_); held_.erase(0, 1)) out += held_.front();
  }
  return out;
}

}  // namespace coxswain::cli::streams
