# The data directory of the cluster (COXSWAIN_HOME): creates it, and removes it without touching other files.

# `up` writes this file into the folder. `down --purge` removes nothing from a folder without it.
HOME_MARKER=.coxswain-home

# Patterns for the files of a cluster.
HOME_ENTRIES=(pki kubeconfig audit history store store.lock STORE STORE.tmp NEW-CLUSTER 'store.replaced-*' 'store.before-force-alone*'
  'store.before-rollback-*' kubelet logs run docker LOCK 'api-server-[2-9]' 'node-[2-9]' node-name example-applied example-guestbook
  settings settings.new api-server.flags releases)

# home_foreign_entries: prints the names of the files in the data directory that do not belong to a cluster.
home_foreign_entries() {
  local path name pattern known
  for path in "$COXSWAIN_HOME"/* "$COXSWAIN_HOME"/.[!.]*; do
    [ -e "$path" ] || [ -L "$path" ] || continue
    name=${path##*/}
    known=no
    for pattern in "${HOME_ENTRIES[@]}" "$HOME_MARKER" lost+found; do
      # shellcheck disable=SC2053
      [[ $name != $pattern ]] || known=yes
    done
    [ "$known" = yes ] || say "$name"
  done
}

# home_is_ours: true if ./dev has created the data directory. Its path and its files prove nothing: an api-server and a kubelet that were
# started without ./dev use /var/lib/coxswain, too, and have the same files.
home_is_ours() { [ -f "$COXSWAIN_HOME/$HOME_MARKER" ]; }

# home_adoption: prints how to continue with a cluster that ./dev created before it wrote the marker. Prints nothing for other folders.
home_adoption() {
  [ -e "$COXSWAIN_HOME/kubeconfig/admin.conf" ] || return 0
  printf '. %s' "If an earlier $SELF has made this cluster, and you have started no daemon there by hand, run this, then repeat the \
command: sudo touch $(quoted "$COXSWAIN_HOME/$HOME_MARKER")"
}

# home_check_unused: exits with an error when a daemon uses the data directory although all daemons of ./dev have stopped. For example, the
# user has started an api-server there by hand. Each daemon locks a file in its folder.
home_check_unused() {
  local file
  for file in "$COXSWAIN_HOME"/{LOCK,store/LOCK,kubelet/kubelet.lock} "$COXSWAIN_HOME"/api-server-[2-9]/{LOCK,store/LOCK}; do
    [ ! -f "$file" ] || flock --nonblock "$file" true ||
      fail "a daemon that $SELF has not started uses $COXSWAIN_HOME, so nothing was removed. Stop it, then run this again. \
This shows its process: lslocks | grep $(quoted "$file")"
  done
}

# home_check_owner: exits with an error when another user can change the files that ./dev and the daemons read. Such a user could
# become root, because these files decide which programs run. The folders of pods, images and the store have their own owners and
# are not searched.
home_check_owner() {
  local pattern found paths=("$COXSWAIN_HOME")
  for pattern in "${HOME_ENTRIES[@]}" "$HOME_MARKER"; do
    # shellcheck disable=SC2206
    case "$pattern" in
      kubelet | docker | store* | node-* | example-guestbook) paths+=("$COXSWAIN_HOME"/$pattern) ;;
      *) paths+=("$COXSWAIN_HOME"/$pattern "$COXSWAIN_HOME"/$pattern/* "$COXSWAIN_HOME"/$pattern/*/*) ;;
    esac
  done
  # A group may write if it is the group of the present user. The mode of a link or a socket does not matter.
  found=$(find "${paths[@]}" -maxdepth 0 \( ! -uid 0 ! -uid "$(id -u)" -o \( -type f -o -type d \) \
    \( -perm -002 -o -perm -020 ! -gid "$(id -g)" \) \) -print -quit 2>/dev/null) || true
  [ -z "$found" ] || fail "$found belongs to another user, or other users can change it, so they could use it to become root. Set COXSWAIN_HOME to \
a folder that does not exist yet. If this is your cluster, look for files that you do not know, then make root the owner: chown and chmod go-w"
}

# home_check_parents: exits with an error when another user could replace the data directory. The user who has called sudo, and
# the owner of these scripts, can become root anyway.
home_check_parents() {
  local parent=$COXSWAIN_HOME
  while [ "$parent" != / ]; do
    parent=$(dirname "$parent")
    # The folder must be found, because its owner could rename it for a moment.
    [ -n "$(find "$parent" -maxdepth 0 \( -uid 0 -o -uid "$(id -u)" -o -uid "${SUDO_UID:-0}" -o -uid "$(stat -c %u "$COXSWAIN_ROOT")" \) \
      \( -perm -1000 -o ! -perm -002 \( ! -perm -020 -o -gid "$(id -g)" -o -gid "${SUDO_GID:-0}" \) \) 2>/dev/null)" ] ||
      fail "other users can change $parent, so they could replace $COXSWAIN_HOME and become root. Set COXSWAIN_HOME to a folder elsewhere"
  done
}

# home_prepare: creates the data directory, or checks that an existing one is private and contains only a cluster. It never
# changes the mode of a folder that already exists, because other programs may need it.
home_prepare() {
  local dir=$COXSWAIN_HOME
  [ -e "$dir" ] || mkdir -p "$(dirname "$dir")"
  home_check_parents  # first, so that the folder cannot be replaced after its own check
  # In a parent such as /tmp, another user can create or rename the folder at any time, until it is known to be ours.
  [ -e "$dir" ] || mkdir -m 700 "$dir"
  local ours
  ours=$(find "$dir" -maxdepth 0 \( -uid 0 -o -uid "$(id -u)" \) 2>/dev/null) || true
  home_check_owner
  if [ -z "$ours" ]; then
    fail "another user has created $dir just now. Set COXSWAIN_HOME to a folder elsewhere"
  elif [ ! -d "$dir" ]; then
    fail "COXSWAIN_HOME is $dir, which is not a folder; choose another path"
  elif home_is_ours; then
    [ ! -s "$dir/$HOME_MARKER" ] || return 0
    # The user has created the marker (home_adoption). Releases without a marker applied the example at every `up`.
    [ ! -e "$dir/kubeconfig/admin.conf" ] || touch "$dir/example-applied"
  elif [ -n "$(find "$dir" -mindepth 1 -maxdepth 1 ! -name lost+found -print -quit)" ]; then
    fail "COXSWAIN_HOME is $dir, which has other files in it; choose a folder that does not exist yet, such as $dir/coxswain$(home_adoption)"
  elif [ "$(stat -c '%u %a' "$dir")" != "$(id -u) 700" ]; then
    fail "COXSWAIN_HOME is $dir, which other users can read; choose a folder that does not exist yet, such as $dir/coxswain"
  fi
  say "This folder belongs to a Coxswain cluster. '$SELF down --purge' removes the cluster's files from it." >"$dir/$HOME_MARKER"
}

# home_save_settings: saves the settings for later commands. Exits with an error when the disk is full, because the daemons could not be
# started then. The old settings stay in that case.
home_save_settings() {
  local name new=$COXSWAIN_HOME/settings.new
  if ! head -c 1000000 /dev/zero >"$new" 2>/dev/null; then
    rm -f "$new"
    fail "the disk of $COXSWAIN_HOME is full. Delete or move other files on it, then run this again"
  fi
  for name in COXSWAIN_PORT COXSWAIN_PEER_PORT COXSWAIN_HTTP_PORT COXSWAIN_HTTPS_PORT COXSWAIN_NODE_IP COXSWAIN_DOCKER; do say "$name=${!name}"; done >"$new"
  chmod 600 "$new"
  mv "$new" "$COXSWAIN_HOME/settings"
}

# mounts_below FOLDER: prints the mount points below FOLDER, the newest first, each followed by a NUL character. Reads a table like
# /proc/self/mountinfo from standard input, in which a space is written as \040.
mounts_below() {
  local point points=()
  while read -r _ _ _ _ point _; do
    printf -v point '%b' "${point//\\/\\0}"
    [[ $point != "$1"/* ]] || points=("$point" "${points[@]}")
  done
  [ ${#points[@]} = 0 ] || printf '%s\0' "${points[@]}"
}

# mounted_on_itself FOLDER: true if the folder is mounted on itself, as dockerd does it with its data. Reads the same table.
mounted_on_itself() {
  local device root point parent='' own='' around=''
  while read -r _ _ device root point _; do
    printf -v root '%b' "${root//\\/\\0}"
    printf -v point '%b' "${point//\\/\\0}"
    if [ "$point" = "$1" ]; then
      own="$device $root"
    elif [[ $1 == "${point%/}"/* && ${#point} -ge ${#parent} ]]; then
      parent=$point
      around="$device ${root%/}${1#"${point%/}"}"
    fi
  done
  [ -n "$own" ] && [ "$own" = "$around" ]
}

# home_mounts: stores the mount points below the data directory in the array MOUNTS. Returns false when the kernel's table cannot
# be read.
home_mounts() {
  local table
  table=$(cat /proc/self/mountinfo) && [ -n "$table" ] || return 1
  mapfile -d '' -t MOUNTS < <(mounts_below "$COXSWAIN_HOME" <<<"$table")
}

# home_unmount: unmounts the volumes of pods and the mounts of our own dockerd, which stay when both have stopped. A disk that the
# user mounted there, for example at docker/volumes, stays mounted, and so do the mounts of the user's containers, which keep
# running without dockerd. The outer mounts come first, and each is made private before it is unmounted: otherwise disks that are
# mounted below a hostPath volume would be unmounted on the host, too.
home_unmount() {
  local point docker=stopped MOUNTS
  home_is_ours || return 0
  home_mounts || fail "/proc/self/mountinfo cannot be read: volumes of pods are still mounted below $COXSWAIN_HOME"
  [ ${#MOUNTS[@]} != 0 ] || return 0
  mapfile -d '' -t MOUNTS < <(printf '%s\0' "${MOUNTS[@]}" | LC_ALL=C sort -z)
  ! docker_containers_run || docker=running
  for point in "${MOUNTS[@]}"; do
    case "${point#"$COXSWAIN_HOME"/}" in
      kubelet/pods/*/*) ;;
      docker/volumes/*) continue ;;
      docker/*/* | run/docker/*) [ $docker = stopped ] || continue ;;
      *) continue ;;
    esac
    mount --make-rprivate -- "$point" 2>/dev/null || continue # an outer unmount has already removed this mount
    umount -R -- "$point" 2>/dev/null || umount -l -- "$point" || true
  done
  # This fails when a disk of the user is mounted below.
  point=$COXSWAIN_HOME/docker
  if [ $docker = stopped ] && mounted_on_itself "$point" </proc/self/mountinfo; then
    mount --make-private -- "$point" && umount -- "$point" 2>/dev/null || true
  fi
}

# home_purge [THINGS]: deletes the files of the cluster, and the folder if nothing else is in it. It deletes nothing while
# anything is mounted below the folder, because a volume of a pod may be a folder of the user. THINGS lists the user's objects in
# our own dockerd. If there are any, the data of dockerd stays, with the marker, so that the next `up` uses it.
home_purge() {
  local things=${1:-} pattern path others point MOUNTS
  [ -e "$COXSWAIN_HOME" ] || { say "nothing to remove: $COXSWAIN_HOME does not exist"; return 0; }
  home_is_ours || fail "$COXSWAIN_HOME was not made by $SELF up; nothing was removed$(home_adoption)"
  home_mounts || fail "/proc/self/mountinfo cannot be read; nothing was removed"
  for point in "${MOUNTS[@]}"; do
    [ -z "$things" ] || ! home_of_docker "$point" || continue
    fail "$point is still mounted; nothing was removed. Unmount it, then run this again"
  done
  for pattern in "${HOME_ENTRIES[@]}" 'run/*' "$HOME_MARKER"; do
    for path in "$COXSWAIN_HOME"/$pattern; do
      [ -z "$things" ] || ! home_of_docker "$path" || continue
      rm -rf --one-file-system -- "$path"
    done
  done
  if [ -n "$things" ]; then
    say "removed the cluster from $COXSWAIN_HOME. Your own objects in its Docker stay:"
    say "$things" | sed 's/^/  /'
    say "To use them, run $SELF up. To delete them, too, run $SELF down --purge-docker"
  elif rmdir -- "$COXSWAIN_HOME" 2>/dev/null; then
    say "removed $COXSWAIN_HOME"
  else
    others=$(home_foreign_entries | paste -sd' ')
    say "removed the files of the cluster from $COXSWAIN_HOME${others:+; your own files stay: $others}"
  fi
}

# home_of_docker PATH: true if our own dockerd needs the path to continue with its containers.
home_of_docker() {
  case "${1#"$COXSWAIN_HOME"/}" in docker | docker/* | run | run/docker | run/docker/* | "$HOME_MARKER") ;; *) return 1 ;; esac
}
