#include "cli/cordon.h"

namespace coxswain::cli {

Command uncordon_command() {
  return cordoning_command(false, {.name = "uncordon",
                                   .summary = "Allow new pods on nodes again",
                                   .examples = "Example:\n  coxctl uncordon node-1"});
}

}  // namespace coxswain::cli
