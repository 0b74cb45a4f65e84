#!/usr/bin/env python3
"""Tests of units.py: which files share a unit, and when they leave it."""
import unittest

import units


def source(private="", public="", top=""):
    return f"{top}\nnamespace x {{\nnamespace {{\n{private}\n}}  // namespace\n{public}\n}}  // namespace x\n"


def units_of(files, before=()):
    return units.plan(units.Tree(files.get), [path for path in files if path.endswith(".cc")], list(before))


def members(plan):
    return [[path for path, digest in unit.items() if digest] for unit in plan]


# What it is about, whether a.cc and b.cc share a unit, and the two files.
PAIRS = [
    ("different names", True, source("int one() {}"), source("int two() {}")),
    ("the same function", False, source("int one() {}"), source("int one() {}")),
    ("an overload", False, source("int one(int) {}"), source("int one(long) {}")),
    ("a type with template arguments", False, source("std::function<void(int)> one() {}"), source("int one() {}")),
    ("the second of two constants", False, source("constexpr int kA = 1, kB = 2;"), source("constexpr int kB = 3;")),
    ("a private name that the later file uses", False, source("int split() {}"), source(public="void f() { split(); }")),
    ("a member of that name", True, source("int split() {}"), source(public="void f() { a.split(); b->split(); }")),
    ("that name in a text", True, source("int split() {}"), source(public='void f() { g("split", R"x(split)x"); }  // split')),
    ("a public function", True, source(public="int split() {}"), source(public="void f() { split(); }")),
    ("a static function", False, source(public="static int split() {}"), source(public="void f() { split(); }")),
    ("a class outside of the unnamed namespace", False, source(public="struct Row {};"), source("struct Row {};")),
    ("the same alias", True, source("using Id = int;"), source("using Id = int;")),
    ("another alias", False, source("using Id = int;"), source("using Id = long;")),
    ("different namespaces", False, source(top="using namespace a;"), source(top="using namespace b;")),
    ("a macro", False, source(top="#define A 1"), source()),
    ("a plain enum", False, source("enum Side { kLeft };"), source()),
    ("a name from the other file's header", False, source(top='#include "outer.h"'), source("int join() {}")),
    ("a name from a header of both", True, source(top='#include "outer.h"'), source("int join() {}", top='#include "inner.h"')),
]
HEADERS = {"outer.h": '#include "inner.h"\n#include "generated.h"\n', "inner.h": "int join(int a);\n"}


class UnitsTest(unittest.TestCase):
    def test_pairs(self):
        for name, shared, a, b in PAIRS:
            with self.subTest(name):
                self.assertEqual(members(units_of({"a.cc": a, "b.cc": b, **HEADERS})), [["a.cc", "b.cc"]] if shared else [])

    def test_a_unit_has_a_size(self):
        files = {f"{name}.cc": "\n" * (units.MOST_BYTES // 2) for name in "abcd"}
        self.assertEqual(members(units_of(files)), [["a.cc", "b.cc"], ["c.cc", "d.cc"]])

    def test_changed_and_new_files_are_alone_until_most_have_changed(self):
        files = {f"{name}.cc": source() for name in "abcd"}
        plan = units_of(files)
        files.update({"a.cc": source("int a;"), "e.cc": source()})
        plan = units_of(files, plan)
        self.assertEqual(members(plan), [["b.cc", "c.cc", "d.cc"]])
        del files["b.cc"]
        plan = units_of(files, plan)
        self.assertEqual(members(plan), [["c.cc", "d.cc"]])
        files["c.cc"] = source("int c;")
        self.assertEqual(members(units_of(files, plan)), [["a.cc", "c.cc", "d.cc", "e.cc"]])


if __name__ == "__main__":
    unittest.main()
