#!/usr/bin/env python3
"""Uses the console with 100,000 pods, of which 1,000 change each second. Measures each interaction in the browser, from the input event to
the frame that has the result, and the memory of the page.

It also times `find`, `why` and `coxctl get pods`. goal_check.py says by how much a time may miss its goal.

usage: at_scale.py BUILD_DIR [PODS]
"""
import json
import pathlib
import statistics
import subprocess
import sys
import threading
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "bench"))
from browser import Browser, check, console, has_chromium  # noqa: E402
from goal_check import MEMORY_ALLOWANCE, check_goals  # noqa: E402
from insight_goals import POD, PODS, QUESTIONS, Server, row, rss_mib, status  # noqa: E402

ROUNDS = 7
PAUSE_S = 0.15  # before each interaction; a person needs longer to see the previous result
# Resolves `took` after the next input event, when a frame shows the condition.
STOPWATCH = """void (window.took = new Promise(done => {
  const listening = new AbortController(), $ = selector => document.querySelector(selector);
  for (const type of ['keydown', 'click']) addEventListener(type, event => {
    listening.abort();
    const look = () => requestAnimationFrame(() => (%s) ? setTimeout(() => done(performance.now() - event.timeStamp)) : look());
    look();
  }, {capture: true, signal: listening.signal});
}))"""
LOADED = "$('.table')?.ariaBusy === 'false'"


def one_round(page, count, turn, times):
    def timed(name, condition, act):
        time.sleep(PAUSE_S)
        page.run(STOPWATCH % condition)
        act()
        times.setdefault(name, []).append(page.run("took"))

    timed("open the table", "$('.body .row')", lambda: page.click("Pods", "nav a"))
    page.shows(f"{count:,} in all namespaces")
    timed("sort", LOADED, lambda: page.click("Name", ".head button"))
    page.press("g")
    timed("next row", "$('#row-1[aria-selected=true]')", lambda: page.press("j"))
    timed("next page", "$('#row-16[aria-selected=true]')", lambda: page.press("PageDown"))
    timed("jump to the end", f"$('#row-{count - 1}')", lambda: page.press("G"))
    page.press("/")
    page.paste(f"node-{turn + 1}23")
    page.wait("document.querySelector('.table').ariaBusy === 'false'")
    timed("filter", f"{LOADED} && $('.row a')?.innerText.includes('{turn + 1}234')", lambda: page.press("4"))
    page.press("Enter")
    timed("open a pod", "$('.facts')", lambda: page.press("Enter"))
    timed("open its timeline", "$('.timeline')?.innerText.includes('Created')", lambda: page.click("Timeline", ".tabs a"))
    timed("open its YAML", "$('main textarea')?.value.includes('apiVersion')", lambda: page.click("YAML", ".tabs a"))
    timed("open the changes", "$('.rows .updated')", lambda: page.click("Changes", "nav a"))
    page.press("/")
    page.paste(f"id-{turn + 1}77-")
    page.shows("found", ".results")
    timed("search", "$('.results mark')?.innerText.endsWith('x')", lambda: page.press("x"))
    page.press("Escape")
    timed("open the overview", "$('.tile')", lambda: page.click("Overview", "nav a"))


def page_size(page):
    page.call("HeapProfiler.collectGarbage")
    return page.call("Runtime.getHeapUsage")["usedSize"] / 2**20, page.call("Memory.getDOMCounters")["nodes"]


def median_ms(act, times=5):
    def once():
        began = time.monotonic()
        act()
        return 1000 * (time.monotonic() - began)
    return statistics.median(once() for _ in range(times))


def times_of_questions(server, programs):
    connection = server.connect()

    def ask(question):
        check(server.call("GET", f"/insight/v1/{question}", connection=connection).status == 200, f"{question} is answered")
    for work, question in QUESTIONS.items():
        if work.startswith("find"):
            yield f"{work}, ms", median_ms(lambda: ask(question)), "at most 100"
    yield "why, ms", median_ms(lambda: ask("why?kind=pod&namespace=default&name=web-1")), "at most 200"
    command = [programs / "coxctl", "--kubeconfig", server.data / "kubeconfig/admin.conf", "get", "pods", "-n", "few"]
    yield "coxctl get pods, with 20 pods, ms", median_ms(lambda: subprocess.check_output(command), 51), "at most 15"


def measure(server, programs, count):
    kubeconfig, at_rest = server.data / "kubeconfig/admin.conf", {}

    def repeat(method, path, body, times, connections=32):
        subprocess.check_output([programs / "repeat_request", "--kubeconfig", kubeconfig, "--count", str(times), "--connections", str(connections),
                                 "--method", method, "--path", path, "--body", json.dumps(body),
                                 "--type", "application/json" if method == "POST" else "application/merge-patch+json"])

    def change(done, changes):
        while not done.is_set():
            began = time.monotonic()
            repeat("PATCH", f"{PODS}/web-@/status", status(began), 1000, 2)
            changes.append(began)
            done.wait(began + 1 - time.monotonic())

    def times_during_changes(page):
        done, changes, changing = threading.Event(), [], {}
        before, writer, began = page_size(page), threading.Thread(target=change, args=(done, changes)), time.monotonic()
        writer.start()
        try:
            for turn in range(ROUNDS):
                one_round(page, count, turn, changing)
            rate = 1000 * len(changes) / (time.monotonic() - began)
            page.click("Pods", "nav a")
            for _ in range(100):  # scrolls through the table, while its rows change
                page.run("new Promise(done => {document.querySelector('.table')?.scrollBy(0, 3000); setTimeout(done, 80)})")
        finally:
            done.set()
            writer.join()
        page.click("Overview", "nav a")
        page.shows(f"{count:,}", ".tile")
        after = page_size(page)
        print(f"The page had {before[0]:.1f} MiB of objects and {before[1]} nodes before the changes, and {after[0]:.1f} MiB and {after[1]} nodes after them.")
        check(after[0] < before[0] + 2 and after[1] < before[1] + 2000, "the page grows")
        yield "changed pods per second", rate, "at least 1000"
        for name, times in changing.items():
            yield f"{name} ({statistics.median(at_rest[name]):.0f} ms at rest, at most {max(times):.0f} ms), ms", statistics.median(times), "at most 100"

    repeat("POST", PODS, POD, count)
    repeat("PATCH", f"{PODS}/web-@/status", status(0), count)
    with Browser() as browser, console(programs / "coxctl", kubeconfig) as link, browser.page() as page:
        unused, began = rss_mib(server), time.monotonic()
        page.open(link)
        page.shows(f"{count:,}", ".tile")
        row("the first page, with its data", f"{page.received / 1000:.0f} KB in {time.monotonic() - began:.1f} s", "100 KB", page.received < 100_000)
        check(page.received < 100_000, "the first page is small")
        page.call("Network.disable")
        for turn in range(3):
            one_round(page, count, turn, at_rest)
        in_use = rss_mib(server) - unused
        page.set_hidden(True)
        deadline = time.monotonic() + 90  # the api-server drops its cache of rows after 30 to 40 s
        while (idle := rss_mib(server) - unused) > 5 and time.monotonic() < deadline:
            time.sleep(1)
        row("the api-server's growth", f"{in_use:.1f} MiB in use, {idle:.1f} MiB when idle", "5 MiB when idle", idle <= 5)
        check(idle <= 5 * MEMORY_ALLOWANCE, "the idle console takes little memory in the api-server")
        page.set_hidden(False)
        one_round(page, count, 0, {})
        check_goals("the console", lambda: times_during_changes(page))
    server.call("POST", "/api/v1/namespaces", {"metadata": {"name": "few"}})
    repeat("POST", "/api/v1/namespaces/few/pods", POD, 20, 1)
    check_goals("a question", lambda: times_of_questions(server, programs))


if __name__ == "__main__":
    if not has_chromium():
        print("Chromium is not installed: apt-get install chromium")
        sys.exit(77)
    folder = pathlib.Path(sys.argv[1]).resolve() / "bin"
    api_server = Server(folder / "api-server")
    try:
        measure(api_server.start(), folder, int(sys.argv[2]) if sys.argv[2:] else 100_000)
    finally:
        api_server.remove()
