#!/usr/bin/env python3
"""Rearranges the code of a linked program by a profile (decision 0042).

usage: layout.py BOLT PROGRAM TRAINING

The program is replaced only if the rearranged one passes the training, too. Otherwise it stays as the linker has made it.
"""
import os
import pathlib
import re
import subprocess
import sys
import tempfile

UNTOUCHED = re.compile(r"_Z+NK?(7rocksdb|8coxswain5store)")  # the store keeps the code that its own tests have run
# The training runs little of this code, so instrumenting it would only cost time.
RARELY_RUN = re.compile(r"7rocksdb|4YAML|8coxswain(3api(3cel|4core|4meta|7openapi|8protobuf)|4yaml|4grpc|6client|8registry6custom)")
# These passes only make the instrumented program smaller.
QUICKLY = ("-use-compact-aligner=0", "-shorten-instructions=0", "-simplify-conditional-tail-calls=0")


def run(*command):
    return subprocess.run(command, check=True, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=900).stdout


def movable_functions(symbols):
    """The functions in the output of nm that BOLT may rewrite. It does not fully support those that GCC has split."""
    rows = [row for row in map(str.split, symbols.splitlines()) if len(row) == 3 and row[1] in "tTW"]
    split = {name.split(".cold")[0] for _, _, name in rows if ".cold" in name}
    # One function can have several names.
    fixed = {address for address, _, name in rows if name.split(".cold")[0] in split or UNTOUCHED.match(name)}
    return {name for _, _, name in rows} - {name for address, _, name in rows if address in fixed}


def movable_part(profile, movable):
    """The lines of a profile that concern only movable functions. BOLT rewrites no function that has no line."""
    rows = [line.split() for line in profile.splitlines()]  # kind, function and offset of both ends; mispredictions; count
    return "".join(" ".join(row) + "\n" for row in rows if all(row[end].split("/")[0] in movable for end in (1, 4)))


def lay_out(bolt, program, training):
    with tempfile.TemporaryDirectory(dir=program.parent.parent, prefix="layout-") as folder:
        names, counting, profile, result = (pathlib.Path(folder, name) for name in ("names", "counting", "profile", "result"))
        movable = movable_functions(run("nm", program))
        # BOLT numbers the local functions that have the same name.
        names.write_text("".join(f"{name}\n{name}/1\n{name}/2\n" for name in movable if not RARELY_RUN.search(name)))
        run(bolt, program, "-o", counting, "-instrument", f"-instrumentation-file={profile}", f"-funcs-file-no-regex={names}", *QUICKLY)
        run(sys.executable, training, counting)
        profile.write_text(movable_part(profile.read_text(), movable))
        run(bolt, program, "-o", result, f"-data={profile}", "-lite", "-reorder-blocks=ext-tsp", "-reorder-functions=cdsort",
            "-split-functions", "-split-all-cold", "-no-huge-pages", "-update-debug-sections")
        run(sys.executable, training, result)
        result.chmod(program.stat().st_mode)
        os.replace(result, program)


def main(bolt, program, training):
    os.environ.setdefault("GLIBC_TUNABLES", "glibc.malloc.hugetlb=1")  # BOLT then spends less time in the kernel
    try:
        lay_out(os.path.realpath(bolt), pathlib.Path(program).resolve(), training)  # BOLT finds its library by its own path
    except (OSError, subprocess.SubprocessError) as error:
        print(f"warning: {program} was not rearranged, so it is somewhat slower. To skip this step, run cmake with "
              f"-DCOXSWAIN_LAYOUT=OFF.\n{error}\n{str(getattr(error, 'output', ''))[-2000:]}")


if __name__ == "__main__":
    main(*sys.argv[1:])
