#include "libs/registry/authentication/signing_keys.h"

#include "libs/common/base/strings.h"
#include "libs/common/log/contain.h"
#include "libs/store/backup/sha256.h"

namespace coxswain::registry {
namespace {

std::string public_key_row(std::string_view id) { return std::string(kPublicKeyPrefix).append(id); }

// The id of an RSA key is a hash, and its row has "MODULUS.EXPONENT". The id of an elliptic key is x, and its
// row has y. All of these are in base64url.
std::string id_of_key(const pki::TokenKey::Numbers& numbers) {
  if (numbers.type == pki::TokenKey::Type::kElliptic) return base64url_encode(numbers.x);
  store::Sha256 hash;
  hash.add(numbers.modulus);
  return base64url_encode(hash.finish());
}

store::Op put_public_key(const SigningKeys::Private& key) {
  const pki::TokenKey::Numbers& numbers = key.key.numbers();
  return {store::Op::Type::kPut, public_key_row(key.id),
          numbers.type == pki::TokenKey::Type::kElliptic
              ? base64url_encode(numbers.y)
              : base64url_encode(numbers.modulus) + "." + base64url_encode(numbers.exponent)};
}

SigningKeys::Public parse_public_key(const store::Entry& row) {
  const auto number = [](std::string_view text) { return base64url_decode(text).value_or(""); };
  const std::string id(row.key.substr(kPublicKeyPrefix.size()));
  const std::size_t dot = row.value.find('.');
  if (dot == std::string_view::npos)
    return {id, {.type = pki::TokenKey::Type::kElliptic, .x = number(id), .y = number(row.value)}};
  return {id, {.modulus = number(row.value.substr(0, dot)), .exponent = number(row.value.substr(dot + 1))}};
}

Result<SigningKeys::Private> parse_signing_key(std::string_view pem, store::Revision revision) {
  COX_ASSIGN_OR_RETURN(const pki::TokenKey key, pki::TokenKey::from_pem(pem));
  return SigningKeys::Private{key, id_of_key(key.numbers()), revision};
}

}  // namespace

Result<store::Op> put_public_key_of(std::string_view pem) {
  COX_ASSIGN_OR_RETURN(const SigningKeys::Private key, parse_signing_key(pem, 0));
  return put_public_key(key);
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
  unstored_pem_.clear();
  return last_;
}

Result<store::Txn> SigningKeys::rows_of_new_key() {
  std::unique_lock lock(mutex_);
  std::string pem = unstored_pem_;
  lock.unlock();
  if (pem.empty()) {
    COX_ASSIGN_OR_RETURN(const pki::TokenKey::Type wanted, type());
    COX_ASSIGN_OR_RETURN(pem, pki::TokenKey::make_pem(wanted));
    const std::lock_guard again(mutex_);
    unstored_pem_ = pem;
  }
  store::Txn txn;
  COX_ASSIGN_OR_RETURN(store::Op put_public, put_public_key_of(pem));
  txn.compares.push_back({std::string(kSigningKeyRow), 0});  // another api-server may create the key first
  txn.ops = {{store::Op::Type::kPut, std::string(kSigningKeyRow), pem}, std::move(put_public)};
  return txn;
}

void SigningKeys::write(store::Txn txn) {
  store_.txn(std::move(txn),
             [is_writing = is_writing_](const Result<store::TxnResult>&) { *is_writing = false; });
}

bool SigningKeys::create() {
  if (const auto known = current(); known.ok() || known.error().code != ErrorCode::kNotFound) return false;
  if (is_writing_->exchange(true)) return true;
  constexpr std::string_view kTask = "creating the key that signs tokens";
  const auto generate = [this, kTask] {
    bool is_sent = false;
    contain(kTask, [&] {
      Result<store::Txn> txn = rows_of_new_key();
      if (!txn.ok()) return;
      write(*std::move(txn));
      is_sent = true;
    });
    if (!is_sent) *is_writing_ = false;
  };
  const std::lock_guard lock(creator_mutex_);
  if (is_stopped_ || !contain(kTask, [&] { creator_ = std::jthread(generate); })) *is_writing_ = false;
  return true;
}

void SigningKeys::stop() {
  const std::lock_guard lock(creator_mutex_);
  is_stopped_ = true;
  if (creator_.joinable()) creator_.join();
}

void SigningKeys::publish(const Private& key) {
  if (!store_.get(public_key_row(key.id)).ok() && !is_writing_->exchange(true))
    write({{}, {put_public_key(key)}});
}

bool SigningKeys::has_signed(std::string_view id, std::string_view text, std::string_view signature) {
  if (const auto known = current(); known.ok() && (*known)->id == id)
    return (*known)->key.has_signed(text, signature);
  const Result<store::EntryPtr> row = store_.get(public_key_row(id));
  if (!row.ok()) return false;
  const pki::TokenKey::Numbers numbers = parse_public_key(**row).numbers;
  const Result<pki::PublicKey> key = pki::TokenKey::public_key_of(numbers);
  return key.ok() && key->has_signed(pki::TokenKey::algorithm_of(numbers.type), text, signature);
}

Result<std::vector<SigningKeys::Public>> SigningKeys::published() const {
  COX_ASSIGN_OR_RETURN(const store::RangeResult rows,
                       store_.range({.prefix = std::string(kPublicKeyPrefix)}));
  std::vector<Public> keys;
  for (const store::EntryPtr& row : rows.entries) keys.push_back(parse_public_key(*row));
  return keys;
}

Result<pki::TokenKey::Type> SigningKeys::type() const {
  COX_ASSIGN_OR_RETURN(const std::vector<Public> keys, published());
  return keys.empty() ? pki::TokenKey::Type::kRsa : keys.front().numbers.type;
}

}  // namespace coxswain::registry
