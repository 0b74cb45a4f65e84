// The built-in signers of CertificateSigningRequests. The input is a certificate request in DER. It is tried
// as it is, and with a new key and signature, because no mutated request would pass the signature check.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <string>

#include "libs/common/base/check.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/pki/authorities.h"
#include "libs/common/pki/identities.h"
#include "libs/common/pki/joining.h"
#include "libs/common/pki/openssl_parts.h"
#include "libs/common/tls/certificate_list.h"
#include "libs/common/tls/context.h"
#include "services/controller-manager/controllers/certificate_signer_plan.h"

namespace {

using namespace coxswain;  // NOLINT

constexpr std::int64_t kNowMs = 1'800'000'000'000;

struct Cluster {
  Cluster() {
    COX_CHECK(::mkdtemp(dir.data()) != nullptr);
    const pki::Authorities all = pki::ensure_authorities(dir, kNowMs).value();
    serving_key = pki::parse_key(read_file(all.serving.key_path).value());
    client_key = pki::parse_key(read_file(all.client.key_path).value());
  }
  ~Cluster() { std::filesystem::remove_all(dir); }

  std::string dir = std::filesystem::temp_directory_path() / "coxswain-signer-XXXXXX";
  pki::Key serving_key, client_key;
};

void check_issued(const Cluster& cluster, const std::string& pem, const pki::RequestedNames& names,
                  bool serves) {
  const pki::Certificate owner = pki::parse_certificate(pem);
  X509* const issued = owner.get();
  COX_CHECK(issued != nullptr && X509_check_ca(issued) == 0);
  COX_CHECK(X509_verify(issued, (serves ? cluster.serving_key : cluster.client_key).get()) == 1);
  // The result is 0 if OpenSSL finds the certificate invalid, and then it has no use at all.
  const std::uint32_t allowed = serves ? XKU_SSL_SERVER : XKU_SSL_CLIENT;
  COX_CHECK((X509_get_extended_key_usage(issued) & ~allowed) == 0);
  // Servers must see the names that were checked.
  COX_CHECK(tls::subject_names(issued, NID_commonName) == names.common_names);
  COX_CHECK(tls::subject_names(issued, NID_organizationName) == names.organizations);
  for (const std::string& group : names.organizations)
    COX_CHECK(group != "system:masters" && (!serves || group == pki::kNodesGroup));
}

void ask_each_signer(const std::string& pem) {
  static const Cluster cluster;
  const Result<pki::RequestedNames> names = pki::requested_names(pem);
  if (!names.ok()) return;
  COX_CHECK(pki::requested_key(pem).ok());
  for (const std::string signer :
       {"kube-apiserver-client", "kube-apiserver-client-kubelet", "kubelet-serving"}) {
    const bool serves = signer == "kubelet-serving";
    const Result<pki::Grant> grant = controllers::plan_certificate(
        "kubernetes.io/" + signer, *names, {"digital signature", serves ? "server auth" : "client auth"},
        std::nullopt, kNowMs);
    if (!grant.ok()) continue;
    const Result<std::string> issued =
        pki::sign_request({cluster.dir + "/ca.crt", cluster.dir + "/signing.key"}, pem, *grant);
    COX_CHECK(issued.ok());  // the controller would retry an error forever
    check_issued(cluster, *issued, *names, serves);
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const pki::Key key(EVP_EC_gen("P-256"));
  const pki::Bio plain(BIO_new(BIO_s_mem())), signed_again(BIO_new(BIO_s_mem()));
  if (PEM_write_bio(plain.get(), PEM_STRING_X509_REQ, "", data, static_cast<long>(size)) > 0)
    ask_each_signer(pki::text_of(plain.get()));
  if (!tls::asks_with_cheap_key({reinterpret_cast<const char*>(data), size})) return 0;
  const std::unique_ptr<X509_REQ, pki::Freer<X509_REQ_free>> request(
      d2i_X509_REQ(nullptr, &data, static_cast<long>(size)));
  if (request != nullptr && X509_REQ_set_pubkey(request.get(), key.get()) == 1 &&
      X509_REQ_sign(request.get(), key.get(), EVP_sha256()) > 0 &&
      PEM_write_bio_X509_REQ(signed_again.get(), request.get()) == 1)
    ask_each_signer(pki::text_of(signed_again.get()));
  ERR_clear_error();
  return 0;
}
