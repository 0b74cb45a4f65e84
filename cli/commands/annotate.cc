#include "cli/metadata_edit.h"

namespace coxswain::cli {

Command annotate_command() {
  return metadata_command(MetadataMap::kAnnotations,
                          {.name = "annotate",
                           .summary = "Set or remove annotations",
                           .examples = "Examples:\n"
                                       "  coxctl annotate deployment/web owner='Team Shop'\n"
                                       "  coxctl annotate pods --all owner-"});
}

}  // namespace coxswain::cli
