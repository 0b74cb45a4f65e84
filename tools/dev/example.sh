# The guestbook example: builds its image, applies its objects, and checks that it answers.

GUESTBOOK_IMAGE=coxswain/guestbook:3

# busybox_rootfs DIR: creates a root file system that contains only this machine's busybox, with its libraries if it needs any.
busybox_rootfs() {
  mkdir -p "$1"/{bin,etc,tmp,data,dev,proc,sys,root}
  local applet library
  cp "$(command -v busybox)" "$1/bin/busybox"
  for library in $(ldd "$1/bin/busybox" 2>/dev/null | grep -o '\s/[^ ]*'); do install -D "$library" "$1$library"; done
  for applet in $("$1/bin/busybox" --list); do
    [ "$applet" = busybox ] || ln -sf busybox "$1/bin/$applet"
  done
  printf 'root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/:/bin/false\n' >"$1/etc/passwd"
  printf 'root:x:0:\nnogroup:x:65534:\n' >"$1/etc/group"
  chmod 1777 "$1/tmp"
}

example_image() {
  docker_has_image "$GUESTBOOK_IMAGE" && return 0
  local rootfs
  rootfs=$(mktemp -d)
  busybox_rootfs "$rootfs"
  cp -a examples/guestbook/image/app "$rootfs/"
  docker_import_image "$GUESTBOOK_IMAGE" '["/app/frontend"]' "$rootfs"
  rm -rf "$rootfs"
}

# example_manifest: prints the objects of the example. The guestbook's entries are kept in the data directory of this cluster.
example_manifest() {
  local text
  text=$(<examples/guestbook/guestbook.yaml)
  say "${text//"$DEFAULT_HOME"/"$COXSWAIN_HOME"}"
}

# example_field KIND JSONPATH: prints a field of the Deployment or the Service `frontend`, and nothing if the user has removed it.
example_field() { coxctl -n guestbook get "$1" frontend --ignore-not-found -o "jsonpath=$2"; }

example_url() {
  local port
  port=$(example_field service '{.spec.ports[0].nodePort}')
  [ -z "$port" ] || printf 'http://%s:%s/cgi-bin/guestbook' "$(node_ip)" "$port"
}
example_answers() { [[ $(ask "$1") == *'served by'* ]]; }

# example_up: applies the example once for each cluster. Later runs keep the user's changes to it. A problem with the example is only
# a warning. Sets EXAMPLE_URL if the example answers, and EXAMPLE_PROBLEM after a warning.
example_up() {
  local output applied=$COXSWAIN_HOME/example-applied seconds=60 replicas url
  EXAMPLE_URL='' EXAMPLE_PROBLEM=''
  example_image
  [ -d "$COXSWAIN_HOME/example-guestbook" ] || mkdir -m 700 "$COXSWAIN_HOME/example-guestbook"
  if [ -e "$applied" ]; then
    seconds=20 # the pods may have been started just now
  elif output=$(coxctl apply -f - <<<"$(example_manifest)" 2>&1); then
    touch "$applied"
  else
    stage_done "not applied"
    EXAMPLE_PROBLEM="the example could not be applied"
    warn "examples/guestbook/guestbook.yaml could not be applied: $output"
    return
  fi
  replicas=$(example_field deployment '{.spec.replicas}')
  url=$(example_url)
  if [ -z "$replicas" ] || [ -z "$url" ]; then
    stage_done "you have removed it"
  elif [ "$replicas" = 0 ]; then
    stage_done "you have scaled it to 0"
  elif wait_for "$seconds" example_answers "$url"; then
    EXAMPLE_URL=$url
    stage_done "answers at $url"
  else
    stage_done "no answer"
    EXAMPLE_PROBLEM="the example does not answer at $url"
    warn "$EXAMPLE_PROBLEM; see: coxctl doctor"
  fi
}

# example_commands KUBECTL: prints commands to try, one per line, that work with the remaining parts of the example.
example_commands() {
  local kubectl="$1 -n guestbook" file path
  if [ -n "$EXAMPLE_URL" ]; then
    say "curl -d entry=hello $EXAMPLE_URL"
    say "curl $EXAMPLE_URL"
    say "$kubectl logs -l app=frontend --tail=5"
    say "$kubectl delete pod -l app=frontend"
  fi
  if [ -n "$(example_field deployment '{.metadata.name}')" ]; then
    say "$kubectl scale deployment/frontend --replicas=5"
  else
    file=$(quoted "$COXSWAIN_ROOT/examples/guestbook/guestbook.yaml")
    if [ "$COXSWAIN_HOME" = "$DEFAULT_HOME" ]; then
      say "$1 apply -f $file    # installs the example again"
    else
      # The command puts the folder for the guestbook's entries into the data directory of this cluster.
      # shellcheck disable=SC2001
      path=$(sed 's/[&|\\]/\\&/g' <<<"$COXSWAIN_HOME")
      say "sed $(quoted "s|$DEFAULT_HOME|$path|") $file | $1 apply -f -    # installs the example again"
    fi
  fi
}
