#include "libs/common/pki/joining.h"

#include <algorithm>
#include <filesystem>

#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/pki/openssl_parts.h"
#include "libs/common/pki/signing_request.h"

namespace coxswain::pki {
namespace {

using JoinRequest = std::unique_ptr<X509_REQ, Freer<X509_REQ_free>>;
using JoinNames = std::unique_ptr<GENERAL_NAMES, Freer<GENERAL_NAMES_free>>;

Result<std::string> hash_of_public_key(const X509_PUBKEY* key) {
  unsigned char* bytes = nullptr;
  const int size = i2d_X509_PUBKEY(key, &bytes);
  unsigned char hash[32];
  const bool hashed = size > 0 && EVP_Digest(bytes, static_cast<std::size_t>(size), hash, nullptr,
                                             EVP_sha256(), nullptr) == 1;
  OPENSSL_free(bytes);
  if (!hashed) return openssl_failed("cannot hash a public key");
  return "sha256:" + hex_encode({reinterpret_cast<const char*>(hash), sizeof hash});
}

Result<Key> ensure_private_key(const std::string& path) {
  if (std::error_code unknown; std::filesystem::exists(path, unknown)) {
    COX_ASSIGN_OR_RETURN(const std::string text, read_file(path));
    if (Key key = parse_key(text)) return key;
    return make_error(ErrorCode::kCorruption, path + " is not a private key: delete it, and try again");
  }
  Key key(EVP_EC_gen("P-256"));
  const Bio bio(BIO_new(BIO_s_mem()));
  if (key == nullptr ||
      PEM_write_bio_PKCS8PrivateKey(bio.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr) != 1)
    return openssl_failed("cannot generate a key");
  COX_RETURN_IF_ERROR(write_file_atomic(path, text_of(bio.get()), 0600));
  return key;
}

bool ask_for_subject(X509_REQ* out, const CertificateRequest& request) {
  const auto add = [out](const char* field, const std::string& value) {
    return X509_NAME_add_entry_by_txt(X509_REQ_get_subject_name(out), field, MBSTRING_UTF8,
                                      reinterpret_cast<const unsigned char*>(value.data()),
                                      static_cast<int>(value.size()), -1, 0) == 1;
  };
  for (const std::string& organization : request.organizations)
    if (!add("O", organization)) return false;
  return add("CN", request.common_name);
}

bool ask_for_dns_names(X509_REQ* out, const std::vector<std::string>& dns_names) {
  if (dns_names.empty()) return true;
  const JoinNames names(GENERAL_NAMES_new());
  for (const std::string& dns : dns_names) {
    ASN1_IA5STRING* const text = ASN1_IA5STRING_new();
    ASN1_STRING_set(text, dns.data(), static_cast<int>(dns.size()));
    GENERAL_NAME* const name = GENERAL_NAME_new();
    GENERAL_NAME_set0_value(name, GEN_DNS, text);
    sk_GENERAL_NAME_push(names.get(), name);
  }
  STACK_OF(X509_EXTENSION)* extensions = nullptr;
  const bool added =
      X509V3_add1_i2d(&extensions, NID_subject_alt_name, names.get(), 0, X509V3_ADD_DEFAULT) == 1 &&
      X509_REQ_add_extensions(out, extensions) == 1;
  sk_X509_EXTENSION_pop_free(extensions, X509_EXTENSION_free);
  return added;
}

}  // namespace

bool is_bootstrap_token(std::string_view text) {
  const auto is_plain = [](char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9'); };
  return text.size() == kTokenIdSize + 1 + kTokenSecretSize && text[kTokenIdSize] == '.' &&
         std::ranges::all_of(text.substr(0, kTokenIdSize), is_plain) &&
         std::ranges::all_of(text.substr(kTokenIdSize + 1), is_plain);
}

Result<PinnedCa> pin_ca(const std::string& pem) {
  COX_RETURN_IF_ERROR(check_certificates(pem));
  const Certificate first = parse_certificate(pem);
  if (first == nullptr) return openssl_failed("cannot read the certificate");
  PinnedCa out;
  COX_ASSIGN_OR_RETURN(out.pem, certificate_pem(first.get()));
  COX_ASSIGN_OR_RETURN(out.hash, hash_of_public_key(X509_get_X509_PUBKEY(first.get())));
  return out;
}

Result<std::string> make_signing_request(const std::string& key_path, const CertificateRequest& request) {
  COX_ASSIGN_OR_RETURN(const Key key, ensure_private_key(key_path));
  const JoinRequest out(X509_REQ_new());
  const Bio bio(BIO_new(BIO_s_mem()));
  if (!ask_for_subject(out.get(), request) || !ask_for_dns_names(out.get(), request.dns_names) ||
      X509_REQ_set_pubkey(out.get(), key.get()) != 1 ||
      X509_REQ_sign(out.get(), key.get(), EVP_sha256()) == 0 ||
      PEM_write_bio_X509_REQ(bio.get(), out.get()) != 1)
    return openssl_failed("cannot create the certificate request of " + request.common_name);
  return text_of(bio.get());
}

Result<RequestedKey> requested_key(const std::string& pem) {
  COX_RETURN_IF_ERROR(check_signing_request(pem));
  const Bio bio(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  const JoinRequest request(PEM_read_bio_X509_REQ(
      bio.get(), nullptr, [](char*, int, int, void*) { return 0; }, nullptr));
  if (request == nullptr) {
    ERR_clear_error();
    return make_error(ErrorCode::kInvalidArgument, "the certificate request cannot be read");
  }
  RequestedKey out;
  COX_ASSIGN_OR_RETURN(out.hash, hash_of_public_key(X509_REQ_get_X509_PUBKEY(request.get())));
  STACK_OF(X509_EXTENSION)* const extensions = X509_REQ_get_extensions(request.get());
  const JoinNames names(
      static_cast<GENERAL_NAMES*>(X509V3_get_d2i(extensions, NID_subject_alt_name, nullptr, nullptr)));
  sk_X509_EXTENSION_pop_free(extensions, X509_EXTENSION_free);
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    const GENERAL_NAME* const name = sk_GENERAL_NAME_value(names.get(), i);
    if (name->type != GEN_DNS) continue;
    out.dns_names.emplace_back(reinterpret_cast<const char*>(ASN1_STRING_get0_data(name->d.dNSName)),
                               static_cast<std::size_t>(ASN1_STRING_length(name->d.dNSName)));
  }
  ERR_clear_error();
  return out;
}

}  // namespace coxswain::pki
