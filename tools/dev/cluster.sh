# Starting, stopping and showing a cluster on this machine.

for part in home daemons machine needs nodes boot; do
  # shellcheck source=/dev/null
  source "$COXSWAIN_ROOT/tools/dev/$part.sh"
done

OTHER_DAEMONS=(controller-manager scheduler kubelet kube-proxy coxswain-dns cloud-controller-manager coxswain-ingress)
CLUSTER_DNS=10.96.0.10 # the ClusterIP of the Service kube-dns
KUBELET_PORT=10250

daemons() { api_servers; printf '%s\n' "${OTHER_DAEMONS[@]}"; }
daemon_program() { case "$1" in api-server-*) printf api-server ;; *) printf '%s' "$1" ;; esac; }

admin_conf() { printf '%s/kubeconfig/admin.conf' "$COXSWAIN_HOME"; }
coxctl() { KUBERC=off KUBECONFIG=$(admin_conf) "$BUILD_DIR/bin/coxctl" "$@"; }

# ca_file NAME: prints the path of this file in pki. A cluster with one CA has ca.crt or ca.key instead.
ca_file() { if [ -e "$COXSWAIN_HOME/pki/$1" ]; then say "$COXSWAIN_HOME/pki/$1"; else say "$COXSWAIN_HOME/pki/ca.${1##*.}"; fi; }

# daemon_arguments NAME: prints the arguments of a daemon, one per line.
daemon_arguments() {
  local conf=$COXSWAIN_HOME/kubeconfig pki=$COXSWAIN_HOME/pki node
  node=$(node_name)
  case "$1" in
    api-server | api-server-*)
      api_server_arguments "$1"
      printf '%s\n' --healthz-bind-address "unix:$(health_socket "$1")" --store-memory-quota-bytes "$(store_quota)"
      api_server_flags
      ;;
    *)
      printf '%s\n' --healthz-bind-address "127.0.0.1:$(daemon_port "$1"),unix:$(health_socket "$1")"
      [ ! -e "$conf/metrics.token" ] || printf '%s\n' --metrics-token-file "$conf/metrics.token"
      ;;
  esac
  case "$1" in
    controller-manager)
      printf '%s\n' --kubeconfig "$conf/$1.conf" \
        --cluster-signing-cert-file "$COXSWAIN_HOME/pki/ca.crt" --cluster-signing-key-file "$(ca_file signing.key)"
      ;;
    scheduler) printf '%s\n' --kubeconfig "$conf/$1.conf" ;;
    kube-proxy)
      # Neighbouring machines must not reach databases in this machine's pods. Containers in other Docker networks can reach them
      # anyway.
      printf '%s\n' --kubeconfig "$conf/kube-proxy.conf" --node-name "$node" --cluster-cidr 10.244.0.0/16 \
        --client-cidrs none --reserved-ports "$(reserved_ports | sort -nu | paste -sd,)"
      ;;
    coxswain-dns)
      printf '%s\n' --kubeconfig "$conf/coxswain-dns-$node.conf" --node-name "$node" --node-ip "$(node_ip)" --cluster-dns "$CLUSTER_DNS" \
        --client-cidrs 10.244.0.0/16 --resolv-conf "$(node_resolv_conf)"
      ;;
    cloud-controller-manager) # only one instance runs, and leader election would write to the disk all the time
      printf '%s\n' --kubeconfig "$conf/$1.conf" --no-leader-elect --reserved-ports "$(reserved_ports | sort -nu | paste -sd,)"
      ;;
    coxswain-ingress)
      printf '%s\n' --kubeconfig "$conf/$1.conf" --node-name "$node" --http-port "$COXSWAIN_HTTP_PORT" --https-port "$COXSWAIN_HTTPS_PORT" \
        --reserved-ports "$(reserved_ports | sort -nu | paste -sd,)"
      ;;
    kubelet)
      # Kubernetes' eviction thresholds of 10 and 15 % suit servers. Many laptops have less free disk space, and would run no
      # pods.
      printf '%s\n' --eviction-hard 'memory.available<100Mi,nodefs.available<1Gi,nodefs.inodesFree<5%,imagefs.available<1Gi,imagefs.inodesFree<5%,pid.available<10%' \
        --kubeconfig "$conf/kubelet-$node.conf" --node-name "$node" --node-ip "$(node_ip)" \
        --reserved-ports "$(reserved_ports | sort -nu | paste -sd,)" \
        --root-dir "$COXSWAIN_HOME/kubelet" --docker-socket "$(docker_socket)" --resolv-conf "$(node_resolv_conf)" --cluster-dns "$CLUSTER_DNS" \
        --tls-cert-file "$pki/kubelet-$node.crt" --tls-private-key-file "$pki/kubelet-$node.key" \
        --client-ca-file "$(ca_file client-ca.crt)"
      ;;
  esac
}

# api_server_flags: prints the user's own flags for the api-server.
api_server_flags() { grep -sv '^\s*\(#\|$\)' "$COXSWAIN_HOME/api-server.flags" || true; }

# store_quota: prints how many bytes the objects of the cluster may take in the memory of an api-server. The default, a third of
# the machine's memory, is too high here, because the other daemons share the machine. They cache many objects, which can take
# nine times as much.
store_quota() {
  local quota=$(($(memory_mb) / 16))
  [ $quota -ge 256 ] || quota=256
  printf '%s' $((quota << 20))
}
memory_mb() { awk '/^MemTotal:/ { printf "%d", $2 / 1024 }' /proc/meminfo; }

# health_socket NAME: prints the path of the socket for health checks. Only root can open it, while other users could keep a port
# busy. It is not in the data directory, because the path of a socket must be short.
health_socket() { printf '%s/%s.health' "$MACHINE" "$1"; }

# daemon_port NAME: prints the port for health and metrics.
daemon_port() {
  case "$1" in
    api-server | api-server-*) api_server_port "$1" ;;
    scheduler) printf 10259 ;;
    controller-manager) printf 10257 ;;
    kubelet) printf 10248 ;;
    kube-proxy) printf 10256 ;;
    coxswain-dns) printf 10254 ;;
    cloud-controller-manager) printf 10258 ;;
    coxswain-ingress) printf 10253 ;;
  esac
}

# Prints the ports that no Service or pod may take, one per line: the ports of this cluster's daemons, and of the daemons that
# other machines may add to it (kube-proxy's own list).
reserved_ports() {
  local name address
  printf '%s\n' 653 2379 2380 2381 2382 2383 2384 6443 "$KUBELET_PORT" "$COXSWAIN_PORT"
  for name in $(daemons); do say "$(daemon_port "$name")"; done
  for name in $(api_servers); do
    address=$(peer_address "$name")
    say "${address##*:}"
  done
}

# daemon_listens NAME: prints the daemon's listening addresses, one per line. The supervisor keeps them bound while the daemon
# restarts, so that no other program can take them.
daemon_listens() {
  case "$1" in
    api-server | api-server-*) printf '0.0.0.0:%s\n' "$(api_server_port "$1")" ;;
    kubelet) say "0.0.0.0:$KUBELET_PORT" ;;
    *) return 0 ;;
  esac
  case "$1" in api-server*) ! in_group || say "0.0.0.0:$COXSWAIN_PORT" ;; esac
}

# daemon_check NAME: prints the daemon's liveness check, one word per line. The check fails when a restart would help.
daemon_check() {
  local program=$BUILD_DIR/bin/coxswain-supervisor
  case "$1" in
    dockerd | node-*) ;;
    # This check fails only when a restart helps. The socket is used because other users can keep the HTTPS port busy.
    api-server | api-server-*) printf '%s\n' "$program" ask "$(health_socket "$1")" ;;
    # Any HTTP response counts as alive: a restart does not fix the problems that these daemons report, such as a missing Docker.
    *) printf '%s\n' "$program" ask --any-status "$(health_socket "$1")" ;;
  esac
}

# daemon_ready NAME: true if the daemon of this cluster runs and is ready.
daemon_ready() {
  local pid port
  pid=$(daemon_pid "$1") || return 1
  case "$1" in
    dockerd) docker_answers "$RUN/docker.sock" ;;
    node-*) extra_node_ready "$1" ;;
    api-server | api-server-*)
      port=$(daemon_port "$1")
      # Another program may listen on the port.
      listens "$pid" "$port" && ask --cacert "$COXSWAIN_HOME/pki/ca.crt" "https://127.0.0.1:$port/readyz"
      ;;
    *)
      ask --unix-socket "$(health_socket "$1")" http://localhost/healthz || return 1
      # The kubelet answers health checks before it has opened its port, and the Node may be ready from an earlier start.
      [ "$1" != kubelet ] || { listens "$pid" "$KUBELET_PORT" && [ "$(node_ready "$(node_name)")" = True ]; }
      ;;
  esac
}

node_ready() { # node_ready NAME
  coxctl get node "$1" -o 'jsonpath={.status.conditions[?(@.type=="Ready")].status}' 2>/dev/null
}

# daemon_launch NAME: starts the daemon with the present program and arguments, without waiting until it is ready.
daemon_launch() {
  local arguments
  mapfile -t arguments < <(daemon_arguments "$1")
  daemon_want "$1" "$BUILD_DIR/bin/$(daemon_program "$1")" "${arguments[@]}"
}

# daemon_await NAME: waits until the daemon is ready. Exits with an error if the daemon keeps crashing.
daemon_await() {
  local name=$1 began=$SECONDS earlier failures
  earlier=$(state_value "$name" failures) || true # the user may have removed the cause of these failures
  until daemon_current "$name" && daemon_ready "$name" >/dev/null 2>&1; do
    failures=$(state_value "$name" failures) || true
    [ "${failures:-0}" -ge "${earlier:-0}" ] || earlier=0 # the supervisor resets the count for a new command
    if cmp -s "$RUN/$name.started" "$RUN/wanted/$name" && [ "${failures:-0}" -ge 3 ] && [ "$failures" != "$earlier" ]; then
      stage_done "failed"
      daemon_failure "$name" | cut -c1-300 | sed -n 1,8p >&2
      fail "$name stops right after its start; $(where_is_log "$name"). Remove the cause, then run $SELF up again"
    fi
    if [ $((SECONDS - began)) -ge 180 ]; then
      stage_done "not ready"
      daemon_log "$name" -n 3 >&2
      fail "$name was not ready within 3 minutes; $(where_is_log "$name"). To continue, run $SELF up again"
    fi
    show_waiting "$began"
    if [ $((SECONDS - began)) -lt 3 ]; then sleep 0.05; else sleep 0.5; fi # on a slow machine, these checks compete with the daemon
  done
}

daemon_start() {
  local before
  before=$(daemon_pid "$1") || before=none
  daemon_launch "$1"
  daemon_await "$1"
  if [ "$before" = "$(daemon_pid "$1")" ]; then stage_done "running"; else stage_done "ready"; fi
}

# cluster_prepare [--api-servers N] [--nodes N]: checks the machine, and prepares the data directory for cluster_start.
cluster_prepare() {
  need_root "$SELF up"
  local wanted='' nodes
  nodes=$(extra_nodes | tail -1)
  nodes=${nodes#node-}
  while [ $# -gt 0 ]; do
    case "$1" in
      --api-servers) wanted=${2:-none} && set -- "${@:3}" ;;
      --api-servers=*) wanted=${1#*=} && shift ;;
      --nodes) nodes=${2:-none} && set -- "${@:3}" ;;
      --nodes=*) nodes=${1#*=} && shift ;;
      *) fail "unknown option '$1'; usage: $SELF up [--api-servers N] [--nodes N]" ;;
    esac
  done
  [[ ${nodes:=1} =~ ^[1-9]$ ]] || fail "--nodes must be a number from 1 to 9, not '$nodes'"
  check_path
  check_disk
  check_node_ip fail
  home_prepare
  machine_claim
  home_save_settings
  group_prepare "${wanted:=$(api_server_count)}"
  WANTED_API_SERVERS=$wanted WANTED_NODES=$nodes
  STEPS=$((nodes + $(daemons | wc -l)))
}

# cluster_start: starts the daemons that do not run, and restarts those whose program or arguments have changed.
cluster_start() {
  local name surplus
  surplus=" $(api_servers | sed "1,${WANTED_API_SERVERS}d" | paste -sd' ') "
  stage "container runtime"
  supervisor_start
  docker_start
  stage_done "$(docker_socket)"
  stop_unwanted
  # The members of a group wait for each other, so all are started before ./dev waits for one of them. An upgrade restarts
  # the members of a healthy group one by one, so that the API stays available.
  if [ "$(api_server_count)" -gt 1 ] && [ -z "${COXSWAIN_ONE_BY_ONE:-}" ]; then
    for name in $(api_servers); do ! is_member "$name" || daemon_launch "$name"; done
  fi
  for name in $(daemons); do
    stage "$name"
    if [[ $surplus == *" $name "* ]]; then
      group_remove "$name"
      stage_done "removed"
      continue
    fi
    case "$name" in
      api-server) group_allow_first_start ;;
      api-server-*) group_join "$name" ;;
      kubelet | coxswain-dns) node_credentials ;;
    esac
    daemon_start "$name"
    [[ $name != api-server-* ]] || wait_for 60 group_promote "$name" ||
      fail "$name has not copied all data of the store yet: see coxctl store status, then run $SELF up again"
  done
  nodes_up "$WANTED_NODES"
  check_dns
  check_runc
  check_ingress_ports
}

cluster_up() {
  cluster_prepare "$@"
  [ -n "${AS_BUILT:-}" ] || need_compiler
  STEPS=$((STEPS + 3))
  stage "packages"
  # The build begins on one core, so it can overlap with the installation. build_cluster continues it, and reports its errors.
  # These three libraries are small, and the daemons need them anyway.
  if [ -z "${AS_BUILT:-}" ] && [ -n "$(packages_missing)" ]; then packages_install build_all cox_kubeconfig cox_flags cox_pki; else stage_done; fi
  stage "build"
  if [ -z "${AS_BUILT:-}" ]; then build_cluster; else stage_done "using the existing build"; fi
  cluster_start
  stage "example: guestbook"
  example_up
  cluster_summary
}

# check_ingress_ports: warns when another program has a port that Ingresses will need.
check_ingress_ports() {
  local setting port
  for setting in COXSWAIN_HTTP_PORT COXSWAIN_HTTPS_PORT; do
    port=${!setting}
    if grep -qsE "^ *[0-9]+: [0-9A-F]+:$(printf %04X "$port") [0-9A-F:]+ 0A " /proc/net/tcp /proc/net/tcp6 &&
      ! listens "$(daemon_pid coxswain-ingress)" "$port"; then
      warn "another program has port $port, so Ingresses cannot use it. Stop that program, or run: sudo $GIVEN$setting=$((8000 + port % 1000)) $SELF up"
    fi
  done
}

# stop_unwanted: stops api-servers whose folder was deleted.
stop_unwanted() {
  local file name wanted
  wanted=" $({ daemons; extra_nodes; } | paste -sd' ') dockerd " # `grep -q` would exit at the first match and make `daemons` fail
  for file in "$RUN"/wanted/*; do
    name=${file##*/}
    [ -f "$file" ] && [[ $wanted != *" $name "* ]] || continue
    daemon_stop "$name" || true
  done
}

build_cluster() {
  local since=$SECONDS
  [ -x "$BUILD_DIR/bin/api-server" ] ||
    printf 'for the first time: about 8 minutes on 2 slow cores, 350 MB in %s' "$BUILD_DIR"
  say ""
  # shellcheck disable=SC2086
  build_all $PROGRAMS
  say "  built in $((SECONDS - since)) s"
}

cluster_summary() {
  local conf coxctl kubectl=kubectl state="The cluster is up."
  conf=$(quoted "$(kubeconfig_for_caller)")
  coxctl=$(quoted "$BUILD_DIR/bin/coxctl")
  command -v kubectl >/dev/null || kubectl=$coxctl
  [ -z "${EXAMPLE_PROBLEM:-}" ] || state="The daemons are running, but $EXAMPLE_PROBLEM. To find out why, run:
  KUBECONFIG=$conf $coxctl doctor
"
  cat <<TEXT

$state
  kubeconfig   $conf${EXAMPLE_URL:+
  example      $EXAMPLE_URL    (use this address, not localhost)}

Try:
  export KUBECONFIG=$conf
  $kubectl get pods -A -o wide
$(example_commands "$kubectl" | sed 's/^/  /')

For an Ingress, a database with storage and a scheduled job, see examples/shop and "What can I try next?" in README.md.
TEXT
  [ "$kubectl" = kubectl ] || say "(kubectl is not installed. coxctl takes the same commands and flags.)"
}

cluster_down() {
  need_root "$SELF down"
  local purge=no name socket stopped=no things=
  case "${1:-}" in
    --purge) purge=yes && shift ;;
    --purge-docker) purge=all && shift ;;
  esac
  [ $# = 0 ] || fail "unknown option '$1'; usage: $SELF down [--purge | --purge-docker]"
  home_check_owner
  if ! home_is_ours; then
    machine_hint
    [ ! -e "$COXSWAIN_HOME" ] || fail "$COXSWAIN_HOME was not made by $SELF up; nothing was stopped or removed$(home_adoption)"
    say "there is no cluster in $COXSWAIN_HOME"
    return
  fi
  supervisor_pid >/dev/null || stop_unsupervised
  nodes_down
  for name in coxswain-ingress cloud-controller-manager kubelet coxswain-dns kube-proxy scheduler controller-manager $(api_servers | sort -r); do
    if daemon_stop "$name"; then
      stopped=yes
      say "stopped $name"
    fi
  done
  [ "$stopped" = yes ] || say "no daemon of the cluster in $COXSWAIN_HOME was running"
  home_check_unused
  if socket=$(docker_socket); then
    "$COXSWAIN_ROOT/tools/dev/remove-pods" "$socket" "$(node_name)@$COXSWAIN_HOME/kubelet" ||
      fail "the pods could not be removed (see above): run $SELF down again"
  fi
  if [ "$purge" != no ] && [ -d "$COXSWAIN_HOME/docker" ]; then
    things=$(docker_users_things) || things="unknown, because this Docker could not be started"
    if [ "$purge" = all ] && [ -n "$things" ]; then
      say "deleting your own objects in the Docker of this cluster: $(paste -sd, <<<"$things" | sed 's/,/, /g')"
      ! docker_answers "$RUN/docker.sock" || "$COXSWAIN_ROOT/tools/dev/docker-things" "$RUN/docker.sock" --remove
      things=
    fi
  fi
  machine_release "$stopped"
  daemon_stop dockerd || true
  supervisor_stop
  # The processes of removed containers end a moment later. The user's containers may keep running, unless the data of Docker is
  # deleted.
  wait_for 2 docker_containers_ended || docker_end_empty_shims
  wait_for 2 docker_containers_ended || [ "$purge" = no ] || [ -n "$things" ] || wait_for 10 docker_containers_ended ||
    fail "containers of the Docker in $COXSWAIN_HOME still run, so nothing was deleted: run this again"
  home_unmount
  if [ "$purge" != no ]; then
    [ -n "$things" ] || [ ! -e "$RUN/docker/network-before" ] || docker_network_restore
    home_purge "$things"
    boot_off
  else
    say "data kept in $COXSWAIN_HOME (remove it with: $SELF down --purge)"
  fi
}

cluster_status() {
  local name pid state
  home_readable "$SELF status"
  if ! cluster_runs "$COXSWAIN_HOME"; then
    machine_hint
    say "the cluster in $COXSWAIN_HOME is not running: start it with $SELF up"
    return 1
  fi
  printf '%-25s %-9s %-10s %-9s %s\n' DAEMON PID STATE MEMORY RESTARTS
  for name in $(daemons) dockerd $(extra_nodes); do
    if pid=$(daemon_pid "$name"); then
      state=running
      ! daemon_ready "$name" >/dev/null 2>&1 || state=ready
      printf '%-25s %-9s %-10s %-9s %s\n' "$name" "$pid" "$state" \
        "$(daemon_memory "$name" "$pid")" "$(state_value "$name" restarts)"
    elif [ "$name" != dockerd ] || [ -f "$RUN/wanted/dockerd" ]; then
      printf '%-25s %-9s %-10s %-9s %s\n' "$name" - stopped - "$(state_value "$name" restarts)"
    fi
  done
  status_certificates
  status_problems
  if coxctl get nodes >/dev/null 2>&1; then
    in_group && { say ""; coxctl store status; }
    say ""
    coxctl get nodes
    say ""
    coxctl get pods -A
  else
    say ""
    say "the api-server does not answer: look at $SELF logs api-server, or run $SELF up again"
    return 1
  fi
}

# daemon_memory NAME PID: prints how much memory the daemon uses. The process of an extra node is only a shell.
daemon_memory() { if [[ $1 == node-* ]]; then printf -- -; else awk '/^VmRSS/ { printf "%d MiB", $2 / 1024 }' "/proc/$2/status"; fi; }

# certificates_in_use: prints the paths of certificates, relative to COXSWAIN_HOME and without ".crt". Some may not exist. The folders also have
# certificates that nothing here uses or renews, for example those for an earlier host name.
certificates_in_use() {
  local name node
  node=$(node_name)
  printf 'pki/%s\n' {,client-,peer-,front-proxy-}ca apiserver "kubelet-$node" {kubelet,coxswain-dns}"-$node-client" \
    {admin,apiserver-kubelet,front-proxy,scheduler,controller-manager,kube-proxy,cloud-controller-manager,coxswain-ingress}-client
  for name in $(api_servers | sed 1d); do say "$name/pki/apiserver"; done
  for name in $(extra_nodes); do printf '%s\n' "$name"/node/pki/{kubelet,kubelet-serving,kube-proxy,coxswain-dns}; done
}

# status_certificates: prints how many days the certificates have left. Those that expire on the same day share a line.
status_certificates() {
  local path end days now
  local -A first=() more=()
  now=$(date +%s)
  for path in $(certificates_in_use); do
    [ -f "$COXSWAIN_HOME/$path.crt" ] || continue
    end=$(openssl x509 -noout -enddate -in "$COXSWAIN_HOME/$path.crt" 2>/dev/null) && end=$(date -d "${end#*=}" +%s) || continue
    if [ "$end" -le "$now" ]; then days=expired; else days=$(((end - now) / 86400)); fi
    if [ -z "${first[$days]:-}" ]; then first[$days]=$path.crt; else more[$days]=$((${more[$days]:-0} + 1)); fi
  done
  [ ${#first[@]} != 0 ] || return 0
  printf '\n%-10s %s\n' "DAYS LEFT" CERTIFICATES
  for days in "${!first[@]}"; do printf '%-10s %s\n' "$days" "${first[$days]}${more[$days]:+ and ${more[$days]} more}"; done | sort -n
  [ -z "${first[expired]:-}" ] || warn "certificates have expired. To renew all but those of the CAs, run $SELF down, then $SELF up"
}

# status_problems: prints why daemons crashed, and problems that the user must solve.
status_problems() {
  local name text had
  for name in $(daemons) dockerd $(extra_nodes); do
    text=$(daemon_failure "$name" | cut -c1-200)
    [ -z "$text" ] || printf '\n%s stopped by itself at %s\n%s\n' "$name" "$(head -1 <<<"$text")" "$(sed -n '2,16s/^/    /p' <<<"$text")"
  done
  supervisor_pid >/dev/null || warn "the supervisor is not running, so daemons that stop are not restarted. Run $SELF up"
  had=$(sed -n '/^command=--node-ip$/{n;s/^command=//p}' "$RUN/wanted/kubelet" 2>/dev/null || true)
  check_node_ip warn
  [ -z "$had" ] || [ "$had" = "$(node_ip)" ] ||
    warn "this machine's address is $(node_ip) now, and was $had. Run $SELF up to give the node its new address"
}

cluster_logs() {
  local name=${1:-} known
  home_readable "$SELF logs $*"
  [ -d "$COXSWAIN_HOME/logs" ] || fail_without_cluster
  known="$(daemons | paste -sd' ') dockerd supervisor$(extra_nodes | sed 's|.*| & &/kubelet &/kube-proxy &/coxswain-dns|' | tr -d '\n')"
  [ -n "$name" ] || fail "usage: $SELF logs DAEMON [-f]   (one of: $known)"
  if ! daemon_has_log "$name"; then
    [[ " $known " != *" $name "* ]] || fail "$name has no log, because $SELF up has not started it"
    fail "'$name' is not the name of a daemon. Run $SELF logs with one of these names: $known"
  fi
  if [ "${2:-}" = -f ] || [ "${2:-}" = --follow ]; then
    daemon_log "$name" -n 100 -f
  else
    daemon_log "$name" -n 200
  fi
}

cluster_kubectl() {
  local program
  program=$(command -v kubectl) || program=$BUILD_DIR/bin/coxctl
  KUBECONFIG=$(readable_kubeconfig)
  export KUBECONFIG
  cd "$COXSWAIN_CALLED_FROM" || exit
  exec "$program" "$@"
}
