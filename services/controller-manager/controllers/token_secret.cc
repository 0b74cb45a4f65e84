// Fills Secrets of the type kubernetes.io/service-account-token with a token that is valid as long as the
// Secret exists.
#include "libs/api/meta/names.h"
#include "libs/common/base/strings.h"
#include "libs/controllers/builder.h"
#include "libs/controllers/deletion.h"
#include "libs/controllers/meta_view.h"
#include "services/controller-manager/context.h"

namespace coxswain::controllers {
namespace {

const client::ReflectorOptions kTokenSecrets{.field_selector = "type=kubernetes.io/service-account-token",
                                             .is_optional = true};
constexpr const char* kAccountUid = "kubernetes.io/service-account.uid";
constexpr std::int64_t kLongestTokenSeconds = std::int64_t{1} << 32;

struct AccountName {
  static constexpr std::string_view kGroup = "", kVersion = "v1", kKind = "ServiceAccount",
                                    kPlural = "serviceaccounts";
  static constexpr bool kNamespaced = true;
  MetaView metadata;
};

void from_json(const json::Value& value, AccountName& account) {
  read_metadata(value, account.metadata);
  account.metadata.labels.clear();
}

std::string account_if_new_or_gone(const client::Change<AccountName>& change) {
  const bool is_same = change.old_object && change.old_object->metadata.uid == change.object->metadata.uid;
  return is_same ? "" : client::key_of(*change.object);
}

// A view without the token itself.
struct TokenSecret {
  static constexpr std::string_view kGroup = "", kVersion = "v1", kKind = "Secret", kPlural = "secrets";
  static constexpr bool kNamespaced = true;
  MetaView metadata;
  std::string account, account_uid;
  bool needs_token = false;
};

void from_json(const json::Value& value, TokenSecret& secret) {
  read_metadata(value, secret.metadata);
  secret.account = value.get_string_path({"metadata", "annotations", "kubernetes.io/service-account.name"});
  if (!api::check_dns1123_subdomain(secret.account).empty())
    // An invalid name is dropped, because it would become part of a URL.
    secret.account.clear();
  secret.account_uid = value.get_string_path({"metadata", "annotations", kAccountUid});
  secret.needs_token = value.get_string_path({"data", "token"}).empty() && !value.get_bool("immutable");
}

std::vector<std::string> account_of_secret(const TokenSecret& secret) {
  return {client::object_key(secret.metadata.namespace_, secret.account)};
}

class TokenSecrets {
 public:
  explicit TokenSecrets(Context& context)
      : context_(context),
        secrets_(context.informers.get<TokenSecret>(kTokenSecrets).lister()),
        accounts_(context.informers.get<AccountName>().lister()) {}

  ReconcileResult reconcile(const std::string& key) {
    const auto secret = secrets_.get(key);
    if (!secret || secret->account.empty() || secret->metadata.deleting) return Requeue::none();
    // Otherwise one small change of a large account would make each of its Secrets read it again.
    const auto cached = accounts_.get(secret->metadata.namespace_, secret->account);
    if (!secret->needs_token &&
        (secret->account_uid.empty() || (cached && cached->metadata.uid == secret->account_uid)))
      return Requeue::none();
    // Reads from the api-server, because a stale informer cache must not cause the Secret to be deleted.
    const auto account = context_.client.get_json(client::resource_of<AccountName>(),
                                                  secret->metadata.namespace_, secret->account);
    if (!account.ok() && !client::is_not_found(account.error())) return account.error();
    const std::string uid = account.ok() ? account->get_string_path({"metadata", "uid"}) : "";
    if (!secret->account_uid.empty() && secret->account_uid != uid) {
      const auto removed = remove_if_unchanged(context_.client, *secret);
      return removed.ok() ? Requeue::none() : ignore_not_found(removed.error());
    }
    return account.ok() && secret->needs_token ? fill(*secret, uid) : Requeue::none();
  }

  std::vector<std::string> secrets_of(const std::string& account) const {
    std::vector<std::string> keys;
    for (const auto& secret : secrets_.by_index(account_of_secret, account))
      keys.push_back(client::key_of(*secret));
    return keys;
  }

 private:
  ReconcileResult fill(const TokenSecret& secret, const std::string& account_uid) {
    const MetaView& meta = secret.metadata;
    json::Value request, patch;
    request["metadata"].set("uid", account_uid);
    request["spec"].set("expirationSeconds", kLongestTokenSeconds);
    request["spec"].set(
        "boundObjectRef",
        json::Value::object(
            {{"apiVersion", "v1"}, {"kind", "Secret"}, {"name", meta.name}, {"uid", meta.uid}}));
    const auto made = context_.client.create_json(client::resource_of<AccountName>(), meta.namespace_,
                                                  request, secret.account, "token");
    if (!made.ok()) return ignore_not_found(made.error());
    patch["metadata"].set("resourceVersion", meta.resourceVersion);
    patch["metadata"]["annotations"].set(kAccountUid, account_uid);
    patch.set("data",
              json::Value::object({{"token", base64_encode(made->get_string_path({"status", "token"}))},
                                   {"ca.crt", base64_encode(context_.settings.root_ca_pem)},
                                   {"namespace", base64_encode(meta.namespace_)}}));
    const auto patched = context_.client.patch_json(client::resource_of<TokenSecret>(), meta.namespace_,
                                                    meta.name, client::PatchType::kMerge, patch);
    return patched.ok() ? Requeue::none() : ignore_not_found(patched.error());
  }

  Context& context_;
  const client::Lister<TokenSecret>& secrets_;
  const client::Lister<AccountName>& accounts_;
};

}  // namespace

std::unique_ptr<Loop> make_token_secret(Context& context) {
  return build_controller<TokenSecrets>(context, {.name = "serviceaccount-token"})
      .reconciles<TokenSecret>(kTokenSecrets)
      .watches_for_many<AccountName>(account_if_new_or_gone, &TokenSecrets::secrets_of)
      .loop();
}

}  // namespace coxswain::controllers
