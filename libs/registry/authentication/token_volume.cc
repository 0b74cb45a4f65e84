#include "libs/registry/authentication/token_volume.h"

#include "libs/registry/authentication/account_tokens.h"

namespace coxswain::registry {
namespace {

json::Value make_token_volume_source() {
  using json::Value;
  const Value token = Value::object({{"expirationSeconds", kDefaultPodTokenSeconds}, {"path", "token"}});
  const Value certificate =
      Value::object({{"name", "kube-root-ca.crt"},
                     {"items", Value::array({Value::object({{"key", "ca.crt"}, {"path", "ca.crt"}})})}});
  const Value field = Value::object({{"apiVersion", "v1"}, {"fieldPath", "metadata.namespace"}});
  const Value ns =
      Value::object({{"items", Value::array({Value::object({{"path", "namespace"}, {"fieldRef", field}})})}});
  const Value sources =
      Value::array({Value::object({{"serviceAccountToken", token}}),
                    Value::object({{"configMap", certificate}}), Value::object({{"downwardAPI", ns}})});
  return Value::object({{"sources", sources}, {"defaultMode", 0644}});
}

}  // namespace

const json::Value& token_volume_source() {
  static const json::Value source = make_token_volume_source();
  return source;
}

}  // namespace coxswain::registry
