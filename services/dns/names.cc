#include "services/dns/names.h"

#include <algorithm>
#include <optional>
#include <set>

#include "libs/common/base/ipv4.h"
#include "libs/common/base/strings.h"

namespace coxswain::dns {
namespace {

constexpr const char* kServiceLabel = "kubernetes.io/service-name";

using Endpoint = api::discovery::v1::Endpoint;

std::string key_of(std::string_view ns, std::string_view name) {
  return std::string(ns) + "/" + std::string(name);
}

// Returns the first label of the pod's DNS name: its hostname, or its address.
std::string host_of(const Endpoint& endpoint) {
  if (endpoint.hostname && !endpoint.hostname->empty()) return *endpoint.hostname;
  std::string out = endpoint.addresses.empty() ? std::string() : endpoint.addresses.front();
  std::replace(out.begin(), out.end(), '.', '-');
  return out;
}

// Collects the records for the pods of a Service without a ClusterIP. All queries of a node share one thread,
// so it stops when the answer is full, or when it has looked at very many slices, ports and endpoints.
class PodRecords {
 public:
  explicit PodRecords(std::vector<Record>& records) : records_(records) {}

  // Returns false if the search must end.
  bool look_at(std::size_t items) {
    looked_at_ += items;
    return looked_at_ <= kMostLookedAt && bytes_ <= kMostRecordBytes;
  }
  void add(Record record) {
    bytes_ += record.name.size() + kRecordOverheadBytes + record.data.size();
    records_.push_back(std::move(record));
  }
  // These call `visit` with each ready endpoint and its address.
  bool each_endpoint(const EndpointSlice& slice, const auto& visit) {
    for (const Endpoint& endpoint : slice.endpoints) {
      if (!look_at(1)) return false;
      if (!endpoint.conditions.ready.value_or(true) || endpoint.addresses.empty()) continue;
      if (const auto address = parse_ipv4(endpoint.addresses.front())) visit(endpoint, *address);
    }
    return true;
  }
  void each_endpoint_of_all(const auto& slices, const auto& visit) {
    for (const auto& [name, slice] : slices)
      if (!look_at(1) || !each_endpoint(*slice, visit)) return;
  }

 private:
  static constexpr std::size_t kMostLookedAt = 10'000;
  static constexpr std::size_t kMostRecordBytes = 64'000;  // one more record and the question fit into 64 KiB
  static constexpr std::size_t kRecordOverheadBytes = 12;

  std::vector<Record>& records_;
  std::size_t looked_at_ = 0, bytes_ = 0;
};

// Whether `label` is `name` with a leading underscore, like "_http" for "http".
bool is_label_of(std::string_view label, std::string_view name) {
  return label.size() == name.size() + 1 && label.front() == '_' && iequals(label.substr(1), name);
}

bool wants(const Question& question, std::uint16_t type) {
  return question.type == type || question.type == kAny;
}

}  // namespace

void Names::set_service(const std::shared_ptr<const Service>& service, bool is_deleted) {
  const std::string key = key_of(service->metadata.namespace_, service->metadata.name);
  const std::lock_guard lock(mutex_);
  Known& known = known_[key];
  if (known.service) {
    // After a relist, added Services arrive before deleted ones, so another Service may already have the
    // address.
    const auto address = by_address_.find(known.service->spec.clusterIP);
    if (address != by_address_.end() && address->second == key) by_address_.erase(address);
  }
  known.service = is_deleted ? nullptr : service;
  if (!is_deleted && parse_ipv4(service->spec.clusterIP)) by_address_[service->spec.clusterIP] = key;
  if (is_deleted && known.slices.empty()) known_.erase(key);
}

void Names::set_slice(const std::shared_ptr<const EndpointSlice>& slice, bool is_deleted) {
  const std::string& ns = slice->metadata.namespace_;
  const std::string& name = slice->metadata.name;
  const auto label = slice->metadata.labels.find(kServiceLabel);
  const bool is_used = !is_deleted && label != slice->metadata.labels.end();
  const std::string key = is_used ? key_of(ns, label->second) : std::string();
  const std::lock_guard lock(mutex_);
  // The slice's label may have named another Service until now.
  const auto before = service_of_slice_.find(key_of(ns, name));
  if (before != service_of_slice_.end() && before->second != key) {
    Known& known = known_[before->second];
    known.slices.erase(name);
    if (!known.service && known.slices.empty()) known_.erase(before->second);
    service_of_slice_.erase(before);
  }
  if (!is_used) return;
  known_[key].slices[name] = slice;
  service_of_slice_.insert_or_assign(key_of(ns, name), key);
}

const Names::Known* Names::find(std::string_view ns, std::string_view name) const {
  const auto found = known_.find(key_of(ns, name));
  return found == known_.end() || !found->second.service ? nullptr : &found->second;
}

std::string Names::name_of(const Service& service) const {
  return service.metadata.name + "." + service.metadata.namespace_ + ".svc." + domain_;
}

void Names::add_service(const Question& question, const Known& known, Answer& out) const {
  const auto& spec = known.service->spec;
  out.exists = true;
  if (spec.type == "ExternalName") {
    // The API accepts labels that are too long for DNS. A shortened label would name another host.
    if (std::ranges::any_of(split(spec.externalName, '.'),
                            [](const std::string& label) { return label.size() > 63; }))
      return;
    out.records.push_back({question.name, kCname, name_data(spec.externalName)});
    if (question.type != kCname) out.alias = to_lower(spec.externalName);
    if (out.alias.ends_with('.')) out.alias.pop_back();
    return;
  }
  if (question.type == kSrv) return add_port(question, known, "", "", out);
  if (!wants(question, kA)) return;
  if (const auto address = parse_ipv4(spec.clusterIP)) {
    out.records.push_back({question.name, kA, address_data(*address)});
    return;
  }
  PodRecords pods(out.records);
  pods.each_endpoint_of_all(known.slices, [&](const Endpoint&, std::uint32_t address) {
    pods.add({question.name, kA, address_data(address)});
  });
  out.exists = !out.records.empty();
}

// Answers a query that has labels like "_http._tcp" before the Service's name. An empty `port` means all
// ports.
void Names::add_port(const Question& question, const Known& known, std::string port, std::string protocol,
                     Answer& out) const {
  const auto matches = [&](std::string_view name, std::string_view of) {
    return port.empty() || (is_label_of(port, name) && is_label_of(protocol, of));
  };
  const std::string service = name_of(*known.service);
  const bool has_address = parse_ipv4(known.service->spec.clusterIP).has_value();
  PodRecords pods(out.records);
  const auto add = [&](std::int32_t number, const std::string& target) {
    out.exists = true;
    if (wants(question, kSrv))
      pods.add({question.name, kSrv, srv_data(static_cast<std::uint16_t>(number), target)});
  };
  if (has_address) {
    for (const auto& one : known.service->spec.ports)
      if (matches(one.name, one.protocol) && pods.look_at(1)) add(one.port, service);
    return;
  }
  // Find the port before visiting the pods: a slice can have thousands of ports, each with a name of its own.
  for (const auto& [name, slice] : known.slices) {
    if (!pods.look_at(1 + slice->ports.size())) return;
    for (const auto& one : slice->ports) {
      if (!one.port || !matches(one.name ? std::string_view(*one.name) : "",
                                one.protocol ? std::string_view(*one.protocol) : "TCP"))
        continue;
      if (!pods.each_endpoint(*slice, [&](const Endpoint& endpoint, std::uint32_t) {
            add(*one.port, host_of(endpoint) + "." + service);
          }))
        return;
    }
  }
}

// `labels`: the labels before "svc" and the domain.
void Names::look_up_service(const Question& question, const std::vector<std::string>& labels,
                            Answer& out) const {
  const std::size_t count = labels.size();
  if (count == 1) {  // a namespace exists when one of its Services does
    const auto first = known_.lower_bound(labels[0] + "/");
    out.exists = first != known_.end() && first->first.starts_with(labels[0] + "/");
    return;
  }
  const Known* known = count < 2 || count > 4 ? nullptr : find(labels[count - 1], labels[count - 2]);
  if (known == nullptr) return;
  if (count == 2) return add_service(question, *known, out);
  if (count == 4) return add_port(question, *known, labels[0], labels[1], out);
  if (known->service->spec.type == "ExternalName") return;
  PodRecords pods(out.records);
  pods.each_endpoint_of_all(known->slices, [&](const Endpoint& endpoint, std::uint32_t address) {
    if (host_of(endpoint) != labels[0]) return;
    out.exists = true;
    if (wants(question, kA)) pods.add({question.name, kA, address_data(address)});
  });
}

// Answers a reverse lookup, such as "10.0.96.10.in-addr.arpa".
void Names::look_up_address(const Question& question, Answer& out) const {
  const std::vector<std::string> parts = split(question.name, '.');
  if (parts.size() != 6) return;
  const std::string address = parts[3] + "." + parts[2] + "." + parts[1] + "." + parts[0];
  const auto add = [&](const std::string& name) {
    out.is_ours = out.exists = true;
    if (wants(question, kPtr)) out.records.push_back({question.name, kPtr, name_data(name)});
  };
  if (const auto found = by_address_.find(address); found != by_address_.end())
    add(name_of(*known_.at(found->second).service));
}

Names::Answer Names::look_up(const Question& question) const {
  Answer out;
  std::string_view rest = question.name;
  const std::lock_guard lock(mutex_);
  if (rest.ends_with(".in-addr.arpa")) {
    look_up_address(question, out);
    return out;
  }
  if (rest == domain_) return {.is_ours = true, .exists = true};
  if (!rest.ends_with("." + domain_)) return out;
  out.is_ours = true;
  rest.remove_suffix(domain_.size() + 1);
  std::vector<std::string> labels = split(rest, '.');
  const std::string kind = std::move(labels.back());
  labels.pop_back();
  if (kind == "svc") {
    if (labels.empty())
      out.exists = true;
    else
      look_up_service(question, labels, out);
  }
  if (kind == "dns-version" && labels.empty()) {
    out.exists = true;
    if (wants(question, kTxt)) out.records.push_back({question.name, kTxt, "\0051.1.0"});
  }
  if (kind == "pod" && labels.size() == 2) {
    std::replace(labels[0].begin(), labels[0].end(), '-', '.');
    const auto address = parse_ipv4(labels[0]);
    out.exists = address.has_value();
    if (address && wants(question, kA)) out.records.push_back({question.name, kA, address_data(*address)});
  }
  return out;
}

Names::Answer Names::resolve(const Question& question, std::uint64_t turn) const {
  constexpr std::size_t kMostAliases = 10;
  Answer out = look_up(question);
  while (!out.alias.empty()) {
    Answer next = look_up({out.alias, question.type});
    if (!next.is_ours) break;
    out.alias = out.records.size() < kMostAliases ? std::move(next.alias) : "";
    std::ranges::move(next.records, std::back_inserter(out.records));
  }
  std::set<std::string> seen;  // an endpoint can be in two slices
  std::erase_if(out.records, [&](const Record& record) {
    return record.type != kCname && !seen.insert(record.data).second;
  });
  const auto first = out.records.end() - std::ssize(seen);
  if (!seen.empty())
    std::rotate(first, first + static_cast<std::ptrdiff_t>(turn % seen.size()), out.records.end());
  return out;
}

}  // namespace coxswain::dns
