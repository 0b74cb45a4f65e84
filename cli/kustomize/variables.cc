// vars: replaces $(NAME) in certain fields with the value of a field of another object.
#include <map>
#include <set>

#include "cli/kustomize/steps.h"

namespace coxswain::cli::kustomize {
namespace {

using Values = std::map<std::string, Value, std::less<>>;

// The fields in which kustomize expands variables.
std::vector<std::string> paths_with_variables(const std::string& kind) {
  std::vector<std::string> paths = {"metadata/labels", "metadata/annotations"};
  if (is_one_of(kind, "Pod Deployment DaemonSet ReplicaSet StatefulSet Job CronJob")) {
    const std::string pod = pod_spec_of(kind);
    for (const char* list : {"/containers/", "/initContainers/"})
      for (const char* field : {"args", "command", "env/value", "volumeMounts/mountPath"})
        paths.push_back(pod + list + field);
    if (!is_one_of(kind, "StatefulSet CronJob")) paths.push_back(pod + "/volumes/nfs/server");
  }
  if (kind == "Deployment") paths.push_back("spec/template/metadata/annotations");
  if (kind == "StatefulSet") paths.push_back("spec/volumeClaimTemplates/spec/nfs/server");
  if (kind == "PersistentVolume") paths.push_back("spec/nfs/server");
  if (kind == "Service") paths.insert(paths.end(), {"spec/ports/port", "spec/ports/targetPort"});
  if (kind == "Ingress")
    paths.insert(paths.end(), {"spec/rules/host", "spec/tls/hosts", "spec/tls/secretName"});
  return paths;
}

// "$$" becomes "$", and an unknown variable stays. A text that is just one variable gets the type of its
// value.
Result<Value> expanded(const Kustomization& k, const Values& values, std::string_view text) {
  std::string out;
  const std::size_t last_close = text.rfind(')');
  for (std::size_t at = 0; at < text.size(); ++at) {
    const std::string_view start = text.substr(at, 2);
    if (start != "$(" || last_close == text.npos || last_close < at) {
      out += text[at];
      if (start == "$$") ++at;
      continue;
    }
    const std::string_view use = text.substr(at, text.find(')', at) + 1 - at);
    at += use.size() - 1;
    const auto found = values.find(use.substr(2, use.size() - 3));
    if (found == values.end() || !is_scalar(found->second)) {
      out += use;
      continue;
    }
    COX_RETURN_IF_ERROR(k.pay_for(found->second));
    if (use.size() == text.size()) return found->second;
    out += scalar_text(found->second);
  }
  return Value(std::move(out));
}

// `ports[0]` is the same as `ports.0`.
std::string with_dotted_indexes(const std::string& path) {
  std::string out;
  for (std::size_t at = 0; at < path.size(); ++at) {
    const std::size_t end = path[at] == '[' ? path.find_first_not_of("0123456789", at + 1) : path.npos;
    if (end == path.npos || end == at + 1 || path[end] != ']') {
      out += path[at];
      continue;
    }
    out += (out.ends_with('.') ? "" : ".") + path.substr(at + 1, end - at - 1);
    at = end;
  }
  return out;
}

Result<Values> values_of(const Kustomization& k, const json::Array& variables, Resources& resources) {
  std::map<std::string_view, Resource*> sources;
  for (Resource& resource : resources)
    for (const std::string& name : resource.variables) sources[name] = &resource;
  Values values;
  for (const Value& variable : variables) {
    const std::string name = variable.get_string("name");
    if (values.contains(name)) return wrong("the variable " + name + " is declared twice: rename one");
    if (!sources.contains(name))
      return wrong("no object matches the `objref` of the variable " + name +
                   ": check its name, kind and apiVersion");
    const auto value = field_at(sources[name]->object,
                                with_dotted_indexes(variable.get_string_path({"fieldref", "fieldPath"})));
    if (!value.ok()) return wrong("the variable " + name + ": " + value.error().message);
    COX_RETURN_IF_ERROR(k.pay_for(*value));
    values[name] = *value;
  }
  return values;
}

}  // namespace

Result<void> tie_variables(const Kustomization& k, Resources& resources) {
  for (const Value& variable : json::list_at(k.fields, "vars")) {
    const std::string name = variable.get_string("name");
    const Value* reference = json::object_at(variable, "objref");
    if (reference == nullptr) return wrong("the variable " + name + " needs an `objref`");
    Id wanted = Id::of(*reference);
    if (wanted.group.empty()) wanted.group = reference->get_string("group");
    if (wanted.version.empty()) wanted.version = reference->get_string("version");
    wanted.name = reference->get_string("name");
    const std::string ns = reference->get_string("namespace");
    const auto is_wanted = [&](const Id& id) {
      return id.name == wanted.name && id.kind == wanted.kind && id.group == wanted.group &&
             id.version == wanted.version && (ns.empty() || id.ns.empty() || id.ns == ns);
    };
    int matches = 0;
    for (Resource& resource : resources) {
      if (!std::ranges::any_of(resource.all_ids(), is_wanted)) continue;
      if (++matches > 1)
        return wrong("several objects match the variable " + name + ": add a namespace to its `objref`");
      resource.variables.push_back(name);
    }
  }
  return {};
}

Result<void> expand_variables(const Kustomization& k, const json::Array& variables, Resources& resources) {
  if (variables.empty()) return {};
  COX_ASSIGN_OR_RETURN(const Values values, values_of(k, variables, resources));
  for (Resource& resource : resources) {
    std::set<Value*> fields;  // a field that two paths name is expanded once
    const auto add = [&](Value& field) {
      fields.insert(&field);
      if (field.is_array())
        for (Value& item : field.as_array()) fields.insert(&item);
      if (field.is_object())
        for (json::Member& member : field.as_object()) fields.insert(&member.second);
    };
    for (const std::string& path : paths_with_variables(resource.id().kind))
      visit(resource.object, path, false, add);
    visit_specs(resource, json::list_at(k.configuration, "varReference"), add);
    for (Value* field : fields) {
      if (!field->is_string()) continue;
      COX_ASSIGN_OR_RETURN(*field, expanded(k, values, field->as_string()));
    }
    COX_RETURN_IF_ERROR(check_object(resource.object));
  }
  return {};
}

}  // namespace coxswain::cli::kustomize
