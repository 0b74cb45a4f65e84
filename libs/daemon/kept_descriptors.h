// Descriptors that stay open across restart_process(), for a daemon that has left root and could not open
// them again. The list is in the environment.
#pragma once

#include <map>
#include <string>

#include "libs/common/files/descriptor.h"

namespace coxswain {

// Call it before the first thread starts. The descriptor must stay open while a restart is possible.
void keep_across_restart(const std::string& name, const Descriptor& descriptor);

// The numbers of the descriptors that this process has kept, before or after its restart, by name.
std::map<std::string, int> kept_descriptors();

}  // namespace coxswain
