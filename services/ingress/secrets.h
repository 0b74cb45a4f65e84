// The TLS Secrets of Ingresses. This daemon faces the network, so it watches only the metadata of Secrets,
// and reads the keys that its Ingresses name. Other keys, such as those of CAs, never enter its memory.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "libs/client/informer.h"
#include "services/ingress/certificate.h"

namespace coxswain::ingress {

struct TlsSecret {
  static constexpr std::string_view kGroup = "";
  static constexpr std::string_view kVersion = "v1";
  static constexpr std::string_view kKind = "Secret";
  static constexpr std::string_view kPlural = "secrets";
  static constexpr bool kNamespaced = true;

  struct Metadata {
    std::string namespace_, name, resourceVersion;
  } metadata;
};
void from_json(const json::Value& value, TlsSecret& secret);

extern const client::ReflectorOptions kTlsView;

// Not thread-safe.
class Secrets {
 public:
  struct Read {
    std::string version;  // the resourceVersion of the Secret
    Result<CertificatePtr> certificate;
  };

  Secrets(client::ApiClient& client, const client::Lister<TlsSecret>& all) : client_(client), all_(all) {}

  // An unused Secret is kept this long. Otherwise a user could have hundreds of them read again and again,
  // with tiny changes of an Ingress.
  static constexpr std::int64_t kKeepUnusedMs = 5 * 60'000;

  // Forgets the Secrets that are deleted, or have not been used for kKeepUnusedMs.
  void begin_round(std::int64_t now_ms);
  bool has_unused() const { return !unused_.empty(); }  // a later round must forget them
  // `key` is NAMESPACE/NAME. While a new version cannot be read, this returns the previous one.
  Read get(const std::string& key);
  // Returns null unless get() has read this Secret in this round.
  const Read* find(const std::string& key) const;
  // Whether a namespace has had more changed Secrets than one round reads, and the next round should
  // follow without a pause.
  bool has_more() const { return has_more_ && !has_failed_; }
  // Whether a read has failed in this round. The next round should then come soon.
  bool has_failed() const { return has_failed_; }

 private:
  struct Known {
    std::string watched_version;
    Read read;
    std::int64_t used_ms = 0;
  };

  bool may_read(const std::string& ns);

  client::ApiClient& client_;
  const client::Lister<TlsSecret>& all_;
  std::map<std::string, Known> used_, unused_;  // in this round
  std::map<std::string, int> reads_;            // of this round, by namespace
  int rounds_ = 0;                              // stops counting at 2
  bool has_more_ = false;
  bool has_failed_ = false;
  bool is_unreachable_ = false;  // further reads wait for the next round, because each could take long
};

}  // namespace coxswain::ingress
