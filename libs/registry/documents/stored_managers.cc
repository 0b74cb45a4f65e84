#include "libs/registry/documents/stored_managers.h"

#include "libs/common/json/compact_text.h"
#include "libs/registry/documents/stored_object.h"

namespace coxswain::registry {
namespace {

constexpr std::string_view kMember = R"(,"managedFields":)";

}  // namespace

std::string_view managed_fields_text(std::string_view stored) {
  const std::size_t revision =
      json::find_member(stored, json::find_member(stored, 0, "metadata"), "resourceVersion");
  const std::size_t member = json::behind_value(stored, revision);
  if (!stored.substr(member).starts_with(kMember)) return {};
  const std::size_t list = member + kMember.size();
  return stored.substr(list, json::behind_value(stored, list) - list);
}

std::string text_without(std::string_view stored, std::string_view list) {
  if (list.empty()) return std::string(stored);
  const auto at = static_cast<std::size_t>(list.data() - stored.data());
  std::string rest;
  rest.reserve(stored.size() - list.size());
  rest.append(stored.substr(0, at - kMember.size())).append(stored.substr(at + list.size()));
  return rest;
}

api::ApiResult<json::Value> decode_without(std::string_view stored, std::string_view list) {
  return list.empty() ? decode_stored(stored) : decode_stored(text_without(stored, list));
}

std::size_t managed_fields_bytes(std::string_view list) {
  return list.empty() ? 0 : kMember.size() + list.size();
}

void insert_managed_fields(std::string_view list, std::size_t splice_at, std::string& bytes) {
  if (list.empty()) return;
  const std::size_t at = splice_at + 1;  // behind the quote that ends the resourceVersion
  const std::size_t added = managed_fields_bytes(list);
  if (bytes.size() + added <= bytes.capacity()) {
    bytes.insert(at, list).insert(at, kMember);
    return;
  }
  const std::string_view whole = bytes;
  std::string out;  // insert() would double the capacity of a large object
  out.reserve(bytes.size() + added);
  out.append(whole.substr(0, at)).append(kMember).append(list).append(whole.substr(at));
  bytes = std::move(out);
}

void set_managed_fields(std::string_view list, json::Value& object) {
  json::Value& metadata = object["metadata"];
  metadata.erase("managedFields");
  if (list.empty()) return;
  if (Result<json::Value> parsed = json::parse(list); parsed.ok())
    metadata.set("managedFields", std::move(*parsed));
}

}  // namespace coxswain::registry
