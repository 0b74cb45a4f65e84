// Collects the rules of ClusterRoles that have an `aggregationRule`, such as `admin`, `edit` and `view`, from
// the ClusterRoles that it selects. Operators add the rules for their own kinds in this way.
#include <algorithm>

#include "libs/api/rules/selector.h"
#include "libs/common/base/text_map.h"
#include "libs/common/json/members.h"
#include "libs/controllers/builder.h"
#include "libs/controllers/meta_view.h"
#include "services/controller-manager/context.h"

namespace coxswain::controllers {
namespace {

struct ClusterRole {
  static constexpr std::string_view kGroup = "rbac.authorization.k8s.io";
  static constexpr std::string_view kVersion = "v1";
  static constexpr std::string_view kKind = "ClusterRole";
  static constexpr std::string_view kPlural = "clusterroles";
  static constexpr bool kNamespaced = false;

  MetaView metadata;
  json::Value rules = json::Value::array();
  std::vector<api::LabelSelector> selectors;  // these select the ClusterRoles to aggregate
};

void from_json(const json::Value& value, ClusterRole& role) {
  read_metadata(value, role.metadata);
  for (const json::Value& rule : json::list_at_path(value, {"rules"})) role.rules.push_back(rule);
  for (const json::Value& selector : json::list_at_path(value, {"aggregationRule", "clusterRoleSelectors"})) {
    if (auto parsed = api::LabelSelector::from_json(selector); parsed.ok())
      role.selectors.push_back(std::move(*parsed));
  }
}

// Equal rules are serialized to the same text, whatever the order of their JSON fields is.
std::string text_of(const json::Value& rule) {
  std::string text;
  for (const char* member : {"verbs", "apiGroups", "resources", "resourceNames", "nonResourceURLs"}) {
    if (const json::Value* list = rule.find(member)) json::write_to(*list, text);
    text += ';';
  }
  return text;
}

constexpr const char* kAll = "all";  // the only queue key, because any change can affect all roles

class ClusterRoles {
 public:
  explicit ClusterRoles(Context& context)
      : context_(context), roles_(context.informers.get<ClusterRole>().lister()) {}

  ReconcileResult reconcile(const std::string&) {
    const auto all = roles_.list();
    for (const auto& role : all) {
      if (role->selectors.empty()) continue;
      const json::Value rules = collect(*role, all);
      if (rules == role->rules) continue;
      const json::Value patch = json::Value::object(
          {{"metadata", json::Value::object({{"resourceVersion", role->metadata.resourceVersion}})},
           {"rules", rules}});
      const auto patched = context_.client.patch_json(client::resource_of<ClusterRole>(), "",
                                                      role->metadata.name, client::PatchType::kMerge, patch);
      if (!patched.ok() && !client::is_not_found(patched.error())) return patched.error();
    }
    return Requeue::none();
  }

 private:
  // Returns the rules without duplicates, ordered by role name.
  template <typename Roles>
  static json::Value collect(const ClusterRole& into, const Roles& all) {
    std::vector<const ClusterRole*> selected;
    for (const auto& role : all) {
      const bool matches =
          std::any_of(into.selectors.begin(), into.selectors.end(),
                      [&](const auto& selector) { return selector.matches(role->metadata.labels); });
      if (matches && role->metadata.name != into.metadata.name) selected.push_back(&*role);
    }
    std::sort(selected.begin(), selected.end(),
              [](const auto* a, const auto* b) { return a->metadata.name < b->metadata.name; });
    json::Value rules = json::Value::array();
    TextSet known;  // a hash set, because users can create very many rules
    for (const ClusterRole* role : selected) {
      for (const json::Value& rule : role->rules.as_array())
        if (known.insert(text_of(rule)).second) rules.push_back(rule);
    }
    return rules;
  }

  Context& context_;
  const client::Lister<ClusterRole>& roles_;
};

}  // namespace

std::unique_ptr<Loop> make_clusterrole_aggregation(Context& context) {
  return build_controller<ClusterRoles>(context, {.name = "clusterrole-aggregation"})
      .watches<ClusterRole>([](const ClusterRole&) { return std::vector<std::string>{kAll}; })
      .begins_with(kAll)
      .loop();
}

}  // namespace coxswain::controllers
