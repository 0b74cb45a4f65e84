# Several api-servers on this machine. Each has a port of its own. One of them also has the port for all clients, and another one
# takes that port over when it stops. The first api-server keeps the data of a cluster that had only one; the others join it.

# api_servers: prints the names of all api-servers, one per line. Each but the first has a directory of its own.
api_servers() {
  local i
  say api-server
  for i in {2..9}; do [ ! -d "$COXSWAIN_HOME/api-server-$i" ] || say "api-server-$i"; done
}
api_server_count() { api_servers | wc -l; }

in_group() { [ "$(api_server_count)" -gt 1 ] || [ -f "$COXSWAIN_HOME/store/MEMBER" ]; }

api_server_number() { case "$1" in api-server) printf 1 ;; *) printf '%s' "${1##*-}" ;; esac; }
api_server_dir() { [ "$1" = api-server ] && printf '%s' "$COXSWAIN_HOME" || printf '%s/%s' "$COXSWAIN_HOME" "$1"; }
api_server_port() {
  if in_group; then printf '%s' $((COXSWAIN_PORT + $(api_server_number "$1"))); else printf '%s' "$COXSWAIN_PORT"; fi
}
peer_address() { printf '127.0.0.1:%s' $((COXSWAIN_PEER_PORT + $(api_server_number "$1") - 1)); }

api_server_arguments() { # api_server_arguments NAME: prints one argument per line
  printf '%s\n' --data-dir "$(api_server_dir "$1")" --secure-port "$(api_server_port "$1")" --advertise-address "$(node_ip)"
  # Kubeconfigs use a loopback address, so that they work in any network.
  printf '%s\n' --control-plane-endpoint "127.0.0.1:$COXSWAIN_PORT"
  in_group || return 0
  printf '%s\n' --shared-port "$COXSWAIN_PORT" --peer-bind-address 127.0.0.1 --member-name "$1"
  if [ "$1" = api-server ]; then
    printf '%s\n' --member-id 1 --initial-cluster "1=$(peer_address api-server)"
  else
    cat "$(api_server_dir "$1")/member"
  fi
}

# group_prepare N: creates the directories for N api-servers. Existing ones stay.
group_prepare() {
  local wanted=$1 i
  [[ $wanted =~ ^[1-9]$ ]] || fail "--api-servers must be a number from 1 to 9, not '$wanted'"
  for ((i = 2; $(api_server_count) < wanted; i++)); do mkdir -p "$COXSWAIN_HOME/api-server-$i"; done
}

is_member() { [ -f "$(api_server_dir "$1")/store/MEMBER" ]; }

member_id() { coxctl store member list 2>/dev/null | awk -v name="$1" '$2 == name && $3 !~ /^remov/ { print $1 }'; }

# group_allow_first_start: lets the first api-server of a new group bootstrap a cluster, unless another api-server has data.
group_allow_first_start() {
  local arguments
  in_group && [ ! -e "$COXSWAIN_HOME/store/FORMAT" ] || return 0
  ! compgen -G "$COXSWAIN_HOME/api-server-[2-9]/store" >/dev/null || return 0
  mapfile -t arguments < <(api_server_arguments api-server)
  "$BUILD_DIR/bin/api-server" issue-cluster "${arguments[@]}" >/dev/null
}

# group_join NAME: adds an api-server to the group before its first start, and saves its flags.
group_join() {
  local name=$1 dir id list cluster
  dir=$(api_server_dir "$name")
  if [ -f "$dir/member" ]; then
    group_check_not_removed "$name"
    return
  fi
  mkdir -p "$dir/pki"
  chmod 700 "$dir" "$dir/pki"
  cp "$COXSWAIN_HOME/pki/ca.crt" "$COXSWAIN_HOME/pki/ca.key" "$dir/pki/"
  [ ! -f "$COXSWAIN_HOME/pki/secrets.key" ] || cp "$COXSWAIN_HOME/pki/secrets.key" "$dir/pki/"
  id=$(member_id "$name")
  [ -n "$id" ] || coxctl store member add "$name" --peer-address "$(peer_address "$name")" >/dev/null
  id=$(member_id "$name")
  list=$(coxctl store member list | awk '$3 !~ /^remov/ && NR > 1 { print $1 "=" $4 }' | paste -sd,)
  cluster=$(coxctl store status -o yaml | sed -n 's/^clusterId: //p')
  printf '%s\n' --member-id "$id" --initial-cluster "$list" --initial-cluster-state existing --cluster-id "$cluster" \
    >"$dir/member.new"
  mv "$dir/member.new" "$dir/member"
}

# group_check_not_removed NAME: exits with an error when the user has removed this member with coxctl. Its daemon is stopped, because it
# would recreate its folder.
group_check_not_removed() {
  local role
  role=$(coxctl store member list 2>/dev/null | awk -v name="$1" '$2 == name { role = $3 } END { print role }') || true
  [ "$role" = removed ] || return 0
  daemon_stop "$1" || true
  fail "$1 was removed from the group for good: delete $(api_server_dir "$1"), then run $SELF up again"
}

# group_remove NAME: removes an api-server from the group, stops it, and deletes its folder. The other members have its data. When this
# is interrupted, it can be repeated.
group_remove() {
  local dir point MOUNTS
  dir=$(api_server_dir "$1")
  home_mounts || fail "/proc/self/mountinfo cannot be read; $1 was not removed"
  for point in "${MOUNTS[@]}"; do
    [[ $point/ != "$dir"/* ]] || fail "$point is mounted, so $1 was not removed. Run $SELF down, unmount it, then run this again"
  done
  wait_for 60 group_leave "$1" || fail "$1 could not be removed from the group: see coxctl store status, then run this again"
  daemon_stop "$1" || true
  rm -rf --one-file-system -- "$dir"
}

# group_leave NAME: removes a member. Returns false until the group has confirmed the removal. The removal is repeated regardless
# of the member list, because the list of one api-server may be ahead of the others.
group_leave() {
  local id
  id=$(coxctl store member list 2>/dev/null | awk -v name="$1" '$2 == name { id = $1 } END { print id }') || return 1
  [ -z "$id" ] || coxctl store member remove "$id"
}

# group_promote NAME: promotes a learner to a voter. Fails until the member has copied all data.
group_promote() {
  local id
  id=$(member_id "$1")
  coxctl store member promote "$id"
}
