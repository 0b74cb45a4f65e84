// The work queue of the controllers that approve and sign certificate requests.
#pragma once

#include "api/types/certificates_v1.h"
#include "libs/client/informer.h"
#include "libs/controllers/work_queue.h"

namespace coxswain::controllers {

// Requesters take turns. Otherwise the requests of one node could keep all other machines from joining, and
// from renewing their certificates.
inline WorkQueueOptions queue_by_requester(client::InformerSet& informers) {
  const auto& requests = informers.get<api::certificates::v1::CertificateSigningRequest>().lister();
  return {.namespace_of = [&requests](const std::string& name) {
    const auto request = requests.get(name);
    return request == nullptr ? std::string() : request->spec.username;
  }};
}

}  // namespace coxswain::controllers
