// Master keys in a file: one in each line, as 32 bytes in base64. Lines that begin with '#' are comments.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "libs/registry/sealing/key_wrapper.h"

namespace coxswain::registry::sealing {

struct MasterKey {
  std::string id;  // derived from the key; not secret
  pki::CipherKey key;
};
// Returns at least one key. Errors never quote the text.
Result<std::vector<MasterKey>> parse_key_file(std::string_view text);

// While the file is missing, the only master key is derived from the file `seed_path`, unless that path is
// empty. So api-servers that share their CA key have the same master key without copying another file. keep()
// writes that key to `path`, after which the seed is not needed. A key that was read once can unwrap until
// the process ends, whatever happens to the file.
std::unique_ptr<KeyWrapper> open_key_file(std::string path, std::string seed_path);

}  // namespace coxswain::registry::sealing
