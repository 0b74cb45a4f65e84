#include "libs/registry/custom/definition_controller.h"

#include <algorithm>
#include <utility>

#include "libs/common/base/sleep.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "libs/common/log/contain.h"
#include "libs/common/log/log.h"
#include "libs/registry/custom/definition_status.h"
#include "libs/registry/documents/stored_object.h"

namespace coxswain::registry {
namespace {

constexpr std::int64_t kIdleMs = 600'000;  // a change wakes the thread earlier
constexpr std::int64_t kRetryMs = 1'000;
constexpr std::int64_t kLongestRestMs = 50;
constexpr std::int64_t kLogPauseMs = 10'000;
constexpr int kDeletionsInTurn = 100;  // the batch size, so that other definitions are not starved

std::string message_of(const Registry::Answer& answer) {
  const Result<json::Value> status = json::parse(answer.body);
  return status.ok() ? status->get_string("message") : answer.body;
}

// A merge patch keeps the fields that it omits, so names that are no longer accepted are set to null.
json::Value status_patch(json::Value status) {
  json::Value& names = status["acceptedNames"];
  for (const char* key : {"shortNames", "categories"}) {
    if (names.find(key) == nullptr) names.set(key, nullptr);
  }
  return json::Value::object({{"status", std::move(status)}});
}

std::string path_of(const CustomKind& kind, std::string_view key) {
  const KeyParts parts = split_key(key);
  std::string path = "/apis/" + kind.api_version;
  if (kind.namespaced) path.append("/namespaces/").append(parts.ns);
  return path.append("/").append(kind.plural).append("/").append(parts.name);
}

bool is_being_deleted(const store::Entry& entry) {
  const std::string_view text = metadata_text(entry.value);
  if (!text.contains("\"deletionTimestamp\"")) return false;
  // Parses the metadata to be sure, because the text that was found may be a label key.
  const Result<json::Value> metadata = json::parse(text);
  return metadata.ok() && metadata->find("deletionTimestamp") != nullptr;
}

}  // namespace

DefinitionController::DefinitionController(store::Store& store, Clock& clock, OwnCall call)
    : store_(store), clock_(clock), call_(std::move(call)), throttle_(kLogPauseMs, clock) {}

void DefinitionController::set(KnownDefinitions definitions) {
  std::erase_if(definitions, [](const auto& known) { return known->summary.is_null(); });
  if (definitions.empty() && !thread_.joinable()) return;
  std::sort(definitions.begin(), definitions.end(),
            [](const auto& a, const auto& b) { return a->created < b->created; });
  {
    const std::lock_guard lock(mutex_);
    definitions_.swap(definitions);
  }
  wake_.wake();
  if (!thread_.joinable()) thread_ = std::jthread([this](std::stop_token stop) { run(stop); });
}

void DefinitionController::stop() {
  if (!thread_.joinable()) return;
  thread_.request_stop();
  thread_.join();
}

void DefinitionController::run(std::stop_token stop) {
  while (!stop.stop_requested()) {
    const std::int64_t began_ms = system_clock().now_ms();
    Next next = Next::kDone;
    std::int64_t rest_ms = 0;
    const bool ended = contain("controller of definitions", [&] {
      std::unique_lock lock(mutex_);
      const KnownDefinitions definitions = definitions_;
      lock.unlock();
      // Each pass looks at all definitions. With many of them, a rest lets one pass handle several changes.
      rest_ms = std::min<std::int64_t>(std::ssize(definitions) / 8, kLongestRestMs);
      std::vector<const json::Value*> summaries;
      for (const auto& known : definitions) summaries.push_back(&known->summary);
      std::vector<json::Value> statuses = plan_statuses(summaries, clock_.unix_ms());
      for (std::size_t i = 0; i < definitions.size() && !stop.stop_requested(); ++i)
        next = std::max(next, reconcile(*definitions[i], std::move(statuses[i]), stop));
    });
    if (ended && next == Next::kAtOnce) continue;
    // Very many objects may wait for their finalizers, so the pause is longer when the last pass took long.
    const std::int64_t retry_ms =
        std::clamp<std::int64_t>(10 * (system_clock().now_ms() - began_ms), kRetryMs, 30'000);
    sleep_for_ms(rest_ms, stop);
    wake_.wait_ms(!ended || next != Next::kDone ? retry_ms : kIdleMs, stop);
  }
}

DefinitionController::Next DefinitionController::reconcile(const KnownDefinition& known, json::Value status,
                                                           std::stop_token stop) {
  const Result<store::EntryPtr> stored = store_.get(std::string(kDefinitionPrefix) + known.name);
  // If the definition has changed, set() will deliver its new state.
  if (!stored.ok() || (*stored)->mod_revision != known.revision) return Next::kLater;

  const json::Value& definition = known.summary;
  json::Array finalizers = json::list_at_path(definition, {"metadata", "finalizers"});
  Next next = Next::kDone;
  if (definition.find_path({"metadata", "deletionTimestamp"}) != nullptr) {
    if (std::erase(finalizers, json::Value(kCleanupFinalizer)) == 0) return Next::kDone;
    std::string failure;
    if (known.served != nullptr) next = delete_objects(*known.served, failure, stop);
    if (next == Next::kDone) {
      json::Value change;
      change["metadata"].set("finalizers",
                             finalizers.empty() ? json::Value() : json::Value(std::move(finalizers)));
      return patch(known, "", std::move(change), stop);
    }
    if (failure.empty())
      set_terminating(status, "InstanceDeletionInProgress", "CustomResource deletion is in progress",
                      clock_.unix_ms());
    else
      set_terminating(status, "InstanceDeletionFailed", "could not issue all deletes: " + failure,
                      clock_.unix_ms());
  }
  if (status == *definition.find("status")) return next;
  return std::max(next, patch(known, "/status", status_patch(std::move(status)), stop));
}

// The local store has applied the deletion of the definition, so it has all objects of the kind: none can be
// created later.
DefinitionController::Next DefinitionController::delete_objects(const Definition& definition,
                                                                std::string& failure, std::stop_token stop) {
  const CustomKind& kind = definition.storage_version();
  store::RangeRequest range{.prefix = key_prefix(kind, ""), .limit = 500};
  int asked = 0;
  for (bool more = true; more;) {
    const Result<store::RangeResult> page = store_.range(range);
    if (!page.ok()) return Next::kLater;
    for (const store::EntryPtr& entry : page->entries) {
      range.after = entry->key;
      if (is_being_deleted(*entry)) continue;
      if (++asked > kDeletionsInTurn || stop.stop_requested()) return Next::kAtOnce;
      const Registry::Answer answer = call_("DELETE", path_of(kind, entry->key), "", stop);
      if (answer.code == 200 || answer.code == 404) continue;
      failure = message_of(answer);
      return Next::kLater;
    }
    more = page->more;
  }
  return store_.count(range.prefix) == 0 ? Next::kDone : Next::kLater;
}

DefinitionController::Next DefinitionController::patch(const KnownDefinition& known, const char* subresource,
                                                       json::Value change, std::stop_token stop) {
  change["metadata"].set("resourceVersion", std::to_string(known.revision));
  const Registry::Answer answer =
      call_("PATCH", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/" + known.name + subresource,
            json::write(change), stop);
  if (answer.code == 200) return Next::kDone;
  if (answer.code != 404 && answer.code != 409 && !stop.stop_requested() && throttle_.due())
    log_warning("cannot update a CustomResourceDefinition",
                {{"name", known.name}, {"error", message_of(answer)}});
  return Next::kLater;
}

}  // namespace coxswain::registry
