// A CustomResourceDefinition that is served, and its versions, which are kinds of the catalogue. They pass
// the same steps as the built-in kinds. A step that needs information beyond the schema table calls
// custom_kind(). See docs/decisions/0021-custom-resources.md.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/api/meta/status.h"
#include "libs/api/schema/schema.h"
#include "libs/common/json/json.h"
#include "libs/registry/custom/cel_rules.h"
#include "libs/registry/custom/schema.h"
#include "libs/store/store.h"

namespace coxswain::registry {

class Definition;

inline constexpr std::string_view kDefinitionPrefix =
    "/registry/apiextensions.k8s.io/customresourcedefinitions/";

// Returns an entry that stands in for `stored`, with the object that a conversion webhook has made of it. It
// is never stored, and clients get it as it is. `splice_at` is the place for the revision in `bytes`.
store::EntryPtr make_converted_entry(const store::Entry& stored, std::string_view bytes,
                                     std::size_t splice_at);
bool is_converted_entry(const store::Entry& entry);

// Where the subresource `scale` finds its values: ".spec.replicas".
struct ScalePaths {
  std::string spec_replicas;
  std::string status_replicas;
  std::string selector;  // empty: there is none
};

// One version of a definition. Its functions are pure.
class CustomKind : public api::schema::Resource {
 public:
  // `settings` is this version's element of spec.versions.
  CustomKind(const Definition& of, const json::Value& settings);

  const custom::SchemaNode& schema() const;  // may have to compile the definition first

  // Whether clients of this version get exactly these bytes. If not, the object was written in another
  // version or with an earlier schema.
  bool is_served_as_stored(const store::Entry& entry) const;
  // Whether converting the stored object to this version requires the conversion webhook.
  bool needs_webhook(std::string_view stored) const;

  // Converts an object of any version to this version, and applies the current defaults of its schema.
  json::Value served_with_defaults(json::Value stored) const;
  // Converts an object of this version to the storage version, unless that needs the webhook. Whole numbers
  // are written as integers (1.0 becomes 1).
  json::Value stored_form(json::Value object) const;

  // Appends the validation errors of an object, or only of its status. `old`: null when it is new.
  void check(const json::Value* old, const json::Value& object, bool only_status, api::StatusCauses& out,
             std::vector<std::string>& warnings) const;

  json::Array table_cells(const json::Value& object, std::int64_t now_unix_ms) const;

  const Definition& definition;
  const json::Value settings;  // the element of spec.versions, without its schema
  const std::string api_version;
  const bool has_status;
  std::optional<ScalePaths> scale;
  std::string deprecation_warning;  // empty unless the version is deprecated

 private:
  void add_columns();

  friend class Definition;
  // Definition::compile() sets these two members.
  mutable custom::SchemaNode schema_;
  mutable std::optional<custom::CelRules> rules_;

  // The storage that the members of Resource point to.
  const std::string type_name_;
  api::schema::Type type_;  // only apiVersion, kind and metadata: `schema` has the rest
  std::vector<std::string_view> subresources_, field_selectors_;
  std::vector<api::schema::PrinterColumn> columns_;
  std::list<std::string> texts_;

  std::string stored_start_;  // how the stored bytes of an object of this version begin
};

// Returns null if the kind is built in.
const CustomKind* custom_kind(const api::schema::Resource& resource);

// Immutable, except for compile() and retire(). Thread-safe.
class Definition {
 public:
  // `object` is the parsed `entry`. The definition's names must have been accepted.
  Definition(store::EntryPtr entry, const json::Value& object);

  // Returns a fingerprint that changes only when the definition's kinds are served differently. It is the
  // same on all api-servers.
  static std::string fingerprint_of(const json::Value& object);

  const std::list<CustomKind>& versions() const { return versions_; }
  const CustomKind* find_version(std::string_view api_version) const;  // null: there is none
  const CustomKind& storage_version() const { return *storage_; }

  // Compiles the schemas and rules of all versions, once. Most kinds that operators install never get an
  // object, so compilation is deferred until their first use.
  void compile() const;
  bool is_compiled() const { return is_compiled_.load(std::memory_order_acquire); }

  // Marks this state of the definition as no longer served.
  void retire() const;
  // Calls `listener` once, on any thread, when retire() is called, unless the listener was destroyed before.
  void on_retired(const std::shared_ptr<std::function<void()>>& listener) const;

  const store::EntryPtr entry;  // has the descriptions, which OpenAPI documents need
  const std::string name;
  const std::string fingerprint;
  const std::string group, plural;
  const bool namespaced;
  const json::Value names;    // status.acceptedNames
  const json::Value webhook;  // spec.conversion.webhook; null: versions differ only in their apiVersion
  // Objects with a later revision were written with these schemas. write/definition.h makes sure of that.
  const store::Revision unchanged_since;
  std::vector<std::string_view> short_names, categories;

 private:
  std::list<CustomKind> versions_;
  const CustomKind* storage_ = nullptr;

  mutable std::mutex compiling_;
  mutable std::atomic<bool> is_compiled_{false};
  mutable std::mutex mutex_;
  // Guarded by mutex_.
  mutable bool retired_ = false;
  mutable std::vector<std::weak_ptr<std::function<void()>>> listeners_;
};

// Returns the value at a path such as ".spec.replicas", or null if there is none.
const json::Value* find_scale_value(const json::Value& object, std::string_view path);

}  // namespace coxswain::registry
