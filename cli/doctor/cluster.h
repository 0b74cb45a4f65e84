// The half of `coxctl doctor` that examines a cluster. cluster_facts.cc asks the server. server_checks.cc
// judges the control plane, and object_checks.cc judges one object at a time. To add a check, add a function
// and a row to the table in one of these two files.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>

#include "cli/doctor/findings.h"
#include "cli/session.h"

namespace coxswain::cli::doctor {

// The answer to a GET request.
struct Answer {
  int status = 0;    // 0: there was no answer
  std::string body;  // or why there was no answer
};

enum class ServiceState : std::uint8_t { kUnknown, kMissing, kNoEndpoints, kServes };

struct ClusterFacts {
  bool has_credentials = true;
  std::optional<std::int64_t> client_end_ms, ca_end_ms;  // when the certificates in the kubeconfig expire
  std::int64_t own_ms = 0;                               // the time of this machine
  std::int64_t now_ms = 0;                               // the time of the server, if it has answered
  Answer api;                                            // of /api, which every known user may read
  Answer ready;                                          // of /readyz?verbose
  std::string version;                                   // "v1.36.0+coxswain.0.1.0"
  std::string metrics;
  json::Value store;                             // see status_document(); null if there is no built-in store
  std::map<std::string, json::Value> leases;     // by the name of the daemon
  std::map<std::string, ServiceState> services;  // kDnsService and those of webhooks, by "NAMESPACE/NAME"
  std::optional<std::map<std::string, std::string>>
      binding_modes;  // of all StorageClasses, if they are readable
  // The seconds since the last call of each webhook, if that call has failed. See failed_webhooks().
  std::map<std::string, std::int64_t> failed_webhooks = {};
  std::map<std::string, std::string> policy_bindings = {};  // the name of one binding, by "KIND/POLICY"
  std::optional<std::set<std::string>> kinds = {};  // "apps/v1/Deployment"; read if there are bindings

  // Returns false if further requests would fail for the same reason as the first.
  bool is_usable() const { return api.status == 200 || api.status == 429 || api.status >= 500; }
};

inline constexpr const char* kDnsService = "kube-system/kube-dns";

// Sends only GET requests, and ends within about a minute. With -n, it reads the objects of one namespace.
void examine_cluster(const Session& session, Findings& out);

// The rest is pure.
void check_server(const ClusterFacts& facts, Findings& out);

struct ObjectCheck {
  const char* name;
  client::ResourceInfo kind;
  void (*judge)(const json::Value& object, const ClusterFacts& facts, Findings& out);
  void (*without_objects)(Findings& out) = nullptr;
  std::int64_t page_size = 500;
};
std::span<const ObjectCheck> object_checks();
// This check applies to all kinds. It needs only the metadata, except for Namespaces.
void check_deletion(const json::Value& object, const client::ResourceInfo& kind, const ClusterFacts& facts,
                    Findings& out);

// Returns "NAMESPACE/NAME", or "" if the webhook has a URL or its failures are ignored.
std::string required_service(const json::Value& webhook);
// Returns the conversion webhook of a CustomResourceDefinition, or null if it needs none.
const json::Value* conversion_webhook(const json::Value& definition);
// Reads the api-server's metrics. The keys are "validating/CONFIGURATION/WEBHOOK" (or "mutating/...") and
// "conversion/DEFINITION".
std::map<std::string, std::int64_t> failed_webhooks(const std::string& metrics);
// Returns 0 if the value is not a time.
std::int64_t ms_since(const std::string& timestamp, const ClusterFacts& facts);

}  // namespace coxswain::cli::doctor
