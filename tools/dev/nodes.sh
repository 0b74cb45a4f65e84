# Extra nodes on this machine (./dev up --nodes N). Each is one daemon of the supervisor, with namespaces and a Docker of its own
# (run-extra-node), and joins like another machine. A bridge connects them to this machine, which is the first node.

NODES_BRIDGE=coxnodes
NODES_NETWORK=10.243.0 # .1 is this machine, and .N is node-N

# extra_nodes: prints the names of the extra nodes, one per line. Each has a folder of that name.
extra_nodes() {
  local i
  for i in {2..9}; do [ ! -d "$COXSWAIN_HOME/node-$i" ] || say "node-$i"; done
}

# nodes_rules COMMAND...: runs the command with each iptables rule of the bridge. Docker drops all forwarded packets that no rule accepts.
# The nodes may reach everything except the containers in the user's own Docker networks.
# Docker drops nothing if forwarding was on before it started, so the rules also keep out other machines and their forged packets.
nodes_rules() {
  "$@" mangle FORWARD -s $NODES_NETWORK.0/24 ! -i cox+ -j DROP # in `filter`, the kubelet accepts packets for pods first
  # Nodes masquerade the flows that leave the pods' range. After a forged one, a stranger's connection to an extra node would count as a reply.
  "$@" mangle FORWARD -s 10.244.0.0/16 ! -d 10.244.0.0/16 ! -i cox+ -m conntrack --ctstate NEW -j DROP
  # In `filter`, Docker puts the rules of each new network first, and they accept packets for the container of a published port.
  "$@" mangle FORWARD -i $NODES_BRIDGE -o docker0 -m conntrack ! --ctstate DNAT,RELATED,ESTABLISHED -j DROP
  "$@" mangle FORWARD -i $NODES_BRIDGE -o br-+ -m conntrack ! --ctstate DNAT,RELATED,ESTABLISHED -j DROP
  "$@" filter FORWARD -i $NODES_BRIDGE -j ACCEPT
  "$@" filter FORWARD -o $NODES_BRIDGE -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
  "$@" filter FORWARD -o $NODES_BRIDGE -d 10.244.0.0/16 -j ACCEPT # for joined machines; kube-proxy rejects clients outside of the cluster
  "$@" filter FORWARD -o $NODES_BRIDGE -d $NODES_NETWORK.0/24 ! -i cox+ -m conntrack ! --ctstate DNAT,RELATED,ESTABLISHED -j DROP
  "$@" nat POSTROUTING -s $NODES_NETWORK.0/24 ! -o cox+ -j MASQUERADE
}
# A Docker network may have a bridge with any name. Docker drops the packets for all of its bridges in this chain, which new releases lack.
NODES_ISOLATION=(DOCKER-USER -i "$NODES_BRIDGE" ! -o cox+ -m conntrack ! --ctstate 'DNAT,RELATED,ESTABLISHED' -j DOCKER-ISOLATION-STAGE-2)
rule_add() { iptables -w -t "$1" -C "${@:2}" 2>/dev/null || iptables -w -t "$1" -A "${@:2}"; }
rule_delete() { iptables -w -t "$1" -D "${@:2}" 2>/dev/null || true; }

nodes_network_up() {
  local used
  if [ ! -e /sys/class/net/$NODES_BRIDGE ]; then
    used=$(ip -4 route show root $NODES_NETWORK.0/24; ip -4 route show match $NODES_NETWORK.0/24 scope link | sed '/^default/d')
    [ -z "$used" ] || fail "extra nodes need the addresses $NODES_NETWORK.0/24, but this machine uses them: ${used%%$'\n'*}. Run $SELF up --nodes 1"
    # Without a fixed MAC address, the bridge would change its address whenever a node starts or stops.
    ip link add $NODES_BRIDGE address 02:00:0a:f3:00:01 type bridge
  fi
  ip address replace $NODES_NETWORK.1/24 dev $NODES_BRIDGE
  ip link set $NODES_BRIDGE up
  nodes_rules rule_add
  if iptables -w -S DOCKER-ISOLATION-STAGE-2 &>/dev/null && iptables -w -S DOCKER-USER &>/dev/null; then
    iptables -w -C "${NODES_ISOLATION[@]}" 2>/dev/null || iptables -w -I "${NODES_ISOLATION[@]}"
  fi
}

# nodes_network_down: removes the bridge and its rules, unless nodes of another cluster use them.
nodes_network_down() {
  [ -e /sys/class/net/$NODES_BRIDGE ] && ! other_cluster >/dev/null || return 0
  nodes_rules rule_delete
  rule_delete filter "${NODES_ISOLATION[@]}"
  ip link delete $NODES_BRIDGE
}

# nodes_up N: starts node-2 to node-N, and removes the others.
nodes_up() {
  local wanted=$1 name folder words i
  for name in $(extra_nodes); do [ "${name#node-}" -le "$wanted" ] || node_remove "$name"; done
  if [ "$wanted" = 1 ]; then
    nodes_network_down
    return
  fi
  [ "$(node_ip)" != 127.0.0.1 ] || fail "extra nodes need an address of this machine: connect it to a network, or run $SELF up --nodes 1"
  nodes_network_up
  words=$(coxctl node token --ttl 10m --nodes $((wanted - 1)) --server "https://$(node_ip):$COXSWAIN_PORT" -o words)
  for ((i = 2; i <= wanted; i++)); do
    folder=$COXSWAIN_HOME/node-$i
    [ -d "$folder" ] || mkdir -m 700 "$folder"
    say "$words" >"$folder/join"
    ln -sfn "../node-$i/node/logs" "$COXSWAIN_HOME/logs/node-$i" # for ./dev logs node-2/kubelet
    daemon_want "node-$i" "$COXSWAIN_ROOT/tools/dev/run-extra-node" "$folder" $NODES_BRIDGE "$NODES_NETWORK.$i" $NODES_NETWORK.1 "$(node_ip)" \
      "$(node_resolv_conf)" "$BUILD_DIR"/bin/{kubelet,kube-proxy,coxswain-dns}
  done
  for name in $(extra_nodes); do
    stage "$name"
    daemon_await "$name"
    # Joined machines reach the pods of this node through this machine.
    printf 'apiVersion: v1\nkind: Node\nmetadata: {name: %s, annotations: {coxswain.io/gateway: "%s"}}\n' "$name" "$(node_ip)" |
      coxctl apply --server-side --force-conflicts --field-manager dev -f - >/dev/null
    stage_done "ready"
  done
  coxctl -n kube-system delete secret "bootstrap-token-${words%%.*}" >/dev/null
}

extra_node_ready() {
  docker_answers "$COXSWAIN_HOME/$1/docker.sock" && [ -e "$COXSWAIN_HOME/$1/ready" ] && [ "$(node_ready "$1")" = True ]
}

# node_delete_pods NAME: deletes the pods of a node that is gone. Otherwise, they would be replaced only after about a minute.
node_delete_pods() {
  local namespace pod
  while read -r namespace pod _; do
    coxctl delete pod "$pod" -n "$namespace" --force --no-wait >/dev/null 2>&1 || true
  done < <(coxctl get pods -A --no-headers --field-selector "spec.nodeName=$1" 2>/dev/null)
}

# node_remove NAME: stops an extra node, and deletes its Node and its folder. When this is interrupted, it can be repeated.
node_remove() {
  local folder=$COXSWAIN_HOME/$1 point MOUNTS
  [ -z "$(ls -A "$folder/node/kubelet/local-volumes" 2>/dev/null)" ] ||
    fail "$1 has the data of PersistentVolumes (see kubectl get pv), so it was not removed. Delete their claims, then run this again"
  home_mounts || fail "/proc/self/mountinfo cannot be read; $1 was not removed"
  for point in "${MOUNTS[@]}"; do
    [[ $point/ != "$folder"/* ]] || fail "$point is mounted, so $1 was not removed. Unmount it, then run this again"
  done
  daemon_stop "$1" || true
  [ ! -e "$folder/node/node-name" ] || coxctl delete node "$1" --ignore-not-found >/dev/null
  [ ! -e "$folder/node/node-name" ] || node_delete_pods "$1"
  rm -rf --one-file-system -- "$folder" "$COXSWAIN_HOME/logs/$1"
  say "removed $1"
}

# nodes_down: stops all extra nodes at once, because their containers have 10 s to terminate.
nodes_down() {
  local name running=()
  for name in $(extra_nodes); do
    ! daemon_pid "$name" >/dev/null || running+=("$name")
    rm -f "$RUN/wanted/$name"
  done
  for name in $(extra_nodes); do daemon_stop "$name" || true; done
  [ ${#running[@]} = 0 ] || printf 'stopped %s\n' "${running[@]}"
  [ -z "$(extra_nodes)" ] || nodes_network_down
}

# ./dev load IMAGE...
nodes_load() {
  local image name socket
  need_root "$SELF load $*"
  home_check_owner
  [ $# -gt 0 ] || fail "usage: $SELF load IMAGE..."
  [ -n "$(extra_nodes)" ] || say "this cluster has no extra nodes, and its pods use the images of this machine"
  for image in "$@"; do
    [[ $image =~ ^[a-z0-9][A-Za-z0-9._/:@-]*$ ]] && docker_has_image "$image" || fail "the Docker of this machine has no image '$image'"
    for name in $(extra_nodes); do
      socket=$COXSWAIN_HOME/$name/docker.sock
      docker_answers "$socket" || fail "$name does not run: start it with $SELF up"
      docker_api GET "/images/$image/get" | docker -H "unix://$socket" load --quiet | sed "s/^/$name: /"
    done
  done
}
