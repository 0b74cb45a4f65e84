// CertificateSigningRequests. Their status has two parts with rules of their own: the approval, and the
// certificate.
#pragma once

#include "libs/registry/kinds/kind.h"

namespace coxswain::registry {

enum class RequestPart : std::uint8_t { kNone, kApproval, kCertificate };

// Keeps only the changes to the part of `status` that the request may write.
void prepare_request_change(const Context& context, RequestPart part, const json::Value& old,
                            json::Value& object);
void validate_request_change(RequestPart part, const json::Value& old, const json::Value& object,
                             FieldErrors& errors);
// `old` is null for a new object.
void validate_request(const json::Value* old, const json::Value& object, FieldErrors& errors);

// Each stored request has one claim (Strategy::claims), which begins with this prefix for its user.
std::string request_claims_of(std::string_view user);

}  // namespace coxswain::registry
