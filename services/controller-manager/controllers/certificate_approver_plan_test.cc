#include "services/controller-manager/controllers/certificate_approver_plan.h"

#include <catch2/catch.hpp>

namespace coxswain::controllers {
namespace {

TEST_CASE("only a node's requests for its own certificates are approved automatically") {
  const std::string client = "kubernetes.io/kube-apiserver-client", kubelet = client + "-kubelet",
                    serving = "kubernetes.io/kubelet-serving";
  const std::string token = "system:bootstrap:abcdef", a = "system:node:a", b = "system:node:b";
  struct Row {
    std::string user, group, signer, common_name, organization;
    std::vector<std::string> dns_names;
    bool ip;
    std::string right;  // empty if the request is not approved
  };
  const std::string tokens = "system:bootstrappers", nodes = "system:nodes", own = "kubelet.invalid";
  const std::vector<Row> rows = {
      {token, tokens, kubelet, a, nodes, {}, false, "nodeclient"},
      {token, tokens, kubelet, "system:node:A/b", nodes, {}, false, ""},
      {token, tokens, kubelet, a, "system:masters", {}, false, ""},
      {token, tokens, client, a, nodes, {}, false, ""},
      {token, tokens, serving, a, nodes, {own}, false, ""},
      {token, tokens, client, "system:kube-proxy", "coxswain:on:", {}, false, ""},
      {"kubernetes-admin", "system:masters", kubelet, a, nodes, {}, false, ""},
      {a, nodes, kubelet, a, nodes, {}, false, "selfnodeclient"},
      {a, "other", kubelet, a, nodes, {}, false, ""},
      {a, nodes, kubelet, b, nodes, {}, false, ""},
      {a, nodes, client, b, nodes, {}, false, ""},
      {a, nodes, serving, a, nodes, {own}, false, "selfnodeclient"},
      {a, nodes, serving, b, nodes, {own}, false, ""},
      {a, nodes, serving, a, nodes, {own}, true, ""},
      {a, nodes, serving, a, nodes, {own, "kubernetes"}, false, ""},
      {a, nodes, serving, a, nodes, {"a"}, false, ""},
      {a, nodes, client, "system:kube-proxy", "coxswain:on:a", {}, false, "selfnodeclient"},
      {a, nodes, client, "system:coxswain-dns", "coxswain:on:a", {}, false, "selfnodeclient"},
      {a, nodes, client, "system:coxswain-dns", "coxswain:on:b", {}, false, ""},
      {a, nodes, client, "system:kube-scheduler", "coxswain:on:a", {}, false, ""},
      {a, nodes, "example.com/signer", "system:kube-proxy", "coxswain:on:a", {}, false, ""},
  };
  for (const Row& row : rows) {
    INFO(row.user << " asks " << row.signer << " for " << row.common_name << " in " << row.organization);
    const std::optional<Approval> approval =
        plan_approval({row.user,
                       {row.group},
                       row.signer,
                       {"digital signature", row.signer == serving ? "server auth" : "client auth"},
                       {{row.common_name}, {row.organization}, !row.dns_names.empty(), row.ip},
                       row.dns_names});
    CHECK(approval.value_or(Approval{}) == Approval{row.right, row.right == "nodeclient" ? "a" : ""});
  }
}

TEST_CASE("a token counts each joining node once, and admits no node beyond its limit") {
  struct Row {
    std::string left, last_node;
    std::optional<std::int64_t> after;
  };
  const std::vector<Row> rows = {{"1", "", 0},   {"3", "b", 2},  {"3", "a", 3},   {"0", "a", 0},
                                 {"0", "b", {}}, {"-1", "", {}}, {"many", "", {}}};
  for (const Row& row : rows) {
    INFO(row.left << " after " << row.last_node);
    CHECK(nodes_left_after("a", row.left, row.last_node) == row.after);
  }
  CHECK(token_secret_of("system:bootstrap:abcdef") == "bootstrap-token-abcdef");
  for (const char* user : {"alice", "system:bootstrap:", "system:bootstrap:a/../b"})
    CHECK(token_secret_of(user).empty());
}

}  // namespace
}  // namespace coxswain::controllers
