// The entries of metadata.managedFields while a write changes them. Pure.
#pragma once

#include <forward_list>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace coxswain::api::apply {

// The strings keep their JSON escapes, but have no surrounding quotes.
struct Manager {
  std::string_view name;
  bool applies = false;
  std::string_view api_version;
  std::string_view subresource;
  std::string_view time;
  std::string_view fields;  // a set (field_set.h)

  // The identity of a manager with the operation Apply does not depend on the API version.
  auto identity() const { return std::tuple(name, !applies, applies ? "" : api_version, subresource); }
};

class Managers {
 public:
  // `text` is the output of write(), and must outlive this object.
  explicit Managers(std::string_view text);
  Managers(const Managers&) = delete;  // the entries refer to texts_
  Managers& operator=(const Managers&) = delete;

  std::vector<Manager>& all() { return all_; }
  // Returns the entry with this identity. If there is none, adds one without fields or a time.
  Manager& entry(const Manager& identity);
  void set_fields(Manager& manager, std::string fields);
  bool owners_changed() const { return owners_changed_; }
  // Returns a copy that lives as long as this object.
  std::string_view keep(std::string text);

  // Merges the oldest Update entries into "ancient-changes" until ten are left.
  void limit_updaters();
  // Entries without fields are left out.
  std::string write();

 private:
  std::vector<Manager> all_;
  std::forward_list<std::string> texts_;
  bool owners_changed_ = false;
};

// The union of the sets.
std::string unite_all(const std::vector<std::string_view>& sets);

}  // namespace coxswain::api::apply
