# Shared by all parts of ./dev: settings, output, small helpers.

# The packages use these scripts, too (tools/package/cluster). Messages name the command that the user has called.
SELF=${SELF:-./dev}
SELF_FILE=${SELF_FILE:-dev} # in COXSWAIN_ROOT

# absolute PATH: prints the path without links, ".." and double slashes, so that paths can be compared. A relative path begins
# in the folder from which ./dev was called.
absolute() { (cd "${COXSWAIN_CALLED_FROM:-.}" && realpath -m -- "$1"); }

# quoted TEXT: prints the text so that it can be pasted into a shell as one word.
quoted() { printf %q "$1"; }

# The settings from the environment. Commands that ./dev suggests repeat them, because sudo does not pass them on.
# When the script calls itself with all settings (`locked`), COXSWAIN_GIVEN has those that came from the user.
GIVEN=
for name in COXSWAIN_HOME COXSWAIN_PORT COXSWAIN_PEER_PORT COXSWAIN_HTTP_PORT COXSWAIN_HTTPS_PORT COXSWAIN_NODE_IP COXSWAIN_DOCKER COXSWAIN_BUILD_DIR; do
  [ -z "${!name:-}" ] || GIVEN+="$name=$(quoted "${!name}") "
done
GIVEN=${COXSWAIN_GIVEN-$GIVEN}

DEFAULT_HOME=/var/lib/coxswain
COXSWAIN_HOME=$(absolute "${COXSWAIN_HOME:-$DEFAULT_HOME}")
# Another user could offer a folder with settings, and remove it before it is checked. `cd` keeps the check and the read in one folder.
SAVED_SETTINGS=$({ cd "$COXSWAIN_HOME" && find . -maxdepth 0 \( -uid 0 -o -uid "$EUID" \) ! -perm -002 -exec cat settings \;; } 2>/dev/null) || true
# setting NAME DEFAULT: prints the environment variable, else the value from the last ./dev up, else the default.
setting() {
  local value=${!1-$(sed -n "s/^$1=//p" <<<"$SAVED_SETTINGS")}
  printf '%s' "${value:-$2}"
}
COXSWAIN_PORT=$(setting COXSWAIN_PORT 6443)
COXSWAIN_PEER_PORT=$(setting COXSWAIN_PEER_PORT 2380)
COXSWAIN_HTTP_PORT=$(setting COXSWAIN_HTTP_PORT 80)
COXSWAIN_HTTPS_PORT=$(setting COXSWAIN_HTTPS_PORT 443)
COXSWAIN_NODE_IP=$(setting COXSWAIN_NODE_IP '')
COXSWAIN_DOCKER=$(setting COXSWAIN_DOCKER '')
[ -z "$COXSWAIN_DOCKER" ] || COXSWAIN_DOCKER=$(absolute "$COXSWAIN_DOCKER")
BUILD_DIR=$(absolute "${COXSWAIN_BUILD_DIR:-$COXSWAIN_ROOT/build}")
# These settings let all clones of the repository share the compiler cache, whatever their paths.
export CCACHE_BASEDIR=$COXSWAIN_ROOT CCACHE_NOHASHDIR=1
STEP=0
STEPS=0

say() { printf '%s\n' "$*"; }
warn() { printf 'warning: %s\n' "$*" >&2; }
fail() {
  printf 'error: %s\n' "$*" >&2
  exit 1
}

# stage TEXT: prints the number and the name of the next stage of a long command.
stage() {
  STEP=$((STEP + 1))
  printf '%-49s ' "[$STEP/$STEPS] $1"
}
stage_done() { printf '%s\n' "${1:-ok}"; }

need_root() {
  [ "$(id -u)" = 0 ] || fail "$1 needs root (containers, nftables). Run: sudo $GIVEN$1"
}

# ask [curl options...] URL: sends a request to this machine, never through a proxy.
ask() { curl -fsS --noproxy '*' --max-time 5 "$@"; }

# wait_for SECONDS COMMAND...: repeats the command until it succeeds. Returns false when the time is over.
wait_for() {
  local began=$SECONDS seconds=$1
  shift
  until "$@" >/dev/null 2>&1; do
    [ $((SECONDS - began)) -lt "$seconds" ] || return 1
    show_waiting "$began"
    sleep 0.1
  done
}

# show_waiting BEGAN: prints a dot for every 5 s since BEGAN, a value of SECONDS, so that a long wait does not look like a hang.
# Call it repeatedly.
show_waiting() {
  local due=$(((SECONDS - $1) / 5))
  [ "${DOTS_OF:-}" = "$1" ] || DOTS_OF=$1 DOTS=0
  [ $due -gt "$DOTS" ] || return 0
  DOTS=$due
  printf '. '
}

# show_progress VERB PATTERN: shows the time so far, and the latest line of standard input that matches PATTERN. On a terminal it rewrites
# one line; elsewhere, for example in a log file, it prints a new line every 10 s.
show_progress() {
  local verb=$1 pattern=$2 part line='' latest='' began=$SECONDS last=$SECONDS status text
  while true; do
    # One step can take a minute. After a time-out, `read` returns the part of the line that has arrived.
    status=0 part=''
    IFS= read -r -t 1 part || status=$?
    [ "$status" = 0 ] || [ "$status" -gt 128 ] || break
    line+=$part
    if [ "$status" = 0 ]; then
      [[ ! $line =~ $pattern ]] || latest=${line#@}
      line=''
    fi
    [ -n "$latest" ] || continue
    printf -v text '  %d:%02d %s%s' $(((SECONDS - began) / 60)) $(((SECONDS - began) % 60)) "$verb" "${latest:0:95}"
    if [ -t 1 ]; then
      printf '\r\033[K%s' "$text"
    elif [ $((SECONDS - last)) -ge 10 ]; then
      last=$SECONDS
      say "$text"
    fi
  done
  [ ! -t 1 ] || printf '\r\033[K'
}
