# Upgrades and rollbacks. A cluster runs its own copy of the programs and scripts, so installing a package changes nothing in it.
#
#   releases/VERSION/             a copy of the installed release
#   releases/VERSION/last.snap    the store just before the upgrade from this release
#   releases/VERSION/last.*       the data version at that time, and what a rollback needs to continue after an interruption
#   releases/current, previous    links to the release that runs, and to the one that a rollback starts
#   releases/.upgrading           exists until the daemons of an upgrade have started
#
# The installed release does the upgrade and the rollback. It relies on these parts of other releases: the command `cluster up`, its
# variables COXSWAIN_LOCKED, COXSWAIN_ONE_BY_ONE and COXSWAIN_NO_SUMMARY, the names of the daemons, and bin/.

RELEASES=$COXSWAIN_HOME/releases
TRIAL=$RELEASES/trial
INSTALLED=/usr/lib/coxswain
VERSION=$(<"$COXSWAIN_ROOT/VERSION")

# release_check_owner: exits with an error when another user could replace the programs that root runs at each boot.
release_check_owner() {
  local folder=$COXSWAIN_HOME
  home_check_owner
  while folder=$(dirname "$folder"); do
    [ -z "$(find "$folder" -maxdepth 0 \( ! -uid 0 -o -perm /022 ! -perm -1000 \) 2>/dev/null)" ] ||
      fail "other users can change $folder, so they could replace the cluster's programs. Set COXSWAIN_HOME to a folder elsewhere"
    [ "$folder" != / ] || return 0
  done
}

# release_folder current | previous: prints the folder of that release. Returns false if there is none.
release_folder() { [ -L "$RELEASES/$1" ] && readlink -e "$RELEASES/$1"; }

release_link() { # release_link NAME VERSION
  ln -sfn "$2" "$RELEASES/.link"
  mv -T "$RELEASES/.link" "$RELEASES/$1"
  sync "$RELEASES"
}

release_hint() {
  local installed
  installed=$(cat "$INSTALLED/VERSION" 2>/dev/null) && [ "$installed" != "$VERSION" ] || return 0
  say "Release $installed is installed. To switch to it, run: sudo $GIVEN$SELF upgrade"
}

# release_copy: copies this release into the data directory. A folder gets its name only when it is complete.
release_copy() {
  local new=$RELEASES/.new
  [ ! -d "$RELEASES/$VERSION" ] || return 0
  mkdir -p "$RELEASES"
  rm -rf --one-file-system -- "$new"
  cp -a --reflink=auto "$COXSWAIN_ROOT" "$new" || fail "the programs could not be copied to $RELEASES (see above)"
  [ -x "$new/cluster" ] || fail "programs cannot run in $COXSWAIN_HOME. Mount its disk without noexec, or set COXSWAIN_HOME to a folder on another disk"
  sync --file-system "$new"
  mv "$new" "$RELEASES/$VERSION"
}

# release_prune: deletes the releases that no link names. Call it only after a successful start, because daemons may still use them before.
release_prune() {
  local folder
  for folder in "$RELEASES"/*; do
    [ -L "$folder" ] || [ "$folder" -ef "$RELEASES/current" ] || [ "$folder" -ef "$RELEASES/previous" ] && continue
    rm -rf --one-file-system -- "$RELEASES/.old"
    mv "$folder" "$RELEASES/.old" # an interruption must not leave half a release under its name
  done
  rm -rf --one-file-system -- "$RELEASES/.old"
}

# release_start [OPTION...]: starts the current release.
release_start() { COXSWAIN_LOCKED=yes COXSWAIN_NO_SUMMARY=yes "$RELEASES/current/cluster" up "$@"; }

# --- trials -------------------------------------------------------------------------------------------------

has_own_store() { ! api_server_flags | grep -Ex -- '--store(-backend)?=.*' | grep -v '=local$' >/dev/null; }

# data_version: prints the level of the running store, and the formats of its folders. A release that raises them makes the data too
# new for earlier ones.
data_version() {
  coxctl store status -o yaml | grep '^level:'
  cat "$COXSWAIN_HOME"/{.,api-server-[2-9]}/store/FORMAT | sort -u
} 2>/dev/null

trial_end() { rm -rf --one-file-system -- "$TRIAL"; }
trial_begin() {
  trial_end
  mkdir -m 700 "$TRIAL"
}

# trial_snapshot RELEASE: saves the running store in the folder of the trial.
trial_snapshot() { KUBECONFIG=$(admin_conf) "$1/bin/coxctl" store snapshot save "$TRIAL/store.snap" >"$TRIAL/log" 2>&1; }

# trial_restore RELEASE SNAPSHOT: creates a copy of the cluster's data, in the format of that release.
trial_restore() {
  { "$1/bin/coxctl" store snapshot restore "$2" --data-dir "$TRIAL/data" && cp -a "$COXSWAIN_HOME"/{pki,node-name} "$TRIAL/data/"; } >"$TRIAL/log" 2>&1
}

# trial_run RELEASE: true if the api-server of that release starts with the copy, and can read the Secrets. It has no network, so it
# cannot reach nodes or webhooks. It also stays away from the audit log of the cluster.
trial_run() {
  local flags
  mapfile -t flags < <(api_server_flags | grep -Ev -- '^--(audit-log-|audit-webhook-|data-dir|secure-port|shared-port|port-file|bind-address)')
  unshare --net --pid --fork --kill-child "$COXSWAIN_ROOT/tools/package/try-api-server" "$1/bin" "$TRIAL/data" \
    --advertise-address "$(node_ip)" --store-memory-quota-bytes "$(store_quota)" "${flags[@]}" >"$TRIAL/log" 2>&1
}

# refuse MESSAGE: ends a check that has failed. The log of a trial has the cause.
refuse() {
  stage_done "failed"
  [ ! -s "$TRIAL/log" ] || tail -n 4 "$TRIAL/log" | cut -c1-300 | sed 's/^/    /' >&2
  fail "$1"
}

# --- upgrade ------------------------------------------------------------------------------------------------

release_need_cluster() {
  release_check_owner
  [ -L "$RELEASES/current" ] || fail_without_cluster
  trap trial_end EXIT
}

# first_not_ready: prints the name of a daemon that is not ready. Returns false if all are ready.
first_not_ready() {
  local name
  for name in $(daemons) $(extra_nodes); do daemon_ready "$name" >/dev/null 2>&1 || { say "$name" && return; }; done
  return 1
}
all_ready() { ! first_not_ready >/dev/null; }

# upgrade_check CURRENT OPTIONS: exits with an error unless the cluster is healthy and this release works with its data.
upgrade_check() {
  local name needed unchanged='The cluster was not changed.'
  STEPS=4
  stage "the cluster is healthy"
  wait_for 30 all_ready || ! name=$(first_not_ready) || refuse "$name is not ready. $unchanged Run $SELF up, or add --force if the new release repairs this"
  stage_done
  stage "the disk has enough space"
  # A snapshot and a restored store each take at most the size of the store. The kubelet evicts pods with less than 1 GiB.
  needed=$(du -scm "$COXSWAIN_ROOT" "$COXSWAIN_HOME/store" 2>/dev/null | awk 'END { print 2 * $1 + 1100 }') || true
  [ "$(free_mb "$COXSWAIN_HOME")" -ge "$needed" ] ||
    refuse "the upgrade needs $needed MB on the disk of $COXSWAIN_HOME, but only $(free_mb "$COXSWAIN_HOME") MB are free. $unchanged"
  stage_done
  stage "the new release reads a copy of the data"
  if ! has_own_store; then
    stage_done "skipped"
    warn "the data is in an external etcd, so it was not checked, and no snapshot is taken. Save one with etcdctl"
    return
  fi
  trial_snapshot "$1" && trial_restore "$1" "$TRIAL/store.snap" || refuse "the store could not be copied (see above). $unchanged"
  trial_run "$COXSWAIN_ROOT" || refuse "release $VERSION does not work with the data or the flags of this cluster (see above). $unchanged"
  stage_done
  stage "the old release reads that copy afterwards"
  if trial_run "$1"; then
    stage_done "ok: a rollback keeps all changes"
  else
    stage_done "no"
    [[ $2 == *--one-way* ]] || fail "release $VERSION converts the data, so a rollback would lose all changes after the upgrade. $unchanged To upgrade \
anyway, run: sudo $GIVEN$SELF upgrade --one-way"
  fi
}

# upgrade_start: restarts the daemons with the current release, or goes back to the previous one.
upgrade_start() {
  local one_by_one=yes
  say "Restarting the daemons. Containers keep running."
  coxctl get namespace default >/dev/null 2>&1 || one_by_one= # without a quorum, a member waits for the others
  if ! COXSWAIN_ONE_BY_ONE=$one_by_one release_start; then
    warn "release $VERSION does not start (see above), so the cluster goes back"
    release_rollback ''
    fail "the upgrade has failed, and was undone"
  fi
  rm -f "$RELEASES/.upgrading"
  release_prune
  printf '\n%s\n' "The cluster runs release $VERSION. To go back, run: sudo $GIVEN$SELF rollback"
  [ "$(coxctl get nodes --no-headers | wc -l)" -le $((1 + $(extra_nodes | wc -l))) ] ||
    say "To upgrade the other machines, install the new packages coxctl and coxswain-node on each."
}

# coxctl cluster upgrade [--check] [--one-way] [--force]
release_upgrade() {
  local old is_unfinished=no
  release_need_cluster
  old=$(release_folder current)
  # After an upgrade that has not finished, the release before it is still the one to go back to.
  [ ! -e "$RELEASES/.upgrading" ] || [ ! -L "$RELEASES/previous" ] || [ "$RELEASES/previous" -ef "$old" ] || is_unfinished=yes
  if [ "${old##*/}" = "$VERSION" ]; then
    if [ -e "$RELEASES/.upgrading" ] && [[ $* != *--check* ]]; then
      upgrade_start
    else
      say "The cluster already has the installed release $VERSION. To get another one, install its packages first."
    fi
    return
  fi
  say "From release ${old##*/} to $VERSION:"
  trial_begin
  [[ $* == *--force* ]] || upgrade_check "$old" "$*"
  if [[ $* == *--check* ]]; then
    say "The upgrade is possible. To start it, run this again without --check."
    return
  fi
  release_copy
  trial_begin # a new snapshot, because clients have written during the checks
  if has_own_store && trial_snapshot "$old"; then
    mv "$TRIAL/store.snap" "$old/last.snap"
    data_version >"$old/last.version" || true
  elif has_own_store; then
    [[ $* == *--force* ]] || refuse "no snapshot of the store could be saved (see above). The cluster was not changed."
    warn "no snapshot of the store could be saved, so a rollback may be impossible"
  fi
  trial_end
  [ $is_unfinished = yes ] || release_link previous "${old##*/}"
  touch "$RELEASES/.upgrading"
  release_link current "$VERSION"
  upgrade_start
}

# --- rollback -----------------------------------------------------------------------------------------------

# rollback_data RELEASE: replaces the store by the last snapshot of that release. The present store is moved aside. The first
# api-server starts alone, and the others join it again. When this is interrupted, it can be repeated.
rollback_data() {
  local name point aside MOUNTS
  aside=$COXSWAIN_HOME/store.before-rollback-$(date +%Y%m%d-%H%M%S)
  home_mounts || fail "/proc/self/mountinfo cannot be read. The cluster was not changed."
  for point in "${MOUNTS[@]}"; do
    [[ $point/ != "$COXSWAIN_HOME"/@(store|api-server-[2-9])/* ]] ||
      fail "$point is a volume, so the cluster was not changed. Restore $1/last.snap by hand (see operations.md), then run $SELF rollback"
  done
  [ -s "$1/last.count" ] || { api_server_count >"$1/last.count" && sync "$1/last.count" "$1"; }
  for name in $(api_servers | sort -r); do daemon_stop "$name" || true; done
  mkdir -m 700 "$aside"
  say "$aside" >>"$1/last.aside" # an interrupted attempt may have moved it already
  for name in $(api_servers | sed 1d) store; do [ ! -e "$COXSWAIN_HOME/$name" ] || mv "$COXSWAIN_HOME/$name" "$aside/"; done
  "$1/bin/coxctl" store snapshot restore "$1/last.snap" --data-dir "$COXSWAIN_HOME" >/dev/null
  say "The objects are now as they were at $(date -r "$1/last.snap" '+%F %T'). The newer store is kept in:" \
    "$(paste -sd' ' "$1/last.aside")"
}

# coxctl cluster rollback [--restore]
release_rollback() {
  local old writer lossy one_by_one=
  release_need_cluster
  old=$(release_folder previous) ||
    fail "this cluster has no earlier release to go back to. To use another release, install its packages, and run $SELF upgrade"
  # A restored copy has the version of the release that restores it. After a failed upgrade, the data may still have the old one.
  writer=$(release_folder current)
  [ "$(data_version || true)" != "$(cat "$old/last.version" 2>/dev/null)" ] || writer=$old
  lossy="No snapshot from before the upgrade exists, so restore a backup (see operations.md)"
  [ ! -f "$old/last.snap" ] ||
    lossy="This goes back anyway, and loses all changes of objects since $(date -r "$old/last.snap" '+%F %T'): sudo $GIVEN$SELF rollback --restore"
  say "Back to release ${old##*/}:"
  trial_begin
  STEP=0 STEPS=1
  stage "the old release reads a copy of the data"
  if [ "$*" = --restore ]; then
    [ -f "$old/last.snap" ] || refuse "$lossy"
    trial_restore "$old" "$old/last.snap" && trial_run "$old" ||
      refuse "release ${old##*/} does not work with its snapshot and the present keys and flags (see above). The cluster was not changed."
    stage_done
    trial_end # the real store needs the space
    rollback_data "$old"
  elif has_own_store && trial_snapshot "$writer" && trial_restore "$writer" "$TRIAL/store.snap"; then
    trial_run "$old" || refuse "release ${old##*/} cannot read the present data (see above), so the cluster was not changed. $lossy"
    stage_done
    ! all_ready || one_by_one=yes
  elif has_own_store && coxctl get namespace default >/dev/null 2>&1; then
    refuse "the store could not be copied (see above), so the cluster was not changed. Check that its disk has free space"
  else
    stage_done "skipped: no built-in store answers" # an api-server refuses data that is too new for it, and leaves it unchanged
  fi
  rm -f "$RELEASES/.upgrading"
  release_link current "${old##*/}"
  COXSWAIN_ONE_BY_ONE=$one_by_one release_start --api-servers "$(cat "$old/last.count" 2>/dev/null || api_server_count)" ||
    fail "release ${old##*/} does not start (see above). To return to the installed release, run $SELF upgrade --force. $lossy"
  rm -f "$RELEASES/previous" "$old"/last.*
  release_prune
  printf '\n%s\n' "The cluster runs release ${old##*/} again."
}
