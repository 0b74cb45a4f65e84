#include "libs/controllers/ownership.h"

#include <catch2/catch.hpp>

#include "api/types/apps_v1.h"

namespace coxswain::controllers {
namespace {

TEST_CASE("claims: an owner adopts matching orphans, and releases objects that no longer match") {
  api::meta::v1::LabelSelector selector;
  selector.matchLabels = {{"a", "b"}};
  const api::Labels yes{{"a", "b"}}, no{{"a", "c"}};
  const std::vector<api::meta::v1::OwnerReference> none, mine{{"", "", "", "me", true, true}},
      other{{"", "", "", "x", true, true}};
  const std::vector<Claimable> objects{
      {"ns", "", "", &mine, &yes, false},        {"ns", "", "", &mine, &no, false},
      {"ns", "", "", &none, &yes, false},        {"ns", "", "", &none, &no, false},
      {"ns", "", "", &other, &yes, false},       {"ns", "", "", &none, &yes, true},
      {"elsewhere", "", "", &mine, &yes, false}, {"elsewhere", "", "", &none, &yes, false}};
  Claimant owner{client::resource_of<api::apps::v1::ReplicaSet>(), "ns", "r", "me", false, &selector};
  const auto claim = plan_claim(owner, objects);
  CHECK(claim.owned == std::vector<std::size_t>{0});
  CHECK(claim.release == std::vector<std::size_t>{1});
  CHECK(claim.adopt == std::vector<std::size_t>{2});
  owner.deleting = true;
  CHECK(plan_claim(owner, objects).adopt.empty());
  const api::meta::v1::LabelSelector empty;
  owner = {owner.resource, "ns", "r", "me", false, &empty};
  CHECK(plan_claim(owner, objects).adopt.empty());
}

TEST_CASE("claims: an owner may refuse objects by their names") {
  api::meta::v1::LabelSelector selector;
  selector.matchLabels = {{"a", "b"}};
  const api::Labels labels{{"a", "b"}};
  const std::vector<api::meta::v1::OwnerReference> none, mine{{"", "", "", "me", true, true}};
  const std::vector<Claimable> objects{{"ns", "r-1", "", &none, &labels, false},
                                       {"ns", "other", "", &none, &labels, false},
                                       {"ns", "other", "", &mine, &labels, false}};
  Claimant owner{client::resource_of<api::apps::v1::ReplicaSet>(), "ns", "r", "me", false, &selector};
  owner.accepts = [](std::string_view name, std::string_view object) { return object.starts_with(name); };
  const auto claim = plan_claim(owner, objects);
  CHECK(claim.adopt == std::vector<std::size_t>{0});
  CHECK(claim.release == std::vector<std::size_t>{2});
}

}  // namespace
}  // namespace coxswain::controllers
