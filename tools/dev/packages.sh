# Installs missing Debian packages. It never removes or replaces an installed package. PACKAGE_LISTS names further lists of packages.

# is_there COMMAND: true if the command of a line "PACKAGE|COMMAND" is installed, from any source.
is_there() {
  case "$1" in
    # dockerd may come from Docker's own packages (docker-ce). In a container there may be only the socket of the host's Docker.
    dockerd) command -v dockerd >/dev/null || docker_socket >/dev/null ;;
    *) command -v "$1" >/dev/null ;;
  esac
}

packages_missing() {
  local name installed
  installed=" $(dpkg-query -W -f='${Package} ${Status}\n' 2>/dev/null | sed -n 's/ .* ok installed$//p' | paste -sd' ') " || true
  # shellcheck disable=SC2086
  while read -r name _; do
    case "$name" in
      '' | '#'*) continue ;;
      *'|'*)
        is_there "${name#*|}" && continue
        name=${name%|*}
        ;;
    esac
    [[ $installed == *" $name "* ]] || printf '%s\n' "$name"
  done < <(cat tools/dev/packages-build.txt tools/dev/packages.txt ${PACKAGE_LISTS:-})
}

# apt_install PACKAGE...: installs packages. With --no-remove, apt-get fails instead of removing a package that conflicts with them.
apt_install() {
  DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends --no-remove \
    -o DPkg::Lock::Timeout=300 "$@" </dev/null 2>&1
}

# The messages of apt-get for unreachable servers.
NO_NETWORK='Temporary failure resolving|Could not resolve|Could not connect|Cannot initiate the connection|Network is unreachable'

install_or_fail() {  # install_or_fail LOG PACKAGE...
  local log=$1
  shift
  apt_install "$@" | tee "$log" | show_progress '' '^(Get:|Unpacking |Setting up )' && return
  ! grep -Eq "$NO_NETWORK" "$log" ||
    fail "the packages could not be downloaded. Connect this machine to the internet, or to a mirror of Debian, and run this again"
  tail -20 "$log" >&2
  ! grep -q 'remove is disabled' "$log" ||
    fail "these packages were not installed, because that would remove packages that you have. Install them by hand: $*"
  fail "apt-get could not install the packages (see above; full log: $log)"
}

# packages_install [COMMAND...]: installs what is missing. Docker takes long to unpack, on one core. So it is installed last if there is a
# COMMAND, which runs meanwhile. The output and the result of that command are ignored.
packages_install() {
  local missing others log status=0
  mapfile -t missing < <(packages_missing)
  [ ${#missing[@]} -gt 0 ] || return 0
  [ "$(id -u)" = 0 ] ||
    fail "packages are missing; install them with: sudo apt-get install --no-remove ${missing[*]}"
  log=$(mktemp)
  printf 'installing %d Debian packages (this can take some minutes): %s\n' ${#missing[@]} "${missing[*]}"
  # A package source that fails may not be needed for these packages, so this is only a warning.
  apt-get update >"$log" 2>&1 </dev/null || warn "apt-get update failed: $(grep -m1 '^[EW]:' "$log")"
  if [ $# -gt 0 ] && [ ${#missing[@]} -gt 1 ] && [[ " ${missing[*]} " == *" docker.io "* ]]; then
    mapfile -t others < <(printf '%s\n' "${missing[@]}" | grep -vxF docker.io)
    install_or_fail "$log" "${others[@]}"
    "$@" &>/dev/null &
    (install_or_fail "$log" docker.io) || status=$?
    wait $! || true # even after a failure, so that the next attempt does not run beside the command
    [ "$status" = 0 ] || exit "$status"
  else
    install_or_fail "$log" "${missing[@]}"
  fi
  rm -f "$log"
  say "  packages installed"
}
