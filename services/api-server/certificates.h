// The cluster's certificates and kubeconfigs under the data directory. The api-server creates them when it
// first starts.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/common/kubeconfig/kubeconfig.h"
#include "libs/common/pki/authorities.h"

namespace coxswain::apiserver {

// The address at which clients reach one of several api-servers: a load balancer or a DNS name.
struct Endpoint {
  std::string host;  // IPv4 address or DNS name
  std::uint16_t port = 0;
};
// HOST or HOST:PORT. kInvalidArgument, naming the flag, if it is neither.
Result<Endpoint> parse_control_plane_endpoint(const std::string& text, std::uint16_t default_port);

struct CertificateOptions {
  std::string data_dir;
  std::string advertise_address;
  std::uint16_t port = 6443;
  std::string service_ip;        // the `kubernetes` Service's cluster IP
  std::uint64_t member_id = 0;   // the id in the store's group; 0 without a group
  bool several_servers = false;  // other api-servers may share the store
  // Kubeconfigs name this address, and the serving certificate is valid for it. The default is
  // advertise_address and port.
  std::optional<Endpoint> endpoint;
};

struct ServerCertificates {
  pki::Authorities authorities;
  pki::KeyPair serving;
  pki::KeyPair kubelet_client;
  pki::KeyPair front_proxy;
  pki::KeyPair audit_client;  // set only with several api-servers
  pki::KeyPair store_member;  // set only for a member of a group
};

// Creates D, D/pki and D/kubeconfig, accessible only to their owner.
Result<void> make_data_dir(const std::string& data_dir);

// Ensures that the CAs and this server's certificates exist:
// D/pki/{apiserver,apiserver-kubelet-client,front-proxy-client,apiserver-audit-client,store-member-N}.
Result<ServerCertificates> ensure_server_certificates(const CertificateOptions& options);

// Ensures that the kubeconfigs of this server's clients exist:
// D/kubeconfig/{admin,scheduler,controller-manager,kube-proxy}.conf and the files of this host's kubelet.
Result<void> ensure_users(const CertificateOptions& options);

using Kubeconfigs = std::map<std::string, kubeconfig::Config>;  // by path
struct PreparedUsers {
  pki::Authorities authorities;
  Kubeconfigs changed;  // those that are missing or outdated
};
// These are the two steps of ensure_users(). The first ensures that the client certificates exist, which is
// slow. The second writes the files that contain this server's address: the kubeconfigs, and the serving
// certificate of this host's kubelet.
Result<PreparedUsers> prepare_users(const CertificateOptions& options, const pki::Authorities& ca);
Result<void> publish_users(const CertificateOptions& options, const PreparedUsers& prepared);

// Returns kInvalidArgument if no Node can have this name.
Result<void> check_node_name(const std::string& name);

// Ensures that these files exist: D/pki/kubelet-NAME.{crt,key} (serving) and
// D/kubeconfig/{kubelet,coxswain-dns}-NAME.conf.
Result<void> ensure_node_certificates(const CertificateOptions& options, const std::string& node_name,
                                      const std::vector<std::string>& ip_addresses);

std::string host_name();

}  // namespace coxswain::apiserver
