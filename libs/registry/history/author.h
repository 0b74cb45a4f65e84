// The author of a change, as the history stores it.
#pragma once

#include <string>
#include <string_view>

namespace coxswain::registry {

struct Call;

// The parts point into the encoded text. All are empty if the author is unknown.
struct Author {
  std::string_view user;
  std::string_view impersonator;  // the sender, if it has impersonated `user`
  std::string_view verb;
  std::string_view subresource;
  std::string_view field_manager;  // the client chooses this part and the next ones
  std::string_view user_agent;
  std::string_view command_id;  // the same for all writes of one run of kubectl or coxctl
};

std::string encode_author(const Call& call);
Author decode_author(std::string_view text);

}  // namespace coxswain::registry
