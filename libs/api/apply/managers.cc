#include "libs/api/apply/managers.h"

#include <algorithm>
#include <map>
#include <span>
#include <utility>

#include "libs/api/apply/field_set.h"
#include "libs/common/json/compact_text.h"

namespace coxswain::api::apply {
namespace {

constexpr std::size_t kMaxUpdaters = 10;
constexpr std::string_view kAncient = "ancient-changes";

// Returns where the entry ends.
std::size_t read_entry(std::string_view text, std::size_t at, Manager& manager) {
  while (at + 1 < text.size() && text[at] != '}') {
    const std::string_view key = json::string_at(text, at + 1);
    const std::size_t value = at + key.size() + 4;
    if (value + 1 >= text.size()) return text.size();
    if (text[value] != '"') {
      at = json::behind_value(text, value);
      if (key == "fieldsV1") manager.fields = text.substr(value, at - value);
      continue;
    }
    const std::string_view content = json::string_at(text, value);
    at = value + content.size() + 2;
    if (key == "manager") manager.name = content;
    if (key == "operation") manager.applies = content == "Apply";
    if (key == "apiVersion") manager.api_version = content;
    if (key == "time") manager.time = content;
    if (key == "subresource") manager.subresource = content;
  }
  return at + 1;
}

void write_entry(const Manager& manager, std::string& out) {
  out += '{';
  if (!manager.name.empty()) out.append(R"("manager":")").append(manager.name).append("\",");
  out += manager.applies ? R"("operation":"Apply","apiVersion":")" : R"("operation":"Update","apiVersion":")";
  out += manager.api_version;
  if (!manager.time.empty()) out.append(R"(","time":")").append(manager.time);
  out.append(R"(","fieldsType":"FieldsV1","fieldsV1":)").append(manager.fields);
  if (!manager.subresource.empty())
    out.append(R"(,"subresource":")").append(manager.subresource).append("\"");
  out += '}';
}

// Unites each half recursively. Adding the sets one by one would copy the growing result each time.
std::string unite_range(std::span<const std::string_view> sets) {
  if (sets.size() <= 1) return sets.empty() ? std::string() : std::string(sets.front());
  const std::string left = unite_range(sets.first(sets.size() / 2));
  const std::string right = unite_range(sets.subspan(sets.size() / 2));
  return unite(FieldSet(left), FieldSet(right));
}

}  // namespace

Managers::Managers(std::string_view text) {
  all_.reserve(4);
  for (std::size_t at = 1; at < text.size() && text[at] == '{';)
    at = read_entry(text, at, all_.emplace_back()) + 1;
}

Manager& Managers::entry(const Manager& identity) {
  const auto found = std::find_if(all_.begin(), all_.end(), [&](const Manager& manager) {
    return manager.identity() == identity.identity();
  });
  if (found == all_.end())
    return all_.emplace_back(
        Manager{identity.name, identity.applies, identity.api_version, identity.subresource});
  owners_changed_ |= found->api_version != identity.api_version;
  found->api_version = identity.api_version;
  return *found;
}

void Managers::set_fields(Manager& manager, std::string fields) {
  if (fields == manager.fields) return;
  owners_changed_ = true;
  manager.fields = keep(std::move(fields));
}

std::string_view Managers::keep(std::string text) { return texts_.emplace_front(std::move(text)); }

void Managers::limit_updaters() {
  if (all_.size() <= kMaxUpdaters) return;
  std::vector<Manager*> updaters;
  for (Manager& manager : all_) {
    if (!manager.applies && !manager.fields.empty()) updaters.push_back(&manager);
  }
  std::sort(updaters.begin(), updaters.end(), [](const Manager* a, const Manager* b) {
    return std::pair(a->time, a->identity()) < std::pair(b->time, b->identity());
  });
  // Fields of different versions cannot be in one set. Entries are merged into the existing "ancient-changes"
  // entry of their version, if there is one.
  const auto is_ancient = [](const Manager* one) {
    return one->name == kAncient && one->subresource.empty();
  };
  std::map<std::string_view, std::vector<Manager*>> merged;
  for (Manager* manager : updaters) {
    if (is_ancient(manager)) merged[manager->api_version].push_back(manager);
  }
  std::size_t left = updaters.size();
  for (Manager* manager : updaters) {
    if (left <= kMaxUpdaters) break;
    if (is_ancient(manager)) continue;
    std::vector<Manager*>& group = merged[manager->api_version];
    if (!group.empty()) --left;
    group.push_back(manager);
  }
  for (const auto& [version, group] : merged) {
    if (group.size() < 2) continue;
    std::vector<std::string_view> sets;
    for (Manager* manager : group) sets.push_back(std::exchange(manager->fields, {}));
    *group.front() = {.name = kAncient, .api_version = version, .time = group.back()->time};
    set_fields(*group.front(), unite_all(sets));
  }
}

std::string Managers::write() {
  std::erase_if(all_, [](const Manager& manager) { return manager.fields.empty(); });
  if (all_.empty()) return {};
  std::sort(all_.begin(), all_.end(), [](const Manager& a, const Manager& b) {
    return std::tie(b.applies, a.time, a.name, a.api_version, a.subresource) <
           std::tie(a.applies, b.time, b.name, b.api_version, b.subresource);
  });
  constexpr std::size_t kUsualEntryBytes = 192;  // the size of an entry without its field set
  std::size_t bytes = 0;
  for (const Manager& manager : all_) bytes += kUsualEntryBytes + manager.fields.size();
  std::string out;
  out.reserve(bytes);
  for (const Manager& manager : all_) {
    out += out.empty() ? '[' : ',';
    write_entry(manager, out);
  }
  out += ']';
  return out;
}

std::string unite_all(const std::vector<std::string_view>& sets) { return unite_range(sets); }

}  // namespace coxswain::api::apply
