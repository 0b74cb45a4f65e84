// What the surroundings of a plugin also know when it runs in a server, and not in a test of its rules.
#pragma once

#include "libs/registry/admission/plugin.h"
#include "libs/registry/catalogue/catalogue.h"

namespace coxswain::registry {

class ServerSurroundings : public Surroundings {
 public:
  using Surroundings::Surroundings;

  virtual const Catalogue& catalogue() const = 0;
  virtual bool other_user_may(const UserInfo& user, const Access& access) = 0;
  // Small requests run on threads that serve many clients, where a plugin must not take long.
  virtual bool is_on_worker() const = 0;
  // Like a question: return then, with any result. The plugin runs again on a worker.
  virtual void continue_on_worker() = 0;
};

// Null in such a test.
inline ServerSurroundings* server_of(Surroundings& surroundings) {
  return dynamic_cast<ServerSurroundings*>(&surroundings);
}

}  // namespace coxswain::registry
