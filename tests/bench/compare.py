#!/usr/bin/env python3
"""Measures the api-server of BUILD_DIR and others in turn, so that changes of the machine's speed affect all of them.

usage: compare.py BUILD_DIR [--quick] [--rounds N] [NAME=PROGRAM...]

A PROGRAM is an api-server of any version of Coxswain, or a kube-apiserver, which needs `etcd` beside it or in the PATH.
All of them run on loopback, with directories in TMPDIR. In each round the clients of BUILD_DIR (api_bench and
delivery_bench) work on one server for some seconds, while the others are stopped (SIGSTOP), and then on the next one.
Prints the median of all rounds. For each other server, it also prints the median ratio of this build's result to that server's
result in the same round. Clients are administrators with a certificate. kube-apiserver runs with RBAC and its default admission
plugins.
"""
import argparse
import contextlib
import os
import pathlib
import resource
import shutil
import signal
import statistics
import subprocess
import time

from processes import Server, free_port, wait_until

KUBECONFIG = """apiVersion: v1
kind: Config
current-context: bench
clusters: [{{name: bench, cluster: {{server: "https://127.0.0.1:{port}", certificate-authority: {pki}/ca.crt}}}}]
users: [{{name: admin, user: {{client-certificate: {pki}/admin-client.crt, client-key: {pki}/admin-client.key}}}}]
contexts: [{{name: bench, context: {{cluster: bench, user: admin}}}}]
"""


class KubeApiserver(Server):
    """A kube-apiserver with an etcd of its own. Both write to the same disk as the other servers, and sync."""
    etcd = None

    def start(self):
        pki = self.data / "pki"
        pki.mkdir(parents=True)
        self.make_certificates(pki)
        beside = pathlib.Path(self.binary).with_name("etcd")
        clients, peers = (f"http://127.0.0.1:{free_port()}" for _ in range(2))
        self.port = free_port()
        with open(self.log, "ab") as log:
            self.etcd = subprocess.Popen(
                [beside if beside.exists() else "etcd", "--data-dir", self.data / "etcd",
                 "--listen-client-urls", clients, "--advertise-client-urls", clients, "--listen-peer-urls", peers,
                 "--initial-advertise-peer-urls", peers, "--initial-cluster", f"default={peers}"],
                stdout=log, stderr=log)
            self.process = subprocess.Popen(
                [self.binary, "--etcd-servers", clients, "--secure-port", str(self.port), "--bind-address", "127.0.0.1",
                 "--advertise-address", "127.0.0.1", "--endpoint-reconciler-type", "none",
                 "--service-cluster-ip-range", "10.96.0.0/16", "--authorization-mode", "Node,RBAC",
                 "--client-ca-file", pki / "ca.crt",
                 "--tls-cert-file", pki / "server.crt", "--tls-private-key-file", pki / "server.key",
                 "--service-account-issuer", "https://bench", "--service-account-key-file", pki / "server.crt",
                 "--service-account-signing-key-file", pki / "server.key"], stdout=log, stderr=log)
        wait_until("kube-apiserver is ready", 60, self.answers, 0.1)
        (self.data / "kubeconfig").mkdir()
        (self.data / "kubeconfig/admin.conf").write_text(KUBECONFIG.format(port=self.port, pki=pki))
        return self

    def answers(self):
        if self.process.poll() is not None:
            raise SystemExit(f"kube-apiserver has ended: {self.log.read_text()[-500:]}")
        with contextlib.suppress(OSError):
            return self.ready() and self.call("GET", "/api/v1/namespaces/kube-public").status == 200
        return False

    @staticmethod
    def make_certificates(pki):
        def openssl(*arguments):
            subprocess.run(["openssl", *arguments], cwd=pki, check=True, capture_output=True)
        key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"]
        openssl("req", "-x509", *key, "-days", "9", "-subj", "/CN=ca", "-keyout", "ca.key", "-out", "ca.crt")
        for name, subject, extension in (("server", "/CN=server", "subjectAltName=IP:127.0.0.1,DNS:localhost"),
                                         ("admin-client", "/O=system:masters/CN=admin", "extendedKeyUsage=clientAuth")):
            (pki / "extensions").write_text(extension)
            openssl("req", *key, "-subj", subject, "-keyout", f"{name}.key", "-out", f"{name}.csr")
            openssl("x509", "-req", "-in", f"{name}.csr", "-CA", "ca.crt", "-CAkey", "ca.key", "-CAcreateserial",
                    "-days", "9", "-extfile", "extensions", "-out", f"{name}.crt")

    def remove(self):
        for process in filter(None, (self.process, self.etcd)):
            process.kill()
            process.wait()
        shutil.rmtree(self.home, ignore_errors=True)


def send(server, number):
    for process in filter(None, (server.process, getattr(server, "etcd", None))):
        process.send_signal(number)


def measure(build, server, quick):
    """Runs the benchmarks against one server. Returns {work: (number, unit)}."""
    send(server, signal.SIGCONT)
    wait_until("the server goes on", 60, server.ready, 0.05)
    common = ["--kubeconfig", server.data / "kubeconfig/admin.conf", "--pid", str(server.process.pid),
              *(["--watchers", "50"] if quick else [])]
    rows = {}
    for client in (["api_bench", "--seconds", "1", "--pods", "100" if quick else "5000"], ["delivery_bench"]):
        done = subprocess.run([build / "bin" / client[0], *common, *client[1:]], stdout=subprocess.PIPE, text=True,
                              check=True, timeout=300)
        for line in done.stdout.splitlines():
            work, measured = (cell.strip() for cell in line.split("|")[1:3])
            number, unit = measured.split()
            rows[work.split(" (")[0]] = (float(number), unit)  # drop the size of a LIST, which differs between servers
    send(server, signal.SIGSTOP)
    return rows


def print_table(results):
    names = list(results)
    ours = results[names[0]]
    print("| work |", " | ".join(names), "|")
    print("|---" * (len(names) + 1) + "|")
    for work, (_, unit) in ours[0].items():
        cells = []
        for name in names:
            numbers = [rows[work][0] for rows in results[name]]
            median = statistics.median(numbers)
            cell = f"{median:,.{0 if median >= 100 else 1}f} {unit}"
            if name != names[0]:
                ratios = [mine[work][0] / number for mine, number in zip(ours, numbers) if number]
                cell += f" ({statistics.median(ratios):.2f}x)"
            cells.append(cell)
        print(f"| {work} |", " | ".join(cells), "|")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=pathlib.Path)
    parser.add_argument("others", nargs="*", metavar="NAME=PROGRAM")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--seconds", type=float, default=3600, help="start no new round after this many seconds")
    parser.add_argument("--quick", action="store_true", help="only check that the benchmark runs")
    options = parser.parse_intermixed_args()
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))  # the servers inherit this limit
    servers = {}
    results = {}
    began = time.monotonic()
    try:
        for name, _, program in [("this build", "", options.build / "bin/api-server"),
                                 *(other.partition("=") for other in options.others)]:
            kind = KubeApiserver if "kube-apiserver" in pathlib.Path(program).name else Server
            servers[name] = kind(os.path.abspath(program))
            servers[name].start()
            send(servers[name], signal.SIGSTOP)
            results[name] = []
        with contextlib.suppress(KeyboardInterrupt):  # Ctrl-C: print what was measured until now
            for number in range(1 if options.quick else options.rounds):
                if time.monotonic() - began > options.seconds:
                    break
                for name in list(servers)[::-1 if number % 2 else 1]:
                    results[name].append(measure(options.build, servers[name], options.quick))
    finally:
        for name, server in servers.items():
            if server.process is not None and server.process.poll():
                print(f"{name} has ended with status {server.process.returncode}:\n{server.log.read_text()[-5000:]}")
            server.remove()
    if all(results.values()):
        print_table(results)


if __name__ == "__main__":
    main()
