#include "services/controller-manager/controllers/persistent_volume_claim_plan.h"

#include <catch2/catch.hpp>

namespace coxswain::controllers {
namespace {

using Kind = ClaimStep::Kind;

json::Value parsed(const std::string& text) {
  Result<json::Value> value = json::parse(text);
  REQUIRE(value.ok());
  return std::move(*value);
}

std::shared_ptr<const VolumeView> volume(const std::string& name, const std::string& size,
                                         const std::string& more = "") {
  VolumeView out;
  from_json(
      parsed(R"({"metadata":{"name":")" + name +
             R"("},"spec":{"storageClassName":"standard","volumeMode":"Filesystem",)" +
             R"("accessModes":["ReadWriteOnce"],"capacity":{"storage":")" + size + R"("})" + more + "}}"),
      out);
  return std::make_shared<const VolumeView>(std::move(out));
}

std::string for_claim(const std::string& name, const std::string& uid) {
  return R"(,"claimRef":{"namespace":"shop","name":")" + name + R"(")" +
         (uid.empty() ? "" : R"(,"uid":")" + uid + R"(")") + "}";
}

TEST_CASE("a claim gets its volume step by step") {
  const std::string on_other_node =
      R"(,"nodeAffinity":{"required":{"nodeSelectorTerms":[{"matchExpressions":[)"
      R"({"key":"kubernetes.io/hostname","operator":"In","values":["n2"]}]}]}})";
  const std::string on_n1 = R"("annotations":{"volume.kubernetes.io/selected-node":"n1"},)";
  struct Case {
    const char* what;
    std::string metadata, spec, status;
    std::vector<std::shared_ptr<const VolumeView>> volumes;
    Kind kind;
    std::string volume;
  };
  const std::vector<Case> cases = {
      {"no pod needs it yet", "", "", "Pending", {volume("a", "1Gi")}, Kind::kNothing, ""},
      {"its node is chosen, and no volume is there", on_n1, "", "Pending", {}, Kind::kMakeVolume, ""},
      {"the smallest that is large enough",
       on_n1,
       "",
       "Pending",
       {volume("large", "9Gi"), volume("fits", "2Gi"), volume("small", "1Mi")},
       Kind::kReserve,
       "fits"},
      {"volumes of another node do not help",
       on_n1,
       "",
       "Pending",
       {volume("far", "1Gi", on_other_node)},
       Kind::kMakeVolume,
       ""},
      {"volumes of other claims do not help",
       on_n1,
       "",
       "Pending",
       {volume("taken", "1Gi", for_claim("other", "u2"))},
       Kind::kMakeVolume,
       ""},
      {"a volume was reserved for its name",
       "",
       "",
       "Pending",
       {volume("kept", "1Mi", for_claim("data", ""))},
       Kind::kReserve,
       "kept"},
      {"a volume of an earlier claim of that name is not its own",
       on_n1,
       "",
       "Pending",
       {volume("old", "1Gi", for_claim("data", "u0"))},
       Kind::kMakeVolume,
       ""},
      {"the volume knows the claim",
       on_n1,
       "",
       "Pending",
       {volume("v", "1Gi", for_claim("data", "u1"))},
       Kind::kTake,
       "v"},
      {"both know each other",
       "",
       R"(,"volumeName":"v")",
       "Pending",
       {volume("v", "1Gi", for_claim("data", "u1"))},
       Kind::kFinish,
       "v"},
      {"it is bound",
       "",
       R"(,"volumeName":"v")",
       "Bound",
       {volume("v", "1Gi", for_claim("data", "u1"))},
       Kind::kNothing,
       "v"},
      {"its user names a free volume",
       "",
       R"(,"volumeName":"v")",
       "Pending",
       {volume("v", "1Gi")},
       Kind::kReserve,
       "v"},
      {"its user names a free volume that is too small",
       "",
       R"(,"volumeName":"v")",
       "Pending",
       {volume("v", "1Mi")},
       Kind::kNothing,
       "v"},
      {"its user names the volume of another claim",
       "",
       R"(,"volumeName":"v")",
       "Pending",
       {volume("v", "1Gi", for_claim("other", "u2"))},
       Kind::kNothing,
       "v"},
      {"its user names a volume that does not exist yet",
       "",
       R"(,"volumeName":"v")",
       "Pending",
       {},
       Kind::kNothing,
       ""},
      {"its volume was deleted", "", R"(,"volumeName":"v")", "Bound", {}, Kind::kVolumeIsLost, ""},
  };
  StorageClassView standard;
  from_json(parsed(R"({"metadata":{"name":"standard"},"provisioner":"coxswain.io/local",)"
                   R"("reclaimPolicy":"Delete","volumeBindingMode":"WaitForFirstConsumer"})"),
            standard);
  for (const Case& c : cases) {
    INFO(c.what);
    ClaimView claim;
    from_json(parsed(R"({"metadata":{)" + c.metadata + R"("namespace":"shop","name":"data","uid":"u1"},)" +
                     R"("spec":{"storageClassName":"standard","volumeMode":"Filesystem",)" +
                     R"("accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}})" +
                     c.spec + R"(},"status":{"phase":")" + c.status + R"("}})"),
              claim);
    const ClaimStep step = next_step(claim, &standard, c.volumes);
    CHECK(step.kind == c.kind);
    CHECK((step.volume ? step.volume->metadata.name : "") == c.volume);
  }
}

TEST_CASE("local volumes are created only for the built-in provisioner") {
  ClaimView claim;
  from_json(parsed(R"({"metadata":{"annotations":{"volume.kubernetes.io/selected-node":"n1"}}})"), claim);
  StorageClassView other;
  other.provisioner = "csi.example.com";
  CHECK(next_step(claim, &other, {}).kind == Kind::kAskProvisioner);
  claim.provisioner = other.provisioner;
  CHECK(next_step(claim, &other, {}).kind == Kind::kNothing);
  claim.traits.storage_class = "missing";
  CHECK(next_step(claim, nullptr, {}).kind == Kind::kClassIsMissing);
  claim.traits.storage_class.clear();
  CHECK(next_step(claim, nullptr, {}).kind == Kind::kNothing);
  other.provisioner = "coxswain.io/local";
  CHECK(next_step(claim, &other, {}).kind == Kind::kMakeVolume);
  claim.traits.mode = "Block";
  CHECK(next_step(claim, &other, {}).kind == Kind::kCannotMake);
  from_json(parsed(R"({"spec":{"dataSourceRef":{}}})"), claim);
  CHECK(next_step(claim, &other, {}).kind == Kind::kCannotMake);
}

}  // namespace
}  // namespace coxswain::controllers
