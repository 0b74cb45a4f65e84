"""A new user breaks an application, finds the cause and goes back, with the commands of the README as they are written."""
import os
import pathlib
import re
import shutil
import subprocess

from cluster import check, wait_until
from flows.manifests import deployment, namespace, service

NS = "shop"
README = pathlib.Path(__file__).resolve().parents[3] / "README.md"


def test_a_mistake_is_found_and_taken_back(c):
    # `coxctl use` changes the kubeconfig, which the other flows share.
    kubeconfig = shutil.copy(c.home / "kubeconfig/admin.conf", c.home / "readme.conf")
    environment = dict(c.environment(), KUBECONFIG=str(kubeconfig), PATH=f"{c.bin}{os.pathsep}{os.environ['PATH']}")

    def shell(line):
        done = subprocess.run(["bash", "-c", line], env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120)
        check(done.returncode == 0, f"{line}: {done.stderr}")
        return done.stdout

    c.apply(namespace(NS) + "---" + deployment("web", NS, replicas=1, extra_container="\n        imagePullPolicy: Never") + "---" + service("web", NS))
    c.wait_ready(NS, "app=web", 1, 90)
    address = c.get("service", "web", "-n", NS)["spec"]["clusterIP"]
    block = re.search(r"Break the shop, and then ask[^\n]*\n\n(.*?)\n\n", README.read_text(), re.S)[1]
    use, break_it, why, history, undo, preview, undelete, leave = block.splitlines()
    shell(use)
    shell(break_it)
    wait_until("why names the image", 90, lambda: "coxswain/typo:1" in shell(why))
    check("coxswain/typo:1" in shell(history), "the history has the change")
    shell(undo)
    check(c.get("deployment", "web", "-n", NS)["spec"]["template"]["spec"]["containers"][0]["image"] == "coxswain/e2e:1", "the old image is back")
    wait_until("why finds no problem", 90, lambda: '"Healthy"' in shell("coxctl why deployment/web -o json"))
    check("endpointslice" in shell(preview).lower(), "the preview shows what belongs to the Service")
    shell(undelete)
    check(c.get("service", "web", "-n", NS)["spec"]["clusterIP"] == address, "the Service has its address again")
    shell(leave)
    c.kubectl("delete", "namespace", NS, "--wait=false")
