#include "services/kubelet/runtime/cri/cri_bridge.h"

#include <arpa/inet.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <unistd.h>

#include <bit>
#include <cerrno>
#include <cstring>
#include <filesystem>

#include "libs/common/base/ipv4.h"
#include "libs/common/base/run_program.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/json/json.h"
#include "libs/common/log/log.h"
#include "services/kubelet/network/inside.h"
#include "services/kubelet/runtime/cri/cri_client.h"

namespace coxswain::kubelet {
namespace {

constexpr const char* kCniFile = "10-coxswain.conflist";
constexpr const char* kNetworkName = "coxswain";
constexpr const char* kAddressFolder = "/run/coxswain-cni";
constexpr int kNetworkLooks = 20, kNetworkPauseMs = 50;

// A network interface of the calling thread, as netdevice(7) describes it.
class Card {
 public:
  explicit Card(const std::string& name) : socket_(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0)) {
    name.copy(request.ifr_name, IFNAMSIZ - 1);
  }
  bool call(unsigned long what) { return ::ioctl(socket_.get(), what, &request) == 0; }
  Ipv4Address get(unsigned long what) {  // returns 0 if the interface has no such address
    sockaddr_in address{};
    if (call(what)) std::memcpy(&address, &request.ifr_addr, sizeof address);
    return ntohl(address.sin_addr.s_addr);
  }
  bool set(unsigned long what, Ipv4Address value) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(value);
    std::memcpy(&request.ifr_addr, &address, sizeof address);
    return call(what);
  }
  // A bridge without a fixed MAC address uses the address of a port, and changes it when that pod is removed.
  bool set_hardware_address(Ipv4Address gateway) {
    const std::uint32_t bytes = htonl(gateway);
    request.ifr_hwaddr = {ARPHRD_ETHER, {0x02, 0x43}};
    std::memcpy(request.ifr_hwaddr.sa_data + 2, &bytes, sizeof bytes);
    return call(SIOCSIFHWADDR);
  }
  bool set_up() {
    if (!call(SIOCGIFFLAGS)) return false;
    request.ifr_flags |= IFF_UP;
    return call(SIOCSIFFLAGS);
  }

  ifreq request{};

 private:
  const Descriptor socket_;
};

Result<void> make_bridge_device(const BridgeSpec& spec) {
  const Ipv4Address gateway = parse_ipv4(spec.gateway).value_or(0),
                    mask = 0 - Ipv4Range::parse(spec.subnet).size();
  const auto failed = [&] {
    return make_error(ErrorCode::kIo, "cannot set up the bridge " + spec.name + ": " + std::strerror(errno));
  };
  Card bridge(spec.name);
  if (!bridge.call(SIOCBRADDBR) && errno != EEXIST) return failed();
  if (bridge.get(SIOCGIFADDR) != gateway || bridge.get(SIOCGIFNETMASK) != mask) {
    std::error_code unknown;
    if (!std::filesystem::is_empty("/sys/class/net/" + spec.name + "/brif", unknown) && !unknown) {
      return make_error(ErrorCode::kConflict, "the bridge " + spec.name +
                                                  " still has pods from a pod CIDR other than " +
                                                  spec.subnet + ": drain this node, or restart its machine");
    }
    if (!bridge.set_hardware_address(gateway) || !bridge.set(SIOCSIFADDR, gateway) ||
        !bridge.set(SIOCSIFNETMASK, mask))
      return failed();
  }
  if (!bridge.set_up()) return failed();
  return {};
}

// The first `ip netns add` on a machine mounts /run/netns over itself. That hides the mounts of earlier
// sandboxes, and containerd can then not remove them. So the kubelet creates this mount before any sandbox
// exists.
void mount_namespace_folder() {
  constexpr const char* kFolder = "/run/netns";
  const auto share = [] { return ::mount("", kFolder, nullptr, MS_SHARED | MS_REC, nullptr) == 0; };
  std::error_code error;
  std::filesystem::create_directory(kFolder, error);
  if (share()) return;  // the folder is already a mount point
  if (std::filesystem::is_empty(kFolder, error) &&
      ::mount(kFolder, kFolder, nullptr, MS_BIND, nullptr) == 0 && share())
    return;
  log_warning(
      "`ip netns add` would block the removal of pods, because /run/netns is not a mount point: drain this "
      "node, and restart its kubelet");
}

// The CNI plugin need not masquerade, because the kubelet's rules do. Allocated addresses are recorded in
// /run, because no pod outlives a reboot.
std::string cni_configuration(const BridgeSpec& spec) {
  using json::Value;
  const Value addresses = Value::object({{"type", "host-local"},
                                         {"subnet", spec.subnet},
                                         {"gateway", spec.gateway},
                                         {"routes", Value::array({Value::object({{"dst", "0.0.0.0/0"}})})},
                                         {"dataDir", kAddressFolder}});
  const Value bridge = Value::object({{"type", "bridge"},
                                      {"bridge", spec.name},
                                      {"isGateway", true},
                                      {"ipMasq", false},
                                      {"mtu", spec.mtu},
                                      {"ipam", addresses}});
  const Value ports =
      Value::object({{"type", "portmap"}, {"capabilities", Value::object({{"portMappings", true}})}});
  return json::write(Value::object(
             {{"cniVersion", "0.4.0"}, {"name", kNetworkName}, {"plugins", Value::array({bridge, ports})}})) +
         "\n";
}

class CriBridge : public Bridge {
 public:
  CriBridge(cri::Client client, std::string folder)
      : client_(std::move(client)), folder_(std::move(folder)) {}

  Result<void> make(const BridgeSpec& spec) override {
    COX_RETURN_IF_ERROR(check_other_networks());
    COX_RETURN_IF_ERROR(make_bridge_device(spec));
    mount_namespace_folder();
    const std::string path = folder_ + "/" + kCniFile, text = cni_configuration(spec);
    if (read_file(path).value_or("") != text) COX_RETURN_IF_ERROR(write_file_atomic(path, text, 0644));
    for (int look = 0;; ++look) {
      COX_ASSIGN_OR_RETURN(const cri::Settings settings, client_.settings());
      if (settings.network_problem.empty()) return {};
      if (look == kNetworkLooks) {
        return make_error(ErrorCode::kUnavailable, "the container runtime does not use " + path + " (" +
                                                       settings.network_problem +
                                                       "): set --cni-conf-dir to the folder that it reads");
      }
      sleep_for_ms(kNetworkPauseMs, {});
    }
  }

  bool holds_host_ports() const override { return false; }

  // The plugin host-local has a file for each address that it has given out.
  bool has_address(const std::string& sandbox_id, const std::string& ip) const override {
    const std::string file = join({kAddressFolder, kNetworkName, url_encode(ip)}, "/");
    const Result<std::string> holder = read_file(file);
    return holder.ok() ? holder->starts_with(sandbox_id) : ::access(file.c_str(), F_OK) == 0;
  }

  // Docker on the same machine drops all forwarded packets that no rule accepts. These rules follow Docker's
  // rules, which accept packets for the container of any published port, even of one at 127.0.0.1. So the
  // rules in `mangle` let pods reach such a container only through the address at which it is published.
  void accept_traffic(const std::string& name, const std::string& cluster_cidr) override {
    const auto forward = [](const char* action, const std::string& rule) {
      const std::vector<std::string> words = split(rule, ' ');
      std::vector<const char*> arguments = {"iptables", "-w", "5", action, "FORWARD"};
      for (const std::string& word : words) arguments.push_back(word.c_str());
      return run_program(std::move(arguments)) == 0;
    };
    if (!forward("-C", "-j DOCKER-USER")) return;
    const std::string from_pods = "-i " + name,
                      drop_direct = " -t mangle -m conntrack ! --ctstate DNAT,RELATED,ESTABLISHED -j DROP";
    for (const std::string& rule :
         {from_pods + " -o docker+" + drop_direct, from_pods + " -o br-+" + drop_direct,
          from_pods + " -o docker+ -j DROP", from_pods + " -o br-+ -j DROP", from_pods + " -j ACCEPT",
          "-o " + name + " -j ACCEPT",
          "-m conntrack --ctstate DNAT --ctreplsrc " + cluster_cidr + " -j ACCEPT"}) {
      if (forward("-C", rule) || forward("-A", rule)) continue;
      return log_warning("cannot add rules with iptables: the rules of Docker may drop the packets of pods");
    }
  }

 private:
  // The runtime uses the first configuration by name. Pods in another network would have no protection.
  Result<void> check_other_networks() const {
    namespace fs = std::filesystem;
    std::error_code error;
    fs::create_directories(folder_, error);
    for (fs::directory_iterator file(folder_, error), end; !error && file != end; file.increment(error)) {
      const std::string kind = file->path().extension();
      if ((kind == ".conf" || kind == ".conflist" || kind == ".json") && file->path().filename() < kCniFile) {
        return make_error(ErrorCode::kConflict,
                          "the container runtime would connect pods to the network in " +
                              file->path().string() + ": move this file away");
      }
    }
    if (error)
      return make_error(ErrorCode::kIo, "cannot read --cni-conf-dir " + folder_ + ": " + error.message());
    return {};
  }

  const cri::Client client_;
  const std::string folder_;
};

}  // namespace

Result<std::unique_ptr<Bridge>> make_cri_bridge(const std::string& endpoint, const std::string& cni_folder) {
  COX_ASSIGN_OR_RETURN(cri::Client client, cri::Client::make(endpoint));
  return std::unique_ptr<Bridge>(std::make_unique<CriBridge>(std::move(client), cni_folder));
}

// A pod with NET_ADMIN can change or remove its interface, so the prefix is read from the bridge.
Result<void> cri::read_network_card(ObservedContainer& sandbox) {
  sandbox.ip_prefix = std::popcount(Card(kBridge).get(SIOCGIFNETMASK));
  if (sandbox.ip_prefix == 0)
    return make_error(ErrorCode::kIo, std::string("the bridge ") + kBridge + " has no address yet");
  if (!sandbox.hardware_address.empty() || sandbox.process == 0) return {};
  // If the hardware address cannot be read, connecting this pod fails later, and other pods are not affected.
  (void)run_inside(static_cast<pid_t>(sandbox.process), [&]() -> Result<void> {
    Card card("eth0");
    if (!card.call(SIOCGIFHWADDR)) return {};
    std::vector<std::string> bytes;
    for (int i = 0; i < 6; ++i) bytes.push_back(hex_encode({card.request.ifr_hwaddr.sa_data + i, 1}));
    sandbox.hardware_address = join(bytes, ":");
    return {};
  });
  return {};
}

}  // namespace coxswain::kubelet
