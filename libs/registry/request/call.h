// One request, from its headers to its answer.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "libs/api/meta/status.h"
#include "libs/api/schema/schema.h"
#include "libs/http/server.h"
#include "libs/registry/request/core.h"
#include "libs/registry/request/media.h"
#include "libs/registry/request/request_info.h"

namespace coxswain::registry {

struct WebhookReviews;  // webhook_reviews.h
struct FlowTicket;      // priority.cc
struct Subresource;
class Premises;
class StagedStore;  // transaction/staged_store.h

// The code that will answer the request keeps its Call alive. A Call is created when the headers have
// arrived: `exchange` is null until the request is complete.
struct Call {
  using Handler = void (*)(const std::shared_ptr<Call>&);
  Core& core;
  std::shared_ptr<http::Exchange> exchange;
  RequestInfo info;
  const std::shared_ptr<const Catalogue> catalogue;  // the same for the whole request
  const api::schema::Resource* resource = nullptr;   // the requested resource; owned by `catalogue`
  const Strategy* strategy = nullptr;
  std::unique_ptr<const Strategy> changed_strategy;  // see set_strategy()
  const Subresource* subresource = nullptr;          // null for the standard verbs of an object
  Handler handler = nullptr;                         // the handler that routing has chosen
  UserInfo user;
  std::unique_ptr<const UserInfo> impersonator;  // the sender, if it impersonates `user`
  std::string_view impersonation_mode;           // "" unless the impersonation is constrained
  std::shared_ptr<AuditRecord> audit;            // null if the request is not recorded
  std::shared_ptr<WebhookReviews> reviews;       // null without an authorization webhook
  std::shared_ptr<FlowTicket> ticket;            // null if no FlowSchema applies
  std::shared_ptr<StagedStore> staged;           // null unless the request is a part of a transaction
  Output output;
  std::int64_t now_unix_ms = 0;
  std::int64_t started_ms = 0;
  std::int64_t authorized_ms = 0;  // later than started_ms after pass_again()
  bool from_inside = false;        // a request of this server to itself
  bool dry_run = false;
  bool needs_relation = false;             // not authorized yet: see when_related()
  bool on_worker = false;                  // the request is too expensive for an I/O thread
  std::size_t heartbeat_object_bytes = 0;  // the size of the stored Lease or Node; take_turn() sets it
  std::vector<std::string> warnings;
  // The user whose per-user limits the request counts against: its sender, not the user that the sender
  // impersonates. All ServiceAccounts of a namespace count as one user.
  std::string payer;

  explicit Call(Core& c) : core(c), catalogue(c.catalogue.get()) {}
  void set_kind(const CatalogueEntry& entry) {
    resource = entry.resource;
    strategy = entry.strategy;
  }
  // For a subresource whose rules differ from those of its kind.
  void set_strategy(Strategy changed) {
    changed_strategy = std::make_unique<const Strategy>(std::move(changed));
    strategy = changed_strategy.get();
  }
  const http::Request& request() const { return exchange->request(); }
  // A write uses these in place of those of `core`, so that it sees the earlier writes of its transaction.
  store::Store& store() const;
  ParsedObjects& parsed_objects() const;
  Premises* premises() const;  // null outside of transactions
  Context context();
  api::GroupResource group_resource() const;
  std::string key() const;  // the store key of the requested object
};
using CallPtr = std::shared_ptr<Call>;

}  // namespace coxswain::registry
