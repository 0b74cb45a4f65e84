// tests/parity/kustomize.sh compares results with kubectl. These are the refusals and the limits.
#include "cli/kustomize/kustomize.h"

#include <map>
#include <catch2/catch.hpp>

using namespace coxswain;

namespace {
std::string repeated(const std::string& text, int times) {
  std::string all;
  while (times-- > 0) all += text;
  return all;
}

std::string error_of(const std::string& kustomization, bool restricted = true) {
  const std::map<std::string, std::string> disk = {
      {"/app/kustomization.yaml", kustomization},
      {"/app/one.yaml",
       "{apiVersion: v1, kind: ConfigMap, metadata: {name: one}, data: {a: text}, count: 1}"},
      {"/app/part/kustomization.yaml", "kind: Component"},
      {"/application/key", "private"},
      {"/application/kustomization.yaml", "resources: []"},
      {"/clone/kustomization.yaml", "resources: [https://example.com/a/b]"},
      {"/clone/base/kustomization.yaml", "resources: [outside]"},
      {"/app/aliases.yaml",
       "{kind: A, metadata: {name: a}, a: &a " + std::string(10'000, 'a') + ", b: [*a, *a, *a, *a]}"},
      {"/app/role.yaml",
       "{kind: Role, metadata: {name: a}, rules: [{resourceNames: [" + repeated("one, ", 10'000) + "one]}]}"},
      {"/app/patch.yaml",
       "{apiVersion: v1, kind: ConfigMap, metadata: {name: one}, a: [" + repeated("0,", 10'000) + "0]}"},
      {"/app/many.env", repeated("a\n", 100'000)},
      {"/clone/helm/kustomization.yaml", "helmCharts: [{name: a}]"},
      {"/clone/.git/config", "url = https://jane:secret@example.com"},
      {"/clone/git/kustomization.yaml", "secretGenerator: [{name: a, files: [config]}]"},
      {"/clone/patch/kustomization.yaml", "resources: [patch.yaml]"},
      {"/clone/patch/patch.yaml",
       "{apiVersion: builtin, kind: PatchTransformer, metadata: {name: a}, path: one.yaml}"},
      {"/clone/key/kustomization.yaml", "secretGenerator: [{name: a, files: [/application/key]}]"},
      {"/clone/local/kustomization.yaml", "resources: ['file:///home/jane/private']"}};
  const cli::kustomize::Files files{
      .find = [&](const std::string& path) -> Result<cli::kustomize::Place> {
        if (path == "/clone/base/outside") return cli::kustomize::Place{"/application", true};  // a link
        if (path == "/clone/git/config") return cli::kustomize::Place{"/clone/.git/config", false};
        if (!disk.contains(path) && !disk.contains(path + "/kustomization.yaml"))
          return make_error(ErrorCode::kNotFound, path + " is missing");
        return cli::kustomize::Place{path, !disk.contains(path)};
      },
      .read = [&](const std::string& path) -> Result<std::string> { return disk.at(path); },
      .download = [](const std::string&) -> Result<std::string> {
        return make_error(ErrorCode::kUnavailable, "the server answered 404");
      },
      .clone = [](const cli::kustomize::Repository&) -> Result<std::string> { return std::string("/clone"); },
      .restricted = restricted,
      .max_bytes = 4 << 20};
  const auto objects = cli::kustomize::build("/app", files);
  return objects.ok() ? "" : objects.error().message;
}
}  // namespace

TEST_CASE("kustomize refuses what it would otherwise ignore or get wrong") {
  const std::pair<const char*, const char*> cases[] = {
      {"crds: [a]", "/app/kustomization.yaml: coxctl does not support the field \"crds\""},
      {"helmCharts: [{name: a}]", "which you must allow"},
      {"resources: ['https://example.com/a/b//helm']", "a downloaded kustomization may not run Helm"},
      {"vars: [{name: A}]", "needs an `objref`"},
      {"vars: [{name: A, objref: {apiVersion: v1, kind: ConfigMap, name: two}}]", "no object matches"},
      {"vars: [{name: A, objref: {apiVersion: v1, kind: ConfigMap, name: one}, fieldref: {fieldPath: a}}]",
       "has no field a"},
      {"configurations: [one.yaml]", "one.yaml: unknown field"},
      {"labels: [{fields: [{path: /}]}]", "needs a path"},
      {"labels: [{pairs: {a: b}, fields: [{path: count}]}]", "count is not a map"},
      {"transformers: [github.com/a/b/patch]", "may not read your files"},
      {"transformers: ['{apiVersion: builtin, kind: PatchTransformer, metadata: {name: a}, path: "
       "\"http://a/b\"}']",
       "may not name a URL"},
      {"bases: ['https://jane:se/cret@example.com/a/b/none?token=c&ref=d']",
       " https://example.com/a/b/none?ref=d: "},
      {"bases: [github.com/a/b/git]", "may not read config"},
      {"transformers: [one.yaml]", "does not support the transformer ConfigMap"},
      {"transformers: ['{apiVersion: builtin, kind: LabelTransformer, metadata: {name: a}, label: {}}']",
       "unknown field"},
      {"sortOptions: {order: legacy, legacySortOptions: {orderFirst: [A]}}", "does not support"},
      {"images: [{name: a, tag: b}]", "unknown field \"images[0].tag\""},
      {"images: [{name: a, newTag: 1.20}]", "images[0].newTag must be of the type string"},
      {"bases: [null]", "bases[0] is empty"},
      {"bases: ['https://example.com/a.yaml']", "answered 404"},
      {"bases: ['https://example.com/a/b']", "cycle"},
      {"bases: ['https://jane:secret@example.com/a/b/none']",
       " https://example.com/a/b/none: the repository has no folder none"},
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

TEST_CASE("a downloaded kustomization cannot read the user's files, even if the user's own may") {
  for (const char* folder : {"base", "key", "local"}) {
    INFO(folder);
    CHECK_THAT(error_of(std::string("resources: [github.com/a/b/") + folder + "]", false),
               Catch::Contains("security: "));
  }
}

TEST_CASE("a URL names a repository, a folder and a ref") {
  const std::pair<const char*, const char*> cases[] = {
      {"github.com/a/b", "https://github.com/a/b  HEAD"},
      {"https://github.com/a/b/config/default?ref=v1.2", "https://github.com/a/b config/default v1.2"},
      {"git::https://example.com/a/b/c.git/d?version=main", "https://example.com/a/b/c.git d main"},
      {"https://example.com/a/b/c//d/?ref=release%2F1&version=old", "https://example.com/a/b/c d/ release/1"},
      {"https://example.com/a/b.github.io/d", "https://example.com/a/b.github.io d HEAD"},
      {"https://dev.azure.com/a/b/_git/c/d", "https://dev.azure.com/a/b/_git/c d HEAD"},
      {"git@example.com:a/b.git//d", "git@example.com:a/b.git d HEAD"},
      {"ssh://git@github.com/a/b/d", "git@github.com:a/b d HEAD"},
      {"ssh://git@example.com:2222/a/b", "ssh://git@example.com:2222/a/b  HEAD"},
      {"file:///srv/a/b/c", "file:///srv/a/b/c  HEAD"},
      {"file:///srv/a//d", "file:///srv/a d HEAD"},
      // git would run a command for these.
      {"https://example.com/a/b?ref=--upload-pack=touch+x", "refused"},
      {"--upload-pack=a@b:c/d", "refused"},
      {"https://example.com/a/b?ref=main%00x", "refused"},
      {"ext::sh -c a/b://c/d", "refused"},
      {"https://example.com/a", "refused"},
      {"", "refused"},
  };
  for (const auto& [text, wanted] : cases) {
    INFO(text);
    const auto folder = cli::kustomize::parse_remote_folder(text);
    CHECK((folder.ok() ? folder->repository.url + " " + folder->path + " " + folder->repository.ref
                       : "refused") == wanted);
  }
  const auto folder = cli::kustomize::parse_remote_folder("github.com/a/b?timeout=1m30s&submodules=false");
  REQUIRE(folder.ok());
  CHECK(folder->repository.timeout_s == 90);
  CHECK(!folder->repository.with_submodules);
}

TEST_CASE("small inputs cannot fill the memory") {
  CHECK_THAT(error_of("resources: [one.yaml]\npatches: [" + repeated("{path: patch.yaml}, ", 20) + "]"),
             Catch::Contains("too large"));
  CHECK_THAT(error_of("configMapGenerator: [{name: a, envs: [many.env]}]"), Catch::Contains("too large"));
  CHECK_THAT(error_of("resources: [one.yaml]\nnamePrefix: " + std::string(1'000, 'a')),
             Catch::Contains("shorten"));
  CHECK_THAT(error_of("resources: [" + repeated("aliases.yaml, ", 200) + "one.yaml]"),
             Catch::Contains("too large"));
  CHECK_THAT(error_of("resources: [one.yaml, role.yaml]\nnamePrefix: " + std::string(900, 'a')),
             Catch::Contains("too large"));
}

TEST_CASE("replacements cannot double a value without end") {
  std::string text = "resources: [one.yaml]\nreplacements:\n- {sourceValue: " + std::string(100, 'a') +
                     ", targets: [{select: {}, fieldPaths: [data.a]}]}\n";
  for (int i = 0; i < 60; ++i)
    text +=
        "- {source: {fieldPath: data.a}, targets: [{select: {}, fieldPaths: [data.a], options: {delimiter: "
        "+, index: -1}}]}\n";
  CHECK_THAT(error_of(text), Catch::Contains("too large"));
}
