// Keeps Core::extensions like the APIServices in the store, asks their servers what they serve, and writes
// the condition Available. Each api-server does this by itself.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <stop_token>
#include <string>
#include <thread>
#include <utility>

#include "libs/registry/request/core.h"
#include "libs/registry/system/server_endpoints.h"
#include "libs/registry/system/wake.h"

namespace coxswain::registry {

class ApiServiceWatch {
 public:
  // `core` outlives it.
  ApiServiceWatch(Core& core, ServerEndpoints::Call call) : core_(core), call_(std::move(call)) {}
  ~ApiServiceWatch() { stop(); }

  // Before the first request is served, and not after start(). It asks no other server.
  Result<void> read();
  void start();
  void stop();

 private:
  struct Known {
    ParsedObjects::Pointer object;
    std::int64_t due_ms = 0;  // of the next check
    json::Value condition;    // null: not checked yet
    json::Value resources;    // see ExtensionApi
  };
  void run(std::stop_token stop);
  void arm();
  void publish() const;
  void check(Known& known, std::stop_token stop) const;
  void report(const Known& known, std::stop_token stop) const;

  Core& core_;
  const ServerEndpoints::Call call_;
  const std::shared_ptr<Wake> wake_ = std::make_shared<Wake>();
  std::unique_ptr<store::Watcher> watcher_;
  std::map<std::string, Known> known_;  // by the key in the store
  std::jthread thread_;
};

}  // namespace coxswain::registry
