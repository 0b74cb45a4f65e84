// Runs the cases in the files libs/why/cases/THEME.cases. Their lines are:
//
//   let NAME TEXT       from here on, $NAME stands for the text. common.cases has those that all files share.
//   case TITLE          begins a case, in a cluster without objects
//   Kind name YAML      adds or replaces an object in the namespace "ns". Its uid is its name, and
//                       `owner: Kind/name` is its controller.
//   warn name Reason M  adds a Warning event with the message M, about the container c of that object
//   hide RESOURCE       the caller may not read it; "RESOURCE/" hides only the list of all namespaces
//   why Kind name = R   asks, and expects these reasons in this order. "R*2" is a finding about two objects.
//   why the cluster = R asks about everything
//   says TEXT           the last answer has this text in one of its strings
//   omits TEXT          the last answer has this text in none of its strings
//
// It is 2027-01-01T01:00:00Z. The history has the deletion of each name that begins with "deleted". Ann has
// made all changes.
#include "libs/why/why.h"

#include <map>
#include <set>

#include <catch2/catch.hpp>

#include "libs/api/yaml/yaml.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "libs/why/words.h"

namespace coxswain::why {
namespace {

constexpr std::int64_t kNowMs = 1'798'765'200'000;

const std::map<std::string, std::string> kGroups = {
    {"Deployment", "apps"},
    {"ReplicaSet", "apps"},
    {"StatefulSet", "apps"},
    {"DaemonSet", "apps"},
    {"Job", "batch"},
    {"CronJob", "batch"},
    {"Ingress", "networking.k8s.io"},
    {"IngressClass", "networking.k8s.io"},
    {"NetworkPolicy", "networking.k8s.io"},
    {"StorageClass", "storage.k8s.io"},
    {"VolumeAttributesClass", "storage.k8s.io"},
    {"HorizontalPodAutoscaler", "autoscaling"},
    {"PodDisruptionBudget", "policy"},
    {"APIService", "apiregistration.k8s.io"},
    {"ValidatingWebhookConfiguration", "admissionregistration.k8s.io"},
    {"MutatingWebhookConfiguration", "admissionregistration.k8s.io"},
    {"ValidatingAdmissionPolicy", "admissionregistration.k8s.io"},
    {"ValidatingAdmissionPolicyBinding", "admissionregistration.k8s.io"},
    {"MutatingAdmissionPolicy", "admissionregistration.k8s.io"},
    {"MutatingAdmissionPolicyBinding", "admissionregistration.k8s.io"},
    {"CustomResourceDefinition", "apiextensions.k8s.io"},
    {"Lease", "coordination.k8s.io"},
    {"Widget", "example.com"}};
const std::set<std::string> kWithoutNamespace = {"Node",
                                                 "Namespace",
                                                 "IngressClass",
                                                 "StorageClass",
                                                 "PersistentVolume",
                                                 "VolumeAttributesClass",
                                                 "APIService",
                                                 "ValidatingWebhookConfiguration",
                                                 "MutatingWebhookConfiguration",
                                                 "ValidatingAdmissionPolicy",
                                                 "ValidatingAdmissionPolicyBinding",
                                                 "MutatingAdmissionPolicy",
                                                 "MutatingAdmissionPolicyBinding",
                                                 "CustomResourceDefinition"};

class FakeCluster : public Source {
 public:
  void add(const std::string& kind, const std::string& name, Value object) {
    const std::string group = kGroups.contains(kind) ? kGroups.at(kind) : "";
    const std::string ns =
        kWithoutNamespace.contains(kind) ? "" : object["metadata"].get_string("namespace", "ns");
    object.set("kind", kind);
    object.set("apiVersion", object.get_string("apiVersion", group.empty() ? "v1" : group + "/v1"));
    for (const char* field : {"name", "uid"}) object["metadata"].set(field, name);
    if (!ns.empty()) object["metadata"].set("namespace", ns);
    if (const Strings owner = split(text(object, "owner"), '/'); owner.size() == 2)
      object["metadata"]["ownerReferences"].push_back(Value::object({{"kind", owner[0]},
                                                                     {"name", owner[1]},
                                                                     {"uid", owner[1]},
                                                                     {"controller", true},
                                                                     {"blockOwnerDeletion", true}}));
    std::string resource = to_lower(kind);
    resource = resource.ends_with('y') ? resource.substr(0, resource.size() - 1) + "ies"
                                       : resource + (resource.ends_with('s') ? "es" : "s");
    if (!group.empty()) resource += "." + group;
    if (!ns.empty()) namespaced_.insert(resource);
    objects_[resource + "/" + ns + "/" + name] = json::write(object);
    by_title[kind + " " + name] = std::move(object);
  }

  std::optional<std::string_view> get(const std::string& resource, const std::string& ns,
                                      const std::string& name) override {
    if (hidden.contains(resource)) return std::nullopt;
    const auto found = objects_.find(resource + "/" + ns + "/" + name);
    return found == objects_.end() ? std::string_view() : found->second;
  }
  std::optional<std::vector<std::string_view>> list(const std::string& resource,
                                                    const std::string& ns) override {
    if (hidden.contains(resource) || hidden.contains(resource + "/" + ns)) return std::nullopt;
    std::vector<std::string_view> texts;
    for (const auto& [key, stored] : objects_) {
      if (key.starts_with(resource + "/" + (ns.empty() ? "" : ns + "/"))) texts.push_back(stored);
    }
    return texts;
  }
  Strings namespaced_resources() override { return {namespaced_.begin(), namespaced_.end()}; }
  std::optional<ServedKind> find_kind(const std::string& api_version, const std::string& kind) override {
    if (api_version != "v1") return std::nullopt;
    return ServedKind{to_lower(kind) + "s", !kWithoutNamespace.contains(kind)};
  }
  std::optional<PastWrite> find_deletion(const std::string&, const std::string&,
                                         const std::string& name) override {
    return name.starts_with("deleted") ? std::optional(PastWrite{kNowMs - 300'000, "bob"}) : std::nullopt;
  }
  std::optional<PastWrite> find_change(const std::string&, const Value&, std::string_view) override {
    return PastWrite{kNowMs - 300'000, "ann"};
  }
  // A test gives a Secret the member `certificate`, with its start and end in days from now.
  std::optional<pki::ServerCertificate> read_certificate(const std::string&,
                                                         const std::string& secret) override {
    const Value& given = at(by_title["Secret " + secret], "certificate");
    if (given.is_null()) return std::nullopt;
    const auto time = [&](const char* key) { return kNowMs + number(given, key) * 86'400'000; };
    return pki::ServerCertificate{{time("start"), time("end")}, "Test CA", split(text(given, "names"), ' ')};
  }
  bool is_out_of_time() override { return hidden.contains("time"); }

  std::set<std::string> hidden;
  std::map<std::string, Value> by_title;

 private:
  std::map<std::string, std::string> objects_;
  std::set<std::string> namespaced_;
};

std::string take_word(std::string& line) {
  const std::string word = line.substr(0, line.find(' '));
  line.erase(0, word.size() + 1);
  return word;
}

std::string all_texts(const Value& value) {
  std::string out = value.is_string() ? value.as_string() + "\n" : "";
  for (const Value& one : items(value, "")) out += all_texts(one);
  for (const json::Member& one : members(value, "")) out += all_texts(one.second);
  return out;
}

std::string reasons_of(const Value& answer) {
  Strings reasons;
  for (const Value& finding : items(answer, "findings")) {
    reasons.push_back(text(finding, "reason") +
                      (number(finding, "count") > 1 ? "*" + plain(at(finding, "count")) : ""));
    CHECK(text(finding, "cause").ends_with('.'));
    CHECK(!items(finding, "next").empty());
  }
  return reasons.empty() ? text(answer, "status") : join(reasons, " ");
}

}  // namespace

TEST_CASE("The rules give the answers of the cases") {
  const std::string theme =
      GENERATE(as<std::string>(), "pending", "pods", "workloads", "network", "deletion", "admission");
  const auto common = read_file("libs/why/cases/common.cases"),
             own = read_file("libs/why/cases/" + theme + ".cases");
  REQUIRE((common.ok() && own.ok()));
  std::map<std::string, std::string, std::greater<>> macros;  // a name comes before its own beginning
  FakeCluster cluster;
  std::string title, said;
  for (std::string line : split(*common + *own, '\n')) {
    if (line.empty() || line[0] == '#') continue;
    INFO(theme << ": " << title << "\n" << line);
    for (const auto& [name, replacement] : macros) {
      while (has(line, "$" + name)) line.replace(line.find("$" + name), name.size() + 1, replacement);
    }
    const std::string word = take_word(line);
    if (word == "case") {
      title = line;
      cluster = {};
    } else if (word == "hide") {
      cluster.hidden.insert(line);
    } else if (word == "says" || word == "omits") {
      INFO(said);
      CHECK(has(said, line) == (word == "says"));
    } else if (const std::string name = take_word(line); word == "let") {
      macros[name] = line;
    } else if (const std::string reason = word == "warn" || word == "why" ? take_word(line) : "";
               word == "warn") {
      cluster.add("Event", name + reason,
                  Value::object({{"type", "Warning"},
                                 {"reason", reason},
                                 {"message", line},
                                 {"lastTimestamp", "2027-01-01T00:59:00Z"},
                                 {"involvedObject",
                                  Value::object({{"uid", name}, {"fieldPath", "spec.containers{c}"}})}}));
    } else if (word == "why") {
      const Value answer = name == "the" ? explain_cluster(cluster, kNowMs)
                                         : explain(cluster.by_title.at(name + " " + reason), cluster, kNowMs);
      said = all_texts(answer);
      INFO(said);
      CHECK("= " + reasons_of(answer) == line);
    } else {
      const auto object = yaml::parse("{" + line + "}");
      REQUIRE(object.ok());
      cluster.add(word, name, *object);
    }
  }
}

TEST_CASE("A command quotes its words, and is left out if a terminal could not show it") {
  CHECK(command({"get", "pod/a.b-c"}, "ns") == "coxctl get pod/a.b-c -n ns");
  CHECK(command({"a b", "$(x)", "", "=x"}) == "coxctl 'a b' '$(x)' '' '=x'");
  CHECK(command({R"(a'b\)"}) == R"(coxctl 'a'\''b'\\'')");
  CHECK(command({"a\nb"}).empty());
  CHECK(command({"a\xe2\x80\xae"}).empty());
}

}  // namespace coxswain::why
