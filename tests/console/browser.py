"""Drives a real Chromium over its debugging pipe, with mouse and key events. Uses only Python's standard library.

With COXSWAIN_CONSOLE_FILES=libs/registry/console/web, the browser gets the files of that folder, so a change needs no build.
"""
import base64
import contextlib
import ctypes
import errno
import fcntl
import json
import mimetypes
import os
import pathlib
import platform
import re
import select
import shutil
import socket
import struct
import subprocess
import sys
import tempfile
import urllib.parse

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
from checks import Failure, check, wait_until  # noqa: E402

FILES = os.environ.get("COXSWAIN_CONSOLE_FILES")
SECONDS = int(os.environ.get("COXSWAIN_CONSOLE_WAIT", 60))  # a shorter wait shows a failure sooner
LIBC = ctypes.CDLL(None)
KEY_CODES = {"Enter": 13, "Escape": 27, "Tab": 9, "Backspace": 8, "ArrowUp": 38, "ArrowDown": 40, "End": 35}
FLAGS = """--headless --remote-debugging-pipe --no-sandbox --no-first-run --disable-gpu --disable-dev-shm-usage --disable-extensions --no-proxy-server
    --disable-background-networking --disable-component-update --disable-crash-reporter --disable-sync --ignore-certificate-errors --no-startup-window
    --hide-scrollbars --disable-smooth-scrolling --enable-precise-memory-info""".split()
# The first visible element that matches the selector, and has the text in its label or content.
FIND = """((selector, text) => [...document.querySelectorAll(selector)].find(one =>
    one.checkVisibility() && (one.ariaLabel + ' ' + one.innerText).includes(text)))"""


def has_chromium():
    return shutil.which("chromium") is not None


def hide_network_changes():
    """Denies netlink sockets to this process, with a seccomp filter. Chromium would otherwise abort its requests whenever a pod starts or stops."""
    socket_call = {"x86_64": 41, "aarch64": 198}.get(platform.machine())
    if socket_call is None:
        return
    load, skip_unless, answer = 0x20, 0x15, 0x06
    program = [(load, 0, 0, 0), (skip_unless, 0, 3, socket_call),  # the number of the system call
               (load, 0, 0, 16), (skip_unless, 0, 1, socket.AF_NETLINK),  # its first argument
               (answer, 0, 0, 0x50000 | errno.EAFNOSUPPORT), (answer, 0, 0, 0x7FFF0000)]  # fail, or allow
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in program))
    set_no_new_privileges, set_seccomp, filter_mode = 38, 22, 2
    if LIBC.prctl(set_no_new_privileges, 1, 0, 0, 0) or LIBC.prctl(set_seccomp, filter_mode, struct.pack("HP", len(program), ctypes.addressof(code))):
        raise OSError("the kernel has refused the seccomp filter")


class Browser:
    def __init__(self, other_host="127.0.0.1"):
        """The browser can reach only 127.0.0.1 and `other_host`."""
        self.home = tempfile.mkdtemp(prefix="coxswain-browser-")
        commands, self.commands = os.pipe()
        self.answers, answers = os.pipe()
        moved = [fcntl.fcntl(one, fcntl.F_DUPFD, 100) for one in (commands, answers)]  # Chromium wants them as 3 and 4
        self.process = subprocess.Popen(
            ["bash", "-c", f'exec "$@" 3<&{moved[0]} 4>&{moved[1]}', "bash", "chromium", *FLAGS, f"--user-data-dir={self.home}",
             f"--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE {other_host}"], pass_fds=moved, stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, env=dict(os.environ, HOME=self.home), preexec_fn=hide_network_changes)
        for one in (commands, answers, *moved):
            os.close(one)
        self.unread, self.last_id, self.pages = b"", 0, {}

    def __enter__(self):
        return self

    def __exit__(self, *_):
        os.close(self.commands)  # Chromium exits when its pipe closes
        try:
            self.process.wait(10)
        except subprocess.TimeoutExpired:
            self.process.kill()
        shutil.rmtree(self.home, ignore_errors=True)

    def send(self, method, session=None, **parameters):
        self.last_id += 1
        message = {"id": self.last_id, "method": method, "params": parameters, **({"sessionId": session} if session else {})}
        with open(self.commands, "wb", closefd=False) as pipe:
            pipe.write(json.dumps(message).encode() + b"\0")
        return self.last_id

    def call(self, method, session=None, **parameters):
        wanted = self.send(method, session, **parameters)
        while True:
            while b"\0" not in self.unread:
                check(select.select([self.answers], [], [], 120)[0], f"Chromium does not answer {method}")
                more = os.read(self.answers, 1 << 20)
                check(more, "Chromium has exited")
                self.unread += more
            text, _, self.unread = self.unread.partition(b"\0")
            message = json.loads(text)
            if message.get("id") == wanted:
                check("error" not in message, f"{method}: {message.get('error')}")
                return message["result"]
            if "method" in message and message.get("sessionId") in self.pages:
                self.pages[message["sessionId"]].take_event(message["method"], message["params"])

    @contextlib.contextmanager
    def page(self, url=None):
        """A tab in a new profile. The test fails if a script throws, or violates the page's policy."""
        profile = self.call("Target.createBrowserContext")["browserContextId"]
        page = Page(self, profile)
        try:
            if url:
                page.open(url)
            yield page
            check(not page.errors, f"the page has errors: {page.errors}")
        except Failure as failure:
            raise Failure(f"{failure}\nerrors: {page.errors}\nthe page shows: {page.text('main')[:1500]!r}") from None
        finally:
            self.call("Target.disposeBrowserContext", browserContextId=profile)


class Page:
    def __init__(self, browser, profile):
        self.browser, self.errors, self.requests, self.received = browser, [], [], 0
        target = browser.call("Target.createTarget", url="about:blank", browserContextId=profile)["targetId"]
        self.session = browser.call("Target.attachToTarget", targetId=target, flatten=True)["sessionId"]
        browser.pages[self.session] = self
        self.to_abort = []
        for domain in ("Runtime", "Log", "Network"):
            self.call(domain + ".enable")
        self.abort_once()
        self.resize(1280, 800)

    def call(self, method, **parameters):
        return self.browser.call(method, self.session, **parameters)

    def take_event(self, method, event):
        if method == "Runtime.exceptionThrown":
            self.errors.append(event["exceptionDetails"].get("exception", {}).get("description"))
        elif method == "Log.entryAdded" and event["entry"]["source"] == "security":
            self.errors.append(event["entry"]["text"])
        elif method == "Network.requestWillBeSent":
            self.requests.append((event["request"]["url"], event["request"]["headers"].get("Accept", "")))
        elif method == "Network.loadingFinished":
            self.received += event["encodedDataLength"]
        elif method == "Fetch.requestPaused" and "responseStatusCode" not in event:
            if part := next((part for part in self.to_abort if part in "{method} {url}".format(**event["request"])), None):
                self.to_abort.remove(part)
                self.browser.send("Fetch.failRequest", self.session, requestId=event["requestId"], errorReason="ConnectionAborted")
            else:
                self.browser.send("Fetch.continueRequest", self.session, requestId=event["requestId"])
        elif method == "Fetch.requestPaused":
            path = pathlib.Path(FILES, urllib.parse.urlparse(event["request"]["url"]).path.removeprefix("/console/"))
            self.browser.send("Fetch.fulfillRequest", self.session, requestId=event["requestId"], responseCode=200,
                              responseHeaders=[{"name": "Content-Type", "value": mimetypes.guess_type(path)[0]}],
                              body=base64.b64encode(path.read_bytes()).decode())

    def run(self, script):
        answer = self.call("Runtime.evaluate", expression=script, awaitPromise=True, returnByValue=True)
        check("exceptionDetails" not in answer, f"{script[:200]}: {answer.get('exceptionDetails', {}).get('exception')}")
        return answer["result"].get("value")

    def wait(self, script):
        return wait_until(script.replace(FIND, "find"), SECONDS, lambda: self.run(script), 0.02)

    def open(self, url):
        self.call("Page.navigate", url=url)

    def abort_once(self, *parts):
        """For each of `parts`, aborts the next request whose method and URL contain it. Call it before open(), because it reaches an open page late."""
        self.to_abort = list(parts)
        patterns = [{"urlPattern": "*"}] * bool(parts) + ([{"urlPattern": "*/console/*.*", "requestStage": "Response"}] if FILES else [])
        if patterns:
            self.call("Fetch.enable", patterns=patterns)

    def go(self, route):
        self.wait("Boolean(document.querySelector('.page'))")
        self.run(f"new Promise(done => {{addEventListener('hashchange', () => done()); location.hash = {json.dumps(route)}}})")

    def resize(self, width, height, scale=1):
        self.call("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=scale, mobile=width < 600)

    def set_hidden(self, is_hidden):
        self.run(f"Object.defineProperty(document, 'hidden', {{value: {json.dumps(is_hidden)}, configurable: true}}), "
                 "document.dispatchEvent(new Event('visibilitychange'))")

    def text(self, selector="body"):
        return self.run(f"[...document.querySelectorAll({json.dumps(selector)})].map(one => one.innerText).join('\\n')")

    def shows(self, text, selector="main"):
        self.wait(f"Boolean({FIND}({json.dumps(selector)}, {json.dumps(text)}))")

    def lacks(self, text, selector="main"):
        self.wait(f"!{FIND}({json.dumps(selector)}, {json.dumps(text)})")

    def click(self, text, selector="a, button"):
        """Waits until the element is visible and not covered, and clicks on its middle."""
        x, y = self.wait(f"""(element => {{
            element?.scrollIntoView({{block: 'nearest'}});
            const box = element?.getClientRects()[0], point = box && [box.x + box.width / 2, box.y + box.height / 2];
            return point && element.contains(document.elementFromPoint(...point)) && point;
        }})({FIND}({json.dumps(selector)}, {json.dumps(text)}))""")
        for event in ("mousePressed", "mouseReleased"):
            self.call("Input.dispatchMouseEvent", type=event, x=x, y=y, button="left", clickCount=1)

    def press(self, *keys, control=False):
        for key in keys:
            text = "" if control else "\r" if key == "Enter" else key if len(key) == 1 else ""
            details = {"key": key, "modifiers": 2 * control, "windowsVirtualKeyCode": KEY_CODES.get(key, ord(key[0].upper()) if key.isalnum() else 0)}
            self.call("Input.dispatchKeyEvent", type="keyDown", text=text, **details)
            self.browser.send("Input.dispatchKeyEvent", self.session, type="keyUp", **details)

    def type(self, text):
        self.press(*("Enter" if letter == "\n" else letter for letter in text))

    def paste(self, text):
        self.call("Input.insertText", text=text)

    def choose(self, label, text):
        """Types the beginning of an option into the list with this label, as a person with a keyboard would."""
        self.wait(f"""(list => [...list?.options ?? []].some(option => option.text.startsWith({json.dumps(text)})) && (list.focus(), true)
            )(document.querySelector('select[aria-label={json.dumps(label)}]'))""")
        self.type(text)

    def select_in_editor(self, text):
        self.wait(f"""(field => {{
            const at = field?.value.indexOf({json.dumps(text)});
            return at >= 0 && (field.focus(), field.setSelectionRange(at, at + {len(text)}), true);
        }})(document.querySelector('textarea'))""")

    def check_labels(self):
        """Every control must have a name in the tree that screen readers get."""
        nodes = self.call("Accessibility.getFullAXTree")["nodes"]
        controls = [node for node in nodes if node.get("role", {}).get("value") in ("button", "link", "textbox", "searchbox", "combobox", "grid", "dialog", "image")]
        nameless = [node["role"]["value"] for node in controls if not node["ignored"] and not node.get("name", {}).get("value")]
        check(controls and not nameless, f"controls without a name: {nameless}")

    def screenshot(self, path):
        pathlib.Path(path).write_bytes(base64.b64decode(self.call("Page.captureScreenshot")["data"]))


@contextlib.contextmanager
def console(coxctl, kubeconfig, *flags, **environment):
    """Runs `coxctl console`, and yields its link."""
    process = subprocess.Popen([coxctl, "console", "--kubeconfig", kubeconfig, *flags, *([] if "BROWSER" in environment else ["--no-open"])],
                               stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True, env=dict(os.environ, **environment))
    try:
        link = re.search(r"http://\S+", process.stdout.readline())
        check(link, "coxctl console prints a link")
        yield link[0]
    finally:
        process.kill()
        process.wait()
