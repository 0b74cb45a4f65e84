#include <arpa/inet.h>

#include <cstring>
#include <optional>

#include "libs/common/log/log.h"
#include "services/kube-proxy/dataplane.h"
#include "services/kube-proxy/ruleset.h"

namespace coxswain::proxy {
namespace {

using netfilter::Failure;
using netfilter::Table;
using netfilter::Transaction;

constexpr std::uint64_t kLeastMs = 1'000;  // the kernel would keep an element without a timeout for ever
constexpr int kReadAttempts = 3;           // another program may change nftables during each attempt

// The key has four registers: address, protocol, port, endpoint's port.
std::optional<AffinityEntry> parse_client(std::string_view key, std::string_view endpoint) {
  AffinityEntry out;
  if (key.size() != 16 || endpoint.size() != sizeof out.endpoint) return std::nullopt;
  std::memcpy(&out.protocol, key.data() + 4, sizeof out.protocol);
  std::memcpy(&out.port, key.data() + 8, sizeof out.port);
  std::memcpy(&out.endpoint_port, key.data() + 12, sizeof out.endpoint_port);
  std::memcpy(&out.endpoint, endpoint.data(), sizeof out.endpoint);
  out.port = ntohs(out.port);
  out.endpoint_port = ntohs(out.endpoint_port);
  out.endpoint = ntohl(out.endpoint);
  return out;
}

class NftDataplane final : public Dataplane {
 public:
  explicit NftDataplane(Table table) : table_(std::move(table)) {}

  Result<void, Failure> commit(const Transaction& commands) override { return table_.commit(commands); }
  Result<bool> intact() override { return table_.intact(); }

  Result<void> forget_udp(const std::function<bool(const netfilter::Flow&)>& stale) override {
    const auto forgotten = netfilter::forget_udp_flows(stale);
    if (!forgotten.ok()) return forgotten.error();
    return {};
  }

  Result<void> forget_clients(const std::string& map,
                              const std::function<bool(const AffinityEntry&)>& stale) override {
    Error last;
    // The second step fails if a client expires between the two steps, so both are retried.
    for (int attempt = 0; attempt < kReadAttempts; ++attempt) {
      Transaction deletions;
      COX_RETURN_IF_ERROR(table_.elements(map, [&](const Table::Element& element) {
        const auto client = parse_client(element.key, element.value);
        if (client && stale(*client))
          deletions.push_back(netfilter::DeleteElement{map, std::string(element.key)});
      }));
      const auto done = table_.commit(deletions);
      if (done.ok()) return {};
      last = done.error();
    }
    return last;
  }

  std::vector<netfilter::AddElement> remembered(
      const std::string& map, const std::function<bool(const AffinityEntry&)>& stale) override {
    return read_clients(
        map, [&](const auto& visit) { return table_.elements(map, visit); }, stale);
  }

 private:
  Table table_;
};

}  // namespace

std::vector<netfilter::AddElement> read_clients(const std::string& map, const ReadElements& read,
                                                const std::function<bool(const AffinityEntry&)>& stale) {
  Error last;
  for (int attempt = 0; attempt < kReadAttempts; ++attempt) {
    std::vector<netfilter::AddElement> out;
    const auto done = read([&](const Table::Element& element) {
      const auto client = parse_client(element.key, element.value);
      if (client && element.left_ms >= kLeastMs && !stale(*client))
        out.push_back({map, std::string(element.key), std::string(element.value), "", element.left_ms});
    });
    if (done.ok()) return out;
    if (done.error().code == ErrorCode::kNotFound) return {};  // there is no such map
    last = done.error();
  }
  log_warning("clients of Services with session affinity may be routed to different pods than before",
              {{"map", map}, {"error", last.message}});
  return {};
}

Result<std::unique_ptr<Dataplane>> make_nft_dataplane() {
  COX_ASSIGN_OR_RETURN(Table table, Table::open(kTable));
  return std::unique_ptr<Dataplane>(std::make_unique<NftDataplane>(std::move(table)));
}

Result<void> remove_table() {
  COX_ASSIGN_OR_RETURN(Table table, Table::open(kTable));
  COX_RETURN_IF_ERROR(table.remove());
  return {};
}

}  // namespace coxswain::proxy
