#include "libs/registry/insight/secret_values.h"

#include "libs/common/json/compact_text.h"
#include "libs/registry/documents/secret_copies.h"

namespace coxswain::registry::insight {

std::string without_secret_values(std::string_view stored) {
  std::string out;
  std::size_t copied = 0;
  const auto blank = [&](std::size_t value) {
    if (value < copied) return;
    out.append(stored.substr(copied, value - copied)).append("\"\"");
    copied = json::behind_value(stored, value);
  };
  const auto blank_data = [&](std::size_t, std::size_t value) {
    blank(value);
    return true;
  };
  const auto blank_copy = [&](std::size_t key, std::size_t value) {
    if (repeats_secret_values(json::string_at(stored, key), json::string_at(stored, value))) blank(value);
    return true;
  };
  json::visit_members(stored, 0, [&](std::size_t key, std::size_t value) {
    const std::string_view name = json::string_at(stored, key);
    if (name == "data" || name == "stringData") json::visit_members(stored, value, blank_data);
    if (name == "metadata")
      json::visit_members(stored, json::find_member(stored, value, "annotations"), blank_copy);
    return true;
  });
  return out.append(stored.substr(copied));
}

store::EntryPtr without_secret_values(store::EntryPtr entry) {
  if (entry == nullptr || !entry->key.starts_with("/registry/core/secrets/")) return entry;
  return store::make_entry(entry->key, without_secret_values(entry->value), entry->create_revision,
                           entry->mod_revision, entry->version);
}

}  // namespace coxswain::registry::insight
