# The container runtime: a dockerd that is already running, or one that ./dev starts.

# docker_socket: prints the socket of a Docker that answers. Returns false when there is none.

docker_socket() {
  local socket
  if [ -n "${COXSWAIN_DOCKER:-}" ]; then
    docker_answers "$COXSWAIN_DOCKER" && printf '%s' "$COXSWAIN_DOCKER"
    return
  fi
  for socket in "$COXSWAIN_HOME/run/docker.sock" /var/run/docker.sock; do
    docker_answers "$socket" && { printf '%s' "$socket"; return; }
  done
  return 1
}

docker_answers() { [ -S "$1" ] && ask --unix-socket "$1" http://localhost/_ping >/dev/null 2>&1; }

# A one-line script that prints the pid of a foreign dockerd in this network namespace. Our own dockerd uses the folder $run.
# The real uid counts, because every user can start a setuid program under any name.
OTHER_DOCKERD='for process in /proc/[0-9]*; do [ "$(cat "$process/comm")" = dockerd ] && grep -qP "^Uid:\t0\t" "$process/status" && '\
'[ "$(readlink "$process/ns/net")" = "$(readlink /proc/self/ns/net)" ] && '\
'! tr "\0" "\n" <"$process/cmdline" | grep -qxF "$run/dockerd-own.pid" && basename "$process" && break; done 2>/dev/null'

# The command that starts dockerd. It fails if another dockerd runs, because two dockerds in one network namespace delete each
# other's packet rules. The exception is when our own dockerd still has running containers.
# The command waits until the containerd of an earlier dockerd has ended, and deletes both pid files, because dockerd does not
# start if their pids have been reused.
# Unlike the other daemons, dockerd is not protected from the OOM killer: a registry can fill its memory, and containers keep
# running without it (--live-restore).
DOCKERD='run=$0
other=$('$OTHER_DOCKERD')
if [ -n "$other" ] && ! grep -lszxF -f - /proc/[0-9]*/cmdline <<<"$run/docker/containerd/containerd.sock" | sed s/cmdline/status/ | xargs -r cat | grep -qP "^Uid:\t0\t"; then '\
'echo "another Docker runs on this machine (process $other), and a second one would damage the network of its containers" >&2; exit 1; fi
while [[ $(readlink "/proc/$(cat "$run/docker/containerd/containerd.pid")/exe") == */containerd ]]; do sleep 0.1; done 2>/dev/null
rm -f "$run/dockerd-own.pid" "$run/docker/containerd/containerd.pid"
echo 0 >/proc/self/oom_score_adj
exec "$@"'

docker_of_others() {
  local run=$RUN found
  found=$(eval "$OTHER_DOCKERD") || true
  [ -n "$found" ] && say "$found"
}

docker_start() {
  local other
  if ! docker_socket >/dev/null; then
    [ -z "${COXSWAIN_DOCKER:-}" ] || fail "no Docker answers at $COXSWAIN_DOCKER: start it, or unset COXSWAIN_DOCKER"
    if other=$(docker_of_others); then
      # The other dockerd may still be starting, for example after a reboot or its installation.
      say "waiting for the dockerd that runs already (process $other) ..."
      wait_for 30 docker_socket >/dev/null ||
        fail "a dockerd runs (process $other), but does not answer at /var/run/docker.sock. A second one would damage the network of its" \
          "containers: set COXSWAIN_DOCKER to the path of its socket, or restart it if it hangs"
    else
      docker_start_own
    fi
  fi
  # When another Docker has replaced our dockerd, the supervisor must stop restarting ours.
  docker_answers "$RUN/docker.sock" || daemon_stop dockerd || true
}

docker_start_own() {
  local program
  program=$(command -v dockerd) || fail "dockerd is not installed. Install it with: apt-get install docker.io"
  docker_network_record
  daemon_want dockerd /bin/bash -c "${DOCKERD//$'\n'/; }" "$RUN" "$program" --data-root "$COXSWAIN_HOME/docker" \
    --exec-root "$RUN/docker" --pidfile "$RUN/dockerd-own.pid" --host "unix://$RUN/docker.sock" --live-restore \
    --max-concurrent-downloads 100 # with the usual 3, one slow registry keeps all other images waiting
  daemon_await dockerd
}

# docker_network_state: prints the parts of the machine's network that dockerd changes, one per line. The first line names this boot.
docker_network_state() {
  local program table
  say "boot $(cat /proc/sys/kernel/random/boot_id)"
  say "forwarding $(cat /proc/sys/net/ipv4/ip_forward)"
  ! ip link show docker0 >/dev/null 2>&1 || say "bridge docker0"
  for program in iptables ip6tables; do
    for table in filter nat raw; do
      { $program -w 5 -t $table -S 2>/dev/null || say unreadable; } | sed "s/^/$program $table /"
    done
  done
}

# docker_network_record: records the network before the first start of our own dockerd since the machine has booted.
docker_network_record() {
  local file=$RUN/docker/network-before
  ! grep -qsxF "boot $(cat /proc/sys/kernel/random/boot_id)" "$file" || return 0
  mkdir -p "$RUN/docker"
  docker_network_state >"$file.new"
  mv "$file.new" "$file"
}

# Docker's own chains, and the rules that it adds to other chains. A user's rule that only mentions docker0 does not match.
DOCKER_RULES='^ip6?tables [a-z]+ (-N DOCKER|-A DOCKER|-A (FORWARD|PREROUTING|OUTPUT) (.* )?-j DOCKER[-A-Z0-9]*$|'\
'-A FORWARD (-i docker0 (! )?-o docker0|-o docker0 -m conntrack --ctstate RELATED,ESTABLISHED) -j ACCEPT$|'\
'-A POSTROUTING -s [^ ]+ ! -o docker0 -j MASQUERADE$)'

# docker_network_restore: removes the bridge and the firewall rules that our own dockerd has added, after it has stopped for good.
# Everything stays if another Docker or a container may be using them.
docker_network_restore() {
  local file=$RUN/docker/network-before now added program table action rule
  now=$(docker_network_state)
  grep -qsxF "${now%%$'\n'*}" "$file" && ! grep -qxE 'iptables (filter|nat) unreadable' "$file" || return 0
  ! docker_of_others >/dev/null && [ -z "$(ip -o link show master docker0 2>/dev/null)" ] || return 0
  added=$(grep -vxFf "$file" <<<"$now" | grep -E "$DOCKER_RULES") || true
  # DOCKER-USER is for the rules of the user. If it has one, it stays in use.
  if grep ' -A DOCKER-USER ' <<<"$now" | grep -v ' -A DOCKER-USER -j RETURN$' >/dev/null; then
    added=$(grep -v DOCKER-USER <<<"$added") || true
  fi
  # The rules (-A) are sorted before the chains (-N), which must be unused when they are deleted.
  while read -r program table action rule; do
    [ -n "$rule" ] || continue
    if [ "$action" = -A ]; then action=-D; else action=-X; fi
    xargs "$program" -w 5 -t "$table" "$action" <<<"$rule" || warn "Docker's firewall rule stays until the next reboot: $rule"
  done < <(LC_ALL=C sort <<<"$added")
  grep -qx 'bridge docker0' "$file" || ip link delete docker0 2>/dev/null || true
  # Docker sets the policy DROP when it turns forwarding on. Restoring only the policy would make this machine a router.
  if grep -qx 'forwarding 0' "$file" && grep -qx 'forwarding 1' <<<"$now"; then
    echo 0 >/proc/sys/net/ipv4/ip_forward
    ! grep -qx 'iptables filter -P FORWARD ACCEPT' "$file" || iptables -w 5 -P FORWARD ACCEPT
    say "turned IP forwarding off, as it was before Docker was started. If another program now needs it, run: sysctl net.ipv4.ip_forward=1"
  fi
}

# docker_shims: prints the containerd shim processes for the containers of our own dockerd, one for each. A shim has containerd's
# socket path as an argument. Processes of other users with that argument are ignored. grep reads the path from standard input, so
# that it does not match itself.
# shellcheck disable=SC2062
docker_shims() {
  local process
  grep -lzxF -f - /proc/[0-9]*/cmdline 2>/dev/null <<<"$RUN/docker/containerd/containerd.sock" | while IFS=/ read -r _ _ process _; do
    ! grep -sqP '^Uid:\t0\t' "/proc/$process/status" || printf '%s\n' "$process"
  done
}

# docker_containers_run: true if containers of our own dockerd run. They keep running when dockerd stops (--live-restore).
docker_containers_run() { [ -n "$(docker_shims)" ]; }
docker_containers_ended() { ! docker_containers_run; }

# docker_end_empty_shims: stops the containerd shims that have no container. Some stay when a container could not start.
docker_end_empty_shims() {
  local process
  for process in $(docker_shims); do
    [ -n "$(cat "/proc/$process/task/"*/children 2>/dev/null)" ] || kill "$process" || true
  done
}

# docker_users_things: removes the cluster's pods from our own dockerd, and prints the user's remaining objects, one per line.
# Starts dockerd if necessary. Returns false when dockerd does not answer.
docker_users_things() {
  local socket=$RUN/docker.sock
  if ! docker_answers "$socket"; then
    [ -x "$BUILD_DIR/bin/coxswain-supervisor" ] && (supervisor_start && docker_start_own) >/dev/null 2>&1 || return 1
    "$COXSWAIN_ROOT/tools/dev/remove-pods" "$socket" "$(node_name)@$COXSWAIN_HOME/kubelet" >/dev/null || return 1
  fi
  "$COXSWAIN_ROOT/tools/dev/docker-things" "$socket"
}

# docker_api_version SOCKET: prints the oldest API version that this Docker accepts, but at least 1.41 (Docker 20.10). Docker 29.0
# refuses versions before 1.44.
docker_api_version() {
  { say 1.41; ask --unix-socket "$1" http://localhost/version | sed -n 's/.*"MinAPIVersion": *"\([0-9.]*\)".*/\1/p'; } | sort -V | tail -1
}

docker_api() {  # docker_api METHOD PATH [curl options...]
  local method=$1 path=$2 socket
  shift 2
  socket=$(docker_socket)
  curl -fsS --noproxy '*' --unix-socket "$socket" -X "$method" "$@" "http://localhost/v$(docker_api_version "$socket")$path"
}

docker_has_image() { docker_api GET "/images/$1/json" >/dev/null 2>&1; }

# docker_import_image NAME CMD ROOTFS_DIR: creates an image from a folder, without a registry.
docker_import_image() {
  local change
  change=$(printf 'CMD %s' "$2" | python3 -c 'import sys,urllib.parse;print(urllib.parse.quote(sys.stdin.read()))')
  tar -C "$3" --numeric-owner --owner=0 --group=0 -cf - . |
    docker_api POST "/images/create?fromSrc=-&repo=${1%:*}&tag=${1##*:}&changes=$change" \
      -H 'Content-Type: application/x-tar' -T - >/dev/null
}
