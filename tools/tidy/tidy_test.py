#!/usr/bin/env python3
"""Tests that tidy.py detects violations of its rules."""
import sys

sys.path.insert(0, sys.path[0])
import tidy

CASES = [
    # path, text, expected part of the message (None: clean)
    ("libs/store/a.cc", '#include "libs/common/base/result.h"\n', None),
    ("libs/store/a.cc", '#include "libs/api/meta/status.h"\n', "layering"),
    ("libs/http/a.cc", '#include "libs/client/x.h"\n', "layering"),
    ("services/kubelet/a.cc", '#include "services/kubelet/b.h"\n', None),
    ("services/kubelet/a.cc", '#include "services/scheduler/b.h"\n', "layering"),
    ("services/kubelet/pods/a.cc", '#include "services/kubelet/runtime/docker/b.h"\n', "layering"),
    ("services/kubelet/main.cc", '#include "services/kubelet/runtime/docker/b.h"\n', None),
    ("libs/store/raft/a.cc", '#include "libs/common/log/log.h"\n', "purity"),
    ("libs/client/a.cc", "#include <curl/curl.h>\n", "heavy header"),
    ("libs/http/client.cc", "#include <curl/curl.h>\n", None),
    ("libs/http/a.h", "int x;\n", "pragma once"),
    ("libs/http/a.cc", "// TODO later\n", "banned"),
    ("libs/http/a_test.cc", "int n = GENERATE(kNone, 9);\n", "dangling"),
    ("libs/http/a_test.cc", "int n = GENERATE(as<int>(), kNone, 9);\n", None),
    ("libs/http/a.cc", "std::unordered_map<std::string, int> users;\n", "TextMap"),
    ("libs/http/a.cc", "std::unordered_set<std::string_view> seen;\n", "TextSet"),
    ("libs/http/a.cc", "std::unordered_map<ConnectionId, std::string> names;\n", None),
    ("libs/common/base/text_map.h", "#pragma once\nstd::unordered_set<std::string, TextHash>;\n", None),
    ("libs/http/a.cc", "int f(int x) {\n" + "  x++;\n" * 80 + "}\n", "function of"),
    ("libs/http/a.cc", "int f(int x) {\n" + "  x++;\n" * 40 + "}\n", None),
    ("libs/http/a.cc", "int x;\n" * 801, "file of"),
    ("libs/registry/a.cc", "call->exchange->respond(x);\n", "second exit"),
    ("libs/registry/a.cc", "call->exchange->write(x);\n", None),
    ("libs/registry/request/exit.cc", "call->exchange->respond(x);\n", None),
]

FILES = ["README.md", "libs/registry/write/path.h", "libs/registry/kinds/core/pod.cc", "docs/store.md"]
DOCUMENT_CASES = [
    # text, expected part of the message (None: clean)
    ("`libs/registry/write/path.h`, `write/path.h` or `path.h`", None),
    ("`libs/registry/write/gone.h`", "libs/registry/write/gone.h"),
    ("see `gone.cc`.", "gone.cc"),
    ("`ath.h` is only the end of a name", "ath.h"),
    ("`libs/registry/kinds/GROUP/KIND.cc`, `*/pod.cc` and `libs/registry/`", None),
    ("`libs/registry/kinds/GROUP/KIND.h`", "KIND.h"),
    ("`libs/gone` is a folder", "libs/gone"),
    ("/var/lib/docs/a.md, https://example.com/a.h, v1.2 and/or 3.5", None),
]

FOLDER_CASES = [
    # a README beside the folders write/ and kinds/, expected part of the message (None: clean)
    ("| `write/` | a |\n| `kinds/` | b |\n", None),
    ("| `write/`, `kinds/` | a |\n", None),
    ("| `write/` | see `kinds/` |\n", "kinds/ is missing"),
    ("It has no table of folders.\n", None),
]

MESSAGES = tidy.messages_in('f("the disk of this " + name + " is full; "\n  "make room"); // "no message at all here')
QUOTE_CASES = [
    ("| `is full; make room ...` | why |\n", None),
    ("| `the disk of this N is full; make` | why |\n", None),
    ("| `the disk is full today` | why |\n", "the disk is full today"),
    ("| why | `only the first column counts` |\n", None),
]

TYPE_CASES = [
    # two headers, expected part of the message (None: clean)
    ("namespace a {\nstruct X {\n", "namespace a {\nusing X = int;\n", "another X"),
    ("namespace a {\nenum class X : int {\n", "namespace a {\nclass X : public Y {\n", "another X"),
    ("namespace a {\nstruct X {\n", "namespace a {\nstruct X;\n", None),
    ("namespace a {\nstruct X {\n", "namespace b {\nstruct X {\n", None),
    ("namespace a {\nstruct X {\n", "namespace a {\nstruct Y {\n  struct X {\n", None),
]

TESTS = {"libs/a_test.cc": 'TEST_CASE("a: b", "[tag]") {\n', **dict(zip(tidy.ATTACK_TESTS, ["case attack_a\n", "def use_a(s):\n"]))}
ATTACK_CASES = [
    # the rows of a table, expected part of the message (None: clean)
    ("| x | y | `attack_a` | `use_a` |\n\n| another | table |", None),
    ('| x | y | `a_test.cc`: "a: b" | the same |', None),
    ("| x | y | `attack_a` | `use` |", "`use`"),
    ('| x | y | `a_test.cc`: "a" | `use_a` |', '"a"'),
    ('| x | y | `b_test.cc`: "a: b" | `use_a` |', "b_test.cc"),
    ("| x | y | the same | `use_a` |", "the same"),
    ("", "no table"),
]

failures = 0
for text, expected in ATTACK_CASES:
    found = [message for _, message in tidy.check_attack_classes(f"{tidy.ATTACK_HEADER}\n|---|\n{text}", TESTS, TESTS.get)]
    good = not found if expected is None else len(found) == 1 and expected in found[0]
    if not good:
        failures += 1
        print(f"expected {expected!r}, got {found}: {text!r}")
for one, other, expected in TYPE_CASES:
    found = [message for _, _, message in tidy.check_types([("one.h", one), ("other.h", other)])]
    good = not found if expected is None else len(found) == 1 and expected in found[0]
    if not good:
        failures += 1
        print(f"expected {expected!r}, got {found}: {one!r} {other!r}")
for text, expected in QUOTE_CASES:
    found = [message for _, message in tidy.check_quotes(text, MESSAGES)]
    good = not found if expected is None else len(found) == 1 and expected in found[0]
    if not good:
        failures += 1
        print(f"expected {expected!r}, got {found}: {text!r}")
names = tidy.Names(FILES)
for text, expected in FOLDER_CASES:
    messages = [message for _, message in tidy.check_folders("libs/registry/README.md", text, FILES)]
    good = not messages if expected is None else len(messages) == 1 and expected in messages[0]
    if not good:
        failures += 1
        print(f"expected {expected!r}, got {messages}: {text!r}")
for text, expected in DOCUMENT_CASES:
    messages = [message for _, message in tidy.check_document(text, names)]
    good = not messages if expected is None else len(messages) == 1 and expected in messages[0]
    if not good:
        failures += 1
        print(f"expected {expected!r}, got {messages}: {text!r}")
for path, text, expected in CASES:
    messages = [message for _, message in tidy.check_file(path, text)]
    good = not messages if expected is None else any(expected in message for message in messages)
    if not good:
        failures += 1
        print(f"{path}: expected {expected!r}, got {messages}: {text[:60]!r}")
cases = CASES + DOCUMENT_CASES + FOLDER_CASES + QUOTE_CASES + TYPE_CASES + ATTACK_CASES
print(f"{len(cases) - failures} passed, {failures} failed")
sys.exit(1 if failures else 0)
