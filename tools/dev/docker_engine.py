"""Requests to a Docker Engine at a Unix socket."""
import functools
import http.client
import json
import socket


class UnixConnection(http.client.HTTPConnection):
    def __init__(self, path):
        super().__init__("localhost", timeout=60)
        self.path = path

    def connect(self):
        self.sock = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        self.sock.settimeout(self.timeout)
        self.sock.connect(self.path)


class Refused(SystemExit):
    """An error response from Docker. The program exits unless it catches this exception."""


@functools.lru_cache(maxsize=None)
def api_version(path):
    """Returns the oldest API version that this Docker accepts, but at least 1.41 (Docker 20.10). Docker 29.0 needs 1.44."""
    connection = UnixConnection(path)
    connection.request("GET", "/version")
    oldest = json.loads(connection.getresponse().read())["MinAPIVersion"]
    return "%d.%d" % max((1, 41), tuple(int(number) for number in oldest.split(".")))


def call(path, method, target):
    connection = UnixConnection(path)
    connection.request(method, f"/v{api_version(path)}{target}")
    response = connection.getresponse()
    body = response.read()
    if response.status >= 400 and response.status != 404:
        raise Refused(f"{method} {target}: {body.decode(errors='replace').strip()}")
    return json.loads(body) if body and response.status < 300 else None
