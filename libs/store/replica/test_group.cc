#include "libs/store/replica/test_group.h"

#include <arpa/inet.h>
#include <sys/socket.h>

#include "libs/common/pki/pki.h"
#include "libs/store/backup/force_alone.h"

namespace coxswain::store::testing {

GroupStoreOptions Cluster::options(std::uint64_t id, std::vector<std::uint64_t> others) {
  GroupStoreOptions out;
  out.local.dir = temp_.path() + "/" + std::to_string(id);
  out.member_id = id;
  others.push_back(id);
  for (const std::uint64_t other : others) out.members.push_back({other, address(other)});
  out.listen_address = "127.0.0.1";
  out.client_url = "https://127.0.0.1:" + std::to_string(6442 + id);
  const std::int64_t now_ms = system_clock().unix_ms();
  const pki::KeyPair ca = pki::ensure_ca(temp_.path(), now_ms).value();
  pki::CertificateRequest request;
  request.common_name = member_name(id);
  request.organizations = {kMembersOrganization};
  request.server = request.client = true;
  const std::string name = "member-" + std::to_string(id);
  const pki::KeyPair pair = pki::ensure_certificate(temp_.path(), name, ca, request, now_ms).value();
  out.ca_path = ca.certificate_path;
  out.certificate_path = pair.certificate_path;
  out.key_path = pair.key_path;
  out.election_timeout_ms = 300;
  out.on_removed = [this](const std::string& why) {
    const std::lock_guard lock(mutex_);
    told_ += "removed: " + why + "\n";
  };
  out.local.on_event = [this](const std::string& text) {
    const std::lock_guard lock(mutex_);
    told_ += text + "\n";
  };
  return out;
}

void Cluster::open(std::uint64_t id, GroupStoreOptions with, milliseconds founding_timeout) {
  with.founding_timeout_ms = founding_timeout.count();
  auto store = open_group_store(std::move(with));
  if (!store.ok()) FAIL(store.error().message);
  stores_[id] = *std::move(store);
}

GroupStoreOptions Cluster::of_three(std::uint64_t id) {
  std::vector<std::uint64_t> others = {1, 2, 3};
  std::erase(others, id);
  return options(id, std::move(others));
}

void Cluster::open_three() {
  for (std::uint64_t id = 1; id <= 3; ++id) open(id, of_three(id));
  // A member without a log would not vote after a test has stopped another one.
  for (std::uint64_t id = 1; id <= 3; ++id)
    REQUIRE(eventually([&] { return admin(id).status().last_index > 0; }));
}

void Cluster::open_without(std::uint64_t absent) {
  for (std::uint64_t id = 1; id <= 3; ++id)
    if (id != absent) open(id, of_three(id), milliseconds(1));
}

std::map<std::uint64_t, GroupStoreOptions> Cluster::grow_to_three() {
  std::map<std::uint64_t, GroupStoreOptions> flags;
  flags[1] = options(1, {});
  open(1, flags[1]);
  for (std::uint64_t next = 2; next <= 3; ++next) {
    REQUIRE(add(1, next).ok());
    flags[next] = options(next, next == 2 ? std::vector<std::uint64_t>{1} : std::vector<std::uint64_t>{1, 2});
    flags[next].join = true;
    flags[next].cluster_id = admin(1).status().cluster_id;
    open(next, flags[next]);
    REQUIRE(eventually([&] { return promote(1, next).ok(); }));
  }
  return flags;
}

bool Cluster::says(std::uint64_t id, const std::string& words) {
  std::string reason;
  const bool said = eventually([&] {
    reason = stores_.at(id)->stats().not_serving_reason;
    return reason.contains(words);
  });
  if (!said) UNSCOPED_INFO("member " << id << " says: " << reason);
  return said;
}

bool Cluster::all_have_said_who_they_are(std::uint64_t at) {
  return eventually([&] {
    const GroupStatus status = admin(at).status();
    return std::all_of(status.members.begin(), status.members.end(),
                       [](const MemberStatus& member) { return member.record.data_id != 0; });
  });
}

void Cluster::crash(std::uint64_t id) {
  const std::string found = dir(id) + ".found";
  std::filesystem::copy(dir(id), found, std::filesystem::copy_options::recursive);
  close(id);
  wipe(id);
  std::filesystem::rename(found, dir(id));
}

void Cluster::keep_copy(std::uint64_t id, const std::string& part) {
  REQUIRE(eventually([&] {  // retries, because a file may be deleted during the copy
    std::error_code failed;
    std::filesystem::remove_all(dir(id) + ".old");
    std::filesystem::copy(dir(id) + part, dir(id) + ".old", std::filesystem::copy_options::recursive, failed);
    return !failed;
  }));
}

void Cluster::put_copy_back(std::uint64_t id, const std::string& part) {
  close(id);
  std::filesystem::remove_all(dir(id) + part);
  std::filesystem::rename(dir(id) + ".old", dir(id) + part);
}

std::unique_ptr<Store> Cluster::start_copy(std::uint64_t id) {
  GroupStoreOptions out = of_three(id);
  const std::string copy = dir(id) + ".copy";
  std::filesystem::remove_all(copy);
  std::filesystem::copy(out.local.dir, copy, std::filesystem::copy_options::recursive);
  out.local.dir = copy;
  for (InitialMember& member : out.members)
    if (member.id == id) member.peer_address = address_of(other_ports_.emplace_back());
  auto store = open_group_store(out);
  if (!store.ok()) FAIL(store.error().message);
  return *std::move(store);
}

void Cluster::restore(std::uint64_t id, int keys, bool alone) {
  close(id);
  wipe(id);
  SnapshotHeader header;
  header.revision = header.compacted = keys;
  std::vector<EntryPtr> entries;
  for (int i = 1; i <= keys; ++i)
    entries.push_back(make_entry("key-" + std::to_string(100 + i), "value", i, i, 1));
  SnapshotEncoder encoder;
  std::string file = encoder.begin(header);
  file += encoder.entries(entries);
  file += encoder.end();
  RestoreOptions with;
  with.dir = dir(id);
  with.members = (alone ? options(id, {}) : of_three(id)).members;
  with.member_id = id;
  with.cluster_id = "second";
  const auto begun = Restore::open(with);
  REQUIRE(begun.ok());
  REQUIRE((*begun)->feed(file).ok());
  REQUIRE((*begun)->finish().ok());
}

GroupStoreOptions Cluster::of_restored(std::uint64_t id) {
  GroupStoreOptions out = of_three(id);
  out.cluster_id = "second";
  return out;
}

bool Cluster::has(std::uint64_t id, const std::string& key) {
  auto image = admin(id).image();
  if (!image.ok()) return false;
  const auto live = LiveEntries::open(*std::move(image), 0);
  if (!live.ok()) return false;
  for (;;) {
    const auto entries = (*live)->next(1u << 20);
    if (!entries.ok() || entries->empty()) return false;
    for (const EntryPtr& entry : *entries)
      if (entry->key == key) return true;
  }
}

void Cluster::move(std::uint64_t id) {
  other_ports_.push_back(std::move(ports_.at(id)));
  ports_.erase(id);
}

int Cluster::hang(std::uint64_t id) {
  close(id);
  sockaddr_in at{};
  at.sin_family = AF_INET;
  at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  at.sin_port = htons(ports_.at(id).number());
  const int fd = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), on = 1;
  REQUIRE(::setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0);
  REQUIRE(::bind(fd, reinterpret_cast<sockaddr*>(&at), sizeof at) == 0);
  REQUIRE(::listen(fd, 100) == 0);
  move(id);
  return fd;
}

void Cluster::connect_as_stranger(std::uint64_t id) {
  sockaddr_in at{};
  at.sin_family = AF_INET;
  at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  at.sin_port = htons(ports_.at(id).number());
  const int fd = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  REQUIRE(::connect(fd, reinterpret_cast<sockaddr*>(&at), sizeof at) == 0);
  REQUIRE(::send(fd, "GET / HTTP/1.0\r\n\r\n", 18, 0) == 18);
  REQUIRE(eventually([&] { return told("a connection from outside was refused"); }));
  ::close(fd);
}

std::uint64_t Cluster::leader() {
  std::uint64_t found = 0;
  REQUIRE(eventually([&] {
    for (const auto& [id, store] : stores_) {
      const GroupStatus status = admin(id).status();
      if (status.leader == id) found = id;
    }
    return found != 0;
  }));
  return found;
}

Result<TxnResult> Cluster::put(std::uint64_t at, const std::string& key, const std::string& value) {
  return stores_.at(at)->txn_wait(txn({}, {testing::put(key, value)}));
}

std::string Cluster::get(std::uint64_t at, const std::string& key) {
  Result<void> fresh;
  if (!eventually([&] { return (fresh = wait_barrier(at)).ok(); })) return fresh.error().message;
  const auto entry = stores_.at(at)->get(key);
  return entry.ok() ? std::string((*entry)->value) : entry.error().message;
}

Result<void> Cluster::wait_barrier(std::uint64_t at) {
  auto promise = std::make_shared<std::promise<Result<void>>>();
  auto future = promise->get_future();
  stores_.at(at)->barrier([promise](Result<void> outcome) { promise->set_value(std::move(outcome)); });
  return future.get();
}

Result<MemberRecord> Cluster::add(std::uint64_t at, std::uint64_t id) {
  return wait<MemberRecord>(
      [&](auto done) { admin(at).add_member("m" + std::to_string(id), address(id), std::move(done)); });
}

Result<MemberRecord> Cluster::promote(std::uint64_t at, std::uint64_t id) {
  return wait<MemberRecord>([&](auto done) { admin(at).promote_member(id, std::move(done)); });
}

Result<MemberRecord> Cluster::remove(std::uint64_t at, std::uint64_t id) {
  return wait<MemberRecord>([&](auto done) { admin(at).remove_member(id, std::move(done)); });
}

Result<std::uint64_t> Cluster::transfer(std::uint64_t at, std::uint64_t id) {
  return wait<std::uint64_t>([&](auto done) { admin(at).transfer_leader(id, std::move(done)); });
}

std::uint64_t Cluster::replace(std::uint64_t at, std::uint64_t id) {
  const auto fresh = wait<MemberRecord>([&](auto done) { admin(at).replace_member(id, std::move(done)); });
  INFO((fresh.ok() ? std::string() : fresh.error().message));
  REQUIRE(fresh.ok());
  const ReplacedMember lost{dir(id), admin(at).status().cluster_id, id, {}};
  REQUIRE(replace_directory(posix_env(), lost, fresh->id).ok());
  return fresh->id;
}

GroupStoreOptions Cluster::restarted(GroupStoreOptions flags) {
  GroupStoreOptions out = std::move(flags);
  REQUIRE(follow_replacement(&out).ok());
  const GroupStoreOptions now = options(out.member_id, {});  // provides the new member's certificate
  out.certificate_path = now.certificate_path;
  out.key_path = now.key_path;
  return out;
}

bool Cluster::told(const std::string& what) {
  const std::lock_guard lock(mutex_);
  return told_.contains(what);
}

std::string Cluster::address_of(const ReservedPort& port) {
  return "127.0.0.1:" + std::to_string(port.number());
}

std::string force_alone_warning(const std::string& dir) {
  const auto forced = ForceAlone::open(dir);
  REQUIRE(forced.ok());
  return (*forced)->warning();
}

}  // namespace coxswain::store::testing
