// Simulated pods for tests: network namespaces connected to a bridge. The machine's own network is not
// changed.
#pragma once

#include <arpa/inet.h>
#include <catch2/catch.hpp>
#include <fcntl.h>
#include <linux/if_packet.h>
#include <net/if.h>
#include <sched.h>
#include <signal.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdlib>
#include <string>
#include <thread>

namespace coxswain::kubelet {

inline bool shell(const std::string& command) { return std::system(command.c_str()) == 0; }

inline std::string bytes_of(const std::string& hex) {
  std::string out;
  for (std::size_t i = 0; i + 1 < hex.size(); i += 2)
    out += static_cast<char>(std::stoi(hex.substr(i, 2), nullptr, 16));
  return out;
}

// A socket in the network namespace of that process.
inline int socket_in(pid_t process, int family, int type, int protocol = 0) {
  int out = -1;
  std::thread([&] {
    const int space = ::open(("/proc/" + std::to_string(process) + "/ns/net").c_str(), O_RDONLY | O_CLOEXEC);
    if (::setns(space, CLONE_NEWNET) == 0) out = ::socket(family, type | SOCK_CLOEXEC, protocol);
    ::close(space);
  }).join();
  REQUIRE(out >= 0);
  return out;
}

// Whether a datagram from the network namespace of `from` arrives in the namespace of `to`.
inline bool reaches(pid_t from, pid_t to, const char* address) {
  const int client = socket_in(from, AF_INET, SOCK_DGRAM), server = socket_in(to, AF_INET, SOCK_DGRAM);
  sockaddr_in where{};
  where.sin_family = AF_INET;
  where.sin_port = htons(7001);
  ::inet_pton(AF_INET, address, &where.sin_addr);
  const timeval patience{.tv_sec = 1, .tv_usec = 0};
  ::setsockopt(server, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
  REQUIRE(::bind(server, reinterpret_cast<const sockaddr*>(&where), sizeof where) == 0);
  ::sendto(client, "x", 1, 0, reinterpret_cast<const sockaddr*>(&where), sizeof where);
  char byte = 0;
  const bool arrived = ::recv(server, &byte, 1, 0) == 1;
  ::close(client);
  ::close(server);
  return arrived;
}

// A process with its own network namespace, like the sandbox of a pod.
class Pod {
 public:
  Pod(const std::string& name, const std::string& mac, const std::string& address) : name_(name) {
    int ready[2];
    REQUIRE(::pipe(ready) == 0);
    process_ = ::fork();
    if (process_ == 0) {
      ::prctl(PR_SET_PDEATHSIG, SIGKILL);
      const bool made = ::unshare(CLONE_NEWNET) == 0;
      if (::write(ready[1], made ? "y" : "n", 1) != 1) ::_exit(1);
      while (true) ::pause();
    }
    char answer = 0;
    REQUIRE(::read(ready[0], &answer, 1) == 1);
    ::close(ready[0]);
    ::close(ready[1]);
    REQUIRE(answer == 'y');
    const std::string pid = std::to_string(process_), inside = "nsenter -t " + pid + " -n ";
    REQUIRE(shell("ip link add " + name + " type veth peer name eth0 netns " + pid + " && ip link set " +
                  name + " master cox0 up && " + inside + "ip link set lo up && " + inside +
                  "ip link set eth0 address " + mac + " up && " + inside + "ip addr add " + address +
                  "/24 dev eth0"));
  }
  ~Pod() {
    shell("ip link del " + name_ + " 2>/dev/null");
    ::kill(process_, SIGKILL);
    ::waitpid(process_, nullptr, 0);
  }
  pid_t process() const { return process_; }
  // Sends an arbitrary frame from the pod.
  void send(const std::string& hex) const {
    const int out = socket_in(process_, AF_PACKET, SOCK_RAW);
    sockaddr_ll to{};
    to.sll_family = AF_PACKET;
    to.sll_ifindex = 2;  // eth0
    to.sll_halen = 6;
    std::string frame = bytes_of(hex);
    frame.resize(std::max<std::size_t>(frame.size(), 60));
    CHECK(::sendto(out, frame.data(), frame.size(), 0, reinterpret_cast<const sockaddr*>(&to), sizeof to) >
          0);
    ::close(out);
  }

 private:
  const std::string name_;
  pid_t process_ = 0;
};

// Creates a network namespace with the bridge. Returns false if this process may not create one.
inline bool own_network() {
  static const bool made = ::unshare(CLONE_NEWNET | CLONE_NEWNS) == 0 &&
                           ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 &&
                           ::mount("sysfs", "/sys", "sysfs", 0, nullptr) == 0 &&
                           shell(
                               "ip link set lo up && ip link add cox0 address 02:42:0a:f4:00:01 type bridge "
                               "&& ip link set cox0 up && "
                               "ip addr add 10.244.0.1/24 dev cox0");
  if (!made) WARN("SKIPPED: no right to make a network namespace, or no program `ip`");
  return made;
}

}  // namespace coxswain::kubelet
