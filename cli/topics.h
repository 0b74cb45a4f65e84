// The help of coxctl itself, with its commands grouped by topic. Pure.
#pragma once

#include <string>

#include "libs/common/flags/syntax.h"

namespace coxswain::cli {

// For a command, this is flags::help_text(). A command that topics.cc does not name is listed last.
std::string help_by_topic(const flags::Parsed& parsed);

}  // namespace coxswain::cli
