#!/usr/bin/env python3
"""End-to-end tests: the real daemons, the real kubectl, a real dockerd or containerd.

usage: run.py BUILD_DIR [--control-plane alone|three|etcd] [--runtime docker|containerd|hidden] [--all-except] [FLOW...]
                                       run all flows, or those named (file names in flows/, without .py)
       run.py --list

The control plane `alone` is one api-server with its own store. `three` is a group of three api-servers behind one port, with two
schedulers and two controller-managers. `etcd` is two api-servers on three members of Debian's etcd.

The runtime `hidden` is a containerd whose processes the kubelet cannot find. Only flows that do not look into the runtime pass with it.

COXSWAIN_KUBECTL overrides the kubectl in PATH. All flows work with kubectl 1.20 (Debian 12's kubernetes-client) or later. The tests
run inside `in-own-machine`, so they need root and do not affect the host. Exits 77 (skipped) with a message if root, kubectl or the
runtime is missing.
"""
import argparse
import concurrent.futures
import importlib
import os
import pathlib
import shutil
import sys
import time
import traceback
import unittest

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE))
from cluster import KINDS, RUNTIMES, Cluster  # noqa: E402
from checks import refusals_of_daemons  # noqa: E402
SKIPPED = 77


def flow_names():
    """Returns the names of the flows, such as f1_services. Flow files start with f or g, and helper files do not."""
    return sorted(p.stem for p in (HERE / "flows").glob("[fg]*_*.py"))


# These flows use their own namespaces and stop no daemon. They run in parallel, the longest first, before the other flows.
TOGETHER = ("f3_rollout", "f14_pulls", "f2_restarts", "g_ingress",
            "g_kubectl", "g_metrics", "f16_controllers", "f19_sets", "f19_jobs", "f13_runtime", "f7_deletion", "f4_pods",
            "f11_probes", "f12_volumes", "g_coxctl_streams", "g_coxctl", "g_console", "g_clients", "g_exec", "g_claims", "g_resize", "g_why",
            "g_readme", "g_accounts")
LANES = 3
# On a broken cluster, each test would wait for its time-out, and ctest would end the run before it shows the logs.
MOST_FAILURES = 12


def missing(control_plane, runtime):
    if os.geteuid() != 0:
        return "root is needed for containers and nftables"
    tools = [os.environ.get("COXSWAIN_KUBECTL", "kubectl"), "nft", "curl", "ip", "unshare", "node"]
    packages = {"kubectl": "kubernetes-client", "etcd": "etcd-server"}
    for tool in [*tools, *(["etcd", "openssl"] if control_plane == "etcd" else [])]:
        if shutil.which(tool) is None:
            return f"{tool} is not installed" + (f": apt-get install {packages[tool]}" if tool in packages else "")
    return RUNTIMES[runtime].missing()


def run_flow(cluster, name, failures):
    """Runs the flow's test_* functions in order, and adds to `failures`. Returns the number that passed."""
    module = importlib.import_module(f"flows.{name}")
    if cluster.plane.name not in getattr(module, "CONTROL_PLANES", [cluster.plane.name]):
        print(f"  skip  {name}: not for the control plane {cluster.plane.name}", flush=True)
        return 0
    passed = 0
    for test, function in list(vars(module).items()):
        if not test.startswith("test_") or len(failures) >= MOST_FAILURES:
            continue
        if cluster.engine.name == "containerd" and test in getattr(module, "ONLY_DOCKER", ()):
            print(f"  skip  {name}.{test}: it is about Docker", flush=True)
            continue
        started = time.monotonic()
        try:
            function(cluster)
            passed += 1
            print(f"  ok    {name}.{test} ({time.monotonic() - started:.1f} s)", flush=True)
        except unittest.SkipTest as why:
            print(f"  skip  {name}.{test}: {why}", flush=True)
        except Exception as error:  # a broken test must not hide the others
            failures.append(f"{name}.{test}: {error}")
            print(f"  FAIL  {name}.{test} ({time.monotonic() - started:.1f} s): {error}", flush=True)
            if not error.__class__.__name__ == "Failure":
                traceback.print_exc()
    return passed


def run_flows(cluster, names):
    """Runs the flows in TOGETHER in parallel, and then the others one by one."""
    together = [name for name in TOGETHER if name in names]
    failures = []
    with concurrent.futures.ThreadPoolExecutor(LANES) as lanes:
        passed = sum(lanes.map(lambda name: run_flow(cluster, name, failures), together))
    passed += sum(run_flow(cluster, name, failures) for name in names if name not in TOGETHER)
    if len(failures) >= MOST_FAILURES:
        print(f"The remaining tests were left out after {MOST_FAILURES} failures.", flush=True)
    return passed, failures


def show_logs(cluster):
    nodes = cluster.kubectl("describe", "nodes", ok=False)
    print(f"--- kubectl describe nodes\n{nodes.stdout}{nodes.stderr}", flush=True)
    for log in sorted(cluster.home.glob("*.log")):
        if log.stem == cluster.engine.name:
            continue
        print(f"--- last lines of {log.name}")
        print("\n".join(log.read_text(errors="replace").splitlines()[-15:]), flush=True)


def parse():
    parser = argparse.ArgumentParser(usage=__doc__, add_help=False)
    parser.add_argument("build_dir", nargs="?")
    parser.add_argument("flows", nargs="*")
    parser.add_argument("--control-plane", default="alone", choices=list(KINDS))
    parser.add_argument("--runtime", default="docker", choices=list(RUNTIMES))
    parser.add_argument("--all-except", action="store_true")
    parser.add_argument("--list", action="store_true")
    options = parser.parse_intermixed_args()
    unknown = sorted(set(options.flows) - set(flow_names()))
    if unknown:
        raise SystemExit(f"there is no flow {', '.join(unknown)}; run.py --list shows all")
    if not options.list and not options.build_dir:
        raise SystemExit(__doc__)
    if options.all_except:
        options.flows = [name for name in flow_names() if name not in options.flows]
    return options


def main():
    options = parse()
    if options.list:
        print("\n".join(flow_names()))
        return 0
    reason = missing(options.control_plane, options.runtime)
    if reason:
        print(f"SKIPPED: {reason}")
        return SKIPPED
    if os.environ.get("COXSWAIN_E2E_INSIDE") != "1":
        os.environ["COXSWAIN_E2E_INSIDE"] = "1"
        os.execv(str(HERE / "in-own-machine"), [str(HERE / "in-own-machine"), sys.executable, __file__, *sys.argv[1:]])
    cluster = Cluster(options.build_dir, options.control_plane, options.runtime)
    note = "" if cluster.kubectl_minor >= 32 else ": checks of verbs and flags that are younger are left out"
    print(f"{cluster.kubectl_binary} is version 1.{cluster.kubectl_minor}{note}", flush=True)
    failures, passed, began = [], 0, time.monotonic()
    try:
        cluster.start()
        print(f"control plane {options.control_plane}, started in {time.monotonic() - began:.1f} s", flush=True)
        passed, failures = run_flows(cluster, options.flows or flow_names())
        failures += refusals_of_daemons(cluster.home)
        if failures:
            show_logs(cluster)
    except Exception as error:
        failures.append(f"starting the cluster: {error}")
        traceback.print_exc()
        show_logs(cluster)
    finally:
        cluster.stop()
        if os.environ.get("COXSWAIN_E2E_KEEP") != "1":
            cluster.remove()
    print(f"{passed} passed, {len(failures)} failed on the control plane {options.control_plane} in {time.monotonic() - began:.0f} s")
    for failure in failures:
        print(f"  {failure}")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
