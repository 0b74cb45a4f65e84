// Tests which objects a node may read, and which objects its mirror pods may reference.
#include <memory>
#include <string>
#include <utility>

#include "libs/common/base/strings.h"
#include "libs/registry/test_cluster.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

const std::string kDefault = "/api/v1/namespaces/default";
const std::string kPods = kDefault + "/pods";
const std::string kVolumes = "/api/v1/persistentvolumes";
const std::string kMerge = "application/merge-patch+json";
const std::string kContainers = R"("containers":[{"name":"c","image":"i"}])";

// Administrators write through one api-server, and nodes ask another one.
struct NodeCluster : Cluster {
  Registry nodes{*store, Options()};
  NodeCluster() { REQUIRE(nodes.bootstrap().ok()); }

  std::shared_ptr<LocalExchange> ask(const std::string& node, const std::string& method,
                                     const std::string& target, const std::string& body = {}) {
    const std::string patch_type = body.starts_with('[') ? "application/json-patch+json" : kMerge;
    http::Request request =
        make_request(method, target, body, method == "PATCH" ? patch_type : "application/json");
    request.peer = {"system:node:" + node, {"system:nodes"}};
    auto exchange = std::make_shared<LocalExchange>(std::move(request));
    nodes.handle(exchange);
    REQUIRE(exchange->wait_done());
    return exchange;
  }
  int get(const std::string& node, const std::string& target) { return ask(node, "GET", target)->status(); }
  void add_pod(const std::string& name, const std::string& node, const std::string& spec = kContainers) {
    json("POST", kPods, 201,
         R"({"metadata":{"name":")" + name + R"("},"spec":{"nodeName":")" + node + "\"," + spec + "}}");
  }
  void remove_pod(const std::string& name) {
    json("DELETE", kPods + "/" + name, 200, R"({"gracePeriodSeconds":0})");
  }
};

std::string volume(const std::string& source) {
  return kContainers + R"(,"volumes":[{"name":"v",)" + source + "}]";
}
std::string container(const std::string& members) {
  return R"("containers":[{"name":"c","image":"i",)" + members + "}]";
}
std::string variable(const std::string& from) {
  return R"("env":[{"name":"A","valueFrom":{")" + from + R"(":{"name":"x","key":"k"}}}])";
}

struct Use {
  std::string spec;
  std::string object;  // RESOURCE/NAME
};
const Use kUses[] = {
    {kContainers + R"(,"imagePullSecrets":[{"name":"x"}])", "secrets/x"},
    {container(variable("secretKeyRef")), "secrets/x"},
    {container(variable("configMapKeyRef")), "configmaps/x"},
    {container(R"("envFrom":[{"secretRef":{"name":"x"}}])"), "secrets/x"},
    {container(R"("envFrom":[{"configMapRef":{"name":"x"}}])"), "configmaps/x"},
    {kContainers + R"(,"initContainers":[{"name":"i","image":"i",)" + variable("secretKeyRef") + "}]",
     "secrets/x"},
    {volume(R"("secret":{"secretName":"x"})"), "secrets/x"},
    {volume(R"("configMap":{"name":"x"})"), "configmaps/x"},
    {volume(R"("projected":{"sources":[{"secret":{"name":"x"}}]})"), "secrets/x"},
    {volume(R"("projected":{"sources":[{"configMap":{"name":"x"}}]})"), "configmaps/x"},
    {volume(R"("csi":{"driver":"a.b","nodePublishSecretRef":{"name":"x"}})"), "secrets/x"},
    {volume(R"("persistentVolumeClaim":{"claimName":"x"})"), "persistentvolumeclaims/x"},
    {volume(R"("ephemeral":{"volumeClaimTemplate":{"spec":{"accessModes":["ReadWriteOnce"],)"
            R"("resources":{"requests":{"storage":"1Gi"}}}}})"),
     "persistentvolumeclaims/p-v"},
};

}  // namespace

// The objects do not exist, so a 404 shows that the node is authorized to read them.
TEST_CASE("a node may read the objects that its pods reference while the pods exist") {
  NodeCluster cluster;
  cluster.add_pod("plain", "n2");
  for (const Use& use : kUses) {
    CAPTURE(use.spec);
    CHECK(cluster.get("n1", kDefault + "/" + use.object) == 403);
    cluster.add_pod("p", "n1", use.spec);
    for (const std::string object : {"secrets/x", "secrets/y", "configmaps/x", "persistentvolumeclaims/x",
                                     "persistentvolumeclaims/p-v", "serviceaccounts/x"}) {
      CAPTURE(object);
      CHECK(cluster.get("n1", kDefault + "/" + object) == (object == use.object ? 404 : 403));
    }
    CHECK(cluster.get("n1", kDefault + "/serviceaccounts/default") == 200);
    CHECK(cluster.get("n1", "/api/v1/namespaces/kube-system/" + use.object) == 403);
    CHECK(cluster.get("n2", kDefault + "/" + use.object) == 403);
    cluster.remove_pod("p");
    cluster.add_pod("p", "n2", use.spec);  // a StatefulSet reuses pod names like this
    CHECK(cluster.get("n1", kDefault + "/" + use.object) == 403);
    cluster.remove_pod("p");
  }
}

TEST_CASE("a node may read as soon as a pod is bound or gets an ephemeral container") {
  NodeCluster cluster;
  const std::string secret = kDefault + "/secrets/x", map = kDefault + "/configmaps/x";
  cluster.json("POST", kDefault + "/secrets", 201, R"({"metadata":{"name":"x"}})");
  cluster.add_pod("p", "", container(variable("secretKeyRef")));
  CHECK(
      cluster.ask("n1", "GET", secret)
          ->body()
          .contains(
              R"(secrets \"x\" is forbidden: User \"system:node:n1\" cannot get resource \"secrets\" in API group )"
              R"(\"\" in the namespace \"default\": no relationship found between node 'n1' and this object)"));
  cluster.json("POST", kPods + "/p/binding", 201, R"({"metadata":{"name":"p"},"target":{"name":"n1"}})");
  CHECK(cluster.get("n1", secret) == 200);
  CHECK(cluster.get("n1", map) == 403);
  cluster.json(
      "PATCH", kPods + "/p/ephemeralcontainers", 200,
      R"({"spec":{"ephemeralContainers":[{"name":"e","image":"i",)" + variable("configMapKeyRef") + "}]}}",
      kMerge);
  CHECK(cluster.get("n1", map) == 404);

  const std::string named = "secrets?fieldSelector=metadata.name%3Dx";
  CHECK(cluster.get("n1", kDefault + "/" + named) == 200);
  CHECK(cluster.get("n1", "/api/v1/" + named) == 403);
  for (const std::string& target :
       {kDefault + "/" + named, kDefault + "/" + named + "&watch=1&timeoutSeconds=1",
        secret + "?resourceVersion=0"}) {
    CAPTURE(target);
    CHECK(cluster.get("n2", target) == 403);
  }
  for (const std::string node : {"n1", "n2"}) {
    const auto review = cluster.ask(node, "POST", "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
                                    R"({"spec":{"resourceAttributes":{"namespace":"default","verb":"get",)"
                                    R"("resource":"secrets","name":"x"}}})");
    CHECK((review->body().contains(R"("allowed":true)")) == (node == "n1"));
  }
}

TEST_CASE("only the annotation makes a pod a mirror pod") {
  NodeCluster cluster;
  const std::string key = R"({"kubernetes.io/config.mirror":"x"})";
  for (const auto& [member, status] : {std::pair("labels", 404), std::pair("annotations", 403)}) {
    CAPTURE(member);
    cluster.json("POST", kPods, 201,
                 R"({"metadata":{"name":"p",")" + std::string(member) + "\":" + key +
                     R"(},"spec":{"nodeName":"n1",)" + volume(R"("configMap":{"name":"x"})") + "}}");
    CHECK(cluster.get("n1", kDefault + "/configmaps/x") == status);
    cluster.remove_pod("p");
  }
}

TEST_CASE("a node cannot read the pods, Lease or VolumeAttachments of another node") {
  NodeCluster cluster;
  cluster.add_pod("p", "n1");
  const std::string storage = "/apis/storage.k8s.io/v1";
  cluster.json("POST", storage + "/volumeattachments", 201,
               R"({"metadata":{"name":"a"},"spec":{"attacher":"a.b","nodeName":"n1",)"
               R"("source":{"persistentVolumeName":"v"}}})");
  cluster.json("POST", storage + "/csinodes", 201, R"({"metadata":{"name":"n1"},"spec":{"drivers":[]}})");
  const std::string leases = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";
  cluster.json("POST", leases, 201, R"({"metadata":{"name":"n1"}})");
  for (const std::string& target : {kPods + "/p", kPods + "?fieldSelector=metadata.name%3Dp", leases + "/n1",
                                    storage + "/volumeattachments/a", storage + "/csinodes/n1"}) {
    CAPTURE(target);
    CHECK(cluster.get("n1", target) == 200);
    CHECK(cluster.get("n2", target) == 403);
  }
  CHECK(cluster.get("n2", "/api/v1/pods?fieldSelector=metadata.name%3Dp") == 403);
  CHECK(cluster.get("n2", kPods + "/p?fieldSelector=spec.nodeName%3Dn2") == 403);
  // The answer to a write that changes nothing would contain the pod, too.
  CHECK(cluster.ask("n2", "PATCH", kPods + "/p/status", "{}")->status() == 403);
  // The errors of these patches would reveal the name of the pod's container.
  for (const char* patch : {R"([{"op":"copy","from":"/spec/containers/0/name","path":"/metadata/name"}])",
                            R"([{"op":"test","path":"/spec/containers/0/name","value":"a guess"}])"})
    CHECK(cluster.ask("n2", "PATCH", kPods + "/p/status", patch)->status() == 403);
  // A conflict would reveal the pod's UID, or that a guessed UID is wrong.
  CHECK(cluster.ask("n2", "DELETE", kPods + "/p", R"({"preconditions":{"uid":"a guess"}})")->status() == 403);
  CHECK(cluster.ask("n2", "PUT", kPods + "/p/status", R"({"metadata":{"name":"p","resourceVersion":"1"}})")
            ->status() == 403);
  cluster.json("DELETE", kPods + "/p", 200);
  CHECK(cluster.ask("n2", "DELETE", kPods + "/p")->status() == 403);
}

TEST_CASE("a node reads the volumes of its pods and those on its disk") {
  NodeCluster cluster;
  const auto add = [&](const std::string& name, const std::string& spec) {
    cluster.json("POST", kVolumes, 201,
                 R"({"metadata":{"name":")" + name +
                     R"("},"spec":{"capacity":{"storage":"1Gi"},"accessModes":["ReadWriteOnce"],)" + spec +
                     "}}");
  };
  add("bound", R"("hostPath":{"path":"/a"},"claimRef":{"namespace":"default","name":"x"})");
  add("free", R"("hostPath":{"path":"/b"})");
  add("local", R"("csi":{"driver":"local.coxswain.io","volumeHandle":"local"},"nodeAffinity":{"required":{)"
               R"("nodeSelectorTerms":[{"matchExpressions":[{"key":"kubernetes.io/hostname","operator":"In",)"
               R"("values":["n2"]}]}]}})");
  cluster.add_pod("p", "n1", volume(R"("persistentVolumeClaim":{"claimName":"x"})"));
  for (const auto& [name, reader] :
       {std::pair("bound", "n1"), std::pair("free", ""), std::pair("local", "n2")}) {
    for (const std::string node : {"n1", "n2"}) {
      CAPTURE(name, node);
      CHECK(cluster.get(node, kVolumes + "/" + name) == (node == reader ? 200 : 403));
      CHECK(cluster.ask(node, "PATCH", kVolumes + "/" + name, "{}")->status() == 403);
    }
  }
  const json::Value review =
      cluster.json("POST", "/apis/authorization.k8s.io/v1/namespaces/other/localsubjectaccessreviews", 201,
                   R"({"spec":{"user":"system:node:n1","groups":["system:nodes"],"resourceAttributes":)"
                   R"({"namespace":"other","verb":"get","resource":"persistentvolumes","name":"bound"}}})");
  CHECK_FALSE(review.find("status")->get_bool("allowed"));
  const std::string labelled = kVolumes + "?labelSelector=coxswain.io%2Fdeleted-on-node%3Dn2";
  CHECK(cluster.get("n2", labelled) == 200);
  CHECK(cluster.get("n1", labelled) == 403);
  CHECK(cluster.get("n2", kVolumes) == 403);
  CHECK(cluster.get("n2", kVolumes + "?fieldSelector=metadata.name%3Dfree") == 403);
}

TEST_CASE("a role can let a node read objects that its pods do not use") {
  Cluster cluster;
  cluster.json(
      "POST", "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", 201,
      R"({"metadata":{"name":"b"},"roleRef":{"kind":"ClusterRole","name":"system:node",)"
      R"("apiGroup":"rbac.authorization.k8s.io"},"subjects":[{"kind":"User","name":"system:node:n1"}]})");
  Registry nodes(*cluster.store, Options());
  REQUIRE(nodes.bootstrap().ok());
  http::Request request = make_request("GET", kDefault + "/secrets/x");
  request.peer = {"system:node:n1", {"system:nodes"}};
  const auto exchange = std::make_shared<LocalExchange>(std::move(request));
  nodes.handle(exchange);
  REQUIRE(exchange->wait_done());
  CHECK(exchange->status() == 404);
}

TEST_CASE("a node cannot make its pods name other objects") {
  NodeCluster cluster;
  const std::string uid = cluster.json("POST", "/api/v1/nodes", 201, R"({"metadata":{"name":"n1"}})")
                              .get_string_path({"metadata", "uid"});
  const auto mirror = [&](const std::string& spec) {
    return cluster.ask(
        "n1", "POST", kPods,
        R"({"metadata":{"name":"p","annotations":{"kubernetes.io/config.mirror":"x"},)"
        R"("ownerReferences":[{"apiVersion":"v1","kind":"Node","name":"n1","controller":true,"uid":")" +
            uid + R"("}]},"spec":{"nodeName":"n1",)" + spec + "}}");
  };
  for (const Use& use : kUses) {
    CAPTURE(use.spec);
    const std::string resource = use.object.substr(0, use.object.find('/'));
    const std::string refusal = resource == "secrets" ? "a mirror pod may not reference "
                                                      : R"(node \"n1\" can not create pods that reference )";
    CHECK(mirror(use.spec)->body().contains(refusal + resource));
  }
  CHECK(mirror(volume(R"("hostPath":{"path":"/a"})"))->body().contains("pods/mirror"));
  cluster.json("POST", kPods, 201,
               R"({"metadata":{"name":"p","annotations":{"kubernetes.io/config.mirror":"x"}},)"
               R"("spec":{"nodeName":"n1",)" +
                   kContainers + "}}");
  const auto write_status = [&](const std::string& pod, const std::string& patch) {
    return cluster.ask("n1", "PATCH", kPods + "/" + pod + "/status", patch)->status();
  };
  CHECK(write_status("p", R"({"metadata":{"annotations":null}})") == 422);  // refused for every user

  const std::string claims = "/apis/resource.k8s.io/v1/namespaces/default/resourceclaims/";
  cluster.add_pod("q", "n1",
                  kContainers + R"(,"resourceClaims":[{"name":"a","resourceClaimName":"x"},)"
                                R"({"name":"b","resourceClaimTemplateName":"t"}])");
  const std::string made = R"({"status":{"resourceClaimStatuses":[{"name":"b","resourceClaimName":"y"}]}})";
  CHECK(write_status("q", made) == 403);
  CHECK(cluster.get("n1", claims + "x") == 404);
  CHECK(cluster.get("n1", claims + "y") == 403);
  cluster.json("PATCH", kPods + "/q/status", 200, made, kMerge);
  CHECK(cluster.get("n1", claims + "y") == 404);
  CHECK(write_status("q", R"({"status":{"message":"m"}})") == 200);
  CHECK(cluster.get("n1", claims + "y") == 404);
  cluster.json("PATCH", kPods + "/q/status", 200, R"({"status":{"resourceClaimStatuses":null}})", kMerge);
  CHECK(cluster.get("n1", claims + "x") == 404);
  CHECK(cluster.get("n1", claims + "y") == 403);

  // Earlier releases allowed nodes to create such pods.
  cluster.json("POST", kPods, 201,
               R"({"metadata":{"name":"old","annotations":{"kubernetes.io/config.mirror":"x"}},)"
               R"("spec":{"nodeName":"n1",)" +
                   volume(R"("configMap":{"name":"x"})") + "}}");
  CHECK(cluster.get("n1", kDefault + "/configmaps/x") == 403);
}

TEST_CASE("a node gets tokens only for the audiences that the pod names") {
  NodeCluster cluster;
  cluster.add_pod("usual", "n1");
  cluster.add_pod(
      "vault", "n1",
      R"("automountServiceAccountToken":false,)" +
          volume(R"("projected":{"sources":[{"serviceAccountToken":{"audience":"vault","path":"t"}}]})"));
  struct Row {
    std::string pod, audiences;
    int status;
  };
  for (const Row& row :
       {Row{"usual", "", 201}, Row{"usual", R"("vault")", 403}, Row{"vault", R"("vault")", 201},
        Row{"vault", "", 403}, Row{"vault", R"("vault","sts")", 403}}) {
    CAPTURE(row.pod, row.audiences);
    CHECK(cluster
              .ask("n1", "POST", kDefault + "/serviceaccounts/default/token",
                   R"({"spec":{"audiences":[)" + row.audiences +
                       R"(],"boundObjectRef":{"kind":"Pod","name":")" + row.pod + "\"}}}")
              ->status() == row.status);
  }
}

TEST_CASE("a node cannot request the certificate of another node") {
  const std::string of_n1 = R"(-----BEGIN CERTIFICATE REQUEST-----
MIHsMIGSAgEAMDAxFTATBgNVBAoMDHN5c3RlbTpub2RlczEXMBUGA1UEAwwOc3lz
dGVtOm5vZGU6bjEwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAQFnA4ntxCZJoMd
XNW/fhyDsJT9nJpjljf1vX66gigZoO88VzAI3syWcPS/PHngbXVZEy2ImFNC28op
r3dZZLOvoAAwCgYIKoZIzj0EAwIDSQAwRgIhAL98LlOR3TIvwIwutnP5jj6vwZNa
TOy8m4JZ/V/64CDtAiEA6OPbv8tyOeMZXs4EmgMgS+pHHjey/QuUwv4kvcJ0SJE=
-----END CERTIFICATE REQUEST-----
)";
  NodeCluster cluster;
  for (const std::string signer : {"kubelet-serving", "kube-apiserver-client-kubelet"}) {
    for (const std::string node : {"n1", "n2"}) {
      CAPTURE(signer, node);
      CHECK(cluster
                .ask(node, "POST", "/apis/certificates.k8s.io/v1/certificatesigningrequests",
                     R"({"metadata":{"generateName":"r"},"spec":{"usages":["digital signature"],)"
                     R"("signerName":"kubernetes.io/)" +
                         signer + R"(","request":")" + base64_encode(of_n1) + "\"}}")
                ->status() == (node == "n1" ? 201 : 403));
    }
  }
}
