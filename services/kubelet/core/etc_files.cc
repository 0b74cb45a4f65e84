#include "services/kubelet/core/etc_files.h"

#include <algorithm>
#include <sstream>

#include "libs/common/base/parts_of.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/text_map.h"
#include "services/kubelet/core/container_spec.h"

namespace coxswain::kubelet {
namespace {

struct Resolver {
  std::vector<std::string> servers, searches, options;
};

Resolver parse(const std::string& text) {
  Resolver out;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::string key, word;
    words >> key;
    auto* list = key == "nameserver" ? &out.servers
                 : key == "search"   ? &out.searches
                 : key == "options"  ? &out.options
                                     : nullptr;
    if (key == "search") list->clear();  // the last line wins
    while (list && words >> word)
      if (word != ".") list->push_back(word);
  }
  return out;
}

void add_unique(std::vector<std::string>& list, const std::vector<std::string>& more) {
  TextSet seen(list.begin(), list.end());
  for (const auto& item : more) {
    if (seen.insert(item).second) list.push_back(item);
  }
}

// The pod's options replace those with the same name; the last one wins.
void add_options(std::vector<std::string>& list, const std::vector<v1::PodDNSConfigOption>& more) {
  TextSet seen;
  std::vector<std::string> own;
  for (auto o = more.rbegin(); o != more.rend(); ++o) {
    if (seen.insert(o->name).second)
      own.push_back(o->value && !o->value->empty() ? o->name + ":" + *o->value : o->name);
  }
  std::erase_if(list, [&](const std::string& old) { return seen.count(*PartsOf(old, ':')) > 0; });
  list.insert(list.end(), own.rbegin(), own.rend());
}

// Returns "" if the pod has no domain.
std::string domain_of(const v1::Pod& pod, const std::string& cluster_domain) {
  if (pod.spec.subdomain.empty() || pod.spec.hostnameOverride) return {};
  return pod.spec.subdomain + "." + pod.metadata.namespace_ + ".svc." + cluster_domain;
}

}  // namespace

Result<std::string> kernel_hostname(const v1::Pod& pod, const std::string& cluster_domain) {
  constexpr std::size_t kMostBytes = 64;  // Linux's limit for a host name
  std::string name = pod_hostname(pod);
  const std::string domain = domain_of(pod, cluster_domain);
  if (pod.spec.setHostnameAsFQDN.value_or(false) && !domain.empty()) name += "." + domain;
  if (name.size() <= kMostBytes) return name;
  return make_error(
      ErrorCode::kInvalidArgument,
      "the host name " + name + " has more than the " + std::to_string(kMostBytes) +
          " characters that Linux allows: choose a shorter hostname or subdomain, or do not set "
          "setHostnameAsFQDN");
}

std::string hosts_file(const v1::Pod& pod, const std::string& pod_ip, const std::string& cluster_domain,
                       const std::string& node_hosts) {
  std::string out;
  if (pod.spec.hostNetwork) {
    out = "# Kubernetes-managed hosts file (host network).\n" + node_hosts;
  } else {
    out =
        "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n"
        "fe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n";
    const std::string host = pod_hostname(pod);
    std::string names = host;
    if (const std::string domain = domain_of(pod, cluster_domain); !domain.empty())
      names = host + "." + domain + "\t" + host;
    if (!pod_ip.empty()) out += pod_ip + "\t" + names + "\n";
  }
  if (!pod.spec.hostAliases.empty()) out += "\n# Entries added by HostAliases.\n";
  for (const auto& alias : pod.spec.hostAliases) out += alias.ip + "\t" + join(alias.hostnames, "\t") + "\n";
  return out;
}

std::string resolv_conf(const v1::Pod& pod, const DnsSettings& dns) {
  const std::string policy = pod.spec.dnsPolicy.empty() ? "ClusterFirst" : pod.spec.dnsPolicy;
  const bool cluster = !dns.cluster_dns.empty() && (policy == "ClusterFirstWithHostNet" ||
                                                    (policy == "ClusterFirst" && !pod.spec.hostNetwork));
  Resolver r = policy == "None" ? Resolver{} : parse(dns.node_resolv_conf);
  if (cluster) {
    r.servers = dns.cluster_dns;
    const std::string svc = "svc." + dns.cluster_domain;
    r.searches.insert(r.searches.begin(), {pod.metadata.namespace_ + "." + svc, svc, dns.cluster_domain});
    r.options = {"ndots:5"};
  }
  if (pod.spec.dnsConfig) {
    add_unique(r.servers, pod.spec.dnsConfig->nameservers);
    add_unique(r.searches, pod.spec.dnsConfig->searches);
    add_options(r.options, pod.spec.dnsConfig->options);
  }
  std::string out;
  for (const auto& s : r.servers) out += "nameserver " + s + "\n";
  if (!r.searches.empty()) out += "search " + join(r.searches, " ") + "\n";
  if (!r.options.empty()) out += "options " + join(r.options, " ") + "\n";
  return out;
}

}  // namespace coxswain::kubelet
