// Generates the man pages of coxctl from the descriptions of its commands. Pure.
#pragma once

#include <map>
#include <string>

#include "libs/common/flags/syntax.h"

namespace coxswain::cli {

// Returns a page in roff for the program and for each command, by file name: "coxctl-store-status.1". The
// pages have no date, so that a package can be built reproducibly.
std::map<std::string, std::string> manual_pages(const flags::Syntax& program);

}  // namespace coxswain::cli
