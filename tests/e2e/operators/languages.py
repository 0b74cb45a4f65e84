"""Each function of LANGUAGES prepares an operator in a folder of the build, and returns the command that starts it."""
import os
import pathlib
import re
import shutil
import subprocess
import tempfile

from server import Skipped, check

HERE = pathlib.Path(__file__).resolve().parent
NO_NETWORK = r"Temporary failure resolving|Could not resolve|Could not connect|Network is unreachable|ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ETIMEDOUT|ENETUNREACH"


def need(*programs):
    for program in programs:
        if not shutil.which(program):
            source = "Node.js 26" if program in ("node", "npm") else "the packages of tools/dev/packages-test.txt"
            raise Skipped(f"{program} is missing: install {source}")


def run(folder, *command, **environment):
    done = subprocess.run(command, cwd=folder, env={**os.environ, "LC_ALL": "C", **environment}, capture_output=True, text=True)
    if done.returncode != 0 and re.search(NO_NETWORK, done.stderr):
        raise Skipped(f"{command[0]} needs the network for the first run: {done.stderr[-300:]}")
    check(done.returncode == 0, f"{command[0]} failed: {done.stderr[-2000:]}")
    return done.stdout


def fetch_client_go(target):
    """Debian 12 has no package of client-go, but the source package of its kubectl contains it with all its dependencies.
    apt gets a configuration of its own here, so this needs no root and changes nothing on the machine."""
    need("apt-get")
    mirrors = run(HERE, "apt-get", "indextargets", "--format", "$(REPO_URI)", "Origin: Debian", "Codename: bookworm").split()
    with tempfile.TemporaryDirectory(dir=target.parent) as name:
        work = pathlib.Path(name)
        (work / "lists/partial").mkdir(parents=True)
        (work / "sources.list").write_text("deb-src [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] "
                                           f"{mirrors[0] if mirrors else 'http://deb.debian.org/debian'} bookworm main\n")
        apt = ["apt-get", f"-oDir::Etc::SourceList={work}/sources.list", "-oDir::Etc::SourceParts=-",
               f"-oDir::State::Lists={work}/lists", f"-oDir::Cache={work}"]
        run(work, *apt, "update", "--error-on=any")
        run(work, *apt, "source", "--download-only", "kubernetes")
        run(work, "tar", "-xf", *work.glob("*.orig.tar.*"), "--strip-components=1", "--wildcards", "--no-wildcards-match-slash",
            "*/vendor/golang.org", "*/vendor/google.golang.org", "*/vendor/github.com", "*/vendor/gopkg.in", "*/vendor/*k8s.io", "*/staging")
        for library in ("api", "apimachinery", "client-go"):  # vendor has only links to them
            (work / "vendor/k8s.io" / library).unlink()
            (work / "staging/src/k8s.io" / library).rename(work / "vendor/k8s.io" / library)
        (work / "vendor").rename(target)


def go(folder):
    need("go")
    if not (folder / "src").exists():
        fetch_client_go(folder / "src")
    # The build is faster without optimization and debug information.
    run(HERE / "go", "go", "build", "-gcflags=all=-N -l -dwarf=false", "-ldflags=-s -w", "-o", folder / "operator", "main.go",
        GO111MODULE="off", GOPATH=folder, GOCACHE=folder / "cache", CGO_ENABLED="0", GOFLAGS="")
    return [folder / "operator"]


def python(_):
    need("/usr/bin/python3")
    if subprocess.run(["/usr/bin/python3", "-c", "import kubernetes"], capture_output=True).returncode != 0:
        raise Skipped("the Python client is missing: install the package python3-kubernetes")
    return ["/usr/bin/python3", HERE / "python/main.py"]


def javascript(folder):
    need("node", "npm")
    shutil.copytree(HERE / "javascript", folder, dirs_exist_ok=True)
    lock, installed = folder / "package-lock.json", folder / "node_modules/.installed"
    if not installed.exists() or installed.read_bytes() != lock.read_bytes():
        run(folder, "npm", "ci", "--engine-strict", "--ignore-scripts", "--no-audit", "--no-fund")
        shutil.copy(lock, installed)
    return ["node", folder / "main.js"]


LANGUAGES = {"go": go, "python": python, "javascript": javascript}
