#include "libs/registry/validation/webhook_client.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "libs/common/base/parts_of.h"
#include "libs/common/base/strings.h"

namespace coxswain::registry {
namespace {

void validate_url(const std::string& url, const std::string& path, FieldErrors& errors) {
  const std::string form = "; desired format: https://host[/path]";
  if (std::any_of(url.begin(), url.end(), [](char c) { return (c >= 0 && c <= ' ') || c == 0x7f; }))
    return errors.required(path, "url must be a valid URL: it has a space or a control character" + form);
  std::string_view rest = url;
  const auto cut_behind = [&rest](char separator) {
    const std::size_t at = rest.find(separator);
    const std::string_view behind = at == std::string_view::npos ? "" : rest.substr(at + 1);
    rest = rest.substr(0, at);
    return behind;
  };
  const std::string_view fragment = cut_behind('#');
  const std::string_view query = cut_behind('?');
  const std::size_t colon = rest.find("://");
  const std::string_view scheme = colon == std::string_view::npos ? "" : rest.substr(0, colon);
  rest = colon == std::string_view::npos ? "" : rest.substr(colon + 3);
  cut_behind('/');
  const std::size_t user_end = rest.rfind('@');
  if (scheme != "https") errors.invalid(path, scheme, "'https' is the only allowed URL scheme" + form);
  if (rest.size() == user_end + 1) errors.invalid(path, "", "host must be specified" + form);
  if (user_end != std::string_view::npos)
    errors.invalid(path, rest.substr(0, user_end), "user information is not permitted in the URL");
  if (!fragment.empty()) errors.invalid(path, fragment, "fragments are not permitted in the URL");
  if (!query.empty()) errors.invalid(path, query, "query parameters are not permitted in the URL");
}

void validate_path(const std::string& text, const std::string& path, FieldErrors& errors) {
  if (text.empty() || text == "/") return;
  if (text.front() != '/') errors.invalid(path, text, "must start with a '/'");
  std::string_view inner = std::string_view(text).substr(1);
  if (inner.ends_with('/')) inner.remove_suffix(1);
  std::size_t index = 0;
  for (const std::string_view part : PartsOf(inner, '/')) {
    const std::string segment = indexed("segment", index++);
    if (part.empty()) return errors.invalid(path, text, segment + " may not be empty");
    const api::NameErrors wrong = api::check_dns1123_subdomain(part);
    if (!wrong.empty()) return errors.invalid(path, text, segment + ": " + wrong.front());
  }
}

}  // namespace

void validate_service_reference(const json::Value& service, const std::string& path, FieldErrors& errors) {
  for (const char* member : {"name", "namespace"}) {
    if (service.get_string(member).empty()) errors.required(path + "." + member);
  }
  const std::int64_t port = service.get_int("port");
  if (const api::NameErrors wrong = api::check_port_number(port); !wrong.empty())
    errors.invalid(path + ".port", port, "port is not valid: " + join(wrong, ", "));
  validate_path(service.get_string("path"), path + ".path", errors);
}

void default_webhook_client(json::Value& client_config) {
  json::Value* service = client_config.find("service");
  if (service != nullptr && service->is_object() && !json::int_at(*service, "port"))
    service->set("port", 443);
}

void validate_webhook_client(const json::Value& client_config, const std::string& path, FieldErrors& errors) {
  const json::Value* url = client_config.find("url");
  const bool has_url = url != nullptr && url->is_string();
  const json::Value* service = json::object_at(client_config, "service");
  if (has_url == (service != nullptr))
    return errors.required(path, "exactly one of url or service is required");
  if (has_url) return validate_url(url->as_string(), path + ".url", errors);
  validate_service_reference(*service, path + ".service", errors);
}

}  // namespace coxswain::registry
