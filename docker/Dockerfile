# The images of compose.ha.yaml (control-plane) and compose.yaml (node): see docs/operations.md. Needs no BuildKit.
#
#   docker build -f docker/Dockerfile --target control-plane -t coxswain/coxswain:0.1.0 .
#   --build-arg BASE=IMAGE     replaces the base image from Docker Hub; docker/make-base builds one
#   --build-arg BUILDER=IMAGE  replaces the image that compiles: Debian 12 with micromamba, which installs the compiler
#   --build-arg PROGRAMS=bin   nothing is compiled: the context's bin/ has the programs, and any Debian can be the BUILDER
#   --network host             where containers reach no package mirror, but this machine does
ARG BASE=debian:bookworm-slim
ARG BUILDER=mambaorg/micromamba:debian12-slim

FROM $BUILDER AS build
USER root
ARG PROGRAMS=compile
COPY docker/install-packages tools/dev/install-compiler tools/dev/packages-build.txt /tmp/setup/
RUN [ "$PROGRAMS" != compile ] || { /tmp/setup/install-packages /tmp/setup/packages-build.txt && /tmp/setup/install-compiler; }
COPY . /src
# GNU strip would damage the api-server (decision 0042), and the linker has already left out its debug information.
RUN if [ "$PROGRAMS" = compile ]; then \
      cmake -S /src -B /build -G Ninja -DCMAKE_BUILD_TYPE=Release -DCOXSWAIN_TESTS=OFF && \
      ninja -C /build api-server scheduler controller-manager kubelet kube-proxy coxswain-dns cloud-controller-manager coxswain-ingress \
        coxctl coxswain-supervisor && \
      find /build/bin -type f ! -name api-server -exec strip {} +; \
    else mkdir /build && cp -r "/src/$PROGRAMS" /build/bin; fi

FROM $BASE AS control-plane
COPY docker/install-packages tools/dev/packages-runtime.txt /tmp/setup/
RUN /tmp/setup/install-packages /tmp/setup/packages-runtime.txt && rm -r /tmp/setup && \
    useradd --system --uid 10001 --home-dir /var/lib/coxswain --shell /usr/sbin/nologin coxswain && \
    install -d -m 700 -o coxswain -g coxswain /var/lib/coxswain
COPY docker/check-programs docker/share-credentials /usr/local/lib/coxswain/
COPY docker/haproxy.cfg /etc/coxswain/
COPY --from=build /build/bin/ /usr/local/bin/
RUN cd /usr/local/bin && /usr/local/lib/coxswain/check-programs *
USER coxswain
WORKDIR /var/lib/coxswain

# The node image has its own Docker for the pods, and the tools to build the image of the examples.
FROM control-plane AS node
USER root
COPY docker/install-packages tools/dev/packages-node.txt /tmp/setup/
RUN /tmp/setup/install-packages /tmp/setup/packages-node.txt && rm -r /tmp/setup && \
    for user in 10002:scheduler 10003:controller-manager 10004:cloud-controller-manager 10005:coxswain-ingress; do \
      useradd --uid "${user%:*}" --home-dir /nonexistent --shell /usr/sbin/nologin "${user#*:}" || exit; \
    done
COPY docker/kubeconfig /usr/local/bin/
COPY docker/run-control-plane docker/run-node /usr/local/lib/coxswain/docker/
COPY tools/dev/example.sh /usr/local/lib/coxswain/tools/dev/
COPY examples/guestbook/image /usr/local/lib/coxswain/examples/guestbook/image
