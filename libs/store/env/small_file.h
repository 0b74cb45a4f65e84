// Reads and replaces the small text files of a data directory, such as FORMAT and MEMBER.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "libs/store/env/env.h"

namespace coxswain::store {

// Returns at most `limit` bytes, or nullopt if the file does not exist.
Result<std::optional<std::string>> read_small_file(Env& env, const std::string& path, std::size_t limit);

// Writes the file durably. After a crash, it has either its old or its new text.
Result<void> replace_small_file(Env& env, const std::string& dir, const std::string& name,
                                std::string_view text);

// Inserts a second line, which has `label` and the CRC-32C of `text`. The first line names the format.
std::string add_checksum_line(std::string text, std::string_view label);

// Returns the text without that line, or nullopt if the checksum is wrong. Earlier releases wrote no such
// line, so a text without it is returned as it is.
std::optional<std::string> remove_checksum_line(std::string_view text, std::string_view label);

}  // namespace coxswain::store
