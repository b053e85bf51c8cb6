"""The support library for the exercises. In solution.py, you write the class `Solution`: a `Node`
whose handlers act through a `Context`.

Internally, the node speaks Maelstrom's protocol: lines of JSON on standard input and output. Write your own logs with
`print`; they appear in the trace of a run. Each module that you import is loaded at each start of each node, in an
interpreter that is itself interpreted: with few imports, your solution is judged sooner.
"""

import _json
import posix
import select
import sys
import time


class Node:
    """A state machine. A crash discards it and its timers; only saved state survives."""

    def __init__(self, cx):
        """Called when the process first starts, and after each crash."""

    def on_request(self, cx, client, request):
        """Handles a client request, given as a dict. Any node may reply to it, at any time.

        `client` is a string that is different for every request.
        """

    def on_message(self, cx, sender, message):
        """Handles a message, given as a dict. Nodes are numbered from 0."""

    def on_timer(self, cx, timer):
        """Handles a timer that has fired. Timers do not repeat."""

    def state(self, cx):
        """A dict to publish after each handler. It is checked by properties and shown in traces."""


class Context:
    """A node's interface to its environment. Effects happen immediately, so their order matters.

    Messages and saved values are encoded as JSON: tuples become lists, dict keys become strings,
    and sets are not supported.
    """

    def __init__(self, me, nodes):
        self.me = me
        self.nodes = nodes  # the number of nodes
        self.peers = [node for node in range(nodes) if node != me]
        self.majority = nodes // 2 + 1
        self._started, self._timers, self._journal = time.monotonic_ns(), {}, None

    def name(self, client):
        """The name of a client, which is the same in all its requests: c1."""
        return client.partition("#")[0]

    def now(self):
        """The milliseconds since this process started. This clock never goes backwards."""
        return (time.monotonic_ns() - self._started) // 1_000_000

    def wall(self):
        """The milliseconds since 1970 on this node's wall clock, which may be wrong and may jump."""
        return time.time_ns() // 1_000_000

    def random(self, start, stop):
        """A random number in `range(start, stop)`. The same seed produces the same numbers."""
        return start + int.from_bytes(posix.urandom(8), "big") % (stop - start)

    def send(self, to, **message):
        """Sends a message. It may be lost, delayed or duplicated, even if a node sends it to itself."""
        self._write(f"n{to}", message)

    def reply(self, client, **fields):
        """Replies with these fields: `cx.reply(client, value=7)`."""
        self._answer(client, type=client.split()[1] + "_ok", **fields)

    def refuse(self, client):
        """Replies that the request has not taken effect and never will."""
        self._answer(client, type="error", code=11)

    def set_timer(self, name, milliseconds):
        """Sets a timer, replacing any earlier timer with the same name."""
        self._timers[name] = self.now() + milliseconds

    def cancel_timer(self, name):
        self._timers.pop(name, None)

    def save(self, value):
        """Writes a value to disk, replacing the previous one, and waits until it is durable. A crash
        during the write leaves either the old value or the new one."""
        self._journal = self._journal or open("/journal", "ab", buffering=0)
        # The leading newline terminates any line that a crash left incomplete.
        self._journal.write(b"\n" + _encode([value]))
        posix.fsync(self._journal.fileno())

    def load(self):
        """The most recently saved value, which may be from before a crash, or None."""
        try:
            with open("/journal", "rb", buffering=0) as journal:
                lines = journal.read().split(b"\n")
        except FileNotFoundError:
            return None
        for line in reversed(lines):
            try:
                return _decode(line)[0]
            # Without the `json` package, its scanner raises several kinds of error.
            except Exception:
                continue

    def _answer(self, client, **body):
        name, number = client.split()[0].split("#")
        self._write(name, {"in_reply_to": int(number), **body})

    def _write(self, to, body):
        posix.write(1, _encode({"src": f"n{self.me}", "dest": to, "body": body}) + b"\n")


# The part of `json` that is written in C. The package itself imports `re`, which takes longer than a whole run.
class _Settings:
    strict, object_hook, object_pairs_hook = True, None, None
    parse_float, parse_int, parse_constant = float, int, float


def _unknown(value):
    raise TypeError(f"JSON has no {type(value).__name__}; send or save a list or a dict")


_scanner = _json.make_scanner(_Settings)
_encoder = _json.make_encoder(None, _unknown, _json.encode_basestring_ascii, None, ":", ",", False, False, False)


def _encode(value):
    return "".join(_encoder(value, 0)).encode()


def _decode(line):
    return _scanner(line.decode(), 0)[0]


class _Input:
    """The lines of standard input, without a buffer that `select` cannot see."""

    unread = b""

    def line(self, seconds=None):
        """The next line, or None if none arrives in time. WASI has no threads, so one call waits for both."""
        while b"\n" not in self.unread:
            if not select.select([0], [], [], seconds)[0]:
                return None
            self.unread += posix.read(0, 1 << 16) or sys.exit()
        line, self.unread = self.unread.split(b"\n", 1)
        return _decode(line)


def _explain(kind, error, trace):
    """Prints a one-line summary of an exception, which `sim` quotes in its report."""
    place = ""
    while trace:
        if trace.tb_frame.f_code.co_filename.endswith("solution.py"):
            place = f" at solution.py:{trace.tb_lineno}"
        trace = trace.tb_next
    print(f"{kind.__name__}{place}: {error}", flush=True)


def main():
    sys.stdout, sys.excepthook = sys.stderr, _explain
    from solution import Solution

    lines = _Input()
    init = lines.line()["body"]
    cx = Context(int(init["node_id"][1:]), len(init["node_ids"]))
    cx.reply(f"c0#{init['msg_id']} init")
    node, published = Solution(cx), b"null"
    while True:
        state = node.state(cx)
        if (text := _encode(state)) != published:
            cx._write("sim", {"type": "state", "state": state})
            published = text
        due, timer = min(((due, name) for name, due in cx._timers.items()), default=(None, None))
        patience = None if due is None else max(0, due - cx.now()) / 1000
        line = None if patience == 0 else lines.line(patience)
        if line is None:
            cx.cancel_timer(timer)
            node.on_timer(cx, timer)
        elif line["src"].startswith("n"):
            node.on_message(cx, int(line["src"][1:]), line["body"])
        else:
            body = line["body"]
            node.on_request(cx, f"{line['src']}#{body['msg_id']} {body['type']}", body)
