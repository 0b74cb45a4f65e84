// The text that --record writes into the annotation kubernetes.io/change-cause. `rollout history` shows it.
#pragma once

#include <string>
#include <vector>

namespace coxswain::cli {

inline constexpr char kChangeCause[] = "kubernetes.io/change-cause";

// `words` are the arguments of coxctl. Credentials are replaced, because all readers of the object see the
// text. For a Secret, the text ends before the first flag, because a patch may contain its values. Pure.
std::string change_cause(const std::vector<std::string>& words, bool is_for_secret);

// The arguments of this process. main() sets them before it runs a command.
std::vector<std::string>& own_arguments();

}  // namespace coxswain::cli
