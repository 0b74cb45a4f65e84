#!/usr/bin/env python3
"""Encrypted Secrets with three api-servers: a rotation under writes with a kill, and a rolling upgrade.

COXSWAIN_OLDER_API_SERVER names the api-server of a real earlier release, instead of the one of tests/chaos.
"""
import concurrent.futures

from server import *
from test_sealing import CANARY, SECRETS, Writers, accepts, all_have_key, encoded, files_with, keys, new_token, put_secret, secrets
from test_store_admin import Group, coxctl, with_group


def start_again(member):
    member.launch()
    wait_until(f"member {member.id} is ready again", 60, member.well)


@with_group
def test_a_reset_waits_for_a_stopped_member(s, group):
    """Only the stopped member still has the master key."""
    keeper, *others = group.members.values()
    equal(put_secret(keeper, "a").status, 201, "a Secret")
    keeper.stop()
    for member in others:
        member.stop()
        (member.data / "pki/secrets.key").write_text(encoded("x" * 32))
    for member in others:
        member.launch()
    wait_until("the reset is refused", 60,
               lambda: b"only 2 of the 3 members" in others[0].call("POST", "/store/v1/keys/reset", {"delete": True}).body)
    others[1].stop(signal.SIGKILL)
    others[1].port = free_port()  # for a while, this member has two leases
    others[1].launch()
    wait_until("the new lease", 60, lambda: str(others[1].port) in json.dumps(keys(others[0])["otherServers"]))
    wait_until("the reset is refused again", 60,
               lambda: b"only 2 of the 3 members" in others[0].call("POST", "/store/v1/keys/reset", {"delete": True}).body)
    start_again(keeper)
    equal(secrets(keeper), {"a": CANARY}, "nothing was deleted")


@with_group
def test_rotation_under_writes_with_a_kill(s, group):
    rewriter, *others = sorted(group.members.values(), key=lambda m: str(m.port))  # the server with the lowest address re-encrypts
    large = CANARY + "x" * 20_000  # large values make the re-encryption take many transactions

    def fill(n):
        connection = others[n % 2].connect()
        for i in range(50):
            equal(put_secret(others[n % 2], f"s{n}-{i}", large, connection=connection).status, 201, "a Secret")

    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        list(pool.map(fill, range(8)))
    writers = Writers(others * 2)
    try:
        wait_until("the writers write", 30, lambda: len(writers.acknowledged) > 20)
        coxctl(others[0], "store", "keys", "rotate")
        number, connection = 2, others[1].connect()
        while all_have_key(others[1], number):  # repeats until a kill interrupts a rotation
            check(number < 8, "the kill always comes too late")
            if rewriter.process is None:
                start_again(rewriter)
            number += 1
            wait_until("a rotation", 30, lambda: others[1].call("POST", "/store/v1/keys/rotate", connection=connection).status == 200)
            rewriter.stop(signal.SIGKILL)
        start_again(rewriter)  # otherwise another server would take over after 15 s, which sealing_test covers
        wait_until("the rotation is completed", 90, lambda: all_have_key(others[1], number))
    finally:
        writers.end()
    equal(writers.failed, [], "writes that failed")
    wanted = {**writers.acknowledged, **{f"s{n}-{i}": large for n in range(8) for i in range(50)}}
    for member in group.members.values():
        found = secrets(member)
        equal([name for name in wanted if found.get(name) != wanted[name]], [], f"lost at member {member.id}")
    coxctl(rewriter, "store", "hash")
    group.stop()
    equal(files_with(s.home, CANARY), [], "files with a Secret")


@starts_itself
def test_a_rolling_upgrade(s):
    older = os.environ.get("COXSWAIN_OLDER_API_SERVER", pathlib.Path(s.binary).parents[1] / "tests/api-server-older")
    if not pathlib.Path(older).exists():
        raise Skipped(f"{older} is not built")
    s.start().stop()
    group = Group(s, flags=["--history-retention-seconds", "1"])
    one, two, three = group.members.values()
    try:
        for member in (one, two, three):
            member.binary = older
        group.start()
        # The tests' older api-server delays the first write of a Secret in a cluster.
        equal(put_secret(three, "0").status, 201, "a Secret of the earlier release")
        token = new_token(three)
        equal(three.put_map("m", {"v": CANARY}).status, 201, "a ConfigMap")
        one.flags += ["--encrypt-resources", "configmaps"]
        for n, member in enumerate((one, two, three), 1):
            equal(secrets(three), {str(i): CANARY for i in range(n)}, "what the earlier release reads")
            equal(three.call("GET", MAPS + "/m").json()["data"], {"v": CANARY}, "the ConfigMap")
            check(accepts(three, new_token(one)), "the earlier release accepts new tokens")
            member.stop()
            member.binary = s.binary
            start_again(member)
            if member is not three:
                equal(put_secret(member, str(n)).status, 201, "a Secret during the upgrade")
                check("earlier release" in coxctl(member, "store", "keys", "rotate", code=1), "no rotation yet")
                equal(keys(member)["plainSecrets"], n + 1, "Secrets in plain text")
        wait_until("all are rewritten", 60, lambda: all_have_key(one, 1))
        equal(secrets(three), {str(i): CANARY for i in range(3)}, "after the upgrade")
        wait_until("the erasure", 60, lambda: "configmaps" in (status := keys(one))["resources"] and not status["erasingMembers"])
        for member in (one, two, three):
            check(accepts(member, token), "a token from before the upgrade")
            equal(member.put_map(f"m{member.id}", {"v": CANARY}).status, 201, "a ConfigMap, whatever the flags are")
            for text in (CANARY, "PRIVATE KEY"):
                equal(files_with(member.data / "store", text), [], f"files of member {member.id} with {text}")
        coxctl(one, "store", "hash")
        coxctl(one, "store", "snapshot", "save", s.home / "a.snap")
        check(encoded(CANARY).encode() not in (s.home / "a.snap").read_bytes(), "a new snapshot has no plain Secret")
    finally:
        group.remove()


if __name__ == "__main__":
    main(globals())
