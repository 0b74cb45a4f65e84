#include "services/controller-manager/controllers/namespace_content.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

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

// The objects of one resource that are deleted and still there.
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

// One round of deletions in a namespace. Its turn begins with the first deletion, because listing the
// remaining objects may take longer than a turn.
struct Round {
  client::ApiClient& client;
  const std::string& ns;
  Clock& clock;
  NamespaceContent content = {};
  std::optional<Turn> turn = {};
  std::int64_t removing_since_ms = 0;

  // False: the turn is over.
  bool remove(const client::ServedKind& resource, const json::Value& metadata, const std::string& label) {
    if (!turn) {
      turn.emplace(clock);
      removing_since_ms = clock.now_ms();
    }
    // The next round must list the remaining objects again, so this round deletes for as long as its listing
    // took.
    content.unfinished =
        turn->over() && clock.now_ms() - removing_since_ms >= std::min(content.listed_ms, kMostRemovingMs);
    if (content.unfinished) return false;
    client::DeleteOptions options;
    options.propagation_policy = "Background";
    options.precondition_uid = metadata.get_string("uid");
    const auto removed = client.remove_json(resource.info(), ns, metadata.get_string("name"), options);
    if (!removed.ok() && !client::is_not_found(removed.error()))
      add_failure(label, removed.error().message, content);
    return true;
  }

  // Calls `look` with the metadata of each object, until it returns false.
  api::ApiResult<void> list(const client::ServedKind& resource,
                            const std::function<bool(const json::Value&)>& look) {
    client::ListOptions options{.metadata_only = true};
    do {
      const std::int64_t began_ms = clock.now_ms();
      const auto page = client.list_page(resource.info(), ns, options);
      content.listed_ms += clock.now_ms() - began_ms;
      if (!page.ok()) return page.error();
      for (const json::Value& item : page->items) {
        const json::Value* metadata = item.find("metadata");
        if (metadata != nullptr && !look(*metadata)) return {};
      }
      options.continue_token = page->continue_token;
    } while (!options.continue_token.empty());
    return {};
  }

  void empty(const client::ServedKind& resource) {
    const std::string label = resource.plural + "." + resource.group;
    Left left;
    bool removed = false;
    api::ApiResult<void> listed = list(resource, [&](const json::Value& metadata) {
      if (metadata.find("deletionTimestamp") != nullptr) {
        left.count(metadata);
        return true;
      }
      removed = true;
      return remove(resource, metadata, label);
    });
    // Most objects are gone at once: what is still there is what has to be waited for.
    if (listed.ok() && removed && !content.unfinished) {
      left = {};
      listed = list(resource, [&](const json::Value& metadata) {
        left.count(metadata);
        return true;
      });
    }
    if (!listed.ok()) add_failure(label, listed.error().message, content);
    left.add_to(content, label);
  }
};

bool is_pods(const client::ServedKind& resource) {
  return resource.group.empty() && resource.plural == "pods";
}

}  // namespace

NamespaceContent empty_namespace(client::ApiClient& client, const std::string& ns,
                                 const std::vector<client::ServedKind>& resources, Clock& clock) {
  Round round{client, ns, clock};
  for (const bool pods : {true, false}) {
    for (const client::ServedKind& resource : resources) {
      // Two groups serve events over one storage: one of them is enough.
      if (!resource.namespaced || resource.group == "events.k8s.io") continue;
      if (is_pods(resource) == pods && !round.content.unfinished) round.empty(resource);
    }
    if (!round.content.empty()) break;
  }
  return std::move(round.content);
}

}  // namespace coxswain::controllers
