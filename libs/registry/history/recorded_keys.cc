#include "libs/registry/history/recorded_keys.h"

#include <algorithm>

#include "libs/common/json/compact_text.h"
#include "libs/common/pki/identities.h"
#include "libs/registry/documents/stored_managers.h"
#include "libs/registry/history/author.h"

namespace coxswain::registry {
namespace {

// Returns the object without its resourceVersion and managedFields, and without the values of the members
// `time` in its member `part`.
std::string without_heartbeats(std::string_view stored, std::string_view part, std::string_view time) {
  const std::string text = text_without(stored, managed_fields_text(stored));
  const std::size_t revision =
      json::find_member(text, json::find_member(text, 0, "metadata"), "resourceVersion");
  const std::size_t begin = json::find_member(text, 0, part);
  if (begin == text.npos || revision > begin) return std::string(stored);
  std::string out = text.substr(0, revision);
  std::size_t copied = json::behind_value(text, revision);
  for (std::size_t at = text.find(time, begin); at != text.npos; at = text.find(time, copied)) {
    out.append(text, copied, at - copied);
    copied = json::behind_value(text, at + time.size());
  }
  return out.append(text, copied);
}

bool is_paid_by_nodes(std::string_view key, const Author& author) {
  // A node ends each deletion of a pod, and `undelete` needs that version.
  if (key.starts_with("/registry/core/pods/") && author.subresource != "status") return false;
  return author.user.starts_with(pki::kNodeUserPrefix) || author.user == "system:kube-proxy" ||
         author.user == "system:coxswain-dns";
}

}  // namespace

bool is_recorded(const store::Event& event) {
  const std::string_view key = event.entry->key;
  if (!key.starts_with("/registry/")) return key.starts_with("/claims/");
  if (event.type == store::Event::Type::kDelete || event.previous == nullptr) return true;
  const auto differs_beyond = [&event](std::string_view part, std::string_view time) {
    return without_heartbeats(event.previous->value, part, time) !=
           without_heartbeats(event.entry->value, part, time);
  };
  // Each tenant can make coxswain-ingress rewrite this large object, which would count for kube-system.
  if (key == "/registry/core/configmaps/kube-system/coxswain-ingress-hosts") return false;
  if (key.starts_with("/registry/coordination.k8s.io/leases/"))
    return differs_beyond("spec", R"("renewTime":)");
  return !key.starts_with("/registry/core/nodes/") || differs_beyond("status", R"("lastHeartbeatTime":)");
}

std::string_view owner_of_change(std::string_view key, std::string_view author) {
  if (is_paid_by_nodes(key, decode_author(author))) return pki::kNodesGroup;
  if (!key.starts_with("/registry/")) return key.substr(0, key.find('/', 1));
  const std::string_view folder = key.substr(0, key.rfind('/'));
  return std::ranges::count(folder, '/') > 3 ? folder.substr(folder.rfind('/') + 1) : folder;
}

}  // namespace coxswain::registry
