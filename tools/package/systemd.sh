# Runs each daemon as a systemd unit. These functions replace those of the same names in tools/dev, which use coxswain-supervisor.
#
# run/wanted/NAME still describes each daemon, and its unit is generated from that file and from the sandboxes in units/. The units
# are below /run, because the machine may have another address after a reboot. coxswain.service then creates them again.

unit_of() { printf 'coxswain-%s.service' "${1#coxswain-}"; }
unit_value() { systemctl show --value --property "$2" "$(unit_of "$1")" 2>/dev/null; } # unit_value NAME PROPERTY
wanted_values() { sed -n "s/^$2=//p" "$RUN/wanted/$1"; }                               # wanted_values NAME KEY
socket_unit_of() { printf 'coxswain-port-%s.socket' "${1##*:}"; }

# has_unit NAME: true if the daemon has a unit that belongs to this cluster.
has_unit() { grep -qsxF "$(units_mark "$COXSWAIN_HOME")" "$UNITS/$(unit_of "$1")"; }

# Each daemon may write only to its own folder in /run.
health_socket() { printf '%s/%s/health' "$MACHINE" "$1"; }

# unit_sandbox NAME: prints the settings that confine the daemon.
unit_sandbox() {
  local units=$COXSWAIN_ROOT/tools/package/units own
  own=$units/$(daemon_program "$1").conf
  [ -f "$own" ] || own=$units/other.conf
  case "$1" in
    dockerd | node-*) cat "$units/runtime.conf" ;;
    kubelet) cat "$units/daemon.conf" ;; # it mounts volumes for Docker, so it must use the mount namespace of the machine
    *) cat "$units"/{daemon,sandbox}.conf "$own" && unit_folders "$1" ;;
  esac
}

# unit_folders NAME: prints which parts of the data directory the daemon sees.
unit_folders() {
  local path
  if [[ $1 == api-server* ]]; then
    say "BindPaths=$(unit_word "$COXSWAIN_HOME")"
    say "ReadOnlyPaths=$(unit_word "$RELEASES")"
    for path in run kubelet docker logs; do say "InaccessiblePaths=$(unit_word "-$COXSWAIN_HOME/$path")"; done
  else
    say "TemporaryFileSystem=$(unit_word "$COXSWAIN_HOME:ro")"
    say "BindReadOnlyPaths=$(unit_word "$BUILD_DIR/bin") $(unit_word "$COXSWAIN_HOME/kubeconfig")"
    [ "$1" != controller-manager ] || say "BindReadOnlyPaths=$(unit_word "$COXSWAIN_HOME/pki")"
  fi
  [ -z "$COXSWAIN_DOCKER" ] || say "InaccessiblePaths=$(unit_word "-$COXSWAIN_DOCKER")"
}

service_unit() { # service_unit NAME
  local word command='' sockets=''
  while IFS= read -r word; do
    [ -z "$command" ] || word=${word//\$/\$\$} # systemd expands variables in the arguments
    command+="${command:+ }$(unit_word "$word")"
  done < <(wanted_values "$1" command)
  for word in $(wanted_values "$1" listen); do sockets+="${sockets:+ }$(socket_unit_of "$word")"; done
  cat <<TEXT
# \`$SELF up\` writes this file. To change a setting, run: systemctl edit $(unit_of "$1")
[Unit]
Description=Coxswain $1
Documentation=man:coxctl-cluster(1)
$(units_mark "$COXSWAIN_HOME")
Wants=$sockets
After=network.target docker.service $sockets
RequiresMountsFor=$(unit_word "$COXSWAIN_HOME")
StartLimitIntervalSec=0

[Service]
ExecStart=$command
SyslogIdentifier=$1
RuntimeDirectory=${MACHINE#/run/}/$1
Sockets=$sockets
Restart=always
RestartSec=1
TasksMax=infinity
$(unit_sandbox "$1")
TEXT
}

# socket_unit ADDRESS NAME: systemd keeps a port open while its daemon restarts. So clients wait, and no other program can take it.
socket_unit() {
  cat <<TEXT
[Unit]
Description=Coxswain port ${1##*:}

[Socket]
ListenStream=$1
Service=$(unit_of "$2")
TriggerLimitBurst=0
TEXT
}

# remove_unused_sockets: closes the ports that no daemon of run/wanted/ lists.
remove_unused_sockets() {
  local file
  for file in "$UNITS"/coxswain-port-*.socket; do
    [ -f "$file" ] && ! grep -qsxF "listen=$(sed -n 's/^ListenStream=//p' "$file")" "$RUN"/wanted/* || continue
    systemctl --quiet stop "${file##*/}" 2>/dev/null || true
    rm -f "$file"
  done
}

daemon_pid() {
  local pid
  has_unit "$1" && pid=$(unit_value "$1" MainPID) && [ "${pid:-0}" != 0 ] && printf '%s' "$pid"
}

state_value() { # state_value NAME restarts | failures
  ! has_unit "$1" || unit_value "$1" NRestarts
}

daemon_want() {
  local name=$1 address old
  write_wanted "$@"
  ! daemon_current "$name" || return 0
  old=$(unit_value "$name" InvocationID)
  remove_unused_sockets
  for address in $(wanted_values "$name" listen); do
    # All api-servers get the shared port, but a socket unit can start only one service.
    [ -e "$UNITS/$(socket_unit_of "$address")" ] || socket_unit "$address" "$name" >"$UNITS/$(socket_unit_of "$address")"
  done
  service_unit "$name" >"$UNITS/$(unit_of "$name")"
  systemctl daemon-reload
  # A member of a group is not ready before the others have started, so this must not wait until the daemon is ready.
  systemctl --no-block restart "$(unit_of "$name")" || fail "systemd does not start $name: see systemctl status $(unit_of "$name")"
  wait_for 60 has_restarted "$name" "$old" || fail "systemd does not start $name: see systemctl status $(unit_of "$name")"
  cp "$RUN/wanted/$name" "$RUN/$name.started"
}
has_restarted() { [[ $(unit_value "$1" InvocationID) != @(|"$2") ]]; } # has_restarted NAME INVOCATION

daemon_stop() {
  local pid
  pid=$(daemon_pid "$1") || pid=
  rm -f "$RUN/wanted/$1" "$RUN/$1.started"
  has_unit "$1" || return 1
  remove_unused_sockets # otherwise, the next client would start the daemon again
  systemctl --quiet stop "$(unit_of "$1")" || fail "$1 does not stop: see systemctl status $(unit_of "$1")"
  systemctl reset-failed "$(unit_of "$1")" 2>/dev/null || true
  rm -f "$UNITS/$(unit_of "$1")"
  systemctl daemon-reload
  [ -n "$pid" ]
}

# Here, systemd is the supervisor. It may also have a Docker that was not started yet.
supervisor_pid() { printf 1; }
supervisor_stop() { :; }
supervisor_start() {
  mkdir -p "$RUN" "$COXSWAIN_HOME"/{logs,kubelet} # a sandbox hides only the folders that exist when its daemon starts
  [ -n "$COXSWAIN_DOCKER" ] || [ -d "$COXSWAIN_HOME/docker" ] || docker_socket >/dev/null || systemctl start docker.service 2>/dev/null || true
}

# daemon_journal NAME ARGUMENT...: prints the output of the daemon. If a daemon exits at once, journald may not find out its unit.
daemon_journal() {
  journalctl --no-pager --quiet --output cat "_SYSTEMD_UNIT=$(unit_of "$1")" + _UID=0 "SYSLOG_IDENTIFIER=$1" "${@:2}"
}

# The daemons of extra nodes have log files, because those nodes have no systemd.
daemon_log() {
  if [[ $1 == */* ]]; then
    tail "${@:2}" "$COXSWAIN_HOME/logs/$1.log"
  else
    daemon_journal "$1" "${@:2}" + _PID=1 "UNIT=$(unit_of "$1")"
  fi
}
daemon_has_log() { [ -f "$COXSWAIN_HOME/logs/$1.log" ] || [ -n "$(daemon_log "$1" -n 1 2>/dev/null)" ]; }
where_is_log() { printf '"sudo %s%s logs %s" shows its log' "$GIVEN" "$SELF" "$1"; }

daemon_failure() {
  local entry time log exited=98e322203f7a4ed290d09fe03c09fe15 # the id of systemd's message "Main process exited"
  [[ $(state_value "$1" restarts) == [1-9]* ]] || return 0
  entry=$(journalctl --boot --lines 1 --output export _PID=1 "UNIT=$(unit_of "$1")" MESSAGE_ID=$exited)
  time=$(sed -n 's/^__REALTIME_TIMESTAMP=\(.*\)......$/\1/p' <<<"$entry")
  [ -n "$time" ] || return 0
  say "$(date -d "@$time" '+%F %T'): $(sed -n 's/^MESSAGE=.*, code=//p' <<<"$entry")"
  log=$(journalctl --boot --lines 80 --output cat "_SYSTEMD_INVOCATION_ID=$(sed -n 's/^INVOCATION_ID=//p' <<<"$entry")")
  [ -n "$log" ] || log=$(daemon_journal "$1" --boot --lines 5)
  if [[ $log == *' crashed'* ]]; then sed -n '/ crashed/,$p' <<<"$log"; else tail -n 5 <<<"$log"; fi
}

# boot_unit_install SCRIPT: lets systemd start the cluster after each reboot. If the user has disabled the unit, it stays disabled.
boot_unit_install() {
  local is_new=yes
  [ -z "${AT_BOOT:-}" ] || return 0
  [ ! -e "$BOOT_UNIT" ] || is_new=no
  # With PartOf=, each new attempt of this unit would restart all daemons. At a shutdown, systemd closes the sockets only after this unit
  # has stopped, so the unit must not wait for them.
  boot_unit "$1" "ExecStop=sh -c 'systemctl is-system-running | grep -qx stopping || systemctl stop coxswain-*.socket coxswain-*.service'" >"$BOOT_UNIT"
  [ $is_new = no ] || systemctl --quiet --no-reload enable "${BOOT_UNIT##*/}"
  systemctl daemon-reload
  systemctl start "${BOOT_UNIT##*/}"
}
