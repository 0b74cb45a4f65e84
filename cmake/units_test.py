#!/usr/bin/env python3
"""Tests of units.py: which files share a unit, and when they leave it."""
import unittest

import units


def source(private="", public="", top=""):
    return f"{top}\nnamespace x {{\nnamespace {{\n{private}\n}}  // namespace\n{public}\n}}  // namespace x\n"


def units_of(files, before=()):
    return units.plan(units.Tree(files.get), [path for path in files if path.endswith(".cc")], list(before))


def members(plan):
    return [[path for path, file in unit.items() if file] for unit in plan]


# Each case has a description, whether a.cc and b.cc share a unit (or the name that must be changed for that), and the two files.
PAIRS = [
    ("different names", True, source("int one() {}"), source("int two() {}")),
    ("the same function", "one", source("int one() {}"), source("int one() {}")),
    ("an overload", "one", source("int one(int) {}"), source("int one(long) {}")),
    ("a type with template arguments", "one", source("std::function<void(int)> one() {}"), source("int one() {}")),
    ("the second of two constants", "kB", source("constexpr int kA = 1, kB = 2;"), source("constexpr int kB = 3;")),
    ("a private name that the later file uses", "split", source("int split() {}"), source(public="void f() { split(); }")),
    ("a function for a field of that name", "one", *[source("int one() {}", "Kind k() {\n  return {.one = one};\n}")] * 2),
    ("a name that a member has, too", False, *[source("int one() {}\nstruct A {\n  int one;\n};", "int f(A a) { return a.one; }")] * 2),
    ("the same for a pointer to a function", False, *[source("int one() {}\nstruct A {\n  int (*one)();\n};", "void f(A a) { a.one(); }")] * 2),
    ("a name with its namespace", False, *[source("int one() {}", "int f() { return x::one(); }")] * 2),
    ("an overload of a header's function", False, *[source("int join(long) {}", top='#include "inner.h"')] * 2),
    ("a name that a member of a header has, too", False, *[source("int size() {}", "int Box::f() { size(); }", '#include "box.h"')] * 2),
    ("a name that templates call", False, *[source("void swap(A&, A&) {}")] * 2),
    ("a member of that name", True, source("int split() {}"), source(public="void f() { a.split(); b->split(); }")),
    ("that name in a text", True, source("int split() {}"), source(public='void f() { g("split", R"x(split)x"); }  // split')),
    ("a public function", True, source(public="int split() {}"), source(public="void f() { split(); }")),
    ("a static function", False, *[source(public="static int split() {}")] * 2),
    ("a class outside of the unnamed namespace", False, *[source(public="struct Row {};")] * 2),
    ("the same using-declaration", True, source("using a::Id;"), source("using a::Id;")),
    ("another using-declaration", False, source("using a::Id;"), source("using b::Id;")),
    ("another alias", "Id", source("using Id = int;"), source("using Id = long;")),
    ("different namespaces", False, source(top="using namespace a;"), source(top="using namespace b;")),
    ("a macro that ends in its file", True, source(top="#define A 1\n#undef A"), source()),
    ("a macro", False, source(top="#define A 1"), source()),
    ("a plain enum", False, source("enum Side { kLeft };"), source()),
    ("a name from the other file's header", "join", source(top='#include "outer.h"'), source("int join() {}")),
    ("a name from a header of both", True, source(top='#include "outer.h"'), source("int join() {}", top='#include "inner.h"')),
]
HEADERS = {"outer.h": '#include "inner.h"\n#include "generated.h"\n', "inner.h": "int join(int a);\n",
           "box.h": "struct Box {\n  int size();\n};\n"}


class UnitsTest(unittest.TestCase):
    def test_pairs(self):
        for name, shared, a, b in PAIRS:
            with self.subTest(name):
                plan = units_of({"a.cc": a, "b.cc": b, **HEADERS})
                self.assertEqual(members(plan), [["a.cc", "b.cc"]] if shared else [])
                changed = {name for unit in plan for file in unit.values() for name in file["names"]}
                self.assertEqual(changed, {shared} if isinstance(shared, str) else set())

    def test_a_file_goes_before_one_whose_name_it_must_not_see(self):
        files = {"a.cc": source(public="static int split() {}"), "b.cc": source(public="void f() { split(); }")}
        self.assertEqual(members(units_of(files)), [["b.cc", "a.cc"]])

    def test_only_plain_names_get_the_suffix(self):
        text = '#include <one>\nint one(int ones) { return {.one = one, a->one, b::one, "one", R"(\none)", \'"\', one}; }  // one\n'
        self.assertEqual(units.with_suffix(text, ["one"], "_1"), text.replace("int one(", "int one_1(").replace("= one", "= one_1").replace(" one}", " one_1}"))

    def test_a_statement_without_indentation_declares_nothing(self):
        self.assertEqual(units.Text("namespace {\nvoid one() {\nif (a) b();\nreturn;\n}\n}  // namespace\n").unnamed, {"one"})

    def test_a_unit_has_a_size_limit(self):
        files = {f"{name}.cc": "\n" * (units.MOST_BYTES // 2) for name in "abcd"}
        self.assertEqual(members(units_of(files)), [["a.cc", "b.cc"], ["c.cc", "d.cc"]])

    def test_changed_and_new_files_compile_separately_until_most_have_changed(self):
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
