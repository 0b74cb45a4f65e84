// Shows what a deletion would take with it (/insight/v1/deletion-preview).
#pragma once

#include "cli/selection.h"

namespace coxswain::cli {

// Prints the preview of each item, and returns the exit code.
int preview_deletion(const Session& session, const std::vector<Item>& items, const std::string& propagation);

// On a terminal, shows a large cascade or the loss of a volume, and asks. It also asks if a preview fails, or
// if there are too many items to examine. Otherwise it returns true, also if the server has no preview.
bool user_accepts_cascade(const Session& session, const std::vector<Item>& items,
                          const std::string& propagation);

// A few sentences about what the deletion of one object would take with it; "" if that is nothing.
std::string warning_before_deletion(const Session& session, const std::string& kind, const std::string& ns,
                                    const std::string& name);

}  // namespace coxswain::cli
