#!/usr/bin/env python3
"""Proves that the runner notices wrong answers, wrong cases and a stale list of differences."""
import contextlib
import io
import json
import pathlib
import tempfile
import types
import unittest
import unittest.mock

import run
import casefile
from answers import Answer
from session import Session

BODY = {"n": 1, "list": [1, 2], "map": {"a": "", "b.c": 2}, "message": "it is too long",
        "details": {"causes": [{"reason": "FieldValueInvalid", "field": "spec"}]},
        "metadata": {"managedFields": [{"manager": "a", "operation": "Apply", "fieldsV1": {"f:list": {'k:{"id":1}': {".": {}}}}}]}}

# An expectation that holds for BODY, and similar ones that do not.
EXPECTATIONS = [
    ("200", "201"),
    ("200 {n: 1}", "201 {n: 1}", "200 {n: 2}", '200 {n: "1"}', "200 {n: true}", "200 {other: 1}"),
    ("200 {map.other: null}", "200 {map.a: null}", "200 {other: {a: null}}"),
    ("200 {list: [1, 2]}", "200 {list: [1]}", "200 {list: [2, 1]}", "200 {list[0]: 2}"),
    ('200 {map: exactly({a: "", "b.c": 2})}', '200 {map: exactly({a: ""})}', "200 {map: {}}"),
    ("200 {list: contains(2)}", "200 {list: contains(2, 3)}", "200 {other: contains(2)}"),
    ("200 {n: not(null, 2)}", "200 {n: not(null, 1)}", "200 {other: not(null)}"),
    ("says too long", "says too short"),
    ('causes ["Invalid spec"]', 'causes ["Required spec"]', "causes []"),
    ('owners {a/Apply: ["list[id=1]"]}', "owners {a/Apply: [list]}"),
    ("headers {warning: old}", "headers {warning: null}"),
]


def answer(status=200):
    return Answer(status, {"warning": "old"}, json.dumps(BODY).encode())


def read_case(*lines):
    with tempfile.TemporaryDirectory() as folder:
        path = pathlib.Path(folder, "a.cases")
        path.with_name("common.txt").touch()
        path.write_text("\n  ".join(["case A", *lines]))
        return casefile.read(path)[0]


def failure_of(status, *lines):
    """Runs a case against a server that always answers with this status."""
    session = Session(unittest.mock.Mock(), unittest.mock.MagicMock(), read_case(*lines), patience=0.05)
    session.send = lambda *_: answer(status)
    return session.run()


class Runner(unittest.TestCase):
    def test_only_the_right_expectation_holds(self):
        for right, *wrong in EXPECTATIONS:
            self.assertFalse(answer().problems(right, {}), right)
            for expectation in wrong:
                self.assertTrue(answer().problems(expectation, {}), expectation)

    def test_every_expectation_counts(self):
        self.assertIsNone(failure_of(200, "get /a", "-> 200", "-> says long"))
        self.assertIn("short", failure_of(200, "get /a", "-> 200", "-> says short"))

    def test_a_step_without_expectations_must_succeed(self):
        self.assertIn("wanted success", failure_of(404, "get /a", "get /b", "-> 404"))

    def test_waiting_ends(self):
        self.assertIn("wanted 404", failure_of(200, "get /a", "-> eventually 404"))

    def test_a_malformed_case_fails(self):
        self.assertRaises(ValueError, read_case, "get /a")
        for expectation in ("200 {n: 1", "200 {n: 1} more", "200 {other: ${missing}}", "unknown {}"):
            self.assertTrue(failure_of(200, "get /a", f"-> {expectation}"), expectation)

    def test_exactly_the_listed_cases_must_fail(self):
        case = types.SimpleNamespace(name="a", place="")
        for failure, listed, code in [(None, [], 0), ("why", ["a"], 0), ("why", [], 1), (None, ["a"], 1)]:
            with contextlib.redirect_stdout(io.StringIO()):
                self.assertEqual(run.report([(case, failure)], listed), code)


if __name__ == "__main__":
    unittest.main()
