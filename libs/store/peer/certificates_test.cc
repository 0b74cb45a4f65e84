// Tests long chains of certificates, renewed certificates and invalid files.
#include <filesystem>
#include <fstream>
#include <memory>
#include <string>

#include <catch2/catch.hpp>

#include "libs/common/files/whole_file.h"
#include "libs/store/peer/handshake.h"
#include "libs/store/peer/test_peers.h"
#include "libs/store/peer/tls_transport.h"

namespace coxswain::store::testing {

// Without a limit, OpenSSL would parse all certificates before it verifies the chain.
TEST_CASE("a certificate followed by twenty more is refused, even from a member") {
  Authority authority;
  Peer one(authority, 1);
  const PeerTls shown = authority.issue(member_name(2));
  const std::string issuer = read_file(shown.ca_path).value();
  std::ofstream more(shown.certificate_path, std::ios::app);
  for (int i = 0; i < 20; ++i) more << issuer;
  more.close();
  Peer two(authority, 2, [&](PeerOptions& options) { options.tls = shown; });
  two.transport->set_peers({{1, one.address()}});
  REQUIRE(eventually([&] {
    two.transport->send(heartbeat(2, 1));
    return one.refused("a connection from outside was refused") || one.mails() > 0;
  }));
  CHECK(one.mails() == 0);
}

TEST_CASE("a certificate that was renewed on disk is used for the next connection") {
  Authority authority;
  const PeerTls files = authority.issue(member_name(1));
  Peer one(authority, 1, [&](PeerOptions& options) { options.tls = files; });
  const std::unique_ptr<TlsPeers> other = load_peer_tls(authority.issue(member_name(2))).value();
  const auto who_answers = [&] {
    const auto stream = other->connect("127.0.0.1", one.address().port, 30'000, 30'000);
    return stream.ok() ? (*stream)->common_name() : std::string();
  };
  CHECK(who_answers() == member_name(1));
  const PeerTls renewed = authority.issue(member_name(7));  // another name, so that it can be told apart
  std::filesystem::copy_file(renewed.key_path, files.key_path,
                             std::filesystem::copy_options::overwrite_existing);
  CHECK(who_answers() == member_name(1));  // a partly renewed certificate and key pair is not used
  std::filesystem::copy_file(renewed.certificate_path, files.certificate_path,
                             std::filesystem::copy_options::overwrite_existing);
  CHECK(eventually([&] { return who_answers() == member_name(7); }));
}

TEST_CASE("a port in use and invalid certificate files are named in the error") {
  Authority authority;
  Peer one(authority, 1);
  PeerOptions options;
  options.id = 2;
  options.tls = authority.issue(member_name(2));
  options.port = one.address().port;
  const auto taken = TlsTransport::open(options);
  REQUIRE_FALSE(taken.ok());
  CHECK(taken.error().message.contains("127.0.0.1:" + std::to_string(options.port)));
  options.port = 0;
  options.tls.key_path = "/nowhere.key";
  const auto keyless = TlsTransport::open(options);
  REQUIRE_FALSE(keyless.ok());
  CHECK(keyless.error().message.contains("/nowhere.key"));
}

}  // namespace coxswain::store::testing
