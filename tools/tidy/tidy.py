#!/usr/bin/env python3
"""Checks the house rules that a machine can check. usage: tidy.py REPOSITORY_ROOT

Prints one line per violation, `file:line: rule: what to do`, and exits 1 if there is any.
"""
import fnmatch
import pathlib
import re
import shutil
import subprocess
import sys

MAX_FILE_LINES = 800
MAX_FUNCTION_LINES = 70

# Which library folders each layer may include. A missing layer may include anything.
LAYERS = {
    "libs/common": ["libs/common"],
    "libs/grpc": ["libs/common", "libs/grpc"],
    "libs/netfilter": ["libs/common", "libs/netfilter"],
    "libs/store": ["libs/common", "libs/grpc", "libs/store"],
    "libs/api": ["libs/common", "libs/api"],
    "libs/scheduling": ["libs/common", "libs/api", "libs/scheduling"],
    "libs/why": ["libs/common", "libs/api", "libs/scheduling", "libs/why"],
    "libs/http": ["libs/common", "libs/http"],
    "libs/registry": ["libs/common", "libs/store", "libs/api", "libs/grpc", "libs/http", "libs/scheduling", "libs/why", "libs/registry"],
    "libs/daemon": ["libs/common", "libs/http", "libs/daemon"],
    "libs/client": ["libs/common", "libs/api", "libs/http", "libs/daemon", "libs/client"],
    "libs/controllers": ["libs/common", "libs/api", "libs/client", "libs/controllers"],
    # `coxctl store` reads snapshots and their key files itself.
    "cli": ["libs/common", "libs/api", "libs/http", "libs/daemon", "libs/client", "libs/netfilter", "libs/store", "libs/registry/sealing"],
}

# Folders whose headers only a few other files may include.
PRIVATE = {
    "services/kubelet/runtime/cri/": r"services/kubelet/main\.cc|tests/fuzz/.*",
    "services/kubelet/runtime/docker/": r"services/kubelet/main\.cc|tests/fuzz/.*",
}

# Heavy third-party headers and the only files that may include them.
HEAVY = {
    r"boost/(asio|beast)": r"(libs/http/.*\.(cc|h)|tests/bench/.*)",
    r"rocksdb/": r"libs/store/.*\.cc",
    r"nghttp2/": r"libs/grpc/(session|test_server)\.cc|libs/http/http2_(library\.h|session\.cc|test\.cc)",
    r"libs/http/http2_library": r"libs/http/http2_(client_)?session\.cc",
    r"rapidjson/": r"libs/common/json/json\.cc",
    r"re2/": r"libs/common/regex/regex\.cc",
    r"yaml\.h$": r"libs/api/yaml/yaml_parse\.cc",
    r"yaml-cpp/": r"(libs/common/kubeconfig/.*\.cc|tools/apigen/.*)",
    r"curl/": r"libs/http/.*\.cc",
    r"linux/netfilter": r"libs/netfilter/.*\.cc",
    r"fmt/": r"libs/common/log/log\.cc",
}

BANNED = [
    (r"\bk[A-Z][A-Za-z0-9]*_", "constants are named like kRetryMs, with no underscore before a unit"),
    (r"\b(TODO|FIXME|XXX)\b", "finish it, or write it down in docs/"),
    (r"\bGENERATE(_COPY|_REF)?\(k[A-Z]\w*[,)]", "Catch2 returns a dangling reference if the first value is a constant: begin with as<TYPE>()"),
    (r"\busing namespace std\b", "write std:: instead of `using namespace std`"),
    (r"\bstd::(thread\([^)]*\)\.)?detach\(\)|\.detach\(\)", "join threads"),
    (r"\bsystem\s*\(", "no shell from the daemons"),
    (r"\bstd::(unordered_(multi)?(map|set)|hash)<\s*(const )?std::string",
     "clients can send texts that collide in std::hash: take TextMap or TextSet of libs/common/base/text_map.h"),
]

# In libs/registry only this file may send responses, so that every response is counted.
ANSWER = r"\bexchange_?->(respond|begin|end)\("
EXIT = "libs/registry/request/exit.cc"


# Documents that name files. A decision in docs/decisions is history: its files may be gone.
QUOTES = "docs/operations.md"  # this document also quotes the messages of programs
DOCUMENT = r"(README|CONTRIBUTING)\.md|docs/[^/]+\.md|libs/[^/]+/README\.md"
FILE_NAME = r"(?<![\w./~$<>{}*-])[\w*][\w*.-]*(?:/[\w*][\w*.-]*)*"

# The tables of attack classes name their tests.
ATTACKS = "docs/security.md"
ATTACK_HEADER = "| class of attack | source | test that attacks | test of the legitimate use |"
ATTACK_TESTS = ["tests/integration/attack_classes.cases", "tests/integration/test_attack_classes.py"]


def repository_files(root):
    if shutil.which("git"):
        listed = subprocess.run(["git", "-C", root, "ls-files"], capture_output=True, text=True)
        if listed.returncode == 0 and listed.stdout:
            return listed.stdout.splitlines()
    found = (p.relative_to(root) for p in pathlib.Path(root).rglob("*") if p.is_file())
    return [str(p) for p in found if not p.parts[0].startswith(("build", ".git"))]


class Names:
    """The names by which documents may refer to files and folders: any suffix of a path, such as `write/path.h`."""

    def __init__(self, files):
        paths = {str(path) for file in files for path in [pathlib.PurePath(file), *pathlib.PurePath(file).parents]}
        self.top = {file.split("/")[0] for file in files if "/" in file}
        self.ends = {"/".join(parts[i:]) for parts in (path.split("/") for path in paths) for i in range(len(parts))}

    def has(self, name):
        pattern = re.sub(r"[A-Z]{3,}", "*", name)  # `KIND.cc` stands for any kind
        return name in self.ends or (pattern != name or "*" in name) and bool(fnmatch.filter(self.ends, pattern))


def check_document(text, names):
    for number, line in enumerate(text.splitlines(), 1):
        for name in (found.rstrip(".") for found in re.findall(FILE_NAME, line)):
            is_path = "/" in name and name.split("/")[0] in names.top
            if (is_path or re.search(r"\w\.(cc|h|md|rules|cmake)$", name)) and not names.has(name):
                yield number, f"no file or folder is called {name}: write its present name"


def check_folders(path, text, files):
    """A README that describes some subfolders of its directory must describe all of them."""
    here = path.removesuffix("README.md")
    folders = {file.removeprefix(here).split("/")[0] for file in files if file.startswith(here) and "/" in file.removeprefix(here)}
    first_cells = re.findall(r"^\|([^|]*)\|", text, re.M)
    described = {folder for cell in first_cells for folder in re.findall(r"`([\w-]+)/`", cell)}
    if here and described:
        for folder in sorted(folders - described):
            yield 1, f"the folder {folder}/ is missing here: say what is in it"


def messages_in(text):
    """All string literals of a C++ file. Literals that follow each other are one text."""
    literal = r'"((?:[^"\\\n]|\\.)*)"'
    return "\n".join("".join(re.findall(literal, group[0])) for group in re.finditer(rf"{literal}(?:\s*{literal})*", text))


def check_quotes(text, messages):
    """Users look for an error in the first column of a table. That column must quote the message exactly."""
    for number, line in enumerate(text.splitlines(), 1):
        for quoted in re.findall(r"`([^`]+)`", "".join(re.findall(r"^\|([^|]*)\|", line))):
            for part in re.split(r"\.\.\.|D/\w+|(?:member )?\b[A-Z]\b", quoted):  # skips placeholders such as D/store and member N
                if len(part.split()) > 3 and part.strip() not in messages:
                    yield number, f"no program says \"{part.strip()}\": write the words of the present message"


def tests_in(text):
    """The names of the Catch2 tests, Python functions or text cases in a file."""
    return {"".join(groups) for groups in re.findall(r'^(?:TEST_CASE\(\s*"(.*?)"[,)]|def (\w+)\(|case (.*))', text, re.M)}


def check_attack_classes(text, files, read):
    """The last two cells of each row name tests: `NAME` of ATTACK_TESTS, or `FILE`: "NAME". The last cell may be "the same"."""
    rows, is_inside = 0, False
    for number, line in enumerate(text.splitlines(), 1):
        if is_inside and line.startswith("| "):
            rows += 1
            attack, use = line.strip("| ").split(" | ")[-2:]
            for cell in [attack] if use == "the same" else [attack, use]:
                other = re.fullmatch(r'`(.+?)`: "(.+)"', cell)
                paths = [file for file in files if file.endswith("/" + other[1])] if other else ATTACK_TESTS
                if not any((other[2] if other else cell.strip("`")) in tests_in(read(path)) for path in paths):
                    yield number, f"no test is called {cell}: write its present name"
        is_inside = line == ATTACK_HEADER or is_inside and line.startswith("|")
    if rows == 0:
        yield 1, f"no table begins with {ATTACK_HEADER}"


def layer_of(path):
    return next((layer for layer in LAYERS if path.startswith(layer + "/")), None)


def check_includes(path, lines):
    layer = layer_of(path)
    service = re.match(r"services/([^/]+)/", path)
    pure_raft = path.startswith("libs/store/raft/") and not path.endswith("_test.cc")
    for number, line in enumerate(lines, 1):
        quoted = re.match(r'\s*#\s*include\s+"([^"]+)"', line)
        angled = re.match(r"\s*#\s*include\s+<([^>]+)>", line)
        if quoted:
            target = quoted.group(1)
            if layer and target.startswith("libs/") and not any(
                    target.startswith(allowed + "/") for allowed in LAYERS[layer]):
                yield number, f"layering: {layer} must not include {target}"
            other = re.match(r"services/([^/]+)/", target)
            if other and (service is None or other.group(1) != service.group(1)) and not path.startswith("tests/"):
                yield number, f"layering: only services/{other.group(1)} may include {target}"
            for folder, allowed in PRIVATE.items():
                if target.startswith(folder) and not path.startswith(folder) and not re.fullmatch(allowed, path):
                    yield number, f"layering: only {folder} knows {target}"
            if pure_raft and not target.startswith(("libs/store/raft/", "libs/common/base/")):
                yield number, f"purity: the raft core must not include {target}"
        header = (quoted or angled).group(1) if (quoted or angled) else ""
        for pattern, allowed in HEAVY.items():
            if re.match(pattern, header) and not re.fullmatch(allowed, path):
                yield number, f"heavy header: {header} belongs behind a narrow header"


def check_types(headers):
    """In a namespace, no two headers define a type of the same name: a file could not include both."""
    first = {}
    for path, text in headers:
        namespace = ""
        for number, line in enumerate(text.splitlines(), 1):
            if opened := re.match(r"namespace ([\w:]+) \{", line):
                namespace = opened[1]
            defined = re.match(r"(?:enum class|enum|struct|class) (\w+)( final)?( :[^{]*)?( \{.*)?$|using (\w+) =", line)
            name = defined and (defined[1] or defined[5])
            if name and first.setdefault((namespace, name), path) != path:
                yield path, number, f"{first[namespace, name]} has another {name} in this namespace: choose a name of its own"


def check_functions(lines):
    """A function body opens with a line at column 0 that ends in '{' and closes with '}' at column 0."""
    start = None
    for number, line in enumerate(lines, 1):
        if start is None:
            if re.match(r"[A-Za-z_~].*\)\s*(const)?\s*(noexcept)?\s*(override)?\s*(->.*)?\{$", line) or (
                    re.match(r"\s{4}.*\)\s*(const)?\s*\{$", line) and number > 1
                    and re.match(r"[A-Za-z_].*\($|[A-Za-z_].*,$", lines[number - 2])):
                start = number
        elif line.startswith("}"):
            if number - start + 1 > MAX_FUNCTION_LINES and "TEST_CASE" not in lines[start - 1]:
                yield start, f"function of {number - start + 1} lines: split it ({MAX_FUNCTION_LINES} at most)"
            start = None


def check_file(path, text):
    lines = text.splitlines()
    if len(lines) > MAX_FILE_LINES:
        yield 1, f"file of {len(lines)} lines: split it ({MAX_FILE_LINES} at most)"
    if path.endswith(".h") and "#pragma once" not in text:
        yield 1, "header without #pragma once"
    yield from check_includes(path, lines)
    yield from check_functions(lines)
    answers = path.startswith("libs/registry/") and path != EXIT and not path.endswith("_test.cc")
    for number, line in enumerate(lines, 1):
        if answers and re.search(ANSWER, line):
            yield number, f"a second exit: use the functions of {EXIT[:-2]}h"
        for pattern, advice in BANNED:
            if "shell" in advice and (path.endswith("_test.cc") or "/test_" in path):
                continue
            if "std::hash" in advice and path == "libs/common/base/text_map.h":
                continue
            if re.search(pattern, line):
                yield number, f"banned: {line.strip()[:60]!r}: {advice}"


def main():
    root = sys.argv[1]
    failures = 0
    files = repository_files(root)
    names = Names(files)
    messages = []
    headers = []
    quotes = ""  # the document that quotes messages
    for path in sorted(files):
        is_document = re.fullmatch(DOCUMENT, path)
        if not is_document and not path.endswith((".cc", ".h")):
            continue
        try:
            text = pathlib.Path(root, path).read_text(errors="replace")
        except FileNotFoundError:
            continue
        if path == QUOTES:
            quotes = text
        if not is_document and not path.endswith("_test.cc"):
            messages.append(messages_in(text))
        if path.endswith(".h"):
            headers.append((path, text))
        found = [*check_document(text, names), *check_folders(path, text, files)] if is_document else check_file(path, text)
        if path == ATTACKS:
            found += check_attack_classes(text, files, lambda file: pathlib.Path(root, file).read_text())
        for number, message in found:
            print(f"{path}:{number}: {message}")
            failures += 1
    for number, message in check_quotes(quotes, "\n".join(messages)):
        print(f"{QUOTES}:{number}: {message}")
        failures += 1
    for path, number, message in check_types(headers):
        print(f"{path}:{number}: {message}")
        failures += 1
    print(f"{failures} violations")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
