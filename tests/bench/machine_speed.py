#!/usr/bin/env python3
"""Measures how slow this machine is at the moment, with work that contains no code of Coxswain.

The work resembles that of an api-server and its client: two processes exchange data over TLS on loopback.
"""
import multiprocessing
import socket
import ssl
import statistics
import subprocess
import tempfile
import time

from processes import check

ROUNDS, ROUND_BYTES = 15, 20 << 20
REFERENCE_MS = 30  # for one round; docs/benchmarks.md says on which machine


def send_rounds(listener, pem):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(pem)
    data = b"x" * ROUND_BYTES
    with context.wrap_socket(listener.accept()[0], server_side=True) as connection:
        while connection.recv(1):
            connection.sendall(data)


def time_round(connection):
    began, left, buffer = time.monotonic(), ROUND_BYTES, bytearray(1 << 16)
    connection.sendall(b".")
    while left:
        count = connection.recv_into(buffer)
        check(count, "the sender of machine_speed.py is still connected")
        left -= count
    return (time.monotonic() - began) * 1000


def round_ms():
    with tempfile.NamedTemporaryFile() as pem, socket.create_server(("127.0.0.1", 0)) as listener:
        subprocess.run([*"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=localhost".split(),
                        "-keyout", pem.name, "-out", pem.name], check=True, capture_output=True)
        sender = multiprocessing.get_context("fork").Process(target=send_rounds, args=(listener, pem.name), daemon=True)
        sender.start()
        with ssl.create_default_context(cafile=pem.name).wrap_socket(
                socket.create_connection(listener.getsockname(), 60), server_hostname="localhost") as connection:
            times = [time_round(connection) for _ in range(ROUNDS)]
        sender.join()
    return statistics.median(times)


def slowness():
    """Returns 2 if this machine needs twice as long as the reference."""
    return round_ms() / REFERENCE_MS


if __name__ == "__main__":
    print(f"a round takes {round_ms():.1f} ms here, and {REFERENCE_MS} ms on the reference machine")
