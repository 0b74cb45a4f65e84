"""Random changes of API objects. They follow the server's OpenAPI schemas, so that many of them pass validation."""
import pathlib
import re

NUMBERS = [0, 0, 1, 1, 2, 3, -1, 80, 100, 65535, 2**31 - 1, -2**31]
LARGE_NUMBERS = [2**63 - 1, -2**63, 2**63 // 1000, 10**10]
TEXTS = ["", "", "a", "a", "a", "b", "a-0", "a-1", "a.b", "x" * 63, "x" * 253, "0", "1", "-1", "0-2147483646", "1,3-4", "true", "*", "/",
         "..", "%", "{}", "ä\n\0", str(2**63 - 1), str(-2**63), "10.244.0.9", "10.96.0.1", "10.244.0.0/16", "0.0.0.0/0", "fd00::1", "cpu"]
TIMES = ["0001-01-01T00:00:01", "1970-01-01T00:00:00", "2026-01-01T00:00:00", "9999-12-31T23:59:59"]
ANY_VALUES = [None, 1, "a", [], [1], {}, {"spec": 1}, {"spec": {"template": []}}, {"spec": {"template": {"metadata": "a", "spec": {}}}}]
VALUES_BY_TYPE = {
    "Quantity": ["0", "1", "1n", "100m", "-1", "1Gi", "7Ei", "9e18", "1e30"],
    "IntOrString": [0, 1, 2, 80, 2**31 - 1, "0%", "1%", "50%", "100%", "2147483647%", "a"],
    "Time": [time + "Z" for time in TIMES],
    "MicroTime": [time + ".000000Z" for time in TIMES],
    "RawExtension": ANY_VALUES,
}
METADATA = ("labels", "annotations", "finalizers")


def words_of_the_daemons():
    """Returns the names of labels and annotations, and words such as `Ready`, that have a meaning for the daemons."""
    root = pathlib.Path(__file__).resolve().parents[2]
    folders = ("services/controller-manager", "services/scheduler", "libs/scheduling", "libs/controllers", "libs/api/rules")
    text = "".join(path.read_text() for folder in folders for path in (root / folder).rglob("*.[ch]*") if "test" not in path.name)
    keys = re.findall(r'"([a-z0-9.-]+\.io/[\w.-]+|[a-z-]+-hash)"', text)
    return sorted(set(keys)), sorted(set(re.findall(r'[=!]= "([A-Z]\w+)"', text)))


class Mutator:
    def __init__(self, schemas, random):
        self.schemas, self.random = schemas, random
        self.keys, self.words = words_of_the_daemons()

    def resolve(self, schema):
        """Follows a reference, and returns the last part of its name and the schema."""
        name = schema.get("allOf", [schema])[0].get("$ref", "").rpartition("/")[2]
        return name.rpartition(".")[2], self.schemas[name] if name else schema

    def text(self, schema):
        named = [word for word in re.findall(r"\w+", schema.get("description", "")) if word in self.words]
        return self.random.choice(schema.get("enum") or self.random.choice([TEXTS, TEXTS, named or TEXTS, named or self.keys, self.words]))

    def key(self, schema):
        if self.resolve(schema)[0] == "Quantity":
            return self.random.choice(["cpu", "memory", "pods", "storage", "hugepages-2Mi", "a.b/c"])
        return self.random.choice(self.random.choice([self.keys, self.keys, ["app", "a", "name", "resourceFieldRef"]]))

    def change(self, value, schema):
        """Returns `value` with one change at a random depth, or a new value if it is None."""
        name, schema = self.resolve(schema)
        choice, kind = self.random.choice, schema.get("type")
        if name in VALUES_BY_TYPE:
            return choice(VALUES_BY_TYPE[name])
        if kind == "string":
            return self.text(schema)
        if kind == "integer":
            return choice(NUMBERS + (LARGE_NUMBERS if schema.get("format") == "int64" else []))
        if kind == "boolean":
            return choice([True, False])
        if kind == "array":
            items = list(value or [])
            at = self.random.randrange(len(items) + 1)
            items[at:at + 1] = [self.change((items + [choice(items + [None])])[at], schema["items"])]
            return items
        return self.change_member(value, schema, METADATA if name == "ObjectMeta" else ())

    def change_member(self, value, schema, only):
        members, rest = schema.get("properties", {}), schema.get("additionalProperties")
        if not members and not rest:
            return self.random.choice(ANY_VALUES)
        if value is None:
            value = {key: self.change(None, members[key]) for key in schema.get("required", [])}
        present = [key for key in value if key in (only or members or value)]
        possible = list(only or members) or [self.key(rest)]
        key = self.random.choice(self.random.choice([present or possible, possible]))
        if key in value and self.random.random() < 0.1:
            return {other: member for other, member in value.items() if other != key}
        return {**value, key: self.change(value.get(key), members.get(key, rest))}
