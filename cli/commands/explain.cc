#include "cli/explain.h"

#include "cli/command.h"
#include "cli/objects.h"
#include "cli/openapi.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

struct ExplainOptions {
  std::string target;  // pods.spec.containers
  std::string api_version;
  std::string output = "plaintext";
  bool recursive = false;
};

// Finds the kind at the start of `target`. Its name may contain dots ("deployments.apps"). The rest is
// the path of a field.
const ServedKind* find_kind(const Discovery& discovery, const ExplainOptions& options,
                            std::vector<std::string>* path) {
  const std::vector<std::string> words = split(options.target, '.');
  for (std::size_t length = words.size(); length > 0; --length) {
    const std::string name = join({words.begin(), words.begin() + static_cast<std::ptrdiff_t>(length)}, ".");
    const ServedKind* kind = discovery.find(name);
    if (kind == nullptr) continue;
    path->assign(words.begin() + static_cast<std::ptrdiff_t>(length), words.end());
    return options.api_version.empty() ? kind : discovery.find_kind(options.api_version, kind->kind);
  }
  return nullptr;
}

int run_explain(const GlobalOptions& global, const ExplainOptions& options) {
  auto session = connect_and_discover(global);
  if (!session) return 1;
  std::vector<std::string> path;
  const ServedKind* kind = find_kind(session->discovery, options, &path);
  if (kind == nullptr) {
    const std::string name = options.target.substr(0, options.target.find('.'));
    const std::string why = session->discovery.why_missing(name);
    const std::string version = options.api_version.empty() ? "" : " in " + options.api_version;
    return fail(make_error(ErrorCode::kNotFound, why.empty()
                                                     ? "the server has no kind \"" + name + "\"" + version +
                                                           "; `coxctl api-resources` lists the kinds"
                                                     : why));
  }
  OpenApiDocuments documents(*session->api);
  const api::ApiResult<json::Value>& document = documents.get(*kind);
  if (!document.ok()) return fail(document.error());
  const Result<std::string> text = explain(*document, *kind, path, options.recursive);
  if (!text.ok()) return fail(text.error());
  say(*text);
  return 0;
}

}  // namespace

Command explain_command() {
  auto o = std::make_shared<ExplainOptions>();
  return {
      .name = "explain",
      .summary = "Describe a resource type and its fields",
      .examples =
          "Examples:\n  coxctl explain pods\n  coxctl explain deployment.spec.strategy\n"
          "  coxctl explain pods.spec.containers --recursive",
      .arguments =
          {{"target", &o->target, "TYPE or TYPE.FIELD.FIELD", {.required = true, .offer = Offer::kKinds}},
           {"--recursive", &o->recursive, "Show the names of all nested fields"},
           {"-o,--output", &o->output, "Output format", {.one_of = {"plaintext"}}},
           {"--api-version", &o->api_version, "Describe this version, for example apps/v1"}},
      .run = [o](const GlobalOptions& global) { return run_explain(global, *o); },
  };
}

}  // namespace coxswain::cli
