#include "services/controller-manager/controllers/certificate_signer_plan.h"

#include <catch2/catch.hpp>

#include "libs/common/base/strings.h"

namespace coxswain::controllers {

TEST_CASE("each built-in signer signs only requests that match its purpose") {
  const std::string client = "kube-apiserver-client", kubelet = client + "-kubelet",
                    server = "kubelet-serving";
  const std::vector<std::string> node = {"system:node:a"}, nodes = {"system:nodes"};
  struct Row {
    std::string signer;
    pki::RequestedNames names;
    std::string usages;
    std::string refusal;  // the expected prefix of the error
  };
  const Row rows[] = {
      {client, {{"jane"}, {"team"}}, "client auth", ""},
      {client, {{"jane"}}, "digital signature", "missing required usage"},
      {client, {{"jane"}}, "client auth,server auth", "invalid usage for client certificate: server auth"},
      {client, {{"jane"}}, "client auth,cert sign", "invalid usage"},
      {client, {{"jane"}, {"team", "system:masters"}}, "client auth", "the subject has"},
      {client, {{"jane", "kube-apiserver-kubelet-client"}}, "client auth", "the subject has"},
      {client, {{"system:store-member:1"}}, "client auth", "the subject has"},
      {client, {{"system:apiserver"}}, "client auth", "the subject has"},
      {client, {{"front-proxy-client"}}, "client auth", "the subject has"},
      {kubelet, {node, nodes}, "client auth,digital signature", ""},
      {kubelet, {node, nodes}, "client auth", "usages did not match"},
      {kubelet, {node, nodes, true}, "client auth,digital signature", "DNS subjectAltNames"},
      {kubelet, {node, {"system:nodes", "team"}}, "client auth,digital signature", "subject organization"},
      {kubelet, {{"system:node:a", "jane"}, nodes}, "client auth,digital signature", "subject common name"},
      {server, {node, nodes, true}, "server auth,digital signature,key encipherment", ""},
      {server, {node, nodes}, "server auth,digital signature", "DNS or IP"},
      {server, {node, nodes, true}, "server auth,client auth,digital signature", "usages did not match"},
  };
  for (const Row& row : rows) {
    INFO(row.signer << ": " << row.usages << ": " << row.refusal);
    const auto grant =
        plan_certificate("kubernetes.io/" + row.signer, row.names, split(row.usages, ','), {}, 0);
    REQUIRE(grant.ok() == row.refusal.empty());
    if (grant.ok())
      CHECK((grant->server == (row.signer == server) && grant->client != grant->server));
    else
      CHECK_THAT(grant.error().message, Catch::StartsWith(row.refusal));
  }
}

TEST_CASE("a certificate is valid for the requested duration, but at most for a year") {
  const auto seconds = [](std::optional<std::int32_t> asked) {
    return plan_certificate("kubernetes.io/kube-apiserver-client", {}, {"client auth"}, asked, 0)
               ->end_unix_ms /
           1000;
  };
  CHECK(seconds(3600) == 3600);
  CHECK(seconds({}) == 31'536'000);
  CHECK(seconds(2'000'000'000) == 31'536'000);
}

}  // namespace coxswain::controllers
