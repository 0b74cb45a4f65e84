#include "libs/registry/request/credential_id.h"

#include "libs/common/base/strings.h"
#include "libs/http/certificate_digest.h"
#include "libs/registry/transaction/staged_exchange.h"

namespace coxswain::registry {

UserInfo user_with_credential_id(const Call& call) {
  UserInfo user = call.user;
  if (call.impersonator != nullptr || !call.core.options.authenticate || call.exchange == nullptr)
    return user;
  const http::CertificateDigest* const digest =
      http::certificate_digest(call.staged == nullptr ? *call.exchange : staged_exchange_of(call).client());
  if (digest == nullptr) return user;
  auto details = std::make_shared<UserDetails>();
  details->extra.emplace_back("authentication.kubernetes.io/credential-id",
                              "X509SHA256=" + hex_encode({digest->data(), digest->size()}));
  user.details = std::move(details);
  return user;
}

}  // namespace coxswain::registry
