#include "cli/generate/creation.h"

#include "cli/generate/parts.h"
#include "libs/api/schema/schema.h"
#include "libs/api/yaml/yaml.h"
#include "libs/common/pki/openssl_parts.h"

namespace coxswain::cli::generate {

Change::Answer create_built(const Change& change, client::ApiClient* api, const GlobalOptions& global,
                            const std::string& ns, Value object) {
  const std::string api_version = object.get_string("apiVersion");
  const std::size_t slash = api_version.find('/');
  ServedKind kind{.group = slash == std::string::npos ? "" : api_version.substr(0, slash),
                  .version = api_version.substr(slash + 1),
                  .kind = object.get_string("kind")};
  const api::schema::Resource* known = api::schema::find_kind(kind.group, kind.version, kind.kind);
  if (known == nullptr) return own_error("Kubernetes has no kind " + kind.kind + " in " + api_version);
  kind.plural = known->plural;
  kind.namespaced = known->namespaced;
  if (kind.namespaced && !global.ns.empty()) member_at(object, {"metadata"}).set("namespace", ns);
  const Item item{{&kind, kind.namespaced ? ns : "", "", ""}, std::move(object), ""};
  if (change.dry_run() == DryRun::kClient) return change.to_send(item);
  return change.create(*api, item);
}

int create_for_each(const GlobalOptions& global, const Selection& selection, const ChangeOptions& options,
                    const OutputOptions& output, const Derivation& derivation) {
  Result<Change> change = Change::make(options, output);
  if (!change.ok()) return fail(change.error());
  const auto selected =
      select_objects(global, selection, selection.has_files() ? Want::kAsGiven : Want::kLive);
  if (!selected) return 1;
  if (selected->items.empty()) return fail_without_objects(*selected, "the command");
  int code = selected->code;
  for (const Item& item : selected->items) {
    Change::Answer object = derivation.build(*selected, item);
    if (object.ok())
      object = create_built(*change, selected->api.get(), global, item.ns.empty() ? selected->ns : item.ns,
                            *object);
    code |= change->report(std::move(object),
                           change->dry_run() == DryRun::kClient ? derivation.dry_run : derivation.done);
  }
  return code;
}

Result<Session> connect_unless_dry(const GlobalOptions& global, const Change& change) {
  if (change.dry_run() != DryRun::kClient) return connect(global);
  return Session{.ns = global.ns};
}

std::vector<Argument> Overrides::arguments() {
  return {{"--overrides", &patch, "A patch, as JSON or YAML, for the object before it is created"},
          {"--override-type",
           &type,
           "The format of that patch",
           {.show_default = true, .one_of = {"json", "merge", "strategic"}}}};
}

Result<Value> Overrides::applied_to(Value object) const {
  if (patch.empty()) return object;
  const Result<Value> body = yaml::parse(patch);
  if (!body.ok()) return invalid_input("--overrides is neither JSON nor YAML: " + body.error().message);
  const std::string kind = object.get_string("kind");
  const client::PatchType format = type == "json"    ? client::PatchType::kJson
                                   : type == "merge" ? client::PatchType::kMerge
                                                     : client::PatchType::kStrategicMerge;
  Change::Answer patched = Change::make({})->patch(nullptr, {{}, std::move(object), ""}, format, *body);
  if (!patched.ok()) return invalid_input("--overrides: " + patched.error().message);
  if (patched->get_string("kind") != kind)
    return invalid_input("--overrides must leave the object a " + kind);
  return *std::move(patched);
}

bool key_fits_certificate(const std::string& certificate, const std::string& key) {
  if (key.contains("ENCRYPTED")) return false;  // OpenSSL would ask for the password
  const pki::Certificate parsed = pki::parse_certificate(certificate);
  const pki::Key parsed_key = pki::parse_key(key);
  const bool fits = parsed && parsed_key && X509_check_private_key(parsed.get(), parsed_key.get()) == 1;
  ERR_clear_error();
  return fits;
}

}  // namespace coxswain::cli::generate
