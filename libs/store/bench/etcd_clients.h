// Runs the same workloads against Debian's etcd, over a few gRPC connections without TLS.
#pragma once

#include <vector>

#include "libs/store/bench/clients.h"
#include "libs/store/conformance/etcd_server.h"

namespace coxswain::store::bench {

// Returns the leader of a running etcd.
int etcd_leader(const testing::EtcdServer& etcd, int members);

// Measures throughput. The clients share eight connections, each with its own thread. processor_seconds
// counts only the clients.
Done etcd_put(const testing::EtcdServer& etcd, int member, const Work& work);
Done etcd_read_fresh(const testing::EtcdServer& etcd, int member, const Work& work);
void etcd_fill(const testing::EtcdServer& etcd, int member, const Work& work);  // writes each key once

std::vector<double> etcd_put_one_by_one(const testing::EtcdServer& etcd, const Work& work);

}  // namespace coxswain::store::bench
