// tests/parity/kustomize.sh compares results with kubectl. These are the refusals and the limits.
#include "cli/kustomize/kustomize.h"

#include <map>
#include <catch2/catch.hpp>

using namespace coxswain;

namespace {
std::string error_of(const std::string& kustomization) {
  const std::map<std::string, std::string> disk = {
      {"/app/kustomization.yaml", kustomization},
      {"/app/one.yaml",
       "{apiVersion: v1, kind: ConfigMap, metadata: {name: one}, data: {a: text}, count: 1}"},
      {"/app/part/kustomization.yaml", "kind: Component"},
      {"/application/key", "private"}};
  const cli::kustomize::Files files{
      .find = [&](const std::string& path) -> Result<cli::kustomize::Place> {
        if (!disk.contains(path) && !disk.contains(path + "/kustomization.yaml"))
          return make_error(ErrorCode::kNotFound, path + " is missing");
        return cli::kustomize::Place{path, !disk.contains(path)};
      },
      .read = [&](const std::string& path) -> Result<std::string> { return disk.at(path); }};
  const auto objects = cli::kustomize::build("/app", files);
  return objects.ok() ? "" : objects.error().message;
}
}  // namespace

TEST_CASE("kustomize refuses what it would otherwise ignore or get wrong") {
  const std::pair<const char*, const char*> cases[] = {
      {"helmCharts: [{name: a}]",
       "/app/kustomization.yaml: coxctl does not support the field \"helmCharts\""},
      {"vars: [{name: A}]", "does not support the field \"vars\""},
      {"transformers: [a.yaml]", "does not support"},
      {"sortOptions: {order: legacy, legacySortOptions: {orderFirst: [A]}}", "does not support"},
      {"images: [{name: a, tag: b}]", "unknown field \"images[0].tag\""},
      {"images: [{name: a, newTag: 1.20}]", "images[0].newTag must be of the type string"},
      {"bases: [null]", "bases[0] is empty"},
      {"bases: ['https://example.com/a.yaml']", "does not download"},
      {"bases: [part]", "belongs in `components`"},
      {"secretGenerator: [{name: a, files: [/application/key]}]", "not in or below /app"},
      {"configMapGenerator: [{name: one}]", "set `behavior`"},
      {"configMapGenerator: [{name: one, behavior: add}]", "must be create, merge or replace"},
      {"patches: [{patch: '[{op: remove, path: /data}]'}]", "needs a `target`"},
      {"patches: [{target: {}, patch: '[{op: remove, path: /metadata}]'}]", "no metadata.name"},
      {"patches: [{target: {name: '('}, patch: '[]'}]", "error parsing regexp"},
      {"patches: [{target: {}, patch: '{kind: A, metadata: {name: a}, $retainKeys: [a]}'}]",
       "no directive $retainKeys"},
      {"replacements: [{source: {name: two}, targets: []}]", "but 0 match"},
      {"replacements: [{source: {}, targets: [{select: {}, fieldPaths: [data.b]}]}]", "has no field data.b"},
      {"replacements: [{source: {}, targets: [{select: {}, fieldPaths: [count]}]}]",
       "not of the type integer"},
      {"replacements: [{source: {}, targets: [{select: {}, fieldPaths: [metadata]}]}]", "no metadata.name"},
  };
  CHECK(error_of("resources: [one.yaml]\nvars: []") == "");
  for (const auto& [text, message] : cases) {
    INFO(text);
    CHECK_THAT(error_of(std::string("resources: [one.yaml]\n") + text), Catch::Contains(message));
  }
}

TEST_CASE("replacements cannot double a value without end") {
  std::string text = "resources: [one.yaml]\nreplacements:\n";
  for (int i = 0; i < 60; ++i)
    text +=
        "- {source: {fieldPath: data.a}, targets: [{select: {}, fieldPaths: [data.a], options: {delimiter: "
        "+, index: -1}}]}\n";
  CHECK_THAT(error_of(text), Catch::Contains("too large"));
}
