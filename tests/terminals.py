"""Runs a program on a terminal of its own, types into it, and reads what a person would see."""
import codecs
import fcntl
import os
import pty
import re
import select
import struct
import subprocess
import termios

from checks import check, wait_until


class Screen:
    """The alternate screen of a terminal. It knows only the sequences that `coxctl ui` may send, and records all others."""
    TOKEN = re.compile(r"\x1b\[(\??[\d;]*)([A-Za-z])|(\x1b(?:\[\??[\d;]*)?\Z)|(.)", re.S)
    NORMAL = {"?1049": False, "?25": True, "?7": True, "?2004": False}  # the alternate screen, the cursor, wrapping, marked pastes

    def __init__(self):
        self.modes, self.forbidden = dict(self.NORMAL), []
        self.rows, self.row, self.column, self.held, self.size = {}, 0, 0, "", (24, 80)

    def feed(self, text):
        text, self.held = self.held + text, ""
        for number, command, unfinished, character in self.TOKEN.findall(text):
            line = self.rows.get(self.row, "")
            if unfinished:
                self.held = unfinished
            elif number in self.modes and command in "hl":
                self.modes[number], self.rows = command == "h", {}
            elif not self.modes["?1049"] or command == "m":
                pass
            elif command == "H":
                self.row, self.column = int(number) - 1, 0
            elif command == "G":
                self.column = int(number) - 1
            elif command == "K":
                self.rows[self.row] = line[:self.column]
            elif character and character.isprintable():
                self.rows[self.row] = line[:self.column].ljust(self.column) + character + line[self.column + 1:]
                self.column += 1
            else:
                self.forbidden.append(character or number + command)

    def text(self):
        return "".join(self.rows[row][:self.size[1]].rstrip() + "\n" for row in sorted(self.rows) if row < self.size[0])


class OnTerminal:
    """`text` is all that the program has written. It is killed at the end of `with`."""

    def __init__(self, command, environment, rows=24, columns=80):
        self.keys, self.terminal = pty.openpty()
        self.mode, self.text, self.screen = termios.tcgetattr(self.terminal), "", Screen()
        self.decoder = codecs.getincrementaldecoder("utf-8")("replace")
        self.resize(rows, columns)
        self.process = subprocess.Popen(["setsid", "--ctty", *command], stdin=self.terminal, stdout=self.terminal, stderr=self.terminal,
                                        env={**environment, "TERM": "xterm", "NO_COLOR": ""})

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()
        os.close(self.keys)
        os.close(self.terminal)

    def resize(self, rows, columns):
        self.screen.size = rows, columns
        fcntl.ioctl(self.keys, termios.TIOCSWINSZ, struct.pack("HHHH", rows, columns, 0, 0))

    def read(self, quiet_seconds):
        while select.select([self.keys], [], [], quiet_seconds)[0]:
            text = self.decoder.decode(os.read(self.keys, 65536))
            self.text += text
            self.screen.feed(text)

    def shows(self, pattern, typed=b""):
        """Types until the pattern appears, because a resize or a new shell may come after the first keys."""
        def look():
            os.write(self.keys, typed)
            self.read(0.05)
            check(re.search(pattern, self.text), self.text[-450:])
            return re.search(pattern, self.text)
        return wait_until(f"the terminal shows {pattern}", 60, look, interval=0.02)

    def press(self, keys, pattern, without=None):
        """Types once, and waits until the full screen has `pattern` and lacks `without`."""
        def look():
            self.read(0.005)
            text = self.screen.text()
            return not (without and re.search(without, text)) and re.search(pattern, text)
        os.write(self.keys, keys.encode())
        try:
            return wait_until(f"after {keys!r}, the screen has {pattern!r} and lacks {without!r}", 30, look, interval=0.005)
        except Exception as error:
            raise type(error)(f"{error}\n{self.screen.text() or self.text[-450:]}") from None

    def is_restored(self):
        self.read(0.005)
        return termios.tcgetattr(self.terminal) == self.mode and self.screen.modes == Screen.NORMAL

    def ends_with(self, code):
        wait_until("the program ends", 30, lambda: self.read(0.005) or self.process.poll() is not None, interval=0.005)
        check(self.process.returncode == code, f"exit code {self.process.returncode}: {self.text[-500:]}")
        check(self.is_restored(), "the terminal has its old mode")
        check(not self.screen.forbidden, f"control characters on the screen: {self.screen.forbidden}")
