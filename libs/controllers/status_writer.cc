#include "libs/controllers/status_writer.h"

namespace coxswain::controllers {

api::ApiResult<void> write_status(client::ApiClient& client, const client::ResourceInfo& kind,
                                  const api::meta::v1::ObjectMeta& metadata, const json::Value& before,
                                  json::Value status) {
  if (status == before) return {};
  // The codec omits counts that are zero, so the merge patch must reset them explicitly.
  for (const json::Member& member : before.as_object()) {
    if (status.find(member.first) == nullptr) status.set(member.first, nullptr);
  }
  const json::Value patch = json::Value::object(
      {{"metadata",
        json::Value::object({{"uid", metadata.uid}, {"resourceVersion", metadata.resourceVersion}})},
       {"status", std::move(status)}});
  auto written =
      client.patch_json(kind, metadata.namespace_, metadata.name, client::PatchType::kMerge, patch, "status");
  if (!written.ok()) return std::move(written).error();
  return {};
}

}  // namespace coxswain::controllers
