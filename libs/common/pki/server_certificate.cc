#include "libs/common/pki/server_certificate.h"

#include "libs/common/base/utf8.h"
#include "libs/common/pki/openssl_parts.h"
#include "libs/common/tls/certificate_list.h"

namespace coxswain::pki {
namespace {

// Checks the block that parse_certificate() would decode.
bool is_cheap_to_read(const std::string& pem) {
  const Bio bio(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  unsigned char* der = nullptr;
  long size = 0;
  const bool is_cheap =
      PEM_bytes_read_bio(&der, &size, nullptr, PEM_STRING_X509, bio.get(), give_no_password, nullptr) == 1 &&
      tls::is_cheap_certificate({reinterpret_cast<const char*>(der), static_cast<std::size_t>(size)});
  OPENSSL_free(der);
  ERR_clear_error();
  return is_cheap;
}

}  // namespace

std::optional<ServerCertificate> read_server_certificate(std::string_view pem) {
  constexpr std::size_t kMostBytes = 64 << 10;
  const std::string start(pem.substr(0, kMostBytes));
  if (!is_cheap_to_read(start)) return std::nullopt;
  const std::optional<Validity> validity = validity_of(start);
  if (!validity) return std::nullopt;
  const Certificate certificate = parse_certificate(start);
  const auto string_of = [](const ASN1_STRING* text) {
    return utf8_repaired(std::string_view(reinterpret_cast<const char*>(ASN1_STRING_get0_data(text)),
                                          static_cast<std::size_t>(ASN1_STRING_length(text))));
  };
  ServerCertificate out{*validity};
  const X509_NAME* issuer = X509_get_issuer_name(certificate.get());
  if (const int at = X509_NAME_get_index_by_NID(issuer, NID_commonName, -1); at >= 0)
    out.issuer = string_of(X509_NAME_ENTRY_get_data(X509_NAME_get_entry(issuer, at)));
  const std::unique_ptr<GENERAL_NAMES, Freer<GENERAL_NAMES_free>> names(static_cast<GENERAL_NAMES*>(
      X509_get_ext_d2i(certificate.get(), NID_subject_alt_name, nullptr, nullptr)));
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    if (const GENERAL_NAME* name = sk_GENERAL_NAME_value(names.get(), i); name->type == GEN_DNS)
      out.dns_names.push_back(string_of(name->d.dNSName));
  }
  ERR_clear_error();
  return out;
}

}  // namespace coxswain::pki
