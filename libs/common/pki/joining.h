// The names and formats that are shared by a joining machine, the api-server, and the approver of the
// machine's certificate requests (decision 0031).
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/common/pki/pki.h"

namespace coxswain::pki {

// The group of bootstrap tokens with which machines may join.
inline constexpr const char* kJoiningGroup = "system:bootstrappers:coxswain:default-node-token";
// The Secret of a token is in kube-system. Its name is this prefix and the token's id.
inline constexpr const char* kTokenSecretPrefix = "bootstrap-token-";
inline constexpr const char* kTokenSecretType = "bootstrap.kubernetes.io/token";
inline constexpr std::size_t kTokenIdSize = 6, kTokenSecretSize = 16;

// On a joined node, kube-proxy and coxswain-dns belong to the group "coxswain:on:NODE".
inline constexpr const char* kOnNodeGroupPrefix = "coxswain:on:";
// The only DNS name in the serving certificate of a joined kubelet. The name is reserved (RFC 6761), so a
// node cannot impersonate a server, whatever its node name is. Clients identify a kubelet by the subject of
// its certificate.
inline constexpr const char* kJoinedKubeletName = "kubelet.invalid";

// "ID.SECRET", both of lower-case letters and digits.
bool is_bootstrap_token(std::string_view text);

struct PinnedCa {
  std::string pem;
  std::string hash;  // "sha256:HEX" of the public key, as kubeadm writes it
};
// Hashes the first certificate only: the hash says nothing about others that follow it.
Result<PinnedCa> pin_ca(const std::string& pem);

// A certificate request in PEM for the subject and the DNS names. Generates the key if the file does not
// exist.
Result<std::string> make_signing_request(const std::string& key_path, const CertificateRequest& request);

struct RequestedKey {
  std::string hash;  // same format as PinnedCa::hash
  std::vector<std::string> dns_names;
};
// Describes the key of a request; requested_names() in signer.h returns its names. kInvalidArgument: the
// request cannot be read.
Result<RequestedKey> requested_key(const std::string& pem);

}  // namespace coxswain::pki
