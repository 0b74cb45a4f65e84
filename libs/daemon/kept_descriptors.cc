#include "libs/daemon/kept_descriptors.h"

#include <unistd.h>

#include <cstdlib>

#include "libs/common/base/strings.h"

namespace coxswain {
namespace {

// The first line is the pid, which tells a restart from a child process. The other lines are "NUMBER NAME".
constexpr const char* kVariable = "COXSWAIN_KEPT_DESCRIPTORS";

}  // namespace

void keep_across_restart(const std::string& name, const Descriptor& descriptor) {
  std::map<std::string, int> all = kept_descriptors();
  all[name] = descriptor.get();
  std::string text = std::to_string(::getpid());
  for (const auto& [kept_name, number] : all) text += "\n" + std::to_string(number) + " " + kept_name;
  ::setenv(kVariable, text.c_str(), 1);
}

std::map<std::string, int> kept_descriptors() {
  const char* const text = std::getenv(kVariable);
  std::map<std::string, int> out;
  if (text == nullptr || !std::string_view(text).starts_with(std::to_string(::getpid()) + "\n")) return out;
  for (const std::string& line : split(text, '\n')) {
    const std::size_t space = line.find(' ');
    const auto number = parse_uint64(line.substr(0, space));
    if (number && space != std::string::npos) out[line.substr(space + 1)] = static_cast<int>(*number);
  }
  return out;
}

}  // namespace coxswain
