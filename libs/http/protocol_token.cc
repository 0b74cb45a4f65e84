#include "libs/http/protocol_token.h"

#include "libs/common/base/strings.h"
#include "libs/http/websocket.h"

namespace coxswain::http {

void move_protocol_token(Request& head) {
  constexpr std::string_view kPrefix = "base64url.bearer.authorization.k8s.io.";
  if (!websocket::is_upgrade(head)) return;
  std::string token;
  for (auto& [name, value] : head.headers) {
    if (!iequals(name, "Sec-WebSocket-Protocol") || !value.contains(kPrefix)) continue;
    std::vector<std::string> kept;
    for (const std::string& part : split(value, ',')) {
      const std::string_view protocol = trim(part);
      if (protocol.starts_with(kPrefix))
        token = base64url_decode(protocol.substr(kPrefix.size())).value_or("");
      else
        kept.emplace_back(protocol);
    }
    value = join(kept, ", ");
  }
  if (!token.empty() && find_header(head.headers, "Authorization").empty())
    head.headers.emplace_back("Authorization", "Bearer " + token);
}

}  // namespace coxswain::http
