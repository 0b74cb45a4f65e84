#include "services/controller-manager/controllers/namespace_content.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

#include "libs/client/without_managers.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/controllers/turn.h"

namespace coxswain::controllers {
namespace {

void add_failure(const std::string& label, const std::string& message, NamespaceContent& content) {
  if (content.failures.size() < NamespaceContent::kMaxFailures)
    content.failures.push_back(label + ": " + message);
  else
    ++content.more_failures;
}

void count_finalizer(const std::string& name, int objects, NamespaceContent& content) {
  const auto known = content.finalizers.find(name);
  if (known != content.finalizers.end())
    known->second += objects;
  else if (content.finalizers.size() < NamespaceContent::kMaxFinalizers)
    content.finalizers.emplace(name, objects);
  else
    content.more_finalizers = true;
}

// The objects of one resource that are being deleted but still exist.
struct Left {
  int objects = 0;
  NamespaceContent finalizers;

  void count(const json::Value& metadata) {
    ++objects;
    for (const json::Value& name : json::list_at(metadata, "finalizers"))
      if (name.is_string()) count_finalizer(name.as_string(), 1, finalizers);
  }
  void add_to(NamespaceContent& content, const std::string& label) const {
    if (objects > 0) content.remaining[label] += objects;
    for (const auto& [name, count] : finalizers.finalizers) count_finalizer(name, count, content);
    content.more_finalizers = content.more_finalizers || finalizers.more_finalizers;
  }
};

constexpr std::int64_t kMostRemovingMs = 2'000;
// Pages are small, because every worker may hold one in memory.
constexpr std::int64_t kPageObjects = 200;

const json::Value& metadata_of(const json::Value& item) {
  static const json::Value none = json::Value::object();
  const json::Value* metadata = json::object_at(item, "metadata");
  return metadata == nullptr ? none : *metadata;
}

bool is_being_deleted(const json::Value& item) {
  return metadata_of(item).find("deletionTimestamp") != nullptr;
}

// One round of deletions in a namespace. Its time budget (Turn) starts with the first deletion, because
// listing the remaining objects may take longer than the whole budget.
struct Round {
  client::ApiClient& client;
  const std::string& ns;
  EmptyResources& known_empty;
  Clock& clock;
  NamespaceContent content = {};
  std::optional<Turn> turn = {};
  std::int64_t removing_since_ms = 0;

  // Returns false if the time budget is used up.
  bool may_remove() {
    if (!turn) {
      turn.emplace(clock);
      removing_since_ms = clock.now_ms();
    }
    // Each round must list the remaining objects again. To limit that overhead, a round may spend as much
    // time on deleting as it spent on listing.
    content.unfinished =
        turn->over() && clock.now_ms() - removing_since_ms >= std::min(content.listed_ms, kMostRemovingMs);
    return !content.unfinished;
  }

  void remove(const client::ServedKind& resource, const json::Value& metadata, const std::string& label) {
    client::DeleteOptions options;
    options.propagation_policy = "Background";
    options.precondition_uid = metadata.get_string("uid");
    const auto removed = client.remove_json(resource.info(), ns, metadata.get_string("name"), options);
    if (!removed.ok() && !client::is_not_found(removed.error()))
      add_failure(label, removed.error().message, content);
  }

  // Deletes the objects of a resource with one request if `page` has all of them, which bounds the request's
  // duration. Returns false if they must be deleted one by one. That way, an object that the server refuses
  // to delete does not block the rest.
  bool remove_collection(const client::ServedKind& resource, const client::ListPage& page) {
    const auto is_alive = [](const json::Value& item) { return !is_being_deleted(item); };
    if (!page.continue_token.empty() || !resource.has_verb("deletecollection") ||
        std::count_if(page.items.begin(), page.items.end(), is_alive) < 2 || !may_remove())
      return false;
    return client
        .raw("DELETE", resource.info().path(ns) + "?propagationPolicy=Background", {}, {},
             client::kAcceptMetadataList)
        .ok();
  }

  // Lists the objects' metadata, and calls `look` with each page until `look` returns false.
  api::ApiResult<void> list(const client::ServedKind& resource,
                            const std::function<bool(const client::ListPage&)>& look) {
    client::ListOptions options{.limit = kPageObjects, .metadata_only = true};
    do {
      const std::int64_t began_ms = clock.now_ms();
      const auto page = client.list_page(resource.info(), ns, options);
      content.listed_ms += clock.now_ms() - began_ms;
      if (!page.ok()) return page.error();
      if (!look(*page)) return {};
      options.continue_token = page->continue_token;
    } while (!options.continue_token.empty());
    return {};
  }

  void empty(const client::ServedKind& resource) {
    const std::string label = resource.plural + "." + resource.group;
    if (content.unfinished || known_empty.contains(label)) return;
    Left left;
    bool removed = false, is_first_page = true;
    api::ApiResult<void> listed = list(resource, [&](const client::ListPage& page) {
      if (std::exchange(is_first_page, false) && remove_collection(resource, page)) return removed = true;
      for (const json::Value& item : page.items) {
        if (is_being_deleted(item)) {
          left.count(metadata_of(item));
          continue;
        }
        if (!may_remove()) return false;
        removed = true;
        remove(resource, metadata_of(item), label);
      }
      return true;
    });
    // Most objects are gone at once: the controller waits only for those that remain.
    if (listed.ok() && removed && !content.unfinished) {
      left = {};
      listed = list(resource, [&](const client::ListPage& page) {
        for (const json::Value& item : page.items) left.count(metadata_of(item));
        return true;
      });
    }
    if (!listed.ok()) add_failure(label, listed.error().message, content);
    if (listed.ok() && !content.unfinished && left.objects == 0) known_empty.insert(label);
    left.add_to(content, label);
  }
};

}  // namespace

NamespaceContent empty_namespace(client::ApiClient& client, const std::string& ns, const Discover& discover,
                                 EmptyResources& known_empty, Clock& clock) {
  Round round{client, ns, known_empty, clock};
  round.empty({.version = "v1", .kind = "Pod", .plural = "pods", .verbs = {"deletecollection"}});
  round.content.waits_for_pods = !round.content.empty();
  if (round.content.waits_for_pods) return std::move(round.content);
  const auto resources = discover();
  if (!resources.ok()) {
    round.content.discovery_failure = resources.error().message;
    return std::move(round.content);
  }
  if (!resources->unknown.empty())
    round.content.discovery_failure = "the server cannot list the kinds of " + join(resources->unknown, ", ");
  const client::ServedKind* quotas = nullptr;
  for (const client::ServedKind& resource : resources->kinds) {
    if (resource.group.empty() && resource.plural == "resourcequotas") {
      quotas = &resource;
      continue;
    }
    // Two API groups serve the same Events, so deleting them in one group is enough.
    if (resource.namespaced && resource.group != "events.k8s.io") round.empty(resource);
  }
  if (quotas != nullptr && round.content.empty()) round.empty(*quotas);
  return std::move(round.content);
}

}  // namespace coxswain::controllers
