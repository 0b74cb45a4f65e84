#!/usr/bin/env python3
"""Checks the licences of all libraries that the programs load, and of the packages that they are compiled with.

usage: licences.py REPOSITORY_ROOT PROGRAM...

Each library belongs to a Debian package, which must be in licences.txt with an allowed licence. Prints a line for each package that
is not, and exits 1. Exits 77 (skipped) when no program is built, or the machine does not run Debian.
"""
import os
import pathlib
import re
import shutil
import subprocess
import sys

# Licences of libraries that an Apache-2.0 program may link. The GPL without an exception for libraries is not one of them.
ALLOWED = {"Apache-2.0", "MIT", "BSD-2-Clause", "BSD-3-Clause", "BSD-4-Clause", "BSL-1.0", "Zlib", "bzip2-1.0.6", "curl", "OLDAP-2.8",
           "LGPL-2+", "LGPL-2.1+", "LGPL-3+"}


def read_list(text):
    """licences.txt as {package: (licence, words)}."""
    out = {}
    for line in text.splitlines():
        if line.strip() and not line.startswith("#"):
            package, rest = line.split(None, 1)
            licence, words = re.split(r"\s{2,}", rest.strip(), maxsplit=1)
            out[package] = (licence, words)
    return out


def check(package, known, copyright_text):
    """Returns why this package may not be linked; "" if it may."""
    named = sorted(set(re.findall(r"^License:[ \t]*(\S.*)$", copyright_text, re.M)))
    if package not in known:
        return f"not in tools/tidy/licences.txt; its copyright file names {', '.join(named) or 'no licence in short form'}"
    licence, words = known[package]
    if licence not in ALLOWED:
        return f"{licence} is not compatible with Apache-2.0: use another library, or start a separate program"
    if " ".join(words.split()) not in " ".join(copyright_text.split()):
        return f"its copyright file does not say \"{words}\": read it, and correct tools/tidy/licences.txt"
    return ""


def libraries_of(programs):
    """Returns the paths of all shared libraries that the programs load."""
    listed = subprocess.run(["ldd", *programs], capture_output=True, text=True).stdout
    return sorted({line.split("=>")[1].split()[0] for line in listed.splitlines() if "=> /" in line})


def package_of(path):
    """Returns the Debian package of a file. /lib may be a link to /usr/lib, and packages use both names."""
    real = os.path.realpath(path)
    for name in (real, real.removeprefix("/usr"), path, "/usr" + path):
        found = subprocess.run(["dpkg-query", "--search", name], capture_output=True, text=True)
        if found.returncode == 0:
            return found.stdout.split(":")[0]
    return None


def copyright_of(package):
    path = pathlib.Path("/usr/share/doc", package, "copyright")
    return path.read_text(errors="replace") if path.exists() else ""


def main():
    root, programs = pathlib.Path(sys.argv[1]), [path for path in sys.argv[2:] if os.path.exists(path)]
    if not programs or not shutil.which("dpkg-query"):
        print("skipped: no program is built yet, or this machine does not run Debian")
        return 77
    known = read_list((root / "tools/tidy/licences.txt").read_text())
    wrong, packages = [], set()
    for library in libraries_of(programs):
        package = package_of(library)
        if "/libstdc++" in library:
            wrong.append(f"{library}: link all libraries in C++ statically, or the programs do not start without the compiler (decision 0115)")
        elif package is None:
            wrong.append(f"{library}: belongs to no Debian package: use one from Debian")
        else:
            packages.add(package)
    for line in (root / "tools/dev/packages-build.txt").read_text().splitlines():
        name = line.split(" ")[0]
        if name.endswith("-dev") and name not in ("dpkg-dev", "libc6-dev") and copyright_of(name):  # headers and static libraries; libc6 is checked above
            packages.add(name)
    for package in sorted(packages):
        problem = check(package, known, copyright_of(package))
        if problem:
            wrong.append(f"{package}: {problem}")
    print("\n".join(wrong + [f"{len(packages)} packages, {len(wrong)} with a problem"]))
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())
