#include "cli/metadata_edit.h"

namespace coxswain::cli {

Command label_command() {
  return metadata_command(MetadataMap::kLabels,
                          {.name = "label",
                           .summary = "Set or remove labels",
                           .examples = "Examples:\n"
                                       "  coxctl label node node-1 disk=ssd\n"
                                       "  coxctl label pods -l app=web tier=front --overwrite\n"
                                       "  coxctl label deployment/web canary-"});
}

}  // namespace coxswain::cli
