#!/usr/bin/env python3
"""Installs each YAML file below a folder with kubectl, applies it again, and deletes it.

Each file gets a new api-server and controller-manager, once for server-side and once for client-side apply. There are no nodes, so
no pod runs. The file must be accepted, the second apply must change nothing, and the deletion must leave nothing behind.
Its ServiceAccounts must be allowed what their roles say, and nothing else.
A file may be too large for client-side apply. Namespaces that a file only uses are created for it.
"""
import argparse
import contextlib
import pathlib
import re
import shutil
import subprocess
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))
from accounts import check_accounts  # noqa: E402
from server import Failure, Server, check, equal, refusals_of_daemons, wait_until  # noqa: E402
from test_daemons import arguments  # noqa: E402

MODES = {"server-side": ["--server-side"], "client-side": []}
TOO_LARGE = r"metadata\.annotations: Too long"
ADMINISTRATOR = "installer"  # not in system:masters, so that RBAC and its checks for escalation apply
MISSING_NAMESPACE = r'namespaces "([^"]+)" not found'
MISSING_KIND = r"no matches for kind|ensure CRDs are installed first"
# Kubernetes, too, changes managedFields in the second server-side apply of an object that has only a name, or `annotations: null`.
AS_IN_KUBERNETES = r"\.metadata\.managedFields(\.\d+\.fieldsV1\.f:metadata\.f:annotations)? \.metadata\.resourceVersion"
# Events only expire, and controllers put the other two objects into every namespace.
MAY_REMAIN = r"event[./].*|serviceaccount/default in .*|configmap/kube-root-ca\.crt in .*"


class Cluster(Server):
    def __init__(self, binary, kubectl, messages):
        super().__init__(binary)
        self.kubectl_program, self.messages = kubectl, messages

    def note(self, text):
        print(text, file=self.messages, flush=True)

    def kubectl(self, *words):
        done = subprocess.run([self.kubectl_program, "--kubeconfig", self.data / "kubeconfig/admin.conf", "--cache-dir", self.home / "cache",
                               "--as", ADMINISTRATOR, *words], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=300)
        self.note(f"$ kubectl {' '.join(map(str, words))}\n{done.stdout}{done.stderr}")
        return done

    @contextlib.contextmanager
    def controllers(self):
        def starts():
            return self.log.read_bytes().count(b"starting the controllers")
        earlier = starts()
        with open(self.log, "ab") as log:
            process = subprocess.Popen(arguments(self, "controller-manager", "--no-leader-elect"), stderr=log)
        try:
            wait_until("the controllers start", 60, lambda: starts() > earlier)
            yield
        finally:
            process.terminate()
            equal(process.wait(60), 0, "the exit code of the controller-manager")

    def objects(self):
        """Returns all stored objects, with keys such as "deployment.apps/web in shop"."""
        found = {}
        with contextlib.closing(self.connect()) as connection:
            def get(path, field):
                answer = self.call("GET", path, connection=connection)
                # A definition may have been deleted since the discovery, and an APIService has no backend without nodes.
                check(answer.status in (200, 404, 503), f"GET {path}: {answer.body}")
                return answer.json()[field] if answer.status == 200 else []
            groups = {f".{group['name']}": f"/apis/{group['preferredVersion']['groupVersion']}" for group in get("/apis", "groups")}
            for suffix, path in {"": "/api/v1", **groups}.items():
                for resource in get(path, "resources"):
                    for item in get(f"{path}/{resource['name']}", "items") if "watch" in resource["verbs"] else []:
                        metadata = item["metadata"]
                        found[f"{resource['kind'].lower()}{suffix}/{metadata['name']} in {metadata.get('namespace', 'the cluster')}"] = item
        check("namespace/default in the cluster" in found, "the api-server does not list its objects")
        return found


def differences(old, new, path=""):
    """Returns the paths at which two JSON values differ."""
    if old == new:
        return []
    if isinstance(old, list) and isinstance(new, list):
        old, new = dict(enumerate(old)), dict(enumerate(new))
    if not isinstance(old, dict) or not isinstance(new, dict):
        return [path]
    return [found for key in {**old, **new} for found in differences(old.get(key), new.get(key), f"{path}.{key}")]


def changes_by_apply(key, old, new):
    """Like differences(), but ignores a new status of an APIService, which the api-server writes even without controllers."""
    if not key.startswith("apiservice.") or new is None or old.get("status") == new.get("status"):
        return differences(old, new)

    def without_status(item):
        managers = [one for one in item["metadata"].get("managedFields", []) if one.get("subresource") != "status"]
        return {**item, "status": None, "metadata": {**item["metadata"], "managedFields": managers}}
    paths = differences(without_status(old), without_status(new))
    return [] if paths == [".metadata.resourceVersion"] else paths


def errors_except(done, *patterns):
    lines = done.stderr.splitlines() if done.returncode != 0 else []
    return [line for line in lines if not re.search("|".join(["^Warning: ", *patterns]), line)]


def install(c, apply):
    """Returns the names of the applied objects and the namespaces that were missing, or None if the file is too large."""
    namespaces = set()
    for _ in range(3):  # kubectl looks up all kinds first, so a file with a definition and its objects needs another attempt
        done = c.kubectl(*apply)
        if done.returncode == 0:
            return {line.split()[0] for line in done.stdout.splitlines()}, namespaces
        equal(errors_except(done, TOO_LARGE, MISSING_NAMESPACE, MISSING_KIND), [], "the errors of the first apply")
        if "--server-side" not in apply and re.search(TOO_LARGE, done.stderr):
            return None
        for name in set(re.findall(MISSING_NAMESPACE, done.stderr)):
            if c.kubectl("create", "namespace", name).returncode == 0:  # the file itself may have created it too late
                namespaces.add(f"namespace/{name} in the cluster")
    raise Failure(f"the file is not accepted: {done.stderr[-1000:]}")


def apply_again(c, apply, names):
    """Returns the paths that have changed, for each object that was written."""
    def applied():
        return {key: item for key, item in c.objects().items() if key.split()[0] in names}
    before = applied()
    equal(names - {key.split()[0] for key in before}, set(), "applied objects that are not listed")
    done = c.kubectl(*apply)
    check(done.returncode == 0, f"the second apply failed: {done.stderr[-1000:]}")
    after = applied()
    return {key: paths for key, item in before.items() if (paths := changes_by_apply(key, item, after.get(key)))}


def delete(c, file, names, kept):
    def nothing_remains():
        equal([key for key in c.objects() if key not in kept and not re.fullmatch(MAY_REMAIN, key)], [], "objects that remain")
        return True
    done = c.kubectl("delete", "--wait=false", "-f", file)
    # A custom object may go with its definition before kubectl reaches it.
    gone = [rf"\(NotFound\).* ({re.escape(name.split('/')[1])} |could not find the requested resource)"
            for name in names if name.startswith("customresourcedefinition.")]
    equal(errors_except(done, MISSING_KIND, *gone), [], "the errors of the deletion")
    wait_until("everything is deleted", 60, nothing_remains, 0.3)


def try_file(c, file, mode):
    """Returns a summary, or raises a Failure."""
    apply = ["apply", *MODES[mode], "-f", file]
    wait_until("the api-server is ready", 60, c.ready)
    c.call("POST", "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", {
        "metadata": {"name": ADMINISTRATOR}, "roleRef": {"kind": "ClusterRole", "name": "cluster-admin"},
        "subjects": [{"kind": "User", "name": ADMINISTRATOR}]})
    with c.controllers():
        wait_until("the controllers work", 60, lambda: c.call("GET", "/api/v1/namespaces/default/serviceaccounts/default").status == 200)
        original = set(c.objects())
        installed = install(c, apply)
        if installed is None:
            return "too large"
        time.sleep(1)  # the times in managedFields count seconds, so an earlier apply could hide a needless write
    names, namespaces = installed
    changes = apply_again(c, apply, names)  # without controllers, whose writes would look like those of kubectl
    check_accounts(c, names)
    for key, paths in changes.items():
        c.note(f"changed: {key}: {' '.join(paths)}")
    for event in c.call("GET", "/api/v1/events").json()["items"]:
        c.note(f"event: {event.get('type')} {event.get('reason')} {event['involvedObject'].get('name')}: {event.get('message')}")
    with c.controllers():
        delete(c, file, names, original | namespaces)
    equal(refusals_of_daemons(c.home), [], "the refused requests of controllers")
    equal({key: paths for key, paths in changes.items() if not re.fullmatch(AS_IN_KUBERNETES, " ".join(sorted(paths)))}, {},
          "the changes of the second apply")
    return f"only managedFields changed, in {len(changes)} of the objects" if changes else "unchanged"


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=pathlib.Path, help="the build folder")
    parser.add_argument("folder", type=pathlib.Path, help="the folder of the manifests")
    parser.add_argument("pattern", nargs="?", default="", help="a regular expression that chooses among the names FILE.MODE")
    parser.add_argument("--kubectl", default="kubectl")
    parser.add_argument("--messages", type=pathlib.Path, help="the folder for the output of kubectl, Events and logs (default: BUILD/manifests)")
    options = parser.parse_intermixed_args()
    if not shutil.which(options.kubectl):
        print(f"SKIPPED: {options.kubectl} is missing. Install it, or use --kubectl.")
        return 77
    runs = [(name, file, mode) for file in sorted(options.folder.rglob("*")) if file.suffix in (".yaml", ".yml") for mode in MODES
            if re.search(options.pattern, name := f"{file.relative_to(options.folder)}.{mode}")]
    if not runs:
        parser.error(f"no YAML file below {options.folder} matches")
    saved, failed = options.messages or options.build / "manifests", 0
    for name, file, mode in runs:
        (saved / name).parent.mkdir(parents=True, exist_ok=True)
        with open(saved / f"{name}.txt", "w") as messages:
            c, began = Cluster(options.build / "bin/api-server", options.kubectl, messages), time.monotonic()
            try:
                verdict, summary = "ok  ", try_file(c.start(), file, mode)
            except (Failure, subprocess.TimeoutExpired) as error:
                verdict, summary, failed = "FAIL", error, failed + 1
            finally:
                c.note(c.log.read_text(errors="replace"))
                c.remove()
        print(f"  {verdict}  {name} ({time.monotonic() - began:.1f} s): {summary}", flush=True)
    print(f"{len(runs) - failed} passed, {failed} failed. The messages are in {saved}.")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
