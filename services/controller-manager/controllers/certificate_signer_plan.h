// Decides which certificate an approved CertificateSigningRequest gets. Pure. Source: Kubernetes
// documentation, "Kubernetes signers".
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/common/pki/signer.h"

namespace coxswain::controllers {

bool is_built_in_signer(std::string_view signer);

// `signer` is a built-in signer. An error says why this signer never signs the request.
Result<pki::Grant> plan_certificate(std::string_view signer, const pki::RequestedNames& names,
                                    const std::vector<std::string>& usages,
                                    std::optional<std::int32_t> expiration_seconds, std::int64_t now_unix_ms);

}  // namespace coxswain::controllers
