"""A plugin for Kubernetes' KMS v2 protocol, with just enough HTTP/2 and protobuf for the api-server's calls."""
import os
import socketserver
import struct
import threading

DATA, HEADERS, SETTINGS = 0, 1, 4
END_STREAM, ACK, END_HEADERS = 1, 1, 4


def short(value):
    """Both protobuf and HPACK encode a short string like this."""
    assert len(value) < 127
    return bytes([len(value)]) + value


def encode(*fields):
    return b"".join(bytes([number << 3 | 2]) + short(value) for number, value in enumerate(fields, 1))


def decode(message):
    return [message[2:2 + message[1]], *decode(message[2 + message[1]:])] if message else []


class Connection(socketserver.StreamRequestHandler):
    def send(self, kind, flags, stream, payload=b""):
        self.wfile.write(struct.pack(">xHBBI", len(payload), kind, flags, stream) + payload)

    def handle(self):
        self.rfile.read(24)  # the client's preface
        self.send(SETTINGS, 0, 0)
        self.send(SETTINGS, ACK, 0)
        body = b""
        while head := self.rfile.read(9):
            length, kind, flags, stream = struct.unpack(">xHBBI", head)
            payload = self.rfile.read(length)
            body += payload if kind == DATA else b""
            if kind == DATA and flags & END_STREAM:
                answer, body = self.server.answer(decode(body[5:])), b""
                self.send(HEADERS, END_HEADERS, stream, b"\x88\0" + short(b"content-type") + short(b"application/grpc"))  # 0x88: status 200
                self.send(DATA, 0, stream, struct.pack(">xI", len(answer)) + answer)
                self.send(HEADERS, END_HEADERS | END_STREAM, stream, b"\0" + short(b"grpc-status") + short(b"0"))


class KmsPlugin(socketserver.ThreadingUnixStreamServer):
    """Its ciphertexts are random, so only this object can turn them into keys again."""
    daemon_threads = True

    def __init__(self, path):
        super().__init__(str(path), Connection)
        self.key_id, self.plaintexts = b"first", {}
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def answer(self, fields):
        """The number of fields tells Status, Encrypt and Decrypt apart, so the compressed path need not be read."""
        if not fields:
            return encode(b"v2", b"ok", self.key_id)
        if len(fields) == 2:
            ciphertext = os.urandom(16)
            self.plaintexts[ciphertext, self.key_id] = fields[0]
            return encode(ciphertext, self.key_id)
        return encode(self.plaintexts[fields[0], fields[2]])
