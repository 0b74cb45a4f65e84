#include "libs/registry/sealing/test_sealing.h"

namespace coxswain::registry::sealing {

store::Txn put_secret(const std::string& name, const std::string& text) {
  return {{}, {{Op::Type::kPut, kSecrets + name, kHead + R"("},"data":")" + text + "\"}", kHead.size()}}};
}

std::string secret_at(store::Revision revision, const std::string& text) {
  return kHead + std::to_string(revision) + R"("},"data":")" + text + "\"}";
}

bool soon(const std::function<bool()>& holds) {
  // A condition that has held is not checked again, because the keeper may already have taken its next step.
  for (int i = 0; i < 6000; ++i) {
    if (holds()) return true;
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
  return false;
}

std::string key_line(char filler) { return base64_encode(std::string(32, filler)) + "\n"; }

std::string id_of(char filler) { return parse_key_file(key_line(filler)).value().front().id; }

Borrowed::Borrowed(Store& real, BeforeRange before_range)
    : real_(real), before_range_(std::move(before_range)) {}

Result<store::EntryPtr> Borrowed::get(std::string_view key, store::Revision at) const {
  if (key == kKeyRingCopyKey && before_copy) std::exchange(before_copy, nullptr)();
  return real_.get(key, at);
}

Result<store::RangeResult> Borrowed::range(const store::RangeRequest& request) const {
  if (before_range_) before_range_(request.prefix);
  return real_.range(request);
}

std::int64_t Borrowed::count(std::string_view prefix) const { return real_.count(prefix); }

void Borrowed::txn(store::Txn txn, TxnDone done) {
  if (txn.ops.front().key.ends_with("/late")) before_late();
  real_.txn(std::move(txn), std::move(done));
}

Result<std::unique_ptr<store::Watcher>> Borrowed::watch(std::string_view prefix, store::Revision after) {
  return real_.watch(prefix, after);
}

Result<void> Borrowed::compact(store::Revision revision) { return real_.compact(revision); }

store::Revision Borrowed::revision() const { return real_.revision(); }

store::Stats Borrowed::stats() const { return real_.stats(); }

Sealing::Sealing() {
  REQUIRE(mkdtemp(dir.data()) != nullptr);
  write("ca.key", "seed\n");
}

Sealing::~Sealing() {
  sealed.reset();
  std::filesystem::remove_all(dir);
}

void Sealing::write(const std::string& file, const std::string& text) const {
  REQUIRE(write_file_atomic(dir + "/" + file, text, 0600).ok());
}

void Sealing::start(SealingOptions options, bool with_seed) {
  sealed.reset();
  auto below = std::make_unique<Borrowed>(*raw, before_range);
  borrowed = below.get();
  sealed = std::make_unique<SealedStore>(
      std::move(below), open_key_file(dir + "/keys", with_seed ? dir + "/ca.key" : ""), options);
}

store::Revision Sealing::put(const std::string& name, const std::string& text) const {
  for (;;)
    if (const store::TxnResult done = sealed->txn_wait(put_secret(name, text)).value(); done.succeeded)
      return done.revision;
}

std::string Sealing::stored(const std::string& name) const {
  return std::string(raw->get(kSecrets + name).value()->value);
}

void Sealing::put_raw(const std::string& key, const std::string& value) const {
  REQUIRE(raw->txn_wait({{}, {{Op::Type::kPut, key, value}}}).ok());
}

bool Sealing::reads(const std::string& name, const std::string& text) const {
  const Result<store::EntryPtr> entry = sealed->get(kSecrets + name);
  return entry.ok() && (*entry)->value == secret_at((*entry)->mod_revision, text);
}

KeyRing Sealing::ring() const { return parse_key_ring(raw->get(kKeyRingKey).value()->value).value(); }

void Sealing::rotate() const {
  REQUIRE(sealed->keeper().rotate({}).ok());
  REQUIRE(soon([this] { return ring().keys.rbegin()[1].unused_since != 0; }));
}

void Sealing::add_server(const std::string& address, const std::optional<std::vector<std::string>>& masters,
                         bool check_fails, const std::string& in_use) const {
  const std::string lease = std::string(registry::kServerLeasePrefix) + address;
  put_raw(lease, "{}");
  if (masters)
    put_raw(std::string(kReportPrefix) + address,
            encode_report(raw->get(lease).value()->create_revision, *masters, in_use, check_fails));
}

grpc::TestServer::Answer KmsPlugin::answer(const std::string& path, const std::string& message) const {
  if (is_down) return {14, "sealed vault"};
  std::map<std::uint64_t, std::string> in;
  for (grpc::FieldReader reader(message); reader.next();) in[reader.field()] = reader.bytes();
  const std::string reversed(in[1].rbegin(), in[1].rend()), id = std::to_string(version);
  const std::string annotation = "annotation " + std::to_string(material) + " ";
  std::vector<std::string> fields = {"v2", "ok", id};
  if (path == "/v2.KeyManagementService/Encrypt") fields = {reversed, id, annotation + id};
  if (path == "/v2.KeyManagementService/Decrypt")
    fields = {in[4] == annotation + in[3] && !has_wrong_key && std::stoi(in[3]) >= oldest ? reversed : in[1]};
  std::string out;
  for (std::uint32_t i = 0; i < fields.size(); ++i) grpc::put_field(&out, i + 1, fields[i]);
  return {0, out};
}

void KmsPlugin::restart(Sealing& s, bool decrypt_only, const SealingOptions& sealing) const {
  s.sealed.reset();
  // Rewrites the entry to drop its cached plain text, as a real restart would.
  if (s.raw->get(kSecrets + "a/b").ok()) s.put_raw(kSecrets + "a/b", s.stored("a/b"));
  const KmsOptions options{{.address = "127.0.0.1", .port = server.port(), .timeout_ms = 20'000},
                           decrypt_only};
  s.sealed = std::make_unique<SealedStore>(
      std::make_unique<Borrowed>(*s.raw),
      open_kms(options, open_key_file(s.dir + "/keys", s.dir + "/ca.key"), *s.raw), sealing);
}

}  // namespace coxswain::registry::sealing
