// Shows what a deletion would take with it (/insight/v1/deletion-preview).
#pragma once

#include "cli/selection.h"

namespace coxswain::cli {

// Prints the preview of each item, and returns the exit code.
int preview_deletion(const Session& session, const std::vector<Item>& items, const std::string& propagation);

// On a terminal, shows a large cascade or the loss of a volume, and asks. Otherwise it returns true, also if
// the server has no preview.
bool user_accepts_cascade(const Session& session, const std::vector<Item>& items,
                          const std::string& propagation);

}  // namespace coxswain::cli
