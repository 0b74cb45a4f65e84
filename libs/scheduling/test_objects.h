// Pods and nodes for tests, from the JSON of their parts.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include <catch2/catch.hpp>

#include "libs/scheduling/cycle.h"
#include "libs/scheduling/plugin.h"

namespace coxswain::scheduler {

// Returns a pod in the namespace `ns`.
inline api::core::v1::Pod pod_object(const std::string& name, const std::string& spec = "{}",
                                     const std::string& labels = "{}") {
  const std::string text = R"({"metadata":{"namespace":"ns","name":")" + name + R"(","uid":"u-)" + name +
                           R"(","labels":)" + labels + R"(},"spec":)" + spec + "}";
  const auto parsed = json::parse(text);
  INFO(text);
  REQUIRE(parsed.ok());
  api::core::v1::Pod object;
  api::from_json(*parsed, object);
  return object;
}
inline PodInfo pod(const std::string& name, const std::string& spec = "{}",
                   const std::string& labels = "{}") {
  return pod_info(pod_object(name, spec, labels));
}

inline NodeInfo node(const std::string& name, const char* extra = R"("spec":{})",
                     const char* allocatable = R"({"cpu":"4","memory":"8Gi","pods":"110"})") {
  const std::string text = R"({"metadata":{"name":")" + name + R"(","labels":{"zone":"a","n":"5"}},)" +
                           extra + R"(,"status":{"allocatable":)" + allocatable + "}}";
  const auto parsed = json::parse(text);
  INFO(text);
  REQUIRE(parsed.ok());
  api::core::v1::Node object;
  api::from_json(*parsed, object);
  return node_info(object);
}

inline PodPointer share(PodInfo pod) { return std::make_shared<const PodInfo>(std::move(pod)); }

// A node with these labels only.
inline NodeInfo labelled(const std::string& name, std::map<std::string, std::string> labels) {
  NodeInfo info = node(name);
  info.labels = std::move(labels);
  return info;
}

inline void place(Cluster& cluster, PodInfo info, const std::string& on) {
  info.node_name = on;
  cluster.set_pod(share(std::move(info)));
}

// The names of the nodes that accept the pod.
inline std::string accepted_by(PodInfo wanted, const Cluster& cluster) {
  std::string names;
  for (const NodeInfo* node : cluster.nodes()) {
    wanted.node_name = node->name;
    names += decide(wanted, cluster, 0, 0).node;
  }
  return names;
}

// Returns null if no plugin has this name.
inline const Plugin* plugin_named(std::string_view name) {
  for (const Plugin& plugin : plugins()) {
    if (plugin.name == name) return &plugin;
  }
  return nullptr;
}

}  // namespace coxswain::scheduler
