"""Flow 14: real pulls from a registry, with and without credentials, and their error messages."""
import time

from cluster import IMAGE, check, wait_until
from flows.manifests import namespace, pod
from registry import Registry

NS = "pulls"


def saved_image(c):
    return c.engine.saved_image(IMAGE)


def one(name, image, policy="Always", secret=""):
    secrets = f"  imagePullSecrets: [{{name: {secret}}}]\n" if secret else ""
    return pod(name, NS, f"""  terminationGracePeriodSeconds: 1
{secrets}  containers: [{{name: c, image: "{image}", imagePullPolicy: {policy}, command: [/bin/sleep, "1000"]}}]
""")


def status(c, name):
    return c.get("pod", name, "-n", NS)["status"]["containerStatuses"][0]


def waiting(c, name):
    return status(c, name)["state"].get("waiting", {})


def events(c, name, reason):
    return [e["message"] for e in c.get(
        "events", "-n", NS, "--field-selector", f"involvedObject.name={name},reason={reason}")["items"]]


def test_pull_by_tag_and_digest(c):
    c.apply(namespace(NS))
    registry = Registry(saved_image(c), "team/app")
    try:
        c.apply(one("tag", f"{registry.address}/team/app:1"))
        c.wait_ready(NS, "app=tag", 1)
        check(events(c, "tag", "Pulling") == [f'Pulling image "{registry.address}/team/app:1"'], "a Pulling event")
        check("Successfully pulled image" in events(c, "tag", "Pulled")[0], "a Pulled event")
        check(registry.digest in status(c, "tag")["imageID"], f"the digest: {status(c, 'tag')['imageID']}")
        c.engine.remove_image(f"{registry.address}/team/app:1")
        c.apply(one("digest", f"{registry.address}/team/app@{registry.digest}", "IfNotPresent"))
        c.wait_ready(NS, "app=digest", 1)
        before = len(registry.requests)
        c.apply(one("present", f"{registry.address}/team/app@{registry.digest}", "IfNotPresent"))
        c.wait_ready(NS, "app=present", 1)
        check(len(registry.requests) == before, "what is present is not asked for")
    finally:
        registry.stop()


def test_credentials(c):
    registry = Registry(saved_image(c), "private/app", password="pass word")
    image = f"{registry.address}/private/app:1"
    try:
        c.kubectl("create", "secret", "docker-registry", "good", "-n", NS, f"--docker-server={registry.address}",
                  "--docker-username=robot", "--docker-password=pass word")
        c.kubectl("create", "secret", "docker-registry", "bad", "-n", NS, f"--docker-server={registry.address}",
                  "--docker-username=robot", "--docker-password=wrong")
        c.apply(one("none", image) + "---" + one("bad", image, secret="bad") + "---" + one("good", image, secret="good"))
        c.wait_ready(NS, "app=good", 1)
        for name in ("none", "bad"):
            wait_until(f"{name} is refused", 20, lambda: waiting(c, name).get("reason") in ("ErrImagePull", "ImagePullBackOff"))
            check("pass word" not in str(c.get("pod", name, "-n", NS)), "no password leaks")
    finally:
        registry.stop()


def test_a_private_image_on_the_node_needs_its_credentials(c):
    # The label makes this image differ from the node's existing image, which all pods may use.
    registry = Registry(saved_image(c), "private/own", password="pass word", labels={"private": "yes"})
    image = f"{registry.address}/private/own:1"
    try:
        c.kubectl("create", "secret", "docker-registry", "own", "-n", NS, f"--docker-server={registry.address}",
                  "--docker-username=robot", "--docker-password=pass word")
        c.apply(one("owner", image, "IfNotPresent", "own"))
        c.wait_ready(NS, "app=owner", 1)
        short_id = c.engine.image_id(image)[:12]
        c.apply("---".join([one("second", image, "Never", "own"), one("by-name", image, "Never"),
                            one("by-id", f"sha256:{short_id}", "Never")]))
        c.wait_ready(NS, "app=second", 1)
        for name in ("by-name", "by-id"):
            wait_until(f"{name} is refused", 20, lambda: events(c, name, "ErrImageNeverPull"))
    finally:
        registry.stop()


def test_a_registry_cannot_replace_the_files_of_another_image(c):
    """containerd takes the files of an image from the first of its names."""
    registries = [Registry(saved_image(c), "team/shared", labels={"shared": "yes"}) for _ in range(2)]
    hostile, honest = sorted(registries, key=lambda registry: registry.address)
    copy, original = (f"{registry.address}/team/shared:1" for registry in (hostile, honest))
    try:
        for name, image in (("original", original), ("copy", copy)):
            c.apply(one(name, image))
            c.wait_ready(NS, f"app={name}", 1)
        hostile.move_tag(["planted"])
        c.apply(one("mover", copy))
        wait_until("the pull fails", 30, lambda: events(c, "mover", "Failed"))
        c.kubectl("delete", "pod", "mover", "copy", "original", "-n", NS, "--now")
        c.apply(one("victim", original, "IfNotPresent"))
        c.wait_ready(NS, "app=victim", 1)
        files = c.kubectl("exec", "victim", "-n", NS, "--", "/bin/sh", "-c", "echo /*")
        check("/bin" in files and "planted" not in files, f"it has the files of its image: {files}")
    finally:
        for registry in registries:
            registry.stop()


def test_failed_pulls_are_reported_and_recover(c):
    registry = Registry(saved_image(c), "team/app")
    image = f"{registry.address}/team/none:1"
    try:
        c.apply(one("missing", image))
        wait_until("back-off", 30, lambda: waiting(c, "missing").get("reason") == "ImagePullBackOff")
        check(f'Back-off pulling image "{image}"' in waiting(c, "missing")["message"], "what backs off")
        check(any(m.startswith(f'Failed to pull image "{image}": ') for m in events(c, "missing", "Failed")), "why")
        registry.repository = "team/none"
        wait_until("it starts once the image is there", 40, lambda: status(c, "missing")["ready"])
    finally:
        registry.stop()


def test_an_image_with_megabytes_of_labels_is_refused(c):
    """Docker includes the labels in every list, so such an image would keep the node busy as long as it exists."""
    registry = Registry(saved_image(c), "team/labels", labels={"a": "x" * 3_000_000})
    image = f"{registry.address}/team/labels:1"
    try:
        c.apply(one("labels", image, "IfNotPresent"))
        wait_until("it is refused", 30, lambda: any("more than 1 MiB" in m for m in events(c, "labels", "Failed")))
        wait_until("a pause before the next pull", 30, lambda: waiting(c, "labels").get("reason") == "ImagePullBackOff")
        check("team/labels" not in c.engine.images(), "it is deleted")
        # The user's image is kept, even when a pod asks for it.
        c.engine.pull(image)
        c.kubectl("delete", "pod", "labels", "-n", NS, "--now")
        c.apply(one("labels", image))
        wait_until("it is refused again", 30, lambda: "more than 1 MiB" in waiting(c, "labels").get("message", ""))
        check("team/labels" in c.engine.images(), "it is still there")
        c.engine.remove_image(image)
    finally:
        registry.stop()


def test_a_hanging_pull_leaves_the_node_ready(c):
    """Without a DNS resolver, Docker's lookup of a registry takes 20 s and blocks other lookups. The node must stay ready."""
    c.kubectl("run", "lost-image", "-n", NS, "--image=registry.invalid/none:1")
    end = time.monotonic() + 25
    while time.monotonic() < end:
        check(c.node_ready(), "the node stays ready")
        time.sleep(0.5)
    check(waiting(c, "lost-image"), "the pod waits")
    c.kubectl("delete", "namespace", NS, "--wait=false")
