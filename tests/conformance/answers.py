"""An answer of the api-server, and the expectations that a case can have of it."""
import contextlib
import gzip
import json

from values import mismatches, parse


def owned_paths(fields, prefix=""):
    """Turns fieldsV1 into paths, such as spec.ports[port=80].name."""
    for key, children in fields.items():
        path = prefix
        if key.startswith("f:"):
            path += "." + key[2:]
        elif key.startswith("k:"):
            path += "[" + ",".join(f"{name}={value}" for name, value in json.loads(key[2:]).items()) + "]"
        elif key != ".":
            path += f"[{json.loads(key[2:])}]"
        yield from owned_paths(children, path) if children else [path.lstrip(".")]


def read_varint(data, at):
    end = next(i for i in range(at, len(data) + 1) if data[i] < 0x80) + 1
    return sum((byte & 0x7F) << 7 * i for i, byte in enumerate(data[at:end])), end


def wire_fields(data, prefix=""):
    """Returns texts such as 2.1.1=name for a protobuf message. Without a schema, bytes count both as a text and as a message."""
    data, at, found = data.removeprefix(b"k8s\0"), 0, []
    while at < len(data):
        tag, at = read_varint(data, at)
        number, at = read_varint(data, at)
        path = f"{prefix}{tag >> 3}"
        if tag & 7 == 0:
            found.append(f"{path}={number}")
            continue
        if tag & 7 != 2 or at + number > len(data):
            raise ValueError("the answer is not a protobuf message")
        value, at = data[at:at + number], at + number
        found.append(f"{path}={value.decode(errors='replace')}")
        with contextlib.suppress(ValueError, IndexError):
            found += wire_fields(value, path + ".")
    return found


class Answer:
    def __init__(self, status, headers, data, is_stream=False):
        self.status, self.headers, self.calls = status, headers, []
        self.data = gzip.decompress(data) if headers.get("content-encoding") == "gzip" else data
        self.text, self.is_stream = self.data.decode(errors="replace"), is_stream
        try:
            self.body = [json.loads(line) for line in self.text.splitlines()] if is_stream else json.loads(self.text)
        except ValueError:
            self.body = self.text

    def causes(self):
        """Returns the reason and the field of each cause. Causes that name no field are left out."""
        return sorted({f"{cause['reason'].removeprefix('FieldValue')} {cause['field']}"
                       for cause in self.body.get("details", {}).get("causes", []) if cause.get("field", "") not in ("", "<nil>", "[]")})

    def owners(self):
        return {"/".join(entry[key] for key in ("manager", "operation", "subresource") if key in entry):
                sorted(owned_paths(entry.get("fieldsV1", {}))) for entry in self.body["metadata"].get("managedFields", [])}

    def names(self):
        return [item["metadata"]["name"] for item in self.body["items"]]

    def columns(self):
        return [column["name"] + ("*" if column["priority"] else "") for column in self.body.get("columnDefinitions", [])]

    def wire(self):
        """Returns the fields of a protobuf answer, or of the first event of a watch."""
        return wire_fields(self.data[4:4 + int.from_bytes(self.data[:4], "big")] if self.is_stream else self.data)

    def view(self, name):
        views = {"causes": self.causes, "owners": self.owners, "names": self.names, "columns": self.columns,
                 "wire": self.wire, "headers": lambda: self.headers, "calls": lambda: self.calls}
        return views[name]()

    def problems(self, expectation, variables):
        subject, _, text = expectation.partition(" ")
        if subject.isdigit():
            if int(subject) != self.status:
                return [f"status: wanted {subject}, got {self.status}"]
            return mismatches(parse(text, variables), self.body, "body") if text else []
        if subject == "says":
            return mismatches(parse(f"{{message: contains(`{text}`)}}", variables), self.body, "body")
        return mismatches(parse(text, variables), self.view(subject), subject)

    def first_problems(self, expectations, variables):
        """Checks expectations until one fails. If they name no status, the request must have succeeded."""
        if self.status >= 300 and not any(text[0].isdigit() for text in expectations):
            return [f"status: wanted success, got {self.status}"]
        return next(filter(None, (self.problems(text, variables) for text in expectations)), [])
