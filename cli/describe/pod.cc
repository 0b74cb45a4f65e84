// Pods, and the pod templates of workloads.
#include "cli/describe/page.h"
#include "cli/template/go_format.h"
#include "cli/terminal.h"
#include "libs/api/meta/quantity.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli::describe {
namespace {

const Value& find_by(const json::Array& items, std::string_view key, const Value& wanted) {
  static const Value kNull;
  for (const Value& item : items)
    if (at(item, key) == wanted) return item;
  return kNull;
}

void write_resources(Page& page, const Value& resources, const std::string& indent) {
  for (const auto& [title, key] : {std::pair{"Limits:\n", "limits"}, {"Requests:\n", "requests"}}) {
    if (!sorted_members(at(resources, key)).empty()) page.text += indent + title;
    write_amounts(page, at(resources, key), indent + "  ");
  }
}

void write_state(Page& page, const std::string& title, const Value& state) {
  page.text += "    " + title;
  if (has(state, "running")) return page.add(":\tRunning\n      Started:\t{running.startedAt:time}\n", state);
  if (!has(state, "terminated")) return page.add(":\tWaiting\n      Reason:\t{waiting.reason?}\n", state);
  page.add(
      ":\tTerminated\n"
      "      Reason:\t{reason?}\n"
      "      Message:\t{message:lines?}\n"
      "      Exit Code:\t{exitCode|0}\n"
      "      Signal:\t{signal?}\n"
      "      Started:\t{startedAt:time}\n"
      "      Finished:\t{finishedAt:time}\n",
      at(state, "terminated"));
}

void write_ports(Page& page, const Value& container, const std::string& title, std::string_view layout) {
  std::vector<std::string> ports;
  for (const Value& port : items_at(container, "ports"))
    ports.push_back(filled(layout, port) + filled(" ({name?})", port));
  page.text += "    " + title + (ports.size() > 1 ? "s:\t" : ":\t") +
               (ports.empty() ? "<none>" : join(ports, ", ")) + "\n";
}

// As in kubectl, only a plain field of the metadata is shown.
std::string field_value(const Value& pod, const std::string& path) {
  return path.starts_with("metadata.") ? text_at(pod, path) : "";
}

std::string resource_value(const Value& container, const Value& reference) {
  const std::string name = reference.get_string("resource");
  const auto amount_of = [&](const api::Quantity& q) {
    return name.ends_with(".cpu") ? q.milli_value() : q.value();
  };
  const api::Quantity one = api::Quantity::from_int(1);
  const std::int64_t amount =
      amount_of(api::Quantity::parse(text_at(container, "resources." + name)).value_or({}));
  std::int64_t divisor = amount_of(api::Quantity::parse(text_at(reference, "divisor")).value_or(one));
  if (divisor <= 0) divisor = amount_of(one);
  if (amount == 0 && (name == "limits.cpu" || name == "limits.memory")) return "node allocatable";
  return std::to_string(amount / divisor + (amount % divisor > 0));
}

void write_environment(Page& page, const Value& container, const Value& pod) {
  if (has(container, "envFrom")) page.text += "    Environment Variables from:\n";
  for (const Value& source : items_at(container, "envFrom")) {
    const bool is_secret = has(source, "secretRef");
    page.add(is_secret ? "      {secretRef.name}\tSecret" : "      {configMapRef.name}\tConfigMap", source);
    page.add(" with prefix '{prefix?}'", source);
    page.add("\tOptional: {optional|false}\n", at(source, is_secret ? "secretRef" : "configMapRef"));
  }
  page.text += has(container, "env") ? "    Environment:\n" : "    Environment:\t<none>\n";
  for (const Value& variable : items_at(container, "env")) {
    const Value& from = at(variable, "valueFrom");
    page.add("      {name}:\t", variable);
    if (const Value* field = from.find("fieldRef")) {
      page.text +=
          field_value(pod, field->get_string("fieldPath")) + filled(" ({apiVersion}:{fieldPath})\n", *field);
    } else if (const Value* resource = from.find("resourceFieldRef")) {
      page.text += resource_value(container, *resource) + filled(" ({resource})\n", *resource);
    } else if (const Value* secret = from.find("secretKeyRef")) {
      page.add("<set to the key '{key}' in secret '{name}'>\tOptional: {optional|false}\n", *secret);
    } else if (const Value* map = from.find("configMapKeyRef")) {
      page.add("<set to the key '{key}' of config map '{name}'>\tOptional: {optional|false}\n", *map);
    } else if (const Value* file = from.find("fileKeyRef")) {
      page.add("<set to the key '{key}' of file '{path}' in volume '{volumeName}'>\n", *file);
    } else {
      page.text += (has(variable, "value") ? styled("lines", at(variable, "value"), 0) : "") + "\n";
    }
  }
}

void write_container(Page& page, const Value& container, const Value& status, const Value& pod) {
  if (!status.is_null()) page.add("    Container ID:\t{containerID}\n", status);
  page.add("    Image:\t{image}\n", container);
  if (!status.is_null()) page.add("    Image ID:\t{imageID}\n", status);
  write_ports(page, container, "Port", "{containerPort}/{protocol}");
  write_ports(page, container, "Host Port", "{hostPort|0}/{protocol}");
  page.add("    SeccompProfile:\t{type?}\n      LocalhostProfile:\t{localhostProfile?}\n",
           at(container, "securityContext.seccompProfile"));
  for (const auto& [title, key] : {std::pair{"    Command:\n", "command"}, {"    Args:\n", "args"}}) {
    if (has(container, key)) page.text += title;
    for (const Value& word : items_at(container, key))
      for (const std::string& line : split(go_text(word), '\n'))
        page.text += "      " + printable(line) + "\n";
  }
  if (!status.is_null()) {
    write_state(page, "State", at(status, "state"));
    if (has(status, "lastState.terminated")) write_state(page, "Last State", at(status, "lastState"));
    page.add("    Ready:\t{ready:truth}\n    Restart Count:\t{restartCount|0}\n", status);
  }
  write_resources(page, at(container, "resources"), "    ");
  page.add(
      "    Liveness:\t{livenessProbe:probe?}\n"
      "    Readiness:\t{readinessProbe:probe?}\n"
      "    Startup:\t{startupProbe:probe?}\n",
      container);
  write_environment(page, container, pod);
  page.text += has(container, "volumeMounts") ? "    Mounts:\n" : "    Mounts:\t<none>\n";
  for (const Value& mount : sorted_by(items_at(container, "volumeMounts"), "{mountPath}")) {
    page.text += filled("      {mountPath} from {name} (", mount) +
                 (mount.get_bool("readOnly") ? "ro" : "rw") + filled(",path={subPath:quoted?}", mount) +
                 ")\n";
  }
  page.list("    Devices:\n", sorted_by(items_at(container, "volumeDevices"), "{devicePath}"),
            "      {devicePath} from {name}\n");
}

// `pod` is null for a template, whose parts are indented.
void write_containers_and_volumes(Page& page, const Value& spec, const Value& pod, void (*between)(Page&)) {
  const std::string indent = pod.is_null() ? "  " : "";
  const char* name = pod.is_null() ? "   {name}:\n" : "  {name}:\n";
  constexpr const char* kLists[][3] = {
      {"Init Containers", "initContainers", "status.initContainerStatuses"},
      {"Containers", "containers", "status.containerStatuses"},
      {"Ephemeral Containers", "ephemeralContainers", "status.ephemeralContainerStatuses"}};
  for (const auto& [title, key, statuses] : kLists) {
    if (has(spec, key)) page.text += indent + title + ":\n";
    for (const Value& container : items_at(spec, key)) {
      page.add(name, container);
      write_container(page, container, find_by(items_at(pod, statuses), "name", at(container, "name")), pod);
    }
  }
  if (between != nullptr) between(page);
  page.text += indent + (has(spec, "volumes") ? "Volumes:\n" : "Volumes:\t<none>\n");
  for (const Value& volume : items_at(spec, "volumes")) {
    page.add(name, volume);
    write_volume_source(page, volume);
  }
}

void write_conditions(Page& page) {
  const json::Array& conditions = items_at(page.object, "status.conditions");
  if (has(page.object, "spec.readinessGates")) page.text += "Readiness Gates:\n  Type\tStatus\n";
  for (const Value& gate : items_at(page.object, "spec.readinessGates")) {
    page.add("  {conditionType} \t", gate);
    page.add("{status|<none>} \n", find_by(conditions, "type", at(gate, "conditionType")));
  }
  page.list("Conditions:\n  Type\tStatus\n", conditions, "  {type} \t{status} \n");
}

void write_spreading(Page& page, const Value& spec, std::string_view title) {
  std::vector<std::string> lines;
  for (const Value& rule : sorted_by(items_at(spec, "topologySpreadConstraints"), "{topologyKey}")) {
    lines.push_back(filled("{topologyKey}:{whenUnsatisfiable} when max skew {maxSkew} is exceeded", rule) +
                    filled(" for selector {labelSelector:selector?}", rule));
  }
  if (!lines.empty()) page.column(title, lines);
}

}  // namespace

void write_amounts(Page& page, const Value& amounts, const std::string& indent) {
  for (const json::Member* amount : sorted_members(amounts))
    page.text += indent + printable_line(amount->first) + filled(":\t{}\n", amount->second);
}

void write_pod_template(Page& page, const Value& pod_template) {
  const Value& spec = at(pod_template, "spec");
  page.add(
      "Pod Template:\n"
      "  Labels:\t{metadata.labels:labels}\n"
      "  Annotations:\t{metadata.annotations:annotations?}\n"
      "  Service Account:\t{spec.serviceAccountName?}\n",
      pod_template);
  write_containers_and_volumes(page, spec, Value(), nullptr);
  write_spreading(page, spec, "  Topology Spread Constraints");
  page.add(
      "  Priority Class Name:\t{priorityClassName?}\n"
      "  Node-Selectors:\t{nodeSelector:labels}\n"
      "  Tolerations:\t{tolerations:tolerations}\n",
      spec);
}

void write_pod(Page& page) {
  const Value& pod = page.object;
  page.add(kNames);
  page.add(
      "Priority:\t{spec.priority?}\n"
      "Priority Class Name:\t{spec.priorityClassName?}\n"
      "Runtime Class Name:\t{spec.runtimeClassName?}\n"
      "Service Account:\t{spec.serviceAccountName?}\n");
  page.add(has(pod, "spec.nodeName") ? "Node:\t{spec.nodeName}/{status.hostIP}\n" : "Node:\t<none>\n");
  page.add("Start Time:\t{status.startTime:time?}\n");
  page.add(kLabels);
  const std::string phase = text_at(pod, "status.phase");
  const bool is_terminating =
      has(pod, "metadata.deletionTimestamp") && phase != "Failed" && phase != "Succeeded";
  write_phase(page, is_terminating);
  if (is_terminating) page.add("Termination Grace Period:\t{metadata.deletionGracePeriodSeconds|0}s\n");
  page.add(
      "Reason:\t{status.reason?}\n"
      "Message:\t{status.message:lines?}\n"
      "SeccompProfile:\t{spec.securityContext.seccompProfile.type?}\n"
      "LocalhostProfile:\t{spec.securityContext.seccompProfile.localhostProfile?}\n"
      "IP:\t{status.podIP}\n");
  page.list("IPs:\n", items_at(pod, "status.podIPs"), "  IP:\t{ip}\n", "IPs:\t<none>\n");
  page.add(kController);
  page.add("NominatedNodeName:\t{status.nominatedNodeName?}\n");
  if (has(pod, "spec.resources")) page.text += "Resources:\n";
  write_resources(page, at(pod, "spec.resources"), "  ");
  write_containers_and_volumes(page, at(pod, "spec"), pod, write_conditions);
  page.add(
      "QoS Class:\t{status.qosClass}\n"
      "Node-Selectors:\t{spec.nodeSelector:labels}\n"
      "Tolerations:\t{spec.tolerations:tolerations}\n");
  write_spreading(page, at(pod, "spec"), "Topology Spread Constraints");
}

}  // namespace coxswain::cli::describe
