// The parts of coxswain-ingress's events that `coxctl why` reads.
#pragma once

namespace coxswain::api {

inline constexpr char kNotRouted[] = "NotRouted";

// The message of NotRouted lists problems, with this character and a space between them.
inline constexpr char kProblemSeparator = ';';
// Follows the name of a Service, and ends the problem.
inline constexpr char kServiceIsMissing[] = " does not exist in this namespace: create it";
// Follows the name of a Secret and a space, and ends the problem.
inline constexpr char kSecretIsMissing[] =
    "does not exist in this namespace with the type kubernetes.io/tls: run kubectl create secret tls";

}  // namespace coxswain::api
