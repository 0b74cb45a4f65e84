# This machine: its name and address as a node, the cluster that runs on it, and the user who called ./dev.

MACHINE=/run/coxswain # on a temporary file system: empty after a reboot

# locked COMMAND [ARGS...]: runs `./dev COMMAND` again while holding a lock, so that only one runs on this machine at a time. The
# lock belongs to flock, not to the daemons that the command starts.
locked() {
  if [ "${COXSWAIN_LOCKED:-}" = yes ]; then
    unset COXSWAIN_LOCKED
    return 0
  fi
  need_root "$SELF $*"
  machine_lock_prepare
  flock --nonblock "$MACHINE/lock" true || say "another $SELF up or $SELF down is running; waiting for it"
  export COXSWAIN_HOME COXSWAIN_BUILD_DIR=$BUILD_DIR COXSWAIN_LOCKED=yes COXSWAIN_GIVEN=$GIVEN
  export COXSWAIN_PORT COXSWAIN_PEER_PORT COXSWAIN_HTTP_PORT COXSWAIN_HTTPS_PORT COXSWAIN_NODE_IP COXSWAIN_DOCKER
  exec flock --close "$MACHINE/lock" "$COXSWAIN_ROOT/$SELF_FILE" "$@"
}

# machine_lock_prepare: creates the file of the lock. Only root can open it: a user who can open a file can also lock it, and would
# block ./dev up and ./dev down. Other users read the folder, to find the cluster.
machine_lock_prepare() {
  mkdir -p "$MACHINE"
  (umask 077 && : >>"$MACHINE/lock")
  chmod 600 "$MACHINE/lock" # earlier releases let all users read it
}

# at_home HOME COMMAND: prints the command for the cluster with that data directory. sudo does not pass on variables.
at_home() {
  local sudo=
  if [ "$(id -u)" != 0 ] || caller >/dev/null; then sudo='sudo '; fi
  printf '%sCOXSWAIN_HOME=%s %s' "$sudo" "$(quoted "$1")" "$2"
}

# other_cluster: prints the data directory of another cluster that runs on this machine. Returns false when there is none.
other_cluster() {
  local home
  home=$(cat "$MACHINE/home" 2>/dev/null) || return 1
  [ "$home" != "$COXSWAIN_HOME" ] && { [ ! -r "$home/run" ] || cluster_runs "$home"; } && printf '%s' "$home"
}

# machine_claim: makes this cluster the one that runs on this machine. There can be only one, because ports, nftables tables and the
# network of pods are shared by the whole machine.
machine_claim() {
  local other
  if other=$(other_cluster); then
    fail "another cluster runs on this machine, and only one can run at a time. Stop it with: $(at_home "$other" "$SELF down")"
  fi
  mkdir -p "$MACHINE"
  printf '%s' "$COXSWAIN_HOME" >"$MACHINE/home"
}

# machine_hint: prints the location of the running cluster, for shells in which COXSWAIN_HOME is not set.
machine_hint() {
  local other
  if other=$(other_cluster); then
    say "a cluster runs on this machine, in another folder. Name the folder in each command: $(at_home "$other" "$SELF status")"
  fi
}

fail_without_cluster() {
  local hint
  hint=$(machine_hint)
  fail "there is no cluster in $COXSWAIN_HOME: ${hint:-start a cluster with $SELF up}"
}

# machine_release STOPPED: removes the nftables tables of the cluster, the permanent ARP entries of its pods, and the routes to
# pods of other nodes, which the kubelet marks by their metric. STOPPED is "yes" when daemons of this cluster were stopped just now. When
# it is "no", and this cluster has not run since the last reboot, all this belongs to another cluster and stays.
machine_release() {
  local table rule pods
  [ "$1" = yes ] || [ "$(cat "$MACHINE/home" 2>/dev/null)" = "$COXSWAIN_HOME" ] || return 0
  # These tables belong to kube-proxy and the kubelet.
  for table in 'ip coxswain' 'ip coxswain-kubelet' 'bridge coxswain-kubelet' 'ip coxswain-policies'; do
    # shellcheck disable=SC2086
    nft delete table $table 2>/dev/null || true # `nft list tables` aborts on the sets of an earlier kubelet
  done
  # These are the rules of libs/netfilter/docker_user_chain.cc. The user's own rules stay.
  for rule in '-i cox0 -m conntrack --ctstate DNAT -j DOCKER' '-m conntrack --ctstate DNAT --ctreplsrc 10.244.0.0/16 -j ACCEPT' \
    '-o cox0 -j ACCEPT' '-i cox0 -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT'; do
    # shellcheck disable=SC2086
    iptables -w 5 -D DOCKER-USER $rule 2>/dev/null || true
  done
  ip neigh flush dev cox0 nud permanent >/dev/null 2>&1 || true
  for pods in $(ip route show 2>/dev/null | sed -n 's/ .* metric 10244\>.*//p'); do ip route del "$pods" metric 10244 || true; done
  rm -f "$MACHINE/home"
}

# --- the node -----------------------------------------------------------------------------------------------

# node_name: prints the host name from the cluster's first start. With a new name the machine would become a second node, without its pods.
# The api-server reads the file, too, to renew the certificates of this node.
node_name() {
  local file=$COXSWAIN_HOME/node-name names=()
  if [ ! -s "$file" ]; then
    names=("$COXSWAIN_HOME"/kubeconfig/kubelet-*.conf) # earlier releases had no file node-name
    if [ ${#names[@]} = 1 ] && [ -f "${names[0]}" ]; then
      basename "${names[0]#*/kubeconfig/kubelet-}" .conf
    else
      hostname | tr '[:upper:]' '[:lower:]'
    fi >"$file"
  fi
  cat "$file"
}

# node_ip: prints the address that other machines see. Without a network: any other address of this machine, else 127.0.0.1.
node_ip() {
  local found=$COXSWAIN_NODE_IP
  [ -n "$found" ] || found=$(ip -4 -o route get 192.0.2.1 2>/dev/null | sed -n 's/.* src \([0-9.]*\).*/\1/p') || found=
  [ -n "$found" ] || found=$(ip -4 -o addr show scope global | sed -n 's/.* inet \([0-9.]*\).*/\1/p')
  found=${found%%$'\n'*}
  printf '%s' "${found:-127.0.0.1}"
}

# check_node_ip REPORT: calls REPORT (fail or warn) if the user has chosen an address that this machine does not have.
check_node_ip() {
  local own
  [ -n "$COXSWAIN_NODE_IP" ] || return 0
  own=$(hostname -I)
  [[ $COXSWAIN_NODE_IP =~ ^[0-9.]+$ && " $own " == *" $COXSWAIN_NODE_IP "* ]] ||
    "$1" "COXSWAIN_NODE_IP is $COXSWAIN_NODE_IP, but the addresses of this machine are: ${own% }. Set it to one of the IPv4 addresses, or leave it empty (COXSWAIN_NODE_IP=)"
}

# node_credentials: creates the certificate and the kubeconfig of the node when they are missing or the address has changed.
node_credentials() {
  local arguments
  mapfile -t arguments < <(api_server_arguments api-server)
  "$BUILD_DIR/bin/api-server" issue-node "$(node_name)" --ip 127.0.0.1 "$(node_ip)" "${arguments[@]}" >/dev/null
}

# --- the user -----------------------------------------------------------------------------------------------

# caller: prints the user who called sudo. Returns false in a shell of root.
caller() { [ "$(id -u)" = 0 ] && [ -n "${SUDO_USER:-}" ] && [ "$SUDO_USER" != root ] && printf '%s' "$SUDO_USER"; }
home_of() { getent passwd "$1" | cut -d: -f6; }

# as USER COMMAND...: runs the command as another user.
as() {
  local user=$1
  shift
  HOME=$(home_of "$user") runuser -u "$user" -- "$@"
}

# Functions for `sh -c`, which runs as the user. An existing coxswain.conf may hold the user's only key for another cluster. So ./dev replaces
# only files that it has written and that are unchanged since: their first line has a checksum of the rest. Otherwise it uses another name.
# In files of earlier releases, that line names ./dev.
# shellcheck disable=SC2016
KUBECONFIG_FILES='umask 077; set -e; dir=$1
mark="# Coxswain has written this file, and replaces it unless you change it. Checksum: "
name() { if [ "$1" = 0 ]; then printf "%s/coxswain.conf" "$dir"; else printf "%s/coxswain-%s.conf" "$dir" "$1"; fi; }
sum() { sha256sum | cut -c1-64; }
written() { [ -f "$1" ] && [ "$(sed "s|^# ./dev has|# Coxswain has|; q" "$1")" = "$mark$(tail -n +2 "$1" | sum)" ]; }
write() {
  mkdir -p "$dir"
  conf=$(cat) n=0
  while file=$(name $n); [ -e "$file" ] || [ -L "$file" ]; do
    if written "$file" || { [ -f "$file" ] && [ "$(cat "$file")" = "$conf" ]; }; then break; fi # earlier releases wrote no checksum
    n=$((n + 1))
  done 2>/dev/null
  new=$(mktemp "$dir/.coxswain.XXXXXX")
  trap "rm -f \"\$new\"" EXIT
  { printf "%s\n" "$mark$(printf "%s\n" "$conf" | sum)" "$conf"; } >"$new"
  mv "$new" "$file"
  printf "%s" "$file"
}
find_written() {
  n=0
  while file=$(name $n); [ -e "$file" ] || [ -L "$file" ]; do
    if written "$file"; then printf "%s" "$file"; exit; fi
    n=$((n + 1))
  done 2>/dev/null
  exit 1
}
'

# kubeconfig_for_caller: prints the path of a kubeconfig that the user who called sudo can read. Writes it if necessary.
kubeconfig_for_caller() {
  local user file
  if user=$(caller) && file=$(as "$user" sh -c "${KUBECONFIG_FILES}write" sh "$(home_of "$user")/.kube" <"$(admin_conf)"); then
    printf '%s' "$file"
  else
    admin_conf
  fi
}

# readable_kubeconfig: prints the path of a kubeconfig that the present user can read.
readable_kubeconfig() {
  home_check_owner # a kubeconfig can name a program that kubectl runs
  if [ -r "$(admin_conf)" ]; then
    admin_conf
  elif ! sh -c "${KUBECONFIG_FILES}find_written" sh "$HOME/.kube"; then
    home_readable "$SELF kubectl"
    fail_without_cluster
  fi
}

# home_readable COMMAND: exits with an error when the present user may not read the data directory, or other users can change it.
home_readable() {
  home_check_owner
  [ ! -e "$COXSWAIN_HOME" ] || [ -r "$COXSWAIN_HOME" ] ||
    fail "$COXSWAIN_HOME belongs to $(stat -c %U "$COXSWAIN_HOME"): run: sudo $GIVEN$1"
}

MERGED_NAME=coxswain-local # the name of the context, the cluster and the user in ~/.kube/config

# ./dev kubeconfig [--merge]
cluster_kubeconfig() {
  local conf user dir
  [ $# -le 1 ] || fail "unknown option '$2'; usage: $SELF kubeconfig [--merge]"
  conf=$(readable_kubeconfig)
  case "${1:-}" in
    '') say "export KUBECONFIG=$(quoted "$conf")" ;;
    --merge)
      if user=$(caller); then
        conf=$(kubeconfig_for_caller)
        dir=$(home_of "$user")/.kube
      else
        user=$(id -un)
        dir=$HOME/.kube
      fi
      merge_kubeconfig "$user" "$conf" "$dir"
      say "kubectl and coxctl now use this cluster (context $MERGED_NAME)"
      [ ! -s "$dir/config.before-coxswain" ] || say "your earlier kubeconfig is saved as $dir/config.before-coxswain"
      ;;
    *) fail "unknown option '$1'; usage: $SELF kubeconfig [--merge]" ;;
  esac
}

# merge_kubeconfig USER KUBECONFIG FOLDER: adds the cluster to FOLDER/config. Its entries get a name that no other cluster uses:
# the names in KUBECONFIG are the usual ones of kubeadm, and kubectl keeps only one of two entries with the same name. The file is
# backed up before each change. The latest backup is config.before-coxswain, and earlier ones are config.before-coxswain.~1~ and
# so on.
merge_kubeconfig() {
  # shellcheck disable=SC2016
  local script='umask 077; set -e; mkdir -p "$2"; cd "$2"; touch config
    ours=$(mktemp .coxswain.XXXXXX); new=$(mktemp .coxswain.XXXXXX)
    trap "rm -f $ours $new" EXIT
    KUBECONFIG=$1 /proc/self/fd/3 config view --raw --minify --flatten -o jsonpath="$3" >$ours
    KUBECONFIG=$ours:config /proc/self/fd/3 config view --raw >$new
    if cmp -s $new config; then exit; fi
    cp -p --backup=numbered config config.before-coxswain; mv $new "$(readlink -f config)"'
  local entries="apiVersion: v1
kind: Config
current-context: $MERGED_NAME
clusters:
- name: $MERGED_NAME
  cluster: {.clusters[0].cluster}
users:
- name: $MERGED_NAME
  user: {.users[0].user}
contexts:
- name: $MERGED_NAME
  context:
    cluster: $MERGED_NAME
    user: $MERGED_NAME
"
  [ -x "$BUILD_DIR/bin/coxctl" ] || fail "$BUILD_DIR/bin/coxctl is missing: run $SELF up"
  # The script gets coxctl as an open file, because the user may not be allowed to enter the folder of the build.
  if [ "$(id -un)" = "$1" ]; then sh -c "$script" sh "$2" "$3" "$entries"; else as "$1" sh -c "$script" sh "$2" "$3" "$entries"; fi \
    3<"$BUILD_DIR/bin/coxctl"
}
