// coxctl store member force-alone: offline, on the machine of the one member that is left.
#include "libs/store/backup/force_alone.h"
#include "cli/store/store.h"

namespace coxswain::cli {
namespace {

void say_price(const store::ForceAlone& alone, const StoreOptions& options) {
  sayf("Member %llu of cluster %s has %lld keys, at revision %lld, in %s/store.\n",
       static_cast<unsigned long long>(alone.member()), alone.cluster().c_str(),
       static_cast<long long>(alone.keys()), static_cast<long long>(alone.revision()),
       options.data_dir.c_str());
  sayf(
      "Its log ends with term %llu, index %llu. If several members are left, choose the one with the "
      "highest\n"
      "term, and among those the one with the highest index.\n\n",
      static_cast<unsigned long long>(alone.last_term()),
      static_cast<unsigned long long>(alone.last_index()));
  if (!alone.warning().empty()) {
    sayf(
        "WARNING: %s.\nThis directory may lack writes that its member has acknowledged. Use a newer one if "
        "you have one.\n\n",
        alone.warning().c_str());
  }
  sayf(
      "It can continue alone, as a new cluster. The consequences:\n"
      "  - Every acknowledged write that this member has not received is lost. There is no list of these "
      "writes.\n"
      "  - Writes that failed or got no answer may have been stored. Their resourceVersions may be those of\n"
      "    lost writes, so restart all clients, including controllers and kubelets.\n");
  if (alone.others().empty()) return;
  sayf(
      "  - The other members must never start again: together they would continue the old cluster.\n"
      "    First move their `store` folders and STORE files away. Delete them when the new cluster "
      "works:\n");
  for (const store::MemberRecord& other : alone.others())
    sayf("      member %llu (%s) at %s\n", static_cast<unsigned long long>(other.id), other.name.c_str(),
         other.peer_address.c_str());
  sayf(
      "If you can start a majority of the members with their data, do that instead. If only a minority is "
      "lost,\n"
      "replace it: coxctl store member replace.\n");
}

void say_done(const store::ForcedAlone& done, const StoreOptions& options) {
  sayf(
      "\nThis member is now the only member of cluster %s, at revision %lld. The old data is in %s; delete "
      "it once you no longer need it.\n",
      done.restored.cluster_id.c_str(), static_cast<long long>(done.restored.revision), done.kept.c_str());
  sayf(
      "Start its api-server with the same flags as before, but without --cluster-id and "
      "--initial-cluster-state:\n\n"
      "  api-server --data-dir %s --member-id ... --initial-cluster ...\n\n"
      "Then add new members: coxctl store member add. Each needs the folder pki, and must have neither a "
      "`store` folder nor a STORE file.\n",
      options.data_dir.c_str());
}

}  // namespace

int run_member_force_alone(const StoreOptions& options) {
  const auto alone = store::ForceAlone::open(options.data_dir + "/store");
  if (!alone.ok()) return fail(alone.error());
  say_price(**alone, options);
  if (!options.yes) {
    complain(
        "this was only a preview; to continue with this member alone, run the same command with --yes\n");
    return 1;
  }
  const auto done = (*alone)->finish();
  if (!done.ok()) return fail(done.error());
  say_done(*done, options);
  return 0;
}

}  // namespace coxswain::cli
