// Tests the limits on the work that a peer can cause in OpenSSL. Both sides run in this process, connected by
// memory buffers.
#include "libs/common/tls/peer_limits.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <time.h>

#include <memory>
#include <string>
#include <string_view>
#include <vector>
#include <catch2/catch.hpp>

#include "libs/common/tls/certificate_list.h"

using namespace coxswain::tls;

namespace {

using Key = std::shared_ptr<EVP_PKEY>;
using Certificate = std::shared_ptr<X509>;
using Context = std::shared_ptr<SSL_CTX>;

Key make_key(const std::string& kind) {
  EVP_PKEY* key = nullptr;
  if (kind == "RSA" || kind == "RSA-PSS") {
    EVP_PKEY_CTX* const maker = EVP_PKEY_CTX_new_from_name(nullptr, kind.c_str(), nullptr);
    EVP_PKEY_keygen_init(maker);
    EVP_PKEY_CTX_set_rsa_keygen_bits(maker, 2048);
    EVP_PKEY_generate(maker, &key);
    EVP_PKEY_CTX_free(maker);
  } else {
    key =
        kind.starts_with("ED") ? EVP_PKEY_Q_keygen(nullptr, nullptr, kind.c_str()) : EVP_EC_gen(kind.c_str());
  }
  REQUIRE(key != nullptr);
  return {key, EVP_PKEY_free};
}

// Signed by `issuer`, or by itself.
Certificate make_certificate(const Key& key, const char* name, const Key& issuer_key = nullptr,
                             const Certificate& issuer = nullptr) {
  Certificate made(X509_new(), X509_free);
  X509_set_version(made.get(), X509_VERSION_3);
  ASN1_INTEGER_set(X509_get_serialNumber(made.get()), 7);
  X509_gmtime_adj(X509_getm_notBefore(made.get()), -60);
  X509_gmtime_adj(X509_getm_notAfter(made.get()), 3600);
  X509_NAME_add_entry_by_txt(X509_get_subject_name(made.get()), "CN", MBSTRING_UTF8,
                             reinterpret_cast<const unsigned char*>(name), -1, -1, 0);
  X509_set_issuer_name(made.get(), X509_get_subject_name(issuer != nullptr ? issuer.get() : made.get()));
  X509_set_pubkey(made.get(), key.get());
  X509_EXTENSION* const authority = X509V3_EXT_conf_nid(nullptr, nullptr, NID_basic_constraints, "CA:TRUE");
  X509_add_ext(made.get(), authority, -1);
  X509_EXTENSION_free(authority);
  EVP_PKEY* const signer = issuer_key != nullptr ? issuer_key.get() : key.get();
  const bool own_digest = EVP_PKEY_is_a(signer, "ED25519") == 1 || EVP_PKEY_is_a(signer, "ED448") == 1;
  REQUIRE(X509_sign(made.get(), signer, own_digest ? nullptr : EVP_sha256()) > 0);
  return made;
}

Certificate own_curve() {
  BIO* const file = BIO_new_file("libs/common/tls/own_curve.pem", "r");
  REQUIRE(file != nullptr);
  Certificate read(PEM_read_bio_X509(file, nullptr, nullptr, nullptr), X509_free);
  BIO_free(file);
  REQUIRE(read != nullptr);
  return read;
}

std::string der(const Certificate& certificate) {
  unsigned char* bytes = nullptr;
  const int size = i2d_X509(certificate.get(), &bytes);
  std::string out(reinterpret_cast<char*>(bytes), static_cast<std::size_t>(size));
  OPENSSL_free(bytes);
  return out;
}

struct Identity {
  Key key;
  std::vector<Certificate> chain;  // the leaf certificate comes first
};

Context make_context(const Identity& identity, const Certificate& trusted, int version, bool limited) {
  Context context(SSL_CTX_new(TLS_method()), SSL_CTX_free);
  SSL_CTX_set_security_level(context.get(), 0);
  SSL_CTX_set_min_proto_version(context.get(), version);
  SSL_CTX_set_max_proto_version(context.get(), version);
  SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
  X509_STORE_add_cert(SSL_CTX_get_cert_store(context.get()), trusted.get());
  SSL_CTX_set_mode(context.get(), SSL_MODE_NO_AUTO_CHAIN);
  REQUIRE(SSL_CTX_use_certificate(context.get(), identity.chain.front().get()) == 1);
  REQUIRE(SSL_CTX_use_PrivateKey(context.get(), identity.key.get()) == 1);
  for (std::size_t i = 1; i < identity.chain.size(); ++i)
    REQUIRE(SSL_CTX_add1_chain_cert(context.get(), identity.chain[i].get()) == 1);
  if (limited) REQUIRE(limit_peers(context.get()));
  return context;
}

double processor_ms() {
  timespec now{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return static_cast<double>(now.tv_sec) * 1e3 + static_cast<double>(now.tv_nsec) / 1e6;
}

struct Side {
  Side(const Context& context, bool server) : ssl(SSL_new(context.get()), SSL_free) {
    SSL_set_bio(ssl.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
    BIO_set_mem_eof_return(SSL_get_rbio(ssl.get()), -1);
    server ? SSL_set_accept_state(ssl.get()) : SSL_set_connect_state(ssl.get());
  }
  // Returns false if the connection is broken.
  bool shake_hands() {
    const double before = processor_ms();
    ERR_clear_error();
    const int result = SSL_do_handshake(ssl.get());
    cost_ms += processor_ms() - before;
    return result == 1 || SSL_get_error(ssl.get(), result) == SSL_ERROR_WANT_READ;
  }
  // Returns 1 if data was read, 0 if more input is needed, and -1 if the connection is broken.
  int read() {
    char byte = 0;
    ERR_clear_error();
    const int result = SSL_read(ssl.get(), &byte, 1);
    if (result == 1) return 1;
    return SSL_get_error(ssl.get(), result) == SSL_ERROR_WANT_READ ? 0 : -1;
  }
  void receive(std::string_view bytes) {
    REQUIRE(BIO_write(SSL_get_rbio(ssl.get()), bytes.data(), static_cast<int>(bytes.size())) ==
            static_cast<int>(bytes.size()));
  }
  std::string sent() {
    std::string out(BIO_ctrl_pending(SSL_get_wbio(ssl.get())), '\0');
    if (!out.empty()) BIO_read(SSL_get_wbio(ssl.get()), out.data(), static_cast<int>(out.size()));
    return out;
  }
  std::shared_ptr<SSL> ssl;
  double cost_ms = 0;
};

// Returns true if both sides accept the handshake.
bool connect(Side& client, Side& server) {
  for (int i = 0; i < 5; ++i) {
    if (!client.shake_hands()) return false;
    server.receive(client.sent());
    if (!server.shake_hands()) return false;
    client.receive(server.sent());
  }
  return SSL_is_init_finished(client.ssl.get()) == 1 && SSL_is_init_finished(server.ssl.get()) == 1;
}

struct Cluster {
  Key ca_key = make_key("P-256");
  Certificate ca = make_certificate(ca_key, "ca");
  Identity issue(const std::string& kind) const {
    const Key key = make_key(kind);
    return {key, {make_certificate(key, "member", ca_key, ca)}};
  }
  Identity member = issue("P-256");
};

}  // namespace

TEST_CASE("certificates with keys that are cheap to decode") {
  const Cluster cluster;
  for (const char* kind : {"RSA", "RSA-PSS", "P-256", "P-384", "P-521", "ED25519", "ED448"}) {
    INFO(kind);
    const std::string bytes = der(cluster.issue(kind).chain.front());
    CHECK(is_cheap_certificate(bytes));
    for (std::size_t size = 0; size < bytes.size(); ++size)
      REQUIRE_FALSE(is_cheap_certificate(bytes.substr(0, size)));
  }
  for (const char* kind : {"P-224", "secp256k1", "brainpoolP512r1"}) {
    INFO(kind);
    CHECK_FALSE(is_cheap_certificate(der(cluster.issue(kind).chain.front())));
  }
  const std::string evil = der(own_curve());
  CHECK_FALSE(is_cheap_certificate(evil));
  // The name of a good curve elsewhere in the certificate does not help.
  const Key key = make_key("secp256k1");
  CHECK_FALSE(is_cheap_certificate(der(
      make_certificate(key, "\x06\x07\x2a\x06\x08\x2a\x06\x03\x2b\x65\x70", cluster.ca_key, cluster.ca))));
}

TEST_CASE("the limits do not affect ordinary handshakes") {
  const Cluster cluster;
  const Key middle_key = make_key("P-384");
  const Certificate middle = make_certificate(middle_key, "middle", cluster.ca_key, cluster.ca);
  const Key leaf_key = make_key("RSA");
  const Identity leaf{leaf_key, {make_certificate(leaf_key, "leaf", middle_key, middle), middle}};
  for (const int version : {TLS1_2_VERSION, TLS1_3_VERSION}) {
    for (const Identity& identity : {cluster.member, cluster.issue("RSA"), cluster.issue("ED25519"), leaf}) {
      INFO(version << " " << identity.chain.size());
      const Context shown = make_context(identity, cluster.ca, version, false);
      const Context limited = make_context(cluster.member, cluster.ca, version, true);
      Side client(shown, false), server(limited, true);
      CHECK(connect(client, server));
      Side limited_client(limited, false), other_server(shown, true);
      CHECK(connect(limited_client, other_server));
    }
  }
}

TEST_CASE("certificates that take long to read are refused before they are read") {
  const Cluster cluster;
  const std::vector<Certificate> costly(3, own_curve()), many(40, cluster.ca);
  for (const int version : {TLS1_2_VERSION, TLS1_3_VERSION}) {
    for (const auto& more : {costly, many}) {
      INFO(version << " " << more.size());
      Identity stranger = cluster.member;
      stranger.chain.insert(stranger.chain.end(), more.begin(), more.end());
      const Context shown = make_context(stranger, cluster.ca, version, false);
      const Context limited = make_context(cluster.member, cluster.ca, version, true);
      Side client(shown, false), server(limited, true);
      CHECK_FALSE(connect(client, server));
      CHECK(server.cost_ms < 100);  // it takes 600 ms without the limit
      Side limited_client(limited, false), other_server(shown, true);
      CHECK_FALSE(connect(limited_client, other_server));
      CHECK(limited_client.cost_ms < 100);
    }
  }
}

TEST_CASE("a connection ends after 64 records without data") {
  const Cluster cluster;
  const Context limited = make_context(cluster.member, cluster.ca, TLS1_3_VERSION, true);
  const Context plain = make_context(cluster.member, cluster.ca, TLS1_3_VERSION, false);
  for (const int updates : {40, 1000}) {
    INFO(updates);
    Side client(plain, false), server(limited, true);
    REQUIRE(connect(client, server));
    for (int i = 0; i < updates; ++i) {
      REQUIRE(SSL_key_update(client.ssl.get(), SSL_KEY_UPDATE_NOT_REQUESTED) == 1);
      REQUIRE(SSL_do_handshake(client.ssl.get()) == 1);
    }
    REQUIRE(SSL_write(client.ssl.get(), "x", 1) == 1);
    server.receive(client.sent());
    CHECK(server.read() == (updates == 40 ? 1 : -1));
    CHECK((BIO_ctrl_pending(SSL_get_rbio(server.ssl.get())) > 20'000) == (updates == 1000));
  }
}

TEST_CASE("a connection ends before the first message of another handshake is read") {
  const Cluster cluster;
  const Context limited = make_context(cluster.member, cluster.ca, TLS1_2_VERSION, true);
  const Context plain = make_context(cluster.member, cluster.ca, TLS1_2_VERSION, false);
  for (const bool server_is_limited : {true, false}) {
    INFO(server_is_limited);
    Side client(server_is_limited ? plain : limited, false),
        server(server_is_limited ? limited : plain, true);
    REQUIRE(connect(client, server));
    Side &other = server_is_limited ? client : server, &side = server_is_limited ? server : client;
    REQUIRE(SSL_renegotiate(other.ssl.get()) == 1);
    SSL_do_handshake(other.ssl.get());
    side.receive(other.sent());
    CHECK(side.read() == -1);
    CHECK(BIO_ctrl_pending(SSL_get_rbio(side.ssl.get())) > 0);
  }
}

TEST_CASE("data is not limited") {
  const Cluster cluster;
  for (const int version : {TLS1_2_VERSION, TLS1_3_VERSION}) {
    const Context limited = make_context(cluster.member, cluster.ca, version, true);
    Side client(limited, false), server(limited, true);
    REQUIRE(connect(client, server));
    for (int i = 0; i < 100'000; ++i) {
      REQUIRE(SSL_write(client.ssl.get(), "x", 1) == 1);
      if (i == 50'000 && version == TLS1_3_VERSION)  // this must not bring back the limit of the handshake
        REQUIRE(SSL_key_update(client.ssl.get(), SSL_KEY_UPDATE_REQUESTED) == 1);
      if (i % 1000 == 999) server.receive(client.sent());
    }
    int taken = 0;
    while (server.read() == 1) ++taken;
    CHECK(taken == 100'000);
    CHECK(BIO_get_callback_ex(SSL_get_rbio(server.ssl.get())) == nullptr);
    CHECK(server.read() == 0);
  }
}

TEST_CASE("the size of a ClientHello and of its lists is limited") {
  const Cluster cluster;
  const Context limited = make_context(cluster.member, cluster.ca, TLS1_3_VERSION, true);
  const auto sized = [](int bytes, const std::string& text) {
    std::string out;
    for (int at = bytes - 1; at >= 0; --at) out += static_cast<char>(text.size() >> (8 * at));
    return out + text;
  };
  const auto extension = [&](int kind, const std::string& text) {
    return std::string{static_cast<char>(kind >> 8), static_cast<char>(kind)} + sized(2, text);
  };
  const auto repeat = [](std::string_view text, int times) {
    std::string out;
    for (int i = 0; i < times; ++i) out += text;
    return out;
  };
  struct Row {
    int groups, algorithms, ciphers, record;
    bool accepted;
  };
  const Row rows[] = {{1, 1, 1, 16000, true},      {120, 120, 120, 16000, true}, {1, 1, 1, 20, true},
                      {130, 1, 1, 16000, false},   {1, 130, 1, 16000, false},    {1, 1, 5000, 16000, false},
                      {1, 1, 30000, 16000, false}, {1, 1, 1, 1, false}};
  for (const Row& row : rows) {
    INFO(row.groups << " groups, " << row.algorithms << " algorithms, " << row.ciphers
                    << " ciphers, records of " << row.record);
    using std::string_literals::operator""s;
    const std::string share = "\0\x1d"s + sized(2, "\x09"s + std::string(31, '\0'));
    const std::string extensions = extension(10, sized(2, repeat("\0\x1d"s, row.groups))) +
                                   extension(13, sized(2, repeat("\x04\x03"s, row.algorithms))) +
                                   extension(43, "\x02\x03\x04"s) + extension(51, sized(2, share));
    std::string left =
        "\x01"s + sized(3, "\x03\x03"s + std::string(32, 'r') + "\0"s +
                               sized(2, repeat("\x13\x01"s, row.ciphers)) + "\x01\0"s + sized(2, extensions));
    std::string records;
    for (; !left.empty(); left.erase(0, static_cast<std::size_t>(row.record)))
      records += "\x16\x03\x01"s + sized(2, left.substr(0, static_cast<std::size_t>(row.record)));
    Side server(limited, true);
    server.receive(records);
    CHECK(server.shake_hands() == row.accepted);
    CHECK(server.cost_ms < 10);
  }
}

TEST_CASE("private keys that are cheap to decode") {
  const auto check = [](const Key& key, bool is_cheap) {
    for (const auto write : {i2d_PrivateKey_bio, i2d_PKCS8PrivateKeyInfo_bio}) {
      const std::shared_ptr<BIO> out(BIO_new(BIO_s_mem()), BIO_free);
      REQUIRE(write(out.get(), key.get()) == 1);
      char* bytes = nullptr;
      const auto size = static_cast<std::size_t>(BIO_get_mem_data(out.get(), &bytes));
      CHECK(is_cheap_private_key({bytes, size}) == is_cheap);
      CHECK_FALSE(is_cheap_private_key({bytes, size - 1}));
    }
  };
  for (const char* kind : {"RSA", "P-256", "P-384", "P-521", "ED25519"}) check(make_key(kind), true);
  check(make_key("P-224"), false);
  const Key spelled_out = make_key("P-256");
  REQUIRE(EVP_PKEY_set_utf8_string_param(spelled_out.get(), "encoding", "explicit") == 1);
  check(spelled_out, false);

  const auto tagged = [](char tag, const std::string& content) {
    return std::string{tag, static_cast<char>(content.size())} + content;
  };
  const std::string one = tagged(2, "\x01"), dsa = tagged(6, "\x2a\x86\x48\xce\x38\x04\x01"),
                    p256 = tagged(6, "\x2a\x86\x48\xce\x3d\x02\x01") +
                           tagged(6, "\x2a\x86\x48\xce\x3d\x03\x01\x07");
  const auto is_cheap_inside = [&](const std::string& algorithm, const std::string& key) {
    return is_cheap_private_key(tagged(0x30, one + tagged(0x30, algorithm) + tagged(4, key)));
  };
  CHECK_FALSE(is_cheap_inside(dsa, one));
  CHECK(is_cheap_inside(p256, tagged(0x30, one + tagged(4, "k"))));
  CHECK_FALSE(is_cheap_inside(p256, tagged(0x30, one + tagged(4, "k") + tagged('\xa0', tagged(0x30, one)))));
}
TEST_CASE("a certificate is refused if a CRL distribution point has a relative name") {
  const auto element = [](char tag, const std::string& inside) {
    return std::string{tag, static_cast<char>(inside.size())} + inside;
  };
  const auto sequence = [&](const std::string& inside) { return element(0x30, inside); };
  const auto accepts = [&](const std::string& points) {
    const std::string none = sequence(""), key = sequence(sequence("\x06\x03\x2b\x65\x70"));
    const std::string extension = sequence("\x06\x03\x55\x1d\x1f" + element(0x04, points));
    return is_cheap_certificate(sequence(sequence(element(0x02, "1") + none + none + none + none + key +
                                                  element('\xa3', sequence(extension)))));
  };
  const std::string full = sequence(element('\xa0', element('\xa0', ""))),
                    relative = sequence(element('\xa0', element('\xa1', "")));
  CHECK(accepts(sequence(full + full)));
  CHECK_FALSE(accepts(sequence(full + relative)));
  CHECK_FALSE(accepts("\x30\x80" + relative + std::string(2, '\0')));  // OpenSSL reads indefinite lengths
}

TEST_CASE("the elements of a certificate are counted however they are written") {
  const auto element = [](char tag, const std::string& inside) {
    return std::string{tag, static_cast<char>(inside.size())} + inside;
  };
  const auto in_extension = [&](std::string value) {
    const std::string wrappers = "\x04\x30\x30\xa3\x30\x30";
    for (const char tag : wrappers) value = element(tag, value);
    return elements_of_certificate(value) - wrappers.size();
  };
  std::string names;
  for (int i = 0; i < 40; ++i) names += element('\x82', "");
  CHECK(in_extension(element(0x30, element('\x82', std::string(80, 'a')))) == 2);
  CHECK(in_extension(element(0x30, names)) == 41);
  CHECK(in_extension(element(0x10, names)) == 41);
  CHECK(in_extension(element(0x30, element('\x81', names))) == 42);
  CHECK(in_extension("\x30\x80" + names + std::string(2, '\0')) == 42);
}
