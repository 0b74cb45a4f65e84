# A control plane with three api-servers, two schedulers and two controller-managers behind one address. Any one of them may fail.
# Nodes are other machines. How to use it: docs/operations.md, "How do I run the control plane in containers?"
#
#   docker-compose -f docker/compose.ha.yaml up -d
#   docker-compose -f docker/compose.ha.yaml exec -T api-server-1 cat kubeconfig/admin.conf > admin.conf
#
# Settings (environment, or docker/.env)
#   COXSWAIN_ADDRESS   the IPv4 address of this machine that clients use (127.0.0.1)
#   COXSWAIN_PORT      the port that clients use (6443)
#   COXSWAIN_IMAGE     the name of the image; it is built when it does not exist (coxswain/coxswain:0.1.0)
#   COXSWAIN_BASE      the image that it is built on (debian:bookworm-slim); see docker/make-base
#   COXSWAIN_BUILDER   the image that compiles the programs (mambaorg/micromamba:debian12-slim)
#   COXSWAIN_NETWORK   the network for the build (default); host, when containers cannot reach Debian's packages
#   COXSWAIN_FRONT_NET the first three numbers of a free IPv4 range, for the balancer and the api-servers (172.16.243)
#   COXSWAIN_MEMBER_N  flags for api-server-N after its member of the store was replaced or restored

x-service: &service
  image: ${COXSWAIN_IMAGE:-coxswain/coxswain:0.1.0}
  pull_policy: never  # the service `credentials` builds the image
  restart: unless-stopped
  stop_grace_period: 20s
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # Containers look up only each other's names. Without this, lookups of a stopped container would go to upstream resolvers.
  dns: 127.0.0.1
  depends_on:
    credentials: {condition: service_completed_successfully}

x-api-server: &api-server
  <<: *service
  environment:
    KUBECONFIG: /var/lib/coxswain/local.conf

services:
  credentials:
    image: ${COXSWAIN_IMAGE:-coxswain/coxswain:0.1.0}
    pull_policy: never
    build:
      context: ..
      dockerfile: docker/Dockerfile
      target: control-plane
      network: ${COXSWAIN_NETWORK:-default}
      args:
        BASE: ${COXSWAIN_BASE:-debian:bookworm-slim}
        BUILDER: ${COXSWAIN_BUILDER:-mambaorg/micromamba:debian12-slim}
    user: root
    hostname: credentials
    network_mode: none
    command: /usr/local/lib/coxswain/share-credentials ${COXSWAIN_ADDRESS:-127.0.0.1}:${COXSWAIN_PORT:-6443}
    volumes:
      - pki:/volumes/pki
      - api-server-1:/volumes/api-server-1
      - api-server-2:/volumes/api-server-2
      - api-server-3:/volumes/api-server-3
      - scheduler:/volumes/scheduler
      - controller-manager:/volumes/controller-manager
      - balancer:/volumes/balancer

  # Renews the certificates of schedulers and controller-managers. Each api-server renews its own.
  renewal:
    <<: *service
    user: root
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER]
    init: true
    hostname: credentials
    network_mode: none
    command: /usr/local/lib/coxswain/share-credentials ${COXSWAIN_ADDRESS:-127.0.0.1}:${COXSWAIN_PORT:-6443} --renew
    volumes:
      - pki:/volumes/pki
      - scheduler:/volumes/scheduler
      - controller-manager:/volumes/controller-manager

  # Each api-server has an address in both networks, so it listens for its peers on all addresses.
  api-server-1:
    <<: *api-server
    hostname: api-server-1
    command: >-
      api-server --member-name api-server-1 --peer-bind-address 0.0.0.0
      --proxy-protocol-from ${COXSWAIN_FRONT_NET:-172.16.243}.2
      --control-plane-endpoint ${COXSWAIN_ADDRESS:-127.0.0.1}:${COXSWAIN_PORT:-6443}
      ${COXSWAIN_MEMBER_1:---member-id 1 --initial-cluster 1=api-server-1:2380,2=api-server-2:2380,3=api-server-3:2380}
    volumes: ["api-server-1:/var/lib/coxswain"]
    networks: {default: {}, front: {aliases: [front-1]}}

  api-server-2:
    <<: *api-server
    hostname: api-server-2
    command: >-
      api-server --member-name api-server-2 --peer-bind-address 0.0.0.0
      --proxy-protocol-from ${COXSWAIN_FRONT_NET:-172.16.243}.2
      --control-plane-endpoint ${COXSWAIN_ADDRESS:-127.0.0.1}:${COXSWAIN_PORT:-6443}
      ${COXSWAIN_MEMBER_2:---member-id 2 --initial-cluster 1=api-server-1:2380,2=api-server-2:2380,3=api-server-3:2380}
    volumes: ["api-server-2:/var/lib/coxswain"]
    networks: {default: {}, front: {aliases: [front-2]}}

  api-server-3:
    <<: *api-server
    hostname: api-server-3
    command: >-
      api-server --member-name api-server-3 --peer-bind-address 0.0.0.0
      --proxy-protocol-from ${COXSWAIN_FRONT_NET:-172.16.243}.2
      --control-plane-endpoint ${COXSWAIN_ADDRESS:-127.0.0.1}:${COXSWAIN_PORT:-6443}
      ${COXSWAIN_MEMBER_3:---member-id 3 --initial-cluster 1=api-server-1:2380,2=api-server-2:2380,3=api-server-3:2380}
    volumes: ["api-server-3:/var/lib/coxswain"]
    networks: {default: {}, front: {aliases: [front-3]}}

  scheduler-1: &scheduler
    <<: *service
    hostname: scheduler-1
    command: >-
      scheduler --kubeconfig /etc/coxswain/scheduler/scheduler.conf
      --api-servers https://api-server-1:6443,https://api-server-2:6443,https://api-server-3:6443
    volumes: ["scheduler:/etc/coxswain/scheduler:ro"]

  scheduler-2:
    <<: *scheduler
    hostname: scheduler-2

  controller-manager-1: &controller-manager
    <<: *service
    hostname: controller-manager-1
    # A volume from an earlier release has no signing key until `credentials` runs again, which `up --no-deps` does not do.
    command: >-
      sh -c 'cd /etc/coxswain/controller-manager;
      test ! -e signing.key || signing="--cluster-signing-cert-file ca.crt --cluster-signing-key-file signing.key";
      exec controller-manager --kubeconfig controller-manager.conf $$signing
      --api-servers https://api-server-1:6443,https://api-server-2:6443,https://api-server-3:6443'
    volumes: ["controller-manager:/etc/coxswain/controller-manager:ro"]

  controller-manager-2:
    <<: *controller-manager
    hostname: controller-manager-2

  balancer:
    <<: *service
    hostname: balancer
    command: haproxy -W -f /etc/coxswain/haproxy.cfg
    ports: ["${COXSWAIN_ADDRESS:-127.0.0.1}:${COXSWAIN_PORT:-6443}:6443"]
    volumes: ["balancer:/etc/coxswain/balancer:ro"]
    networks:
      default: {}
      front: {ipv4_address: "${COXSWAIN_FRONT_NET:-172.16.243}.2"}

networks:
  # The balancer reaches the api-servers through this network. It has a fixed address there, because the api-servers believe only
  # that address when it names the real client. Other containers get their addresses from ip_range.
  front:
    internal: true
    ipam:
      config:
        - subnet: ${COXSWAIN_FRONT_NET:-172.16.243}.0/27
          ip_range: ${COXSWAIN_FRONT_NET:-172.16.243}.16/28

volumes:
  pki: {}
  api-server-1: {}
  api-server-2: {}
  api-server-3: {}
  scheduler: {}
  controller-manager: {}
  balancer: {}
