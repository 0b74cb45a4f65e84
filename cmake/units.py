#!/usr/bin/env python3
"""Decides which source files the compiler reads together, as one unit (a "unity build"; decision 0027).

usage: units.py ROOT FOLDER

FOLDER/targets.txt has one line for each target: its name and its source files, with semicolons between them. This writes the
units into FOLDER, and FOLDER/units.cmake, which says for each target what to compile.

Sharing a unit must not change the meaning of a file. When two files have the same private name, the unit includes copies in which
that name has a suffix (decision 0060). If a name cannot be changed safely, its files get different units. A file that changes
later, or is new, is compiled alone, so that working on it stays quick.
"""
import functools
import hashlib
import json
import os
import pathlib
import re
import sys

MOST_BYTES = 320_000  # of the files in a unit, which then takes about half a minute

NOT_CODE = re.compile(r'^#include .*|//(?! namespace$).*|R"(\w*)\((?s:.*?)\)\1"|\'(?:\\.|[^\'\\\n])\'|"(?:\\.|[^"\\\n])*"', re.M)
NAME_IN_USE = re.compile(r"(?<![.\w])(?<!->)[A-Za-z_]\w*")
MEMBER_IN_USE = re.compile(r"[.>](\w+)")
NAME_IN_NAMESPACE = re.compile(r"::(?<!\bstd::)(\w+)")
DECLARATION = re.compile(r"(?:[\w>*&](?<!\breturn) |, (?=\w+(?:;| =)))(\w+) ?[(={\[;,]|\(\*(\w+)\)\(")  # also finds some uses
# The definition of a member outside of its class, or of a derived class. There, members have plain names.
SEES_MEMBERS = re.compile(r"^(?:\w[^(\n]*)?\w::[~\w=]+\(|\b(?:struct|class) [\w:]+(?: final)? : |\b(?:struct|class) \w+::", re.M)
OUTER_LINE = re.compile(r"^\S.*", re.M)
TYPE = re.compile(r"(?:struct|class|union|enum class)\s+(\w+)(?!\w|::)")
FUNCTION_OR_VALUE = re.compile(r"[^(={\[;]*?(?<![:\w~])(\w+)\s*[(={\[;]")
NO_DECLARATION = ("TEST_CASE", "TEMPLATE_TEST_CASE", "template", "namespace", "static_assert", "using namespace")
STATEMENTS = {"if", "for", "while", "switch", "catch", "return", "break", "continue", "do", "else", "try"}  # in code that is not formatted yet
FOUND_BY_ARGUMENT = {"operator", "swap", "begin", "end", "to_string"}  # templates of other files call these by their names
CODECS = {"to_json", "from_json"}  # these are also called by name, but a private one is an overload for a private type, which other files cannot use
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
    """The declarations of a source file or header that can affect the other files of a unit."""

    def __init__(self, text):
        code = NOT_CODE.sub("", text)
        self.size = len(text)
        self.includes = re.findall(r'^#include "(.+)"', text, re.M)
        self.used = set(NAME_IN_USE.findall(code))
        self.code = code
        # Macros that stay defined and the values of plain enums are names, too, but they are too rare to be worth finding.
        self.can_share = not re.search(r"^(#define (\w+)\b(?!(?s:.*)^#undef \2$)|#pragma|enum (?!class))", code, re.M)
        self.declared = set()
        self.private = {}  # for each name, the line if it is a `using`, which several files may have
        self.unnamed = set()  # the names that are defined in the unnamed namespace
        self.namespaces = set()  # lines with `using namespace`
        unnamed = False
        for line in map(str.rstrip, OUTER_LINE.findall(code)):
            unnamed = line == "namespace {" or (unnamed and line != "}  // namespace")
            if line.startswith("using namespace"):
                self.namespaces.add(line)
            names = declared_names(line) - CODECS - STATEMENTS
            self.declared |= names
            if unnamed or line.startswith(ALWAYS_PRIVATE) or re.match(r"const [^(]*[={]", line):
                self.private.update(dict.fromkeys(names, line if line.startswith("using ") else None))
            if unnamed and ("=" in line or not line.startswith("using ")):
                self.unnamed |= names

    @functools.cached_property
    def inner(self):
        """The names of members and variables, and a few more."""
        return {name or pointer for name, pointer in DECLARATION.findall(OUTER_LINE.sub("", self.code))}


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


class Source:
    """A source file, as one of the files of a target. `headers` are those of all these files."""

    def __init__(self, tree, path, headers):
        self.path, self.text, self.headers = path, tree.text(path), tree.headers(path)
        text = self.text
        # A name must stay if this file may also mean something else by it: an overload or a member that a header declares, or a
        # member of its own, whose declaration would be renamed but not its uses.
        self.renamable = text.unnamed - FOUND_BY_ARGUMENT - set(NAME_IN_NAMESPACE.findall(text.code))
        if like_members := self.renamable.intersection(MEMBER_IN_USE.findall(text.code)):
            self.renamable -= like_members & text.inner
        sees_members = self.renamable and SEES_MEMBERS.search(text.code)
        for header in map(tree.text, self.headers):
            self.renamable -= self.renamable & header.declared
            if sees_members:
                self.renamable -= self.renamable & header.inner
        self.fixed = {name: line for name, line in text.private.items() if name not in self.renamable}
        own = {name for name, line in self.fixed.items() if line is None or "=" in line}
        self.clashing_headers = {header for header in headers - self.headers if not own.isdisjoint(tree.text(header).declared)}
        self.used = text.used - self.renamable

    def may_follow(self, earlier):
        return (earlier.text.namespaces <= self.text.namespaces
                and all(line is not None and self.fixed.get(name) == line for name, line in earlier.fixed.items() if name in self.used)
                and self.clashing_headers.isdisjoint(earlier.headers) and earlier.clashing_headers.isdisjoint(self.headers))


def names_to_change(tree, source, unit):
    """The private names of `source` that also occur in the other files of its unit."""
    others = [other for other in unit if other is not source]
    headers = set().union(*(other.headers for other in others)) - source.headers
    taken = [other.text.used for other in others] + [tree.text(header).declared for header in headers]
    return sorted(set().union(*(source.renamable & names for names in taken)))


def with_suffix(text, names, suffix):
    """Appends the suffix to these names, but not in comments and strings, and not after `.`, `->` or `::`."""
    pattern = re.compile(rf"{NOT_CODE.pattern}|(?<![.\w])(?<!->)(?<!::)(?P<name>{'|'.join(names)})\b", re.M)
    return pattern.sub(lambda found: found[0] + suffix if found["name"] else found[0], text)


def place_in(unit, source):
    """The last position in the unit at which the file fits, or None."""
    if sum(other.text.size for other in unit + [source]) > MOST_BYTES:
        return None
    place = next((number for number, other in enumerate(unit) if not source.may_follow(other)), len(unit))
    return place if all(other.may_follow(source) for other in unit[place:]) else None


def first_units(tree, paths):
    """Puts each file into the first unit that it fits into."""
    paths = sorted((path for path in paths if tree.text(path).can_share), key=lambda path: (len(tree.text(path).namespaces), path))
    headers = set().union(*map(tree.headers, paths))
    units = []
    for source in (Source(tree, path, headers) for path in paths):
        for unit in units:
            place = place_in(unit, source)
            if place is not None:
                unit.insert(place, source)
                break
        else:
            units.append([source])
    return [unit for unit in units if len(unit) > 1]


def plan(tree, paths, before):
    """Returns the units of a target. Each maps its files to their digest and their names to change, or to None when they have left it.

    `before` is what this returned last time. It is kept until more than half of its files have left, as after a large merge.
    """
    digests = {path: hashlib.sha1(tree.read(path).encode()).hexdigest() for path in paths}
    kept = [{path: file if file and digests.get(path) == file["digest"] else None for path, file in unit.items()} for unit in before]
    stayed = [file is not None for unit in kept for file in unit.values()]
    if stayed and 2 * sum(stayed) >= len(stayed):
        return kept
    return [{source.path: {"digest": digests[source.path], "names": names_to_change(tree, source, unit)} for source in unit}
            for unit in first_units(tree, paths if len(paths) > 1 else [])]


def write_if_changed(path, text):
    if not path.exists() or path.read_text() != text:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)


def write_unit(root, folder, target, unit):
    """Writes a unit and its renamed copies into `folder`, and returns its path."""
    lines = []
    for number, (path, file) in enumerate(unit.items()):
        if file and file["names"]:
            copy = f"renamed/{target}/{path}"
            place = f'#line 1 "{os.path.relpath(root / path, folder.parent)}"\n'  # errors and debuggers name the original
            write_if_changed(folder / copy, place + with_suffix((root / path).read_text(), file["names"], f"_u{number}"))
            lines.append(f'#include "{copy}"  // {path}\n')
        elif file:
            lines.append(f'#include "{path}"\n')
    path = folder / f"{target}-{next(iter(unit)).replace('/', '-')}"
    write_if_changed(path, "".join(lines))
    return path


def main(root, folder):
    tree = Tree(lambda path: (root / path).read_text() if (root / path).is_file() else None)
    state = folder / "plan.json"
    before = json.loads(state.read_text()) if state.exists() else {}
    now, lines = {}, []
    for line in (folder / "targets.txt").read_text().splitlines():
        target, *paths = line.split(";")
        now[target] = plan(tree, paths, before.get(target, []))
        files, shared = [], []
        for unit in now[target]:
            members = [path for path, file in unit.items() if file]
            if members:
                files.append(write_unit(root, folder, target, unit))
                shared += members
        lines.append(f'set(units_of_{target} "{";".join(map(str, files))}")\nset(shared_by_{target} "{";".join(shared)}")\n')
    state.write_text(json.dumps(now))
    (folder / "units.cmake").write_text("".join(lines))


if __name__ == "__main__":
    if len(sys.argv) != 3:
        raise SystemExit(__doc__)
    main(pathlib.Path(sys.argv[1]), pathlib.Path(sys.argv[2]))
