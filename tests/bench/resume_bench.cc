// Resumes many TLS 1.3 sessions, sends one request on each, and prints the seconds that this took.
// security_goals.py uses it.
//
// A client with a TLS library needs nearly as much CPU time as the server, and takes it from the server if
// both share a machine. So this client writes the handshake itself (RFC 8446), and needs no elliptic curve:
// its key share is the base point of X25519, so the shared secret equals the server's key share. The server
// does the same work as for any client, and answers only if all keys are right. Never use this for real data.
#define OPENSSL_SUPPRESS_DEPRECATED  // SHA256_Init is several times as fast as EVP_Digest for short inputs
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <openssl/evp.h>
#include <openssl/sha.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <cstdio>
#include <thread>
#include <vector>

#include "libs/common/base/check.h"
#include "libs/common/flags/command_line.h"
#include "tests/bench/connection.h"

namespace {

using namespace coxswain::bench;
using Bytes = std::string_view;

enum RecordType : char { kAlert = 21, kHandshake = 22, kData = 23 };
enum MessageType : char { kClientHello = 1, kNewTicket = 4, kFinished = 20 };
constexpr std::size_t kHashBytes = 32, kTagBytes = 16, kRecordHeadBytes = 5;
const std::string kRequest = prepare("GET", "/api");

unsigned char* raw(std::string& text) { return reinterpret_cast<unsigned char*>(text.data()); }

std::string number(std::size_t value, int bytes) {
  std::string out;
  while (bytes-- > 0) out += static_cast<char>(value >> 8 * bytes);
  return out;
}

std::string with_length(int bytes, Bytes body) { return number(body.size(), bytes).append(body); }

Bytes take(Bytes& from, std::size_t size) {
  COX_CHECK(size <= from.size());
  const Bytes taken = from.substr(0, size);
  from.remove_prefix(size);
  return taken;
}

Bytes take_with_length(Bytes& from, int bytes) {
  std::size_t size = 0;
  for (const unsigned char byte : take(from, bytes)) size = size << 8 | byte;
  return take(from, size);
}

std::string hash(Bytes text) {
  std::string out(kHashBytes, '\0');
  SHA256_CTX context;
  SHA256_Init(&context);
  SHA256_Update(&context, text.data(), text.size());
  SHA256_Final(raw(out), &context);
  return out;
}

std::string hmac(Bytes key, Bytes text) {
  const auto padded = [key](char pad) {
    std::string block(SHA256_CBLOCK, pad);
    for (std::size_t i = 0; i < key.size(); ++i) block[i] ^= key[i];
    return block;
  };
  return hash(padded(0x5c) + hash(padded(0x36).append(text)));
}

std::string expand(Bytes secret, const char* label, Bytes context = {}, std::size_t size = kHashBytes) {
  const std::string info =
      number(size, 2) + with_length(1, std::string("tls13 ") + label) + with_length(1, context);
  return hmac(secret, info + '\1').substr(0, size);
}

std::string next_secret(Bytes previous, Bytes input) {
  return hmac(expand(previous, "derived", hash("")), input);
}

std::string proof(Bytes secret, Bytes transcript) {
  return hmac(expand(secret, "finished"), hash(transcript));
}

// Protects the records of one direction with AES-128-GCM.
class Keys {
 public:
  explicit Keys(Bytes secret) : key_(expand(secret, "key", {}, 16)), iv_(expand(secret, "iv", {}, 12)) {}

  std::string seal(RecordType type, Bytes content) {
    std::string record =
        "\27\3\3" + with_length(2, std::string(content) + char{type} + std::string(kTagBytes, 0));
    crypt(record, true);
    return record;
  }
  // Returns the content, followed by one byte with its type.
  std::string open(std::string record) {
    crypt(record, false);
    return record.substr(kRecordHeadBytes, record.size() - kRecordHeadBytes - kTagBytes);
  }

 private:
  void crypt(std::string& record, bool seals) {
    static EVP_CIPHER* const aes = EVP_CIPHER_fetch(nullptr, "AES-128-GCM", nullptr);
    const std::unique_ptr<EVP_CIPHER_CTX, void (*)(EVP_CIPHER_CTX*)> owner(EVP_CIPHER_CTX_new(),
                                                                           EVP_CIPHER_CTX_free);
    EVP_CIPHER_CTX* const cipher = owner.get();
    std::string nonce = iv_;
    nonce.back() ^= records_++;
    int size = static_cast<int>(record.size() - kRecordHeadBytes - kTagBytes), ignored = 0;
    unsigned char *const body = raw(record) + kRecordHeadBytes, *const tag = body + size;
    EVP_CipherInit_ex(cipher, aes, nullptr, raw(key_), raw(nonce), seals);
    EVP_CipherUpdate(cipher, nullptr, &ignored, raw(record), kRecordHeadBytes);
    EVP_CipherUpdate(cipher, body, &ignored, body, size);
    if (!seals) EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_GCM_SET_TAG, kTagBytes, tag);
    COX_CHECK(EVP_CipherFinal_ex(cipher, tag, &ignored) == 1);
    if (seals) EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_GCM_GET_TAG, kTagBytes, tag);
  }
  std::string key_, iv_;
  char records_ = 0;
};

class Socket {
 public:
  Socket(const Target& target, int source) {
    sockaddr_in address{AF_INET, 0, {htonl(INADDR_LOOPBACK + 256 + source)}, {}};
    const int on = 1;
    setsockopt(fd_, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
    COX_CHECK(bind(fd_, reinterpret_cast<sockaddr*>(&address), sizeof(address)) == 0);
    address = {AF_INET, htons(target.port), {inet_addr(target.host.c_str())}, {}};
    COX_CHECK(connect(fd_, reinterpret_cast<sockaddr*>(&address), sizeof(address)) == 0);
  }
  ~Socket() { close(fd_); }
  void send(Bytes bytes) const { COX_CHECK(write(fd_, bytes.data(), bytes.size()) == std::ssize(bytes)); }
  // Skips the records of other types.
  std::string next_record(RecordType type) {
    for (;;) {
      fill(kRecordHeadBytes);
      const std::size_t size = kRecordHeadBytes + (raw(unread_)[3] << 8 | raw(unread_)[4]);
      fill(size);
      const std::string record = unread_.substr(0, size);
      unread_.erase(0, size);
      if (record.front() == type) return record;
    }
  }

 private:
  void fill(std::size_t size) {
    for (char bytes[4096]; unread_.size() < size;) {
      const ssize_t got = read(fd_, bytes, sizeof(bytes));
      COX_CHECK(got > 0);
      unread_.append(bytes, got);
    }
  }
  const int fd_ = socket(AF_INET, SOCK_STREAM, 0);
  std::string unread_;
};

struct Session {
  std::string ticket, secret;
};

// Makes a full handshake with OpenSSL, which shows the client's certificate.
Session first_session(const Target& target) {
  Connection connection(target);
  COX_CHECK(connection.request(kRequest) == 200);
  const unsigned char* ticket = nullptr;
  std::size_t size = 0;
  SSL_SESSION_get0_ticket(connection.session(), &ticket, &size);
  std::string secret(kHashBytes, '\0');
  SSL_SESSION_get_master_key(connection.session(), raw(secret), secret.size());
  return {std::string(ticket, ticket + size), secret};
}

std::string client_hello(Bytes ticket, Bytes early_secret) {
  const auto extension = [](int type, Bytes body) { return number(type, 2) + with_length(2, body); };
  const std::string x25519 = number(29, 2), base_point = '\11' + std::string(31, '\0');
  const std::string binders = with_length(2, with_length(1, std::string(kHashBytes, '\0')));
  const std::string extensions =
      extension(TLSEXT_TYPE_supported_versions, with_length(1, number(TLS1_3_VERSION, 2))) +
      extension(TLSEXT_TYPE_supported_groups, with_length(2, x25519)) +
      extension(TLSEXT_TYPE_key_share, with_length(2, x25519 + with_length(2, base_point))) +
      extension(TLSEXT_TYPE_psk_kex_modes, "\1\1") +  // only with a new key exchange, as in Go and OpenSSL
      extension(TLSEXT_TYPE_psk, with_length(2, with_length(2, ticket) + number(0, 4)) + binders);
  const std::string random = hash(ticket), ciphers = number(TLS1_3_CK_AES_128_GCM_SHA256, 2);
  std::string hello =
      char{kClientHello} +
      with_length(3, number(TLS1_2_VERSION, 2) + random + with_length(1, "") + with_length(2, ciphers) +
                         with_length(1, number(0, 1)) + with_length(2, extensions));
  const std::string binder = proof(expand(early_secret, "res binder", hash("")),
                                   Bytes(hello).substr(0, hello.size() - binders.size()));
  return hello.replace(hello.size() - kHashBytes, kHashBytes, binder);
}

Bytes key_share_of(Bytes server_hello) {
  take(server_hello, 4 + 2 + 32 + 1 + 2 + 1);  // header, version, random, session id, cipher, compression
  for (Bytes extensions = take_with_length(server_hello, 2);;) {
    const Bytes type = take(extensions, 2), body = take_with_length(extensions, 2);
    if (type == number(TLSEXT_TYPE_key_share, 2)) return body.substr(4);
  }
}

// Returns the session for the next connection, because a ticket works only once.
Session resume(const Target& target, int source, const Session& session) {
  Socket socket(target, source);
  const std::string early = hmac("", session.secret);
  std::string transcript = client_hello(session.ticket, early);
  socket.send("\26\3\3" + with_length(2, transcript));
  const std::string server_hello = socket.next_record(kHandshake).substr(kRecordHeadBytes);
  transcript += server_hello;
  const std::string handshake = next_secret(early, key_share_of(server_hello));
  const std::string client_secret = expand(handshake, "c hs traffic", hash(transcript));
  Keys in(expand(handshake, "s hs traffic", hash(transcript)));
  for (std::string message; !message.starts_with(kFinished);) {
    message = in.open(socket.next_record(kData));
    transcript.append(message, 0, message.size() - 1);
  }

  const std::string master = next_secret(handshake, std::string(kHashBytes, '\0'));
  in = Keys(expand(master, "s ap traffic", hash(transcript)));
  Keys out(expand(master, "c ap traffic", hash(transcript)));
  const std::string finished = char{kFinished} + with_length(3, proof(client_secret, transcript));
  socket.send(Keys(client_secret).seal(kHandshake, finished) + out.seal(kData, kRequest));
  const std::string new_ticket = in.open(socket.next_record(kData));
  COX_CHECK(new_ticket.front() == kNewTicket);
  COX_CHECK(in.open(socket.next_record(kData)).starts_with("HTTP/1.1 200"));  // a stranger would get 401
  socket.send(out.seal(kAlert, number(0x0100, 2)));                           // close_notify

  Bytes fields = Bytes(new_ticket).substr(4 + 4 + 4);  // after the header, the lifetime and the age
  const Bytes nonce = take_with_length(fields, 1), ticket = take_with_length(fields, 2);
  return {std::string(ticket),
          expand(expand(master, "res master", hash(transcript + finished)), "resumption", nonce)};
}

}  // namespace

int main(int argc, char** argv) {
  constexpr int kClients = 16;  // each has a loopback address of its own, as if they were nodes
  std::string kubeconfig;
  int count = 1;
  coxswain::CommandLine line("resume_bench measures how fast an api-server resumes TLS sessions");
  line.add_option("--kubeconfig", kubeconfig, "Kubeconfig with a client certificate").required();
  line.add_option("--count", count, "Number of connections").positive();
  if (const auto exit_code = line.parse(argc, argv)) return *exit_code;
  const Target target = target_of(kubeconfig);
  std::vector<Session> sessions;
  while (sessions.size() < kClients) sessions.push_back(first_session(target));

  const auto began = std::chrono::steady_clock::now();
  std::atomic<int> begun{0};
  std::vector<std::jthread> clients;
  for (int i = 0; i < kClients; ++i) {
    clients.emplace_back([&, i] {
      while (begun++ < count) sessions[i] = resume(target, i, sessions[i]);
    });
  }
  clients.clear();
  std::printf("%f\n", std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count());
  return 0;
}
