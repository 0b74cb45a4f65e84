# Orders the tests that do not all fit into one run of CI, so that the next run begins with the tests that this run has skipped.
# The record is only a cache: without it, the commit decides where each list begins.
ROTATION_DIR=${XDG_CACHE_HOME:-${HOME:-/root}/.cache}/coxswain-ci

# rotation_order LIST NAME...: prints the names that have never passed, and then the others, least recently passed first.
rotation_order() {
  local record=$ROTATION_DIR/$1 first name last
  shift
  first=$((16#$(git rev-parse --short=6 HEAD 2>/dev/null || echo 0) / $# % $#))
  for name in "${@:first+1}" "${@:1:first}"; do
    last=$(grep -snFx -- "$name" "$record" | tail -n 1 | cut -d: -f1) || true
    echo "${last:-0} $name"
  done | sort -s -n -k1,1 | cut -d' ' -f2
}

# rotation_changes: prints the files that have changed since CI last passed, or in the last commit if that is not known.
rotation_changes() {
  git diff --name-only "$(tail -n 1 "$ROTATION_DIR/commit" 2>/dev/null)" HEAD -- 2>/dev/null ||
    git diff --name-only HEAD~ HEAD -- 2>/dev/null || true
}

# changed_first CHANGES PATHS_OF: reads an order of tests, and moves forward those that concern one of the files in CHANGES.
# The function PATHS_OF prints a pattern for the paths that a test concerns. The first test keeps its place, so that the rotation
# reaches every test, even when the same files change all the time.
changed_first() {
  local name rank=0
  while read -r name; do
    if [ "$rank" = 0 ] || grep -qE "^($("$2" "$name"))" <<<"$1"; then echo "0 $name"; else echo "1 $name"; fi
    rank=1
  done | sort -s -n -k1,1 | cut -d' ' -f2
}

# rotation_passed LIST NAME...: moves these names to the end of the order.
rotation_passed() {
  { mkdir -p "$ROTATION_DIR" && printf '%s\n' "${@:2}" >>"$ROTATION_DIR/$1"; } || true
}
