#!/usr/bin/env python3
"""Uses the web console in Chromium as a person would, against a real api-server. The tests share one cluster.

usage: test_console.py BUILD_DIR [TEST...]
"""
import gzip
import signal
import types
import urllib.parse

from browser import FILES, Browser, console, has_chromium
from checks import run_tests
from shop import *

HOSTILE = "<img src=x onerror=alert(1)> \"'#?&"  # the names of roles may have any character except / and %
ROLES = "/apis/rbac.authorization.k8s.io/v1/namespaces/shop/roles"


def open_console(t, *flags, **environment):
    return console(t.bin / "coxctl", t.s.data / "kubeconfig/admin.conf", *flags, **environment)


def ask_proxy(address, method, path, secret=None, headers=None):
    connection = http.client.HTTPConnection(address, timeout=30)
    connection.request(method, path, headers={**(headers or {}), **({"Authorization": "Bearer " + secret} if secret else {})})
    return connection.getresponse()


def rows(page):
    return page.text(".body .row a").split("\n")


def test_the_files_need_an_identity_unless_they_are_public(t):
    equal(t.s.call("GET", "/console/", context=t.s.tls(None)).status, 200, "--console=public")
    equal(t.s.call("GET", "/console/../api/v1/secrets", context=t.s.tls(None)).status, 404, "a way out of the folder")
    plain, packed = (t.s.call("GET", "/console/app.js", headers={"Accept-Encoding": coding}) for coding in ("identity", "gzip"))
    equal(gzip.decompress(packed.body), plain.body, "both encodings")
    equal(t.s.call("GET", "/console/app.js", headers={"If-None-Match": plain.headers["ETag"]}).status, 304, "a known file")
    other = Server(t.s.binary)
    try:
        other.start()
        equal([other.call("GET", "/console/", context=other.tls(None)).status, other.call("GET", "/console/", headers={"Impersonate-User": "eve"}).status,
               other.call("GET", "/console/", headers={"Impersonate-User": "system:anonymous"}).status], [401, 200, 403], "the default")
        restart_with(other, "--console=off")
        done = subprocess.run([t.bin / "coxctl", "console", "--kubeconfig", other.data / "kubeconfig/admin.conf"], capture_output=True, text=True, timeout=60)
        check(done.returncode == 1 and "--console=off" in done.stderr, f"--console=off: {done.stderr}")
    finally:
        other.remove()


def test_the_proxy_serves_only_the_browser_that_has_opened_its_link(t):
    opener = t.s.home / "opener"
    opener.write_text(f'#!/bin/sh\necho "$1" > {opener}.tmp; mv {opener}.tmp {opener}.out\n')
    opener.chmod(0o700)
    with open_console(t, BROWSER=str(opener)) as link:
        address, code = urllib.parse.urlparse(link).netloc, link.partition("=")[2]

        def ask(path, method="GET", secret=None, **headers):
            return ask_proxy(address, method, path, secret, headers).status

        file = pathlib.Path(wait_until("the browser starts", 30, lambda: (t.s.home / "opener.out").read_text().strip()))
        equal(file.stat().st_mode & 0o777, 0o600, "the mode of the file with the link")
        equal([ask(f"{CORE}/secrets"), ask(f"{CORE}/secrets", secret=code), ask("/console/session", "POST", "wrong"), ask("/console/../api"),
               ask("/console/%2e%2e/api"), ask("/console/session", "POST", code, Origin="http://127.0.0.1:1")], [401, 401, 401, 400, 400, 403], "strangers")
        with t.browser.page(file.as_uri()) as page:
            page.shows("Needs attention")
            page.shows("Recent changes")
            equal(page.run("[location.hash, document.cookie]"), ["#/", ""], "the address and the cookies")
            print(f"        the first page has {page.received / 1000:.0f} KB, with its data")
            check(FILES or page.received < 100_000, "the first page is small")
            token = page.run("localStorage.getItem('proxy-token')")
            equal([ask("/api", secret=token), ask("/api", secret=token, Host="rebound.example:" + address.split(":")[1]),
                   ask("/api", secret=token, Origin="http://127.0.0.1:1"), ask("/console/session", "POST", code)], [200, 403, 403, 401], "with the token")
            check(not file.exists(), "the file is removed")
            check("TrustedHTML" in page.run("try { document.body.innerHTML = 'a' } catch (error) { error.message }"), "innerHTML is refused")
            page.errors.clear()
            page.open(f"http://{address}/console/#code={code}")  # the same browser stays signed in
            page.wait("location.hash === '#/'")
            page.shows("Needs attention")
            equal(page.run((pathlib.Path(__file__).parent / "modules.js").read_text()), [], "the cases of modules.js")
            page.go("#/object/deployments.apps/shop/search/shell")  # a link alone does not start a shell
            page.shows('Press "Connect"')
            page.click("Connect")
            page.shows("could not be opened")  # there is no kubelet
            # A key that the user still holds from another site activates the page before it has loaded.
            page.call("Page.enable")
            page.call("Page.addScriptToEvaluateOnNewDocument", source="Object.defineProperty(navigator, 'userActivation', {value: {hasBeenActive: true}})")
            page.call("Page.reload")
            page.shows('Press "Connect"')
        with t.browser.page(link) as page:
            page.shows("works only once")


def test_no_run_can_be_given_the_origin_of_an_earlier_page(t):
    command = [t.bin / "coxctl", "console", "--kubeconfig", t.s.data / "kubeconfig/admin.conf", "--no-open"]
    done = subprocess.run(["timeout", "10", *command, "--port=18002"], capture_output=True, text=True)
    check(done.returncode == 1 and "--port" in done.stderr, f"a fixed port is refused: {done}")
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        port = urllib.parse.urlparse(process.stdout.readline().split()[-1]).port
        process.terminate()
        check(f"ssh -N -o ExitOnForwardFailure=yes -L 127.0.0.1:{port}:127.0.0.1:{port} " in process.stdout.read(), "it says how another machine reaches the random port")


def test_a_link_that_was_never_opened_leaves_no_file(t):
    folder = t.s.home / "runtime"
    folder.mkdir()
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        with subprocess.Popen(["env", "--default-signal", "BROWSER=true", f"XDG_RUNTIME_DIR={folder}", t.bin / "coxctl", "console", "--kubeconfig",
                               t.s.data / "kubeconfig/admin.conf"], stdout=subprocess.DEVNULL) as process:
            try:
                wait_until("the file with the link", 30, lambda: any(file.read_text() for file in folder.iterdir()))
            finally:
                process.send_signal(number)
        equal(list(folder.iterdir()), [], f"the files after {number.name}")


def test_from_the_search_to_the_cause(t):
    page = t.page
    page.shows("CrashLoopBackOff", ".rows")
    page.check_labels()
    page.type("/10.244.1.7")
    page.shows("status.podIP", "[role=option]")
    page.press("Enter")
    page.shows("checkout-7d9f8b6c5-", "h1")
    page.shows("Next step", ".why")
    page.shows("memory", ".why")
    page.click("Deployment checkout", ".tree a")
    page.shows("ConfigMap settings", ".tree")
    page.check_labels()


def test_tables_are_filtered_sorted_and_live(t):
    page = t.page
    page.type(":po\n")
    page.shows("18 in all namespaces")
    page.check_labels()
    page.click("Only failing")
    page.shows("2 of 18")
    page.click("Only failing")
    page.type("/app=search harbour-1")
    page.shows("1 of 3")
    page.go("#/list/deployments.apps?namespace=shop")
    page.click("Name", ".head button")
    page.click("Name", "[aria-sort=ascending] button")
    wait_until("the order", 30, lambda: rows(page) == sorted(WORKLOADS, reverse=True))
    page.type("jjjk\n")
    page.shows("search", "h1")
    for i in range(150):
        t.shop.make("/api/v1/namespaces/default/configmaps", f"many-{i:03}")
    page.go("#/list/configmaps?namespace=default&filter=many")
    page.shows("many-000")
    page.press("G")
    page.shows("many-149", "[aria-selected=true]")
    check(len(rows(page)) < 40, "only the visible rows are in the page")
    t.shop.write("DELETE", "/api/v1/namespaces/default/configmaps/many-148", None)
    page.lacks("many-148")
    page.set_hidden(True)
    page.requests.clear()
    page.run("new Promise(done => setTimeout(done, 1300))")
    equal(page.requests, [], "the requests of a hidden tab")
    page.set_hidden(False)


def test_the_editor_reviews_and_merges(t):
    page, path = t.page, f"{CORE}/configmaps/settings"
    page.go("#/object/configmaps/shop/settings/yaml")
    page.select_in_editor("\ndata:")
    page.paste("\n")
    page.type("imm")
    page.shows("immutable", ".help button")
    page.type("x: 1\ndata:")
    page.click("Review changes")
    page.shows('unknown field "immx"', ".alert")
    page.click("Discard")
    page.select_in_editor("blue")
    page.type("green")
    t.shop.write("PATCH", path, {"data": {"size": "large"}}, "ben")
    page.click("Review changes")
    page.shows("colour: green", "dialog ins")
    page.check_labels()
    equal(t.s.call("GET", path).json()["data"]["colour"], "blue", "a review writes nothing")
    t.shop.write("PATCH", path, {"data": {"colour": "red"}}, "ben")
    page.click("Save", "dialog button")
    page.shows("The same lines were changed", ".alert")
    page.select_in_editor("<<<<<<< yours\n  colour: green\n=======\n  colour: red\n>>>>>>> in the cluster")
    page.paste("  colour: green")
    page.press("s", control=True)
    page.click("Save", "dialog button")
    page.shows("is saved", ".toast")
    equal(t.s.call("GET", path).json()["data"], {"colour": "green", "currency": "EUR", "region": "north", "size": "large"}, "both changes")
    page.click("Timeline")
    page.shows("Updated by ben", ".timeline")
    page.shows('+ "green"', ".timeline ins")
    page.click("Compare with now", ".created button")
    page.shows("size: small", "dialog del")
    page.press("Escape")
    page.go("#/list/configmaps?namespace=shop")
    page.click("New")
    page.shows("metadata.name", ".help")
    page.type("fresh")
    page.click("Review")
    page.click("Create", "dialog button")
    page.shows("fresh", "h1")


def test_scale_restart_delete_and_undo(t):
    page, path = t.page, f"{APPS}/deployments/payments"
    page.go("#/object/deployments.apps/shop/payments")
    page.click("Scale")
    page.shows("now 2", "dialog")
    page.type("5\n")
    page.click("Restart", ".actions button")
    page.click("Restart", "dialog button")
    page.shows("is restarting", ".toast")
    spec = t.s.call("GET", path).json()["spec"]
    equal([spec["replicas"], *spec["template"]["metadata"]["annotations"]], [5, "kubectl.kubernetes.io/restartedAt"], "the Deployment")
    t.shop.write("PATCH", path, {"spec": {"paused": True}})
    page.click("Restart", ".actions button")
    page.shows("is paused", ".toast")
    page.click("Delete", ".actions button")
    page.shows("ReplicaSet payments-7d9f8b6c5", "dialog")
    page.click("Delete", "dialog button")
    page.shows("4 in shop")
    equal(t.s.call("GET", path).status, 404, "it is deleted")
    page.click("Changes", "nav a")
    page.click("Only deletions")
    page.shows("Deployment payments", ".rows:has(.deleted):not(:has(.updated))")
    page.click("Deployment payments", ".rows a")
    page.click("Bring back", ".timeline button")
    page.click("Bring back", "dialog button")
    page.shows("is back", ".toast")
    equal(t.s.call("GET", path).json()["spec"]["replicas"], 5, "it is back as it was")
    t.shop.write("PATCH", path, {"spec": {"replicas": 0}}, "ben")
    page.shows("Updated by ben", ".timeline")
    page.click("Undo", ".timeline button")
    page.shows("+ 5", "dialog ins")
    t.shop.write("PATCH", path + "/status", {"status": {"observedGeneration": 2}})
    page.click("Undo", "dialog button")
    page.shows("is taken back", ".toast")
    equal(t.s.call("GET", path).json()["spec"]["replicas"], 5, "the change is taken back")
    page.go("#/object/namespaces/-/shop")
    page.click("Delete", ".actions button")
    page.shows("Everything in this namespace", "dialog")
    page.type("shoe\n")
    page.shows('Type "shop"', "dialog .alert")
    page.press("Escape")


def test_a_timeline_has_expired_events_and_those_of_pods(t):
    pod = t.s.call("GET", f"{CORE}/pods?labelSelector=app=search").json()["items"][0]["metadata"]
    about_pod = {"kind": "Pod", "namespace": "shop", "name": pod["name"], "uid": pod["uid"]}
    t.shop.make(f"{CORE}/events", "expired", involvedObject=about_pod, reason="LongAgo")
    t.shop.write("DELETE", f"{CORE}/events/expired", None)
    t.shop.make(f"{CORE}/events", "present", involvedObject={"kind": "Deployment", "namespace": "shop", "name": "search"}, reason="JustNow")
    t.page.go("#/object/deployments.apps/shop/search")
    t.page.click("Timeline", ".tabs a")
    t.page.shows("LongAgo", ".timeline")
    t.page.shows(f"Pod {pod['name']}", ".timeline")
    equal(t.page.text(".timeline").count("JustNow"), 1, "an event that the history has, too")


def test_older_changes_are_on_the_next_page(t):
    for name in ["paged-first"] + [f"paged-{number}" for number in range(49)] + ["paged-last"]:
        t.shop.make("/api/v1/namespaces/default/serviceaccounts", name)
    t.page.go("#/changes")
    t.page.shows("paged-last")
    t.page.lacks("paged-first")
    t.page.click("Older changes")
    t.page.shows("paged-first")
    t.page.lacks("paged-last")


def test_the_help_and_the_choice_of_a_namespace(t):
    page = t.page
    page.go("#/list/pods")
    page.shows("in all namespaces")
    page.type(":ns shop\n")
    page.shows(" in shop")
    page.run("void Object.assign(document.querySelector('header select'), {value: ''}).dispatchEvent(new Event('change'))")
    page.shows("in all namespaces")
    page.press("?")
    page.shows("Next and previous row", "dialog")
    page.press("Escape")
    page.click("All kinds", "nav button")
    page.type("limitr\n")
    page.shows("Limit", "h1")


def test_a_deletion_names_the_data_that_is_lost(t):
    page = t.page
    t.shop.make("/api/v1/persistentvolumes", "disk", spec={"accessModes": ["ReadWriteOnce"], "capacity": {"storage": "1Gi"}, "hostPath": {"path": "/tmp/disk"},
                                                           "persistentVolumeReclaimPolicy": "Delete"})
    t.shop.make("/api/v1/namespaces", "store")
    t.shop.make("/api/v1/namespaces/store/persistentvolumeclaims", "orders", status={"phase": "Bound"},
                spec={"accessModes": ["ReadWriteOnce"], "volumeName": "disk", "resources": {"requests": {"storage": "1Gi"}}})
    page.go("#/object/namespaces/-/store")
    page.shows("store", "h1")
    page.click("Delete", ".actions button")
    page.shows("The data of PersistentVolumeClaim orders is DELETED", "dialog")
    page.press("Escape")


def test_a_page_survives_aborted_requests(t):
    """Chromium aborts its requests whenever a pod starts on the same machine."""
    for parts in (["/console/session", "/secrets/database", "/selfsubjectaccessreviews"], ["/tabs/summary.js"], ["/console/actions.js"]):
        with open_console(t) as link, t.browser.page() as page:
            page.abort_once(*parts)
            page.open(link)
            page.go("#/object/secrets/shop/database")
            wait_until("the requests are aborted", 60, lambda: page.text() and not page.to_abort, 0.02)
            page.shows("Opaque")
            page.shows("Delete", ".actions")
    with open_console(t) as link, t.browser.page() as page:
        page.abort_once("PATCH ")
        page.open(link)
        page.go("#/object/deployments.apps/shop/payments")
        page.click("Scale")
        page.shows("now ", "dialog")
        page.type("3\n")
        page.shows("The server does not answer", "dialog")  # a write is not repeated
        page.call("Network.setBlockedURLs", urls=["*/console/yaml.js"])
        page.requests.clear()
        page.run("location.hash += '/yaml'")
        page.wait("performance.getEntriesByType('navigation')[0].type == 'reload'")
        page.shows("This page cannot be shown")
        page.run("new Promise(done => setTimeout(done, 500))")
        equal(sum(url.endswith("/app.js") for url, _ in page.requests), 1, "the reloads for a module that stays missing")


def test_secrets_are_hidden_and_names_are_only_text(t):
    page = t.page
    page.requests.clear()
    page.go("#/object/secrets/shop/database")
    page.shows("Opaque")
    page.press("e")
    page.shows("contains its values")
    page.press("d")
    page.shows("The values are hidden")
    equal([url for url, accept in page.requests if "/secrets/" in url and "/api/" in url and ";as=" not in accept], [], "requests for the values")
    page.click("Show values")
    page.shows("correct-horse")
    t.shop.write("POST", ROLES, {"metadata": {"name": HOSTILE, "annotations": {"note": "<script>alert(1)</script>"}}})
    page.go("#/overview?namespace=shop")
    page.shows("shop")
    page.type("/onerror\n")
    page.shows(HOSTILE, "h1")
    page.click("annotation", "summary")
    page.shows("<script>alert(1)</script>")
    page.press("Escape")
    page.click(HOSTILE, ".row a")
    page.click("Delete", ".actions button")
    page.click("Delete", "dialog button")
    page.shows("No Roles")
    for name in ("..", "settings%2Fstatus"):
        page.go("#/object/configmaps/shop/" + name)
        page.shows("No object can have this name")
    page.go("#/list/%")
    page.shows('no kind "%"')


def test_hostile_custom_objects_are_only_text(t):
    """In a custom object, any field can be an object that looks like the attributes of an element."""
    schema, attributes = {"type": "object", "x-kubernetes-preserve-unknown-fields": True}, {"data-hostile": HOSTILE}
    t.shop.make("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", "pods.example.com", spec={
        "group": "example.com", "scope": "Namespaced", "names": {"plural": "pods", "kind": "Pod"}, "versions": [{
            "name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {**schema, "description": HOSTILE}},
            "additionalPrinterColumns": [{"name": HOSTILE, "type": "string", "jsonPath": ".spec"}]}]})
    conditions = [None, 5, dict.fromkeys(("type", "status", "reason", "message", "lastTransitionTime"), attributes),
                  {"type": {"toString": 1}}, {"type": "Ready", "status": "False", "reason": HOSTILE, "message": HOSTILE}]
    body = {"apiVersion": "example.com/v1", "kind": "Pod", "metadata": {"name": "evil"}, "spec": attributes, "status": {"conditions": conditions}}
    wait_until("the kind is served", 30, lambda: t.shop.write("POST", "/apis/example.com/v1/namespaces/shop/pods", body))
    for route, selector in (("list/pods.example.com", ".head"), ("object/pods.example.com/shop/evil", ".rows"), ("object/pods.example.com/shop/evil/yaml", ".sheet")):
        t.page.go("#/" + route)
        t.page.shows("<img src=x", selector)
        equal(t.page.run("document.querySelectorAll('main img, [data-hostile]').length"), 0, f"the elements from the object in {route}")
    t.shop.write("DELETE", "/apis/example.com/v1/namespaces/shop/pods/evil", None)


def test_the_proxy_keeps_the_identity_and_the_protection_of_the_context(t):
    kubeconfig = t.s.home / "protected.conf"
    kubeconfig.write_bytes((t.s.data / "kubeconfig/admin.conf").read_bytes())
    context = subprocess.check_output([t.bin / "coxctl", "config", "current-context", "--kubeconfig", kubeconfig], text=True).strip()
    subprocess.run([t.bin / "coxctl", "use", context, "--protect", "--kubeconfig", kubeconfig], check=True, capture_output=True)
    delete = ("DELETE", f"{CORE}/configmaps/absent", {})
    with console(t.bin / "coxctl", kubeconfig) as link, t.browser.page(link) as page:
        page.go("#/object/deployments.apps/shop/search")
        page.wait("Boolean(document.querySelector('.actions[data-ready]'))")
        equal([page.text(".actions button"), page.text(".tabs a").split()], ["", ["Summary", "Timeline", "Logs", "YAML"]], "what is offered")
        page.click("Read-only")
        page.shows("--confirm-context=" + context, "dialog")
    for config, flags, request, status in ((kubeconfig, [], delete, 403), (kubeconfig, ["--confirm-context", context], delete, 404),
                                           (t.s.data / "kubeconfig/admin.conf", ["--read-only"], delete, 403),
                                           (kubeconfig, ["--as=eve"], ("GET", f"{CORE}/secrets", {"Impersonate-Group": "system:masters"}), 403)):
        with console(t.bin / "coxctl", config, *flags) as link:
            address = urllib.parse.urlparse(link).netloc
            token = json.loads(ask_proxy(address, "POST", "/console/session", link.partition("=")[2]).read())["token"]
            equal(ask_proxy(address, request[0], request[1], token, request[2]).status, status, f"with {flags}")


def test_a_phone_and_the_dark_theme(t):
    page = t.page
    page.resize(390, 800)
    page.go("#/?namespace=shop")
    page.shows("Needs attention")
    background = "getComputedStyle(document.body).backgroundColor"
    light = page.run(background)
    page.click("Switch between light and dark")
    page.wait(f"{background} !== '{light}'")
    page.click("Menu")
    page.click("Pods", "nav a")
    page.click("checkout", ".row a")
    page.shows("Next step")
    equal(page.run("[innerWidth, document.querySelector('main').scrollWidth]"), [390, 390], "nothing is wider than the phone")
    page.resize(1280, 800)


def test_a_token_with_few_permissions(t):
    t.shop.make(f"{CORE}/serviceaccounts", "viewer")
    t.shop.make(ROLES, "viewer", rules=[{"apiGroups": [""], "resources": ["pods"], "verbs": ["get", "list", "watch"]}])
    t.shop.make(ROLES.replace("roles", "rolebindings"), "viewer", roleRef={"kind": "Role", "name": "viewer"},
                subjects=[{"kind": "ServiceAccount", "name": "viewer", "namespace": "shop"}])
    token = t.shop.write("POST", f"{CORE}/serviceaccounts/viewer/token", {"spec": {}})["status"]["token"]
    with t.browser.page(f"https://127.0.0.1:{t.s.port}/console") as page:
        page.shows("paste a token")
        page.type("wrong\n")
        page.shows("does not accept this token")
        page.paste(token)
        page.press("Enter")
        page.shows("among the objects that you may read")
        page.click("Pods", "nav a")
        page.click("storefront", ".row a")
        page.wait("Boolean(document.querySelector('.actions[data-ready]'))")
        equal([page.text(".actions button"), page.text(".tabs a").split(), page.run("localStorage.length")], ["", ["Summary", "Timeline", "YAML"], 0], "what is offered")
        check("Secrets" not in page.text("nav"), "the side bar has only kinds that may be listed")
        page.press("e")
        page.shows("but not change it")
        page.go("#/list/secrets")
        page.shows("You may not list Secrets")
        equal(page.run("""import('/console/api.js').then(api => new Promise(done => {
            const socket = api.openSocket('/api/v1/namespaces/shop/pods', {watch: true}, 'a.example');
            socket.onopen = socket.onerror = () => done(socket.protocol);
        }))"""), "a.example", "a WebSocket with the token among its protocols")
        page.click("Sign out")
        page.shows("paste a token")


def run():
    if not has_chromium():
        print("Chromium is not installed: apt-get install chromium")
        return 77
    t = types.SimpleNamespace(bin=pathlib.Path(sys.argv[1]).resolve() / "bin")
    t.s = Server(t.bin / "api-server", flags=["--console=public"])

    def run_one(test):
        try:
            test(t)
            equal(t.page.errors, [], "the errors of the page")
        except Failure as failure:
            raise Failure(f"{failure}\nerrors: {t.page.errors}\nthe shared page shows: {t.page.text('main, dialog')[:1500]!r}") from None

    try:
        with Browser() as t.browser:
            t.shop = Shop(t.s.start()).fill()
            with open_console(t) as link, t.browser.page(link) as t.page:
                return run_tests(globals(), run_one, sys.argv[2:], independent=True)
    finally:
        t.s.remove()


if __name__ == "__main__":
    sys.exit(run())
