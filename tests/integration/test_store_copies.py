#!/usr/bin/env python3
"""Old copies of a store, and of its files, come back. The api-server with such a copy lacks acknowledged writes. It must neither
serve nor stop the members that have those writes."""
from server import *
from test_store_accidents import copy_of, put_back, says, swap, is_refused
from test_store_admin import Group, coxctl, maps, put_maps


def with_members(*ids):
    """The test gets a group whose members are not started."""
    def decorate(test):
        def run(s):
            s.stop()
            group = Group(s, ids)
            try:
                test(*group.members.values())
            finally:
                group.remove()
        return run
    return decorate


def launch(*members):
    for member in members:
        member.launch()
    for member in members:
        wait_until(f"member {member.id} is ready", 30, member.well)


def announce(first, *members):
    cluster = first.call("GET", "/store/v1/status").json()["clusterId"]
    for member in members:
        coxctl(first, "store", "member", "add", f"added-{member.id}", "--peer-address", member.peer)
        member.flags += ["--initial-cluster-state", "existing", "--cluster-id", cluster]


def add(first, *members):
    announce(first, *members)
    launch(*members)


def promote(first, *members):
    for member in members:
        coxctl(first, "store", "member", "promote", member.id)


def count(s, prefix):
    return len([name for name in maps(s) if name.startswith(prefix)])


def serves_nothing(member):
    equal(member.call("GET", MAPS).status, 503, f"a list at member {member.id}")
    equal(member.put_map("lost", {}).status, 503, f"a write at member {member.id}")


@with_members(1)
def test_an_initial_member_that_lost_its_whole_disk_creates_no_new_cluster(one):
    launch(one)
    one.stop()
    shutil.rmtree(one.data / "store")
    (one.data / "STORE").unlink()
    is_refused(one, "names no other member")
    shutil.rmtree(one.data)
    is_refused(one, "has neither a store nor the CA")
    check(not (one.data / "pki/ca.crt").exists(), "the next start is refused, too")


@with_members(1, 2, 3)
def test_an_image_of_the_only_voter(one, two, three):
    """The image is taken while the member runs, so it has the member's current start count."""
    one.flags[-1] = f"1={one.peer}"
    launch(one)
    add(one, two, three)
    one.process.send_signal(signal.SIGSTOP)
    os.waitpid(one.process.pid, os.WUNTRACED)
    copy_of(one, "image")
    one.process.send_signal(signal.SIGCONT)
    promote(one, two, three)
    put_maps(two, "new", 20)
    one.stop(signal.SIGKILL)
    put_back(one, "image")
    one.launch()
    says(one, "an old copy")  # either of two messages may appear, because the member may first hear of a new leader
    serves_nothing(one)
    for member in (two, three):
        wait_until(f"member {member.id} takes writes", 30, lambda: member.put_map(f"by-{member.id}", {}).status in (201, 409))
        equal(count(member, "new-"), 20, "everything that was acknowledged")


@with_members(1, 2, 3)
def test_a_copy_of_the_only_voter_from_before_its_address_changed(one, two, three):
    """The copy refuses connections while it looks for its original at the old address, so the others cannot stop it yet."""
    one.flags[-1] = f"1=127.0.0.1:{free_port()}"
    launch(one)
    one.stop()
    copy_of(one, "backup")
    one.flags[-1] = f"1={one.peer}"
    launch(one)
    add(one, two, three)
    promote(one, two, three)
    put_maps(two, "new", 20)
    one.stop(signal.SIGKILL)
    put_back(one, "backup")
    one.launch()
    wait_until("the copy is ready or refused", 60, lambda: one.well() or "an old copy" in one.log.read_text())
    serves_nothing(one)


@with_members(1, 2, 3)
def test_a_copy_of_the_only_voter_from_before_it_was_replaced(one, two, three):
    all_members, one.flags[-1] = one.flags[-1], f"1={one.peer}"
    launch(one)
    one.stop()
    copy_of(one, "backup")
    launch(one)
    add(one, two, three)
    promote(one, two, three)
    one.stop()
    wait_until("the others take writes", 30, lambda: two.put_map("new", {}).status in (201, 409))
    coxctl(two, "store", "member", "replace", "1", "--yes", "--data-dir", one.data)
    one.flags[-1] = all_members
    launch(one)
    one.stop(signal.SIGKILL)
    put_back(one, "backup")
    one.flags[-1] = f"1={one.peer}"
    one.launch()
    says(one, "its data directory is an old copy")
    serves_nothing(one)


@with_members(1, 2)
def test_a_copy_from_before_the_group(one, two):
    flags, one.flags = one.flags, []
    launch(one)
    put_maps(one, "old", 80)
    one.stop()
    copy_of(one, "backup")
    one.flags = flags
    launch(one)
    add(one, two)
    promote(one, two)
    equal(two.call("DELETE", MAPS).status, 200, "the group gets fewer objects than the copy has")
    put_maps(two, "new", 20)
    one.stop(signal.SIGKILL)
    put_back(one, "backup")
    for _ in range(2):  # the second start finds the file MEMBER that the first start wrote
        one.launch()
        says(one, "a copy from before its group?")
        serves_nothing(one)
        one.stop(signal.SIGKILL)


@with_members(1, 2, 3)
def test_a_copy_that_was_forced_alone_does_not_stop_the_originals(one, two, three):
    """An operator may do this to try an upgrade. The copy keeps calling the members that its flags name."""
    launch(one, two, three)
    put_maps(three, "old", 5)
    three.stop()
    coxctl(three, "store", "member", "force-alone", "--yes", "--data-dir", three.data)
    three.flags[-1] = three.flags[-1].replace(three.peer, f"127.0.0.1:{free_port()}")
    launch(three)
    for member in (one, two):
        wait_until("the copy has called", 20, lambda: "was ended: it belongs to cluster" in member.log.read_text())
        put_maps(member, f"by-{member.id}", 5)


@with_members(1, 2)
def test_a_copy_of_the_only_voter_beside_its_original(one, copy):
    one.flags[-1] = f"1={one.peer}"
    launch(one)
    one.stop()
    shutil.copytree(one.data, copy.data, dirs_exist_ok=True)
    launch(one)
    copy.flags = [*one.flags[:-1], f"1={copy.peer}"]
    for _ in range(2):  # the first start must not forget the address of the original
        one.process.send_signal(signal.SIGSTOP)  # delays this member's answer
        copy.launch()
        time.sleep(1)
        one.process.send_signal(signal.SIGCONT)
        says(copy, "was copied from a running member")
        serves_nothing(copy)
        copy.stop(signal.SIGKILL)
    put_maps(one, "new", 5)


@with_members(1, 2, 3)
def test_the_earlier_machine_of_the_only_voter_comes_back(earlier, two, moved):
    """The member at the new address has the newest writes, so it must not mistake itself for the copy."""
    earlier.flags[-1] = f"1={earlier.peer}"
    earlier.flags[:0] = ["--election-timeout-ms", "300"]  # a moved member waits for 15 election time-outs
    launch(earlier)
    earlier.stop()
    shutil.copytree(earlier.data, moved.data, dirs_exist_ok=True)
    moved.flags = [*earlier.flags[:-1], f"1={moved.peer}"]
    launch(moved)
    put_maps(moved, "new", 5)
    launch(earlier)
    coxctl(moved, "store", "member", "add", "two", "--peer-address", two.peer)  # the moved member then looks for its original again
    two.flags[-1] = f"1={moved.peer},2={two.peer}"
    two.flags += ["--initial-cluster-state", "existing", "--cluster-id", moved.call("GET", "/store/v1/status").json()["clusterId"]]
    two.launch()
    wait_until("it has found its earlier machine", 20, lambda: "was copied from a running member" in moved.log.read_text())
    put_maps(moved, "newer", 5)
    equal(count(moved, "new"), 10, "everything that was acknowledged")


def wait_for_record(leader, witness):
    """Waits until the leader has recorded the members' confirmations, which it does every two seconds."""
    for step in range(10):
        put_maps(leader, f"step-{step}", 1)
        time.sleep(0.5)
    equal(count(witness, "step-"), 10, "the witness is up to date")


def check_witness_exposes_copy(one, two, three):
    """Member 3 is down, so only the other two get the next writes."""
    wait_until("two members take writes", 30, lambda: one.put_map("last", {}).status in (201, 409))
    for member in (one, two):
        member.stop(signal.SIGKILL)
    put_back(two, "backup")
    for member in (two, three):
        member.launch()
    wait_until("the copy is exposed or serves", 30, lambda: "old copy" in two.log.read_text() or three.well())
    check(not three.well(), "member 3 does not form a majority with the old copy")
    launch(one)
    wait_until("the last write is there", 30, lambda: count(three, "last") == 1)


def copy_while_running(copied, leader, witness):
    copied.process.send_signal(signal.SIGSTOP)
    os.waitpid(copied.process.pid, os.WUNTRACED)
    copy_of(copied, "backup")
    copied.process.send_signal(signal.SIGCONT)
    wait_until("the chosen member leads", 30, lambda: coxctl(leader, "store", "transfer-leader", leader.id))
    wait_for_record(leader, witness)
    witness.stop(signal.SIGKILL)


@with_members(1, 2, 3)
def test_a_follower_exposes_a_copy_of_a_running_follower(one, two, three):
    launch(one, two, three)
    copy_while_running(two, one, three)
    check_witness_exposes_copy(one, two, three)


@with_members(1, 2, 3)
def test_a_follower_exposes_a_copy_of_the_running_leader(one, two, three):
    launch(one, two, three)
    copy_while_running(two, two, three)
    check_witness_exposes_copy(one, two, three)


@with_members(1, 2, 3)
def test_a_member_that_never_met_the_later_start_exposes_a_copy(one, two, three):
    launch(one, two, three)
    for member in (three, two):
        member.stop()
    copy_of(two, "backup")
    launch(two)
    put_maps(two, "new", 5)
    time.sleep(3)
    two.stop()
    launch(three)
    wait_for_record(one, three)
    three.stop(signal.SIGKILL)
    launch(two)
    check_witness_exposes_copy(one, two, three)


def newest_segment(s):
    return max((s.data / "store/raft").glob("*.wal"))


def test_the_open_file_of_the_log_is_replaced(s):
    """rsync replaces the file in this way when it is run in the wrong direction."""
    shutil.copy(newest_segment(s), s.home / "copy")
    put_maps(s, "new", 5)
    os.rename(s.home / "copy", newest_segment(s))
    wait_until("it notices", 20, lambda: "or replaced, while this process used it" in s.log.read_text())
    s.stop(signal.SIGKILL)
    refuses_to_start(s, "restore a backup")


def test_an_old_log_of_an_api_server_alone(s):
    store = s.data / "store"
    s.stop()
    shutil.copytree(store / "raft", s.home / "log-copy")
    s.start()
    put_maps(s, "new", 5)
    s.stop(signal.SIGKILL)
    swap(s.home / "log-copy", store / "raft")
    refuses_to_start(s, "is an old copy of the log")
    swap(s.home / "log-copy", store / "raft")
    s.start()
    equal(count(s, "new-"), 5, "everything, with the right log")
    s.stop()
    (store / "raft/STARTS").write_text("damaged")
    refuses_to_start(s, "To go on with this log nevertheless")
    for name in ("LIFE", "raft/STARTS"):
        (store / name).unlink()
    s.start()
    equal(count(s, "new-"), 5, "everything, after the advice of the message")


def test_a_store_that_is_a_link_stays_on_its_disk(s):
    s.stop()
    for link in (s.data / "store", s.data / "store/raft"):
        os.rename(link, s.home / "disk")
        link.symlink_to(s.home / "disk")
        said = coxctl(s, "store", "member", "force-alone", "--yes", "--data-dir", s.data, code=1)
        check(f"{link} is a link" in said, f"force-alone refuses it: {said}")
        link.unlink()
        os.rename(s.home / "disk", link)


def test_a_log_file_that_was_not_copied_to_its_end(s):
    put_maps(s, "new", 5)
    s.stop(signal.SIGKILL)
    os.truncate(newest_segment(s), newest_segment(s).read_bytes().rindex(b"new-3"))
    refuses_to_start(s, "log file is truncated")


@with_members(1, 2, 3)
def test_the_old_majority_after_force_alone(one, two, three):
    launch(one, two, three)
    put_maps(one, "old", 5)
    for member in (one, two, three):
        equal(count(member, "old-"), 5, f"member {member.id} has the writes")
    for member in (one, two, three):
        member.stop(signal.SIGKILL)
    for _ in range(2):  # in an emergency, people repeat commands
        coxctl(one, "store", "member", "force-alone", "--yes", "--data-dir", one.data)
    launch(one)
    for member in (two, three):
        member.launch()
    for member in (two, three):
        says(member, "neither votes nor serves")
        says(member, "which was given up")
        equal(member.call("GET", MAPS).status, 503, f"a list at member {member.id}")
    put_maps(one, "alone", 1)
    for member in (one, two, three):  # follows the recovery steps in the message
        member.stop(signal.SIGKILL)
    launch(two, three)
    equal(count(two, "old-"), 5, "the old cluster has its data")


if __name__ == "__main__":
    main(globals())
