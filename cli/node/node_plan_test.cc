#include "cli/node/node_plan.h"

#include <catch2/catch.hpp>

namespace coxswain::cli {
namespace {

NodeOptions good_join_options() {
  NodeOptions options;
  options.server = "https://192.0.2.1:7443";
  options.ca_hash = "sha256:" + std::string(64, 'a');
  options.name = "worker";
  options.ip = "192.0.2.2";
  return options;
}

TEST_CASE("a join warns of a disk that is too full for the default thresholds") {
  NodeOptions options = good_join_options();
  CHECK(disk_warning(options, 150, 1000).empty());
  CHECK_FALSE(disk_warning(options, 149, 1000).empty());
  options.kubelet_flags = {"eviction-hard=nodefs.available<1Gi"};
  CHECK(disk_warning(options, 149, 1000).empty());
}

TEST_CASE("the address of a server has nothing that a shell or a kubeconfig would interpret") {
  for (const char* url : {"https://192.0.2.1:6443", "https://api.example.com"})
    CHECK(parse_server_url(url).ok());
  for (const char* url : {"", "192.0.2.1:6443", "http://a", "https://", "https://a:0", "https://a:65536",
                          "https://a/b", "https://a;reboot", "https://a:1\nb: c"}) {
    INFO(url);
    CHECK_FALSE(parse_server_url(url).ok());
  }
}

TEST_CASE("options of a join cannot add lines to the files of the supervisor") {
  CHECK(check_join_options(good_join_options()).ok());
  for (const auto member : {&NodeOptions::name, &NodeOptions::ip, &NodeOptions::data_dir,
                            &NodeOptions::docker_socket, &NodeOptions::server, &NodeOptions::ca_hash}) {
    NodeOptions options = good_join_options();
    options.*member += "\ncheck=reboot";
    CHECK_FALSE(check_join_options(options).ok());
  }
  NodeOptions options = good_join_options();
  options.dns_flags = {"port=1\ncheck=reboot"};
  CHECK_FALSE(check_join_options(options).ok());
}

TEST_CASE("no kubelet flag can hide the kubelet's pods from node leave") {
  for (const char* flag : {"root-dir=/data", "node-name=other", "docker-socket=/run/other.sock"}) {
    NodeOptions options = good_join_options();
    options.kubelet_flags = {"max-pods=50", flag};
    CHECK_FALSE(check_join_options(options).ok());
  }
}

TEST_CASE("the supervisor checks a daemon's health without a helper program") {
  CHECK_THAT(plan_node_daemons(good_join_options(), {"/bin", "/etc/resolv.conf"}).at(0).wanted,
             Catch::Contains("check=/bin/coxswain-supervisor\ncheck=ask\ncheck=--any-status\ncheck=/"));
}

TEST_CASE("a flag for a daemon replaces its default") {
  NodeOptions options = good_join_options();
  options.proxy_flags = {"client-cidrs=10.0.0.0/8"};
  const std::string proxy = plan_node_daemons(options, {"/bin", "/etc/resolv.conf"}).at(1).wanted;
  CHECK_THAT(proxy, Catch::Contains("command=--client-cidrs=10.0.0.0/8\n") && !Catch::Contains("none"));
  CHECK_THAT(proxy, Catch::Contains(",6443,7443,"));
}

}  // namespace
}  // namespace coxswain::cli
