// The ConfigMaps and Secrets that a pod needs to start. The kubelet names only the first one that is missing.
#include "libs/common/base/strings.h"
#include "libs/common/json/memory_use.h"
#include "libs/why/rules.h"

namespace coxswain::why {
namespace {

// Changes the key in each reference to the ConfigMap or Secret, at any depth of a pod's spec.
void correct_key(Value& value, const Value& object, const std::string& wrong, const std::string& meant) {
  if (value.is_array())
    for (Value& item : value.as_array()) correct_key(item, object, wrong, meant);
  if (!value.is_object()) return;
  const std::string field = text(object, "kind") == "Secret" ? "secret" : "configMap";
  for (auto& [name, source] : value.as_object()) {
    if (name != field && name != field + "KeyRef") {
      correct_key(source, object, wrong, meant);
    } else if (source.get_string("name", text(source, "secretName")) == text(object, "metadata.name")) {
      if (text(source, "key") == wrong) source.set("key", meant);
      if (items(source, "items").empty()) continue;
      for (Value& item : source["items"].as_array())
        if (text(item, "key") == wrong) item.set("key", meant);
    }
  }
}

class References {
 public:
  References(Inquiry& q, const Value& pod) : q_(q), pod_(pod) {}

  // `source` has the name of the object, and may have a key or items with keys.
  void check(const std::string& kind, const Value& source, const std::string& user) {
    if (source.is_null() || source.get_bool("optional")) return;
    const std::string name = source.get_string("name", text(source, "secretName")),
                      resource = to_lower(kind) + "s";
    const Lookup found = q_.get(resource, ns_of(pod_), name);
    if (found.is_missing && reported.insert(kind + name).second) {
      Finding& finding =
          q_.add(Level::kCause, "Missing" + kind, pod_, "The " + kind + " " + name + " does not exist.")
              .because(user + " needs it.");
      q_.offer_undelete(finding, resource, ns_of(pod_), name);
      if (const std::string meant = kind == "Secret" ? "" : q_.similar_name(resource, ns_of(pod_), name);
          !meant.empty())
        advise_change(finding, q_.workload_of(pod_),
                      "There is a " + kind + " " + meant + ". If you meant that one, correct the name.");
      Strings words = kind == "Secret" ? Strings{"create", "secret", "generic", name}
                                       : Strings{"create", "configmap", name};
      if (!text(source, "key").empty()) words.push_back("--from-literal=" + text(source, "key") + "=VALUE");
      finding.step("Create it with the data that the pod expects. The pod then starts by itself.",
                   name.starts_with('-') ? "" : command(words, ns_of(pod_)));
    }
    if (found.object == nullptr) return;
    check_key(*found.object, text(source, "key"), user);
    for (const Value& item : items(source, "items")) check_key(*found.object, text(item, "key"), user);
  }

  std::set<std::string> reported;

 private:
  void check_key(const Value& object, const std::string& key, const std::string& user) {
    const json::Object& data = members(object, "data");
    if (key.empty() || data.find(key) != nullptr || members(object, "binaryData").find(key) != nullptr)
      return;
    if (!q_.spend(30 * data.size()) || !reported.insert(title_of(object) + "/" + key).second) return;
    const Strings keys = keys_of(data);
    Finding& finding =
        q_.add(Level::kCause, "MissingKey", pod_, "The " + title_of(object) + " has no key " + key + ".");
    finding.because(user + " needs it.").because(keys.empty() ? "" : "Its keys are " + listed(keys) + ".");
    if (const std::string meant = similar_among(key, keys); !meant.empty())
      advise_change(finding, q_.workload_of(pod_), "If you meant the key " + meant + ", correct it.",
                    correction(object, key, meant));
    finding.step("Add the key. The pod then starts by itself.", command_on(object, "edit"));
  }

  // Each command needs a copy of the template, so only the first few findings get one.
  std::string correction(const Value& object, const std::string& wrong, const std::string& meant) {
    const Value& workload = q_.workload_of(pod_);
    const std::string_view path = template_path(workload);
    if (path.empty() || reported.size() > 3 || !q_.spend(json::memory_of(at(workload, path)))) return "";
    Value spec = at(workload, path);
    correct_key(spec, object, wrong, meant);
    return patch_command(workload, path, spec);
  }

  Inquiry& q_;
  const Value& pod_;
};

}  // namespace

bool check_references(Inquiry& q, const Value& pod) {
  References references(q, pod);
  for (const char* list : {"spec.initContainers", "spec.containers"}) {
    for (const Value& container : items(pod, list)) {
      if (!q.spend(200)) break;
      const std::string of = " of container " + text(container, "name");
      for (const Value& variable : items(container, "env")) {
        const std::string user = "The variable " + text(variable, "name") + of;
        references.check("ConfigMap", at(variable, "valueFrom.configMapKeyRef"), user);
        references.check("Secret", at(variable, "valueFrom.secretKeyRef"), user);
      }
      for (const Value& source : items(container, "envFrom")) {
        references.check("ConfigMap", at(source, "configMapRef"), "The envFrom" + of);
        references.check("Secret", at(source, "secretRef"), "The envFrom" + of);
      }
    }
  }
  for (const Value& volume : items(pod, "spec.volumes")) {
    const std::string user = "The volume " + text(volume, "name");
    const auto check = [&](const Value& source) {
      references.check("ConfigMap", at(source, "configMap"), user);
      references.check("Secret", at(source, "secret"), user);
    };
    check(volume);
    for (const Value& source : items(volume, "projected.sources")) check(source);
  }
  return !references.reported.empty();
}

}  // namespace coxswain::why
