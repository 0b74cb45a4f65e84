#!/usr/bin/env python3
"""Runs `./dev up`, `status`, `logs` and `down` like a new user, in namespaces of its own, without a running Docker.

usage: dev_up.py BUILD_DIR [NAME...]      NAME: part of a test's name; exits 77 (skipped) without root or dockerd, and says so
"""
import fcntl
import json
import os
import pathlib
import re
import shlex
import shutil
import socket
import subprocess
import sys
import tempfile
import time

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
sys.path.insert(0, str(HERE.parent))
from checks import check, run_tests, wait_until  # noqa: E402
from hardening import copier_of  # noqa: E402

DAEMONS = ("api-server", "scheduler", "controller-manager", "kubelet", "kube-proxy", "coxswain-dns", "cloud-controller-manager", "coxswain-ingress")


class Dev:
    """Runs ./dev with a data directory of its own."""

    def __init__(self, build_dir):
        self.home = pathlib.Path(tempfile.mkdtemp(prefix="coxswain dev ")) / "home"
        self.environment = dict(os.environ, COXSWAIN_HOME=str(self.home), COXSWAIN_BUILD_DIR=build_dir)
        self.environment.pop("KUBECONFIG", None)
        self.build_dir = build_dir

    def run(self, *arguments, ok=True, **settings):
        done = subprocess.run([str(ROOT / "dev"), *arguments], capture_output=True, text=True, env=self.environment | settings, timeout=900)
        if ok:
            check(done.returncode == 0, f"./dev {' '.join(arguments)}: {done.returncode}\n{done.stdout[-2000:]}\n{done.stderr[-2000:]}")
        return done

    def pids(self):
        return {name: (self.home / f"run/{name}.pid").read_text() for name in (*DAEMONS, "dockerd")}

    def containers(self, *filters):
        return subprocess.run(["docker", "-H", f"unix://{self.home}/run/docker.sock", "ps", "-q", *filters], capture_output=True, text=True,
                              check=True).stdout.split()


def alive(pid):
    try:
        return "State:\tZ" not in pathlib.Path(f"/proc/{pid}/status").read_text()
    except FileNotFoundError:
        return False


def test_up(dev):
    out = dev.run("up").stdout
    stages = re.findall(r"^\[(\d+)/(\d+)\] (\S.*?)  ", out, re.M)
    check([int(n) for n, _, _ in stages] == list(range(1, len(stages) + 1)) and len({of for _, of, _ in stages}) == 1,
          f"numbered stages: {stages}")
    for name in ("packages", "build", *DAEMONS, "example"):
        check(any(stage.startswith(name) for _, _, stage in stages), f"a stage {name}: {stages}")
    check(escaped(dev.home / "kubeconfig/admin.conf") in out, "it says where the kubeconfig is")
    answer = shell(f"curl -fsS --max-time 5 {example_url(out)}")
    check("served by" in answer, f"the example answers: {answer[:300]}")
    try_commands(out, 7)


def example_url(out):
    return re.search(r"example +(http://\S+)", out).group(1)


def try_commands(out, how_many):
    """Runs all commands that `./dev up` shows below "Try:", as they are written."""
    commands = re.findall(r"^  (.*)$", out[out.index("Try:"):], re.M)
    check(len(commands) == how_many and commands[0].startswith("export KUBECONFIG="), f"commands to try: {commands}")
    for command in commands[1:]:
        # New pods have no log yet, so try again.
        wait_until(command, 30, lambda command=command: shell(f"set -o pipefail; {commands[0]}; {command}") or "curl -d" in command)


def test_the_commands_of_the_readme_work(dev):
    """The shop and `kubectl top` need waiting, so they have tests of their own."""
    section = re.search(r"## How do I start\?\n(.*?)\n## How do I run my own image", (ROOT / "README.md").read_text(), re.S).group(1)
    commands = [shlex.split(line, comments=True) for line in re.findall(r"^    kubectl (?!top |.*shop)(.*)$", section, re.M)]
    check(len(commands) == 5, f"commands with kubectl: {commands}")
    for command in commands:
        dev.run("kubectl", *command)


def guestbook(dev, *curl):
    port = dev.run("kubectl", "-n", "guestbook", "get", "service", "frontend", "-o", "jsonpath={.spec.ports[0].nodePort}").stdout
    address = dev.run("kubectl", "get", "nodes", "-o", 'jsonpath={.items[0].status.addresses[?(@.type=="InternalIP")].address}').stdout
    return subprocess.run(["curl", "-sSf", "--max-time", "15", *curl, f"http://{address}:{port}/cgi-bin/guestbook"], capture_output=True, text=True,
                          check=True).stdout


def test_entries_of_the_example_outlive_its_pods(dev):
    check("<li>hello</li>" in guestbook(dev), "the entry that test_up has added")
    dev.run("kubectl", "-n", "guestbook", "delete", "pod", "-l", "app=store")
    wait_until("another store with the same entries", 30, lambda: "<li>hello</li>" in guestbook(dev))


def test_the_shop_keeps_its_orders(dev):
    """examples/shop: an Ingress, names, commands in pods, and a claim that outlives its pod."""
    def kubectl(*arguments):
        return dev.run("kubectl", "-n", "shop", *arguments).stdout
    with socket.create_server(("", 80)):
        check("another program has port 80" in dev.run("up").stderr, "the cluster comes up without the port, and says so")
    kubectl("apply", "-f", str(ROOT / "examples/shop/shop.yaml"))
    for name in ("statefulset/db", "deployment/web"):
        kubectl("rollout", "status", name, "--timeout=60s")
    check(kubectl("exec", "db-0", "--", "sh", "-c", "echo ADD boat | nc -w 3 db-0.db 6380 | head -n 1") == "OK\n", "the order is confirmed")
    kubectl("delete", "pod", "db-0")
    wait_until("the new db-0 has the order", 60, lambda:
               "<li>boat</li>" in kubectl("exec", "db-0", "--", "wget", "-qO-", "http://web/cgi-bin/guestbook"))
    wait_until("the Ingress shows it", 30, lambda: "<li>boat</li>" in shell("curl -fsS --noproxy '*' --max-time 15 http://shop.localhost/cgi-bin/guestbook"))
    check("another program" not in dev.run("up").stderr, "the port of its own Ingress is no problem")
    kubectl("delete", "namespace", "shop")


def test_secrets_are_encrypted_by_default(dev):
    def is_stored(text):
        return subprocess.run(["grep", "-rqF", text, dev.home / "store"]).returncode == 0
    dev.run("kubectl", "create", "secret", "generic", "canary", "--from-literal=word=hidden-canary")
    dev.run("kubectl", "create", "configmap", "canary", "--from-literal=word=visible-canary")
    encoded = dev.run("kubectl", "get", "secret/canary", "-o", "jsonpath={.data.word}").stdout
    check(is_stored("visible-canary") and not is_stored("hidden-canary") and not is_stored(encoded), "only the ConfigMap is readable on disk")
    subprocess.run([f"{dev.build_dir}/bin/coxctl", "--kubeconfig", dev.home / "kubeconfig/admin.conf", "store", "keys", "rotate"], check=True)
    check(dev.run("kubectl", "get", "secret/canary", "-o", "jsonpath={.data.word}").stdout == encoded, "the Secret outlives its key")


def settled(dev):
    """Whether each pod has its two containers, its own and its sandbox, and no other one runs."""
    before = sorted(dev.containers())
    pods = json.loads(dev.run("kubectl", "get", "pods", "-A", "-o", "json").stdout)["items"]
    if any("deletionTimestamp" in pod["metadata"] for pod in pods) or len(before) != 2 * len(pods):
        return False
    ready = all(status["ready"] for pod in pods for status in pod["status"].get("containerStatuses", [{"ready": False}]))
    return ready and sorted(dev.containers()) == before


def resident_pages(pid):
    """Returns the numbers of the physical pages that a process uses."""
    size, pages = os.sysconf("SC_PAGE_SIZE"), set()
    areas = re.findall(r"^(\w+)-(\w+) .*?^Rss: +(\d+)", pathlib.Path(f"/proc/{pid}/smaps").read_text(), re.M | re.S)
    with open(f"/proc/{pid}/pagemap", "rb") as pagemap:
        for first, end in ((int(first, 16) // size, int(end, 16) // size) for first, end, kib in areas if kib != "0"):
            entries = memoryview(os.pread(pagemap.fileno(), (end - first) * 8, first * 8)).cast("Q")
            pages.update(entry % 2**55 for entry in entries if entry >> 63)
    return pages


def test_the_idle_control_plane_is_small(dev):
    """These are the goals of docs/benchmarks.md, with an Ingress, a claim, a job, an autoscaler and a load balancer."""
    pids = [dev.pids()[name].split()[0] for name in ("api-server", "scheduler", "controller-manager", "cloud-controller-manager")]
    pids += [copier_of(pid) for pid in pids[1:]]

    def processor_seconds():
        utime, stime = 13, 14
        rows = [pathlib.Path(f"/proc/{pid}/stat").read_text().split() for pid in pids]
        return sum(int(row[utime]) + int(row[stime]) for row in rows) / os.sysconf("SC_CLK_TCK")
    dev.run("kubectl", "apply", "-f", str(ROOT / "examples/shop/shop.yaml"))
    for command in ("autoscale deployment/web --min=2 --max=5", "expose deployment/web --name=outside --type=LoadBalancer --port=8000",
                    "rollout status statefulset/db --timeout=90s", "rollout status deployment/web --timeout=90s"):
        dev.run("kubectl", "-n", "shop", *command.split())
    time.sleep(10)
    before = processor_seconds()
    time.sleep(60)  # the period of the shop's job
    percent = (processor_seconds() - before) / 60 * 100
    mib = len(set().union(*map(resident_pages, pids))) * os.sysconf("SC_PAGE_SIZE") / 2**20
    dev.run("kubectl", "delete", "namespace", "shop")
    print(f"  {mib:.1f} MiB and {percent:.2f} % of a core", flush=True)
    check(10 < mib <= 100, f"the control plane takes {mib:.1f} MiB")
    # CI compiles meanwhile. On a busy machine, the same work takes more CPU time.
    check(percent <= (1 if os.getloadavg()[0] < 0.5 else 1.5), f"the control plane takes {percent:.2f} % of a core")


def test_the_everyday_commands_of_the_readme_work(dev):
    def db_answers(namespace, client):
        return "OK" in dev.run("kubectl", "-n", namespace, "exec", client, "--", "sh", "-c", "echo LIST | timeout 3 nc db.shop 6380", ok=False).stdout
    block = re.search(r"other everyday commands:\n\n(.*?)\n\n", (ROOT / "README.md").read_text(), re.S).group(1)
    block = block.replace("build/bin", shlex.quote(f"{dev.build_dir}/bin")).replace("/tmp/", shlex.quote(f"{dev.home.parent}/"))
    minor = int(json.loads(shell("kubectl version --client -o json"))["clientVersion"]["minor"].rstrip("+"))
    dev.run("kubectl", "apply", "-f", str(ROOT / "examples/shop/shop.yaml"))
    wait_until("another namespace reaches the database", 90, lambda: db_answers("guestbook", "deployment/frontend"))
    for line in block.splitlines():
        needed = re.search(r"needs kubectl 1\.(\d+)", line)
        if not needed or minor >= int(needed[1]):
            shell(f"cd {shlex.quote(str(ROOT))}; export KUBECONFIG={shlex.quote(str(dev.home))}/kubeconfig/admin.conf; exec <<<exit; {line}")
    wait_until("the policy keeps it out", 30, lambda: not db_answers("guestbook", "deployment/frontend"))
    wait_until("the front end still reaches it", 30, lambda: db_answers("shop", "deployment/web"))
    check((dev.home.parent / "shop-orders").is_dir(), "the data was copied")
    dev.run("kubectl", "delete", "namespace", "shop")


def test_up_again_changes_nothing(dev):
    ready = ["-n", "guestbook", "get", "deployment", "frontend", "-o", "jsonpath={.status.readyReplicas}"]
    wait_until("the scaled example", 60, lambda: dev.run("kubectl", *ready).stdout == "5")
    wait_until("pods that were deleted are gone", 60, lambda: settled(dev))
    pids, containers = dev.pids(), sorted(dev.containers())
    dev.run("up")
    check(dev.pids() == pids, "the same processes")
    check(sorted(dev.containers()) == containers, "the same containers")


def test_status_and_logs(dev):
    out = dev.run("status").stdout
    for name in DAEMONS:
        check(re.search(rf"^{name} +\d+ +ready +\d+ MiB", out, re.M), f"{name} in {out}")
    check("guestbook" in out and "Running" in out, f"pods: {out}")
    check(re.search(r"^36\d +pki/apiserver.crt and \d+ more", out, re.M), f"the days left of certificates: {out}")
    for name in (*DAEMONS, "dockerd"):
        check(dev.run("logs", name).stdout, f"the log of {name}")
    wrong = dev.run("logs", "nobody", ok=False)
    check(wrong.returncode != 0 and "api-server" in wrong.stderr, f"which daemons there are: {wrong.stderr}")
    check(dev.run("kubectl", "get", "nodes").stdout.count("Ready") == 1, "./dev kubectl")


def all_ready(dev):
    out = dev.run("status", ok=False).stdout
    check(all(re.search(rf"^{name} +\d+ +ready ", out, re.M) for name in DAEMONS), out)
    return True


def test_killed_daemons_come_back_by_themselves(dev):
    pids, containers = dev.pids(), sorted(dev.containers())
    for name in ("kubelet", "api-server", "dockerd"):
        os.kill(int(pids[name]), 9)
    os.kill(int(pids["scheduler"]), 11)
    wait_until("all are ready again", 30, lambda: all_ready(dev))
    check(sorted(dev.containers()) == containers, "no container was restarted")
    now = dev.pids()
    check(now["kube-proxy"] == pids["kube-proxy"] and now["kubelet"] != pids["kubelet"], "what ran goes on")
    out = dev.run("status").stdout
    check(re.search(r"^kubelet stopped by itself at \S+Z signal 9", out, re.M), f"how it ended: {out}")
    check('E crashed program="scheduler" signal="SIGSEGV"' in out and "coxswain::scheduler::" in out, f"why, and where: {out}")


def test_up_says_why_a_daemon_does_not_start_and_starts_it_later(dev):
    dev.run("down")
    with socket.create_server(("0.0.0.0", 10250)):
        taken = dev.run("up", ok=False)
        check(taken.returncode != 0 and "10250" in taken.stderr and "kubelet stops" in taken.stderr, f"{taken.stdout}{taken.stderr}")
    dev.run("up")  # the supervisor is still in its back-off
    check(all_ready(dev), "all daemons are ready")


def test_the_supervisor_may_die(dev):
    pids = dev.pids()
    os.kill(supervisor(dev), 9)
    status = dev.run("status")
    check("supervisor is not running" in status.stderr, f"status says so: {status}")
    dev.run("up")
    check(dev.pids() == pids and supervisor(dev), "the daemons run on")


def supervisor(dev):
    return int(re.match(r"pid=(\d+)", (dev.home / "run/supervisor.state").read_text()).group(1))


def test_a_new_release_is_started(dev):
    """A program is replaced by another file, as a build does it."""
    program, pids = pathlib.Path(dev.build_dir) / "bin/scheduler", dev.pids()
    shutil.copy2(program, f"{program}.new")
    os.replace(f"{program}.new", program)
    dev.run("up")
    now = dev.pids()
    check([name for name in now if now[name] != pids[name]] == ["scheduler"], f"what has changed is started again: {pids} {now}")


def test_two_concurrent_runs_of_up(dev):
    """Two `./dev up` wait while a third command holds the lock, and then run one after the other."""
    pids = dev.pids()
    command = [str(ROOT / "dev"), "up"]
    with open("/run/coxswain/lock", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        both = [subprocess.Popen(command, env=dev.environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) for _ in "ab"]
        said = [one.stdout.readline() for one in both]
    check(all("waiting for it" in line for line in said), f"both say that they wait: {said}")
    said = [one.communicate(timeout=300)[0] for one in both]
    check([one.returncode for one in both] == [0, 0], f"both end well: {said}")
    check(dev.pids() == pids, "the same processes")


def escaped(path):
    """Escapes the path like bash's printf %q. The data directory has a space in its path."""
    return str(path).replace(" ", "\\ ")


def test_another_shell_and_another_cluster(dev):
    """In a shell with another COXSWAIN_HOME, ./dev says which cluster runs on this machine, and starts no second one."""
    pids, rules = dev.pids(), tables()
    other = dict(dev.environment, COXSWAIN_HOME=str(dev.home.parent / "other"))
    for command, code in (("status", 1), ("down", 0), ("up", 1)):
        done = subprocess.run([str(ROOT / "dev"), command], capture_output=True, text=True, env=other, timeout=300)
        said = done.stdout + done.stderr
        check(done.returncode == code and f"COXSWAIN_HOME={escaped(dev.home)} ./dev" in said, f"{command}: {done.returncode} {said}")
    check(dev.pids() == pids and tables() == rules, "the one that runs is left alone")


def works(dev, name):
    """A new Deployment gets a pod that runs, and its log can be read."""
    dev.run("kubectl", "create", "deployment", name, "--image=coxswain/guestbook:3")
    pod = ["get", "pods", "-l", f"app={name}", "-o", "jsonpath={.items[*].status.phase}"]
    wait_until(f"a pod of {name}", 30, lambda: dev.run("kubectl", *pod).stdout == "Running")
    wait_until("its log", 30, lambda: "serving" in dev.run("kubectl", "logs", f"deployment/{name}").stdout)


def test_another_network(dev):
    """The address of the machine changes, like that of a laptop."""
    shell("ip addr flush dev uplink; ip addr add 198.51.100.7/24 dev uplink; ip route add default via 198.51.100.1")
    check("guestbook" in dev.run("kubectl", "get", "namespaces").stdout, "kubectl works at once")
    check("address is 198.51.100.7 now" in dev.run("status").stderr, "status says what to do")
    out = dev.run("up").stdout
    check("http://198.51.100.7:30080" in out, out)
    works(dev, "elsewhere")
    check("198.51.100.7" in dev.run("kubectl", "get", "nodes", "-o", "wide").stdout, "the node's address")


def test_a_chosen_address(dev):
    refused = dev.run("up", ok=False, COXSWAIN_NODE_IP="203.0.113.9")
    check(refused.returncode != 0 and "the addresses of this machine are" in refused.stderr, refused.stderr)
    shell("ip addr add 203.0.113.9/24 dev uplink")
    dev.run("up", COXSWAIN_NODE_IP="203.0.113.9")
    check("http://203.0.113.9:30080" in dev.run("up").stdout, "the address is remembered")
    check("203.0.113.9" in dev.run("kubectl", "get", "nodes", "-o", "wide").stdout, "the node's address")
    shell("ip addr delete 203.0.113.9/24 dev uplink")
    check("COXSWAIN_NODE_IP is 203.0.113.9, but" in dev.run("status").stderr, "status notices that the address is gone")
    check("203.0.113.9" not in dev.run("up", COXSWAIN_NODE_IP="").stdout, "an empty setting restores the default")


def test_without_a_network(dev):
    """The machine has no default route, and only the addresses of its own bridges."""
    shell("ip addr flush dev uplink")
    check("guestbook" in dev.run("kubectl", "get", "namespaces").stdout, "kubectl works at once")
    check("served by" in shell(f"curl -fsS --max-time 5 {example_url(dev.run('up').stdout)}"), "the example answers")
    works(dev, "offline")
    shell("ip addr add 198.51.100.7/24 dev uplink; ip route add default via 198.51.100.1")


def test_another_host_name(dev):
    shell("hostname renamed")
    dev.run("up")
    dev.run("down")
    dev.run("up")
    check(dev.run("kubectl", "get", "nodes", "-o", "name").stdout.split() == ["node/e2e-node"], "the same node")
    works(dev, "renamed")


def test_a_reboot(dev):
    """Simulates a reboot: processes, mounts, interfaces and rules disappear, and the boot id changes."""
    shell(f"""kill -9 {supervisor(dev)}
        for pid in $(ls /proc | grep '^[0-9]*$'); do
          [ $pid = 1 ] || [ $pid = $$ ] || [ $pid = $PPID ] || kill -9 $pid 2>/dev/null
        done
        sleep 0.5
        nft flush ruleset
        for link in $(ip -o link show type bridge | sed 's/^[0-9]*: \([^:@]*\).*/\1/'); do ip link delete $link; done
        rm -rf /run/coxswain; cat /proc/sys/kernel/random/uuid >/tmp/boot-id; mount --bind /tmp/boot-id /proc/sys/kernel/random/boot_id""")
    for line in reversed(pathlib.Path("/proc/self/mountinfo").read_text().splitlines()):
        point = line.split()[4].replace("\\040", " ")
        if point.startswith(f"{dev.home}/"):
            subprocess.run(["umount", "-l", point], check=True)
    dev.run("up")
    works(dev, "rebooted")


def shell(text):
    return subprocess.run(["bash", "-c", text], check=True, capture_output=True, text=True).stdout


def merge_into_their_own(dev, home):
    """`./dev kubeconfig --merge` adds a context and keeps the others."""
    def kubectl(*words):
        return subprocess.run(["runuser", "-u", "visitor", "--", "kubectl", *words], capture_output=True, text=True, check=True,
                              env={"PATH": os.environ["PATH"], "HOME": str(home)}).stdout
    if shutil.which("kubectl"):
        kubectl("config", "set-context", "another")
        dev.run("kubeconfig", "--merge")
        check("node/e2e-node" in kubectl("get", "nodes", "-o", "name"), "kubectl alone uses the cluster")
        check("another" in kubectl("config", "get-contexts", "-o", "name").split(), "their other context is there")


def test_called_with_sudo(dev):
    """A user who calls sudo may not read root's files, and gets a kubeconfig of their own."""
    home = dev.home.parent / "visitor"
    home.mkdir()
    dev.home.parent.chmod(0o755)
    (dev.home.parent / "passwd").write_text(pathlib.Path("/etc/passwd").read_text() + f"visitor:x:4321:100::{home}:/bin/sh\n")
    shell(f"chown 4321:100 '{home}'; mount --bind '{dev.home.parent}/passwd' /etc/passwd")
    dev.environment["SUDO_USER"] = "visitor"
    out = dev.run("up").stdout
    merge_into_their_own(dev, home)
    del dev.environment["SUDO_USER"]
    conf = f"{home}/.kube/coxswain.conf"
    check(f"export KUBECONFIG={escaped(conf)}\n" in out, out)
    as_visitor = ["runuser", "-u", "visitor", "--"]
    nodes = subprocess.run([*as_visitor, f"{dev.build_dir}/bin/coxctl", "--kubeconfig", conf, "get", "nodes"], capture_output=True, text=True)
    check("e2e-node" in nodes.stdout, f"it works for them: {nodes}")
    for command in ("status", "logs kubelet"):
        said = subprocess.run([*as_visitor, str(ROOT / "dev"), *command.split()], capture_output=True, text=True, env=dev.environment)
        check(said.returncode != 0 and f"sudo COXSWAIN_HOME={escaped(dev.home)} " in said.stderr and f"./dev {command}\n" in said.stderr, f"what to do: {said}")


def test_up_keeps_the_users_changes_to_the_example(dev):
    """`./dev up` does not restore the example after the user has deleted it."""
    dev.run("kubectl", "-n", "guestbook", "delete", "deployment", "frontend")
    wait_until("its pods are gone", 30, lambda: not dev.run("kubectl", "-n", "guestbook", "get", "pods", "-l", "app=frontend", "-o", "name").stdout)
    out = dev.run("up").stdout
    check("you have removed it" in out, "it is not applied again")
    try_commands(out, 3)  # one of the commands reinstalls the example
    wait_until("the example is back, with its entries", 60, lambda: "<li>hello</li>" in guestbook(dev))


def store_status(dev):
    conf = str(dev.home / "kubeconfig/admin.conf")
    return subprocess.run([f"{dev.build_dir}/bin/coxctl", "--kubeconfig", conf, "store", "status"], capture_output=True, text=True).stdout


def test_one_api_server_becomes_three(dev):
    servers = ("api-server", "api-server-2", "api-server-3")
    dev.run("kubectl", "create", "configmap", "before", "--from-literal=a=b")
    out = dev.run("up", "--api-servers", "3").stdout
    for name in servers:
        check(re.search(rf"^\[\d+/14\] {name} [ .]*ready", out, re.M), f"a stage {name}: {out}")
    check("before" in dev.run("kubectl", "get", "configmaps", "-o", "name").stdout, "the old data is there")
    for name in servers:
        os.kill(int((dev.home / f"run/{name}.pid").read_text()), 9)
        for n in range(5):  # another api-server answers at the same address
            dev.run("kubectl", "create", "configmap", f"{name}-{n}", "--from-literal=a=b")
        wait_until(f"{name} is back", 30, lambda: "unreachable" not in store_status(dev) and store_status(dev).count(" follower ") == 2)
    maps = dev.run("kubectl", "get", "configmaps", "-o", "name").stdout
    check(sum(f"{name}-{n}" in maps for name in servers for n in range(5)) == 15, f"nothing was lost: {maps}")
    status = store_status(dev)
    check(status.count(" leader ") == 1 and status.count(" follower ") == 2, f"one leads, two follow: {status}")
    check("[14/14] example" in out, f"the stages are counted: {out}")


def test_three_api_servers_become_one_and_three_again(dev):
    dev.run("up", "--api-servers", "3")
    dev.run("kubectl", "create", "configmap", "of-three", "--from-literal=a=b")
    conf = str(dev.home / "kubeconfig/admin.conf")
    subprocess.run([f"{dev.build_dir}/bin/coxctl", "--kubeconfig", conf, "store", "member", "remove", "3"], check=True)
    removed = dev.run("up", ok=False)
    check(removed.returncode != 0 and "api-server-3 was removed from the group" in removed.stderr, removed.stderr)
    out = dev.run("up", "--api-servers", "1").stdout
    check("[14/14] example" in out and not list(dev.home.glob("api-server-*")), out)
    check("[12/12] example" in dev.run("up").stdout, "it stays one")
    status = store_status(dev)
    check(status.count(" leader ") == 1 and " follower " not in status, status)
    dev.run("up", "--api-servers", "3")
    check(store_status(dev).count(" follower ") == 2, store_status(dev))
    check("of-three" in dev.run("kubectl", "get", "configmaps", "-o", "name").stdout, "the data is there")


def networks(*filters):
    return subprocess.run(["ip", "-o", "link", "show", *filters], capture_output=True, text=True, check=True).stdout


def test_down_keeps_data(dev):
    dev.run("kubectl", "create", "configmap", "kept", "--from-literal=a=b")
    check("coxswain" in tables() and networks("type", "bridge"), "there is something to remove")
    pids = dev.pids()
    out = dev.run("down").stdout
    check("data kept in" in out, out)
    wait_until("every process ended", 10, lambda: not any(alive(pid) for pid in pids.values()))
    check("coxswain" not in tables(), f"our tables are gone: {tables()}")
    check("cox" not in networks("type", "bridge"), f"the pods' bridge is gone: {networks('type', 'bridge')}")
    check(not [m for m in pathlib.Path("/proc/mounts").read_text().splitlines() if str(dev.home).replace(" ", "\\040") in m], "no mount is left")
    check((dev.home / "kubeconfig/admin.conf").exists(), "data is kept")
    stopped = dev.run("status", ok=False)
    check(stopped.returncode != 0 and "./dev up" in stopped.stdout, "status says how to start it")


def tables():
    return subprocess.run(["nft", "list", "tables"], capture_output=True, text=True, check=True).stdout


def test_up_after_down_and_purge(dev):
    dev.run("up")
    check("configmap/kept" in dev.run("kubectl", "get", "configmaps", "-o", "name").stdout, "the old data is there")
    check("<li>hello</li>" in guestbook(dev), "the entries of the example, too")
    check(not dev.containers("-a", "--filter", "status=exited", "--filter", "label=io.coxswain.owner"), "no leftovers of the last start")
    said = dev.run("down", "--purge").stdout
    check(not dev.home.exists(), f"--purge removes the home: {said}")
    wrong = subprocess.run([str(ROOT / "dev"), "down", "--purge"], capture_output=True, text=True,
                           env=dict(dev.environment, COXSWAIN_HOME=str(HERE)))
    check(wrong.returncode != 0 and (HERE / "run.py").exists(), "a folder that is no cluster's is not removed")


def main():
    if len(sys.argv) < 2:
        raise SystemExit(__doc__)
    if os.geteuid() != 0 or shutil.which("dockerd") is None:
        print("SKIPPED: root and dockerd are needed")
        return 77
    if os.environ.get("COXSWAIN_E2E_INSIDE") != "1":
        os.environ["COXSWAIN_E2E_INSIDE"] = "1"
        wrapper = str(HERE / "in-own-machine")
        os.execv(wrapper, [wrapper, sys.executable, __file__, str(pathlib.Path(sys.argv[1]).resolve()), *sys.argv[2:]])
    dev = Dev(sys.argv[1])
    try:
        names = [*sys.argv[2:], "^test_up$"] if sys.argv[2:] else []  # the other tests need a cluster
        return run_tests(globals(), lambda test: test(dev), names)
    finally:
        if dev.home.exists():
            dev.run("down", "--purge", ok=False)
        shutil.rmtree(dev.home.parent, ignore_errors=True)


if __name__ == "__main__":
    sys.exit(main())
