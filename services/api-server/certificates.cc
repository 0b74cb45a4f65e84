#include "services/api-server/certificates.h"

#include <algorithm>
#include <filesystem>

#include <unistd.h>

#include "libs/api/meta/names.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/kubeconfig/kubeconfig.h"
#include "libs/common/pki/identities.h"
#include "libs/common/pki/joining.h"
#include "libs/store/peer/handshake.h"

namespace coxswain::apiserver {
namespace {

// Whether the kubeconfig already has this server and this user. Then it is left alone: its owner may have
// chosen a namespace or added contexts, and readers never see it change needlessly.
bool still_right(const std::string& path, const kubeconfig::Config& wanted) {
  const Result<kubeconfig::Config> found = kubeconfig::load(path, wanted.context);
  return found.ok() && found->server == wanted.server && found->ca_pem == wanted.ca_pem &&
         found->certificate_pem == wanted.certificate_pem && found->key_pem == wanted.key_pem &&
         !found->insecure_skip_verify;
}

struct User {
  std::string file;  // the name of the kubeconfig, without ".conf"
  std::string name;
  std::vector<std::string> groups = {};
};

// Ensures that the user's client certificate exists, and adds the kubeconfig to `changed` if it must be
// written.
Result<void> prepare_user(const CertificateOptions& options, const pki::Authorities& ca, const User& user,
                          Kubeconfigs& changed) {
  pki::CertificateRequest request;
  request.common_name = user.name;
  request.organizations = user.groups;
  request.client = true;
  const std::int64_t now = system_clock().unix_ms();
  COX_ASSIGN_OR_RETURN(
      const pki::KeyPair pair,
      pki::ensure_certificate(options.data_dir + "/pki", user.file + "-client", ca.client, request, now));
  kubeconfig::Config config;
  const Endpoint server = options.endpoint.value_or(Endpoint{options.advertise_address, options.port});
  config.server = "https://" + server.host + ":" + std::to_string(server.port);
  config.user = user.name;
  config.context = user.name + "@coxswain";
  COX_ASSIGN_OR_RETURN(config.ca_pem, read_file(ca.serving.certificate_path));
  COX_ASSIGN_OR_RETURN(config.certificate_pem, read_file(pair.certificate_path));
  COX_ASSIGN_OR_RETURN(config.key_pem, read_file(pair.key_path));
  const std::string path = options.data_dir + "/kubeconfig/" + user.file + ".conf";
  if (!still_right(path, config)) changed.emplace(path, std::move(config));
  return {};
}

void add_name(const std::string& host, pki::CertificateRequest* request) {
  std::vector<std::string>& names = api::is_ipv4(host) ? request->ip_addresses : request->dns_names;
  if (!std::ranges::contains(names, host)) names.push_back(host);
}

// `./dev up` records the name of this machine's node, which stays the same when the host name changes.
std::string own_node_name(const CertificateOptions& options) {
  const std::string recorded(trim(read_file(options.data_dir + "/node-name").value_or("")));
  return recorded.empty() ? host_name() : recorded;
}

Result<void> prepare_node_users(const CertificateOptions& options, const pki::Authorities& ca,
                                const std::string& node_name, Kubeconfigs& changed) {
  const User dns{"coxswain-dns-" + node_name, "system:coxswain-dns", {pki::kOnNodeGroupPrefix + node_name}};
  const User kubelet{"kubelet-" + node_name, pki::kNodeUserPrefix + node_name, {pki::kNodesGroup}};
  COX_RETURN_IF_ERROR(prepare_user(options, ca, dns, changed));
  return prepare_user(options, ca, kubelet, changed);
}

Result<pki::KeyPair> ensure_kubelet_serving(const CertificateOptions& options, const pki::Authorities& ca,
                                            const std::string& node_name,
                                            const std::vector<std::string>& ip_addresses) {
  pki::CertificateRequest serving;
  serving.common_name = pki::kNodeUserPrefix + node_name;
  serving.organizations = {pki::kNodesGroup};
  serving.dns_names = {node_name};
  for (const std::string& ip : ip_addresses) {
    if (std::ranges::count(serving.ip_addresses, ip) == 0) serving.ip_addresses.push_back(ip);
  }
  serving.server = true;
  return pki::ensure_certificate(options.data_dir + "/pki", "kubelet-" + node_name, ca.serving, serving,
                                 system_clock().unix_ms());
}

Result<void> save_kubeconfigs(const Kubeconfigs& kubeconfigs) {
  for (const auto& [path, config] : kubeconfigs)
    COX_RETURN_IF_ERROR(kubeconfig::save(path, config, "coxswain"));
  return {};
}

Result<pki::Authorities> ensure_authorities(const CertificateOptions& options) {
  COX_RETURN_IF_ERROR(make_data_dir(options.data_dir));
  return pki::ensure_authorities(options.data_dir + "/pki", system_clock().unix_ms());
}

}  // namespace

Result<void> make_data_dir(const std::string& data_dir) {
  for (const char* name : {"", "/pki", "/kubeconfig"}) {
    std::error_code error;
    std::filesystem::create_directories(data_dir + name, error);
    if (error) {
      return make_error(ErrorCode::kIo, "cannot make " + data_dir + name + ": " + error.message() +
                                            "; choose a writable --data-dir");
    }
    std::filesystem::permissions(data_dir + name, std::filesystem::perms::owner_all, error);
  }
  return {};
}

Result<Endpoint> parse_control_plane_endpoint(const std::string& text, std::uint16_t default_port) {
  const std::size_t colon = text.find(':');
  Endpoint out{to_lower(text.substr(0, colon)), default_port};
  const auto port = colon == std::string::npos ? default_port : parse_uint64(text.substr(colon + 1));
  const bool digits_only = out.host.find_first_not_of("0123456789.") == std::string::npos;
  const bool known = digits_only ? api::is_ipv4(out.host) : api::check_dns1123_subdomain(out.host).empty();
  if (!known || !port || *port < 1 || *port > 65535) {
    return make_error(
        ErrorCode::kInvalidArgument,
        "--control-plane-endpoint must be HOST or HOST:PORT with an IPv4 address or a DNS name, "
        "not \"" +
            text + "\"");
  }
  out.port = static_cast<std::uint16_t>(*port);
  return out;
}

std::string host_name() {
  char name[256] = {};
  if (gethostname(name, sizeof(name) - 1) != 0) return "localhost";
  return to_lower(name);
}

Result<ServerCertificates> ensure_server_certificates(const CertificateOptions& options) {
  const std::string dir = options.data_dir + "/pki";
  const std::int64_t now = system_clock().unix_ms();
  ServerCertificates out;
  COX_ASSIGN_OR_RETURN(out.authorities, ensure_authorities(options));
  pki::CertificateRequest serving;
  serving.common_name = "kube-apiserver";
  serving.dns_names = {"localhost",
                       "kubernetes",
                       "kubernetes.default",
                       "kubernetes.default.svc",
                       "kubernetes.default.svc.cluster.local",
                       host_name()};
  serving.ip_addresses = {"127.0.0.1"};
  for (const std::string& ip : {options.advertise_address, options.service_ip}) {
    if (!ip.empty() && ip != "127.0.0.1") serving.ip_addresses.push_back(ip);
  }
  if (options.endpoint) add_name(options.endpoint->host, &serving);
  serving.server = true;
  COX_ASSIGN_OR_RETURN(out.serving,
                       pki::ensure_certificate(dir, "apiserver", out.authorities.serving, serving, now));
  pki::CertificateRequest client;
  client.common_name = pki::kKubeletClientUser;
  client.organizations = {pki::kKubeletClientGroup};
  client.client = true;
  COX_ASSIGN_OR_RETURN(out.kubelet_client, pki::ensure_certificate(dir, "apiserver-kubelet-client",
                                                                   out.authorities.client, client, now));
  client.common_name = pki::kFrontProxyUser;
  client.organizations.clear();
  COX_ASSIGN_OR_RETURN(out.front_proxy, pki::ensure_certificate(dir, "front-proxy-client",
                                                                out.authorities.front_proxy, client, now));
  if (options.several_servers) {
    client.common_name = pki::kAuditClientUser;
    COX_ASSIGN_OR_RETURN(out.audit_client, pki::ensure_certificate(dir, "apiserver-audit-client",
                                                                   out.authorities.client, client, now));
  }
  if (options.member_id != 0) {
    pki::CertificateRequest member;
    member.common_name = store::member_name(options.member_id);
    member.organizations = {store::kMembersOrganization};
    member.server = member.client = true;
    const std::string name = "store-member-" + std::to_string(options.member_id);
    COX_ASSIGN_OR_RETURN(out.store_member,
                         pki::ensure_certificate(dir, name, out.authorities.peer, member, now));
  }
  return out;
}

Result<PreparedUsers> prepare_users(const CertificateOptions& options, const pki::Authorities& ca) {
  const User users[] = {{"admin", "kubernetes-admin", {"system:masters"}},
                        {"scheduler", "system:kube-scheduler"},
                        {"controller-manager", pki::kControllerManagerUser},
                        {"kube-proxy", "system:kube-proxy"},
                        {"coxswain-ingress", "system:coxswain-ingress"},
                        {"cloud-controller-manager", "system:cloud-controller-manager"}};
  Kubeconfigs changed;
  for (const User& user : users) COX_RETURN_IF_ERROR(prepare_user(options, ca, user, changed));
  // If the host name is not a valid node name, the kubelet needs --node-name and certificates from
  // `issue-node`.
  if (const std::string own = own_node_name(options); check_node_name(own).ok())
    COX_RETURN_IF_ERROR(prepare_node_users(options, ca, own, changed));
  return PreparedUsers{ca, std::move(changed)};
}

Result<void> publish_users(const CertificateOptions& options, const PreparedUsers& prepared) {
  if (const std::string own = own_node_name(options); check_node_name(own).ok())
    COX_RETURN_IF_ERROR(
        ensure_kubelet_serving(options, prepared.authorities, own, {"127.0.0.1", options.advertise_address}));
  return save_kubeconfigs(prepared.changed);
}

Result<void> ensure_users(const CertificateOptions& options) {
  COX_ASSIGN_OR_RETURN(const pki::Authorities ca, ensure_authorities(options));
  COX_ASSIGN_OR_RETURN(const PreparedUsers prepared, prepare_users(options, ca));
  return publish_users(options, prepared);
}

Result<void> check_node_name(const std::string& name) {
  const api::NameErrors wrong = api::check_dns1123_subdomain(name);
  if (wrong.empty()) return {};
  return make_error(ErrorCode::kInvalidArgument,
                    "\"" + name + "\" cannot be the name of a node: " + wrong.front());
}

Result<void> ensure_node_certificates(const CertificateOptions& options, const std::string& node_name,
                                      const std::vector<std::string>& ip_addresses) {
  COX_RETURN_IF_ERROR(check_node_name(node_name));
  COX_ASSIGN_OR_RETURN(const pki::Authorities ca, ensure_authorities(options));
  Kubeconfigs changed;
  COX_RETURN_IF_ERROR(ensure_kubelet_serving(options, ca, node_name, ip_addresses));
  COX_RETURN_IF_ERROR(prepare_node_users(options, ca, node_name, changed));
  return save_kubeconfigs(changed);
}

}  // namespace coxswain::apiserver
