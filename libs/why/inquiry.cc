#include "libs/why/inquiry.h"

#include <algorithm>

#include "libs/api/meta/controller_reference.h"
#include "libs/api/meta/human_duration.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/prefetch.h"
#include "libs/common/base/utf8.h"
#include "libs/common/json/compact_text.h"
#include "libs/common/json/series_projection.h"
#include "libs/why/rules.h"

namespace coxswain::why {
namespace {

constexpr std::size_t kMostWork = 12 << 20, kMostDepth = 8, kMostExamined = 100;
constexpr std::size_t kMostTextBytes = 1000, kMostCommandBytes = 4000, kMostLines = 10, kMostFindings = 50;
const Value kNoValue;
const Items kNoItems;

std::string clipped(std::string_view words) {
  while (words.ends_with('\n')) words.remove_suffix(1);
  return std::string(utf8_start(words, kMostTextBytes)) + (words.size() > kMostTextBytes ? "..." : "");
}

// Calls `visit` with each element of a list in compact JSON.
template <class Visit>
void visit_elements(std::string_view list, const Visit& visit) {
  for (std::size_t from = 1; from + 1 < list.size();) {
    const std::size_t end = json::behind_value(list, from);
    visit(Item{list.substr(from, end - from)});
    from = end + 1;
  }
}

// Whether the object has true conditions of exactly these types.
bool has_only_conditions(const Item& object, std::initializer_list<std::string_view> types) {
  std::vector<std::string_view> found;
  visit_elements(object.part("status.conditions"), [&](const Item& one) {
    if (one.string("status") == "True") found.push_back(one.string("type"));
  });
  return std::ranges::is_permutation(types, found);
}

PodBrief read_brief(std::string_view json) {
  const Item pod{json};
  return {.json = json,
          .owners = pod.owners(),
          .is_deleted = pod.is_deleted(),
          .is_ready = has(json, R"({"type":"Ready","status":"True"})") ||
                      has(json, R"({"status":"True","type":"Ready"})"),
          .waits_for_resize = has(json, "PodResizePending"),
          .has_restarted = has(json, "finishedAt")};
}

bool is_plainly_healthy_pod(const Item& pod, std::int64_t now_ms) {
  if (!pod.is_ready_pod()) return pod.string("status.phase") == "Succeeded";
  bool has_trouble = pod.brief->waits_for_resize;
  if (!pod.brief->has_restarted) return !has_trouble;
  for (const char* statuses : {"status.containerStatuses", "status.initContainerStatuses"}) {
    visit_elements(pod.part(statuses), [&](const Item& one) {
      std::int64_t ended_ms = 0;
      const std::string ended(one.string("lastState.terminated.finishedAt"));
      if (parse_rfc3339(ended, &ended_ms) && now_ms - ended_ms < kRecentMs) has_trouble = true;
    });
  }
  return !has_trouble;
}

// Most pods of a large workload are ready, and need not be parsed. The same holds for healthy nodes, which
// are many, and for definitions, which are large.
bool is_plainly_healthy(const Item& object, std::int64_t now_ms) {
  if (object.is_deleted()) return false;
  if (object.brief != nullptr) return is_plainly_healthy_pod(object, now_ms);
  const std::string_view kind = object.string("kind");
  if (kind == "Node" && object.string("apiVersion") == "v1")
    return has_only_conditions(object, {"Ready"}) && object.part("spec.unschedulable") != "true";
  if (kind == "CustomResourceDefinition" && object.string("apiVersion") == "apiextensions.k8s.io/v1")
    return has_only_conditions(object, {"NamesAccepted", "Established"}) &&
           object.string("spec.conversion.strategy") != "Webhook";
  return !has_own_rule(kind) && object.part("status.conditions").empty();
}

Value reference_to(const Value& object) {
  Value out = Value::object({{"apiVersion", text(object, "apiVersion")},
                             {"kind", text(object, "kind")},
                             {"name", name_of(object)}});
  if (!ns_of(object).empty()) out.set("namespace", ns_of(object));
  return out;
}

Value to_value(const Finding& finding) {
  constexpr const char* kSeverities[] = {"error", "error", "warning", "info"};
  Value out = Value::object({{"severity", kSeverities[static_cast<int>(finding.level)]},
                             {"reason", finding.reason},
                             {"cause", finding.cause},
                             {"object", reference_to(*finding.object)},
                             {"count", 1},
                             {"evidence", finding.evidence},
                             {"next", finding.next}});
  if (finding.level == Level::kEffect) out.set("effect", true);
  if (!finding.log.is_null()) out.set("log", finding.log);
  if (!finding.nodes.is_null()) out.set("nodes", finding.nodes);
  return out;
}

}  // namespace

Finding& Finding::because(std::string_view fact) {
  if (!fact.empty() && evidence.as_array().size() < kMostLines) evidence.push_back(clipped(fact));
  return *this;
}

Finding& Finding::step(std::string_view advice, const std::string& command_line) {
  if (next.as_array().size() >= kMostLines) return *this;
  Value& added = next.push_back(Value::object({{"text", clipped(advice)}}));
  if (!command_line.empty() && command_line.size() <= kMostCommandBytes) added.set("command", command_line);
  return *this;
}

std::string_view Item::part(std::string_view path) const {
  const std::string_view whole = brief == nullptr || path == "metadata.name" ? json : brief->json;
  std::size_t from = 0;
  while (!path.empty() && from < whole.size()) {
    const std::size_t dot = std::min(path.find('.'), path.size());
    from = json::find_member(whole, from, path.substr(0, dot));
    path.remove_prefix(std::min(dot + 1, path.size()));
  }
  return from < whole.size() ? whole.substr(from, json::behind_value(whole, from) - from) : "";
}

std::string_view Item::string(std::string_view path) const {
  const std::string_view value = part(path);
  return value.starts_with('"') ? json::string_at(value, 0) : "";
}

std::string_view text_in_series(const Items& objects, std::size_t index) {
  const std::string_view next = objects[std::min(index + 1, objects.size() - 1)]->json.substr(0, 8192);
  prefetch(next.data(), next.size());
  return objects[index]->json;
}

bool Item::is_deleted() const {
  return brief != nullptr ? brief->is_deleted : !part("metadata.deletionTimestamp").empty();
}

bool Item::is_finished_pod() const {
  const std::string_view phase = string("status.phase");
  return phase == "Succeeded" || phase == "Failed";
}

bool Item::is_ready_pod() const { return brief != nullptr && brief->is_ready && !brief->is_deleted; }

bool Inquiry::examine(const Value& object) {
  if (object.is_null() || depth_ >= kMostDepth) return false;
  const auto [known, is_new] = examined_.try_emplace(target_of(object) + " " + ns_of(object), false);
  if (is_new) {
    const std::size_t before = problems_;
    ++depth_;
    apply_rules(*this, object);
    --depth_;
    known->second = problems_ != before;
  } else if (known->second) {
    ++problems_;
  }
  return known->second;
}

bool Inquiry::examine_all(const Items& objects) {
  bool found = false;
  std::size_t opened = 0;
  for (Item* object : objects) {
    if (!spend(10)) break;
    if (is_plainly_healthy(*object, now_ms)) continue;
    if (object->string("kind") == "Pod" && ++opened > kMostExamined) {
      note("Of each group of pods, only the first 100 with a problem were examined.");
      break;
    }
    found = examine(open(*object)) || found;
  }
  return found;
}

Finding& Inquiry::add(Level level, std::string_view reason, const Value& object, std::string_view cause) {
  spend(kMostTextBytes);
  if (level != Level::kNote) ++problems_;
  return findings.emplace_back(Finding{level, std::string(reason), &object, clipped(cause)});
}

void Inquiry::note(std::string sentence) {
  if (notes_.size() < kMostLines) notes_.insert(std::move(sentence));
}

bool Inquiry::spend(std::size_t units) { return (spent_ += units) <= kMostWork && !source.is_out_of_time(); }

Lookup Inquiry::get(const std::string& resource, const std::string& ns, const std::string& name) {
  if (name.empty() || has(name, "/")) return {};
  const auto [known, is_new] = objects_.try_emplace(resource + "/" + ns + "/" + name);
  if (is_new && spend(1000)) {
    if (const auto found = source.get(resource, ns, name))
      known->second = Item{*found};
    else if (!resource.starts_with("leases"))  // these only confirm what other findings suggest
      note("You may not get " + resource + ", so they were not checked.");
  }
  if (!known->second) return {};
  if (known->second->json.empty()) return {.is_missing = true};
  const Value& object = open(*known->second);
  return {.object = object.is_null() ? nullptr : &object};
}

Inquiry::Listing& Inquiry::listing(const std::string& resource, const std::string& ns) {
  const auto [known, is_new] = listings_.try_emplace(resource + "/" + ns);
  Listing& found = known->second;
  if (!is_new) return found;
  const auto texts = source.list(resource, ns);
  if (!texts) return found;
  found.is_allowed = true;
  found.storage.reserve(texts->size());
  for (const std::string_view one : *texts) found.all.push_back(&found.storage.emplace_back(Item{one}));
  return found;
}

bool Inquiry::may_list(const std::string& resource, const std::string& ns) {
  return listing(resource, ns).is_allowed;
}

const Items& Inquiry::list(const std::string& resource, const std::string& ns) {
  const Items& all = list_unread(resource, ns);
  if (resource != "pods") return all;
  TextMap<PodBrief>& briefs = listing(resource, ns).briefs;
  if (!briefs.empty()) return all;
  json::SeriesProjection brief({"kind", "apiVersion", "metadata.namespace", "metadata.labels",
                                "metadata.deletionTimestamp", "metadata.ownerReferences.kind",
                                "metadata.ownerReferences.name", "metadata.ownerReferences.uid",
                                "status.phase", "status.conditions.type", "status.conditions.status",
                                "status.containerStatuses.lastState.terminated.finishedAt",
                                "status.initContainerStatuses.lastState.terminated.finishedAt"});
  for (std::size_t i = 0; i < all.size(); ++i) {
    const std::string_view json = spend(0) ? brief.copy(text_in_series(all, i)) : "{}";
    auto known = briefs.find(json);
    if (known == briefs.end()) {
      known = briefs.emplace(json, PodBrief()).first;
      known->second = read_brief(known->first);
    }
    all[i]->brief = &known->second;
  }
  return all;
}

const Items& Inquiry::list_unread(const std::string& resource, const std::string& ns) {
  const Listing& found = listing(resource, ns);
  if (!found.is_allowed)
    note("You may not list " + resource + (ns.empty() ? " in the whole cluster" : " in " + ns) +
         ", so they were not checked.");
  return found.all;
}

const Value& Inquiry::open(Item& item) {
  if (item.parsed == nullptr && spend(item.json.size()))
    item.parsed = std::make_unique<const Value>(json::parse(item.json).value_or(Value()));
  return item.parsed == nullptr ? kNoValue : *item.parsed;
}

const Items& Inquiry::owned(const std::string& resource, const Value& owner) {
  const Items& all = list(resource, ns_of(owner));
  auto& index = listing(resource, ns_of(owner)).by_uid;
  if (!index) {
    index.emplace();
    for (Item* item : all) {
      if (!spend(0)) break;
      visit_elements(item->owners(), [&](const Item& one) {
        Items& dependents = (*index)[one.string("uid")];
        // An object can name one uid thousands of times.
        if (dependents.empty() || dependents.back() != item) dependents.push_back(item);
      });
    }
  }
  const auto found = index->find(text(owner, "metadata.uid"));
  return found == index->end() ? kNoItems : found->second;
}

const std::vector<PodGroup>& Inquiry::pod_groups(const std::string& ns) {
  const Items& all = list("pods", ns);
  auto& groups = listing("pods", ns).groups;
  if (groups) return *groups;
  std::map<std::string_view, Items> by_labels;
  for (Item* pod : all) by_labels[pod->part("metadata.labels")].push_back(pod);
  groups.emplace();
  for (auto& [labels, pods] : by_labels) {
    if (spend(labels.size()))
      groups->push_back({json::parse(labels).value_or(Value::object()), std::move(pods)});
  }
  return *groups;
}

std::string Inquiry::similar_name(const std::string& resource, const std::string& ns,
                                  const std::string& name) {
  for (const Item* item : listing(resource, ns).all) {
    if (!spend(30)) break;
    if (is_similar(name, item->string("metadata.name"))) return item->name();
  }
  return "";
}

template <typename Search>
std::string Inquiry::recall(const std::string& key, Search search) {
  constexpr std::size_t kMostSearches = 5;  // each one may read the disk
  const auto [known, is_new] = past_writes_.try_emplace(key);
  if (is_new && past_writes_.size() <= kMostSearches) known->second = search();
  if (!known->second) return "";
  const auto& [unix_ms, user] = *known->second;
  return since(unix_ms) + " ago" + (user.empty() ? "" : " by " + user);
}

void Inquiry::offer_undelete(Finding& finding, const std::string& resource, const std::string& ns,
                             const std::string& name) {
  const std::string when =
      recall(resource + "/" + ns + "/" + name, [&] { return source.find_deletion(resource, ns, name); });
  if (when.empty()) return;
  finding.because("It was deleted " + when + ".")
      .step("If that was a mistake, bring it back.", command({"undelete", resource + "/" + name}, ns));
}

void Inquiry::name_author(Finding& finding, const std::string& resource, const Value& object,
                          const std::string& field) {
  const std::string when = recall(resource + "/" + ns_of(object) + "/" + name_of(object) + "/" + field,
                                  [&] { return source.find_change(resource, object, field); });
  if (!when.empty()) finding.because("Its " + field + " was last changed " + when + ".");
}

const Value& Inquiry::warning(const Value& object, std::string_view reason, std::string_view part,
                              const std::string& container) {
  const std::string ns = ns_of(object).empty() ? "default" : ns_of(object);
  const Items& all = list("events", ns);
  auto& index = listing("events", ns).by_uid;
  if (!index) {
    index.emplace();
    for (Item* event : all) {
      if (has(event->json, R"("type":"Warning")"))
        (*index)[event->string("involvedObject.uid")].push_back(event);
    }
  }
  const Value* latest = &kNoValue;
  const auto found = index->find(text(object, "metadata.uid"));
  for (Item* item : found == index->end() ? kNoItems : found->second) {
    if (!spend(50)) break;
    if (!reason.empty() && item->string("reason") != reason) continue;
    const Value& event = open(*item);
    if (has(text(event, "message"), part) &&
        (container.empty() || text(event, "involvedObject.fieldPath").ends_with("{" + container + "}")) &&
        text(event, "lastTimestamp") >= text(*latest, "lastTimestamp"))
      latest = &event;
  }
  return *latest;
}

const Value& Inquiry::workload_of(const Value& object) {
  // One object can have thousands of findings, and its owners can be many or have long names.
  const auto [known, is_new] = workloads_.try_emplace(&object, &object);
  const Value*& top = known->second;
  for (int level = 0; is_new && level < 2; ++level) {
    const Value* owner = api::controller_reference(*top);
    if (owner == nullptr) break;
    const std::string resource = workload_resource(text(*owner, "kind"));
    const Value* found =
        resource.empty() ? nullptr : get(resource, ns_of(object), text(*owner, "name")).object;
    if (found == nullptr || text(*found, "metadata.uid") != text(*owner, "uid")) break;
    top = found;
  }
  return *top;
}

std::string Inquiry::since(std::int64_t unix_ms) const {
  return api::human_duration(std::max<std::int64_t>(0, now_ms - unix_ms));
}

std::string Inquiry::event_text(const Value& event) const {
  if (event.is_null()) return "";
  const std::int64_t last = time_at(event, "lastTimestamp");
  return "Event " + text(event, "reason") + (last == 0 ? "" : ", " + since(last) + " ago") + ": " +
         text(event, "message");
}

Value Inquiry::answer(const std::string& subject, const std::string& state) {
  const bool is_complete = spend(0);
  Value shown = Value::array();
  std::map<std::string, std::size_t> position;  // of the finding that stands for all equal ones of a workload
  std::size_t counts[4] = {};
  for (const Level level : {Level::kCause, Level::kEffect, Level::kWarning, Level::kNote}) {
    for (const Finding& finding : findings) {
      if (finding.level != level) continue;
      const Value& object = *finding.object;
      const std::string key = target_of(text(object, "kind") == "Pod" ? workload_of(object) : object) + " " +
                              ns_of(object) + " " + finding.cause;
      const auto [first, is_new] = position.try_emplace(key, position.size());
      counts[static_cast<int>(level)] += is_new;
      if (first->second >= kMostFindings) continue;
      if (is_new) {
        shown.push_back(to_value(finding));
        continue;
      }
      Value& merged = shown.as_array()[first->second];
      if (text(merged, "object.name") == name_of(object)) continue;
      merged.set("count", number(merged, "count") + 1);
      if (items(merged, "others").size() < kMostLines) merged["others"].push_back(name_of(object));
    }
  }
  if (position.size() > kMostFindings)
    notes_.insert("Only the first 50 of " + std::to_string(position.size()) + " findings are shown.");
  if (!is_complete)
    notes_.insert(
        "There was too much to read, so this answer is incomplete. Ask about a single workload or pod.");
  const auto errors = static_cast<std::int64_t>(counts[0] > 0 ? counts[0] : counts[1]),
             warnings = static_cast<std::int64_t>(counts[2]);
  const char* status = errors > 0       ? "Failing"
                       : warnings > 0   ? "Degraded"
                       : notes_.empty() ? "Healthy"
                                        : "Unknown";
  const std::string verdict = errors > 0       ? " has " + counted(errors, "problem")
                              : warnings > 0   ? " has " + counted(warnings, "warning")
                              : notes_.empty() ? " is healthy"
                                               : " shows no problem, but not everything was checked";
  // After "has 1 problem:", the state would read as that problem.
  const std::string detail = state.empty() ? "" : errors + warnings > 0 ? " (" + state + ")" : ": " + state;
  Value notes = Value::array();
  for (const std::string& sentence : notes_) notes.push_back(sentence);
  return Value::object({{"status", status},
                        {"summary", clipped(subject + verdict + detail + ".")},
                        {"findings", std::move(shown)},
                        {"notes", std::move(notes)}});
}

}  // namespace coxswain::why
