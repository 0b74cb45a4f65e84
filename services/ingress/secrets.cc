#include "services/ingress/secrets.h"

#include <algorithm>
#include <utility>

#include "libs/api/rules/ingress_events.h"
#include "libs/common/base/strings.h"
#include "libs/common/log/log.h"
#include "libs/common/log/throttle.h"

namespace coxswain::ingress {
namespace {

// The api-server lets this daemon read Secrets only with this selector.
constexpr const char* kOnlyTls = "type=kubernetes.io/tls";

Secrets::Read missing() { return {"", make_error(ErrorCode::kNotFound, api::kSecretIsMissing)}; }

Result<CertificatePtr> certificate_in(const json::Value& secret) {
  constexpr std::size_t kMostBytes = 64 * 1024;
  const std::string chain = secret.get_string_path({"data", "tls.crt"}),
                    key = secret.get_string_path({"data", "tls.key"});
  if (chain.size() + key.size() > kMostBytes)
    return make_error(ErrorCode::kInvalidArgument,
                      "is too large: leave out the certificates that clients do not need");
  return read_certificate(base64_decode(chain).value_or(""), base64_decode(key).value_or(""));
}

api::ApiResult<Secrets::Read> fetch(client::ApiClient& client, const TlsSecret::Metadata& wanted) {
  const client::ListOptions options{.field_selector = "metadata.name=" + wanted.name + "," + kOnlyTls};
  COX_ASSIGN_OR_RETURN(const client::ListPage page,
                       client.list_page(client::resource_of<TlsSecret>(), wanted.namespace_, options));
  if (page.items.empty()) return missing();
  const json::Value& secret = page.items.front();
  return Secrets::Read{secret.get_string_path({"metadata", "resourceVersion"}), certificate_in(secret)};
}

}  // namespace

const client::ReflectorOptions kTlsView{.field_selector = kOnlyTls, .metadata_only = true};

void from_json(const json::Value& value, TlsSecret& secret) {
  secret.metadata = {value.get_string_path({"metadata", "namespace"}),
                     value.get_string_path({"metadata", "name"}),
                     value.get_string_path({"metadata", "resourceVersion"})};
}

void Secrets::begin_round(std::int64_t now_ms) {
  for (auto& [key, known] : used_) known.used_ms = now_ms;
  unused_.merge(used_);
  std::erase_if(unused_, [&](const auto& one) {
    return now_ms - one.second.used_ms >= kKeepUnusedMs || !all_.get(one.first);
  });
  reads_.clear();
  rounds_ = std::min(rounds_ + 1, 2);
  has_more_ = has_failed_ = is_unreachable_ = false;
}

// Endpoints wait for the round. The first round reads more, so that hosts seldom lack their certificates
// after a start.
bool Secrets::may_read(const std::string& ns) {
  const int most = rounds_ == 1 ? 500 : 50;
  if (is_unreachable_) return false;
  if (++reads_[ns] <= most) return true;
  has_more_ = true;
  return false;
}

Secrets::Read Secrets::get(const std::string& key) {
  const auto secret = all_.get(key);
  if (!secret) return missing();
  used_.insert(unused_.extract(key));
  auto known = used_.find(key);
  const std::string& version = secret->metadata.resourceVersion;
  if ((known == used_.end() || known->second.watched_version != version) &&
      may_read(secret->metadata.namespace_)) {
    api::ApiResult<Read> read = fetch(client_, secret->metadata);
    has_failed_ |= !read.ok();
    is_unreachable_ = !read.ok() && client::is_connection_error(read.error());
    static LogThrottle throttle(60'000);
    if (read.ok())
      known = used_.insert_or_assign(key, Known{version, *std::move(read)}).first;
    else if (throttle.due())
      log_warning("cannot read a Secret; trying again", {{"secret", key}, {"error", read.error().message}});
  }
  if (known != used_.end()) return known->second.read;
  return {"", make_error(ErrorCode::kUnavailable,
                         "has not been read yet: if this lasts, see the log of coxswain-ingress")};
}

const Secrets::Read* Secrets::find(const std::string& key) const {
  const auto known = used_.find(key);
  return known == used_.end() ? nullptr : &known->second.read;
}

}  // namespace coxswain::ingress
