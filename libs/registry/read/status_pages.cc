#include "libs/registry/read/status_pages.h"

#include <algorithm>

#include "libs/api/yaml/yaml.h"
#include "libs/common/base/parts_of.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/version.h"
#include "libs/registry/request/respond.h"

namespace coxswain::registry {
namespace {

struct Format {
  std::string type = "text/plain";
  std::string version;  // of config.k8s.io; empty for text
};

// JSON and YAML are served only to clients that name the kind and its version.
std::optional<Format> choose_format(std::string_view accept, const std::string& kind) {
  if (trim(accept).empty()) return Format{};
  for (const std::string_view range : PartsOf(accept, ',')) {
    const std::string_view type = trim(range.substr(0, range.find(';')));
    if (type == "text/plain" || type == "text/*" || type == "*/*") return Format{};
    const auto has = [&](const std::string& parameter) {
      for (const std::string_view part : PartsOf(range, ';')) {
        if (trim(part) == parameter) return true;
      }
      return false;
    };
    if ((type != "application/json" && type != "application/yaml") || !has("g=config.k8s.io") ||
        !has("as=" + kind))
      continue;
    for (const std::string version : {"v1beta1", "v1alpha1"}) {
      if (has("v=" + version)) return Format{std::string(type), version};
    }
  }
  return std::nullopt;
}

void respond_page(const CallPtr& call, const std::string& kind, json::Value fields, const std::string& text) {
  const std::optional<Format> format =
      choose_format(http::find_header(call->request().headers, "Accept"), kind);
  if (!format)
    return respond_status(call, api::not_acceptable("application/json, application/yaml, text/plain"));
  if (format->version.empty())
    return respond_text(call, 200,
                        "\napiserver " + to_lower(kind) +
                            "\nWarning: This page is for people. Its format may change.\n\n" + text);
  if (format->version == "v1alpha1")
    call->warnings.push_back("This version of the " + to_lower(kind) +
                             " endpoint is deprecated. Please use a newer version.");
  json::Value page = json::Value::object({{"kind", kind},
                                          {"apiVersion", "config.k8s.io/" + format->version},
                                          {"metadata", json::Value::object({{"name", "apiserver"}})}});
  for (const json::Member& field : fields.as_object()) page.set(field.first, field.second);
  respond_text(call, 200, format->type == "application/json" ? json::write(page) + "\n" : yaml::write(page),
               format->type + ";g=config.k8s.io;v=" + format->version + ";as=" + kind);
}

}  // namespace

void respond_statusz(const CallPtr& call) {
  constexpr std::string_view kPaths = "/flagz /healthz /livez /metrics /readyz /statusz /version";
  const std::string started = format_rfc3339(call->core.started_unix_ms);
  const std::string version(std::string_view(kKubernetesVersion).substr(1)), release(kKubernetesRelease);
  const std::int64_t seconds =
      std::max<std::int64_t>(0, (call->now_unix_ms - call->core.started_unix_ms) / 1000);
  json::Value paths = json::Value::array();
  for (const std::string_view path : PartsOf(kPaths, ' ')) paths.push_back(path);
  respond_page(call, "Statusz",
               json::Value::object({{"startTime", started},
                                    {"uptimeSeconds", seconds},
                                    {"goVersion", ""},
                                    {"binaryVersion", version},
                                    {"emulationVersion", release},
                                    {"paths", std::move(paths)}}),
               "Started: " + started + "\nUp: " + std::to_string(seconds) +
                   " s\nCoxswain version: " + kVersion + "\nBinary version: " + version +
                   "\nEmulation version: " + release + "\nPaths: " + std::string(kPaths) + "\n");
}

void respond_flagz(const CallPtr& call) {
  json::Value flags = json::Value::object();
  std::string text;
  for (const auto& [name, value] : call->core.options.flags) {
    flags.set(name, value);
    text += name + "=" + value + "\n";
  }
  respond_page(call, "Flagz", json::Value::object({{"flags", std::move(flags)}}), text);
}

}  // namespace coxswain::registry
