#!/usr/bin/env python3
"""On a full disk, writes fail with a clear error, reads and watches continue, and the server recovers by itself."""
import base64
import ctypes

from server import *

SIZE_MIB = 96


def own_mounts():
    """Later mounts are seen by this process and its children only."""
    if os.geteuid() != 0:
        raise Skipped("mounting needs root")
    libc = ctypes.CDLL(None, use_errno=True)
    if libc.unshare(0x00020000) != 0:  # CLONE_NEWNS
        raise Skipped("no mount namespaces here")
    subprocess.run(["mount", "--make-rprivate", "/"], check=True)


def small_disk(s):
    """A file system of its own for the server's data."""
    own_mounts()
    subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={SIZE_MIB}m", "tmpfs", s.home], check=True)


def fill_disk(s):
    with open(s.home / "ballast", "wb", buffering=0) as ballast:  # a buffer would fail once more when the file is closed
        try:
            while True:
                ballast.write(b"x" * 65536)
        except OSError:
            pass


def delete(s, path):
    """Deletes an object, and retries when the server asks for it, like Kubernetes' clients. Deletions free space with a delay."""
    deadline = time.monotonic() + 60
    while (answer := s.call("DELETE", path)).status == 429 and time.monotonic() < deadline:
        time.sleep(int(answer.headers["Retry-After"]))
    return answer


@starts_itself
def test_a_failed_fsync_a_restart_and_a_reboot(s):
    """The disk is a thin volume: ext4 in a sparse file, whose pool can run out of space."""
    def shell(commands):
        return subprocess.run(["bash", "-ec", commands], cwd=s.home, capture_output=True, text=True)

    def must(commands):
        done = shell(commands)
        equal(done.returncode, 0, f"{commands}: {done.stderr}")

    def write(prefix):
        for n in range(20):
            equal(s.put_map(f"{prefix}-{n}", {"v": "x"}).status, 201, "a write")

    own_mounts()
    try:
        made = shell("""mkdir -p pool data; mount -t tmpfs -o size=900m tmpfs pool; truncate -s 600M pool/disk
                        mkfs.ext4 -q -b 4096 -E lazy_itable_init=0,lazy_journal_init=0 pool/disk
                        fallocate -l 600M pool/disk; mount -o loop pool/disk data; fstrim data""")
        if made.returncode != 0:
            raise Skipped(f"no ext4 on a loop device here: {made.stderr.strip()}")
        s.start()
        write("before")
        must("sync -f data; mount -o remount,size=$(($(df -k --output=used pool | tail -1)))k pool")
        if s.put_map("large", {"v": "x" * 60000}).status == 201:
            raise Skipped("a full pool does not make an fsync fail here")
        must("mount -o remount,size=900m pool")
        s.stop(signal.SIGKILL)
        s.start()
        write("after")
        s.stop(signal.SIGKILL)
        must("umount data; mount -o loop pool/disk data")  # this empties the page cache, as a reboot does
        s.start()
        names = [item["metadata"]["name"] for item in s.call("GET", MAPS).json()["items"]]
        equal(sum(name.startswith(("before-", "after-")) for name in names), 40, "the acknowledged writes")
    finally:
        s.stop(signal.SIGKILL)
        shell("umount -l data || true; umount -l pool")


@starts_itself
def test_disk_full_and_room_again(s):
    small_disk(s)
    s.start()
    acknowledged, refused = {}, None
    connection = s.connect()
    watch = Watch(s, MAPS + "?watch=1&resourceVersion=0", seconds=30)
    fill_disk(s)
    for n in range(4000):
        answer = s.put_map(f"m{n}", {"v": "x" * 20000}, connection=connection)
        if answer.status != 201:
            refused = answer
            break
        acknowledged[f"m{n}"] = answer.json()["metadata"]["resourceVersion"]
    check(refused is not None, "a full disk refuses writes at last")
    status = refused.json()
    check(refused.status in (500, 507) and status["kind"] == "Status", f"refused with {refused.status}: {refused.body[:300]}")
    check("space" in status["message"].lower(), f"the reason is said: {status['message']}")
    equal(s.call("GET", MAPS + "/m0").status if acknowledged else 200, 200, "reads go on")
    listed = {i["metadata"]["name"] for i in s.call("GET", MAPS).json()["items"]}
    check(set(acknowledged) <= listed, "everything acknowledged is there")
    check(f"m{len(acknowledged)}" not in listed, "what was refused is not")
    for name in acknowledged:
        event = watch.next()
        while event["object"]["metadata"]["name"] == "kube-root-ca.crt":
            event = watch.next()
        equal(event["object"]["metadata"]["name"], name, "watches go on, in order")
    (s.home / "ballast").unlink()
    wait_until("writes are taken again", 20, lambda: s.put_map("after", {}).status == 201)
    equal(watch.next()["object"]["metadata"]["name"], "after", "and seen")
    s.stop(signal.SIGKILL)
    s.start()
    stored = {i["metadata"]["name"]: i["metadata"]["resourceVersion"] for i in s.call("GET", MAPS).json()["items"]}
    check(acknowledged.items() <= stored.items() and "after" in stored, "nothing acknowledged is lost by a kill -9")


@starts_itself
def test_full_disk_can_be_emptied(s):
    """A client fills the store until it is refused. Deletions must still work, even when other programs have filled the rest of the
    disk, and after a kill -9."""
    small_disk(s)
    s.start()
    names, refused = [], None
    for n in range(400):
        answer = s.put_map(f"m{n}", {"v": base64.b64encode(os.urandom(300_000)).decode()})
        if answer.status != 201:
            refused = answer
            break
        names.append(f"m{n}")
    check(refused is not None and refused.status == 507, f"new data is refused early: {refused and refused.status}")
    check("writes resume by themselves" in refused.json()["message"], f"and what to do: {refused.json()['message']}")
    check(len(names) > 20, f"the disk was of some use: {len(names)}")
    equal(s.call("GET", "/readyz").status, 200, "the server stays ready, so that clients can get at it")
    third = len(names) // 3
    for step, mine in enumerate((names[:third], names[third:2 * third], names[2 * third:])):
        if step == 1:
            fill_disk(s)
        if step == 2:
            s.stop(signal.SIGKILL)
            s.start()
        for name in mine:
            answer = delete(s, f"{MAPS}/{name}")
            equal(answer.status, 200, f"step {step}: {name} is deleted ({answer.body[:300]})")
    (s.home / "ballast").unlink()
    wait_until("new data is taken again", 30, lambda: s.put_map("after", {"v": "x" * 100_000}).status == 201)


QUOTA_MIB = 4
FLAGS = dict.fromkeys(("test_full_store_starts_again", "test_large_objects_with_finalizers_leave_a_full_store"),
                      ["--store-memory-quota-bytes", str(QUOTA_MIB << 20)])


def test_large_objects_with_finalizers_leave_a_full_store(s):
    """After new objects are refused, a client continues with small changes until the store refuses those, too."""
    def patch(name, body):
        return s.call("PATCH", f"{MAPS}/{name}", body, {"Content-Type": "application/merge-patch+json"}).status

    names = []
    while s.call("POST", MAPS, {"metadata": {"name": f"m{len(names)}", "finalizers": ["example.com/a", "example.com/b"]},
                                "data": {"v": "x" * 200_000}}).status == 201:
        names.append(f"m{len(names)}")
        check(len(names) < 1000, "the store refuses new objects at last")
    steps = 0
    while (status := patch(names[steps % len(names)], {"data": {f"k{steps}": "x" * 3_500}})) == 200:
        steps += 1
        check(steps < 1000, "the store refuses changes at last")
    # There may be no accepted change, because the store notices its size late, and can have taken one more large object.
    equal(status, 507, "the last change is refused for lack of space")
    for name in names:
        equal(delete(s, f"{MAPS}/{name}").status, 200, f"{name} is marked")
        equal(patch(name, {"metadata": {"finalizers": ["example.com/b"]}}), 200, f"{name} loses a finalizer")
        equal(patch(name, {"metadata": {"finalizers": []}}), 200, f"{name} loses its last finalizer")
    wait_until("new data is taken again", 30, lambda: s.put_map("after", {"v": "x" * 100_000}).status == 201)


def test_full_store_starts_again(s):
    """The store is full, and a client deletes the Service kubernetes. An api-server that starts then recreates the Service, and
    clients can free space."""
    service, names = "/api/v1/namespaces/default/services/kubernetes", []
    for size in (500_000, 50_000, 5_000, 500, 50):
        while s.put_map(f"m{len(names)}", {"v": "x" * size}).status == 201:
            names.append(f"m{len(names)}")
            check(len(names) < 1000, "the store refuses new data at last")
    equal(s.call("DELETE", service).status, 200, "the Service is deleted")
    while s.put_map(f"m{len(names)}", {}).status == 201:  # uses up the space that the Service has freed
        names.append(f"m{len(names)}")
    s.stop()
    s.start()
    equal(s.call("GET", service).status, 200, "the Service is back")
    equal(s.put_map("more", {}).status, 507, "the store is still full")
    for name in names:
        equal(s.call("DELETE", f"{MAPS}/{name}").status, 200, f"{name} is deleted")
    wait_until("new data is taken again", 30, lambda: s.put_map("after", {"v": "x" * 100_000}).status == 201)


@starts_itself
def test_a_store_that_has_filled_its_address_space_starts_again(s):
    limited = s.home / "limited"
    limited.write_text(f'#!/bin/sh\nulimit -v {1 << 20}\nexec "{os.path.abspath(s.binary)}" "$@"\n')
    limited.chmod(0o755)
    s.binary = limited
    s.start()
    data = {"a": base64.b64encode(os.urandom(750_000)).decode()}
    refusal = next(answer for n in range(1000) if (answer := s.put_map(f"m{n}", data)).status != 201)
    equal(refusal.status, 507, "the memory quota")
    s.stop()
    s.start()
    equal(s.call("DELETE", f"{MAPS}/m0").status, 200, "a deletion after the restart")


@starts_itself
def test_a_start_without_any_room_says_what_to_do(s):
    """Another program has filled the disk after the store had used up its reserve."""
    small_disk(s)
    try:
        s.start()
        equal(s.put_map("kept", {}).status, 201, "a write")
        s.stop(signal.SIGKILL)
        subprocess.run(["rm", "-r", s.data / "store/reserve"], check=True)
        subprocess.run(["fallocate", "--keep-size", "-l", "64K", s.log], check=True)  # disk space for the message
        fill_disk(s)
        refuses_to_start(s, "Free some space")
        (s.home / "ballast").unlink()
        s.start()
        equal(s.call("GET", MAPS + "/kept").status, 200, "the write")
    finally:
        s.stop(signal.SIGKILL)
        subprocess.run(["umount", "-l", s.home], check=True)


if __name__ == "__main__":
    main(globals())
