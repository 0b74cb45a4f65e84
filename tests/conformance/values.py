"""The notation for values in cases, and the comparison of an answer with a pattern. README.md describes both."""
import copy
import dataclasses
import json
import re

TOKEN = re.compile(r'"(?:\\.|[^"\\])*"|`[^`]*`|\w+\(|(?:\$\{[^}]*\}|(?<=\w)\[\d+\]|:(?=\S)|[^\s{}\[\](),:"`])+|\S')
VARIABLE = re.compile(r"\$(name|backend|port|ca)\b|\$\{([^}]*)\}")


class Path(str):
    """A key without quotes, such as spec.ports[0].name."""


@dataclasses.dataclass
class Operator:
    name: str
    arguments: list


def parts(key):
    if not isinstance(key, Path):
        return [key]
    return [int(index) if index else name for index, name in re.findall(r"\[(\d+)\]|([^.\[]+)", key)]


def lookup(value, key):
    for part in parts(key):
        if isinstance(part, int):
            value = value[part] if isinstance(value, list) and part < len(value) else None
        else:
            value = value.get(part) if isinstance(value, dict) else None
    return value


def substitute(text, variables):
    """Replaces the variables in a text. If the text is just one variable, its value keeps its type."""
    def find(found):
        value = lookup(variables, Path(found[1] or found[2]))
        if value is None:
            raise ValueError(f"{found[0]} has no value")
        return value
    whole = VARIABLE.fullmatch(text)
    return find(whole) if whole else VARIABLE.sub(lambda found: str(find(found)), text)


def parse(text, variables):
    tokens = ["", *reversed(TOKEN.findall(text))]

    def expect(token):
        if tokens.pop() != token:
            raise ValueError(f"expected {token or 'the end'!r} in {text}")

    def sequence(item, end):
        items = []
        while tokens[-1] != end:
            if items:
                expect(",")
            items.append(item())
        expect(end)
        return items

    def member():
        key = value() if tokens[-1].startswith('"') else Path(tokens.pop())
        expect(":")
        return key, value()

    def value():
        token = tokens.pop()
        if token == "{":
            return dict(sequence(member, "}"))
        if token == "[":
            return sequence(value, "]")
        if token == "repeat(":
            item, count = sequence(value, ")")
            return item * count
        if token in ("exactly(", "contains(", "not("):
            return Operator(token[:-1], sequence(value, ")"))
        if token in ("", "}", "]", ")", ",", ":") or token.endswith("("):
            raise ValueError(f"expected a value instead of {token!r} in {text}")
        if re.fullmatch(r"true|false|null|-?\d+(\.\d+)?", token):
            return json.loads(token)
        return substitute(json.loads(token) if token[0] == '"' else token.strip("`"), variables)

    result = value()
    expect("")
    return result


def overlay(base, changes):
    """Returns a copy of `base` in which each path of `changes` has its new value."""
    if isinstance(changes, list):
        return [overlay({}, item) for item in changes]
    if not isinstance(changes, dict):
        return changes
    result = copy.deepcopy(base)
    for key, value in changes.items():
        *parents, last = parts(key)
        place = result
        for part in parents:
            place = place[part] if isinstance(part, int) else place.setdefault(part, {})
        if isinstance(last, int):
            place[last:last + 1] = [overlay({}, value)]
        else:
            place[last] = overlay({}, value)
    return result


def show(value):
    return json.dumps(value, default=lambda operator: {operator.name: operator.arguments})[:1000]


def holds(operator, got):
    wanted = operator.arguments
    if operator.name == "exactly":
        return got == overlay({}, wanted[0]) and not mismatches(wanted[0], got)
    if operator.name == "not":
        return all(mismatches(pattern, got) for pattern in wanted)
    if isinstance(got, str):
        return all(text in got for text in wanted)
    return isinstance(got, list) and all(any(not mismatches(pattern, item) for item in got) for pattern in wanted)


def mismatches(pattern, got, where=""):
    """Returns one line for each place where `got` does not match the pattern."""
    if isinstance(pattern, dict) and pattern and isinstance(got, dict):
        return [line for key in pattern for line in mismatches(pattern[key], lookup(got, key), f"{where}.{key}")]
    if isinstance(pattern, list) and isinstance(got, list) and len(pattern) == len(got):
        return [line for i, item in enumerate(got) for line in mismatches(pattern[i], item, f"{where}[{i}]")]
    if isinstance(pattern, Operator):
        matches = holds(pattern, got)
    else:
        matches = pattern == got and isinstance(pattern, bool) == isinstance(got, bool)
    return [] if matches else [f"{where}: wanted {show(pattern)}, got {show(got)}"]
