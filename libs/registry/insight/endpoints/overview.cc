// overview: the number and health of the objects of each kind, the nodes, and the worst problems.
#include <algorithm>

#include "libs/registry/insight/endpoint.h"
#include "libs/registry/insight/row_cache.h"

namespace coxswain::registry::insight {
namespace {

struct RankedObject {
  Level level;
  std::size_t place;  // among the objects of its kind and level
  const Kind* kind;
  std::string key;
};

// The kinds take turns within a level, so that a thousand failing pods do not hide one failing node.
void keep_worst(std::vector<RankedObject>& objects, std::size_t limit) {
  std::ranges::stable_sort(objects, [](const RankedObject& a, const RankedObject& b) {
    return std::tie(b.level, a.place) < std::tie(a.level, b.place);
  });
  if (objects.size() > limit) objects.resize(limit);
}

// Leaves out the objects that are gone by now, or whose level has fallen below `least`.
json::Array describe_objects(Reader& reader, const std::vector<RankedObject>& objects, Level least) {
  json::Array out;
  for (const RankedObject& one : objects) {
    if (reader.is_out_of_time()) break;
    const store::EntryPtr entry = entry_of_row(reader, *one.kind, one.key);
    if (entry == nullptr) continue;
    const json::Value object = served_object(*one.kind, *entry);
    const Health health = health_of(object);
    if (health.level < least) continue;
    json::Value& item = out.emplace_back(reference_to(*one.kind, *entry));
    item.set("health", describe_health(health));
    if (name_of_kind(*one.kind) != "nodes") continue;
    for (const char* resource : {"cpu", "memory", "pods"})
      item["allocatable"].set(resource, object.get_string_path({"status", "allocatable", resource}));
  }
  return out;
}

api::ApiResult<json::Value> answer_overview(const Request& request) {
  Reader& reader = request.reader;
  const std::string ns = request.query.text("namespace");
  const auto most_problems = static_cast<std::size_t>(request.query.number("problems"));
  const auto most_nodes = static_cast<std::size_t>(request.query.number("nodes"));
  json::Array kinds;
  std::vector<RankedObject> problems, nodes;
  for (const Kind* kind : reader.kinds()) {
    const bool is_node = name_of_kind(*kind) == "nodes";
    if (!ns.empty() && !kind->resource->namespaced && !is_node) continue;
    json::Value summary = describe_kind(*kind);
    if (!kind->resource->custom &&
        std::ranges::count(kind->resource->subresources, std::string_view("status")) == 0) {
      summary.set("count", reader.count(*kind, ns));
    } else {
      LevelCounts levels;
      std::size_t count = 0;
      const auto add = [&](const CachedRow& row) {
        const auto place = static_cast<std::size_t>(levels.counts[static_cast<std::size_t>(row.level)]);
        levels.add(row.level);
        ++count;
        if (row.level >= Level::kProgressing && place < most_problems)
          problems.push_back({row.level, place, kind, std::string(row.key())});
        if (is_node && place < most_nodes) nodes.push_back({row.level, place, kind, std::string(row.key())});
      };
      COX_RETURN_IF_ERROR(visit_rows(reader, *kind, ns, {}, add));
      summary.set("count", count);
      summary.set("health", levels.to_json());
    }
    if (summary.get_int("count") != 0) kinds.push_back(std::move(summary));
  }
  keep_worst(problems, most_problems);
  keep_worst(nodes, most_nodes);
  json::Value answer;
  answer.set("kinds", std::move(kinds));
  answer.set("problems", describe_objects(reader, problems, Level::kProgressing));
  answer.set("nodes", describe_objects(reader, nodes, Level::kNone));
  return answer;
}

}  // namespace

Endpoint make_overview() {
  return {
      .name = "overview",
      .help = "Counts the objects of each kind by their health, and lists the nodes and the worst problems.",
      .parameters = {text_parameter("namespace", "Counts only the objects in this namespace, and the nodes."),
                     number_parameter("problems", "How many problems to return.", 20, 500),
                     number_parameter("nodes", "How many nodes to return, the least healthy first.", 50,
                                      1'000)},
      .answer = answer_overview};
}

}  // namespace coxswain::registry::insight
