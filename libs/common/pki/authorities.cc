#include "libs/common/pki/authorities.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <vector>

#include "libs/common/files/whole_file.h"
#include "libs/common/pki/openssl_parts.h"
#include "libs/common/tls/context.h"

namespace coxswain::pki {
namespace {

// This name tells a cluster with separate CAs from others. The number of blocks in ca.key does not, because a
// truncated file would then silently give all roles to the serving CA.
constexpr const char* kServingCaName = "coxswain-serving-ca";

struct PackedCa {
  const char* file;
  const char* common_name;
  KeyPair Authorities::*role;
};
// In the order of ca.key. The client CA is the first, so that signing.key is the beginning of ca.key.
constexpr PackedCa kPackedCas[] = {{"client-ca", "coxswain-client-ca", &Authorities::client},
                                   {"peer-ca", "coxswain-peer-ca", &Authorities::peer},
                                   {"front-proxy-ca", "coxswain-front-proxy-ca", &Authorities::front_proxy}};

// The blocks are encoded again, so that all api-servers get the same text from copies with other line ends.
std::vector<std::string> pem_blocks(const std::string& pem) {
  const Bio in(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  std::vector<std::string> blocks;
  char *name = nullptr, *headers = nullptr;
  unsigned char* bytes = nullptr;
  for (long size = 0; PEM_read_bio(in.get(), &name, &headers, &bytes, &size) == 1;) {
    const Bio out(BIO_new(BIO_s_mem()));
    if (PEM_write_bio(out.get(), name, headers, bytes, size) > 0) blocks.push_back(text_of(out.get()));
    OPENSSL_free(name);
    OPENSSL_free(headers);
    OPENSSL_free(bytes);
  }
  ERR_clear_error();
  return blocks;
}

std::string common_name_of(const std::string& certificate_pem) {
  const Certificate certificate = parse_certificate(certificate_pem);
  ERR_clear_error();
  if (certificate == nullptr) return {};
  const std::vector<std::string> names = tls::subject_names(certificate.get(), NID_commonName);
  return names.empty() ? "" : names.front();
}

Result<void> create_authorities(const std::string& dir, std::int64_t now_unix_ms) {
  // Keys that were unpacked have been in use, and may be the only way to decrypt the Secrets.
  if (read_file(dir + "/ca.key").ok() && read_file(dir + "/client-ca.crt").ok())
    return make_error(ErrorCode::kCorruption, dir +
                                                  "/ca.crt is missing: restore it from a backup or a "
                                                  "kubeconfig, or move ca.key away to create new CAs");
  COX_ASSIGN_OR_RETURN(PemPair files, make_ca(kServingCaName, now_unix_ms));
  for (const PackedCa& packed : kPackedCas) {
    COX_ASSIGN_OR_RETURN(const PemPair ca, make_ca(packed.common_name, now_unix_ms));
    files.key += ca.certificate + ca.key;
  }
  // The certificate comes last, so that a start after a crash begins again.
  COX_RETURN_IF_ERROR(write_file_atomic(dir + "/ca.key", files.key, 0600));
  return write_file_atomic(dir + "/ca.crt", files.certificate, 0644);
}

Result<void> unpack_file(const std::string& path, const std::string& text, int mode) {
  if (read_file(path).value_or("") == text) return {};
  return write_file_atomic(path, text, mode, Durability::kRemade);
}

// A single CA may have been restored into a folder that had separate CAs. Scripts would still pass the
// unpacked files to the daemons.
void remove_unpacked_files(const std::string& dir) {
  std::error_code ignored;
  for (const PackedCa& packed : kPackedCas) {
    const std::string path = dir + "/" + packed.file;
    if (common_name_of(read_file(path + ".crt").value_or("")) != packed.common_name) continue;
    for (const std::string& file : {dir + "/signing.key", path + ".key", path + ".crt"})
      std::filesystem::remove(file, ignored);
  }
}

}  // namespace

Result<Authorities> ensure_authorities(const std::string& dir, std::int64_t now_unix_ms) {
  if (std::error_code error; !std::filesystem::exists(dir + "/ca.crt", error) && !error)
    COX_RETURN_IF_ERROR(create_authorities(dir, now_unix_ms));
  COX_ASSIGN_OR_RETURN(const KeyPair ca, ensure_ca(dir, now_unix_ms));
  Authorities out{ca, ca, ca, ca};
  COX_ASSIGN_OR_RETURN(const std::string certificate, read_file(ca.certificate_path));
  if (common_name_of(certificate) != kServingCaName) {
    remove_unpacked_files(dir);
    return out;
  }
  COX_ASSIGN_OR_RETURN(const std::string keys, read_file(ca.key_path));
  const std::vector<std::string> blocks = pem_blocks(keys);
  if (blocks.size() < 1 + 2 * std::size(kPackedCas))
    return make_error(ErrorCode::kCorruption,
                      "the cluster CA in " + dir +
                          " is damaged: ca.key lacks some of its keys. Copy the whole file from another "
                          "api-server or from a backup");
  auto block = blocks.begin() + 1;
  for (const PackedCa& packed : kPackedCas) {
    const KeyPair paths{dir + "/" + packed.file + ".crt", dir + "/" + packed.file + ".key"};
    COX_RETURN_IF_ERROR(unpack_file(paths.certificate_path, *block++, 0644));
    COX_RETURN_IF_ERROR(unpack_file(paths.key_path, *block++, 0600));
    out.*packed.role = paths;
  }
  COX_RETURN_IF_ERROR(unpack_file(dir + "/signing.key", blocks[0] + blocks[1] + blocks[2], 0600));
  return out;
}

bool is_serving_ca(const std::string& certificate_pem) {
  return common_name_of(certificate_pem) == kServingCaName && pem_blocks(certificate_pem).size() == 1;
}

Result<PemPair> client_ca_of(const PemPair& ca) {
  const std::string name = common_name_of(ca.certificate);
  if (name == kServingCaName) {
    const std::vector<std::string> blocks = pem_blocks(ca.key);
    if (blocks.size() >= 3) return PemPair{blocks[1], blocks[2]};
  } else if (std::ranges::count(kPackedCas, name, &PackedCa::common_name) == 0) {
    return ca;
  }
  return make_error(ErrorCode::kInvalidArgument,
                    name +
                        " alone cannot sign for both clients and servers: use pki/ca.crt and "
                        "pki/signing.key of an api-server");
}

}  // namespace coxswain::pki
