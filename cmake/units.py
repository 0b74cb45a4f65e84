#!/usr/bin/env python3
"""Decides which source files the compiler reads together, as one unit (a "unity build"; decision 0027).

usage: units.py ROOT FOLDER

FOLDER/targets.txt has one line for each target: its name and its source files, with semicolons between them. This writes the
units into FOLDER, and FOLDER/units.cmake, which says for each target what to compile.

Files share a unit only if that cannot change their meaning: none of them uses a name that an earlier one keeps to itself. A file
that changes later, or is new, is compiled alone, so that working on it stays quick.
"""
import hashlib
import json
import pathlib
import re
import sys

MOST_BYTES = 128_000  # of the files in a unit, which then takes about fifteen seconds

NOT_CODE = re.compile(r'//(?! namespace$).*|R"(\w*)\((?s:.*?)\)\1"|\'(?:\\.|[^\'\\\n])\'|"(?:\\.|[^"\\\n])*"', re.M)
NAME_IN_USE = re.compile(r"(?<![.\w])(?<!->)[A-Za-z_]\w*")
TYPE = re.compile(r"(?:struct|class|union|enum class)\s+(\w+)(?!\w|::)")
FUNCTION_OR_VALUE = re.compile(r"[^(={\[;]*?(?<![:\w~])(\w+)\s*[(={\[;]")
NO_DECLARATION = ("TEST_CASE", "TEMPLATE_TEST_CASE", "template", "namespace", "static_assert", "using namespace")
ALWAYS_PRIVATE = ("static ", "constexpr ", "inline ", "struct ", "class ", "union ", "enum ", "using ")


def declared_names(line):
    """The names that a line declares. clang-format begins all declarations outside of classes and functions in column 0."""
    if not re.match(r"[A-Za-z_\[]", line) or line.startswith(NO_DECLARATION):
        return set()
    if line.startswith("using ") and "=" not in line:
        return set(re.findall(r"(\w+)[,;]", line))
    line = re.sub(r"\[\[.*?\]\] ", "", line)
    if kind := TYPE.match(line):
        return {kind[1]}
    for _ in range(4):
        line = re.sub(r"<[^<>]*>", "", line)
    first = FUNCTION_OR_VALUE.match(line)
    return ({first[1]} if first else set()) | set(re.findall(r", (k[A-Z]\w*) =", line))


class Text:
    """What the other files of a unit can notice of a source file or a header."""

    def __init__(self, text):
        code = NOT_CODE.sub("", text)
        self.size = len(text)
        self.includes = re.findall(r'^#include "(.+)"', text, re.M)
        self.used = set(NAME_IN_USE.findall(code))
        # Macros and the values of plain enums are names, too, but they are too rare to be worth finding.
        self.can_share = not re.search(r"^(#define|#pragma|enum (?!class))", code, re.M)
        self.declared = set()
        self.private = {}  # for each name, the line if it is a `using`, which several files may have
        self.namespaces = set()  # lines with `using namespace`
        unnamed = False
        for line in map(str.rstrip, code.splitlines()):
            unnamed = line == "namespace {" or (unnamed and line != "}  // namespace")
            if line.startswith("using namespace"):
                self.namespaces.add(line)
            names = declared_names(line)
            self.declared |= names
            if unnamed or line.startswith(ALWAYS_PRIVATE) or re.match(r"const [^(]*[={]", line):
                self.private.update(dict.fromkeys(names, line if line.startswith("using ") else None))


class Tree:
    """The files of the project, each read once. `read` returns the text of a path, or None for a generated header."""

    def __init__(self, read):
        self.read, self.texts, self.all_headers = read, {}, {}

    def text(self, path):
        if path not in self.texts:
            self.texts[path] = Text(self.read(path) or "")
        return self.texts[path]

    def headers(self, path):
        if path not in self.all_headers:
            found = self.all_headers[path] = set(self.text(path).includes)
            for header in self.text(path).includes:
                found |= self.headers(header)
        return self.all_headers[path]

    def may_follow(self, earlier, later):
        first, second = self.text(earlier), self.text(later)
        if not first.namespaces <= second.namespaces:
            return False
        if any(name in second.used and (line is None or second.private.get(name) != line) for name, line in first.private.items()):
            return False
        # A header that only one of them includes may declare a name that the other one has for itself.
        for one, other in ((earlier, later), (later, earlier)):
            own = {name for name, line in self.text(one).private.items() if line is None or "=" in line}
            if any(not own.isdisjoint(self.text(header).declared) for header in self.headers(other) - self.headers(one)):
                return False
        return True


def first_units(tree, paths):
    """Puts each file into the first unit that it fits into."""
    units = []
    for path in sorted((path for path in paths if tree.text(path).can_share), key=lambda p: (len(tree.text(p).namespaces), p)):
        for unit in units:
            if sum(tree.text(other).size for other in unit + [path]) <= MOST_BYTES and all(tree.may_follow(o, path) for o in unit):
                unit.append(path)
                break
        else:
            units.append([path])
    return [unit for unit in units if len(unit) > 1]


def plan(tree, paths, before):
    """Returns the units of a target. Each maps its files to their digests, or to None when they have left it.

    `before` is what this returned last time. It is kept until more than half of its files have left, as after a large merge.
    """
    digests = {path: hashlib.sha1(tree.read(path).encode()).hexdigest() for path in paths}
    kept = [{path: digest if digests.get(path) == digest else None for path, digest in unit.items()} for unit in before]
    stayed = [digest is not None for unit in kept for digest in unit.values()]
    if stayed and 2 * sum(stayed) >= len(stayed):
        return kept
    return [{path: digests[path] for path in unit} for unit in first_units(tree, paths)]


def write_if_changed(path, text):
    if not path.exists() or path.read_text() != text:
        path.write_text(text)


def main(root, folder):
    tree = Tree(lambda path: (root / path).read_text() if (root / path).is_file() else None)
    state = folder / "units.json"
    before = json.loads(state.read_text()) if state.exists() else {}
    now, lines = {}, []
    for line in (folder / "targets.txt").read_text().splitlines():
        target, *paths = line.split(";")
        now[target] = plan(tree, paths, before.get(target, []))
        files, shared = [], []
        for unit in now[target]:
            members = [path for path, digest in unit.items() if digest is not None]
            if members:
                files.append(folder / f"{target}-{next(iter(unit)).replace('/', '-')}")
                write_if_changed(files[-1], "".join(f'#include "{path}"\n' for path in members))
                shared += members
        lines.append(f'set(units_of_{target} "{";".join(map(str, files))}")\nset(shared_by_{target} "{";".join(shared)}")\n')
    state.write_text(json.dumps(now))
    (folder / "units.cmake").write_text("".join(lines))


if __name__ == "__main__":
    if len(sys.argv) != 3:
        raise SystemExit(__doc__)
    main(pathlib.Path(sys.argv[1]), pathlib.Path(sys.argv[2]))
