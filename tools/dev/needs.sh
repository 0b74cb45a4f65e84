# Checks that this machine can run a cluster. Each problem is reported in one line that says what to do.

# free_mb PATH: prints how many MB are free on the disk where the path is, or will be.
free_mb() {
  local path=$1
  until [ -e "$path" ]; do path=$(dirname "$path"); done
  df -B1M --output=avail "$path" | tail -1 | tr -d ' '
}

# check_disk: exits with an error when the disk is too small for a new cluster. A cluster that exists is always started, so that
# the user can delete objects to free space. The kubelet starts no pods with less than 1 GiB.
check_disk() {
  local free needed=1200
  free=$(free_mb "$COXSWAIN_HOME")
  if [ -f "$(admin_conf)" ]; then
    [ "$free" -ge 1100 ] ||
      warn "only $free MB are free on the disk of $COXSWAIN_HOME, so no pods are started. Delete files until 1100 MB are free"
    return 0
  fi
  [ -x "$BUILD_DIR/bin/api-server" ] || needed=2000
  [ "$free" -ge $needed ] ||
    fail "only $free MB are free on the disk of $COXSWAIN_HOME, and a cluster needs $needed MB. Free disk space, or set COXSWAIN_HOME to a folder on another disk"
  [ $needed = 1200 ] || [ "$(free_mb "$BUILD_DIR")" -ge 800 ] ||
    fail "only $(free_mb "$BUILD_DIR") MB are free on the disk of $BUILD_DIR, and the build needs 800 MB. Free disk space, or set COXSWAIN_BUILD_DIR to a folder on another disk"
}

# check_path: exits with an error when Docker or the supervisor could not use the path of the data directory.
check_path() {
  local longest=60 # containerd accepts socket paths of at most 104 characters: run/docker/containerd/containerd-debug.sock
  if [[ $COXSWAIN_HOME =~ [[:cntrl:]\"\\:,] ]]; then
    fail "COXSWAIN_HOME is $(quoted "$COXSWAIN_HOME"): choose a path without colons, commas, double quotes, backslashes and line breaks"
  elif [ -z "$COXSWAIN_DOCKER" ] && [ ${#COXSWAIN_HOME} -gt $longest ] && ! docker_socket >/dev/null; then
    fail "COXSWAIN_HOME is $COXSWAIN_HOME: choose a path with at most $longest characters, because it contains Docker's sockets, whose paths must be short"
  fi
}

# node_resolv_conf: prints the path of the file with the DNS servers that pods use, too. With systemd-resolved, /etc/resolv.conf names
# a server that only the machine itself reaches.
node_resolv_conf() {
  local own=${RESOLV_CONF:-/etc/resolv.conf} resolved=${RESOLVED_CONF:-/run/systemd/resolve/resolv.conf}
  if grep -Eqs '^nameserver\s+127\.0\.0\.53\b' "$own" && [ -f "$resolved" ]; then say "$resolved"; else say "$own"; fi
}

# check_runc: warns when runc has the known container escapes that docs/security.md names. The kubelet cannot prevent them.
check_runc() {
  local version
  version=$(runc --version 2>/dev/null | sed -n 's/^runc version //p') || return 0
  [[ $version =~ ^(0\.|1\.[01]\.|1\.2\.[0-7]([^0-9]|$)|1\.3\.[0-2]([^0-9]|$)) ]] || return 0
  warn "a hostile pod may escape from runc $version. Before you run pods that you do not trust, install runc 1.2.8, or 1.3.3 or later," \
    "from https://github.com/opencontainers/runc/releases"
}

# check_dns: warns when pods cannot use any DNS server of this machine.
check_dns() {
  local file server servers
  file=$(node_resolv_conf)
  servers=$(sed -n 's/^nameserver[[:space:]]*//p' "$file" 2>/dev/null | paste -sd' ') || true
  for server in $servers; do
    case "$server" in 127.* | *:*) ;; *) return 0 ;; esac
  done
  warn "containers cannot resolve host names, because they cannot reach the DNS servers in $file (${servers:-it names none}): \
containers have only IPv4 addresses. Give this machine a DNS server with an IPv4 address, and run $SELF up again"
}
