#include "cli/describe/describe.h"

#include "cli/selection.h"
#include "libs/common/base/clock.h"

namespace coxswain::cli {
namespace {

struct DescribeOptions {
  Selection selection{.all = true};
  bool show_events = true;
};

Result<void> read_related(client::ApiClient& api, const describe::Query& query, std::int64_t chunk_size,
                          const std::function<void(json::Value)>& take) {
  const client::ResourceInfo resource{query.group, "v1", "", query.plural, true};
  if (!query.name.empty()) {
    auto object = api.get_json(resource, query.ns, query.name);
    if (!object.ok()) return make_error(ErrorCode::kUnavailable, object.error().message);
    take(*std::move(object));
    return {};
  }
  const auto listed = api.for_each(
      resource, query.ns,
      {.label_selector = query.labels, .field_selector = query.fields, .limit = chunk_size}, take);
  if (!listed.ok()) return make_error(ErrorCode::kUnavailable, listed.error().message);
  return {};
}

class Describer {
 public:
  Describer(client::ApiClient& api, const DescribeOptions& options) : api_(api), options_(options) {}

  int show(const ObjectReference& target) {
    if (target.name.empty()) return show_all(target, "");
    const auto object = api_.get_json(target.kind->info(), target.ns, target.name);
    if (object.ok()) {
      show_one(*target.kind, *object, false);
      return 0;
    }
    // In `describe TYPE NAME`, the name may also be the start of names.
    const std::vector<std::string>& words = options_.selection.words;
    if (client::is_not_found(object.error()) && words.size() == 2 && words[1] == target.name) {
      const int code = show_all({target.kind, target.ns}, target.name);
      if (code != 0 || has_shown) return code;
    }
    return fail_about(api_, target, object.error());
  }

  bool has_shown = false;

 private:
  void show_one(const ServedKind& kind, const json::Value& object, bool by_prefix) {
    const describe::Cluster cluster{
        .read =
            [&](const describe::Query& query, const std::function<void(json::Value)>& take) {
              return read_related(api_, query, options_.selection.chunk_size, take);
            },
        .now_unix_ms = system_clock().unix_ms(),
        .show_events = options_.show_events};
    if (std::exchange(has_shown, true) && !by_prefix) say("\n\n");
    say(describe::describe_object(kind.info().api_version() + "/" + kind.kind, object, cluster) +
        (by_prefix ? "\n" : ""));
  }

  int show_all(const ObjectReference& target, const std::string& prefix) {
    const auto listed = list_chunks(api_, target, options_.selection, [&](json::Value chunk) {
      for (const json::Value& object : items_of(*target.kind, std::move(chunk)))
        if (object.get_string_path({"metadata", "name"}).starts_with(prefix))
          show_one(*target.kind, object, !prefix.empty());
    });
    return listed.ok() ? 0 : fail(listed.error());
  }

  client::ApiClient& api_;
  const DescribeOptions& options_;
};

int run_describe(const GlobalOptions& global, const DescribeOptions& options) {
  auto selected = select_objects(global, options.selection, Want::kTargets);
  if (!selected) return 1;
  Describer describer(*selected->api, options);
  for (const Item& target : selected->items) selected->code |= describer.show(target);
  if (!describer.has_shown && selected->code == 0)
    complain(global.all_namespaces ? "No resources found\n"
                                   : "No resources found in " + selected->ns + " namespace.\n");
  return selected->code;
}

}  // namespace

Command describe_command() {
  auto o = std::make_shared<DescribeOptions>();
  return {
      .name = "describe",
      .summary = "Show objects in full, with their events",
      .examples =
          "Examples:\n  coxctl describe pod web-abc12\n  coxctl describe node n1\n"
          "  coxctl describe pods web-     # all pods whose names start like this",
      .arguments = joined({selection_arguments(o->selection, kByName | kByFile | kByLabel | kChunkFlag),
                           {{"--show-events", &o->show_events, "With =false, leave the events out"}}}),
      .run = [o](const GlobalOptions& global) { return run_describe(global, *o); },
      .all_namespaces = true,
  };
}

}  // namespace coxswain::cli
