#include "cli/store/store.h"

#include <utility>

#include "cli/command.h"

namespace coxswain::cli {
namespace {

using Options = std::shared_ptr<StoreOptions>;

// A command that sends requests to the api-server.
Command asks(const Options& o, std::string name, std::string summary, std::string examples,
             std::vector<Argument> arguments,
             int (*run)(const GlobalOptions& global, const StoreOptions& options)) {
  return {.name = std::move(name),
          .summary = std::move(summary),
          .examples = std::move(examples),
          .arguments = std::move(arguments),
          .run = [o, run](const GlobalOptions& global) { return run(global, *o); }};
}

// A command that works with files on this machine.
Command works_alone(const Options& o, std::string name, std::string summary, std::string examples,
                    std::vector<Argument> arguments, int (*run)(const StoreOptions& options)) {
  return {.name = std::move(name),
          .summary = std::move(summary),
          .examples = std::move(examples),
          .arguments = std::move(arguments),
          .run = [o, run](const GlobalOptions&) { return run(*o); },
          .connects = false};
}

Argument output_of(const Options& o) {
  return {"-o,--output", &o->output, "json or yaml", {.one_of = {"json", "yaml"}}};
}

Argument member_of(const Options& o) {
  return {"id",
          &o->member,
          "The member's id, as `coxctl store member list` shows it",
          {.required = true, .positive = true}};
}

Argument file_of(const Options& o) {
  return {"file", &o->file, "The snapshot file", {.required = true, .offer = Offer::kFiles}};
}

Argument data_dir_of(const Options& o, std::string help, bool required = true) {
  return {"--data-dir", &o->data_dir, std::move(help), {.required = required, .offer = Offer::kFiles}};
}

Command member_command(const Options& o) {
  return {
      .name = "member",
      .summary = "List, add, promote, replace and remove members of the store",
      .commands = {
          asks(o, "list", "List all members", "Example:\n  coxctl store member list", {output_of(o)},
               &run_member_list),
          asks(o, "add", "Add a member, and print how to start its api-server",
               "Example:\n  coxctl store member add four --peer-address 10.0.0.4:2380",
               {{"name", &o->name, "A name for the new member", {.required = true}},
                {"--peer-address",
                 &o->peer_address,
                 "HOST:PORT at which the other members reach it",
                 {.required = true}}},
               &run_member_add),
          asks(o, "promote", "Promote a learner to a voter once it has caught up",
               "Example:\n  coxctl store member promote 4", {member_of(o)}, &run_member_promote),
          asks(
              o, "remove", "Remove a member permanently",
              "Example:\n  coxctl store member remove 2\n\n"
              "A removed member cannot come back: disable its service, and delete its data directory.",
              {member_of(o),
               {"--yes", &o->yes, "Remove the member even if the remaining voters have no working majority"}},
              &run_member_remove),
          asks(
              o, "replace",
              "Replace a member whose data is lost or damaged by a new member at the same address",
              "Examples:\n"
              "  coxctl store member replace 2 --data-dir /var/lib/coxswain\n"
              "  coxctl store member replace 2\n\n"
              "Run this on the machine of the damaged member, with --data-dir, while its api-server is "
              "stopped. Use\n"
              "--kubeconfig to reach the api-server of another member. Then start the api-server with "
              "the same flags\n"
              "as before.",
              {data_dir_of(
                   o, "The data directory of its api-server; the old store in it is renamed, not deleted",
                   false),
               member_of(o),
               {"--yes", &o->yes,
                "Replace the member even if it is healthy, or if the other voters have no working majority"}},
              &run_member_replace),
          works_alone(
              o, "force-alone", "Continue with one member when the majority is lost permanently",
              "Example:\n  coxctl store member force-alone --data-dir /var/lib/coxswain\n\n"
              "Run this on the machine of the member that is left, while its api-server is stopped. "
              "Without --yes it\nonly shows what would be lost.",
              {data_dir_of(o, "The data directory of its api-server"),
               {"--yes", &o->yes, "Make the change; without this flag, only show what would be lost"}},
              &run_member_force_alone)}};
}

Command keys_command(const Options& o) {
  return {
      .name = "keys",
      .summary = "Show and rotate the keys that encrypt Secrets",
      .commands = {
          asks(o, "status", "Show the keys and how many Secrets use each; exit code 1 if there is a problem",
               "Example:\n  coxctl store keys status", {output_of(o)}, &run_keys_status),
          asks(
              o, "rotate", "Encrypt all Secrets with a new key, while the cluster is running",
              "Example:\n  coxctl store keys rotate\n\n"
              "To change the master key, too, first put a new one into the first line of pki/secrets.key on "
              "all\n"
              "api-servers (openssl rand -base64 32). Keep the old line as long as you keep older snapshots.",
              {}, &run_keys_rotate),
          asks(
              o, "reset",
              "Delete the Secrets that cannot be decrypted, when the key file is lost permanently",
              "Example:\n  coxctl store keys reset\n\nWithout --yes it only shows how many would be deleted.",
              {{"--yes", &o->yes, "Make the change; without this flag, only show what would be lost"}},
              &run_keys_reset)}};
}

Command snapshot_command(const Options& o) {
  return {
      .name = "snapshot",
      .summary = "Save, verify and restore backups",
      .commands = {
          snapshot_save_command("save"),
          works_alone(o, "rescue", "Save the objects of an api-server whose files are damaged",
                      "Example:\n  coxctl store snapshot rescue cluster.snap --data-dir /var/lib/coxswain\n\n"
                      "It reads the intact parts of the state and the log, and warns if it finds that\n"
                      "writes may be missing. It can change the files of the state, so copy the directory\n"
                      "first. In a group with a quorum, replace the member instead.",
                      {file_of(o),
                       data_dir_of(o, "The data directory of the api-server, which must be stopped"),
                       {"--backup", &o->backup,
                        "An earlier snapshot of the same store, for the objects that cannot be read. Deleted "
                        "objects may come back"}},
                      &run_snapshot_rescue),
          works_alone(o, "verify", "Check whether a snapshot is complete and undamaged",
                      "Example:\n  coxctl store snapshot verify cluster.snap",
                      {file_of(o), {"-o,--output", &o->output, "json", {.one_of = {"json"}}}},
                      &run_snapshot_verify),
          works_alone(
              o, "restore", "Make a new data directory from a snapshot",
              "Examples:\n"
              "  coxctl store snapshot restore cluster.snap --data-dir /var/lib/coxswain\n"
              "  coxctl store snapshot restore cluster.snap --data-dir D1 --member-id 1 --cluster-id "
              "restored-1 \\\n"
              "    --initial-cluster 1=10.0.0.1:2380,2=10.0.0.2:2380,3=10.0.0.3:2380\n\n"
              "To restore a group of api-servers, run this for each member with the same file, --cluster-id "
              "and\n"
              "--initial-cluster, and its own --member-id. The certificates (pki/) are not in the snapshot: "
              "copy them\n"
              "back first if they are lost.",
              {file_of(o),
               data_dir_of(o, "The data directory of the api-server; it must not contain a store"),
               {"--member-id",
                &o->member_id,
                "The id of the member that will use this directory",
                {.positive = true, .show_default = true}},
               {"--initial-cluster", &o->initial_cluster,
                "All members of the new group: 1=HOST:PORT,2=HOST:PORT (default: one member alone)"},
               {"--cluster-id", &o->cluster_id,
                "An id for the new group, the same for all members (default for one member: a random id)"},
               {"--bump-revision",
                &o->bump_revision,
                "Amount to add to the snapshot's revision. It is used only if that revision is above the "
                "Unix time in microseconds. Normally new revisions start at that time, so set the machine's "
                "clock first",
                {.positive = true, .show_default = true}}},
              &run_snapshot_restore)}};
}

}  // namespace

Command snapshot_save_command(std::string name) {
  const auto o = std::make_shared<StoreOptions>();
  return asks(
      o, std::move(name), "Save all objects to a file, as they are now or as they were earlier",
      "Examples:\n  coxctl store snapshot save /backup/cluster-$(date +%F).snap\n"
      "  coxctl cluster snapshot before-the-accident.snap --at 2h\n\n"
      "`coxctl store snapshot restore` reads the file.\n"
      "The file does not contain pki/, with the certificates and with secrets.key, the key for its\n"
      "Secrets. Back up that folder, too, and keep it in another place.",
      {file_of(o),
       {"--at", &o->at, "Save the objects as they were at this revision, age (2h, 3d) or time"},
       {"--partial", &o->partial, "With --at: leave out the objects whose old values the history has lost"},
       {"--local", &o->local, "Save the local data of the contacted member, even when there is no quorum"}},
      &run_snapshot_save);
}

Command store_command() {
  const auto o = std::make_shared<StoreOptions>();
  return {
      .name = "store",
      .summary = "Manage the built-in store: health, members, backups, keys",
      .examples =
          "Examples:\n"
          "  coxctl store status\n"
          "  coxctl store snapshot save cluster.snap\n"
          "  coxctl store member add four --peer-address 10.0.0.4:2380\n\n"
          "This needs a role such as cluster-admin. For an external etcd use etcdctl, except for `keys`.",
      .commands = {asks(o, "status", "Show the role, revision, lag, size and health of each member",
                        "Examples:\n  coxctl store status\n  coxctl store status -o json", {output_of(o)},
                        &run_store_status),
                   member_command(o),
                   asks(o, "transfer-leader", "Make another member the leader, for example before a restart",
                        "Examples:\n  coxctl store transfer-leader\n  coxctl store transfer-leader 2",
                        {{"id",
                          &o->member,
                          "The id of the new leader (default: the member with the most recent data)",
                          {.positive = true}}},
                        &run_transfer_leader),
                   asks(o, "compact", "Delete old versions of objects up to a revision",
                        "Example:\n  coxctl store compact 123456\n\n"
                        "The api-server does this by itself after --history-retention-seconds.",
                        {{"revision",
                          &o->revision,
                          "The oldest revision that stays readable",
                          {.required = true, .positive = true}}},
                        &run_store_compact),
                   asks(o, "hash", "Check that all members have the same data; exit code 1 if they differ",
                        "Examples:\n  coxctl store hash\n  coxctl store hash --revision 123456",
                        {{"--revision",
                          &o->revision,
                          "Compare the data at this revision (default: the current one)",
                          {.positive = true}}},
                        &run_store_hash),
                   keys_command(o), snapshot_command(o)}};
}

}  // namespace coxswain::cli
