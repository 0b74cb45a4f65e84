#include "libs/common/base/clock.h"
#include "services/controller-manager/test_cluster.h"

namespace coxswain::controllers {
namespace {

const std::string kRequests = "/apis/certificates.k8s.io/v1/certificatesigningrequests";
const std::string kRequestPem =
    "LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlIR01HNENBUUF3RERFS01BZ0dBMVVFQXd3QmRUQlpNQk1HQnlx"
    "R1NNNDlBZ0VHQ0NxR1NNNDlBd0VIQTBJQQpCR0tpMm1YYTM3MEpTNGFoKzNaclp5Z3hJdXdPV3Y4MEViVlJCanBSTnZhdmxmdVg4"
    "aGdOS0lmVEZvZ0JnWXF2Ck8yRy91MVYzTkJFK2lha3ZWZ0RicXBxZ0FEQUtCZ2dxaGtqT1BRUURBZ05JQURCRkFpRUE1QUovd3NT"
    "QlZNdGwKOGJENFJLb3hiRUZPT01CRXRNZVJxVGNkNnNvVThyOENJQzk2ZjlZRGx3OUxSVjZIUGF4MG9rcjhFVmRLYy9mWAo4cWJH"
    "QjcvdDBhRi8KLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg==";

TEST_CASE("a CertificateSigningRequest is deleted an hour after its outcome") {
  TestCluster cluster;
  const auto create = [&](const std::string& name, const std::string& outcome, std::int64_t minutes_ago) {
    cluster.api.json("POST", kRequests, 201,
                     R"({"metadata":{"name":")" + name + R"("},"spec":{"request":")" + kRequestPem +
                         R"(","signerName":"a.io/b","usages":["client auth"]}})");
    if (outcome.empty()) return;
    const std::string time = format_rfc3339(system_clock().unix_ms() - minutes_ago * 60'000);
    cluster.api.json("PATCH", kRequests + "/" + name + "/approval", 200,
                     R"({"status":{"conditions":[{"type":")" + outcome +
                         R"(","status":"True","lastUpdateTime":")" + time + R"("}]}})",
                     "application/merge-patch+json");
  };
  create("a-pending", "", 0);
  create("b-just-denied", "Denied", 30);
  create("c-waits-for-its-signer", "Approved", 90);
  create("d-denied", "Denied", 90);
  cluster.run("signing_request_cleaner");
  CHECK(eventually([&] { return cluster.api.send("GET", kRequests + "/d-denied")->status() == 404; }));
  for (const char* name : {"a-pending", "b-just-denied", "c-waits-for-its-signer"})
    cluster.api.json("GET", kRequests + "/" + name, 200);
}

}  // namespace
}  // namespace coxswain::controllers
