#include "libs/registry/admission/test_admission.h"

namespace coxswain::registry {
namespace {

std::string ingress_class(const std::string& name, const std::string& year, const std::string& is_default) {
  return R"({"metadata":{"name":")" + name + R"(","creationTimestamp":")" + year +
         R"(-01-01T00:00:00Z","annotations":{"ingressclass.kubernetes.io/is-default-class":")" + is_default +
         R"("}}})";
}

TEST_CASE("a new Ingress without a class gets the newest default class") {
  const std::string plain = ingress_class("plain", "2026", "false");
  const std::string all =
      plain + "," + ingress_class("new", "2025", "true") + "," + ingress_class("old", "2024", "true");
  struct Row {
    std::string classes, ingress;
    bool is_update;
    std::string wanted;
  };
  const Row rows[] = {
      {all, R"({"spec":{}})", false, "new"},
      {plain, R"({"spec":{}})", false, ""},
      {all, R"({"spec":{}})", true, ""},
      {all, R"({"spec":{"ingressClassName":"mine"}})", false, "mine"},
      {all, R"({"metadata":{"annotations":{"kubernetes.io/ingress.class":"mine"}},"spec":{}})", false, ""},
  };
  for (const Row& row : rows) {
    CAPTURE(row.classes, row.ingress, row.is_update);
    const FindObject find = [&](std::string_view, std::string_view resource, std::string_view,
                                const std::string&) -> std::optional<json::Value> {
      if (resource != "ingressclasses") return std::nullopt;
      return parsed("[" + row.classes + "]");
    };
    json::Value ingress = parsed(row.ingress);
    const WrittenObject written{"networking.k8s.io", "ingresses", "", row.is_update ? &ingress : nullptr};
    CHECK(run_admission({}, find, written, ingress).empty());
    CHECK(ingress.get_string_path({"spec", "ingressClassName"}) == row.wanted);
  }
}

}  // namespace
}  // namespace coxswain::registry
