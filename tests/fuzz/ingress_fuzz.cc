// Fuzzes the bytes that clients and backends send to the ingress proxy. A zero byte switches the sender.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "libs/common/base/check.h"
#include "libs/common/base/strings.h"
#include "services/ingress/session.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace coxswain::ingress;  // NOLINT
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const Client client{"198.51.100.7", 80, false};
  // A backend must parse the forwarded request in the same way as the proxy parsed the original.
  if (const auto request = parse_request(bytes.substr(0, head_size(bytes, 0)));
      request.ok() && request->fields.size() < 150) {
    const std::string written = write_request(*request, client);
    auto again = parse_request(written);
    // Forwarding adds a CDN-Loop header, so the forwarded request may correctly be refused as a loop (508).
    if (!again.ok() && std::string_view(again.error().status).starts_with("508")) return 0;
    COX_CHECK(head_size(written, 0) == written.size() && again.ok());
    COX_CHECK(!again->fields.empty() && again->fields.back().first == "CDN-Loop");
    again->fields.pop_back();
    COX_CHECK(again->host == request->host && again->path == request->path &&
              again->fields == request->fields);
    COX_CHECK(again->framing.kind == request->framing.kind &&
              again->framing.length == request->framing.length);
  }
  Table table;
  table.sites[""].prefix[""] = std::make_shared<std::vector<Endpoint>>(2);
  Session session(client, 1);
  bool is_client = true;
  for (const std::string& part : coxswain::split(bytes, '\0')) {
    if (is_client)
      session.from_client += part;
    else if (session.link() != 0 && part.empty())
      session.backend_ended(true);
    else if (session.wants_backend_bytes())
      session.from_backend += part;
    is_client = !is_client;
    session.advance(table);
    session.to_client.clear();
    session.to_backend.clear();
  }
  return 0;
}
