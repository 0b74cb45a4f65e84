// The text that --record writes into the annotation kubernetes.io/change-cause. `rollout history` shows it.
#pragma once

#include <string>
#include <vector>

namespace coxswain::cli {

inline constexpr char kChangeCause[] = "kubernetes.io/change-cause";

// `words` are the arguments of coxctl. `command`, such as "coxctl scale", is parsed from them.
// All readers of the object see the text, so it has no credentials and no patch. Pure.
std::string make_change_cause(const std::string& command, const std::vector<std::string>& words);

// That of this process. main() sets it before it runs the command.
std::string& own_change_cause();

}  // namespace coxswain::cli
