// Secrets.
#include "libs/api/meta/names.h"
#include "libs/common/base/strings.h"
#include "libs/common/pki/signing_request.h"
#include "libs/registry/kinds/data_rules.h"

namespace coxswain::registry {
namespace {

constexpr const char* kHidden = "<secret contents redacted>";

bool has_key(const json::Value* data, const char* key) {
  return data != nullptr && data->find(key) != nullptr;
}

void require_key(const json::Value* data, const char* key, FieldErrors& errors) {
  if (!has_key(data, key)) errors.required(keyed("data", key));
}

// A member that must hold a JSON object.
void require_json(const json::Value* data, const char* key, FieldErrors& errors) {
  if (!has_key(data, key)) return errors.required(keyed("data", key));
  const std::optional<std::string> text = base64_decode(data->get_string(key));
  if (!text) return;  // already reported
  const Result<json::Value> parsed = json::parse(*text);
  if (!parsed.ok())
    errors.invalid(keyed("data", key), kHidden, parsed.error().message);
  else if (!parsed->is_object())
    errors.invalid(keyed("data", key), kHidden, "must be a JSON object");
}

void validate_type(const json::Value& object, const json::Value* data, FieldErrors& errors) {
  const std::string type = object.get_string("type");
  if (type == "kubernetes.io/service-account-token") {
    const char* key = "kubernetes.io/service-account.name";
    if (object.get_string_path({"metadata", "annotations", key}).empty())
      errors.required(keyed("metadata.annotations", key));
  } else if (type == "kubernetes.io/dockercfg") {
    require_json(data, ".dockercfg", errors);
  } else if (type == "kubernetes.io/dockerconfigjson") {
    require_json(data, ".dockerconfigjson", errors);
  } else if (type == "kubernetes.io/basic-auth") {
    if (has_key(data, "username") || has_key(data, "password")) return;
    require_key(data, "username", errors);
    require_key(data, "password", errors);
  } else if (type == "kubernetes.io/ssh-auth") {
    if (data == nullptr || data->get_string("ssh-privatekey").empty())
      errors.required(keyed("data", "ssh-privatekey"));
  } else if (type == "kubernetes.io/tls") {
    require_key(data, "tls.crt", errors);
    require_key(data, "tls.key", errors);
  }
}

void rules(const json::Value& object, FieldErrors& errors) {
  const json::Value* data = object_at(object, "data");
  validate_data_keys(data, "data", errors);
  std::size_t bytes = 0;
  if (data != nullptr) {
    for (const json::Member& member : data->as_object())
      bytes += member.second.is_string() ? decoded_size(member.second.as_string()) : 0;
  }
  if (bytes > kMaxDataBytes) errors.too_long("data", kMaxDataBytes);
  validate_type(object, data, errors);
}

// stringData is write-only: its values are base64-encoded and moved to data.
void default_object(json::Value& object) {
  if (object.get_string("type").empty()) object.set("type", "Opaque");
  json::Value* found = object.find("stringData");
  if (found == nullptr) return;
  const json::Value text = std::move(*found);
  object.erase("stringData");
  if (!text.is_object()) return;
  json::Value& data = object["data"];
  if (!data.is_object()) data = json::Value::object();
  data.as_object().reserve(data.as_object().size() + text.as_object().size());
  for (const json::Member& member : text.as_object()) {
    if (member.second.is_string()) data.set(member.first, base64_encode(member.second.as_string()));
  }
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  if (column == "Data") return member_count(object, "data");
  return nullptr;
}

void warn(const json::Value*, const json::Value& object, Warnings& out) {
  if (object.get_string("type") != "kubernetes.io/tls") return;
  const auto text_of = [&](const char* key) {
    return base64_decode(object.get_string_path({"data", key})).value_or("");
  };
  const auto has = [](const std::string& pem, const char* part) { return pem.contains(part); };
  const std::string certificate = text_of("tls.crt"), key = text_of("tls.key");
  if (!has(certificate, "-----BEGIN "))
    out.emplace_back("tls: failed to find any PEM data in certificate input");
  else if (!has(certificate, "BEGIN CERTIFICATE-----") && has(certificate, "PRIVATE KEY-----"))
    out.emplace_back(
        "tls: failed to find certificate PEM data in certificate input, but did find a private key; PEM "
        "inputs may have been switched");
  else if (!has(key, "-----BEGIN "))
    out.emplace_back("tls: failed to find any PEM data in key input");
  else if (!has(key, "PRIVATE KEY-----") && has(key, "BEGIN CERTIFICATE-----"))
    out.emplace_back("tls: found a certificate rather than a key in the PEM for the private key");
  else if (const Result<void> fits = pki::check_key_of_certificate(certificate, key); !fits.ok())
    out.push_back(fits.error().message);
}

}  // namespace

Kind core_secret() {
  return {"",
          "Secret",
          {.default_object = default_object,
           .validate_create = validate<rules>,
           .validate_update = validate_data_update<rules>,
           .table_cell = table_cell,
           .warn = warn}};
}

}  // namespace coxswain::registry
