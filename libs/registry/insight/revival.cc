#include "libs/registry/insight/revival.h"

#include <algorithm>
#include <map>
#include <set>

#include "libs/api/meta/group_version.h"
#include "libs/api/rules/creation_order.h"
#include "libs/common/base/shell_word.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/text_map.h"
#include "libs/common/json/members.h"

namespace coxswain::registry::insight {
namespace {

std::string meta_of(const json::Value& object, std::string_view member) {
  return object.get_string_path({"metadata", member});
}

// "Pod" or "Job.batch", for an object or a reference to an owner.
std::string type_of(const json::Value& object) {
  const std::string version = object.get_string("apiVersion");
  const std::string group(api::split_api_version(version).group);
  return object.get_string("kind") + (group.empty() ? "" : "." + group);
}

std::string volume_of(const json::Value& claim) { return claim.get_string_path({"spec", "volumeName"}); }

const json::Array& owner_references(const json::Value& object) {
  return json::list_at_path(object, {"metadata", "ownerReferences"});
}

void erase_members(json::Value* map, std::initializer_list<std::string_view> names) {
  for (const std::string_view name : names) {
    if (map != nullptr) map->erase(name);
  }
}

json::Value reference_of(const json::Value& object, const std::string& plural) {
  const std::string type = type_of(object), ns = meta_of(object, "namespace");
  json::Value out = json::Value::object({{"apiVersion", object.get_string("apiVersion")},
                                         {"kind", object.get_string("kind")},
                                         {"resource", plural + type.substr(object.get_string("kind").size())},
                                         {"name", meta_of(object, "name")}});
  if (!ns.empty()) out.set("namespace", ns);
  return out;
}

bool has_finished(const json::Value& object) {
  const std::string type = type_of(object), phase = object.get_string_path({"status", "phase"});
  if (type == "Pod") return phase == "Succeeded" || phase == "Failed";
  return type == "Job.batch" &&
         std::ranges::any_of(
             json::list_at_path(object, {"status", "conditions"}), [](const json::Value& one) {
               return one.get_string("status") == "True" &&
                      (one.get_string("type") == "Complete" || one.get_string("type") == "Failed");
             });
}

// The server or a webhook writes the sender's identity into these, and a certificate is then issued for it.
bool records_its_creator(const json::Value& object) {
  const std::string type = type_of(object);
  return type == "CertificateSigningRequest.certificates.k8s.io" ||
         type == "CertificateRequest.cert-manager.io";
}

// Removes what the server and the controllers have assigned.
json::Value fresh_body(json::Value body) {
  const std::string type = type_of(body);
  body.erase("status");
  erase_members(body.find("metadata"),
                {"uid", "resourceVersion", "generation", "creationTimestamp", "deletionTimestamp",
                 "deletionGracePeriodSeconds", "managedFields", "ownerReferences", "selfLink"});
  json::Value* spec = body.find("spec");
  if (json::Value* list = body.find_path({"metadata", "finalizers"}); list != nullptr && list->is_array()) {
    for (const char* name : {"orphan", "foregroundDeletion", "batch.kubernetes.io/job-tracking",
                             "customresourcecleanup.apiextensions.k8s.io"})
      std::erase(list->as_array(), json::Value(name));
  }
  if (type == "Namespace") body.erase("spec");
  if (type == "Pod") erase_members(spec, {"nodeName", "ephemeralContainers"});
  if (type == "Deployment.apps")
    erase_members(body.find_path({"metadata", "annotations"}), {"deployment.kubernetes.io/revision"});
  if (type == "Job.batch" && spec != nullptr && !spec->get_bool("manualSelector")) {
    spec->erase("selector");
    for (json::Value* labels :
         {spec->find_path({"template", "metadata", "labels"}), body.find_path({"metadata", "labels"})})
      erase_members(labels, {"controller-uid", "batch.kubernetes.io/controller-uid"});
  }
  return body;
}

json::Value without_addresses(json::Value service) {
  json::Value* spec = service.find("spec");
  if (spec == nullptr) return service;
  if (spec->get_string("clusterIP") != "None") erase_members(spec, {"clusterIP", "clusterIPs"});
  spec->erase("healthCheckNodePort");
  if (json::Value* ports = spec->find("ports"); ports != nullptr && ports->is_array()) {
    for (json::Value& port : ports->as_array()) port.erase("nodePort");
  }
  return service;
}

class RevivalPlanner {
 public:
  RevivalPlanner(const std::vector<Deleted>& all, const LiveObject& live,
                 const std::function<bool()>& is_late)
      : all_(all), live_(live), is_late_(is_late) {
    for (const Deleted& one : all) {
      if (&one != &all[0] && is_recreated_by_owner(one.object))
        left_to_controllers_.insert(meta_of(one.object, "uid"));
      if (type_of(one.object) == "Service" && one.object.find_path({"spec", "selector"}) != nullptr)
        selecting_services_.insert(meta_of(one.object, "name"));
    }
  }

  Revival plan() && {
    // Within a rank, objects without owners come first, which saves most of the later links.
    std::multimap<std::pair<int, bool>, const Deleted*> chosen;
    for (const Deleted& one : all_) {
      if (is_late()) return std::move(out_);
      if (is_wanted(one))
        chosen.emplace(
            std::pair(api::rank_in_undelete(type_of(one.object)), !owner_references(one.object).empty()),
            &one);
      if (chosen.empty() && successors_.empty()) return std::move(out_);  // the first one cannot come back
    }
    for (const auto& [place, one] : chosen) is_created_[meta_of(one->object, "uid")] = false;
    for (const auto& [place, one] : chosen) {
      if (!is_late()) add_creation(*one);
    }
    std::ranges::move(links_, std::back_inserter(out_.steps));
    return std::move(out_);
  }

 private:
  void note(const Deleted& one, std::string_view text) {
    out_.notes.push_back(
        json::Value::object({{"object", reference_of(one.object, one.plural)}, {"text", text}}));
  }

  std::optional<json::Value> live(const json::Value& type, const Deleted& beside,
                                  const std::string& name) const {
    return live_(type.get_string("apiVersion"), type.get_string("kind"), meta_of(beside.object, "namespace"),
                 name);
  }

  bool is_late() { return out_.is_unfinished = out_.is_unfinished || (is_late_ && is_late_()); }

  // Returns the uid of the object that has the owner's name now, "" if there is none, or nothing if that is
  // unknown.
  std::optional<std::string> live_uid(const json::Value& owner, const Deleted& beside) {
    if (is_late()) return {};
    const std::string name = owner.get_string("name");
    const auto [known, is_new] =
        live_uids_.try_emplace(join({type_of(owner), meta_of(beside.object, "namespace"), name}, "\n"));
    if (const auto now = is_new ? live(owner, beside, name) : std::nullopt)
      known->second = meta_of(*now, "uid");
    return known->second;
  }

  // A user of any namespace can name a cluster-wide object as an owner, and so join its cascade.
  bool is_outside_of_root(const json::Value& object) const {
    const std::string root = type_of(all_[0].object);
    return !meta_of(object, "namespace").empty() && meta_of(all_[0].object, "namespace").empty() &&
           root != "Namespace" && root != "CustomResourceDefinition.apiextensions.k8s.io";
  }

  bool comes_back_by_itself(const json::Value& object) const {
    const std::string type = type_of(object), name = meta_of(object, "name");
    return left_to_controllers_.contains(meta_of(object, "uid")) || type == "Lease.coordination.k8s.io" ||
           (type == "ConfigMap" && name == "kube-root-ca.crt") ||
           (type == "Endpoints" && selecting_services_.contains(name)) ||
           std::ranges::any_of(owner_references(object), [&](const json::Value& owner) {
             return left_to_controllers_.contains(owner.get_string("uid"));
           });
  }

  bool is_wanted(const Deleted& one) {
    const json::Value& object = one.object;
    const bool is_root = &one == &all_[0];
    if (!is_root && object.find_path({"metadata", "deletionTimestamp"}) != nullptr) return false;
    if (!is_root && comes_back_by_itself(object)) return ++out_.recreated, false;
    const auto exists = [](const std::optional<json::Value>& now) { return now && !now->is_null(); };
    const std::string ns = meta_of(object, "namespace");
    const auto has_live_controller = [&](const json::Value& owner) {
      return owner.get_bool("controller") && !live_uid(owner, one).value_or("").empty();
    };
    if (const std::optional<json::Value> now = live(object, one, meta_of(object, "name")); exists(now)) {
      successors_[meta_of(object, "uid")] = meta_of(*now, "uid");
      if (!is_root) note(one, "exists again, and stays as it is");
      if (type_of(object) == "PersistentVolumeClaim") finish_rebinding(one, *now);
    } else if (records_its_creator(object)) {
      note(one,
           "is not created, because it would ask for a certificate in your name: its sender must send it "
           "again");
    } else if (is_outside_of_root(object)) {
      const std::string label =
          reference_of(object, one.plural).get_string("resource") + "/" + meta_of(object, "name");
      note(one,
           "is left out, because any user of a namespace can name a cluster-wide owner. If you trust it, run "
           "`coxctl undelete " +
               shell_word(label) + " -n " + ns + "`");
    } else if (!is_root &&
               (type_of(object) == "Role.rbac.authorization.k8s.io" ||
                type_of(object) == "RoleBinding.rbac.authorization.k8s.io") &&
               type_of(all_[0].object) != "Namespace") {
      // A tenant can give a powerful Role an owner, and bind its name while it is deleted. It can also hide a
      // binding in this way.
      note(one,
           "is left out, because it may now grant more than before. Read the roles and bindings of its "
           "namespace, and then run `coxctl undelete " +
               shell_word(one.plural + "/" + meta_of(object, "name")) + " -n " + ns + "`");
    } else if (!is_root && has_finished(object)) {
      note(one, "had finished, and is not run again");
    } else if (is_root && is_recreated_by_owner(object) &&
               std::ranges::any_of(owner_references(object), has_live_controller)) {
      note(one, "is not created, because its controller replaces it");
    } else if (!ns.empty() && type_of(all_[0].object) != "Namespace" &&
               live_("v1", "Namespace", "", ns) == std::optional<json::Value>(json::Value())) {
      note(one, "cannot come back before its namespace: run `coxctl undelete namespace/" + ns + "`");
    } else {
      return true;
    }
    return false;
  }

  // Owners that this plan creates keep their old uid here, and the client replaces it. A reference to an
  // owner that is gone is dropped, because the garbage collector would delete the object again.
  json::Array owners_of_new(const Deleted& one, bool& has_later_owner) {
    json::Array owners;
    for (json::Value owner : owner_references(one.object)) {
      const std::string uid = owner.get_string("uid");
      if (!owner.is_object()) continue;
      if (const auto planned = is_created_.find(uid); planned != is_created_.end()) {
        has_later_owner |= !planned->second;
      } else if (const auto successor = successors_.find(uid); successor != successors_.end()) {
        owner.set("uid", successor->second);
      } else if (const auto now = live_uid(owner, one); now && *now != uid) {
        note(one, "comes back without its owner " + owner.get_string("kind") + " " +
                      owner.get_string("name") + ", which was deleted");
        continue;
      }
      owners.push_back(std::move(owner));
    }
    return owners;
  }

  // Returns the step that frees the old volume for the new claim, or null.
  json::Value rebind(const Deleted& claim, json::Value& body) {
    erase_members(body.find_path({"metadata", "annotations"}),
                  {"pv.kubernetes.io/bind-completed", "pv.kubernetes.io/bound-by-controller",
                   "volume.kubernetes.io/selected-node", "volume.kubernetes.io/storage-provisioner",
                   "volume.beta.kubernetes.io/storage-provisioner"});
    if (claim.object.get_string_path({"status", "phase"}) != "Bound") return {};
    // An empty volume in its place would look like a success, although the old data may still exist.
    if (!live_("v1", "PersistentVolume", "", volume_of(claim.object))) {
      note(claim, "stays Pending, because you may not read its volume " + volume_of(claim.object) +
                      ": ask an administrator to free that volume, or create the claim without it");
      return {};
    }
    json::Value step = release_of_volume(claim);
    if (step.is_null()) {
      erase_members(body.find("spec"), {"volumeName"});
      note(claim,
           "comes back WITHOUT ITS DATA: its volume " + volume_of(claim.object) + " was not retained for it");
    }
    return step;
  }

  // An earlier run may have created the claim, and then failed to patch the volume.
  void finish_rebinding(const Deleted& claim, const json::Value& now) {
    if (volume_of(now).empty() || volume_of(now) != volume_of(claim.object) ||
        meta_of(now, "uid") == meta_of(claim.object, "uid"))
      return;
    if (json::Value step = release_of_volume(claim); !step.is_null()) links_.push_back(std::move(step));
  }

  // Returns null unless the volume is retained, and still reserved for the deleted claim.
  json::Value release_of_volume(const Deleted& claim) {
    const std::string name = volume_of(claim.object), uid = meta_of(claim.object, "uid");
    const json::Value volume = live_("v1", "PersistentVolume", "", name).value_or(json::Value());
    if (volume.get_string_path({"spec", "claimRef", "uid"}) != uid ||
        volume.get_string_path({"spec", "persistentVolumeReclaimPolicy"}) != "Retain" ||
        !meta_of(volume, "deletionTimestamp").empty())
      return {};
    note(claim,
         "gets its retained volume " + name + " back, which needs the permission to patch that volume");
    json::Value step = step_for(volume, "persistentvolumes", "patch");
    step.set("contentType", "application/json-patch+json");
    step.set("body",
             json::Value::array(
                 {json::Value::object({{"op", "test"}, {"path", "/spec/claimRef/uid"}, {"value", uid}}),
                  json::Value::object({{"op", "remove"}, {"path", "/spec/claimRef/uid"}})}));
    return step;
  }

  void add_creation(const Deleted& one) {
    const std::string type = type_of(one.object), uid = meta_of(one.object, "uid");
    json::Value step = step_for(one.object, one.plural, "create"), body = fresh_body(one.object);
    bool has_later_owner = false;
    const json::Array owners = owners_of_new(one, has_later_owner);
    if (has_later_owner) {
      json::Value& link = links_.emplace_back(step_for(one.object, one.plural, "patch"));
      link["body"].set("metadata", json::Value::object({{"uid", uid}, {"ownerReferences", owners}}));
    } else if (json::Value* metadata = body.find("metadata"); !owners.empty() && metadata != nullptr) {
      metadata->set("ownerReferences", owners);
    }
    if (type == "Secret" && body.get_string("type") == "kubernetes.io/service-account-token") {
      body.erase("data");
      erase_members(body.find_path({"metadata", "annotations"}), {"kubernetes.io/service-account.uid"});
      note(one, "gets a new token; the old one stays invalid");
    }
    if (type == "PersistentVolume")
      note(one, "comes back as an object only: check whether its data still exists");
    if (has_finished(one.object)) note(one, "had finished, and runs again");
    if (type == "Service" && without_addresses(body) != body)
      step.set("fallbackBody", without_addresses(body));
    // The controller creates this account at the same time.
    if (type == "ServiceAccount" && meta_of(body, "name") == "default") step.set("mergeIfExists", true);
    json::Value release = type == "PersistentVolumeClaim" ? rebind(one, body) : json::Value();
    step.set("oldUid", uid);
    if (api::rank_in_undelete(type) < api::rank_in_undelete("Deployment.apps"))
      step.set("prerequisite", true);
    if (!release.is_null()) release.set("needs", uid);
    step.set("body", std::move(body));
    out_.steps.push_back(std::move(step));
    if (!release.is_null()) out_.steps.push_back(std::move(release));
    is_created_[uid] = true;
  }

  const std::vector<Deleted>& all_;
  const LiveObject& live_;
  const std::function<bool()>& is_late_;
  TextMap<std::optional<std::string>> live_uids_;
  TextSet left_to_controllers_, selecting_services_;
  TextMap<bool> is_created_;         // by the old uid; false: a later step creates it
  TextMap<std::string> successors_;  // by the old uid: the uid of the object that has its name now
  json::Array links_;
  Revival out_;
};

}  // namespace

Revival plan_revival(const std::vector<Deleted>& all, const LiveObject& live,
                     const std::function<bool()>& is_late) {
  return RevivalPlanner(all, live, is_late).plan();
}

bool is_recreated_by_owner(const json::Value& object) {
  constexpr std::pair<std::string_view, std::string_view> kOwners[] = {{"Pod", ""},  // any controller
                                                                       {"ControllerRevision.apps", ""},
                                                                       {"EndpointSlice.discovery.k8s.io", ""},
                                                                       {"ReplicaSet.apps", "Deployment.apps"},
                                                                       {"Job.batch", "CronJob.batch"}};
  const std::string type = type_of(object);
  for (const json::Value& owner : owner_references(object)) {
    for (const auto& [dependent, controller] : kOwners) {
      if (type == dependent && owner.get_bool("controller") &&
          (controller.empty() || type_of(owner) == controller))
        return true;
    }
  }
  return false;
}

json::Value step_for(const json::Value& object, const std::string& plural, std::string_view action) {
  const std::string version = object.get_string("apiVersion"), ns = meta_of(object, "namespace");
  const bool creates = action == "create";
  const std::string path = (version == "v1" ? "/api/" : "/apis/") + version +
                           (ns.empty() ? "" : "/namespaces/" + ns) + "/" + plural +
                           (creates ? "" : "/" + url_encode(meta_of(object, "name")));
  return json::Value::object(
      {{"object", reference_of(object, plural)},
       {"method", creates ? "POST" : "PATCH"},
       {"path", path},
       {"contentType", creates ? "application/json" : "application/merge-patch+json"}});
}

}  // namespace coxswain::registry::insight
