// The kubelet's views of NetworkPolicies, and of the pods and namespaces that they name. Pure. A value that
// cannot be parsed allows nothing.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/types/core_v1.h"
#include "libs/api/rules/selector.h"
#include "libs/common/json/json.h"
#include "libs/netfilter/address.h"

namespace coxswain::kubelet::policies {

using netfilter::Address;

enum Direction { kIngress, kEgress };
inline constexpr Direction kDirections[] = {kIngress, kEgress};

// A protocol and a port in one number, so that ranges of ports are like ranges of addresses.
using Port = std::uint32_t;
constexpr Port port_of(std::uint8_t protocol, std::uint16_t number) { return Port{protocol} << 16 | number; }
constexpr std::uint8_t protocol_of(Port port) { return static_cast<std::uint8_t>(port >> 16); }
constexpr std::uint16_t number_of(Port port) { return static_cast<std::uint16_t>(port); }

struct Span {
  std::uint32_t first = 0, last = 0;
  auto operator<=>(const Span&) const = default;
};
using Spans = std::vector<Span>;  // sorted, with gaps between them
bool contains(const Spans& spans, std::uint32_t value);

struct Metadata {
  std::string namespace_, name, uid, resourceVersion;
  bool operator==(const Metadata&) const = default;
};

struct PodPeer {
  std::optional<api::LabelSelector> namespaces;  // nullopt: the policy's own namespace
  api::LabelSelector pods;
};

// One item of `ingress` or `egress`. It allows each of its ports with each of its peers.
struct Allowance {
  bool any_peer = false, any_port = false;
  std::vector<PodPeer> pods;
  std::string pods_text;  // a key for `pods`: equal keys select the same pods
  Spans addresses, ports;
  std::vector<std::string> port_names;  // like "http/TCP"
};

struct PolicyKind {
  static constexpr std::string_view kGroup = "networking.k8s.io";
  static constexpr std::string_view kVersion = "v1";
  static constexpr std::string_view kKind = "NetworkPolicy";
  static constexpr std::string_view kPlural = "networkpolicies";
  static constexpr bool kNamespaced = true;
};

struct Policy : PolicyKind {
  Metadata metadata;
  std::string created;  // an RFC 3339 time in UTC, which sorts chronologically
  api::LabelSelector selected;
  std::array<bool, 2> isolates{};  // by Direction
  std::array<std::vector<Allowance>, 2> allows;
  bool unread = false;  // not parsed, so it selects all pods and allows nothing
};

// A NetworkPolicy as the informer stores it. A Policy can take sixteen times as much memory, and every node
// receives all policies.
struct StoredPolicy : PolicyKind {
  Metadata metadata;
  std::string created;
  std::array<bool, 2> isolates{};
  std::string spec;  // JSON text
};
void from_json(const json::Value& value, StoredPolicy& policy);
Policy read_policy(const StoredPolicy& stored);
Policy unread_policy(const StoredPolicy& stored);

// A pod, as policies see it. In the API it is an IPAddress (libs/api/rules/pod_address.h).
struct Endpoint {
  static constexpr std::string_view kGroup = "networking.k8s.io";
  static constexpr std::string_view kVersion = "v1";
  static constexpr std::string_view kKind = "IPAddress";
  static constexpr std::string_view kPlural = "ipaddresses";
  static constexpr bool kNamespaced = false;

  Metadata metadata;
  Address address = 0;
  std::string ns;
  bool known = false;  // false: the API has no such pod
  api::Labels labels;
  std::map<std::string, Port> named_ports;  // by "http/TCP"
};
void from_json(const json::Value& value, Endpoint& endpoint);
Endpoint endpoint_of(const api::core::v1::Pod& pod, Address address);

struct NamespaceLabels {
  static constexpr std::string_view kGroup = "";
  static constexpr std::string_view kVersion = "v1";
  static constexpr std::string_view kKind = "Namespace";
  static constexpr std::string_view kPlural = "namespaces";
  static constexpr bool kNamespaced = false;

  Metadata metadata;
  api::Labels labels;
};
void from_json(const json::Value& value, NamespaceLabels& ns);

}  // namespace coxswain::kubelet::policies
