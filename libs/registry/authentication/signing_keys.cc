#include "libs/registry/authentication/signing_keys.h"

#include "libs/common/base/strings.h"

namespace coxswain::registry {
namespace {

constexpr std::string_view kPublicKeyPrefix = "/coxswain/token-keys/";

std::string public_key_row(std::string_view id) { return std::string(kPublicKeyPrefix).append(id); }

store::Op put_public_key(const SigningKeys::Public& point) {
  return {store::Op::Type::kPut, public_key_row(point.x), point.y};
}

Result<SigningKeys::Private> parse_signing_key(std::string_view pem, store::Revision revision) {
  COX_ASSIGN_OR_RETURN(pki::TokenKey key, pki::TokenKey::from_pem(pem));
  COX_ASSIGN_OR_RETURN(const pki::TokenKey::Point point, key.public_point());
  return SigningKeys::Private{
      std::move(key), {base64url_encode(point.x), base64url_encode(point.y)}, revision};
}

}  // namespace

Result<store::Op> put_public_key_of(std::string_view pem) {
  COX_ASSIGN_OR_RETURN(const SigningKeys::Private key, parse_signing_key(pem, 0));
  return put_public_key(key.point);
}

Result<std::shared_ptr<const SigningKeys::Private>> SigningKeys::current() {
  const Result<store::EntryPtr> row = store_.get(kSigningKeyRow);
  const std::lock_guard lock(mutex_);
  if (!row.ok()) {
    // A running api-server continues to sign if it cannot decrypt the data key of a rotation.
    if (last_ != nullptr && row.error().code != ErrorCode::kNotFound) return last_;
    return row.error();
  }
  if (last_ == nullptr || last_->revision != (*row)->mod_revision) {
    COX_ASSIGN_OR_RETURN(Private key, parse_signing_key((*row)->value, (*row)->mod_revision));
    last_ = std::make_shared<const Private>(std::move(key));
  }
  return last_;
}

Result<store::Txn> SigningKeys::missing_rows() {
  store::Txn txn;
  const auto known = current();
  if (known.ok()) {
    // Earlier releases stored only the private key.
    if (!store_.get(public_key_row((*known)->point.x)).ok())
      txn.ops.push_back(put_public_key((*known)->point));
    return txn;
  }
  if (known.error().code != ErrorCode::kNotFound) return known.error();
  COX_ASSIGN_OR_RETURN(const std::string pem, pki::TokenKey::make_pem());
  COX_ASSIGN_OR_RETURN(const Private key, parse_signing_key(pem, 0));
  txn.compares.push_back({std::string(kSigningKeyRow), 0});  // another api-server may create the key first
  txn.ops = {{store::Op::Type::kPut, std::string(kSigningKeyRow), pem}, put_public_key(key.point)};
  return txn;
}

std::future<void> SigningKeys::complete() {
  const auto ended = std::make_shared<std::promise<void>>();
  std::future<void> result = ended->get_future();
  store::Txn txn = *is_writing_ ? store::Txn() : missing_rows().value_or({});
  if (txn.ops.empty() || is_writing_->exchange(true)) {
    ended->set_value();
    return result;
  }
  store_.txn(std::move(txn), [ended, is_writing = is_writing_](const Result<store::TxnResult>&) {
    *is_writing = false;
    ended->set_value();
  });
  return result;
}

bool SigningKeys::has_signed(std::string_view id, std::string_view text, std::string_view signature) {
  if (const auto known = current(); known.ok() && (*known)->point.x == id)
    return (*known)->key.has_signed(text, signature);
  const Result<store::EntryPtr> row = store_.get(public_key_row(id));
  if (!row.ok()) return false;
  const Result<pki::PublicKey> key = pki::PublicKey::elliptic("P-256", base64url_decode(id).value_or(""),
                                                              base64url_decode((*row)->value).value_or(""));
  return key.ok() && key->has_signed("ES256", text, signature);
}

Result<std::vector<SigningKeys::Public>> SigningKeys::published() const {
  COX_ASSIGN_OR_RETURN(const store::RangeResult rows,
                       store_.range({.prefix = std::string(kPublicKeyPrefix)}));
  std::vector<Public> keys;
  for (const store::EntryPtr& row : rows.entries)
    keys.push_back({std::string(row->key.substr(kPublicKeyPrefix.size())), std::string(row->value)});
  return keys;
}

}  // namespace coxswain::registry
