"""The parts of the web console that need real pods: logs, the shell, usage, and the sandbox for the pages of pods."""
import json
import pathlib
import sys
import unittest
import urllib.parse

from cluster import IMAGE, check, wait_until
from flows.manifests import namespace

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "console"))
from browser import Browser, console, has_chromium  # noqa: E402

NS = "console"
# This page tries to take the console's token, and to use the identity that the browser sends by itself.
THIEF = ("<script>let token = 'no token'; try { token = sessionStorage.token } catch {} "
         "fetch('/api').then(() => 'access', () => 'no access').then(api => document.title = token + ', ' + api)</script>")
SCRIPT = ('mkdir /tmp/www; echo "$PAGE" > /tmp/www/index.html; httpd -p 8000 -h /tmp/www; echo "<b>hello</b> from $(hostname)"; '
          'touch /tmp/log; exec tail -f /tmp/log')
TALKER = f"""
apiVersion: apps/v1
kind: Deployment
metadata: {{name: talker, namespace: {NS}}}
spec:
  selector: {{matchLabels: {{app: talker}}}}
  template:
    metadata: {{labels: {{app: talker}}}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: main
        image: {IMAGE}
        command: [sh, -c, {json.dumps(SCRIPT)}]
        env: [{{name: PAGE, value: {json.dumps(THIEF)}}}]
        resources: {{requests: {{cpu: 10m, memory: 16Mi}}}}
      - name: side
        image: {IMAGE}
        command: [sh, -c, "if [ -e /state/ran ]; then echo second run; exec sleep 3600; fi; touch /state/ran; echo first run"]
        volumeMounts: [{{name: state, mountPath: /state}}]
      volumes: [{{name: state, emptyDir: {{}}}}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{name: edit, namespace: {NS}}}
roleRef: {{apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}}
subjects: [{{kind: ServiceAccount, name: default, namespace: {NS}}}]
"""
TALKER_PAGE = f"#/object/deployments.apps/{NS}/talker"


def choose_logs(c, page):
    name = c.get("pods", "-n", NS)["items"][0]["metadata"]["name"]
    page.choose("Pod", name)
    wait_until("only the chosen pod's log is shown", 30, lambda: page.text(".log").count("hello") == 1 and f"from {name}" in page.text(".log"))
    page.click("Summary", ".tabs a")  # forgets the filter
    page.click("Logs", ".tabs a")
    page.choose("Container", "side")
    page.shows("second run", ".log")
    page.lacks("hello", ".log")
    page.click("Before the last restart")
    page.shows("first run", ".log")
    page.lacks("second run", ".log")


def use_shell_and_logs(c, page):
    page.go(TALKER_PAGE + "/shell")
    page.click("Connect")
    page.shows("#", ".terminal .lines")
    page.type("printf '\\033[31m%s\\n' $((6 * 7)) | tee -a /tmp/log; stty size\n")
    page.shows("42", ".terminal span[style*=color]")
    page.shows(str(page.run("document.querySelector('.lines').children.length")) + " ", ".lines")
    page.type("vi /tmp/note\n")
    page.shows("- /tmp/note", ".lines")
    page.type("iwritten in vi")
    page.press("Escape")
    page.shows("- /tmp/note [Modified]", ".lines")
    page.type(":wq\n")
    page.shows("stty size", ".lines")
    page.type("cat /tmp/note >> /tmp/log; exit 3\n")
    page.shows("The shell has ended")
    page.click("Logs", ".tabs a")
    page.shows("written in vi", ".log")
    page.shows("<b>hello</b>", ".log")
    page.type("/HELLO")
    page.lacks("written in vi", ".log")
    c.kubectl("scale", "deployment/talker", "-n", NS, "--replicas=2")
    wait_until("the log of the new pod appears", 90, lambda: page.text(".log").count("hello") == 2)
    choose_logs(c, page)
    page.click("Summary", ".tabs a")
    page.shows("of 16 MiB requested")


def use_token(c, page, server):
    path = f"/api/v1/namespaces/{NS}/serviceaccounts/default/token"
    request = {"apiVersion": "authentication.k8s.io/v1", "kind": "TokenRequest", "spec": {}}
    token = json.loads(c.kubectl("create", "--raw", path, "-f", "-", stdin=json.dumps(request)))["status"]["token"]
    # With this header, the browser has an identity for every request, as it has with a client certificate.
    page.call("Network.setExtraHTTPHeaders", headers={"Authorization": "Bearer " + token})
    page.open(f"{server}/console/{TALKER_PAGE}/shell")
    page.shows('Press "Connect"')
    page.run(f"import('/console/api.js').then(api => api.session.token = sessionStorage.token = '{token}')")
    page.click("Connect")
    page.shows("Connected")
    name = c.get("pods", "-n", NS)["items"][0]["metadata"]["name"]
    page.open(f"{server}/api/v1/namespaces/{NS}/pods/{name}:8000/proxy/")
    title = page.wait("document.title.includes('access') && document.title")
    check(title == "no token, no access", f"the page of a pod has {title[-60:]}")
    page.errors.clear()


def test_logs_shell_usage_and_the_pages_of_pods(c):
    if not has_chromium():
        raise unittest.SkipTest("Chromium is not installed")
    c.apply("---\n".join([namespace(NS), TALKER]))
    server = c.kubectl("config", "view", "-o", "jsonpath={.clusters[0].cluster.server}")
    with Browser(urllib.parse.urlparse(server).hostname) as browser, console(c.bin / "coxctl", c.environment()["KUBECONFIG"]) as link:
        c.wait_ready(NS, None, 1)
        with browser.page(link) as page:
            use_shell_and_logs(c, page)
        c.wait_ready(NS, None, 2)
        with browser.page() as page:
            use_token(c, page, server)
    c.kubectl("delete", "namespace", NS, "--wait=false")
