#!/usr/bin/env python3
"""Runs the cases against Coxswain's api-server, or against the cluster of a kubeconfig."""
import argparse
import base64
import concurrent.futures
import contextlib
import http.client
import json
import pathlib
import re
import ssl
import subprocess
import sys
import tempfile
import textwrap
import urllib.parse

HERE = pathlib.Path(__file__).resolve().parent
sys.path[1:1] = [str(HERE.parent), str(HERE.parent / "integration")]
import casefile  # noqa: E402
from scripted import Scripted  # noqa: E402
from server import Server  # noqa: E402
from session import Session  # noqa: E402


class Cluster:
    def __init__(self, address, context, token=None, source=None):
        self.address, self.context, self.source = address, context, source
        self.headers = {"Authorization": f"Bearer {token}"} if token else {}

    def connect(self, timeout):
        return http.client.HTTPSConnection(self.address, context=self.context, timeout=timeout, source_address=self.source)


def cluster_of(kubeconfig, folder):
    config = json.loads(subprocess.check_output(["kubectl", "--kubeconfig", kubeconfig, "config", "view", "--minify", "--flatten", "-ojson"]))
    cluster, user = config["clusters"][0]["cluster"], config["users"][0]["user"]
    context = ssl.create_default_context(cadata=base64.b64decode(cluster.get("certificate-authority-data", "")).decode() or None)
    if cluster.get("insecure-skip-tls-verify"):
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    if "client-key-data" in user:
        (folder / "user.pem").write_bytes(b"\n".join(base64.b64decode(user[f"client-{part}-data"]) for part in ("certificate", "key")))
        context.load_cert_chain(folder / "user.pem")
    return Cluster(urllib.parse.urlsplit(cluster["server"]).netloc, context, user.get("token"))


def read_differences(path, cases):
    names, listed = {case.name for case in cases}, set()
    for place, name, why in casefile.blocks(path):
        if name not in names or not why:
            raise ValueError(f"{place}: expected the name of a case, and an indented line that says how Coxswain differs")
        listed.add(name)
    return listed


def report(results, differences):
    """Prints the failures among (case, why it failed), and a summary. Returns the exit code."""
    passed = known = failed = 0
    for case, failure in results:
        if bool(failure) != (case.name in differences):
            failed += 1
            why = failure or "The case passes now. Remove it from differences.txt."
            print(f"FAIL  {case.name} ({case.place})\n{textwrap.indent(why, '      ')}", flush=True)
        elif failure:
            known += 1
        else:
            passed += 1
    print(f"{passed} passed, {known} known differences, {failed} failed")
    return 1 if failed or not passed + known else 0


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    target = parser.add_mutually_exclusive_group(required=True)
    target.add_argument("--api-server", help="start this api-server of Coxswain")
    target.add_argument("--kubeconfig", help="use this cluster, where every case must pass")
    parser.add_argument("--strict", action="store_true", help="ignore differences.txt")
    parser.add_argument("--backend-address", default="127.0.0.1", help="IP address at which the api-server reaches this machine")
    parser.add_argument("--jobs", type=int, default=8, help="number of cases that run at the same time")
    parser.add_argument("--patience", type=float, default=10, help="seconds to wait for an answer, and for `eventually`")
    parser.add_argument("names", nargs="*", help="regular expressions that choose cases by name")
    options = parser.parse_args()

    cases = [case for path in sorted(HERE.glob("cases/*.cases")) for case in casefile.read(path)]
    differences = set() if options.kubeconfig or options.strict else read_differences(HERE / "differences.txt", cases)
    cases = [case for case in cases if re.search("|".join(options.names), case.name)]
    with contextlib.ExitStack() as stack:
        folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="coxswain-conformance-")))
        if options.kubeconfig:
            cluster = cluster_of(options.kubeconfig, folder)
        else:
            server = Server(options.api_server)
            stack.callback(server.remove)
            # The server treats every address but 127.0.0.1 as remote, and compresses large answers only for remote clients.
            cluster = Cluster(f"127.0.0.1:{server.start().port}", server.tls(), source=("127.0.0.2", 0))
        backend = Scripted(options.backend_address, folder)
        pool = concurrent.futures.ThreadPoolExecutor(options.jobs)
        stack.callback(pool.shutdown, cancel_futures=True)
        return report(pool.map(lambda case: (case, Session(cluster, backend, case, options.patience).run()), cases), differences)


if __name__ == "__main__":
    sys.exit(main())
