# Starts and stops the daemons. ./dev writes a file into run/wanted/ for each daemon that should run. coxswain-supervisor reads these
# files, starts the daemons, and restarts them when they stop (services/supervisor/supervisor.h describes the files in run/).
# In a cluster from the packages, systemd does the work of the supervisor (tools/package/systemd.sh).

PROGRAMS="api-server controller-manager scheduler kubelet kube-proxy coxswain-dns cloud-controller-manager coxswain-ingress coxctl coxswain-supervisor"
RUN=$COXSWAIN_HOME/run

# process_start PID: prints when the process was started, which distinguishes it from a later process with the same pid. Returns
# false when it has ended.
process_start() {
  local stat
  [[ $1 =~ ^[1-9][0-9]*$ ]] && { stat=$(cat "/proc/$1/stat"); } 2>/dev/null || return 1
  # The fields after the name in brackets: the 1st is the state, the 20th the time of start.
  # shellcheck disable=SC2086
  set -- ${stat##*) }
  [ "$1" != Z ] && printf '%s' "${20}"
}

# same_process PID STARTED BOOT: true if the process runs, and is not a later process with the same pid.
same_process() { [ "$3" = "$(cat /proc/sys/kernel/random/boot_id)" ] && [ "$(process_start "$1")" = "$2" ] && [ -n "$2" ]; }

# state_value NAME KEY: prints a value from the state file that the supervisor keeps for a daemon.
state_value() { supervised_value "$@"; }
supervised_value() { sed -n "s/^$2=//p" "$RUN/$1.state" 2>/dev/null; }

# daemon_pid NAME: prints the process id of a daemon of this cluster. Returns false when it does not run.
daemon_pid() { supervised_pid "$1"; }
supervised_pid() {
  local pid
  pid=$(supervised_value "$1" pid)
  same_process "$pid" "$(supervised_value "$1" started)" "$(supervised_value "$1" boot)" && printf '%s' "$pid"
}

# units_run HOME: true if the cluster with this data directory has systemd units. Only the packages create them.
UNITS=/run/systemd/system
units_run() { grep -qsxF "$(units_mark "$1")" "$UNITS"/coxswain-*.service; }
units_mark() { printf 'X-CoxswainHome=%s' "$1"; }

# cluster_runs HOME: true if any daemon of the cluster with this data directory runs.
cluster_runs() {
  local RUN=$1/run file name
  ! units_run "$1" || return 0
  for file in "$RUN"/*.state; do
    name=${file##*/}
    ! supervised_pid "${name%.state}" >/dev/null || return 0
  done
  return 1
}

# --- which daemons should run -----------------------------------------------------------------------------------------

# stamp FILE: prints a text that changes when the program is rebuilt, or when the content of any other file changes.
stamp() { if [ -x "$1" ]; then stat -L -c '%i %s %.9Y' "$1"; else sha256sum <"$1"; fi; }

# daemon_spec NAME COMMAND...: prints the content of run/wanted/NAME. It changes with the program and with every file that an
# argument names (kubeconfig, certificate, ...), so that the supervisor restarts the daemon when one of them changes.
daemon_spec() {
  local name=$1 word
  shift
  printf 'log=%s\n' "$COXSWAIN_HOME/logs/$name.log"
  printf 'command=%s\n' "$@"
  for word in "$@"; do [ ! -f "$word" ] || printf 'stamp=%s\n' "$(stamp "$word")"; done
  daemon_check "$name" | sed 's/^/check=/'
  daemon_listens "$name" | sed 's/^/listen=/'
}

# daemon_want NAME COMMAND...: tells the supervisor to run the daemon with this command.
daemon_want() {
  # After several failures the supervisor waits before it tries again. ./dev up tries at once: the user may have removed the cause.
  if [ "$(state_value "$1" phase)" = down ]; then daemon_stop "$1" || true; fi
  write_wanted "$@"
}

write_wanted() { # write_wanted NAME COMMAND...
  mkdir -p "$RUN/wanted" "$COXSWAIN_HOME/logs"
  daemon_spec "$@" >"$RUN/wanted/.new"
  if cmp -s "$RUN/wanted/.new" "$RUN/wanted/$1"; then
    rm -f "$RUN/wanted/.new"
  else
    mv "$RUN/wanted/.new" "$RUN/wanted/$1"
  fi
  chmod 600 "$RUN/wanted/$1"
}

# daemon_current NAME: true if the daemon runs with the command in run/wanted/.
daemon_current() { daemon_pid "$1" >/dev/null && cmp -s "$RUN/$1.started" "$RUN/wanted/$1"; }

# daemon_stop NAME: stops the daemon. Returns true if it was running.
daemon_stop() {
  local pid
  pid=$(daemon_pid "$1") || pid=
  rm -f "$RUN/wanted/$1"
  if supervisor_pid >/dev/null; then
    wait_for 30 daemon_forgotten "$1" || fail "$1 (process $pid) does not stop; see $COXSWAIN_HOME/logs/supervisor.log"
  else
    [ -z "$pid" ] || process_stop "$pid"
    rm -f "$RUN/$1".{pid,state,started,failure}
  fi
  [ -n "$pid" ]
}
daemon_forgotten() { [ ! -e "$RUN/$1.state" ]; }

process_gone() { [ "$(process_start "$1")" != "$2" ]; } # process_gone PID STARTED
process_stop() { # process_stop PID: SIGTERM, and SIGKILL after 20 s
  local started
  started=$(process_start "$1") && kill "$1" 2>/dev/null || return 0
  wait_for 20 process_gone "$1" "$started" || kill -9 "$1" 2>/dev/null || true
}

# --- the supervisor -----------------------------------------------------------------------------------------

supervisor_pid() { daemon_pid supervisor; }

# supervisor_start: starts the supervisor, replacing a supervisor of another release. The daemons keep running meanwhile.
supervisor_start() {
  local program=$BUILD_DIR/bin/coxswain-supervisor pid version
  local start=("$program" "$RUN") scope=(systemd-run --quiet --scope --slice=system.slice --property=TasksMax=infinity --property=Delegate=yes --)
  version="$program $(stamp "$program")"
  if pid=$(supervisor_pid); then
    [ "$(cat "$RUN/supervisor.program" 2>/dev/null)" != "$version" ] || return 0
    process_stop "$pid"
  else
    stop_unsupervised
  fi
  mkdir -p "$RUN" "$COXSWAIN_HOME/logs"
  : >>"$COXSWAIN_HOME/logs/supervisor.log"
  chmod 600 "$COXSWAIN_HOME/logs/supervisor.log"
  # At logout, a desktop kills all processes that were started in its terminals, even root's, unless they have their own systemd
  # scope. The scope is delegated, because systemd would otherwise stop all its processes when the OOM killer kills one of them.
  if "${scope[@]}" true >/dev/null 2>&1; then start=("${scope[@]}" "${start[@]}"); fi
  setsid "${start[@]}" >>"$COXSWAIN_HOME/logs/supervisor.log" 2>&1 </dev/null &
  disown
  wait_for 10 supervisor_pid || {
    tail -3 "$COXSWAIN_HOME/logs/supervisor.log" >&2
    fail "the supervisor did not start; its log is $COXSWAIN_HOME/logs/supervisor.log"
  }
  printf '%s' "$version" >"$RUN/supervisor.program"
}

supervisor_stop() {
  local pid
  if pid=$(supervisor_pid); then process_stop "$pid"; fi
  rm -f "$RUN"/supervisor.{state,program}
}

# stop_unsupervised: stops daemons that an earlier release started without a supervisor. They are known by their pid file, their
# name, and an argument with the data directory: after a reboot the pid may belong to a kubelet or kube-proxy of another cluster.
stop_unsupervised() {
  local file name pid command
  for file in "$RUN"/*.pid; do
    name=${file##*/}
    name=${name%.pid}
    [ -f "$file" ] && [ "$name" != dockerd-own ] && [ ! -e "$RUN/$name.state" ] || continue
    pid=$(cat "$file")
    command=()
    { mapfile -d '' -t command <"/proc/$pid/cmdline"; } 2>/dev/null || true
    if [[ ${command[0]:-} == */"$(daemon_program "$name")" && " ${command[*]} " == *" $COXSWAIN_HOME"[/\ ]* ]]; then
      process_stop "$pid"
    fi
    rm -f "$file"
  done
}

# --- health --------------------------------------------------------------------------------------

# listens PID PORT: true if this process listens on the port, and not another one.
listens() {
  local address state inode port
  printf -v port ':%04X' "$2"
  while read -r _ address _ state _ _ _ _ _ inode _; do
    [[ $address == *"$port" && $state == 0A ]] || continue
    [ -z "$(find "/proc/$1/fd" -lname "socket:\[$inode\]" -print -quit 2>/dev/null)" ] || return 0
  done < <(cat "/proc/$1/net/tcp" "/proc/$1/net/tcp6" 2>/dev/null)
  return 1
}

# daemon_log NAME OPTION...: prints the daemon's log. The options are -n LINES and -f.
daemon_log() { tail "${@:2}" "$COXSWAIN_HOME/logs/$1.log"; }
daemon_has_log() { [ -f "$COXSWAIN_HOME/logs/$1.log" ]; }
where_is_log() { printf 'its log is %s/logs/%s.log' "$COXSWAIN_HOME" "$1"; }

# daemon_failure NAME: prints when and why the daemon last crashed, and the end of its log. Prints nothing if it never crashed.
daemon_failure() {
  [ -f "$RUN/$1.failure" ] || return 0
  if command -v c++filt >/dev/null; then c++filt <"$RUN/$1.failure"; else cat "$RUN/$1.failure"; fi
}
