// tree: an object with its owners, its dependents and what it uses or selects, and the health of each.
#include <algorithm>

#include "libs/common/base/utf8.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/insight/endpoint.h"
#include "libs/registry/insight/health.h"
#include "libs/registry/insight/relations.h"

namespace coxswain::registry::insight {
namespace {

constexpr std::size_t kMostTreeNodes = 2'000, kMostOwners = 20;
constexpr int kMostTreeDepth = 12;

struct TreeNode {
  Related object;
  Health health;
};

TreeNode judged(Related object) {
  Health health;
  if (object.entry != nullptr)
    health = health_of(object_of(*object.entry));
  else if (object.is_hidden)
    health = {Level::kNone, "Forbidden", "you may not read it"};
  else
    health = {object.is_optional ? Level::kNone : Level::kFailing, "NotFound",
              object.is_optional ? "it is optional" : ""};
  return {std::move(object), std::move(health)};
}

json::Value describe_node(const TreeNode& node) {
  constexpr std::size_t kMostNameBytes = 253;  // the name of a missing object can be any text
  const std::string name(node.object.entry != nullptr ? node.object.name
                                                      : utf8_start(node.object.name, kMostNameBytes));
  json::Value out = reference_to(*node.object.kind, node.object.ns, name);
  if (!node.object.relation.empty()) out.set("relation", node.object.relation);
  out.set("health", describe_health(node.health));
  return out;
}

std::string tree_key(const Related& object) {
  return object_key(*object.kind->resource, object.ns, object.name);
}

class TreeBuilder {
 public:
  TreeBuilder(Reader& reader, const Related& root, std::size_t most_children)
      : reader_(reader), dependents_(reader, root.ns), most_children_(most_children), seen_{tree_key(root)} {}

  // Raises `worst` to the worst level in this part of the tree.
  json::Value build(TreeNode node, int depth, Level& worst) {
    std::vector<TreeNode> children = children_of(node, depth == 0);
    json::Value out = describe_node(node);
    Level below = node.health.level;
    for (const TreeNode& child : children) below = std::max(below, child.health.level);
    const std::size_t count =
        depth == kMostTreeDepth ? 0 : std::min({children.size(), most_children_, kMostTreeNodes - nodes_});
    nodes_ += count;
    if (count < children.size()) {
      std::ranges::stable_sort(children, std::greater(),
                               [](const TreeNode& child) { return child.health.level; });
      out.set("omitted", children.size() - count);
      reader_.note_cut();
    }
    json::Array shown;
    for (std::size_t i = 0; i < count; ++i) shown.push_back(build(std::move(children[i]), depth + 1, below));
    out.set("worst", name_of_level(below));
    if (!shown.empty()) out.set("children", std::move(shown));
    worst = std::max(worst, below);
    return out;
  }

 private:
  // Each object appears once, at the first place that reaches it. So the pods of a Deployment do not repeat
  // its ConfigMaps, and a circle of owners ends.
  std::vector<TreeNode> children_of(TreeNode& node, bool is_root) {
    const Related& self = node.object;
    if (self.entry == nullptr || self.relation == "runs on" || reader_.is_out_of_time()) return {};
    const json::Value object = object_of(*self.entry);
    const json::Value* replicas = object.find_path({"spec", "replicas"});
    // What an old ReplicaSet has used may be gone for good reasons.
    const bool is_retired = !is_root && replicas != nullptr && *replicas == json::Value(0);
    std::vector<Related> related = is_retired ? std::vector<Related>() : used_by(reader_, *self.kind, object);
    const json::Value* selector = object.find_path({"spec", "selector"});
    if (related.empty() && name_of_kind(*self.kind) == "services" && selector != nullptr &&
        *selector != json::Value::object() && object.get_string_path({"spec", "type"}) != "ExternalName" &&
        reader_.may("list", *reader_.kind_of("v1", "Pod"), self.ns) && !reader_.is_out_of_time())
      node.health = {Level::kFailing, "NoPods", "the selector matches no pod"};
    for (const auto& [kind, entry] : dependents_.of(*self.kind, *self.entry)) {
      const KeyParts key = split_key(entry->key);
      related.push_back({"owned", kind, std::string(kind->resource->namespaced ? key.ns : ""),
                         std::string(key.name), entry});
    }
    std::vector<TreeNode> children;
    for (Related& one : related) {
      if (!reader_.is_out_of_time() && seen_.insert(tree_key(one)).second)
        children.push_back(judged(std::move(one)));
    }
    return children;
  }

  Reader& reader_;
  const Dependents dependents_;
  const std::size_t most_children_;
  TextSet seen_;
  std::size_t nodes_ = 0;
};

json::Array owner_chain(Reader& reader, const Related& root) {
  std::vector<Related> chain = {root};
  TextSet seen = {tree_key(root)};
  json::Array out;
  for (std::size_t i = 0; i < chain.size(); ++i) {
    if (chain[i].entry == nullptr) continue;
    for (Related& owner : owners_of(reader, object_of(*chain[i].entry))) {
      if (!seen.insert(tree_key(owner)).second) continue;
      if (out.size() == kMostOwners) {
        reader.note_cut();
        return out;
      }
      out.push_back(describe_node(judged(owner)));
      chain.push_back(std::move(owner));
    }
  }
  return out;
}

api::ApiResult<json::Value> answer_tree(const Request& request) {
  Reader& reader = request.reader;
  COX_ASSIGN_OR_RETURN(const Kind* kind, reader.kind_named(request.query.text("kind")));
  Related root{"", kind, kind->resource->namespaced ? request.query.text("namespace") : "",
               request.query.text("name")};
  COX_ASSIGN_OR_RETURN(root.entry, reader.get(*kind, root.ns, root.name));
  json::Value answer = json::Value::object({{"owners", owner_chain(reader, root)}});
  TreeBuilder builder(reader, root, static_cast<std::size_t>(request.query.number("children")));
  Level worst = Level::kNone;
  answer.set("root", builder.build(judged(root), 0, worst));
  return answer;
}

}  // namespace

Endpoint make_tree() {
  return {
      .name = "tree",
      .help = "Shows the owners and dependents of an object, what it uses or selects, and their health.",
      .parameters = {required_parameter("kind", "The kind of the object, such as deployments."),
                     required_parameter("name", "The name of the object."),
                     text_parameter("namespace", "The namespace of the object."),
                     number_parameter("children", "How many objects to show below each object.", 20, 2'000)},
      .answer = answer_tree};
}

}  // namespace coxswain::registry::insight
