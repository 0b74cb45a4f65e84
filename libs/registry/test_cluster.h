// For tests: a registry with an in-memory store, which is called without sockets.
#pragma once

#include <memory>
#include <string>
#include <catch2/catch.hpp>

#include "libs/registry/registry.h"
#include "libs/registry/request/local_exchange.h"
#include "libs/store/open.h"

namespace coxswain::registry {

struct Cluster {
  std::unique_ptr<store::Store> store;
  std::unique_ptr<Registry> registry;

  Cluster();
  explicit Cluster(Options options);
  ~Cluster();

  // Replaces the registry with a new one over the same store, as the restart of an api-server does.
  void restart(Options options = {});

  std::shared_ptr<LocalExchange> send(const std::string& method, const std::string& target,
                                      const std::string& body = {},
                                      const std::string& type = "application/json", http::Headers extra = {});
  // Requires the status `code`, and returns the answer.
  coxswain::json::Value json(const std::string& method, const std::string& target, int code,
                             const std::string& body = {}, const std::string& type = "application/json");
};

}  // namespace coxswain::registry
