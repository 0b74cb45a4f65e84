#!/usr/bin/env python3
"""Tests of layout.py."""
import contextlib
import io
import pathlib
import tempfile
import unittest

import layout

SYMBOLS = """10 T plain
20 t split
20 W other_name_of_split
28 t split.cold
30 T _ZN7rocksdb2DB3PutEv
40 W _ZNK8coxswain5store5Index4sizeEv
50 D data
   U memcpy
"""
# It writes the files that BOLT would write.
BOLT = """#!/bin/sh
echo rearranged >"$3"
: >"$(dirname "$3")/profile"
"""


class Layout(unittest.TestCase):
    def test_split_functions_and_the_store_stay(self):
        self.assertEqual(layout.movable_functions(SYMBOLS), {"plain"})

    def test_only_movable_functions_are_in_the_profile(self):
        kept = "1 a 4 1 a 8 0 500\n1 a 9 1 local/1 0 0 500\n"
        others = "1 a c 1 fixed 0 0 500\n1 fixed 4 1 fixed 8 0 500\n"
        self.assertEqual(layout.movable_part(kept + others, {"a", "local"}), kept)

    def test_the_program_is_replaced_only_if_both_trainings_pass(self):
        linked = pathlib.Path("/bin/true").read_bytes()
        for failing, wanted in (("counting", linked), ("result", linked), ("neither", b"rearranged\n")):
            with self.subTest(failing), tempfile.TemporaryDirectory() as folder, contextlib.redirect_stdout(io.StringIO()) as said:
                bolt, program, training = (pathlib.Path(folder, name) for name in ("bolt", "bin/program", "training.py"))
                program.parent.mkdir()
                program.write_bytes(linked)
                bolt.write_text(BOLT)
                bolt.chmod(0o700)
                training.write_text(f"import sys; sys.exit(sys.argv[1].endswith('{failing}'))")
                layout.main(bolt, program, training)
                self.assertEqual(program.read_bytes(), wanted)
                self.assertEqual("was not rearranged" in said.getvalue(), wanted == linked)


if __name__ == "__main__":
    unittest.main()
