#include "libs/common/base/version.h"
#include "cli/command.h"
#include "libs/api/yaml/yaml.h"

namespace coxswain::cli {
namespace {

struct VersionOptions {
  bool client_only = false;
  std::string output;
};

// Scripts compare clientVersion with releases of Kubernetes, so it names the release that coxctl follows.
json::Value client_versions() {
  const json::Value client = json::Value::object({{"major", kKubernetesRelease.substr(0, 1)},
                                                  {"minor", kKubernetesRelease.substr(2)},
                                                  {"gitVersion", kKubernetesVersion}});
  return json::Value::object({{"clientVersion", client}, {"coxctlVersion", kVersion}});
}

int run_version(const GlobalOptions& global, const VersionOptions& options) {
  json::Value versions = client_versions();
  if (options.output.empty()) say("Client Version: " + version_with_kubernetes() + "\n");
  int code = 0;
  if (!options.client_only) {
    const Result<Session> session = connect(global);
    if (!session.ok()) {
      code = fail(session.error());
    } else if (const auto answer = session->api->raw("GET", "/version"); !answer.ok()) {
      code = fail(answer.error());
    } else {
      versions.set("serverVersion", *answer);
      if (options.output.empty()) say("Server Version: " + answer->get_string("gitVersion") + "\n");
    }
  }
  if (!options.output.empty())
    say((options.output == "json" ? json::write_pretty(versions) : yaml::write(versions, true)) + "\n");
  return code;
}

}  // namespace

Command version_command() {
  auto o = std::make_shared<VersionOptions>();
  return {.name = "version",
          .summary = "Show the versions of coxctl and the server",
          .arguments = {{"--client", &o->client_only, "Show only the version of coxctl"},
                        {"-o,--output", &o->output, "Output format", {.one_of = {"json", "yaml"}}}},
          .run = [o](const GlobalOptions& global) { return run_version(global, *o); }};
}

}  // namespace coxswain::cli
