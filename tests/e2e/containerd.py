#!/usr/bin/env python3
"""A containerd for tests, which flows can query directly, bypassing the kubelet. docker_engine.py has the same for Docker.

usage: containerd.py COMMAND ARGS...
    Runs a command on a machine of its own (see in-own-machine) beside a containerd, whose folder is in
    COXSWAIN_TEST_CONTAINERD. Prints SKIPPED and exits 77 where that is not possible.
"""
import hashlib
import io
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tarfile
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent))
from checks import wait_until  # noqa: E402

CNI_PLUGINS = "/usr/lib/cni"
CONFIG = """version = 2
root = "{home}/containerd"
[grpc]
address = "{home}/containerd.sock"
[plugins."io.containerd.internal.v1.opt"]
path = "{home}/containerd/opt"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "coxswain.invalid/pause:1"
restrict_oom_score_adj = {restricted}
enable_tls_streaming = {tls}
cni = {{bin_dir = "{plugins}", conf_dir = "{home}/cni"}}
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.other]
runtime_type = "io.containerd.runc.v2"
options = {{BinaryName = "{runc}"}}
"""


def output_of(*command):
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout.strip()


def may_lower_oom_score():
    return subprocess.run(["sh", "-c", "echo -997 > /proc/self/oom_score_adj"], capture_output=True).returncode == 0


class Containerd:
    name = "containerd"
    hides_processes = streams_with_tls = False

    def __init__(self, home):
        self.home, self.socket = home, home / "containerd.sock"
        self.kubelet_flags = ["--container-runtime-endpoint", f"unix://{self.socket}", "--cni-conf-dir", home / "cni"]

    @staticmethod
    def missing():
        for program, package in (("containerd", "containerd"), ("iptables", "iptables"),
                                 (f"{CNI_PLUGINS}/bridge", "containernetworking-plugins")):
            if shutil.which(program) is None:
                return f"{program} is not installed: apt-get install {package}"
        return None

    def command(self):
        if not os.path.ismount("/var/lib/cni"):  # containerd caches the results of CNI plugins there
            os.makedirs("/var/lib/cni", exist_ok=True)
            subprocess.run(["mount", "-t", "tmpfs", "tmpfs", "/var/lib/cni"], check=True)
        config = self.home / "containerd.toml"
        config.write_text(CONFIG.format(home=self.home, plugins=CNI_PLUGINS, runc=shutil.which("runc"), tls=json.dumps(self.streams_with_tls),
                                        restricted=json.dumps(not may_lower_oom_score())))
        return ["containerd", "--config", config]

    def ctr(self, *arguments):
        return output_of("ctr", "--address", self.socket, "--namespace", "k8s.io", *arguments)

    def answers(self):
        return self.socket.exists() and self.ctr("version")

    def import_image(self, name, layer, command):
        config = {"architecture": output_of("dpkg", "--print-architecture"), "os": "linux", "config": {"Cmd": command},
                  "rootfs": {"type": "layers", "diff_ids": ["sha256:" + hashlib.sha256(layer).hexdigest()]}}
        manifest = [{"Config": "config.json", "RepoTags": [name], "Layers": ["layer.tar"]}]
        with tarfile.open(self.archive(name), "w") as tar:
            for path, data in (("config.json", json.dumps(config).encode()), ("layer.tar", layer),
                               ("manifest.json", json.dumps(manifest).encode())):
                entry = tarfile.TarInfo(path)
                entry.size = len(data)
                tar.addfile(entry, io.BytesIO(data))
        self.ctr("images", "import", self.archive(name))

    def archive(self, name):
        return self.home / (name.replace("/", "_") + ".tar")

    def saved_image(self, name):
        return self.archive(name).read_bytes()

    def images(self):
        return self.ctr("images", "list", "--quiet")

    def image_id(self, name):
        digest = self.ctr("images", "list", f'name=="{name}"').splitlines()[1].split()[2]
        return json.loads(self.ctr("content", "get", digest))["config"]["digest"].removeprefix("sha256:")

    def pull(self, name):
        self.ctr("images", "pull", "--plain-http", name)

    def remove_image(self, name):
        self.ctr("images", "remove", name)

    def runc(self, *arguments):
        return ["runc", "--root", "/run/containerd/runc/k8s.io", *arguments]

    def exec_command(self, container, *command):
        return self.runc("exec", container, *command)

    def kill(self, container):
        output_of(*self.runc("kill", container, "KILL"))

    def process(self, container):
        return json.loads(output_of(*self.runc("state", container)))["pid"]

    def started(self, container):
        return json.loads(output_of(*self.runc("state", container)))["created"]

    def containers(self, label, value, running=False):
        """Returns the matching containers and sandboxes. `label` is pod-uid or pod-namespace."""
        found = self.ctr("containers", "list", "--quiet", f'labels."io.kubernetes.{label.replace("-", ".")}"=="{value}"').split()
        tasks = self.ctr("tasks", "list").splitlines()
        return [one for one in found if not running or any(one in task and "RUNNING" in task for task in tasks)]

    def settings(self, container):
        """Returns the container's settings under Docker's field names."""
        told = json.loads(self.ctr("containers", "info", container))
        spec, options = told["Spec"], told["Runtime"].get("Options") or {}
        cpu, memory = (spec["linux"]["resources"].get(part, {}) for part in ("cpu", "memory"))
        return {"CpuShares": cpu.get("shares", 0), "CpuQuota": cpu.get("quota", 0), "Memory": memory.get("limit", 0),
                "OomScoreAdj": spec["process"]["oomScoreAdj"], "Runtime": "other" if options.get("value") else "runc",
                "Privileged": "CAP_SYS_ADMIN" in spec["process"]["capabilities"]["bounding"] and not spec["linux"].get("maskedPaths")}


class HiddenContainerd(Containerd):
    """Stands in for other CRI runtimes: the PIDs that it reports mean nothing to the kubelet, and its streams use TLS."""
    hides_processes = streams_with_tls = True

    def __init__(self, home):
        super().__init__(home)
        self.kubelet_flags.append("--allow-hidden-sandboxes")

    def command(self):
        output_of("mount", "--make-rshared", "/")
        return ["unshare", "--pid", "--fork", "--kill-child", "--mount-proc", "--propagation", "slave", *super().command()]


def main():
    if len(sys.argv) < 2:
        raise SystemExit(__doc__)
    if reason := Containerd.missing() if os.geteuid() == 0 else "containerd needs root":
        print(f"SKIPPED: {reason}")
        return 77
    if "COXSWAIN_TEST_CONTAINERD" not in os.environ:
        with tempfile.TemporaryDirectory(prefix="coxswain-containerd-") as home:
            return subprocess.run([HERE / "in-own-machine", sys.executable, __file__, *sys.argv[1:]],
                                  env=dict(os.environ, COXSWAIN_TEST_CONTAINERD=home)).returncode
    engine = Containerd(pathlib.Path(os.environ["COXSWAIN_TEST_CONTAINERD"]))
    with open(engine.home / "containerd.log", "wb") as log:
        subprocess.Popen(engine.command(), stdout=log, stderr=log)  # containerd ends with the test's namespaces
    wait_until("containerd", 60, engine.answers)
    return subprocess.run(sys.argv[1:]).returncode


if __name__ == "__main__":
    sys.exit(main())
