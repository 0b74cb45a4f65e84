// Sends several TLS records with one system call. OpenSSL writes each record of 16 KiB by itself, and each
// write can wake the reader, which costs a large answer more time than its encryption.
#pragma once

#include <openssl/types.h>

#include <cstddef>
#include <string>
#include <string_view>

namespace coxswain::http {

// While this object exists, everything that OpenSSL writes for the connection goes to a buffer, so the
// records keep their order. Destroy it only when they are sent, or when the connection ends.
class GatheredRecords {
 public:
  enum class Sent { kAll, kNotAll, kFailed };

  explicit GatheredRecords(SSL* ssl);
  ~GatheredRecords();
  GatheredRecords(const GatheredRecords&) = delete;
  GatheredRecords& operator=(const GatheredRecords&) = delete;

  bool encrypt(std::string_view bytes);  // returns false if OpenSSL fails
  Sent send();
  std::size_t plain_bytes() const { return plain_bytes_; }

 private:
  SSL* const ssl_;
  BIO* const socket_;
  bool is_gathering_ = false;
  std::string records_;
  std::size_t sent_bytes_ = 0;
  std::size_t plain_bytes_ = 0;
};

}  // namespace coxswain::http
