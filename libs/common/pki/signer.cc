#include "libs/common/pki/signer.h"

#include <ctime>
#include <utility>

#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/pki/authorities.h"
#include "libs/common/pki/openssl_parts.h"
#include "libs/common/pki/signing_request.h"
#include "libs/common/tls/context.h"

namespace coxswain::pki {
namespace {

using Names = std::unique_ptr<GENERAL_NAMES, Freer<GENERAL_NAMES_free>>;

Error unreadable(std::string why) {
  ERR_clear_error();
  return make_error(ErrorCode::kInvalidArgument, std::move(why));
}

// Builds a draft certificate with only the fields that are copied from the request. Both the checks and the
// signing read this draft, in the same way as servers will.
Result<Certificate> draft_of(const std::string& pem) {
  COX_RETURN_IF_ERROR(check_signing_request(pem));
  const Bio bio(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  const std::unique_ptr<X509_REQ, Freer<X509_REQ_free>> request(PEM_read_bio_X509_REQ(
      bio.get(), nullptr, [](char*, int, int, void*) { return 0; }, nullptr));
  Certificate draft(X509_new());
  if (request == nullptr || X509_set_version(draft.get(), X509_VERSION_3) != 1 ||
      X509_set_subject_name(draft.get(), X509_REQ_get_subject_name(request.get())) != 1 ||
      X509_set_pubkey(draft.get(), X509_REQ_get0_pubkey(request.get())) != 1)
    return unreadable("the certificate request cannot be read");
  STACK_OF(X509_EXTENSION)* const extensions = X509_REQ_get_extensions(request.get());
  int found = -1;
  const Names names(
      static_cast<GENERAL_NAMES*>(X509V3_get_d2i(extensions, NID_subject_alt_name, &found, nullptr)));
  sk_X509_EXTENSION_pop_free(extensions, X509_EXTENSION_free);
  if (found != -1 && (names == nullptr || X509_add1_ext_i2d(draft.get(), NID_subject_alt_name, names.get(), 0,
                                                            X509V3_ADD_DEFAULT) != 1))
    return unreadable("the alternative names of the certificate request cannot be read");
  return draft;
}

struct Authority {
  Certificate certificate;
  Key key;
};

Result<Authority> load(const KeyPair& ca, bool for_clients) {
  PemPair pem;
  COX_ASSIGN_OR_RETURN(pem.certificate, read_file(ca.certificate_path));
  COX_ASSIGN_OR_RETURN(pem.key, read_file(ca.key_path));
  if (for_clients) {
    COX_ASSIGN_OR_RETURN(pem, client_ca_of(pem));
  }
  Authority authority{parse_certificate(pem.certificate), parse_key(pem.key)};
  if (authority.certificate != nullptr && authority.key != nullptr &&
      X509_check_private_key(authority.certificate.get(), authority.key.get()) == 1)
    return authority;
  ERR_clear_error();
  return make_error(ErrorCode::kCorruption, ca.certificate_path + " and " + ca.key_path +
                                                " are not a certificate and its key in PEM");
}

bool add_usages(X509* certificate, X509* issuer, const Grant& grant) {
  std::vector<std::string> usages = {"critical"}, purposes;
  if (grant.digital_signature) usages.emplace_back("digitalSignature");
  if (grant.key_encipherment) usages.emplace_back("keyEncipherment");
  if (grant.server) purposes.emplace_back("serverAuth");
  if (grant.client) purposes.emplace_back("clientAuth");
  // A certificate without extended key usages would be valid for every purpose.
  return !purposes.empty() && add_extension(certificate, issuer, NID_ext_key_usage, join(purposes, ",")) &&
         (usages.size() == 1 || add_extension(certificate, issuer, NID_key_usage, join(usages, ","))) &&
         add_extension(certificate, issuer, NID_basic_constraints, "critical,CA:FALSE") &&
         add_extension(certificate, issuer, NID_authority_key_identifier, "keyid,issuer");
}

}  // namespace

Result<RequestedNames> requested_names(const std::string& pem) {
  COX_ASSIGN_OR_RETURN(const Certificate draft, draft_of(pem));
  RequestedNames out{tls::subject_names(draft.get(), NID_commonName),
                     tls::subject_names(draft.get(), NID_organizationName)};
  const Names names(
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(draft.get(), NID_subject_alt_name, nullptr, nullptr)));
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    const int type = sk_GENERAL_NAME_value(names.get(), i)->type;
    if (type != GEN_DNS && type != GEN_IPADD && type != GEN_EMAIL && type != GEN_URI)
      return unreadable("alternative names must be DNS names, IP addresses, email addresses or URIs");
    out.dns |= type == GEN_DNS;
    out.ip |= type == GEN_IPADD;
    out.email |= type == GEN_EMAIL;
    out.uri |= type == GEN_URI;
  }
  ERR_clear_error();
  return out;
}

Result<std::string> sign_request(const KeyPair& ca, const std::string& pem, const Grant& grant) {
  COX_ASSIGN_OR_RETURN(const Authority authority, load(ca, grant.client));
  COX_ASSIGN_OR_RETURN(const Certificate certificate, draft_of(pem));
  X509* const issuer = authority.certificate.get();
  const ASN1_TIME* const last = X509_get0_notAfter(issuer);
  const auto start = static_cast<std::time_t>(grant.start_unix_ms / 1000);
  const auto end = static_cast<std::time_t>(grant.end_unix_ms / 1000);
  if (ASN1_TIME_cmp_time_t(last, start) <= 0)
    return make_error(ErrorCode::kUnavailable, "the CA " + ca.certificate_path + " has expired");
  ASN1_TIME_set(X509_getm_notBefore(certificate.get()), start);
  ASN1_TIME_set(X509_getm_notAfter(certificate.get()), end);
  if (ASN1_TIME_cmp_time_t(last, end) < 0) X509_set1_notAfter(certificate.get(), last);
  if (!set_serial(certificate.get()) ||
      X509_set_issuer_name(certificate.get(), X509_get_subject_name(issuer)) != 1 ||
      !add_usages(certificate.get(), issuer, grant) ||
      X509_sign(certificate.get(), authority.key.get(), EVP_sha256()) == 0)
    return openssl_failed("cannot sign the certificate");
  return certificate_pem(certificate.get());
}

Result<void> check_signer(const KeyPair& ca) {
  for (const bool for_clients : {false, true}) COX_RETURN_IF_ERROR(load(ca, for_clients));
  return {};
}

}  // namespace coxswain::pki
