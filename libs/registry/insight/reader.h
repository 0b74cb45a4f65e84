// The cluster as the caller of an endpoint may see it (decision 0091). Every function applies the caller's
// own permissions, unless its name begins with `unfiltered`. Secrets come without their values.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/api/meta/status.h"
#include "libs/registry/authorization/access.h"
#include "libs/registry/catalogue/catalogue.h"
#include "libs/store/store.h"

namespace coxswain::registry {
struct Call;
class Selection;
}  // namespace coxswain::registry

namespace coxswain::registry::insight {

using Kind = CatalogueEntry;
using Entries = std::vector<store::EntryPtr>;

std::string name_of_kind(const Kind& kind);  // "pods", "deployments.apps"
// Parses an object without its managedFields. Returns an empty object if the stored bytes are damaged.
json::Value object_of(const store::Entry& entry);
// Like object_of(), with the defaults that the present schema of a custom kind adds.
json::Value served_object(const Kind& kind, const store::Entry& entry);
json::Value describe_kind(const Kind& kind);  // {apiVersion, kind, resource, namespaced}
// Returns {apiVersion, kind, resource, namespace, name}, which is how all answers name an object.
json::Value reference_to(const Kind& kind, std::string_view ns, std::string_view name);
json::Value reference_to(const Kind& kind, const store::Entry& entry);

class Reader {
 public:
  // Unless `asks_webhook` is set, a decision that the authorization webhook has not made yet is a refusal.
  Reader(const Call& call, bool asks_webhook);

  // --- kinds: every user may know them ---------------------------------------------------------
  // All built-in and custom kinds that are stored, each once, in the version in which it is stored.
  const std::vector<const Kind*>& kinds() const { return kinds_; }
  // Takes a plural, singular, short name or kind, with an optional ".GROUP". Fails with 400.
  api::ApiResult<const Kind*> kind_named(std::string_view name) const;
  // Takes the `apiVersion` and `kind` of a reference, and ignores the version. Null if there is no such kind.
  const Kind* kind_of(std::string_view api_version, std::string_view kind) const;

  // --- permissions -----------------------------------------------------------------------------
  const UserInfo& user() const;
  // Asks all authorizers. A node is refused whatever it may do only because of its pods.
  bool may(const Access& access);
  bool may(std::string_view verb, const Kind& kind, std::string_view ns, std::string_view name = {});
  // Whether the caller may get this object, or list it.
  bool may_read(const Kind& kind, std::string_view ns, std::string_view name);
  // False if the caller is certain to have no permission to read an object of the cluster, or of `ns`.
  bool may_read_anything(std::string_view ns);
  api::Status refusal(std::string_view verb, const Kind& kind, std::string_view ns,
                      std::string_view name = {}) const;  // 403

  // --- objects: `ns` is ignored for kinds without namespaces -----------------------------------
  // Fails with 403 whether or not the object exists, and otherwise with 404.
  api::ApiResult<store::EntryPtr> get(const Kind& kind, std::string_view ns, std::string_view name);
  // Returns the objects that the caller may list, and those that a role lets it read by name, by namespace
  // and name. An empty `ns` means all namespaces. If there may be others, the answer names the kind as not or
  // partly searched. If the store fails, the request fails with its error.
  Entries list(const Kind& kind, std::string_view ns, const Selection* selection = nullptr);
  // Like list(), in small parts, which stay in the processor's cache. This is much faster for many objects.
  // `hint` only lets the store skip objects, so `visit` must still select them. It returns false to end the
  // scan.
  using Visit = std::function<bool(Entries& part)>;
  void scan(const Kind& kind, std::string_view ns, const Visit& visit, const Selection* hint = nullptr);
  // Like scan(), but it only names each namespace whose objects the caller may list; "" stands for all.
  // `named` gets the objects that the caller may read by their names.
  using VisitNamespace = std::function<bool(std::string_view ns)>;
  void scan_namespaces(const Kind& kind, std::string_view ns, const VisitNamespace& listed,
                       const Visit& named);
  std::size_t count(const Kind& kind, std::string_view ns);  // the size of list(), usually without reading it

  // --- for endpoints that filter by themselves: nothing of a result may reach the caller without may() ----
  store::EntryPtr unfiltered_get(const Kind& kind, std::string_view ns, std::string_view name);  // or null
  Entries unfiltered_list(const Kind& kind, std::string_view ns, const Selection* selection = nullptr);
  // Returns false if the scan has ended early.
  bool unfiltered_scan(const Kind& kind, std::string_view ns, const Visit& visit, const Selection* hint);
  // The request, with the store in `core`. Entries from there must also pass without_secret_values().
  const Call& unfiltered_call() const { return call_; }

  // --- bounds ----------------------------------------------------------------------------------
  // Loops call this for each object, and end if it is true. The answer then says that it was cut.
  bool is_out_of_time();
  void note_cut() { is_cut_ = true; }  // the answer leaves out results because of its size
  void note_not_searched(const Kind& kind, bool partly = false);
  // For an endpoint that keeps its progress in a cache: discards the answer, and calls the endpoint again
  // after other users have had their turn. The last run's answer is sent as cut.
  void run_again() { runs_again_ = is_cut_ = true; }

  // --- for serve.cc ----------------------------------------------------------------------------
  bool runs_again() const { return runs_again_; }
  const std::optional<api::Status>& failure() const { return failure_; }
  void add_notes(json::Value& answer) const;

 private:
  using Rules = std::vector<PolicyRule>;
  // The caller's rules by namespace; "" has the cluster-wide ones. They only suggest what to ask may().
  const std::map<std::string, Rules>& own_rules(std::string_view ns);
  // Returns false if `visit` has ended the scan.
  bool scan_named(const Kind& kind, std::string_view ns, const Rules& rules, const Visit& visit,
                  bool& may_read_any);

  const Call& call_;
  const bool asks_webhook_;
  const std::int64_t began_cpu_us_;
  std::int64_t next_look_ms_;
  std::vector<const Kind*> kinds_;
  std::map<std::string, Rules> rules_;
  bool has_all_rules_ = false;
  std::map<std::string, bool> not_searched_;  // true: partly
  std::optional<api::Status> failure_;
  bool is_late_ = false, is_cut_ = false, runs_again_ = false;
};

}  // namespace coxswain::registry::insight
