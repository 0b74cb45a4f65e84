// Fuzzes what coxctl reads in order to connect. The first line is an argument of a command, and the rest is a
// kubeconfig or the output of a credential plugin. A changed kubeconfig must still be readable.
#include <cstdint>

#include "cli/connection/config_edit.h"
#include "cli/connection/credential_plugin.h"
#include "libs/http/client.h"

using namespace coxswain;       // NOLINT
using namespace coxswain::cli;  // NOLINT

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string input(reinterpret_cast<const char*>(data), size);
  const std::string word = input.substr(0, input.find('\n')), text = input.substr(word.size());
  (void)parse_plugin_output(text, "client.authentication.k8s.io/v1");
  (void)parse_request_timeout_ms(word);
  (void)may_change_cluster({.method = "DELETE", .target = word, .body = text});
  if (const Result<UrlParts> url = split_url(word); url.ok()) (void)bypasses_proxy(*url, text);
  const Result<ConfigFile> file = parse_config_file("config", text);
  if (!file.ok()) return 0;
  ConfigFiles config{{*file}};
  (void)choose_endpoint(config, {});
  (void)view_config(config, {});
  (void)view_config(config, {.only_context = config.current_context()});
  if (const Result<Place> place = find_place(config, word); place.ok()) {
    go_to_place(config, *place);
    set_protection(config.find_or_add(kContextSection, place->context), Protection::kConfirm);
    COX_CHECK(protection_of(*config.find(kContextSection, config.current_context())) == Protection::kConfirm);
  }
  ConfigFiles without = config;
  (void)set_config_property(without, word, std::nullopt);
  (void)set_config_property(config, word, "true");
  if (json::is_utf8(input)) COX_CHECK(parse_config_file("config", format_config_file(config.files[0])).ok());
  return 0;
}
