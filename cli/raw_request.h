// The flag --raw: a request to any path of the server.
#pragma once

#include <string>
#include <vector>

#include "cli/session.h"

namespace coxswain::cli {

// Sends the content of the one file in `files`, if there is one, and prints the answer as it arrives. Returns
// the exit code.
int send_raw_request(const GlobalOptions& global, const std::string& method, const std::string& path,
                     const std::vector<std::string>& files);

}  // namespace coxswain::cli
