// A real etcd for tests: Debian's etcd-server on free loopback ports, its data in a directory of its own.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "libs/common/base/test_reserved_port.h"
#include "libs/store/conformance/stores.h"
#include "libs/store/etcd/open.h"

namespace coxswain::store::testing {

bool etcd_installed();

struct EtcdOptions {
  int members = 1;
  bool tls = false;  // clients must use TLS and present a certificate
  std::vector<std::string> flags;
};

class EtcdServer {
 public:
  explicit EtcdServer(EtcdOptions options = {});
  ~EtcdServer();
  EtcdServer(const EtcdServer&) = delete;
  EtcdServer& operator=(const EtcdServer&) = delete;

  void kill(int member);  // sends SIGKILL
  void pause(int member, bool on);
  void start(int member);  // restarts the member with its data
  // These delete, save and restore the data of a killed member.
  void wipe(int member);
  void save(int member);
  void restore(int member);
  std::uint16_t port(int member = 0) const {
    return members_[static_cast<std::size_t>(member)].client_port.number();
  }

  // Returns the options to connect. Each call gets its own key prefix.
  EtcdStoreOptions options() const;
  // Returns options with a CA and a client certificate that this etcd does not trust.
  EtcdStoreOptions with_foreign_certificate() const;

 private:
  struct Member {
    ReservedPort client_port, peer_port;
    pid_t process = -1;
  };
  std::vector<std::string> arguments(int member) const;
  std::string url(std::uint16_t port, bool client) const;
  std::string dir(int member) const { return dir_.path() + "/" + std::to_string(member); }

  const EtcdOptions options_;
  const TempDir dir_;
  std::vector<Member> members_;
};

// A proxy between a store and etcd. It can silence one direction, or cut all connections.
class Proxy {
 public:
  explicit Proxy(std::uint16_t target);
  ~Proxy();
  Proxy(const Proxy&) = delete;
  Proxy& operator=(const Proxy&) = delete;

  std::uint16_t port() const { return port_; }
  void swallow_answers(bool on) { swallow_answers_ = on; }
  void swallow_requests(bool on) { swallow_requests_ = on; }
  void refuse(bool on) { refuse_ = on; }  // refuses new connections
  void cut();                             // closes the existing connections
  // Holds requests back. cut() then leaves etcd's side open, and release() delivers them late.
  void hold_requests(bool on) { hold_requests_ = on; }
  void release() { release_ = true; }

 private:
  struct Pair {
    int client = -1;
    int server = -1;
    std::string held;  // the requests that are held back
  };
  void run();
  void let_go();
  void accept(std::vector<Pair>* kept);
  bool shuttle(Pair& pair, bool from_client, bool from_server);

  const std::uint16_t target_;
  std::uint16_t port_ = 0;
  int listener_ = -1;
  std::atomic<bool> swallow_answers_{false};
  std::atomic<bool> swallow_requests_{false};
  std::atomic<bool> refuse_{false};
  std::atomic<bool> hold_requests_{false};
  std::atomic<bool> release_{false};
  std::atomic<bool> stopping_{false};
  std::mutex mutex_;  // guards pairs_
  std::vector<Pair> pairs_;
  std::vector<Pair> late_;  // connections whose client is gone; used by the proxy's thread
  std::thread thread_;
};

}  // namespace coxswain::store::testing
