"""Checks of running daemons and their files, which must hold however root has started them. docs/cis.md refers to them."""
import base64
import contextlib
import os
import pathlib
import re
import subprocess

from checks import check

NUMBERS = {"CHOWN": 0, "DAC_OVERRIDE": 1, "DAC_READ_SEARCH": 2, "FOWNER": 3, "FSETID": 4, "KILL": 5, "NET_BIND_SERVICE": 10, "NET_ADMIN": 12,
           "NET_RAW": 13, "SYS_MODULE": 16, "SYS_CHROOT": 18, "SYS_PTRACE": 19, "SYS_ADMIN": 21, "SYS_RESOURCE": 24, "WAKE_ALARM": 35}
KEPT_BY_ALL = "DAC_OVERRIDE DAC_READ_SEARCH"
KEPT = {"api-server": "FOWNER NET_BIND_SERVICE", "scheduler": "", "controller-manager": "", "cloud-controller-manager": "", "coxswain-dns": "",
        "coxswain-ingress": "NET_BIND_SERVICE", "kube-proxy": "NET_ADMIN NET_BIND_SERVICE", "coxctl": "",  # coxctl node renew --forever
        "kubelet": "CHOWN FOWNER FSETID KILL NET_ADMIN NET_BIND_SERVICE NET_RAW SYS_ADMIN SYS_CHROOT SYS_MODULE SYS_PTRACE SYS_RESOURCE"}
CONFINED = ("coxswain-dns", "coxswain-ingress", "scheduler", "controller-manager", "cloud-controller-manager", "kube-proxy")
# This matches a PEM key, a JWT and a join token.
CREDENTIAL = re.compile(rb"PRIVATE KEY|eyJ[\w-]+\.eyJ|\b[a-z0-9]{6}\.[a-z0-9]{16}\b")
# The name of an Event, such as worker.17f3a9c51e2d8b60, looks like a join token.
LOGGED_CREDENTIAL = re.compile(rb"(?!\w{6}\.[0-9a-f]{16})(?:%s)" % CREDENTIAL.pattern)


def status_of(folder):
    return dict(re.findall(r"^(\w+):[ \t]*(.*)$", pathlib.Path(folder, "status").read_text(), re.M))


def copier_of(pid):
    return int(subprocess.check_output(["pgrep", "-P", str(pid), "-x", "kubeconfig-copy"]))


def check_capabilities(name, pid, more=""):
    is_copier = status_of(f"/proc/{pid}")["Name"] == "kubeconfig-copy"  # the child of a confined daemon
    is_confined = name in CONFINED and not is_copier
    kept = KEPT_BY_ALL if is_copier else f"{'WAKE_ALARM' if is_confined else KEPT_BY_ALL} {KEPT[name]} {more}"
    wanted = sum(1 << NUMBERS[word] for word in kept.split()) & int(status_of("/proc/self")["CapBnd"], 16)
    for thread in pathlib.Path(f"/proc/{pid}/task").iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # the thread has ended
            status = status_of(thread)
            for field in ("CapPrm", "CapEff", "CapBnd"):
                check(int(status[field], 16) == wanted, f"{field} of {name} is {status[field]} instead of {wanted:x}")
            check((int(status["CapInh"], 16) | int(status["CapAmb"], 16)) & ~wanted == 0, f"{name} passes on other capabilities")
            check(status["NoNewPrivs"] == "1", f"{name} can gain privileges")
            if is_confined:
                check("0" not in f"{status['Uid']} {status['Gid']}".split() and not status["Groups"].strip(), f"{name} has an id of root")


def key_files(data):
    return [*data.glob("pki/**/*.key"), *data.glob("kubeconfig/*.conf")]


def check_private(paths, mode=0o600):
    paths = list(paths)
    check(paths, "there are no such files")
    for path in paths:
        about = path.stat()
        check((about.st_mode & 0o777, about.st_uid, about.st_gid) == (mode, 0, 0), f"{path} has mode {about.st_mode:o} and owner {about.st_uid}")


def keys_in(files):
    keys = {key for file in files for key in re.findall(rb"[A-Za-z0-9+/]{40,}", file.read_bytes())}
    check(keys, "there are no keys to search for")
    return keys


def check_no_secret_is_logged(logs, files, value):
    """Searches the logs for tokens, for the keys in `files`, and for the value of a Secret."""
    secrets = {*keys_in(files), value.encode(), base64.b64encode(value.encode())}
    for log in logs:
        text = log.read_bytes()
        check(not LOGGED_CREDENTIAL.search(text) and not any(secret in text for secret in secrets), f"{log} has a secret")


def check_no_secret_is_passed(name, pid, files):
    """Searches the arguments and the environment for tokens, and for the keys in `files`."""
    keys = keys_in(files)
    inherited = {variable + b"=" + value for variable, value in os.environb.items()}  # a CI service may have tokens of its own
    for part in ("cmdline", "environ"):
        for word in set(pathlib.Path(f"/proc/{pid}/{part}").read_bytes().split(b"\0")) - inherited:
            check(not CREDENTIAL.search(word) and not any(key in word for key in keys), f"the {part} of {name} has a secret")


def listeners(pid):
    """Returns the TCP ports of a process as {port: whether it is bound only to 127.0.0.1}."""
    sockets, out = set(), {}
    for link in pathlib.Path(f"/proc/{pid}/fd").iterdir():
        with contextlib.suppress(FileNotFoundError):
            sockets.add(os.readlink(link))
    for table in pathlib.Path(f"/proc/{pid}/net").glob("tcp*"):
        for row in map(str.split, table.read_text().splitlines()[1:]):
            if row[3] == "0A" and f"socket:[{row[9]}]" in sockets:
                address, port = (int(part, 16) for part in row[1].split(":"))
                out[port] = out.get(port, True) and address == 0x0100007F
    return out


def check_open_ports(name, pid):
    """Checks that the network reaches only the ports of the daemon's own work, and so no port for metrics."""
    allowed = {"kubelet": {10250}, "coxswain-dns": {653}, "coxswain-ingress": {80, 443}, "api-server": {6443}}.get(name, set())
    reachable = {port for port, local in listeners(pid).items() if not local}
    check(reachable <= allowed, f"the network reaches the ports {reachable - allowed} of {name}")
