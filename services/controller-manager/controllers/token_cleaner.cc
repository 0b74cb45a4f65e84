// Deletes bootstrap tokens, with which new nodes join the cluster, when they expire.
#include "libs/common/base/strings.h"
#include "libs/common/log/log.h"
#include "libs/controllers/builder.h"
#include "libs/controllers/deletion.h"
#include "libs/controllers/meta_view.h"
#include "services/controller-manager/context.h"

namespace coxswain::controllers {
namespace {

const client::ReflectorOptions kTokens{
    .ns = "kube-system", .field_selector = "type=bootstrap.kubernetes.io/token", .is_optional = true};

// A view of a bootstrap token's Secret, without the token itself.
struct BootstrapToken {
  static constexpr std::string_view kGroup = "";
  static constexpr std::string_view kVersion = "v1";
  static constexpr std::string_view kKind = "Secret";
  static constexpr std::string_view kPlural = "secrets";
  static constexpr bool kNamespaced = true;

  MetaView metadata;
  std::string expiration;  // RFC 3339; empty: never
};

void from_json(const json::Value& value, BootstrapToken& token) {
  read_metadata(value, token.metadata);
  token.expiration = base64_decode(value.get_string_path({"data", "expiration"})).value_or("");
}

class TokenCleaner {
 public:
  explicit TokenCleaner(Context& context)
      : context_(context), tokens_(context.informers.get<BootstrapToken>(kTokens).lister()) {}

  ReconcileResult reconcile(const std::string& key) {
    const auto token = tokens_.get(key);
    if (!token || token->expiration.empty()) return Requeue::none();
    // As in Kubernetes, a token with an unreadable time counts as expired.
    std::int64_t expires_ms = 0;
    const std::int64_t now_ms = context_.clock.unix_ms();
    if (parse_rfc3339(token->expiration, &expires_ms) && expires_ms > now_ms) {
      return Requeue::after(expires_ms - now_ms);
    }
    // A token that was just extended has a new resourceVersion, so it is not deleted.
    const auto removed = remove_if_unchanged(context_.client, *token);
    if (!removed.ok()) return ignore_not_found(removed.error());
    log_info("expired bootstrap token deleted", {{"secret", key}});
    return Requeue::none();
  }

 private:
  Context& context_;
  const client::Lister<BootstrapToken>& tokens_;
};

}  // namespace

std::unique_ptr<Loop> make_token_cleaner(Context& context) {
  return build_controller<TokenCleaner>(context, {.name = "token-cleaner"})
      .reconciles<BootstrapToken>(kTokens)
      .loop();
}

}  // namespace coxswain::controllers
