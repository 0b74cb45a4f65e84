#!/usr/bin/env python3
"""Runs Argo CD's ApplicationSet controller, an operator that is written with controller-runtime, as conda-forge has built it.

usage: argo.py BUILD_DIR

The controller finds its token and its api-server as in a pod. For each element of an ApplicationSet, it keeps one Application.
Debian does not have controller-runtime, so the test needs micromamba, and skips itself without it.
"""
import pathlib
import re
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "integration"))
from backends import *  # noqa: E402
from checks import run_tests  # noqa: E402

PACKAGE = "argocd-cli=3.4.3"  # the same program has all of Argo CD's controllers
ARGO = "/apis/argoproj.io/v1alpha1/namespaces/default"
SET, APPLICATIONS = f"{ARGO}/applicationsets/shop", f"{ARGO}/applications"
LEASES = "/apis/coordination.k8s.io/v1/namespaces/default/leases"
RULES = [
    {"apiGroups": ["argoproj.io"], "resources": ["*"], "verbs": ["get", "list", "watch", "create", "update", "patch", "delete"]},
    {"apiGroups": [""], "resources": ["configmaps", "secrets"], "verbs": ["get", "list", "watch"]},
    {"apiGroups": [""], "resources": ["events"], "verbs": ["create", "patch"]},
    {"apiGroups": ["coordination.k8s.io"], "resources": ["leases"], "verbs": ["get", "create", "update"]},
]
AS_IN_A_POD = 'mount -t tmpfs none /run && mkdir -p /run/secrets/kubernetes.io && cp -r account /run/secrets/kubernetes.io/serviceaccount && exec "$@"'


class Cluster(Server):
    def __init__(self, binary, program):
        super().__init__(binary)
        self.port, self.program, self.controller = free_port(), program, None

    def get(self, path):
        return self.call("GET", path).json()

    def wait(self, what, predicate):
        def has_ended():
            return self.controller is not None and self.controller.poll() is not None
        wait_until(what, 120, lambda: has_ended() or predicate())
        check(not has_ended(), "the controller keeps running")

    def expect(self, *names):
        def exist():
            paths = {each["metadata"]["name"]: each["spec"]["source"]["path"] for each in self.get(APPLICATIONS)["items"]}
            return paths == {name: name for name in names}
        self.wait(f"the Applications are {names}", exist)

    def set_elements(self, *names):
        equal(patch(self, SET, {"spec": {"generators": generators(*names)}}).status, 200, "a change of the ApplicationSet")
        self.expect(*names)


def generators(*names):
    return [{"list": {"elements": [{"name": name} for name in names]}}]


def test_the_controller_becomes_the_leader(c):
    for kind in ("Application", "ApplicationSet", "AppProject"):
        plural = kind.lower() + "s"
        created(c, "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {"metadata": {"name": f"{plural}.argoproj.io"}, "spec": {
            "group": "argoproj.io", "scope": "Namespaced", "names": {"plural": plural, "kind": kind}, "versions": [{
                "name": "v1alpha1", "served": True, "storage": True, "subresources": {"status": {}} if kind == "ApplicationSet" else {},
                "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}}]}})
    accounts, rbac = "/api/v1/namespaces/default/serviceaccounts", "/apis/rbac.authorization.k8s.io/v1"
    created(c, accounts, {"metadata": {"name": "argo"}})
    created(c, f"{rbac}/namespaces/default/roles", {"metadata": {"name": "argo"}, "rules": RULES})
    created(c, f"{rbac}/namespaces/default/rolebindings", {"metadata": {"name": "argo"}, "roleRef": {"kind": "Role", "name": "argo"},
                                                           "subjects": [{"kind": "ServiceAccount", "name": "argo", "namespace": "default"}]})
    labels = {"app.kubernetes.io/part-of": "argocd"}
    created(c, MAPS, {"metadata": {"name": "argocd-cm", "labels": labels}})
    created(c, "/api/v1/namespaces/default/secrets", {"metadata": {"name": "argocd-secret", "labels": labels}, "stringData": {"server.secretkey": "k"}})
    c.wait("the kinds are in discovery", lambda: len(c.get("/apis/argoproj.io/v1alpha1").get("resources", [])) == 4)
    (c.home / "account").mkdir()
    for name, text in (("token", created(c, f"{accounts}/argo/token", {"spec": {}})["status"]["token"]), ("namespace", "default"),
                       ("ca.crt", base64.b64decode(ca_bundle(c)).decode())):
        (c.home / "account" / name).write_text(text)
    environment = {"PATH": os.environ["PATH"], "HOME": c.home, "ARGOCD_BINARY_NAME": "argocd-applicationset-controller",
                   "KUBERNETES_SERVICE_HOST": "127.0.0.1", "KUBERNETES_SERVICE_PORT": str(c.port)}
    addresses = [f"--{name}-addr=127.0.0.1:{free_port()}" for name in ("metrics", "probe", "webhook")]
    with open(c.home / "controller.log", "wb") as log:
        c.controller = subprocess.Popen(["unshare", "-rm", "sh", "-c", AS_IN_A_POD, "sh", c.program, "--enable-leader-election", *addresses],
                                        cwd=c.home, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
    c.wait("the controller holds its Lease", lambda: any(lease["spec"].get("holderIdentity") for lease in c.get(LEASES)["items"]))


def test_each_element_gets_an_application(c):
    created(c, f"{ARGO}/appprojects", {"apiVersion": "argoproj.io/v1alpha1", "kind": "AppProject", "metadata": {"name": "default"}, "spec": {}})
    template = {"metadata": {"name": "{{name}}"}, "spec": {
        "project": "default", "source": {"repoURL": "https://example.com/shop.git", "path": "{{name}}"},
        "destination": {"server": "https://kubernetes.default.svc", "namespace": "default"}}}
    uid = created(c, f"{ARGO}/applicationsets", {"apiVersion": "argoproj.io/v1alpha1", "kind": "ApplicationSet", "metadata": {"name": "shop"},
                                                 "spec": {"generators": generators("web", "db"), "template": template}})["metadata"]["uid"]
    c.expect("web", "db")
    equal([owner["uid"] for owner in c.get(f"{APPLICATIONS}/web")["metadata"]["ownerReferences"]], [uid], "the owner")
    c.wait("the status lists both", lambda: len(c.get(SET).get("status", {}).get("resources", [])) == 2)
    c.wait("an Event reports it", lambda: any(each["involvedObject"].get("uid") == uid for each in c.get("/api/v1/namespaces/default/events")["items"]))


def test_a_damaged_application_is_repaired(c):
    equal(patch(c, f"{APPLICATIONS}/web", {"spec": {"source": {"path": "damaged"}}}).status, 200, "the damage")
    c.expect("web", "db")


def test_the_application_of_a_removed_element_is_deleted(c):
    # Another controller of Argo CD would remove the finalizer.
    equal(patch(c, SET, {"spec": {"generators": generators("web")}}).status, 200, "a change of the ApplicationSet")
    c.wait("the Application waits for its finalizer", lambda: "deletionTimestamp" in c.get(f"{APPLICATIONS}/db")["metadata"])
    equal(patch(c, f"{APPLICATIONS}/db", {"metadata": {"finalizers": None}}).status, 200, "the removal of the finalizer")
    c.expect("web")


def test_no_watch_has_failed(c):
    equal(re.findall(r".*(?:[Ff]ailed to watch|[Uu]nable to decode|is forbidden).*", (c.home / "controller.log").read_text()), [], "errors")


def test_the_controller_survives_a_restart_of_the_api_server(c):
    c.stop(signal.SIGKILL, 120)
    c.start()
    c.set_elements("web", "cache")


def main(build):
    folder = build / "operators/argo"
    try:
        if not (folder / "bin/argocd").exists():
            if not shutil.which("micromamba"):
                raise Skipped("micromamba is missing, which installs Argo CD from conda-forge")
            done = subprocess.run(["micromamba", "create", "--yes", "--override-channels", "--channel", "conda-forge", "--prefix", folder, PACKAGE],
                                  capture_output=True, text=True)
            if done.returncode != 0:
                raise Skipped(f"micromamba cannot install {PACKAGE}: {done.stderr[-300:]}")
        if subprocess.run(["unshare", "-rm", "true"]).returncode != 0:
            raise Skipped("this user may not make a mount namespace")
    except Skipped as reason:
        print(f"skipped, because {reason}")
        return 77
    c = Cluster(build / "bin/api-server", folder / "bin/argocd")
    try:
        c.start()
        code = run_tests(globals(), lambda test: test(c))
        if code and c.controller is not None:
            print((c.home / "controller.log").read_text(errors="replace")[-3000:])
        return code
    finally:
        if c.controller is not None:
            c.controller.kill()
            c.controller.wait()
        c.remove()


if __name__ == "__main__":
    sys.exit(main(pathlib.Path(sys.argv[1]).resolve()) if len(sys.argv) == 2 else __doc__)
