#include "libs/registry/authentication/account_tokens.h"

#include <algorithm>
#include <limits>

#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "libs/common/threads/brief_mutex.h"
#include "libs/registry/authentication/account_user.h"
#include "libs/registry/authentication/signing_keys.h"
#include "libs/registry/documents/selectable.h"
#include "libs/store/change_flags.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMostTokenBytes = 8 * 1024;
constexpr std::size_t kMostVerified = 4096;
constexpr const char* kPrivateClaim = "kubernetes.io";

std::string part(const json::Value& value) { return base64url_encode(json::write(value)); }

json::Value named(const std::string& name, const std::string& uid) {
  return json::Value::object({{"name", name}, {"uid", uid}});
}

json::Value to_json(const TokenClaims& claims, const std::string& issuer) {
  json::Value about = json::Value::object(
      {{"namespace", claims.ns}, {"serviceaccount", named(claims.account, claims.account_uid)}});
  if (!claims.pod.empty()) about.set("pod", named(claims.pod, claims.pod_uid));
  if (!claims.node.empty()) about.set("node", named(claims.node, claims.node_uid));
  if (!claims.secret.empty()) about.set("secret", named(claims.secret, claims.secret_uid));
  if (claims.stale_after_s != 0) about.set("warnafter", static_cast<long long>(claims.stale_after_s));
  const auto issued = static_cast<long long>(claims.issued_s);
  return json::Value::object({{"aud", json::list_of_strings(claims.audiences)},
                              {"exp", static_cast<long long>(claims.expires_s)},
                              {"iat", issued},
                              {"iss", issuer},
                              {"jti", claims.id},
                              {kPrivateClaim, std::move(about)},
                              {"nbf", issued},
                              {"sub", account_user_name(claims.ns, claims.account)}});
}

std::optional<TokenClaims> parse_claims(std::string_view text, const std::vector<std::string>& issuers) {
  const std::optional<std::string> decoded = base64url_decode(text);
  if (!decoded) return std::nullopt;
  const Result<json::Value> value = json::parse(*decoded);
  if (!value.ok() || std::ranges::count(issuers, value->get_string("iss")) == 0) return std::nullopt;
  TokenClaims out;
  out.ns = value->get_string_path({kPrivateClaim, "namespace"});
  out.account = value->get_string_path({kPrivateClaim, "serviceaccount", "name"});
  out.account_uid = value->get_string_path({kPrivateClaim, "serviceaccount", "uid"});
  out.pod = value->get_string_path({kPrivateClaim, "pod", "name"});
  out.pod_uid = value->get_string_path({kPrivateClaim, "pod", "uid"});
  out.node = value->get_string_path({kPrivateClaim, "node", "name"});
  out.node_uid = value->get_string_path({kPrivateClaim, "node", "uid"});
  out.secret = value->get_string_path({kPrivateClaim, "secret", "name"});
  out.secret_uid = value->get_string_path({kPrivateClaim, "secret", "uid"});
  out.id = value->get_string("jti");
  out.audiences = json::strings_in(json::list_at(*value, "aud"));
  out.issued_s = value->get_int("iat");
  out.expires_s = value->get_int("exp");
  if (const json::Value* about = json::object_at(*value, kPrivateClaim))
    out.stale_after_s = about->get_int("warnafter");
  return out;
}

std::shared_ptr<const UserDetails> details_of(const TokenClaims& claims) {
  auto details = std::make_shared<UserDetails>();
  details->uid = claims.account_uid;
  details->stale_after_s = claims.stale_after_s;
  details->extra.reserve(5);
  const auto add = [&](const std::string& key, const std::string& value) {
    if (!value.empty()) details->extra.emplace_back("authentication.kubernetes.io/" + key, value);
  };
  add("credential-id", claims.id.empty() ? "" : "JTI=" + claims.id);
  add("node-name", claims.node);
  add("node-uid", claims.node_uid);
  add("pod-name", claims.pod);
  add("pod-uid", claims.pod_uid);
  return details;
}

std::string key_id_in(std::string_view head) {
  const Result<json::Value> value = json::parse(base64url_decode(head).value_or(""));
  return value.ok() ? value->get_string("kid") : "";
}

Error no_signing_key_yet() {
  return make_error(ErrorCode::kUnavailable,
                    "the key that signs tokens is not stored yet: try again, and run `coxctl store keys "
                    "status` if this lasts");
}

Result<std::shared_ptr<const SigningKeys::Private>> signing_key_of(SigningKeys& keys) {
  auto key = keys.current();
  if (key.ok()) return key;
  if (key.error().code == ErrorCode::kNotFound) return no_signing_key_yet();
  return make_error(ErrorCode::kUnavailable,
                    "the key that signs tokens cannot be read: " + key.error().message);
}

// Returns the time until which a stored object keeps the tokens for this uid valid. A finalizer keeps a
// deleted pod or ServiceAccount, but must not keep its tokens valid.
std::int64_t end_of_tokens_ms(std::string_view stored, std::string_view wanted_uid) {
  constexpr std::int64_t kLeewayMs = 60'000;  // as in Kubernetes
  constexpr std::int64_t kNever = std::numeric_limits<std::int64_t>::max();
  // encode() writes deletionTimestamp right after the uid, so the check costs the same however large the
  // object is.
  constexpr std::string_view kMember = R"(","deletionTimestamp":")";
  const std::string_view uid = uid_text(stored);
  if (uid.empty() || uid != wanted_uid) return 0;
  std::string_view rest = stored.substr(static_cast<std::size_t>(uid.data() - stored.data()) + uid.size());
  if (!rest.starts_with(kMember)) return kNever;
  rest.remove_prefix(kMember.size());
  std::int64_t deleted_ms = 0;
  return parse_rfc3339(std::string(rest.substr(0, rest.find('"'))), &deleted_ms) ? deleted_ms + kLeewayMs
                                                                                 : kNever;
}

// The result of reading a token's ServiceAccount and bound object.
struct TokenValidity {
  bool holds(std::int64_t now_ms) const {
    return now_ms < until_ms && account != nullptr && bound != nullptr && !*account && !*bound;
  }

  std::int64_t until_ms = 0;
  store::ChangeFlag account, bound;  // they are the same if the token is not bound to an object
};

TokenValidity read_validity(store::Store& store, const TokenClaims& claims) {
  TokenValidity out{.until_ms = claims.expires_s * 1000};
  const auto read = [&](const std::string& path, const std::string& uid) {
    const std::string key = "/registry/core/" + path;
    store::ChangeFlag flag = store::change_flag_of(store, key);
    const Result<store::EntryPtr> entry = store.get(key);
    out.until_ms = std::min(out.until_ms, entry.ok() ? end_of_tokens_ms((*entry)->value, uid) : 0);
    return flag;
  };
  out.account = out.bound = read("serviceaccounts/" + claims.ns + "/" + claims.account, claims.account_uid);
  if (!claims.pod.empty())
    out.bound = read("pods/" + claims.ns + "/" + claims.pod, claims.pod_uid);
  else if (!claims.secret.empty())
    out.bound = read("secrets/" + claims.ns + "/" + claims.secret, claims.secret_uid);
  else if (!claims.node.empty())
    out.bound = read("nodes/" + claims.node, claims.node_uid);
  return out;
}

// A token's user, in few blocks of memory. Building the groups is faster than loading a stored copy of them.
struct TokenIdentity {
  TokenIdentity() = default;
  explicit TokenIdentity(const TokenClaims& claims)
      : name(account_user_name(claims.ns, claims.account)),
        ns_bytes(claims.ns.size()),
        details(details_of(claims)) {}

  UserInfo user() const {
    UserInfo out{name, account_groups(std::string_view(name).substr(kAccountUserPrefix.size(), ns_bytes)),
                 details};
    out.groups.emplace_back(std::string_view("system:authenticated"));
    return out;
  }

  std::string name;
  std::size_t ns_bytes = 0;
  std::shared_ptr<const UserDetails> details;
};

bool has_audience(const TokenClaims& claims, std::string_view audience) {
  return std::ranges::count(claims.audiences, audience) > 0;
}

bool has_any_audience(const TokenClaims& claims, const std::vector<std::string>& audiences) {
  return std::ranges::find_first_of(claims.audiences, audiences) != claims.audiences.end();
}

struct VerifiedToken {
  bool is_for(std::optional<std::string_view> audience) const {
    return audience ? has_audience(*claims, *audience) : is_for_api;
  }

  // With many pods, these blocks are rarely in the processor's cache. This loads them all at the same time.
  [[gnu::always_inline]] void prefetch() const {
    __builtin_prefetch(validity.account.get());
    __builtin_prefetch(validity.bound.get());
    __builtin_prefetch(identity.name.data());
    __builtin_prefetch(identity.details.get());
  }

  std::string token;
  std::shared_ptr<const TokenClaims> claims;
  bool is_for_api = false;
  TokenIdentity identity;  // set together with `validity`
  TokenValidity validity;
};

// A hash table whose slots point to a token's text and to its other data, so that both are loaded at the same
// time. With a TextMap, a lookup waits for memory four times in a row.
class VerifiedTokens {
 public:
  bool is_full() const { return size_ >= kMostVerified; }

  VerifiedToken* find(std::string_view token) {
    if (slots_.empty()) return nullptr;
    const Slot& slot = slot_of(hash_of(token));
    if (slot.verified == nullptr) return nullptr;
    __builtin_prefetch(&slot.verified->identity);
    __builtin_prefetch(&slot.verified->validity.bound);
    for (std::size_t at = 0; at < slot.text.size(); at += 64) __builtin_prefetch(&slot.text[at]);
    slot.verified->prefetch();
    return slot.text == token ? slot.verified.get() : nullptr;
  }

  // The table must not be full.
  void add(std::unique_ptr<VerifiedToken> verified) {
    slots_.resize(kSlots);
    const std::size_t hash = hash_of(verified->token);
    slot_of(hash) = {hash, verified->token, std::move(verified)};
    ++size_;
  }

 private:
  static constexpr std::size_t kSlots = 2 * kMostVerified;
  struct Slot {
    std::size_t hash = 0;
    std::string_view text;  // of `verified`
    std::unique_ptr<VerifiedToken> verified;
  };

  // Hashing a whole token would take longer than the rest of a lookup. No client can choose a signature.
  static std::size_t hash_of(std::string_view token) {
    return hash_text(token.substr(token.size() - std::min<std::size_t>(token.size(), 15)));
  }
  Slot& slot_of(std::size_t hash) {
    std::size_t at = hash % kSlots;
    while (slots_[at].verified != nullptr && slots_[at].hash != hash) at = (at + 1) % kSlots;
    return slots_[at];
  }

  std::vector<Slot> slots_;
  std::size_t size_ = 0;
};

json::Value web_key(const SigningKeys::Public& key) {
  const pki::TokenKey::Numbers& numbers = key.numbers;
  const char* algorithm = pki::TokenKey::algorithm_of(numbers.type);
  if (numbers.type == pki::TokenKey::Type::kRsa)
    return json::Value::object({{"use", "sig"},
                                {"kty", "RSA"},
                                {"kid", key.id},
                                {"alg", algorithm},
                                {"n", base64url_encode(numbers.modulus)},
                                {"e", base64url_encode(numbers.exponent)}});
  return json::Value::object({{"use", "sig"},
                              {"kty", "EC"},
                              {"kid", key.id},
                              {"crv", "P-256"},
                              {"alg", algorithm},
                              {"x", base64url_encode(numbers.x)},
                              {"y", base64url_encode(numbers.y)}});
}

}  // namespace

struct AccountTokens::State {
  State(store::Store& store_in, std::vector<std::string> issuers_in)
      : store(store_in), issuers(std::move(issuers_in)), keys(store_in) {}

  store::Store& store;
  const std::vector<std::string> issuers;
  SigningKeys keys;
  BriefMutex mutex;
  VerifiedTokens verified;  // guarded by mutex
};

AccountTokens::AccountTokens(store::Store& store, std::vector<std::string> issuers)
    : state_(std::make_unique<State>(
          store, issuers.empty() ? std::vector<std::string>{kDefaultTokenIssuer} : std::move(issuers))) {}
AccountTokens::~AccountTokens() = default;

const std::vector<std::string>& AccountTokens::issuers() const { return state_->issuers; }

bool AccountTokens::is_api_audience(std::string_view audience) const {
  return std::ranges::count(issuers(), audience) > 0;
}

Result<void> AccountTokens::load() {
  const auto key = state_->keys.current();
  if (!key.ok() && key.error().code != ErrorCode::kNotFound) return key.error();
  if (key.ok()) state_->keys.publish(**key);
  return {};
}

bool AccountTokens::complete_key() { return load().ok() && state_->keys.create(); }

bool AccountTokens::is_writing_key() const { return state_->keys.is_writing(); }

void AccountTokens::stop() { state_->keys.stop(); }

Result<std::string> AccountTokens::issue(const TokenClaims& claims) const {
  COX_ASSIGN_OR_RETURN(const auto known, signing_key_of(state_->keys));
  const json::Value head = json::Value::object(
      {{"alg", pki::TokenKey::algorithm_of(known->key.numbers().type)}, {"kid", known->id}});
  const std::string text = part(head) + "." + part(to_json(claims, issuers().front()));
  COX_ASSIGN_OR_RETURN(const std::string signature, known->key.sign(text));
  return text + "." + base64url_encode(signature);
}

std::shared_ptr<const TokenClaims> AccountTokens::verify(std::string_view token, std::int64_t now_s) {
  if (token.size() > kMostTokenBytes) return nullptr;
  {
    const std::lock_guard lock(state_->mutex);
    if (VerifiedToken* found = state_->verified.find(token))
      return now_s < found->claims->expires_s ? found->claims : nullptr;
  }
  // The cheap checks come first, because clients without any permissions can send tokens, too.
  const std::size_t end = token.rfind('.'), middle = token.find('.');
  if (middle == end) return nullptr;
  std::optional<TokenClaims> parsed = parse_claims(token.substr(middle + 1, end - middle - 1), issuers());
  const std::optional<std::string> signature = base64url_decode(token.substr(end + 1));
  if (!parsed || !signature || parsed->expires_s <= now_s ||
      !state_->keys.has_signed(key_id_in(token.substr(0, middle)), token.substr(0, end), *signature))
    return nullptr;
  const auto claims = std::make_shared<const TokenClaims>(*std::move(parsed));
  VerifiedTokens dropped;  // freed without the lock
  const std::lock_guard lock(state_->mutex);
  if (state_->verified.is_full()) std::swap(state_->verified, dropped);
  state_->verified.add(std::make_unique<VerifiedToken>(
      VerifiedToken{std::string(token), claims, has_any_audience(*claims, issuers())}));
  return claims;
}

std::optional<UserInfo> AccountTokens::user_of(std::string_view token,
                                               std::optional<std::string_view> audience,
                                               std::int64_t now_ms) {
  {
    const std::lock_guard lock(state_->mutex);
    const VerifiedToken* found = state_->verified.find(token);
    if (found != nullptr && found->validity.holds(now_ms) && found->is_for(audience))
      return found->identity.user();
  }
  const std::shared_ptr<const TokenClaims> claims = verify(token, now_ms / 1000);
  if (claims == nullptr ||
      !(audience ? has_audience(*claims, *audience) : has_any_audience(*claims, issuers())))
    return std::nullopt;
  TokenValidity validity = read_validity(state_->store, *claims);
  if (now_ms >= validity.until_ms) return std::nullopt;
  TokenIdentity identity(*claims);
  UserInfo user = identity.user();
  const std::lock_guard lock(state_->mutex);
  if (VerifiedToken* found = state_->verified.find(token)) {
    found->identity = std::move(identity);
    found->validity = std::move(validity);
  }
  return user;
}

bool AccountTokens::remembers(std::string_view token) const {
  const std::lock_guard lock(state_->mutex);
  return state_->verified.find(token) != nullptr;
}

Result<json::Value> AccountTokens::public_keys() const {
  COX_ASSIGN_OR_RETURN(const std::vector<SigningKeys::Public> keys, state_->keys.published());
  if (keys.empty()) return no_signing_key_yet();
  json::Value list = json::Value::array();
  for (const SigningKeys::Public& key : keys) list.push_back(web_key(key));
  return json::Value::object({{"keys", std::move(list)}});
}

Result<json::Value> AccountTokens::discovery() const {
  const std::string& issuer = issuers().front();
  if (!issuer.starts_with("https://") || issuer.find_first_of("?#") != std::string::npos)
    return make_error(ErrorCode::kNotFound, "OpenID Connect needs an issuer that is an https URL");
  COX_ASSIGN_OR_RETURN(const pki::TokenKey::Type type, state_->keys.type());
  const char* algorithm = pki::TokenKey::algorithm_of(type);
  return json::Value::object({{"issuer", issuer},
                              {"jwks_uri", issuer + (issuer.ends_with('/') ? "" : "/") + "openid/v1/jwks"},
                              {"response_types_supported", json::Value::array({"id_token"})},
                              {"subject_types_supported", json::Value::array({"public"})},
                              {"id_token_signing_alg_values_supported", json::Value::array({algorithm})}});
}

}  // namespace coxswain::registry
