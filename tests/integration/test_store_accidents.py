#!/usr/bin/env python3
"""Accidents of a group: a power loss after shrinking, lost disks, and the return of an old copy of a directory. No acknowledged
write may be lost silently, and the operator must be able to recover."""
import re

from server import *
from test_disk import own_mounts
from test_store_admin import Member, coxctl, maps, put_maps, revision, with_group


def copy_of(member, name):
    """Copies the member's data including the file STORE, as a snapshot of the machine would."""
    shutil.copytree(member.data / "store", member.home / name)
    shutil.copy(member.data / "STORE", member.home / f"{name}.note")


def put_back(member, name):
    shutil.rmtree(member.data / "store")
    os.rename(member.home / name, member.data / "store")
    os.rename(member.home / f"{name}.note", member.data / "STORE")


def reason(member):
    return member.call("GET", "/readyz?verbose").body.decode()


def says(member, words, seconds=20):
    wait_until(f"member {member.id} says {words!r}", seconds, lambda: words in reason(member))


def is_refused(member, words):
    member.launch()
    wait_until("it refuses to start", 30, lambda: member.process.poll() is not None)
    member.process = None
    check(words in member.log.read_text().splitlines()[-1], f"it says why: {member.log.read_text()[-500:]}")


def tree(directory):
    return sorted(str(p.relative_to(directory)) for p in directory.rglob("*") if p.parent.name != "state")


def run_coxctl(member, *arguments):
    binary = pathlib.Path(member.binary).with_name("coxctl")
    return subprocess.run([str(a) for a in (binary, *arguments)], capture_output=True, text=True, timeout=60)


def swap(a, b):
    aside = a.with_name("aside")
    for source, target in ((a, aside), (b, a), (aside, b)):
        os.rename(source, target)


@with_group
def test_the_last_member_comes_back_alone(s, group):
    """The group shrinks from three members to one, which is then killed. It must restart without the removed members."""
    one = group.members[1]
    put_maps(one, "three", 10)
    if group.leader() != 1:
        coxctl(one, "store", "transfer-leader", 1)
    for gone in (2, 3):
        said = coxctl(one, "store", "member", "remove", gone)
        check("removed permanently" in said and "disable its service" in said, f"member {gone} is removed: {said}")
        member = group.members[gone]
        wait_until("it ends by itself", 20, lambda: member.process.poll() is not None)
        shutil.rmtree(member.data)
    put_maps(one, "one", 50)
    for _ in range(2):
        one.stop(signal.SIGKILL)
        one.launch()
        wait_until("it is ready", 20, one.well)
        equal(len([n for n in maps(one) if n.startswith(("one-", "three-"))]), 60, "everything that was acknowledged")


def test_the_same_snapshot_is_restored_again(s):
    """No revision is reused and no old watch continues, even if a clock that was ahead has produced higher revisions."""
    snapshot = s.home / "a.snap"
    put_maps(s, "saved", 5)
    coxctl(s, "store", "snapshot", "save", snapshot)
    seen = [revision(s)]
    for attempt in range(2):
        s.stop()
        os.rename(s.data / "store", s.home / f"store-{attempt}")
        coxctl(s, "store", "snapshot", "restore", snapshot, "--data-dir", s.data)
        s.start()
        check(revision(s) > seen[-1], f"the revision is above all earlier ones: {revision(s)}, {seen}")
        put_maps(s, f"restored-{attempt}", 10 + 20 * attempt)
        seen.append(revision(s))
    an_hour_ahead = seen.pop() + 3_600_000_000
    for old in (*seen, an_hour_ahead):
        watch = Watch(s, f"{MAPS}?watch=1&resourceVersion={old}")
        event = watch.next()
        equal((event["type"], event["object"]["code"]), ("ERROR", 410), f"a watch from {old}")
        watch.close()


def test_a_store_that_is_not_mounted(s):
    """An api-server without other members cannot ask them if it is new."""
    equal(s.put_map("kept", {}).status, 201, "an object")
    s.stop()
    os.rename(s.data / "store", s.home / "unmounted")
    refuses_to_start(s, "Is its disk mounted?")
    shutil.rmtree(s.data / "store", ignore_errors=True)
    os.rename(s.home / "unmounted", s.data / "store")
    s.start()
    check("kept" in maps(s), "the object is there when the disk is mounted again")


def test_a_copy_of_the_store_below_its_volume(s):
    own_mounts()
    store, volume = s.data / "store", s.home / "volume"
    mount = lambda: subprocess.run(["mount", "--bind", volume, store], check=True)
    unmount = lambda: subprocess.run(["umount", "-l", store], capture_output=True)
    s.stop()
    shutil.copytree(store, volume)
    try:
        mount()
        s.start()
        put_maps(s, "new", 1)
        s.stop()
        unmount()
        refuses_to_start(s, "Mount the volume")
        mount()
        s.start()
        check("new-0" in maps(s), "the object is there when the volume is mounted again")
        s.stop()
    finally:
        unmount()
    shutil.rmtree(store)
    os.rename(volume, store)
    (s.data / "STORE").unlink()
    s.start()
    check("new-0" in maps(s), "the store can leave its volume")


def test_an_old_copy_of_the_store_of_a_single_api_server(s):
    """The copy is taken while the api-server runs, so the member's start count cannot reveal that the copy is old."""
    store, copy, newest = s.data / "store", s.home / "copy", s.home / "newest"
    s.process.send_signal(signal.SIGSTOP)
    os.waitpid(s.process.pid, os.WUNTRACED)
    shutil.copytree(store, copy)
    s.process.send_signal(signal.SIGCONT)
    put_maps(s, "new", 1)
    s.stop()
    os.rename(store, newest)
    shutil.copytree(copy, store)
    for _ in range(3):
        refuses_to_start(s, "is an old copy")
    shutil.rmtree(store)
    os.rename(newest, store)
    s.start()
    check("new-0" in maps(s), "the newest folder is accepted")
    s.stop()
    shutil.rmtree(store)
    os.rename(copy, store)
    (s.data / "STORE").unlink()
    s.start()
    check("new-0" not in maps(s), "the operator can choose the copy")


def test_a_restore_continues_above_revisions_that_are_ahead_of_the_clock(s):
    snapshot = s.home / "snapshot"
    coxctl(s, "store", "snapshot", "save", snapshot)
    s.stop()
    ahead = int(time.time() + 86400) * 1_000_000
    note, given = s.data / "STORE", ahead
    for _ in range(2):  # the second restore finds the same file STORE, as after a crash
        note.write_text(re.sub(r"revision \d+", f"revision {ahead}", note.read_text()))
        shutil.rmtree(s.data / "store")
        coxctl(s, "store", "snapshot", "restore", snapshot, "--data-dir", s.data)
        s.start()
        check(revision(s) > given, f"revision {revision(s)} is above {given}")
        put_maps(s, "new", 20)
        given = revision(s)
        s.stop()


def test_the_log_from_before_a_restore(s):
    """The log was on a volume, which the next boot mounts in the restored store."""
    snapshot, store, lost = s.home / "a.snap", s.data / "store", s.home / "lost"
    coxctl(s, "store", "snapshot", "save", snapshot)
    s.stop(signal.SIGKILL)
    os.rename(store, lost)
    coxctl(s, "store", "snapshot", "restore", snapshot, "--data-dir", s.data)
    s.start()
    put_maps(s, "new", 5)
    s.stop(signal.SIGKILL)
    swap(lost / "raft", store / "raft")
    refuses_to_start(s, "is not the log of this store")
    (store / "raft/ID").unlink()  # earlier releases wrote no such file
    refuses_to_start(s, "is not the log of this store")
    swap(lost / "raft", store / "raft")
    # If both files are missing, an earlier release wrote the directory. If one is missing, the member's first start was interrupted.
    for missing in ((), ("ID", "raft/ID"), ("ID",)):
        for name in missing:
            (store / name).unlink()
        s.start()
        equal(len([n for n in maps(s) if n.startswith("new-")]), 5, f"everything, without {missing}")
        equal((store / "ID").read_text(), (store / "raft/ID").read_text(), "the id of the log")
        s.stop(signal.SIGKILL)


@with_group
def test_a_store_accepts_its_own_log_after_a_start_with_a_wrong_log(s, group):
    """The wrong log was opened more often than the right one."""
    one, two = group.members[1], group.members[2]
    put_maps(one, "m", 5)
    one.stop(signal.SIGKILL)
    log, wrong = one.data / "store/raft", one.home / "wrong"
    two.stop()
    shutil.copytree(two.data / "store/raft", wrong)
    two.launch()
    (wrong / "STARTS").write_text("coxswain starts 1\nself 9\n")
    swap(wrong, log)
    one.launch()
    wait_until("it does not start", 20, lambda: one.process.poll() is not None)
    check("is not the log of this store" in one.log.read_text(), "it says why")
    said = coxctl(one, "store", "member", "force-alone", "--data-dir", one.data, code=1)
    check("is not the log of this store" in said, f"force-alone refuses it, too: {said}")
    swap(wrong, log)
    one.launch()
    wait_until("it is ready with its own log", 30, one.well)
    equal(len([n for n in maps(one) if n.startswith("m-")]), 5, "everything")


@with_group
def test_the_way_out_of_a_lost_majority(s, group):
    one, two, three = (group.members[i] for i in (1, 2, 3))
    put_maps(one, "m", 30)
    wait_until("all agree", 20, lambda: "equal: 3 members" in coxctl(one, "store", "hash"))
    data = ("--data-dir", one.data)
    status = one.call("GET", "/store/v1/status").json()
    check("another process" in coxctl(one, "store", "member", "force-alone", *data, code=1), "not while it runs")
    for member in (one, two, three):
        member.stop(signal.SIGKILL)
    before = tree(one.data / "store")
    segment = max((one.data / "store").glob("*/*.wal"))
    with_torn_end = segment.read_bytes()[:-4] + b"torn"
    segment.write_bytes(with_torn_end)
    said = run_coxctl(one, "store", "member", "force-alone", *data)
    check(segment.read_bytes() == with_torn_end, "the log is unchanged")
    check("WARNING: the end of the log is damaged" in said.stdout, f"it warns of the unreadable end: {said.stdout}")
    equal(said.returncode, 1, "without --yes")
    check("The consequences" in said.stdout and "is lost" in said.stdout and two.peer in said.stdout, f"what it costs: {said.stdout}")
    term, index = map(int, re.search(r"ends with term (\d+), index (\d+)", said.stdout).groups())
    check(term > 1_000_000 > index >= int(status["appliedIndex"]), f"how to choose among members: {status} {said.stdout}")
    check("only a preview" in said.stderr, f"what it did: {said.stderr}")
    check(set(before) <= set(tree(one.data / "store")), "everything is still there")
    check("now the only member" in coxctl(one, "store", "member", "force-alone", "--yes", *data), "done")
    check((one.data / "store.before-force-alone/MEMBER").exists(), "the old data is kept")
    one.launch()
    wait_until("it is ready, alone", 20, one.well)
    equal(len([n for n in maps(one) if n.startswith("m-")]), 30, "with everything")
    two.launch()  # the member returns unexpectedly
    says(two, "belongs to cluster")
    put_maps(one, "alone", 5)
    equal(two.call("GET", MAPS).status, 503, "it has no part in the new cluster")
    members = one.call("GET", "/store/v1/members").json()["members"]
    equal([m["id"] for m in members if m.get("inGroup")], ["1"], "the members")
    added = coxctl(one, "store", "member", "add", "four", "--peer-address", "127.0.0.1:1")
    check("--member-id 4" in added, f"no id is given twice: {added}")
    one.stop(signal.SIGKILL)
    one.launch()
    wait_until("it comes back", 20, one.well)
    equal(len([n for n in maps(one) if n.startswith(("m-", "alone-"))]), 35, "with what it wrote alone")


@with_group
def test_a_local_snapshot_after_a_crash_says_what_it_lacks(s, group):
    """A member persists its commit index only when it writes later entries."""
    one = group.members[group.leader()]
    put_maps(one, "m", 5)
    for member in (one, *(m for m in group.members.values() if m is not one)):
        member.stop(signal.SIGKILL)
    one.launch()
    ask = ("--kubeconfig", one.data / "kubeconfig/admin.conf", "store", "snapshot", "save", "--local", s.home / "local.snap")
    wait_until("it answers", 30, lambda: one.call("GET", "/store/v1/status").status == 200)
    status = one.call("GET", "/store/v1/status").json()
    said = run_coxctl(one, *ask)
    equal(said.returncode, 0, f"the snapshot is saved: {said.stderr}")
    # The latest commit index is on disk only if an election happened just before the crash.
    equal("force-alone keeps these writes" in said.stderr, status["lastIndex"] > status["appliedIndex"], f"the warning: {status}")


@with_group
def test_members_without_their_disks_begin_no_empty_cluster(s, group):
    one, two, three = (group.members[i] for i in (1, 2, 3))
    put_maps(one, "m", 30)
    wait_until("all have said who they are", 20, lambda: "<unknown>" not in coxctl(one, "store", "status"))
    wait_until("all agree", 20, lambda: "equal: 3 members" in coxctl(one, "store", "hash"))
    for member in (one, two, three):
        member.stop(signal.SIGKILL)
    for member in (two, three):
        os.rename(member.data / "store", member.home / "disk")
        member.launch()
        wait_until("it does not start", 20, lambda: member.process.poll() is not None)
        check("Is its disk mounted?" in member.log.read_text(), "it says why")
        flags = member.flags
        member.flags = flags + ["--initial-cluster-state", "existing", "--cluster-id", "any"]
        member.launch()
        wait_until("it does not start with the flags of a member that was added", 20, lambda: member.process.poll() is not None)
        check(not (member.data / "store/MEMBER").exists(), "it has made no new directory")
        member.flags = flags
        (member.data / "STORE").unlink()  # as if the whole data directory were lost
        member.launch()
    for member in (two, three):
        says(member, "has an empty data directory, and waits for member 1:")
    one.launch()
    for member in (two, three):
        says(member, "has an empty data directory, but member 1 has data of this group")
        says(member, "member force-alone")
    one.stop()
    # The operator tells the empty members not to wait for the member with the data. They stop serving when that member returns.
    for member in (two, three):
        member.stop()
        shutil.rmtree(member.data / "store")
        (member.data / "STORE").unlink(missing_ok=True)
        member.flags += ["--initial-cluster-timeout-seconds", "1"]
        member.launch()
    for member in (two, three):
        wait_until("the new group begins without the one that does not answer", 40, member.well)
    watch = Watch(two, MAPS + "?watch=1&fieldSelector=metadata.name%3Dm-0")
    one.launch()
    for member in (two, three):
        says(member, "began with an empty data directory, but member 1 has data of this group")
        for query in ("", "?resourceVersion=0", "/m-0?resourceVersion=0", "?watch=1&resourceVersion=0&timeoutSeconds=5"):
            equal(member.call("GET", MAPS + query).status, 503, f"it serves nothing any more: {query}")
    equal(watch.next()["type"], "ERROR", "the watch that it had has ended")
    watch.close()
    for member in (two, three):
        member.stop()
        shutil.rmtree(member.data / "store")
        os.rename(member.home / "disk", member.data / "store")
        member.launch()
    for member in (one, two, three):
        wait_until("the disks are there again: it is ready", 30, member.well)
        equal(len([n for n in maps(member) if n.startswith("m-")]), 30, "everything")


@with_group
def test_an_old_copy_of_a_directory_is_refused(s, group):
    """Only the other two members could detect the old copy, but the leader dies at the same time and the third member was down."""
    leader = group.members[group.leader()]
    copied, away = (m for m in group.members.values() if m is not leader)
    put_maps(leader, "old", 5)
    copied.stop()
    copy_of(copied, "copy")
    copied.launch()
    wait_until("it is ready", 30, copied.well)
    leader = group.members[group.leader()]
    away.stop(signal.SIGKILL)
    put_maps(leader, "new", 50)
    copied.stop(signal.SIGKILL)
    leader.stop(signal.SIGKILL)
    put_back(copied, "copy")
    for member in (copied, away):
        member.launch()
    says(copied, "is an old copy")
    time.sleep(3)
    for member in (copied, away):
        check(not member.ready(), f"member {member.id} does not go on without what was acknowledged")
    leader.launch()  # the old leader has all writes, and restores the quorum
    for member in (leader, away):
        wait_until("it is ready", 30, member.well)
        equal(len([n for n in maps(member) if n.startswith("new-")]), 50, "everything that was acknowledged")


@with_group
def test_an_old_folder_is_refused_when_no_other_member_could_tell(s, group):
    """The third member has been away since before the copy was taken, so only the file STORE exposes the copy."""
    witness, copied, away = group.members.values()
    store, copy, newest = copied.data / "store", copied.home / "copy", copied.home / "newest"
    put_maps(witness, "old", 5)
    away.stop()
    copied.stop()
    shutil.copytree(store, copy)
    copied.launch()
    for member in (copied, witness):
        wait_until("it is ready", 30, member.well)
    put_maps(copied, "new", 50)
    copied.stop()
    witness.stop()
    os.rename(store, newest)
    os.rename(copy, store)
    away.launch()
    for _ in range(3):
        is_refused(copied, "the store ends at entry")
    said = run_coxctl(copied, "store", "member", "force-alone", "--data-dir", copied.data).stdout
    check("WARNING: this api-server had reached revision" in said, f"force-alone warns: {said}")
    shutil.rmtree(store)
    os.rename(newest, store)
    # As if the last entries had never been committed, and a later leader had replaced them.
    note = copied.data / "STORE"
    noted = note.read_text()
    note.write_text(re.sub(r"term (\d+)", lambda found: f"term {int(found[1]) + 1}", noted))
    is_refused(copied, "the store has entry")
    note.write_text(noted)
    copied.launch()
    wait_until("it is ready", 30, away.well)
    equal(len([n for n in maps(away) if n.startswith("new-")]), 50, "everything that was acknowledged")


def test_a_paused_server_does_not_blame_its_disk(s):
    clients = [s.connect() for _ in range(16)]
    for client in clients:
        s.call("GET", MAPS, connection=client)
    time.sleep(1)  # the server finishes its own first writes
    s.process.send_signal(signal.SIGSTOP)
    for i, client in enumerate(clients):
        client.request("POST", MAPS, json.dumps({"metadata": {"name": f"m{i}"}}), JSON)
    time.sleep(5.5)  # longer than the store waits for its disk
    s.process.send_signal(signal.SIGCONT)
    equal({client.getresponse().status for client in clients}, {201}, "the writes that have waited")


if __name__ == "__main__":
    main(globals())
