#include "cli/cordon.h"

namespace coxswain::cli {

Command cordon_command() {
  return cordoning_command(true, {.name = "cordon",
                                  .summary = "Keep new pods away from nodes",
                                  .examples = "Example:\n  coxctl cordon node-1"});
}

}  // namespace coxswain::cli
