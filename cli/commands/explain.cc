#include "cli/explain/explain.h"

#include "cli/command.h"
#include "cli/errors.h"
#include "cli/explain/explain_v2.h"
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

api::ApiResult<std::string> describe_fields(client::ApiClient& api, const ServedKind& kind,
                                            const std::vector<std::string>& path,
                                            const ExplainOptions& options) {
  const auto as_answer = [](Result<std::string> text) -> api::ApiResult<std::string> {
    if (!text.ok()) return own_error(text.error().message);
    return *std::move(text);
  };
  if (options.output == "plaintext") {
    OpenApiDocuments documents(api);
    const api::ApiResult<json::Value>& document = documents.get(kind);
    if (document.ok()) return as_answer(explain(*document, kind, path, options.recursive));
    if (document.error().code != 404) return document.error();  // Kubernetes before 1.24 has only version 2
  }
  COX_ASSIGN_OR_RETURN(const json::Value document, api.raw("GET", "/openapi/v2"));
  return as_answer(explain_v2(document, kind, path, options.recursive));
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
  const api::ApiResult<std::string> text = describe_fields(*session->api, *kind, path, options);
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
           {"-o,--output", &o->output, "Output format", {.one_of = {"plaintext", "plaintext-openapiv2"}}},
           {"--api-version", &o->api_version, "Describe this version, for example apps/v1"}},
      .run = [o](const GlobalOptions& global) { return run_explain(global, *o); },
  };
}

}  // namespace coxswain::cli
