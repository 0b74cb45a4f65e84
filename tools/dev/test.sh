# Tests, sanitizer builds, fuzzing and benchmarks.

# tests_run DIR [CTEST ARGS]: runs tests, several at a time. With REPEAT_FAILED=yes, as in CI, the tests that failed run once
# more, one at a time, because a busy machine can be too slow for tests that wait. Failures from a sanitizer, the simulation, the random
# decisions of RBAC or chaos tests are not retried, because such a bug may not show up twice.
tests_run() {
  local dir=$1 results=$1/Testing/Temporary failed first
  shift
  rm -f "$results/LastTestsFailed.log"
  ctest --test-dir "$dir" --parallel "$(nproc)" --output-on-failure --no-tests=error "$@" && return 0
  [ "${REPEAT_FAILED:-}" = yes ] && [ -s "$results/LastTestsFailed.log" ] || return 8
  failed=$(sed 's/^[0-9]*://' "$results/LastTestsFailed.log")
  ! grep -Eq '^(simulation|chaos)' <<<"$failed" || return 8
  ! grep -Eq 'Sanitizer: |runtime error: |role_bindings_test.cc:[0-9]+: FAILED' "$results/LastTest.log" || return 8
  first=$(tests_first_failures "$results")
  say "These tests run once more, one at a time: ${failed//$'\n'/ }"
  # --rerun-failed would select the tests by their numbers, which differ when -E has left out tests.
  ctest --test-dir "$dir" -R "^(${failed//$'\n'/|})\$" --no-tests=error --output-on-failure || {
    printf '%s\n' "The first failures of the first run:" "$first" "The first failures of the second run:" "$(tests_first_failures "$results")"
    return 8
  }
  printf '%s\n' "$first"
  warn "these tests failed in a parallel run, and passed alone: ${failed//$'\n'/ }. They have a race, or are too slow for a busy machine"
}

# A CI service may show only the end of a long output, but the first failure is often the cause of the others.
tests_first_failures() {
  { grep -aE -m 6 '^ *FAIL |: FAILED:' "$1/LastTest.log" || true; } | cut -c1-300
}

test_all() {
  if [ "${1:-}" = --no-build ]; then shift; else build_all; fi
  tests_run "$BUILD_DIR" "$@"
}

# Unit tests of everything that has threads or parses input, in a build of their own.
test_sanitized() {
  local kind=${1:-} dir
  case "$kind" in
    address | thread) ;;
    *) fail "usage: ./dev sanitize address|thread [--list | --build [TEST...] | [--no-build] CTEST ARGS]" ;;
  esac
  shift
  dir=$COXSWAIN_ROOT/build-sanitize-$kind
  mkdir -p "$dir"
  if [ "${1:-}" = --no-build ]; then
    shift
  else
    [ -f "$dir/build.ninja" ] || build_configure "$dir" -DCMAKE_BUILD_TYPE=Debug -DCOXSWAIN_SANITIZE="$kind"
    case "${1:-}" in
      --list) ninja -C "$dir" -t query coxswain_unit_tests | sed -n 's,^ *|* *tests/\([a-z0-9_]*\)$,\1,p' && return ;;
      --build) if [ $# -gt 1 ]; then build_run "$dir" "${@:2}"; else build_run "$dir" coxswain_unit_tests; fi && return ;;
    esac
    build_run "$dir" coxswain_unit_tests
  fi
  TSAN_OPTIONS="halt_on_error=1 second_deadlock_stack=1 suppressions='$COXSWAIN_ROOT/tools/dev/tsan-suppressions.txt'" \
  ASAN_OPTIONS="detect_stack_use_after_return=1" \
    tests_run "$dir" -L unit --timeout 600 "$@"
}

# Runs real processes under injected faults. A skip counts as a failure here, because the user asked for these tests.
test_chaos() {
  build_all api-server api-server-older
  python3 tests/chaos/run.py --api-server "$BUILD_DIR/bin/api-server" --older "$BUILD_DIR/tests/api-server-older" "$@"
}

# End-to-end flows: all of them, or those named, on one control plane.
test_e2e() {
  # shellcheck disable=SC2086
  build_all $PROGRAMS
  local code=0
  python3 tests/e2e/run.py "$BUILD_DIR" "$@" || code=$?
  [ "$code" != 77 ] || fail "nothing was run: see above"
  return "$code"
}

test_fuzz() {  # test_fuzz SECONDS [TARGET...]
  local seconds=${1:-} dir=$COXSWAIN_ROOT/build-fuzz names=("${@:2}") name
  [[ "$seconds" =~ ^[1-9][0-9]*$ ]] || fail "usage: ./dev fuzz SECONDS [TARGET...]"
  command -v clang++-22 >/dev/null || fail "fuzzing needs clang 22: apt-get install clang-22 libclang-rt-22-dev"
  mkdir -p "$dir"
  # By default, clang would use the libstdc++ of Debian's GCC.
  build_configure "$dir" -DCMAKE_CXX_COMPILER=clang++-22 -DCMAKE_C_COMPILER=clang-22 -DCOXSWAIN_FUZZ=ON \
    "-DCMAKE_CXX_FLAGS=--gcc-install-dir=$(dirname "$("${CXX:-g++}" -print-libgcc-file-name)")" \
    -DCOXSWAIN_WERROR=OFF -DCMAKE_BUILD_TYPE=Release -DCMAKE_DISABLE_PRECOMPILE_HEADERS=ON -DCOXSWAIN_UNITS=ON
  build_run "$dir" "${names[@]:-coxswain_fuzz_targets}"
  [ ${#names[@]} -gt 0 ] || names=("$dir"/tests/*_fuzz)
  for name in "${names[@]##*/}"; do
    say "fuzzing $name for $seconds s"
    # Small inputs find branches quickly. Large ones then show slow code (tests/fuzz/grow.h).
    COXSWAIN_FUZZ_SMALL=1 run_fuzzer "$dir" "$name" -max_total_time=$((seconds - seconds / 4)) -max_len=8192
    run_fuzzer "$dir" "$name" -max_total_time=$((seconds / 4 + 1)) -max_len=131072
  done
}

run_fuzzer() {  # run_fuzzer DIR TARGET OPTION...
  local dir=$1 name=$2
  mkdir -p "$dir/corpus/$name"
  # In large targets, libFuzzer spends most of its time on entropy and on looking for leaks. Leaks are still reported at the end.
  UBSAN_OPTIONS=halt_on_error=1 "$dir/tests/$name" "${@:3}" -entropic=0 -detect_leaks=0 -timeout=10 -artifact_prefix="$dir/$name-" \
    "$dir/corpus/$name" "tests/fuzz/corpus/$name" &>"$dir/$name.log" || fail "$name has found a failing input: see $dir/$name.log"
  tail -n 1 "$dir/$name.log"
}

test_bench() {
  [ "${1:-}" != --build ] || { bench_build; return; }
  case "${1:-}" in
    --store) build_all store_bench ;;
    *) build_all ;;
  esac
  case "${1:-}" in
    --group) bench_group "${@:2}" ;;
    --compare) python3 tests/bench/compare.py "$BUILD_DIR" "${@:2}" ;;
    --goals) python3 tests/bench/api_goals.py "$BUILD_DIR" "${@:2}" ;;
    --security) python3 tests/bench/security_goals.py "$BUILD_DIR" "${@:2}" ;;
    --snapshot) python3 tests/bench/big_snapshot.py "$BUILD_DIR" "${@:2}" ;;
    *) tests/bench/run "$BUILD_DIR" "$@" ;;
  esac
}

# Benchmarks of real processes: three api-servers that lose their leader, and one api-server with many watchers.
bench_group() {
  echo "| work | measured | etcd | ratio | goal | |"
  echo "|---|---|---|---|---|---|"
  python3 tests/bench/failover.py "$BUILD_DIR" "$@"
  python3 tests/bench/stuck_watchers.py "$BUILD_DIR" "$@"
}

# A full build from nothing, all programs and tests, without the compiler cache.
bench_build() {
  local dir began=$SECONDS took
  dir=$(mktemp -d)
  CCACHE_DISABLE=1 build_configure "$dir/build"
  CCACHE_DISABLE=1 build_run "$dir/build"
  took=$((SECONDS - began))
  rm -rf "$dir"
  printf '| full build from nothing, %s cores | %d min %d s | - | - | 15 min | %s |\n' "$(nproc)" $((took / 60)) \
    $((took % 60)) "$([ $took -le 900 ] && echo reached || echo missed)"
}
