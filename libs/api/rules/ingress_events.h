// The parts of coxswain-ingress's events that `coxctl why` reads.
#pragma once

#include <string>

namespace coxswain::api {

inline constexpr char kNotRouted[] = "NotRouted";
inline constexpr char kCertificateExpired[] = "CertificateExpired";
inline constexpr char kCertificateExpiresSoon[] = "CertificateExpiresSoon";

// The message of NotRouted lists problems, with this character and a space between them.
inline constexpr char kProblemSeparator = ';';
// Follows the name of a Service, and ends the problem.
inline constexpr char kServiceIsMissing[] = " does not exist in this namespace: create it";
// Follows the name of a Secret and a space, and ends the problem.
inline constexpr char kSecretIsMissing[] =
    "does not exist in this namespace with the type kubernetes.io/tls: run kubectl create secret tls";

// An event about a certificate is valid only for the version of the Secret that it names.
inline std::string secret_in_event(const std::string& name, const std::string& resource_version) {
  return "the Secret " + name + " (version " + resource_version + ")";
}

}  // namespace coxswain::api
