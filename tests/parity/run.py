#!/usr/bin/env python3
"""Runs the same shell scripts with kubectl and with coxctl, and compares what they print and their exit codes.

usage: COXSWAIN_KUBECTL=PROGRAM run.py BUILD [SCRIPT...]      SCRIPT is a name such as `get`; the default is all scripts here

With COXSWAIN_KUBE_APISERVER=PROGRAM, the servers are those of Kubernetes, with Debian's etcd.

Each program has an api-server of its own, without controllers or nodes. A script calls the program as `k`. It starts in an empty
folder, with a private copy of the kubeconfig, whose namespace is new and has the name of the script. Standard error is compared
only where the script redirects it. `$FILES` is the folder tests/parity/files. `$KUBECTL` is kubectl in both runs, for preparations.
"""
import concurrent.futures
import difflib
import os
import pathlib
import re
import shutil
import subprocess
import sys
import time

HERE = pathlib.Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent / "integration"), str(HERE.parent / "bench")]
from compare import KubeApiserver  # noqa: E402
from server import Server  # noqa: E402

# The descriptor 3 keeps the record of the commands out of the script's pipes.
PRELUDE = """exec 3>&1
k() {
  local code=0
  echo "\\$ k $*" >&3
  "$PROGRAM" "$@" 3>&- || code=$?
  [ "$code" = 0 ] || echo "exit code $code" >&3
  return "$code"
}
"""

# What differs between two servers, or between two moments.
VARYING = [
    (r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", "UID"),
    (r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z", "TIME"),
    (r"[A-Z][a-z]{2}, \d\d [A-Z][a-z]{2} \d{4} \d\d:\d\d:\d\d [+-]\d{4}", "TIME"),
    (r'(resourceVersion\\?"?: ?\\?)"\d+', r'\1"N'),
    (r"(?<= deleted) from \S+ namespace", ""),  # kubectl adds this since 1.34
    (r"(?m)^( *metadata:)\n *creationTimestamp: null\n(?= *spec:)", r"\1 {}\n"),  # kubectl before 1.34 prints an empty time
    (r"(?m)^ *creationTimestamp: null\n", ""),
    (r"127\.0\.0\.1:\d+", "SERVER"),
    (r"(?m)(?<=  )\d+s( {2,}|$)", "AGE  "),
]


def transcript(server, program, script):
    folder = server.home / script.stem
    (folder / "work").mkdir(parents=True)
    shutil.copy(server.data / "kubeconfig/admin.conf", folder / "config")
    environment = {"PATH": os.environ["PATH"], "LC_ALL": "C.UTF-8", "TZ": "UTC", "HOME": str(folder), "KUBECONFIG": str(folder / "config"),
                   "PROGRAM": str(program), "FILES": str(HERE / "files"), "KUBECTL": os.path.abspath(os.environ["COXSWAIN_KUBECTL"])}
    namespace = script.stem.replace("_", "-")
    server.call("POST", "/api/v1/namespaces", {"metadata": {"name": namespace}})
    subprocess.run([os.environ["COXSWAIN_KUBECTL"], "config", "set-context", "--current", "--namespace", namespace],
                   env=environment, check=True, capture_output=True)
    done = subprocess.run(["bash", "-c", PRELUDE + script.read_text()], env=environment, cwd=folder / "work", stdin=subprocess.DEVNULL,
                          capture_output=True, text=True, errors="replace", timeout=240)
    text = done.stdout.replace(str(server.home), "HOME")
    for pattern, replacement in VARYING:
        text = re.sub(pattern, replacement, text)
    return text.splitlines(), done.stderr


def main():
    if len(sys.argv) < 2 or "COXSWAIN_KUBECTL" not in os.environ:
        raise SystemExit(__doc__)
    programs = pathlib.Path(sys.argv[1]).resolve() / "bin"
    scripts = [HERE / f"{name}.sh" for name in sys.argv[2:]] or sorted(HERE.glob("*.sh"))
    clients = [pathlib.Path(os.environ["COXSWAIN_KUBECTL"]).resolve(), programs / "coxctl"]
    peer = os.environ.get("COXSWAIN_KUBE_APISERVER")
    servers = [KubeApiserver(peer) if peer else Server(programs / "api-server") for _ in clients]
    failed = skipped = 0
    try:
        for server in servers:
            server.start()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            for script in scripts:
                began = time.monotonic()
                (wanted, _), (got, errors) = pool.map(transcript, servers, clients, [script] * 2)
                if wanted == ["NEEDS A NEWER KUBECTL"]:
                    skipped += 1
                    print(f"  skip  {script.stem}: it needs a newer kubectl, or Helm", flush=True)
                    continue
                commands = sum(line.startswith("$ k ") for line in wanted)
                passed = wanted == got and commands > 0
                failed += not passed
                print(f"  {'ok  ' if passed else 'FAIL'}  {script.stem}: {commands} commands ({time.monotonic() - began:.1f} s)", flush=True)
                if not passed:
                    print("\n".join(difflib.unified_diff(wanted, got, "kubectl", "coxctl", lineterm="", n=6)))
                    print(f"coxctl's standard error ends with:\n{errors[-1500:]}")
    finally:
        for server in servers:
            server.remove()
    print(f"{len(scripts) - failed - skipped} passed, {failed} failed, {skipped} skipped")
    return 1 if failed else 0


sys.exit(main())
