# A whole cluster for trying things: a control plane and two nodes, each a container. They are privileged, so a user who may create
# pods there is root on this machine. How to use it: docs/operations.md, "How do I run a whole cluster in containers?"
#
#   cd docker && docker-compose up -d
#   (umask 077; docker-compose exec -T control-plane kubeconfig > ../admin.conf)
#
# Settings (environment, or docker/.env)
#   COXSWAIN_PORT        the port of the API at 127.0.0.1 (6443)
#   COXSWAIN_HTTP_PORT   the port of Ingresses at 127.0.0.1 (80)
#   COXSWAIN_HTTPS_PORT  the same for TLS (443)
#   COXSWAIN_NODE_IMAGE  the name of the image; it is built when it does not exist (coxswain/node:0.1.0)
#   COXSWAIN_BASE        the image that it is built on (debian:bookworm-slim); see docker/make-base
#   COXSWAIN_BUILDER     the image that compiles the programs (mambaorg/micromamba:debian12-slim)
#   COXSWAIN_NETWORK     the network for the build (default); host, when containers cannot reach Debian's packages

x-machine: &machine
  image: ${COXSWAIN_NODE_IMAGE:-coxswain/node:0.1.0}
  pull_policy: never  # the service `control-plane` builds the image
  privileged: true  # the container runs its own Docker
  init: true
  restart: unless-stopped
  stop_grace_period: 30s
  tmpfs: ["/run:exec"]
  healthcheck:
    test: [CMD, test, -e, /var/lib/coxswain-node/ready]
    interval: 5s
    start_period: 2m

# Services and NetworkPolicies need the kernel module br_netfilter, which Docker 27.3 and later do not load. So the nodes load it.
# As with an earlier Docker, iptables then filters all bridges of this machine. If virtual machines lose their network, run this after each boot,
# once the nodes have started:
#   sysctl net.bridge.bridge-nf-call-iptables=0
x-modules: &modules /lib/modules:/lib/modules:ro

x-node: &node
  <<: *machine
  command: /usr/local/lib/coxswain/docker/run-node /var/lib/coxswain-node /join/token
  depends_on: [control-plane]

services:
  control-plane:
    <<: *machine
    build:
      context: ..
      dockerfile: docker/Dockerfile
      target: node
      network: ${COXSWAIN_NETWORK:-default}
      args:
        BASE: ${COXSWAIN_BASE:-debian:bookworm-slim}
        BUILDER: ${COXSWAIN_BUILDER:-mambaorg/micromamba:debian12-slim}
    hostname: control-plane
    command: /usr/local/lib/coxswain/docker/run-control-plane ${COXSWAIN_PORT:-6443} /join/token
    environment:
      KUBECONFIG: /var/lib/coxswain/kubeconfig/admin.conf
    ports:
      - "127.0.0.1:${COXSWAIN_PORT:-6443}:${COXSWAIN_PORT:-6443}"
      - "127.0.0.1:${COXSWAIN_HTTP_PORT:-80}:80"
      - "127.0.0.1:${COXSWAIN_HTTPS_PORT:-443}:443"
    volumes: ["control-plane:/var/lib/coxswain", "control-plane-node:/var/lib/coxswain-node", "join:/join", *modules]

  # To add a node, copy one of these blocks, and add its volume below.
  node-1:
    <<: *node
    hostname: node-1
    volumes: ["node-1:/var/lib/coxswain-node", "join:/join:ro", *modules]

  node-2:
    <<: *node
    hostname: node-2
    volumes: ["node-2:/var/lib/coxswain-node", "join:/join:ro", *modules]

volumes:
  control-plane: {}
  control-plane-node: {}
  join: {}
  node-1: {}
  node-2: {}
