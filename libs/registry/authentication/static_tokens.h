// The file of --token-auth-file. Each line is TOKEN,USER,UID, optionally followed by ,"GROUP,GROUP". Pure.
#pragma once

#include "libs/common/base/text_map.h"
#include "libs/registry/catalogue/strategy.h"

namespace coxswain::registry {

// Returns the users by token. Errors never quote the text.
Result<TextMap<UserInfo>> parse_static_tokens(std::string_view text);

}  // namespace coxswain::registry
