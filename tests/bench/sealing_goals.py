#!/usr/bin/env python3
"""Measures sealing, and the rotation of 100,000 Secrets of 1 KiB while 8 clients write ConfigMaps without a pause. Prints medians.

usage: sealing_goals.py BUILD_DIR [--quick] [--rounds N]
"""
import argparse
import json
import pathlib
import statistics
import subprocess
import time

from processes import Server, check, row, wait_until


def rotation_seconds(server):
    def is_done():
        return not any(key["secrets"] for key in server.call("GET", "/store/v1/keys").json()["dataKeys"][:-1])
    # The log is polled, because each status request decrypts all Secrets.
    def completed():
        return server.log.read_text().count("encrypted with the newest data key")
    before, began = completed(), time.monotonic()
    check(server.call("POST", "/store/v1/keys/rotate").status == 200, "a rotation")
    wait_until("the rotation ends", 600, lambda: completed() > before, 0.02)
    seconds = time.monotonic() - began
    check(is_done(), "all Secrets have the new key")
    return seconds


def measure_rotation(programs, count, rounds):
    server = Server(programs / "api-server")
    arguments = server.arguments
    server.arguments = lambda port: ["info" if a == "warning" else a for a in arguments(port)]
    try:
        server.start()
        client = ["--kubeconfig", server.data / "kubeconfig/admin.conf"]
        body = json.dumps({"metadata": {"name": "s@"}, "stringData": {"v": "x" * 1024}})
        subprocess.check_output([programs / "repeat_request", *client, "--count", str(count), "--method", "POST",
                                 "--path", "/api/v1/namespaces/default/secrets", "--body", body])
        with subprocess.Popen([programs / "write_load", *client, "--clients", "8"], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as load:
            rate = count / statistics.median(rotation_seconds(server) for _ in range(rounds))
            writes, _, slowest = load.communicate(b"\n")[0].decode().split()
        row(f"rotation of {count:,} Secrets", f"{rate:,.0f}/s, beside {writes} writes/s (slowest: {slowest} ms)", "5,000/s", rate >= 5000)
        return rate
    finally:
        server.remove()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=pathlib.Path)
    parser.add_argument("--quick", action="store_true")
    parser.add_argument("--rounds", type=int, default=5)
    options = parser.parse_args()
    programs, rounds = options.build.resolve() / "bin", 1 if options.quick else options.rounds
    runs = [subprocess.check_output([programs / "sealing_bench"]).split() for _ in range(rounds)]
    for work, times in zip(("sealing 1 KiB", "opening 1 KiB"), zip(*runs)):
        median = statistics.median(map(float, times))
        row(work, f"{median:.2f} µs", "3 µs", median <= 3)
    measure_rotation(programs, 500 if options.quick else 100_000, rounds)


if __name__ == "__main__":
    main()
