#include "libs/registry/history/author.h"

#include "libs/common/base/utf8.h"
#include "libs/common/base/wire.h"
#include "libs/registry/request/call.h"

namespace coxswain::registry {

std::string encode_author(const Call& call) {
  constexpr std::size_t kMostUserBytes = 400, kMostOtherBytes = 128, kMostCommandIdBytes = 16;
  const http::Request& request = call.request();
  std::string text;
  text.reserve(160);
  put_bytes(&text, utf8_start(call.user.name, kMostUserBytes));
  put_bytes(&text, call.impersonator == nullptr ? "" : utf8_start(call.impersonator->name, kMostUserBytes));
  for (const std::string_view part :
       {std::string_view(call.info.verb), std::string_view(call.info.subresource),
        std::string_view(request.query_value("fieldManager")),
        http::find_header(request.headers, "User-Agent")})
    put_bytes(&text, utf8_start(part, kMostOtherBytes));
  put_bytes(&text, http::find_header(request.headers, "Kubectl-Session").substr(0, kMostCommandIdBytes));
  return text;
}

Author decode_author(std::string_view text) {
  WireReader in(text);
  return {in.bytes(), in.bytes(), in.bytes(), in.bytes(), in.bytes(), in.bytes(), in.bytes()};
}

}  // namespace coxswain::registry
