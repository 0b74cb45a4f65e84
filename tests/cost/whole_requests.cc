// Measures whole requests against an in-memory store, including the work of updates on the stored object.
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/test_cluster.h"
#include "tests/cost/counters.h"
#include "tests/cost/requests.h"

namespace coxswain::cost {
namespace {

struct Sent {
  std::string method;
  std::string target;
  std::string body;
  std::string type = "application/json";
};

// `before` creates the initial state and must succeed. Only `request` is measured.
struct Scene {
  std::vector<Sent> before;
  Sent request;
  // Metadata for a ConfigMap x that is written directly to the store. It has more entries than a request may
  // set, as if an earlier release had stored it. If empty, no ConfigMap is stored.
  std::string stored{};
};

void store_config_map(registry::Cluster& cluster, const std::string& metadata) {
  const auto object = json::parse(
      R"({"kind":"ConfigMap","apiVersion":"v1","metadata":{"name":"x","namespace":"default","uid":"u",)" +
      metadata + "}}");
  REQUIRE(object.ok());
  const registry::Encoded encoded = registry::encode(*object);
  store::Txn txn;
  txn.ops.push_back(
      {store::Op::Type::kPut, "/registry/core/configmaps/default/x", encoded.bytes, encoded.splice_at});
  REQUIRE(cluster.store->txn_wait(std::move(txn)).ok());
}

Row request_row(std::string_view name, std::function<Scene(std::size_t bytes)> scene_of) {
  return {name, [=](std::size_t bytes) {
            const Scene scene = scene_of(bytes);
            auto cluster = std::make_shared<registry::Cluster>();
            std::size_t sent = scene.request.body.size() + scene.stored.size();
            if (!scene.stored.empty()) store_config_map(*cluster, scene.stored);
            for (const Sent& each : scene.before) {
              const auto answer = cluster->send(each.method, each.target, each.body, each.type);
              INFO(name << ": " << answer->status() << " " << answer->body().substr(0, 1000));
              REQUIRE(answer->status() < 300);
              sent += each.body.size();
            }
            return Work{sent, [cluster, request = scene.request] {
                          (void)cluster->send(request.method, request.target, request.body, request.type);
                        }};
          }};
}

const std::string kCore = "/api/v1/namespaces/default/";
constexpr std::size_t kMostStored = 1'200'000;   // the store accepts objects of up to 1.5 MiB
constexpr std::size_t kMostParts = 100'000;      // the limit for lists of structs, whose defaults take memory
constexpr std::size_t kMostContainers = 60'000;  // containers have the most defaults

// Each parsed copy of such a pod takes 13 times its text, so no request may hold three (decision 0086).
void add_dense_pods(std::vector<Row>& rows) {
  constexpr std::size_t kMostDense = 780'000;  // check_entry_limit() refuses larger ones
  const auto add = [&](std::string_view name, const Sent& request) {
    rows.push_back(request_row(name, [=](std::size_t bytes) {
      const std::string pod = fill(
          std::min(bytes, kMostDense),
          R"({"metadata":{"name":"x"},"spec":{"containers":[{"name":"c","image":"i","args":[)",
          [](std::size_t) { return R"("")"; }, "]}]}}");
      return Scene{{{"POST", kCore + "pods", pod}}, request};
    }));
  };
  const std::string pod = kCore + "pods/x", merge = "application/merge-patch+json";
  add("empty arguments: status",
      {"PATCH", pod + "/status", R"({"status":{"message":"a"}})", "application/strategic-merge-patch+json"});
  add("empty arguments: dry run",
      {"PATCH", pod + "?dryRun=All", R"({"metadata":{"labels":{"a":""}}})", merge});
  add("empty arguments: immutable field", {"PATCH", pod, R"({"spec":{"hostname":"a"}})", merge});
  add("empty arguments: resize", {"PATCH", pod + "/resize", "{}", merge});
  add("empty arguments: ephemeral containers", {"PATCH", pod + "/ephemeralcontainers", "{}", merge});
  add("empty arguments: copy",
      {"PATCH", pod, R"([{"op":"copy","from":"/spec","path":"/a"}])", "application/json-patch+json"});
  add("empty arguments: deletion", {"DELETE", pod, ""});
}

// An object is created with `before`, and changed to have `after` by a PUT to itself or to a subresource.
struct Change {
  std::string_view name;
  std::string collection;
  std::string subresource;
  std::string head;  // the JSON text that follows metadata.name
  Element before;
  Element after;
  std::string tail;
  std::size_t most_bytes = kMostStored;
};

Row change_row(Change change) {
  return request_row(change.name, [=](std::size_t bytes) {
    const std::string head = R"({"metadata":{"name":"x")" + change.head;
    const std::size_t half = std::min(bytes / 2, change.most_bytes);
    return Scene{
        {{"POST", change.collection, fill(half, head, change.before, change.tail)}},
        {"PUT", change.collection + "/x" + change.subresource, fill(half, head, change.after, change.tail)}};
  });
}

// Each element consists of `head`, its index, and `tail`.
Element numbered(const std::string& head, const std::string& tail) {
  return [=](std::size_t i) { return head + number(i) + tail; };
}
Element reversed(const std::string& head, const std::string& tail) {
  return [=](std::size_t i) { return head + number(800'000 - i) + tail; };
}

void add_deletions(std::vector<Row>& rows) {
  const std::string target = kCore + "configmaps/x";
  const auto finalizers = [](std::size_t bytes, const std::string& prefix) {
    return fill(std::min(bytes / 2, kMostStored), "", numbered("\"" + prefix + "/f", "\""), "");
  };
  const auto object = [](const std::string& names) {
    return R"({"metadata":{"name":"x","finalizers":[)" + names + "]}}";
  };
  const auto terminating = [=](std::size_t bytes, const Sent& request) {
    return Scene{{{"DELETE", target, ""}}, request, R"("finalizers":[)" + finalizers(bytes, "a") + "]"};
  };
  rows.push_back(request_row("PUT: other finalizers for a terminating object", [=](std::size_t bytes) {
    return terminating(bytes, {"PUT", target, object(finalizers(bytes, "b"))});
  }));
  rows.push_back(request_row("PUT: half of the finalizers of a terminating object", [=](std::size_t bytes) {
    return terminating(bytes, {"PUT", target, object(finalizers(bytes / 2, "a"))});
  }));
  rows.push_back(request_row("PATCH: finalizers taken off a terminating object", [=](std::size_t bytes) {
    return terminating(
        bytes, {"PATCH", target,
                R"({"metadata":{"$deleteFromPrimitiveList/finalizers":[)" + finalizers(bytes, "a") + "]}}",
                "application/strategic-merge-patch+json"});
  }));
  rows.push_back(request_row("DELETE: options", [=](std::size_t bytes) {
    return Scene{{{"POST", kCore + "configmaps", object("")}},
                 {"DELETE", target,
                  fill(
                      bytes, R"({"dryRun":[)", [](std::size_t) { return R"("All")"; }, "]}")}};
  }));
}

void add_transactions(std::vector<Row>& rows) {
  const std::string creation =
      R"({"method":"POST","path":")" + kCore + R"(configmaps","body":{"metadata":{"name":"x)";
  const auto add = [&](std::string_view name, const std::string& head, const Element& element,
                       const std::string& tail) {
    rows.push_back(request_row(name, [=](std::size_t bytes) {
      return Scene{{},
                   {"POST", "/transaction/v1", fill(bytes, R"({"requests":[)" + head, element, tail + "]}")}};
    }));
  };
  add("transaction: many requests", "",
      numbered(creation, R"("},"data":{"a":")" + std::string(7'000, 'a') + R"("}}})"), "");
  add(
      "transaction: too many requests", "", [](std::size_t) { return R"({"method":"PUT","path":"/api/"})"; },
      "");
  add(
      "transaction: numbers", creation + R"("},"unknown":[)", [](std::size_t) { return "1e9"; }, "]}}");
}

void add_pod_changes(std::vector<Row>& rows) {
  const auto add = [&](Change change) { rows.push_back(change_row(std::move(change))); };
  const std::string container = R"(},"spec":{"containers":[{"name":"c","image":"i"}],)";
  add({"PUT: tolerations of a Pod", kCore + "pods", "", container + R"("tolerations":[)",
       numbered(R"({"operator":"Exists","key":"k)", "\"}"),
       reversed(R"({"operator":"Exists","key":"k)", "\"}"), "]}}", kMostParts});
  add({"PUT: containers of a Pod in another order", kCore + "pods", "", R"(},"spec":{"containers":[)",
       numbered(R"({"image":"i","name":"c)", "\"}"), reversed(R"({"image":"i","name":"c)", "\"}"), "]}}",
       kMostContainers});
  add({"PUT: scheduling gates of a Pod", kCore + "pods", "", container + R"("schedulingGates":[)",
       numbered(R"({"name":"k)", "\"}"), reversed(R"({"name":"k)", "\"}"), "]}}", kMostParts});
  add({"PUT: conditions of a Pod", kCore + "pods", "/status",
       container + R"("nodeName":"n"},"status":{"conditions":[)",
       numbered(R"({"status":"True","type":"k)", "\"}"), reversed(R"({"status":"False","type":"k)", "\"}"),
       "]}}", kMostParts});
  add({"PUT: container statuses of a Pod", kCore + "pods", "/status",
       container + R"("nodeName":"n"},"status":{"containerStatuses":[)",
       numbered(R"({"name":"k)", R"(","state":{"terminated":{"exitCode":1}}})"),
       reversed(R"({"name":"k)", R"(","state":{"running":{}}})"), "]}}", kMostParts});
  rows.push_back(request_row("PATCH: images of a Pod", [](std::size_t bytes) {
    const std::string head = R"({"metadata":{"name":"x"},"spec":{"containers":[)";
    const std::size_t half = std::min(bytes / 2, kMostContainers);
    return Scene{
        {{"POST", kCore + "pods", fill(half, head, numbered(R"({"image":"i","name":"c)", "\"}"), "]}}")}},
        {"PATCH", kCore + "pods/x", fill(half, head, reversed(R"({"image":"j","name":"c)", "\"}"), "]}}"),
         "application/strategic-merge-patch+json"}};
  }));
  add_dense_pods(rows);
  rows.push_back(request_row("POST: annotations of a Binding", [](std::size_t bytes) {
    const std::string pod = R"({"metadata":{"name":"x"},"spec":{"containers":[{"name":"c","image":"i"}]}})";
    return Scene{{{"POST", kCore + "pods", pod}},
                 {"POST", kCore + "pods/x/binding",
                  fill(std::min(bytes, kMostStored), R"({"target":{"name":"n"},"metadata":{"annotations":{)",
                       numbered("\"k", R"(":"")"), "}}}")}};
  }));
}

void add_changes(std::vector<Row>& rows) {
  const auto add = [&](Change change) { rows.push_back(change_row(std::move(change))); };
  const Element text = numbered("\"k", R"(":"v")");
  const Element other = reversed("\"k", R"(":"w")");
  rows.push_back(request_row("PUT: labels", [=](std::size_t bytes) {
    const std::size_t half = std::min(bytes / 2, kMostStored);
    return Scene{
        {},
        {"PUT", kCore + "configmaps/x", fill(half, R"({"metadata":{"name":"x","labels":{)", other, "}}}")},
        fill(half, R"("labels":{)", text, "}")};
  }));
  add({"PUT: data of an immutable Secret", kCore + "secrets", "", R"(},"immutable":true,"data":{)",
       numbered("\"k", R"(":"YQ==")"), reversed("\"k", R"(":"Yg==")"), "}}"});
  add({"PUT: ports of a Service", kCore + "services", "", R"(},"spec":{"ports":[)",
       [](std::size_t i) {
         return "{\"name\":\"p" + number(i) + "\",\"port\":" + std::to_string(1 + i) + "}";
       },
       [](std::size_t i) {
         return "{\"name\":\"q" + number(i) + "\",\"port\":" + std::to_string(60'000 - i) + "}";
       },
       "]}}", kMostParts});
  rows.push_back(request_row("POST: node ports of many protocols", [](std::size_t bytes) {
    const Element port = [](std::size_t i) {
      const std::string protocol = i % 2 == 0 ? "TCP" : "p" + number(i);
      return R"({"protocol":")" + protocol + R"(","port":)" + std::to_string(1 + i) + "}";
    };
    return Scene{
        {},
        {"POST", kCore + "services",
         fill(bytes, R"({"metadata":{"name":"x"},"spec":{"type":"NodePort","ports":[)", port, "]}}")}};
  }));
  add({"PUT: addresses of Endpoints", kCore + "endpoints", "",
       R"(},"subsets":[{"ports":[{"port":1}],"addresses":[)",
       [](std::size_t i) {
         return "{\"ip\":\"10.1." + std::to_string(i / 250 % 250) + "." + std::to_string(1 + i % 250) + "\"}";
       },
       [](std::size_t i) {
         return "{\"ip\":\"10.2." + std::to_string(i / 250 % 250) + "." + std::to_string(1 + i % 250) + "\"}";
       },
       "]}]}", kMostParts});
  add({"PUT: taints of a Node", "/api/v1/nodes", "", R"(},"spec":{"taints":[)",
       numbered(R"({"effect":"NoSchedule","key":"k)", "\"}"),
       reversed(R"({"effect":"NoSchedule","key":"k)", "\"}"), "]}}", kMostParts});
  add({"PUT: conditions of a Node", "/api/v1/nodes", "/status", R"(},"status":{"conditions":[)",
       numbered(R"({"status":"True","type":"k)", "\"}"), reversed(R"({"status":"True","type":"k)", "\"}"),
       "]}}", kMostParts});
  add({"PUT: finalizers of a Namespace", "/api/v1/namespaces", "/finalize", R"(},"spec":{"finalizers":[)",
       numbered("\"a/f", "\""), reversed("\"a/f", "\""), "]}}"});
  const std::string deployment =
      R"(},"spec":{"selector":{"matchLabels":{"a":"b"}},"template":{"metadata":{"labels":{"a":"b"}},"spec":{"containers":[)";
  add({"PUT: containers of a Deployment", "/apis/apps/v1/namespaces/default/deployments", "", deployment,
       numbered(R"({"image":"i","name":"c)", "\"}"), reversed(R"({"image":"j","name":"c)", "\"}"), "]}}}}",
       kMostContainers});
  add({"PUT: scale", "/apis/apps/v1/namespaces/default/deployments", "/scale", deployment,
       numbered(R"({"image":"i","name":"c)", "\"}"), reversed(R"({"image":"j","name":"c)", "\"}"), "]}}}}",
       kMostContainers});
}

Sent apply_of(const std::string& manager, const std::string& body) {
  return {"PATCH", kCore + "configmaps/x?fieldManager=" + manager, body, "application/apply-patch+yaml"};
}

void add_applies(std::vector<Row>& rows) {
  constexpr std::size_t kMostOwned = 500'000;  // managedFields double the size of the object
  const std::string head = R"({"kind":"ConfigMap","apiVersion":"v1","metadata":{"name":"x",)";
  const auto add = [&](std::string_view name, const std::string& start, const Element& before,
                       const Element& after, const std::string& tail, const std::string& manager) {
    rows.push_back(request_row(name, [=](std::size_t bytes) {
      const std::size_t half = std::min(bytes / 2, kMostOwned);
      return Scene{{apply_of("first", fill(half, head + start, before, tail))},
                   apply_of(manager, fill(half, head + start, after, tail))};
    }));
  };
  const std::string labels = R"("labels":{)";
  const Element label = numbered("\"k", R"(":"v")");
  const std::string data = R"("namespace":"default"},"data":{)";
  add("apply: other keys", data, label, reversed("\"k", R"(":"v")"), "}}", "first");
  add("apply: conflicts", data, label, numbered("\"k", R"(":"w")"), "}}", "second");
  add(
      "apply: a key again and again", data, label, [](std::size_t) { return R"("k":"v")"; }, "}}", "first");
  rows.push_back(request_row("apply: other finalizers", [=](std::size_t bytes) {
    const std::size_t half = std::min(bytes / 2, kMostOwned);
    const std::string start = R"("finalizers":[)";
    return Scene{{},
                 apply_of("first", fill(half, head + start, reversed("\"a/f", "\""), "]}}")),
                 fill(half, start, numbered("\"a/f", "\""), "]")};
  }));
  rows.push_back(request_row("apply: many changes beside many managers", [=](std::size_t bytes) {
    const std::size_t half = std::min(bytes / 2, kMostOwned);
    const Element manager =
        numbered(R"({"operation":"Apply","apiVersion":"v1","fieldsType":"FieldsV1","manager":"m)",
                 R"(","fieldsV1":{"f:metadata":{"f:labels":{"f:z":{}}}}})");
    return Scene{{{"POST", kCore + "configmaps", fill(half, head + R"("managedFields":[)", manager, "]}}")},
                  apply_of("first", head + labels + R"("a":"b"}}})")},
                 apply_of("first", fill(half, head + labels, label, "}}}"))};
  }));
}

}  // namespace

void add_whole_requests(std::vector<Row>& rows) {
  add_deletions(rows);
  add_transactions(rows);
  add_changes(rows);
  add_pod_changes(rows);
  add_applies(rows);
}

// The same rule as in add_dense_pods(), for the kinds whose validation compares or completes large parts.
std::vector<Row> dense_object_rows() {
  constexpr std::size_t kMostDense = 770'000;
  std::vector<Row> rows;
  const auto add = [&](std::string_view name, const std::string& collection, const std::string& head,
                       const std::string& tail, const std::string& patch) {
    rows.push_back(request_row(name, [=](std::size_t bytes) {
      const std::string object = fill(
          std::min(bytes, kMostDense), R"({"metadata":{"name":"x"},)" + head,
          [](std::size_t) { return R"("")"; }, tail);
      return Scene{{{"POST", collection, object}},
                   {"PATCH", collection + "/x", patch, "application/merge-patch+json"}};
    }));
  };
  const std::string apps = "/apis/apps/v1/namespaces/default/", batch = "/apis/batch/v1/namespaces/default/";
  const std::string container = R"("containers":[{"name":"c","image":"i","args":[)";
  const std::string lasting =
      R"("selector":{"matchLabels":{"a":"b"}},"template":{"metadata":{"labels":{"a":"b"}},"spec":{)" +
      container;
  const std::string job = R"("suspend":true,"template":{"spec":{"restartPolicy":"Never",)" + container;
  const std::string claim = R"("accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1"}})";
  const std::string label = R"({"metadata":{"labels":{"c":""}}})";
  const std::string placement = R"({"spec":{"template":{"spec":{"nodeSelector":{"a":"b"}}}}})";
  add("Deployment", apps + "deployments", R"("spec":{)" + lasting, "]}]}}}}", placement);
  add("DaemonSet", apps + "daemonsets", R"("spec":{)" + lasting, "]}]}}}}", placement);
  add("StatefulSet", apps + "statefulsets",
      R"("spec":{"volumeClaimTemplates":[{"metadata":{"name":"v"},"spec":{)" + claim + "}}]," + lasting,
      "]}]}}}}", placement);
  add("Job: placement", batch + "jobs", R"("spec":{)" + job, "]}]}}}}", placement);
  add("Job: immutable field", batch + "jobs", R"("spec":{)" + job, "]}]}}}}",
      R"({"spec":{"template":{"spec":{"hostname":"a"}}}})");
  add("CronJob", batch + "cronjobs", R"("spec":{"schedule":"@daily","jobTemplate":{"spec":{)" + job,
      "]}]}}}}}}", R"({"spec":{"jobTemplate":)" + placement + "}}");
  add("PersistentVolume", "/api/v1/persistentvolumes",
      R"("spec":{"accessModes":["ReadWriteOnce"],"capacity":{"storage":"1"},"hostPath":{"path":"/a"},)"
      R"("mountOptions":[)",
      "]}}", label);
  add("PersistentVolumeClaim", kCore + "persistentvolumeclaims",
      R"("spec":{)" + claim + R"(,"selector":{"matchExpressions":[{"key":"a","operator":"In","values":[)",
      "]}]}}}", label);
  return rows;
}

// A pod's owner controls its size and the objects that the kubelet requests, but the cost is charged to the
// node.
TEST_CASE("the cost of a node's request does not depend on the size of its pods") {
  const auto operations = [](std::size_t pod_bytes, const std::string& object, int status) {
    registry::Cluster cluster;
    for (const std::string name : {"a", "b", "c"}) {
      cluster.json("POST", kCore + "pods", 201,
                   fill(pod_bytes,
                        R"({"metadata":{"name":")" + name +
                            R"("},"spec":{"nodeName":"n","containers":[{"name":"c","image":"i","args":["x",)",
                        numbered("\"", "\""), "]}]}}"));
    }
    // This registry checks the sender's identity.
    registry::Registry nodes(*cluster.store, registry::Options());
    REQUIRE(nodes.bootstrap().ok());
    const auto ask = [&] {
      http::Request request = registry::make_request("GET", kCore + object);
      request.peer = {"system:node:n", {"system:nodes"}};
      const auto exchange = std::make_shared<registry::LocalExchange>(std::move(request));
      nodes.handle(exchange);
      REQUIRE(exchange->wait_done());
      REQUIRE(exchange->status() == status);
    };
    ask();
    // Take the minimum of several runs, because the registry's other threads add noise.
    std::uint64_t least = measure(ask).operations;
    for (int i = 0; i < 4; ++i) least = std::min(least, measure(ask).operations);
    return least;
  };
  for (const auto& [object, status] :
       {std::pair("configmaps/x", 403), std::pair("configmaps/y", 403), std::pair("pods/a", 200)}) {
    INFO(object);
    // The limit allows for one copy of a response that contains the pod.
    CHECK(operations(200'000, object, status) < operations(1'000, object, status) + 10'000);
  }
}

TEST_CASE("a token request does not parse the pod") {
  registry::Cluster cluster;
  cluster.json("POST", kCore + "serviceaccounts", 201, R"({"metadata":{"name":"a"}})");
  cluster.json("POST", kCore + "pods", 201,
               fill(1'000'000,
                    R"({"metadata":{"name":"p"},"spec":{"serviceAccountName":"a",)"
                    R"("containers":[{"name":"c","image":"i","args":["x",)",
                    numbered("\"", "\""), "]}]}}"));
  const auto ask = [&] {
    cluster.json("POST", kCore + "serviceaccounts/a/token", 201,
                 R"({"spec":{"boundObjectRef":{"kind":"Pod","name":"p"}}})");
  };
  ask();
  CHECK(measure(ask).peak_bytes < 500'000);
}

}  // namespace coxswain::cost
