// Which objects a list, a watch or the deletion of a collection selects. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "libs/api/meta/status.h"
#include "libs/api/rules/selector.h"
#include "libs/api/schema/schema.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/store/sieve.h"

namespace coxswain::registry {

// Label and field selectors of one request.
class Selection {
 public:
  static api::ApiResult<Selection> parse(const api::schema::Resource& resource, std::string_view labels,
                                         std::string_view fields);
  bool everything() const { return labels_.empty() && fields_.empty(); }
  // Whether the selector reads fields of a custom kind. If so, they are read from the text of each object, in
  // the version of the request.
  bool reads_custom_fields() const { return reads_custom_fields_; }
  bool selects(const api::schema::Resource& resource, const Strategy& strategy,
               const store::Entry& entry) const;
  // `selectable` must belong to `entry`.
  bool matches(const store::Entry& entry, const Selectable& selectable) const;
  // Lets the store skip objects that cannot match. `resource` and `strategy` must outlive the result.
  store::Sieve sieve(const api::schema::Resource& resource, const Strategy& strategy) const;

  // The name or namespace that the selector requires, or "" if there is none. They narrow the scan.
  const std::string& name() const { return name_; }
  const std::string& ns() const { return ns_; }

 private:
  std::vector<api::Requirement> labels_;
  std::vector<api::FieldTerm> fields_;
  std::string name_;
  std::string ns_;
  bool reads_custom_fields_ = false;
};

}  // namespace coxswain::registry
