// Marks ServiceCIDRs as ready, and keeps a deleted one until no Service depends on its range.
#include "libs/api/rules/service_cidr.h"

#include <algorithm>

#include "libs/client/finalizers.h"
#include "libs/common/json/string_list.h"
#include "libs/controllers/builder.h"
#include "libs/controllers/meta_view.h"
#include "services/controller-manager/context.h"

namespace coxswain::controllers {
namespace {

constexpr const char* kCidrFinalizer = "networking.k8s.io/service-cidr-finalizer";
// For this long after a ServiceCIDR is deleted, requests in flight may still allocate an address from it.
constexpr std::int64_t kCidrGraceMs = 10'000;

struct CidrView : api::ServiceCidrKind {
  MetaView metadata;
  Ipv4Range range;
  std::int64_t deleted_ms = 0;
  bool has_finalizer = false;
  std::string ready;  // the status of the condition Ready
};

void from_json(const json::Value& value, CidrView& cidr) {
  read_metadata(value, cidr.metadata);
  cidr.range = api::usable_range_of(value);
  parse_rfc3339(value.get_string_path({"metadata", "deletionTimestamp"}), &cidr.deleted_ms);
  cidr.has_finalizer =
      json::has_string(json::list_at_path(value, {"metadata", "finalizers"}), kCidrFinalizer);
  for (const json::Value& condition : json::list_at_path(value, {"status", "conditions"})) {
    if (condition.get_string("type") == "Ready") cidr.ready = condition.get_string("status");
  }
}

class ServiceCidrs {
 public:
  explicit ServiceCidrs(Context& context)
      : context_(context), cidrs_(context.informers.get<CidrView>().lister()) {}

  // After each write, the informer enqueues the name again.
  ReconcileResult reconcile(const std::string& name) {
    const auto cidr = cidrs_.get(name);
    if (!cidr) return Requeue::none();
    if (cidr->metadata.deleting) return release(*cidr);
    // The api-servers replace the default range when their flag changes, so that range gets no finalizer.
    if (!cidr->has_finalizer && name != api::kDefaultServiceCidr) {
      json::Value change;
      change["metadata"]["finalizers"].push_back(kCidrFinalizer);
      return patch(*cidr, std::move(change), "");
    }
    if (cidr->range.length == 0)
      return set_ready(*cidr, "False", "Unsupported", "Coxswain uses only IPv4 ranges from /8 to /30");
    return set_ready(*cidr, "True", "", "Kubernetes Service CIDR is ready");
  }

 private:
  ReconcileResult release(const CidrView& cidr) {
    if (!cidr.has_finalizer) return Requeue::none();
    const std::int64_t grace_left_ms = cidr.deleted_ms + kCidrGraceMs - context_.clock.unix_ms();
    COX_ASSIGN_OR_RETURN(const bool in_use, is_in_use(cidr));
    if (in_use && cidr.ready != "False") {
      return set_ready(cidr, "False", "Terminating",
                       "There are still IPAddresses referencing the ServiceCIDR, please remove them or "
                       "create a new ServiceCIDR");
    }
    if (in_use || grace_left_ms > 0) return Requeue::after(grace_left_ms > 0 ? grace_left_ms : kCidrGraceMs);
    const auto removed =
        client::remove_finalizer(context_.client, client::resource_of<CidrView>(),
                                 {"", cidr.metadata.name, cidr.metadata.uid}, kCidrFinalizer);
    if (!removed.ok()) return ignore_not_found(removed.error());
    return Requeue::none();
  }

  // Deletions are rare, so the addresses are listed instead of watched.
  api::ApiResult<bool> is_in_use(const CidrView& cidr) {
    constexpr client::ResourceInfo kAddresses{"networking.k8s.io", "v1", "IPAddress", "ipaddresses", false};
    const auto all = cidrs_.list();
    bool in_use = false;
    const auto check = [&](const json::Value& address) {
      const Ipv4Address ip = parse_ipv4(address.get_string_path({"metadata", "name"})).value_or(0);
      const auto covers = [ip](const auto& other) {
        return !other->metadata.deleting && other->range.contains(ip);
      };
      in_use |= cidr.range.contains(ip) &&
                address.get_string_path({"spec", "parentRef", "resource"}) == "services" &&
                std::ranges::none_of(all, covers);
    };
    COX_RETURN_IF_ERROR(context_.client.for_each(
        kAddresses, "", {.label_selector = "ipaddress.kubernetes.io/managed-by=ipallocator.k8s.io"}, check));
    return in_use;
  }

  ReconcileResult set_ready(const CidrView& cidr, const char* status, const char* reason,
                            const char* message) {
    if (cidr.ready == status) return Requeue::none();
    json::Value change;
    change["status"]["conditions"].push_back(
        json::Value::object({{"type", "Ready"},
                             {"status", status},
                             {"reason", reason},
                             {"message", message},
                             {"lastTransitionTime", format_rfc3339(context_.clock.unix_ms())}}));
    return patch(cidr, std::move(change), "status");
  }

  ReconcileResult patch(const CidrView& cidr, json::Value change, std::string_view subresource) {
    change["metadata"].set("resourceVersion", cidr.metadata.resourceVersion);
    const auto patched = context_.client.patch_json(client::resource_of<CidrView>(), "", cidr.metadata.name,
                                                    client::PatchType::kStrategicMerge, change, subresource);
    if (!patched.ok()) return ignore_not_found(patched.error());
    return Requeue::none();
  }

  Context& context_;
  const client::Lister<CidrView>& cidrs_;
};

}  // namespace

std::unique_ptr<Loop> make_service_cidr(Context& context) {
  return build_controller<ServiceCidrs>(context, {.name = "service-cidr"}).reconciles<CidrView>().loop();
}

}  // namespace coxswain::controllers
