#include "libs/registry/request/body.h"

#include <algorithm>

#include "libs/registry/authorization/node_access.h"
#include "libs/registry/insight/serve.h"
#include "libs/registry/subresources/subresource.h"
#include "libs/registry/transaction/serve.h"

namespace coxswain::registry {

std::size_t max_body_bytes(const Call& call) {
  constexpr std::size_t kOptions = 64 * 1024;    // the body limit of reads and deletions
  if (call.user.name.empty()) return 1024;       // health and version requests need no body
  constexpr std::size_t kOfMachine = 16 * 1024;  // the certificate request of a machine has about 1 KiB
  if (call.info.resource == "certificatesigningrequests" && is_node_or_joining(call.user)) return kOfMachine;
  const std::string& verb = call.info.verb;
  const bool carries_object = verb == "create" || verb == "update" || verb == "patch" ||
                              call.handler == handle_insight || call.handler == handle_transaction;
  return carries_object ? static_cast<std::size_t>(-1) : kOptions;
}

api::ApiResult<void> unpack_body(Call& call) {
  constexpr std::size_t kMaxBytes = 3 * 1024 * 1024;  // Kubernetes' limit, applied after decompression
  if (call.subresource != nullptr && call.subresource->is_proxy) return {};
  if (http::find_header(call.request().headers, "Content-Encoding").empty()) return {};
  const Result<void> unpacked =
      http::unpack_body(call.exchange->mutable_request(), std::min(kMaxBytes, max_body_bytes(call)));
  if (unpacked.ok()) {
    if (call.exchange->hold_unpacked_body()) return {};
    return api::too_many_requests("too many large requests are being handled; try again later", 1);
  }
  const Error& error = unpacked.error();
  switch (error.code) {
    case ErrorCode::kResourceExhausted:
      return api::request_too_large(error.message);
    case ErrorCode::kUnimplemented:
      return api::Status(415, "UnsupportedMediaType", error.message);
    default:
      return api::bad_request(error.message);
  }
}

}  // namespace coxswain::registry
