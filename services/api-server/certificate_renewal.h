// Renews the certificates of an api-server that runs for years.
#pragma once

#include <stop_token>

#include "services/api-server/certificates.h"

namespace coxswain::apiserver {

// Renews certificates that expire within a month (certificates.h), until `stop`, and reports in /metrics how
// many days each certificate in D/pki has left. Servers and clients on this machine notice the new files.
// `server` and `users` are the options with which run() created the certificates at startup, for this server
// and for the users whose kubeconfigs point to it.
void renew_certificates(const CertificateOptions& server, const CertificateOptions& users,
                        const std::stop_token& stop);

}  // namespace coxswain::apiserver
