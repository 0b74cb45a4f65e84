// Input: the body of POST /transaction/v1.
#include "libs/registry/request/local_exchange.h"
#include "libs/registry/transaction/requests.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace coxswain;
  const auto requests = registry::parse_transaction({reinterpret_cast<const char*>(data), size});
  if (!requests.ok()) return 0;
  COX_CHECK(!requests->empty() && requests->size() <= registry::kMostRequestsOfTransaction);
  for (const auto& [method, target, content_type, body] : *requests) {
    const http::Request request = registry::make_request(method, target, body, content_type);
    COX_CHECK(request.method != "GET" && request.path.starts_with("/api"));
    COX_CHECK((target + content_type).find_first_of("\r\n") == std::string::npos);
    COX_CHECK(body.empty() || json::parse(body).ok());
  }
  return 0;
}
