#include "cli/node/node_credentials.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <iostream>

#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/descriptor.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/json/members.h"
#include "libs/common/pki/authorities.h"
#include "libs/common/pki/identities.h"
#include "libs/common/pki/joining.h"
#include "libs/common/pki/signer.h"
#include "libs/daemon/capabilities.h"
#include "libs/http/client.h"
#include "libs/http/shown_ca.h"

namespace coxswain::cli {
namespace {

constexpr std::int64_t kMonthMs = 30LL * 24 * 3600 * 1000;
constexpr client::ResourceInfo kSigningRequests{"certificates.k8s.io", "v1", "CertificateSigningRequest",
                                                "certificatesigningrequests", false};

struct NodeCertificate {
  std::string file;  // in pki/, and for a client also in kubeconfig/
  std::string signer;
  pki::CertificateRequest request;
  std::int64_t lifetime_s = 0;  // 0: as long as the signer allows
};

// The first certificate is the kubelet's client certificate, with which the node requests the others.
std::vector<NodeCertificate> certificates_of_node(const std::string& node) {
  const std::string user = pki::kNodeUserPrefix + node, group = pki::kOnNodeGroupPrefix + node;
  const std::string client = "kubernetes.io/kube-apiserver-client";
  return {{"kubelet", client + "-kubelet", {user, {pki::kNodesGroup}, {}, {}, false, true}},
          {"kubelet-serving",
           "kubernetes.io/kubelet-serving",
           {user, {pki::kNodesGroup}, {pki::kJoinedKubeletName}, {}, true, false}},
          {"kube-proxy", client, {"system:kube-proxy", {group}, {}, {}, false, true}},
          {"coxswain-dns", client, {"system:coxswain-dns", {group}, {}, {}, false, true}}};
}

Result<std::string> read_join_token(const std::string& file) {
  std::string line;
  if (file != "-") {
    COX_ASSIGN_OR_RETURN(line, read_file(file));
  } else {
    if (::isatty(STDIN_FILENO) != 0) complain("Token: ");
    std::getline(std::cin, line);
  }
  const std::string token(trim(line));
  if (pki::is_bootstrap_token(token)) return token;
  return make_error(ErrorCode::kUnauthenticated,
                    "this machine needs a token like abcdef.0123456789abcdef: run `coxctl node token` on the "
                    "control plane, then run the printed command on this machine");
}

Result<std::string> await_certificate(client::ApiClient& api, const std::string& name,
                                      std::int64_t timeout_s) {
  const std::int64_t until_ms = system_clock().now_ms() + timeout_s * 1000;
  std::string why;
  for (std::int64_t pause_ms = 20; system_clock().now_ms() < until_ms;
       pause_ms = std::min<std::int64_t>(2 * pause_ms, 1000)) {
    sleep_for_ms(pause_ms, {});
    const auto request = api.get_json(kSigningRequests, "", name);
    if (!request.ok()) {
      why = request.error().message;
      continue;
    }
    why = "it is not approved. Check that the controller-manager runs, or run: kubectl certificate approve " +
          name;
    for (const json::Value& condition : json::list_at_path(*request, {"status", "conditions"})) {
      const std::string type = condition.get_string("type");
      if (type == "Denied" || type == "Failed")
        return make_error(ErrorCode::kPermissionDenied,
                          "the request for a certificate was refused: " + condition.get_string("message"));
      why = "it is approved, but not signed. Start the controller-manager with --cluster-signing-key-file";
    }
    const std::string pem = base64_decode(request->get_string_path({"status", "certificate"})).value_or("");
    if (!pem.empty()) return pem;
  }
  return make_error(ErrorCode::kDeadlineExceeded,
                    "the request " + name + " did not get a certificate: " + why);
}

// `path` is the path of the key and the certificate, without the extension.
Result<void> ask_for_certificate(const kubeconfig::Config& as, const NodeCertificate& wanted,
                                 const std::string& path, std::int64_t timeout_s) {
  using json::Value;
  COX_ASSIGN_OR_RETURN(const std::string pem, pki::make_signing_request(path + ".key", wanted.request));
  COX_ASSIGN_OR_RETURN(const auto api,
                       connect_to(as, as.server, std::min<std::int64_t>(30, timeout_s) * 1'000, 5'000));
  const Value usages =
      Value::array({"digital signature", wanted.request.server ? "server auth" : "client auth"});
  Value spec =
      Value::object({{"request", base64_encode(pem)}, {"signerName", wanted.signer}, {"usages", usages}});
  if (wanted.lifetime_s != 0) spec.set("expirationSeconds", wanted.lifetime_s);
  const auto made = api->create_json(
      kSigningRequests, "",
      Value::object({{"metadata", Value::object({{"generateName", wanted.file + "-"}})}, {"spec", spec}}));
  if (!made.ok() && made.error().code == 401 && !as.token.empty())
    return make_error(ErrorCode::kUnauthenticated,
                      "the token is wrong or has expired: make a new one with `coxctl node token`");
  if (!made.ok())
    return make_error(ErrorCode::kUnavailable, "cannot ask for a certificate: " + made.error().message);
  COX_ASSIGN_OR_RETURN(const std::string certificate,
                       await_certificate(*api, made->get_string_path({"metadata", "name"}), timeout_s));
  return write_file_atomic(path + ".crt", certificate, 0644);
}

// Skips unchanged files, because a daemon reconnects whenever one of its files is written.
Result<void> write_when_changed(const std::string& path, const std::string& text, int mode) {
  if (read_file(path).value_or("") == text) return {};
  return write_file_atomic(path, text, mode);
}

Result<kubeconfig::Config> with_certificate(kubeconfig::Config config, const std::string& path) {
  COX_ASSIGN_OR_RETURN(config.certificate_pem, read_file(path + ".crt"));
  COX_ASSIGN_OR_RETURN(config.key_pem, read_file(path + ".key"));
  return config;
}

// Returns a negative time if the certificate has expired, or if it or its key is missing or damaged.
std::int64_t valid_for_ms(const std::string& path) {
  if (!pki::check_signer({.certificate_path = path + ".crt", .key_path = path + ".key"}).ok()) return -1;
  return pki::certificate_end_unix_ms(path + ".crt").value_or(0) - system_clock().unix_ms();
}

bool is_a_month_old(const std::string& path) {
  return system_clock().unix_ms() - pki::certificate_start_unix_ms(path + ".crt").value_or(0) > kMonthMs;
}

// A new key and its certificate are first written to PATH.new.key and PATH.new.crt. This function moves them
// into place once both exist. It also completes a move that was interrupted.
Result<void> install_new_pair(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::exists(path + ".new.crt", error)) return {};
  for (const char* extension : {".key", ".crt"}) {
    std::filesystem::rename(path + ".new" + extension, path + extension, error);
    if (error && error != std::errc::no_such_file_or_directory)
      return make_error(ErrorCode::kIo, "cannot replace " + path + extension + ": " + error.message());
    COX_RETURN_IF_ERROR(sync_file(path + extension));
  }
  return {};
}

// A token can claim the name of an existing Node only with the key that the node first joined with. So that
// key is kept in join.key when the kubelet's key is rotated.
Result<void> keep_join_key(const std::string& keys) {
  std::error_code unknown;
  if (std::filesystem::exists(keys + "join.key", unknown) ||
      !std::filesystem::exists(keys + "kubelet.key", unknown))
    return {};
  COX_ASSIGN_OR_RETURN(const std::string key, read_file(keys + "kubelet.key"));
  return write_file_atomic(keys + "join.key", key, 0600);
}

Result<void> join_with_token(const NodeOptions& options, const kubeconfig::Config& cluster,
                             const NodeCertificate& kubelet) {
  const std::string keys = options.data_dir + "/pki/";
  kubeconfig::Config joining = cluster;
  COX_ASSIGN_OR_RETURN(joining.token, read_join_token(options.token_file));
  if (std::error_code unknown; std::filesystem::exists(keys + "join.key", unknown)) {
    // The old key gets a short-lived certificate, with which the node requests one for a new key.
    NodeCertificate brief = kubelet;
    brief.lifetime_s = 600;
    COX_RETURN_IF_ERROR(ask_for_certificate(joining, brief, keys + "join", options.timeout_s));
    COX_ASSIGN_OR_RETURN(joining, with_certificate(cluster, keys + "join"));
  }
  COX_RETURN_IF_ERROR(ask_for_certificate(joining, kubelet, keys + "kubelet.new", options.timeout_s));
  COX_RETURN_IF_ERROR(install_new_pair(keys + "kubelet"));
  COX_RETURN_IF_ERROR(keep_join_key(keys));
  return write_file_atomic(options.data_dir + "/node-name", options.name + "\n", 0644);
}

Result<void> renew_once(const std::string& data_dir) {
  NodeOptions options;
  options.data_dir = data_dir;
  options.name = joined_name(data_dir);
  if (options.name.empty())
    return make_error(ErrorCode::kNotFound, "no node is set up in " + data_dir + ": check --data-dir");
  if (valid_for_ms(data_dir + "/pki/kubelet") <= 0 && !read_file(data_dir + "/pki/kubelet.new.crt").ok())
    return make_error(ErrorCode::kUnauthenticated,
                      "the certificate of this node has expired, or its key is damaged: run `coxctl node "
                      "token` on the control plane, then run the printed command on this machine, with the "
                      "flags of the first join. The node keeps its name and its data");
  COX_ASSIGN_OR_RETURN(const kubeconfig::Config config,
                       kubeconfig::load(data_dir + "/kubeconfig/kubelet.conf"));
  options.server = config.server;
  COX_RETURN_IF_ERROR(ensure_node_credentials(options, config.ca_pem));
  // With monthly renewals, a machine can be switched off for a year at any time. They are not urgent,
  // so they wait only briefly for a control plane that is down, and do not fail a boot.
  options.timeout_s = 10;
  if (const Result<void> early = ensure_node_credentials(options, config.ca_pem, Renewal::kEarly);
      !early.ok())
    complain("Warning: the certificates are still valid, but were not renewed: " + early.error().message +
             "\n");
  return {};
}

// Writes the CA with which the kubelet verifies its clients. The pinned CA vouches for the server that sends
// it.
Result<void> ensure_client_ca(const std::string& keys, const kubeconfig::Config& cluster) {
  const std::string path = keys + "client-ca.crt";
  if (!pki::is_serving_ca(cluster.ca_pem)) return write_when_changed(path, cluster.ca_pem, 0644);
  if (pki::pin_ca(read_file(path).value_or("")).ok()) return {};
  COX_ASSIGN_OR_RETURN(const auto client, http::make_client({.base_url = cluster.server,
                                                             .certificate_pem_path = keys + "kubelet.crt",
                                                             .key_pem_path = keys + "kubelet.key",
                                                             .ca_pem = cluster.ca_pem}));
  COX_ASSIGN_OR_RETURN(const http::ClientResponse answer,
                       client->send({.target = "/cacerts?clients", .max_body_bytes = 64 * 1024}));
  const Result<pki::PinnedCa> ca = pki::pin_ca(answer.body);
  if (answer.status == 200 && ca.ok()) return write_when_changed(path, ca->pem, 0644);
  return make_error(ErrorCode::kUnavailable,
                    cluster.server + " did not return the client CA (status " +
                        std::to_string(answer.status) + "): " +
                        (answer.status == 403 ? "check the ClusterRoleBinding system:cluster-ca-reader"
                                              : "try again when it is ready"));
}

Result<pki::PinnedCa> ca_shown_by(const http::ClientOptions& server) {
  const Result<std::string> pem = http::ask_for_ca(server);
  if (pem.ok()) return pki::pin_ca(*pem);
  if (pem.error().code != ErrorCode::kNotFound) return pem.error();
  return make_error(
      ErrorCode::kUnavailable,
      pem.error().message +
          ", so the token was not sent: check the address. If the api-server is older than this "
          "coxctl, upgrade it first. A load balancer in front of it must pass TLS through");
}

// A mistyped api-server address must not replace the working address in the node's kubeconfigs.
Result<void> check_new_server(const NodeOptions& options, const std::string& ca_pem) {
  const Result<kubeconfig::Config> used = kubeconfig::load(options.data_dir + "/kubeconfig/kubelet.conf");
  if (!used.ok() || used->server == options.server) return {};
  COX_ASSIGN_OR_RETURN(const auto client, http::make_client({.base_url = options.server, .ca_pem = ca_pem}));
  const auto answer = client->send({.target = "/livez", .max_body_bytes = 64 * 1024});
  if (answer.ok()) return {};
  return make_error(ErrorCode::kUnavailable, "the cluster does not answer at " + options.server + " (" +
                                                 answer.error().message + "), so this node keeps using " +
                                                 used->server + ": check the address");
}

}  // namespace

Result<std::string> find_pinned_ca(const NodeOptions& options) {
  if (!joined_name(options.data_dir).empty()) {
    const Result<pki::PinnedCa> known = pki::pin_ca(read_file(options.data_dir + "/pki/ca.crt").value_or(""));
    if (known.ok() && known->hash == options.ca_hash) {
      COX_RETURN_IF_ERROR(check_new_server(options, known->pem));
      return known->pem;
    }
    if (known.ok())
      return make_error(ErrorCode::kConflict,
                        "this machine is a node of a cluster with another CA: run `coxctl node leave` first");
  }
  http::ClientOptions server;
  server.base_url = options.server;
  server.insecure_skip_verify = true;  // nothing secret is sent, and the CA's hash is checked below
  COX_ASSIGN_OR_RETURN(const pki::PinnedCa ca, ca_shown_by(server));
  if (ca.hash != options.ca_hash)
    return make_error(
        ErrorCode::kUnauthenticated,
        "the CA of " + options.server +
            " does not have the hash of --ca-cert-hash, so the token was not sent. This is another "
            "cluster, or an impostor: check the output of `coxctl node token`");
  // The hash covers only the key, so a machine on the path could have changed the rest of the certificate.
  COX_ASSIGN_OR_RETURN(const pki::PinnedCa verified,
                       ca_shown_by({.base_url = options.server, .ca_pem = ca.pem}));
  if (verified.pem != ca.pem)
    return make_error(
        ErrorCode::kUnauthenticated,
        "the CA of " + options.server +
            " was changed on its way, so the token was not sent: check the network, and try again");
  return ca.pem;
}

std::string joined_name(const std::string& data_dir) {
  return std::string(trim(read_file(data_dir + "/node-name").value_or("")));
}

Result<void> ensure_node_credentials(const NodeOptions& options, const std::string& ca_pem, Renewal renewal) {
  const std::string keys = options.data_dir + "/pki/";
  // The lock is needed because a repeated `coxctl node join` can run during the hourly renewal.
  const Descriptor lock(::open(keys.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!lock || ::flock(lock.get(), LOCK_EX) != 0)
    return make_error(ErrorCode::kIo,
                      "cannot lock " + keys + ": run this command as the owner of that folder");
  kubeconfig::Config cluster;
  cluster.server = options.server;
  cluster.ca_pem = ca_pem;
  COX_RETURN_IF_ERROR(write_when_changed(keys + "ca.crt", ca_pem, 0644));
  // Until the node has joined, this file may be left from an attempt to join another cluster.
  if (joined_name(options.data_dir).empty() && ::unlink((keys + "client-ca.crt").c_str()) != 0 &&
      errno != ENOENT)
    return make_error(ErrorCode::kIo, "cannot remove " + keys + "client-ca.crt: remove it, and try again");
  const std::vector<NodeCertificate> certificates = certificates_of_node(options.name);
  for (const NodeCertificate& each : certificates) COX_RETURN_IF_ERROR(install_new_pair(keys + each.file));
  COX_RETURN_IF_ERROR(keep_join_key(keys));
  if (joined_name(options.data_dir).empty() || valid_for_ms(keys + "kubelet") <= 0)
    COX_RETURN_IF_ERROR(join_with_token(options, cluster, certificates.front()));
  COX_RETURN_IF_ERROR(ensure_client_ca(keys, cluster));
  for (const NodeCertificate& wanted : certificates) {
    const std::string path = keys + wanted.file;
    if (valid_for_ms(path) < kMonthMs || (renewal == Renewal::kEarly && is_a_month_old(path))) {
      COX_ASSIGN_OR_RETURN(const kubeconfig::Config node, with_certificate(cluster, keys + "kubelet"));
      COX_RETURN_IF_ERROR(ask_for_certificate(node, wanted, path + ".new", options.timeout_s));
      COX_RETURN_IF_ERROR(install_new_pair(path));
    }
    if (!wanted.request.client) continue;
    COX_ASSIGN_OR_RETURN(kubeconfig::Config config, with_certificate(cluster, path));
    config.user = wanted.request.common_name;
    COX_RETURN_IF_ERROR(write_when_changed(options.data_dir + "/kubeconfig/" + wanted.file + ".conf",
                                           kubeconfig::format(config, "coxswain"), 0600));
  }
  return {};
}

Result<void> renew_node(const NodeOptions& options) {
  if (!options.forever) return renew_once(options.data_dir);
  keep_only_capabilities({});
  // After a power failure, a node with expired certificates may start before its control plane.
  // So a failed renewal is repeated soon, and each further failure adds two seconds to the pause.
  constexpr std::int64_t kHourMs = 3'600'000;
  std::int64_t failures = 0;
  do {
    const Result<void> renewed = renew_once(options.data_dir);
    failures = renewed.ok() ? 0 : failures + 1;
    if (!renewed.ok())
      complain(format_rfc3339(system_clock().unix_ms()) + " " + renewed.error().message + "\n");
  } while (sleep_for_ms(failures == 0 ? kHourMs : std::min(failures * 2'000, kHourMs), {}));
  return {};
}

}  // namespace coxswain::cli
