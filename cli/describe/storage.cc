// Volumes, claims, ConfigMaps and Secrets.
#include "cli/describe/page.h"
#include "cli/template/go_format.h"
#include "cli/terminal.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli::describe {
namespace {

constexpr const char* kSources[][2] = {
    {"hostPath", "HostPath (bare host directory volume)\n    Path:\t{path}\n    HostPathType:\t{type}\n"},
    {"emptyDir",
     "EmptyDir (a temporary directory that shares a pod's lifetime)\n    Medium:\t{medium}\n"
     "    SizeLimit:\t{sizeLimit|<unset>}\n"},
    {"secret",
     "Secret (a volume populated by a Secret)\n    SecretName:\t{secretName}\n    "
     "Optional:\t{optional|false}\n"},
    {"configMap",
     "ConfigMap (a volume populated by a ConfigMap)\n    Name:\t{name}\n    Optional:\t{optional|false}\n"},
    {"persistentVolumeClaim",
     "PersistentVolumeClaim (a reference to a PersistentVolumeClaim in the same namespace)\n"
     "    ClaimName:\t{claimName}\n    ReadOnly:\t{readOnly|false}\n"},
    {"projected", "Projected (a volume that contains injected data from multiple sources)\n"},
    {"downwardAPI", "DownwardAPI (a volume populated by information about the pod)\n    Items:\n"},
    {"ephemeral",
     "EphemeralVolume (an inline specification for a volume that gets created and deleted with the pod)\n"},
    {"nfs",
     "NFS (an NFS mount that lasts the lifetime of a pod)\n    Server:\t{server}\n    Path:\t{path}\n"
     "    ReadOnly:\t{readOnly|false}\n"},
    {"local", "LocalVolume (a persistent volume backed by local storage on a node)\n    Path:\t{path}\n"},
    {"image",
     "Image (a container image or OCI artifact)\n    Reference:\t{reference}\n    "
     "PullPolicy:\t{pullPolicy}\n"},
    {"csi",
     "CSI (a Container Storage Interface (CSI) volume source)\n    Driver:\t{driver}\n    FSType:\t{fsType}\n"
     "    VolumeHandle:\t{volumeHandle?}\n    ReadOnly:\t{readOnly|false}\n"
     "    VolumeAttributes:\t{volumeAttributes:labels}\n"},
};

constexpr char kClaimEnd[] =
    "Capacity:\t{status.capacity.storage}\nAccess "
    "Modes:\t{status.accessModes:modes}\nVolumeMode:\t{spec.volumeMode?}\n";

void write_source_parts(Page& page, const Value& volume) {
  for (const Value& source : items_at(volume, "projected.sources")) {
    if (has(source, "secret"))
      page.add("    SecretName:\t{name}\n    Optional:\t{optional|false}\n", at(source, "secret"));
    if (has(source, "configMap"))
      page.add("    ConfigMapName:\t{name}\n    Optional:\t{optional|false}\n", at(source, "configMap"));
    if (has(source, "downwardAPI")) page.text += "    DownwardAPI:\ttrue\n";
    page.add("    TokenExpirationSeconds:\t{serviceAccountToken.expirationSeconds?}\n", source);
  }
  page.list("", items_at(volume, "downwardAPI.items"),
            "      {fieldRef.fieldPath}{resourceFieldRef.resource} -> {path}\n");
  if (const Value& claim = at(volume, "ephemeral.volumeClaimTemplate"); !claim.is_null()) {
    const std::string text = filled(
        std::string("StorageClass:\t{:class}\nVolume:\t{spec.volumeName}\n") + kLabels + kClaimEnd, claim);
    for (const std::string& line : split(text, '\n'))
      if (!line.empty()) page.text += "    " + line + "\n";
  }
}

void write_claim(Page& page) {
  page.add(kNames);
  page.add("StorageClass:\t{:class}\n");
  write_phase(page, has(page.object, "metadata.deletionTimestamp"));
  page.add("Volume:\t{spec.volumeName}\n");
  page.add(kLabels);
  page.add("Finalizers:\t{metadata.finalizers:list}\n");
  page.add(kClaimEnd);
  if (const Value& source = at(page.object, "spec.dataSource"); !source.is_null())
    page.add("DataSource:\n  APIGroup:\t{apiGroup?}\n  Kind:\t{kind}\n  Name:\t{name}\n", source);
  const auto pods = page.read({.plural = "pods"}, [&](const Value& pod) {
    for (const Value& volume : items_at(pod, "spec.volumes"))
      if (at(volume, "persistentVolumeClaim.claimName") == at(page.object, "metadata.name")) return true;
    for (const Value& owner : items_at(page.object, "metadata.ownerReferences"))
      if (at(owner, "uid") == at(pod, "metadata.uid")) return true;
    return false;
  });
  std::vector<std::string> users;
  for (const Value& pod : pods.value_or({})) users.push_back(text_at(pod, "metadata.name"));
  if (!pods.ok()) users = {"<unknown: " + pods.error().message + ">"};
  page.column("Used By", users);
  page.list(
      "Conditions:\n  Type\tStatus\tLastProbeTime\tLastTransitionTime\tReason\tMessage\n"
      "  ----\t------\t-----------------\t------------------\t------\t-------\n",
      items_at(page.object, "status.conditions"),
      "  {type} \t{status} \t{lastProbeTime:time} \t{lastTransitionTime:time} \t{reason} \t{message}\n");
}

void write_volume(Page& page) {
  page.add("Name:\t{metadata.name}\n");
  page.add(kLabels);
  page.add("Finalizers:\t{metadata.finalizers:list}\nStorageClass:\t{:class}\n");
  write_phase(page, has(page.object, "metadata.deletionTimestamp"));
  page.column("Claim", {filled("{namespace}/{name?}", at(page.object, "spec.claimRef"))});
  page.add(
      "Reclaim Policy:\t{spec.persistentVolumeReclaimPolicy}\n"
      "Access Modes:\t{spec.accessModes:modes}\n"
      "VolumeMode:\t{spec.volumeMode?}\n"
      "Capacity:\t{spec.capacity.storage|0}\n");
  const json::Array& terms = items_at(page.object, "spec.nodeAffinity.required.nodeSelectorTerms");
  page.text += terms.empty() ? "Node Affinity:\t<none>\n" : "Node Affinity:\t\n  Required Terms:\t\n";
  for (std::size_t i = 0; i < terms.size(); ++i) {
    std::vector<std::string> rules;
    for (const Value& rule : items_at(terms[i], "matchExpressions"))
      rules.push_back(filled("{key} ", rule) + to_lower(text_at(rule, "operator")) +
                      filled(" [{values:commas and spaces?}]", rule));
    page.column("    Term " + std::to_string(i), rules);
  }
  page.add("Message:\t{status.message}\nSource:\n");
  write_volume_source(page, at(page.object, "spec"));
}

void write_config_map(Page& page) {
  page.add(kNames);
  page.add(kLabels);
  page.text += "\nData\n====\n";
  for (const json::Member* entry : sorted_members(at(page.object, "data")))
    page.text += printable_line(entry->first) + ":\n----\n" + printable(go_text(entry->second)) + "\n\n";
  page.text += "\nBinaryData\n====\n";
  for (const json::Member* entry : sorted_members(at(page.object, "binaryData")))
    page.text += printable_line(entry->first) + filled(": {:bytes}\n", entry->second);
  page.text += "\n";
}

// Unlike kubectl, this also hides the token of a ServiceAccount.
void write_secret(Page& page) {
  page.add(kNames);
  page.add(kLabels);
  page.add("\nType:\t{type}\n\nData\n====\n");
  for (const json::Member* entry : sorted_members(at(page.object, "data")))
    page.text += printable_line(entry->first) + filled(":\t{:bytes}\n", entry->second);
}

}  // namespace

void write_volume_source(Page& page, const Value& volume) {
  for (const auto& [key, layout] : kSources) {
    if (!has(volume, key)) continue;
    page.text += "    Type:\t" + filled(layout, at(volume, key));
    return write_source_parts(page, volume);
  }
  // Any other source is shown with all its fields.
  for (const json::Member* member : sorted_members(volume)) {
    const std::string& key = member->first;
    if (!member->second.is_object() || key == "capacity" || key == "claimRef" || key == "nodeAffinity")
      continue;
    page.column("    Type", {printable_line(key)});
    write_fields(page, member->second, "    ");
  }
}

std::vector<Layout> storage_layouts() {
  return {{"v1/PersistentVolumeClaim", write_claim},
          {"v1/PersistentVolume", write_volume},
          {"v1/ConfigMap", write_config_map},
          {"v1/Secret", write_secret, false}};
}

}  // namespace coxswain::cli::describe
