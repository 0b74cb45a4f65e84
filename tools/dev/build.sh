# Configures and builds. Even with sudo, the built files belong to the owner of the source tree, who can then run ./dev build.

# builder: prints the owner of the source tree when root builds for another user. Returns false otherwise.
builder() {
  local owner
  [ "$(id -u)" = 0 ] && [[ $BUILD_DIR == "$COXSWAIN_ROOT"/* ]] || return 1
  owner=$(stat -c %U "$COXSWAIN_ROOT")
  [ "$owner" != root ] && getent passwd "$owner" >/dev/null && printf '%s' "$owner"
}

# as_builder COMMAND...: runs the command as the owner of the source tree.
as_builder() {
  local user
  if user=$(builder); then as "$user" "$@"; else "$@"; fi
}

# need_compiler: fails unless GCC 16 and CMake 4.4 are installed, or the build folder already knows them.
need_compiler() {
  local tool least version
  ! grep -qs '^CMAKE_CACHE_MAJOR_VERSION:INTERNAL=[4-9]$' "$BUILD_DIR/CMakeCache.txt" || return 0
  for tool in "${CC:-gcc} 16" "${CXX:-g++} 16" "cmake 4.4"; do
    least=${tool##* } tool=${tool% *}
    version=$($tool --version 2>/dev/null | grep -Eom1 '[0-9]+\.[0-9]+\.[0-9]+' | tail -1) || true
    printf '%s\n' "$least" "$version" | sort -CV ||
      fail "Coxswain needs GCC 16 and CMake 4.4, but $tool is ${version:-missing}. Install them, for example with tools/dev/install-compiler." \
        "If GCC 16 has other names here, run: sudo CC=gcc-16 CXX=g++-16 ./dev ... To run a cluster without a compiler, use docker/compose.yaml"
  done
}

build_configure() {  # build_configure DIR [cmake options...]
  local dir=$1
  shift
  # A folder that CMake 3 has configured also remembers the compiler of that time.
  if grep -qs '^CMAKE_CACHE_MAJOR_VERSION:INTERNAL=3$' "$dir/CMakeCache.txt"; then set -- --fresh "$@"; fi
  if [ ! -f "$dir/build.ninja" ] || [ $# -gt 0 ]; then
    say "  configuring" >&2
    as_builder cmake -S "$COXSWAIN_ROOT" -B "$dir" -G Ninja "$@" >"$dir.configure.log" 2>&1 || {
      tail -20 "$dir.configure.log" >&2
      fail "cmake could not configure $dir"
    }
  fi
  rm -f "$dir.configure.log"
}

build_run() {  # build_run DIR [targets...]
  local dir=$1 log status jobs=()
  shift
  # Ninja would run three compilers on two cores. Two compilers that share a core take about 5 % more CPU time.
  [ "$(nproc)" != 2 ] || jobs=(-j2)
  log=$(mktemp)
  set +e
  # Only the status lines of ninja are shown. The log keeps everything, in case the build fails.
  NINJA_STATUS='@%f/%t ' as_builder ninja -C "$dir" "${jobs[@]}" "$@" 2>&1 | tee "$log" | show_progress 'compiling ' '^@'
  status=${PIPESTATUS[0]}
  set -e
  if [ "$status" != 0 ]; then
    grep -v '^@' "$log" | tail -60 >&2
    rm -f "$log"
    fail "the build failed (see above); 'ninja -C $dir' shows the whole output"
  fi
  rm -f "$log"
}

build_all() {
  local owner
  mkdir -p "$BUILD_DIR"
  if owner=$(builder) && [ "$(stat -c %U "$BUILD_DIR")" != "$owner" ]; then chown -R -- "$owner:" "$BUILD_DIR"; fi
  build_configure "$BUILD_DIR"
  build_run "$BUILD_DIR" "$@"
}

# ./dev package [debs | images]
package_all() {
  local folder=$BUILD_DIR/packages
  [[ $* =~ ^(debs|images|)$ ]] || fail "usage: ./dev package [debs | images]"
  # shellcheck disable=SC2086
  build_all $PROGRAMS
  as_builder mkdir -p "$folder"
  [ "$*" = images ] || as_builder tools/package/make-debs "$BUILD_DIR/bin" "$folder"
  [ "$*" = debs ] || tools/package/make-images "$BUILD_DIR/bin" "$folder"
}
