#!/usr/bin/env python3
"""A file of RocksDB gets a bad block. A running api-server repairs its state from memory, or at least sends it to other members."""
from server import *
from test_store_admin import coxctl, maps, restored_server
from test_store_copies import add, count, launch, with_members


def spoil_table(member):
    """Writes 30 objects, and damages the file of RocksDB that has them while the api-server runs."""
    for n in range(30):
        equal(member.put_map(f"big-{n}", {"v": os.urandom(150_000).hex()}).status, 201, "a write")
    member.stop()
    launch(member)
    table = max((member.data / "store/state").glob("*.sst"), key=lambda f: f.stat().st_size)
    with open(table, "r+b") as file:
        file.seek(table.stat().st_size // 10)
        file.write(b"ROT!")


def alarm(member):
    return member.call("GET", "/store/v1/status").json().get("alarm", "")


def block_repairs(member):
    """The repair cannot create its folder while this file exists."""
    (member.data / "store/state.copy").touch()


def check_repaired(member):
    wait_until("the repair", 20, lambda: "has repaired" in alarm(member) and "has repaired" in member.log.read_text())
    wait_until("a write", 20, lambda: member.put_map("later", {}).status == 201)
    before = maps(member)
    member.stop(signal.SIGKILL)
    launch(member)
    check(maps(member) == before, "all writes are there after a crash")
    equal(alarm(member), "", "the alarm after a restart")


def restored_maps(member):
    restored = restored_server(member, member.home / "a.snap")
    try:
        restored.start()
        return maps(restored)
    finally:
        restored.remove()


@with_members(1)
def test_a_snapshot_meets_damage_on_the_only_disk(one):
    launch(one)
    spoil_table(one)
    block_repairs(one)
    coxctl(one, "store", "snapshot", "save", one.home / "a.snap", code=1)
    wait_until("an alarm", 20, lambda: "Do not restart" in alarm(one) and "cannot be read" in one.log.read_text())
    check("Do not restart" in coxctl(one, "store", "status"), "coxctl shows the alarm")
    equal(one.put_map("meanwhile", {}).status, 201, "a write")
    equal(one.call("GET", "/livez").status, 200, "no supervisor restarts it")
    coxctl(one, "store", "snapshot", "save", one.home / "a.snap")
    check(restored_maps(one) == maps(one), "the snapshot from memory has all writes")
    (one.data / "store/state.copy").unlink()
    check_repaired(one)


@with_members(1)
def test_a_merge_meets_damage_on_the_only_disk(one):
    launch(one)
    spoil_table(one)
    for n in range(600):  # RocksDB compacts when it has several files with the same keys
        name = f"big-{n % 3}"
        one.call("PUT", f"{MAPS}/{name}", {"metadata": {"name": name}, "data": {"v": os.urandom(400_000).hex()}})
        if alarm(one):
            break
    check_repaired(one)
    check("Make room" not in one.log.read_text(), "the log does not blame a full disk")


@with_members(1)
def test_a_late_watch_meets_damage(one):
    launch(one)
    old = one.put_map("first", {}).json()["metadata"]["resourceVersion"]
    spoil_table(one)
    one.call("GET", f"{MAPS}?watch=1&timeoutSeconds=2&resourceVersion={old}")
    check_repaired(one)


@with_members(1)
def test_a_deleted_store_is_saved_from_memory(one):
    launch(one)
    equal(one.put_map("first", {}).status, 201, "a write")

    def delete_store():  # a new store is still creating its reserve of files, so one attempt can fail
        shutil.rmtree(one.data / "store", ignore_errors=True)
        return not (one.data / "store").exists()

    wait_until("the store is deleted", 20, delete_store, 0.01)
    wait_until("an alarm", 20, lambda: "snapshot save FILE --local" in alarm(one))
    saved = coxctl(one, "store", "snapshot", "save", "--local", one.home / "a.snap", warns=True)
    check("this member is not serving requests" in saved, saved)
    check("first" in restored_maps(one), "the snapshot has the write")


@with_members(1, 2)
def test_a_learner_gets_the_state_from_the_memory_of_the_only_voter(one, two):
    one.flags[-1] = f"1={one.peer}"
    launch(one)
    old = one.put_map("first", {}).json()["metadata"]["resourceVersion"]
    spoil_table(one)
    block_repairs(one)
    add(one, two)
    check(maps(two) == maps(one), "the learner has all writes")
    check("Do not restart" in alarm(one), alarm(one))
    watch = two.call("GET", f"{MAPS}?watch=1&timeoutSeconds=2&resourceVersion={old}").json()
    equal(watch["object"].get("code"), 410, "a watch whose events the learner has not got")


@with_members(1, 2, 3)
def test_a_removal_does_not_count_on_a_damaged_disk(one, two, three):
    launch(one, two, three)
    spoil_table(one)
    block_repairs(one)
    coxctl(one, "store", "transfer-leader", 1)
    three.stop()
    coxctl(one, "store", "member", "replace", 3, "--data-dir", three.data, "--yes")
    launch(three)
    equal(count(three, "big-"), 30, "the new member has got the state")
    equal(one.call("GET", "/livez").status, 200, "no supervisor restarts the damaged one")
    check("member 1 has a damaged disk" in coxctl(two, "store", "member", "remove", 2, code=1), "the good voter stays")
    check("replace this member" in alarm(one), alarm(one))


@with_members(1)
def test_livez_asks_for_a_restart_only_when_the_state_can_be_read(one):
    launch(one)
    current = one.data / "store/state/CURRENT"
    current.rename(one.home / "CURRENT")
    max((one.data / "store/raft").glob("[0-9]*.wal")).unlink()
    wait_until("an alarm", 20, lambda: "Do not restart" in alarm(one))
    equal(one.call("GET", "/livez").status, 200, "/livez while only the memory has the state")
    (one.home / "CURRENT").rename(current)
    wait_until("/livez fails", 20, lambda: one.call("GET", "/livez").status == 500)


@with_members(1)
def test_the_loss_of_the_data_keys_is_reported_and_a_backup_recovers_them(one):
    secrets = "/api/v1/namespaces/default/secrets"
    launch(one)
    equal(one.call("POST", secrets, {"metadata": {"name": "early"}}).status, 201, "a Secret")
    coxctl(one, "store", "snapshot", "save", one.home / "backup.snap")
    one.stop()
    tables_with_keys = list((one.data / "store/state").glob("*.sst"))
    launch(one)
    equal(one.call("POST", secrets, {"metadata": {"name": "late"}}).status, 201, "a Secret")
    one.stop()
    for file in tables_with_keys + list((one.data / "store/raft").glob("*.wal")):
        file.unlink()
    for lost, flags in ((True, []), (False, ["--backup", one.home / "backup.snap"])):
        snapshot = one.home / f"{lost}.snap"
        said = coxctl(one, "store", "snapshot", "rescue", snapshot, "--data-dir", one.data, *flags, warns=True)
        equal("the data keys are lost" in said, lost, said)
        restored = restored_server(one, snapshot)
        try:
            shutil.copy(one.data / "pki/secrets.key", restored.data / "pki")
            restored.start()
            equal(restored.call("POST", secrets, {"metadata": {"name": "new"}}).status, 201, "a Secret")
            said = coxctl(restored, "store", "keys", "status", code=int(lost))
            equal("1 of the Secrets cannot be decrypted" in said, lost, said)
        finally:
            restored.remove()


def test_a_store_without_its_format_file_is_sent_to_the_rescue(s):
    s.stop()
    (s.data / "store/FORMAT").unlink()
    refuses_to_start(s, "snapshot rescue")


if __name__ == "__main__":
    main(globals())
