#include "libs/common/pki/pki.h"

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <map>
#include <memory>
#include <mutex>

#include "libs/common/files/whole_file.h"
#include "libs/common/pki/authorities.h"
#include "libs/common/pki/openssl_parts.h"
#include "libs/common/pki/validity.h"

namespace coxswain::pki {
namespace {

constexpr std::int64_t kDayS = 24 * 3600;
constexpr std::int64_t kCaDays = 3650;
constexpr std::int64_t kLeafDays = 365;
constexpr std::int64_t kRenewDays = 30;
constexpr std::size_t kMostParsedCas = 8;
// A machine may boot with a clock that is far ahead. Certificates that it signs then must also be valid when
// the clock is corrected, so all certificates begin on 2019-01-01. Apple limits the lifetime of certificates
// that begin after June 2019.
constexpr std::time_t kLeastNowS = 1'704'067'200;  // 2024-01-01; any earlier clock reading is wrong
constexpr std::time_t kStartS = 1'546'300'800;

Result<std::string> key_pem(EVP_PKEY* key) {
  Bio bio(BIO_new(BIO_s_mem()));
  if (PEM_write_bio_PKCS8PrivateKey(bio.get(), key, nullptr, nullptr, 0, nullptr, nullptr) != 1)
    return openssl_failed("cannot encode a key");
  return text_of(bio.get());
}

// Letters, digits and "-_.*" only. A name with other characters may be an attempt to get a certificate for
// another name.
bool is_dns_name(const std::string& name) {
  constexpr std::size_t kMost = 253;
  return !name.empty() && name.size() <= kMost && std::all_of(name.begin(), name.end(), [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           std::string_view("-_.*").contains(c);
  });
}

// Each subject alternative name is added as a separate ASN.1 structure. OpenSSL's text syntax would read
// "a,DNS:b" as two names.
Result<void> add_alternative_names(X509* certificate, const CertificateRequest& request) {
  if (request.dns_names.empty() && request.ip_addresses.empty()) return {};
  const std::unique_ptr<GENERAL_NAMES, Freer<GENERAL_NAMES_free>> names(GENERAL_NAMES_new());
  const auto add = [&names](int type, ASN1_STRING* text) {
    GENERAL_NAME* const name = GENERAL_NAME_new();
    GENERAL_NAME_set0_value(name, type, text);
    sk_GENERAL_NAME_push(names.get(), name);
  };
  for (const std::string& dns : request.dns_names) {
    if (!is_dns_name(dns))
      return make_error(ErrorCode::kInvalidArgument, "\"" + dns + "\" is not a DNS name");
    ASN1_IA5STRING* const text = ASN1_IA5STRING_new();
    ASN1_STRING_set(text, dns.data(), static_cast<int>(dns.size()));
    add(GEN_DNS, text);
  }
  for (const std::string& ip : request.ip_addresses) {
    ASN1_OCTET_STRING* const address = a2i_IPADDRESS(ip.c_str());
    if (address == nullptr || ip.contains('\0')) {
      ASN1_OCTET_STRING_free(address);
      return make_error(ErrorCode::kInvalidArgument, "\"" + ip + "\" is not an IP address");
    }
    add(GEN_IPADD, address);
  }
  if (X509_add1_ext_i2d(certificate, NID_subject_alt_name, names.get(), 0, X509V3_ADD_DEFAULT) != 1)
    return openssl_failed("cannot add names to a certificate");
  return {};
}

bool set_names(X509* certificate, const CertificateRequest& request) {
  X509_NAME* name = X509_get_subject_name(certificate);
  const auto add = [name](const char* field, const std::string& value) {
    return X509_NAME_add_entry_by_txt(name, field, MBSTRING_UTF8,
                                      reinterpret_cast<const unsigned char*>(value.data()),
                                      static_cast<int>(value.size()), -1, 0) == 1;
  };
  for (const std::string& organization : request.organizations) {
    if (!add("O", organization)) return false;
  }
  return add("CN", request.common_name);
}

void set_validity(X509* certificate, std::int64_t now_unix_ms, std::int64_t days) {
  const std::time_t now = static_cast<std::time_t>(now_unix_ms / 1000);
  // The clock may also be far behind: in 1970, after a boot without a clock battery.
  ASN1_TIME_set(X509_getm_notBefore(certificate), std::min(kStartS, now - kDayS));
  ASN1_TIME_set(X509_getm_notAfter(certificate), std::max(now, kLeastNowS) + days * kDayS);
}

struct Issuer {
  X509* certificate = nullptr;  // null: self-signed
  EVP_PKEY* key = nullptr;
};

bool add_extensions(X509* certificate, X509* issuer, const CertificateRequest& request, bool is_ca) {
  bool good =
      add_extension(certificate, issuer, NID_basic_constraints,
                    is_ca ? "critical,CA:TRUE" : "critical,CA:FALSE") &&
      add_extension(certificate, issuer, NID_key_usage,
                    is_ca ? "critical,keyCertSign,cRLSign,digitalSignature" : "critical,digitalSignature") &&
      add_extension(certificate, issuer, NID_subject_key_identifier, "hash") &&
      add_extension(certificate, issuer, NID_authority_key_identifier, "keyid:always");
  if (request.server || request.client) {
    const char* usage = request.server && request.client ? "serverAuth,clientAuth"
                        : request.server                 ? "serverAuth"
                                                         : "clientAuth";
    good = good && add_extension(certificate, issuer, NID_ext_key_usage, usage);
  }
  return good;
}

Result<Certificate> make_certificate(const CertificateRequest& request, EVP_PKEY* key, const Issuer& by,
                                     std::int64_t now_unix_ms) {
  const bool is_ca = by.certificate == nullptr;
  Certificate certificate(X509_new());
  X509_set_version(certificate.get(), X509_VERSION_3);
  set_validity(certificate.get(), now_unix_ms, is_ca ? kCaDays : kLeafDays);
  X509* issuer = is_ca ? certificate.get() : by.certificate;
  COX_RETURN_IF_ERROR(add_alternative_names(certificate.get(), request));
  if (!set_serial(certificate.get()) || !set_names(certificate.get(), request) ||
      X509_set_issuer_name(certificate.get(), X509_get_subject_name(issuer)) != 1 ||
      X509_set_pubkey(certificate.get(), key) != 1 ||
      !add_extensions(certificate.get(), issuer, request, is_ca) ||
      X509_sign(certificate.get(), by.key, EVP_sha256()) == 0) {
    return openssl_failed("cannot create the certificate of " + request.common_name);
  }
  return certificate;
}

std::string names_in(X509* certificate) {
  std::string out;
  auto* names =
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr));
  std::vector<std::string> found;
  for (int i = 0; i < sk_GENERAL_NAME_num(names); ++i) {
    const GENERAL_NAME* name = sk_GENERAL_NAME_value(names, i);
    const ASN1_STRING* text = name->type == GEN_DNS     ? name->d.dNSName
                              : name->type == GEN_IPADD ? name->d.iPAddress
                                                        : nullptr;
    if (text == nullptr) continue;
    found.push_back(std::string(name->type == GEN_DNS ? "D" : "I") +
                    std::string(reinterpret_cast<const char*>(ASN1_STRING_get0_data(text)),
                                static_cast<std::size_t>(ASN1_STRING_length(text))));
  }
  GENERAL_NAMES_free(names);
  std::sort(found.begin(), found.end());
  for (const std::string& name : found) out += name + "\n";
  return out;
}

// Whether the certificate on disk can be kept: it has the same key, issuer and names, is not about to expire,
// and was not issued while the clock was ahead.
bool is_current(X509* certificate, EVP_PKEY* key, const CertificateRequest& request, X509* issuer,
                std::int64_t now_unix_ms) {
  if (certificate == nullptr || key == nullptr) return false;
  const Certificate wanted(X509_new());
  if (!set_names(wanted.get(), request) || !add_alternative_names(wanted.get(), request).ok()) return false;
  std::time_t soon = static_cast<std::time_t>(now_unix_ms / 1000 + kRenewDays * kDayS);
  std::time_t now = static_cast<std::time_t>(now_unix_ms / 1000);
  std::unique_ptr<EVP_PKEY, Freer<EVP_PKEY_free>> issuer_key(X509_get_pubkey(issuer));
  return X509_check_private_key(certificate, key) == 1 &&
         X509_cmp_time(X509_get0_notAfter(certificate), &soon) > 0 &&
         X509_cmp_time(X509_get0_notBefore(certificate), &now) < 0 &&
         X509_verify(certificate, issuer_key.get()) == 1 &&
         X509_NAME_cmp(X509_get_subject_name(certificate), X509_get_subject_name(wanted.get())) == 0 &&
         names_in(certificate) == names_in(wanted.get());
}

Result<PemPair> encode_pair(EVP_PKEY* key, X509* certificate) {
  COX_ASSIGN_OR_RETURN(const std::string key_text, key_pem(key));
  COX_ASSIGN_OR_RETURN(const std::string certificate_text, certificate_pem(certificate));
  return PemPair{certificate_text, key_text};
}

Result<void> write_pair(const KeyPair& paths, const PemPair& pair, Durability durability) {
  // The key is written first, because a certificate without its key would count as damaged and be replaced.
  COX_RETURN_IF_ERROR(write_file_atomic(paths.key_path, pair.key, 0600, durability));
  return write_file_atomic(paths.certificate_path, pair.certificate, 0644, durability);
}

Result<void> make_directory(const std::string& dir) {
  std::error_code error;
  std::filesystem::create_directories(dir, error);
  if (error) return make_error(ErrorCode::kIo, "cannot create " + dir + ": " + error.message());
  std::filesystem::permissions(dir, std::filesystem::perms::owner_all, error);
  return {};
}

struct ParsedCa {
  Certificate certificate;  // null if it is damaged
  Key key;                  // null if it is damaged
};

// OpenSSL 3.0 needs more than a millisecond to parse a CA, and a starting api-server asks for it 16 times. So
// results are reused while the files have the same content.
Result<std::shared_ptr<const ParsedCa>> read_ca(const KeyPair& paths) {
  COX_ASSIGN_OR_RETURN(const std::string certificate, read_file(paths.certificate_path));
  COX_ASSIGN_OR_RETURN(const std::string key, read_file(paths.key_path));
  const std::string text = certificate + '\0' + key;
  static std::mutex mutex;
  // The map is never destroyed, because OpenSSL may exit first.
  static auto& known = *new std::map<std::string, std::shared_ptr<const ParsedCa>>;
  const std::lock_guard lock(mutex);
  if (known.size() > kMostParsedCas) known.clear();
  std::shared_ptr<const ParsedCa>& ca = known[text];
  if (ca == nullptr)
    ca = std::make_shared<const ParsedCa>(ParsedCa{parse_certificate(certificate), parse_key(key)});
  return ca;
}

}  // namespace

Result<KeyPair> ensure_ca(const std::string& dir, std::int64_t now_unix_ms) {
  COX_RETURN_IF_ERROR(make_directory(dir));
  const KeyPair paths{dir + "/ca.crt", dir + "/ca.key"};
  const bool have_certificate = std::filesystem::exists(paths.certificate_path);
  const bool have_key = std::filesystem::exists(paths.key_path);
  if (have_certificate && have_key) {
    COX_ASSIGN_OR_RETURN(const auto ca, read_ca(paths));
    if (ca->certificate != nullptr && ca->key != nullptr &&
        X509_check_private_key(ca->certificate.get(), ca->key.get()) == 1) {
      // Syncs both files, because they may just have been copied here. If only one survived a power loss, the
      // CA would be damaged.
      COX_RETURN_IF_ERROR(sync_file(paths.key_path));
      COX_RETURN_IF_ERROR(sync_file(paths.certificate_path));
      return paths;
    }
    return make_error(ErrorCode::kCorruption,
                      "the cluster CA in " + dir +
                          " is damaged: restore ca.crt and ca.key from a backup, "
                          "or remove both to create a new CA (all clients then need new certificates)");
  }
  if (have_certificate) {
    return make_error(ErrorCode::kNotFound,
                      paths.key_path + " is missing: restore it, or remove ca.crt to create a new CA");
  }
  COX_ASSIGN_OR_RETURN(const PemPair ca, make_ca("coxswain-ca", now_unix_ms));
  COX_RETURN_IF_ERROR(write_pair(paths, ca, Durability::kSynced));
  return paths;
}

Result<PemPair> make_ca(const std::string& common_name, std::int64_t now_unix_ms) {
  const Key key(EVP_EC_gen("P-256"));
  if (key == nullptr) return openssl_failed("cannot generate a key");
  CertificateRequest request;
  request.common_name = common_name;
  COX_ASSIGN_OR_RETURN(const Certificate certificate,
                       make_certificate(request, key.get(), {nullptr, key.get()}, now_unix_ms));
  return encode_pair(key.get(), certificate.get());
}

Result<KeyPair> ensure_certificate(const std::string& dir, const std::string& name, const KeyPair& ca,
                                   const CertificateRequest& request, std::int64_t now_unix_ms) {
  COX_RETURN_IF_ERROR(make_directory(dir));
  COX_ASSIGN_OR_RETURN(const auto parsed, read_ca(ca));
  const Issuer issuer{parsed->certificate.get(), parsed->key.get()};
  if (issuer.certificate == nullptr || issuer.key == nullptr ||
      X509_check_private_key(issuer.certificate, issuer.key) != 1)
    return make_error(ErrorCode::kCorruption, "the CA " + ca.certificate_path +
                                                  " is damaged: restore ca.crt and ca.key from a backup");
  const KeyPair paths{dir + "/" + name + ".crt", dir + "/" + name + ".key"};
  Key key;
  if (auto text = read_file(paths.key_path); text.ok()) key = parse_key(*text);
  if (auto text = read_file(paths.certificate_path); text.ok()) {
    if (is_current(parse_certificate(*text).get(), key.get(), request, issuer.certificate, now_unix_ms))
      return paths;
  }
  ERR_clear_error();
  if (key == nullptr) key.reset(EVP_EC_gen("P-256"));
  if (key == nullptr) return openssl_failed("cannot generate a key");
  COX_ASSIGN_OR_RETURN(const Certificate wanted, make_certificate(request, key.get(), issuer, now_unix_ms));
  COX_ASSIGN_OR_RETURN(const PemPair pair, encode_pair(key.get(), wanted.get()));
  COX_RETURN_IF_ERROR(write_pair(paths, pair, Durability::kRemade));
  return paths;
}

std::optional<Validity> validity_of(const std::string& pem) {
  const Certificate certificate = parse_certificate(pem);
  std::tm start{}, end{};
  if (certificate == nullptr || ASN1_TIME_to_tm(X509_get0_notBefore(certificate.get()), &start) != 1 ||
      ASN1_TIME_to_tm(X509_get0_notAfter(certificate.get()), &end) != 1) {
    ERR_clear_error();
    return std::nullopt;
  }
  return Validity{std::int64_t{::timegm(&start)} * 1000, std::int64_t{::timegm(&end)} * 1000};
}

static Result<std::int64_t> certificate_time(const std::string& path, std::int64_t Validity::*field) {
  COX_ASSIGN_OR_RETURN(const std::string text, read_file(path));
  const std::optional<Validity> validity = validity_of(text);
  if (!validity) return make_error(ErrorCode::kCorruption, path + " is not a certificate");
  return *validity.*field;
}

Result<std::int64_t> certificate_start_unix_ms(const std::string& path) {
  return certificate_time(path, &Validity::start_unix_ms);
}

Result<std::int64_t> certificate_end_unix_ms(const std::string& path) {
  return certificate_time(path, &Validity::end_unix_ms);
}

}  // namespace coxswain::pki
