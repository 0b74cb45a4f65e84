#!/usr/bin/env python3
"""Checks that docker/Dockerfile gets all files that it needs to compile the programs. The other tests give it compiled programs."""
import pathlib
import re
import shutil
import subprocess
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]

with tempfile.TemporaryDirectory(prefix="coxswain-sources-") as folder:
    for name in re.findall(r"^!(.+)", (ROOT / ".dockerignore").read_text(), re.M):
        copy = pathlib.Path(folder, "src", name)
        copy.parent.mkdir(parents=True, exist_ok=True)
        (shutil.copytree if (ROOT / name).is_dir() else shutil.copy)(ROOT / name, copy)
    steps = (ROOT / "docker/Dockerfile").read_text().replace("\\\n", "")
    configure, build = (re.search(rf"\b{program} -[SC] [^&]+", steps)[0].replace(" /", f" {folder}/").split() for program in ("cmake", "ninja"))
    subprocess.run(configure, check=True)
    # This tool of Ninja lists the inputs of the programs without compiling them.
    inputs = subprocess.run([*build[:3], "-t", "inputs", *build[3:]], check=True, capture_output=True, text=True).stdout.split()
    files = [path for path in inputs if path.startswith(f"{folder}/src/")]
    files += [path for path in pathlib.Path(folder, "src").rglob("*") if path.suffix in (".h", ".cc") and not path.stem.endswith("_test")]
    included = {name for path in map(pathlib.Path, files) if path.exists() for name in re.findall(r'^#include "(.+)"', path.read_text(), re.M)}
    missing = [path for path in files if not pathlib.Path(path).exists()]
    missing += [name for name in included if (ROOT / name).exists() and not pathlib.Path(folder, "src", name).exists()]
    if missing or not inputs:
        raise SystemExit(f"add these files to .dockerignore: {missing}")
