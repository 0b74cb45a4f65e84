// Starts a rollout when the data of a ConfigMap or Secret changes, for the workloads that ask for it
// (decision 0097). It keeps only digests of ConfigMaps and Secrets, and watches their metadata only while a
// workload follows one, and for some minutes more.
#include <functional>
#include <mutex>
#include <optional>
#include <set>
#include <utility>

#include "api/types/apps_v1.h"
#include "libs/api/rules/followed_config.h"
#include "libs/client/api_client.h"
#include "libs/client/event_recorder.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/log/log.h"
#include "libs/common/pki/cipher.h"
#include "libs/controllers/turn.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/config_rollout_plan.h"

namespace coxswain::controllers {
namespace {

// Changes of several sources that are applied together cause one rollout.
constexpr std::int64_t kGatherChangesMs = 1'000;
// The watches and digests outlive their last follower. Otherwise a user could make the controller list and
// read everything again, just by turning the annotation off and on. The key kStopUnused ends them.
constexpr std::int64_t kKeepUnusedMs = 600'000;
constexpr char kStopUnused[] = "stop-unused";

// A key is KIND/NAMESPACE/NAME.
std::string namespace_of_workload(const std::string& key) {
  const std::vector<std::string> parts = split(key, '/');
  return parts.size() > 1 ? parts[1] : "";
}

// The workloads that follow the objects of one kind. Only the controller's one worker calls set(),
// stop_if_unused() and digest().
class ConfigFollowers final : private client::ReflectorSink {
 public:
  ConfigFollowers(client::ApiClient& client, client::ResourceInfo of, Controller& controller)
      : kind(of), prefix(to_lower(of.kind) + "/"), client_(client), controller_(controller) {}

  void set(const std::string& workload, const std::string& ns, const ConfigSources& sources) {
    {
      const std::lock_guard lock(mutex_);
      const std::vector<std::string> before = std::move(followed_[workload]);
      for (const std::string& old : before) followers_.erase({old, workload});
      followed_.erase(workload);
      for (const auto& [name, source] : sources) {
        if (!name.starts_with(prefix)) continue;
        const std::string object = client::object_key(ns, name.substr(prefix.size()));
        followed_[workload].push_back(object);
        followers_.emplace(object, workload);
      }
      // A user can name any number of absent objects, and no event would remove their entries.
      for (const std::string& old : before) {
        const auto known = digests_.find(old);
        if (known != digests_.end() && known->second.version.empty() && !is_followed(old))
          digests_.erase(known);
      }
    }
    if (followed_.empty()) {
      if (watch_ != nullptr) controller_.enqueue_after(kStopUnused, kKeepUnusedMs);
      return;
    }
    if (watch_ != nullptr) return;
    client::ReflectorSink& sink = *this;
    watch_ = std::make_unique<client::Reflector>(client_, kind,
                                                 client::ReflectorOptions{.metadata_only = true}, sink);
    watch_->start();
  }
  void stop() { watch_.reset(); }
  void stop_if_unused() {
    if (!followed_.empty()) return;
    stop();
    const std::lock_guard lock(mutex_);
    digests_.clear();  // only the watch can tell whether they are still valid
  }

  bool has_digest(const std::string& ns, const std::string& name) {
    const std::lock_guard lock(mutex_);
    return digests_.contains(client::object_key(ns, name));
  }

  // Returns the digest of a followed object's data, or "" if the object is absent. Each version is read only
  // once, however many workloads follow it.
  using Hash = std::function<api::ApiResult<std::string>(const std::string& content)>;
  api::ApiResult<std::string> digest(const std::string& ns, const std::string& name, const Hash& hash) {
    const std::string key = client::object_key(ns, name);
    {
      const std::lock_guard lock(mutex_);
      if (const auto known = digests_.find(key); known != digests_.end()) return known->second.text;
      reading_ = key;
      version_while_reading_.reset();
    }
    const auto object = client_.get_json(kind, ns, name);
    if (!object.ok() && !client::is_not_found(object.error())) return object.error();
    Digest read;
    if (object.ok()) {
      read.version = version_of(*object);
      COX_ASSIGN_OR_RETURN(read.text, hash(config_content(*object)));
    }
    const std::lock_guard lock(mutex_);
    if (version_while_reading_.value_or(read.version) == read.version) digests_[key] = read;
    return read.text;
  }

  const client::ResourceInfo kind;
  const std::string prefix;  // of the names in ConfigSources

 private:
  struct Digest {
    std::string version, text;  // both are empty for an absent object
  };

  static std::string version_of(const json::Value& object) {
    return object.get_string_path({"metadata", "uid"}) + " " +
           object.get_string_path({"metadata", "resourceVersion"});
  }
  static std::string key_of(const json::Value& object) {
    return client::object_key(object.get_string_path({"metadata", "namespace"}),
                              object.get_string_path({"metadata", "name"}));
  }

  // The caller of the next two functions holds mutex_.
  bool is_followed(const std::string& object) const {
    const auto first = followers_.lower_bound({object, ""});
    return first != followers_.end() && first->first == object;
  }
  void forget_other_versions(const std::string& object, const std::string& version) {
    if (object == reading_) version_while_reading_ = version;
    if (const auto known = digests_.find(object); known != digests_.end() && known->second.version != version)
      digests_.erase(known);
  }

  // A new list does not tell which objects were deleted meanwhile.
  void begin_replace() override {
    const std::lock_guard lock(mutex_);
    std::erase_if(digests_, [this](const auto& known) { return !is_followed(known.first); });
  }
  void end_replace() override {}
  void erase(const json::Value& deleted) override {  // a deletion starts no rollout
    const std::lock_guard lock(mutex_);
    forget_other_versions(key_of(deleted), "");
  }
  void upsert(const json::Value& changed) override {
    const std::string object = key_of(changed);
    const std::lock_guard lock(mutex_);
    forget_other_versions(object, version_of(changed));
    for (auto at = followers_.lower_bound({object, ""}); at != followers_.end() && at->first == object; ++at)
      controller_.enqueue_after(at->second, kGatherChangesMs);
  }

  client::ApiClient& client_;
  Controller& controller_;
  std::map<std::string, std::vector<std::string>> followed_;  // by workload
  std::mutex mutex_;                                          // guards the next four members
  std::map<std::string, Digest> digests_;                     // by object
  std::string reading_;                                       // the object that digest() has read last
  std::optional<std::string> version_while_reading_;
  std::set<std::pair<std::string, std::string>> followers_;  // object and workload
  std::unique_ptr<client::Reflector> watch_;
};

class ConfigRollouts final : public Loop {
 public:
  explicit ConfigRollouts(Context& context)
      : context_(context),
        controller_({.name = "config-rollout", .queue = {.namespace_of = namespace_of_workload}},
                    [this](const std::string& key) { return reconcile(key); }),
        followers_{{context.client, {"", "v1", "ConfigMap", "configmaps"}, controller_},
                   {context.client, {"", "v1", "Secret", "secrets"}, controller_}} {
    watch<api::apps::v1::Deployment>();
    watch<api::apps::v1::StatefulSet>();
    watch<api::apps::v1::DaemonSet>();
  }

  void start() override { controller_.start(); }
  void stop() override {
    controller_.stop();
    for (ConfigFollowers& followers : followers_) followers.stop();
  }

 private:
  template <typename Workload>
  void watch() {
    kinds_[std::string(Workload::kKind)] = client::resource_of<Workload>();
    context_.informers.get<Workload>().add_handler([this](const client::Change<Workload>& change) {
      notice(Workload::kKind, change.old_object ? &change.old_object->metadata : nullptr,
             change.object->metadata);
    });
  }

  void notice(std::string_view kind, const api::meta::v1::ObjectMeta* old,
              const api::meta::v1::ObjectMeta& now) {
    const auto takes_part = [](const api::meta::v1::ObjectMeta& metadata) {
      return std::ranges::any_of(metadata.annotations, [](const auto& annotation) {
        return annotation.first == api::kFollowConfig || annotation.first == api::kFollowedConfig;
      });
    };
    if (!takes_part(now) && (old == nullptr || !takes_part(*old))) return;
    if (old != nullptr && old->uid == now.uid && old->generation == now.generation &&
        old->annotations == now.annotations)
      return;
    controller_.enqueue(std::string(kind) + "/" + now.namespace_ + "/" + now.name);
  }

  // Users who may read a workload but not its Secrets must not be able to test guesses, so fingerprints are
  // made with a key that only the control plane has. They differ for each workload.
  api::ApiResult<std::string> fingerprint(const std::string& uid, const std::string& text) {
    if (secret_.empty()) secret_ = read_file(context_.settings.signing_key_file).value_or("");
    if (secret_.empty()) {
      log_warning(
          "without --cluster-signing-key-file, rollouts miss changes of ConfigMaps and Secrets during a "
          "restart",
          {});
      secret_ = make_uuid(system_random()) + make_uuid(system_random());
    }
    const Result<pki::CipherKey> digest =
        pki::derive_cipher_key(secret_, "followed config\n" + uid + "\n" + text);
    if (!digest.ok()) return api::internal_error(digest.error().message);
    return hex_encode(pki::bytes_of(*digest).substr(0, 12));
  }

  // Returns false if other workloads must have their turn first. The digests that were read until then are
  // kept.
  api::ApiResult<bool> read_fingerprints(const std::string& ns, const std::string& uid,
                                         ConfigSources& sources) {
    const ConfigFollowers::Hash hash = [this](const std::string& content) {
      return fingerprint("", content);
    };
    const Turn turn(context_.clock);
    bool has_read = false;
    for (auto& [name, source] : sources) {
      ConfigFollowers& of = followers_[name.starts_with(followers_[0].prefix) ? 0 : 1];
      const std::string object = name.substr(of.prefix.size());
      if (!of.has_digest(ns, object) && std::exchange(has_read, true) && turn.over()) return false;
      COX_ASSIGN_OR_RETURN(const std::string digest, of.digest(ns, object, hash));
      if (digest.empty()) continue;
      COX_ASSIGN_OR_RETURN(source.fingerprint, fingerprint(uid, name + "\n" + digest));
    }
    return true;
  }

  ReconcileResult reconcile(const std::string& key) {
    if (key == kStopUnused) {
      for (ConfigFollowers& followers : followers_) followers.stop_if_unused();
      return Requeue::none();
    }
    const std::vector<std::string> parts = split(key, '/');
    const client::ResourceInfo& kind = kinds_.at(parts[0]);
    const std::string &ns = parts[1], &name = parts[2];
    const auto live = context_.client.get_json(kind, ns, name);
    if (!live.ok() && !client::is_not_found(live.error())) return live.error();
    const json::Value workload = live.value_or({});
    const std::string uid = workload.get_string_path({"metadata", "uid"});
    const auto tell = [&](client::EventType type, const char* reason, std::string message) {
      context_.events.record_as("config-rollout-controller", {client::ref_to(kind, ns, name, uid, "", ""),
                                                              type, reason, std::move(message)});
    };
    ConfigSources sources = follows_config(workload) ? config_sources(workload) : ConfigSources();
    const bool has_too_many = sources.size() > kMostConfigSources;
    if (has_too_many) sources.clear();
    // This comes before the reads, so that no later change is missed.
    for (ConfigFollowers& followers : followers_) followers.set(key, ns, sources);
    if (has_too_many) {
      tell(client::EventType::kWarning, "TooManySources",
           "No ConfigMap or Secret is followed, because the pods use more than " +
               std::to_string(kMostConfigSources) + ". Combine some of them.");
      return Requeue::none();
    }
    COX_ASSIGN_OR_RETURN(const bool has_read_all, read_fingerprints(ns, uid, sources));
    if (!has_read_all) return Requeue::after(0);
    COX_ASSIGN_OR_RETURN(const std::string key_id, fingerprint(uid, ""));
    const ConfigRolloutPlan plan = plan_config_rollout(workload, sources, key_id, context_.clock.unix_ms());
    if (plan.patch.is_null()) return Requeue::none();
    const auto patched = context_.client.patch_json(kind, ns, name, client::PatchType::kMerge, plan.patch);
    if (!patched.ok()) return ignore_not_found(patched.error());
    if (!plan.changed.empty())
      tell(client::EventType::kNormal, "ConfigChanged",
           "Started a rollout, because the data of " + join(plan.changed, ", ") + " has changed");
    return Requeue::none();
  }

  Context& context_;
  std::map<std::string, client::ResourceInfo> kinds_;
  std::string secret_;  // read at the first use
  Controller controller_;
  ConfigFollowers followers_[2];
};

}  // namespace

std::unique_ptr<Loop> make_config_rollout(Context& context) {
  return std::make_unique<ConfigRollouts>(context);
}

}  // namespace coxswain::controllers
