"""Connects `sim` to a server's client library.

`sim` sends requests as lines of JSON in Maelstrom's format. Subclass `Client`, and pass the class
to `serve`. Requests run concurrently, each on a `Client` that no other request is using. If an
`assert` in your own files fails during a request or in a thread, the run violates `assertions`.

For each name under `config.operations`, add a method that takes a key and a unique value. It may
return anything that JSON can represent.
"""

from __future__ import annotations

import json
import os
import sys
import threading
from queue import SimpleQueue
from typing import Any

Body = dict[str, Any]

# Maelstrom's error codes. After UNKNOWN, the request may have taken effect or may still do so.
UNAVAILABLE, UNKNOWN, NO_SUCH_KEY, MISMATCH = 11, 13, 20, 22
# Unlike UNAVAILABLE and UNKNOWN, these show that the server itself has answered.
REJECTED, CONFLICT = 14, 30

# Standard output carries the replies, so `serve` sends whatever else is printed to the log.
_output = sys.stdout
_output_lock = threading.Lock()


def send(source: str, destination: str, body: Body) -> None:
    """Writes a message."""
    line = json.dumps({"src": source, "dest": destination, "body": body})
    with _output_lock:
        print(line, file=_output, flush=True)


def reached(point: str) -> None:
    """Counts a coverage point. To use it in the scenario, list it under `config.points`."""
    send("client", "sim", {"type": "reached", "point": point})


def violation(name: str, text: str | None = None) -> None:
    """Ends the run with a violation. Put anything that varies between runs in `text`."""
    send("client", "sim", {"type": "violation", "name": name, "text": text})


class Refused(Exception):
    """The server has rejected the request, which never takes effect. If in doubt, do not use it."""

    def __init__(self, text: str, code: int = REJECTED) -> None:
        super().__init__(text)
        self.code = code


class Client:
    """One connection to the servers. It is replaced after any exception other than `Refused`."""

    _is_large = False

    def __init__(self, host: str, hosts: list[str]) -> None:
        """Connects, given the name of this node and the names of all nodes."""

    def close(self) -> None:
        """Disconnects."""

    def setup(self) -> None:
        """Creates tables and the like. It is called on each node until it raises no exception."""

    def read(self, key: int) -> int | None:
        """Returns the value of a key, or None if it has none."""
        raise NotImplementedError

    def write(self, key: int, value: int) -> None:
        """Sets the value of a key."""
        raise NotImplementedError

    def padding(self, limit: int) -> str:
        """Returns text to store with this write: up to `limit` bytes in a few, and else none."""
        if not self._is_large:
            return ""
        size = limit >> os.urandom(1)[0] % 3
        # Repeating a block is quick, and this one is too long for a quick compression to notice.
        return (os.urandom(1 << 16).hex() * ((size >> 17) + 1))[:size]

    def cas(self, key: int, expected: int, value: int) -> bool:
        """Sets a key if it has the expected value, and returns whether it had."""
        raise NotImplementedError

    def txn(self, steps: list[list[Any]]) -> list[list[Any]]:
        """Runs steps such as ["r", 1, None] and ["append", 1, 7], and fills in what was read."""
        raise NotImplementedError

    def transfer(self, source: int, target: int, amount: int) -> bool:
        """Moves money if the source has enough. Account 0 starts with 100, and others with 0."""
        raise NotImplementedError

    def balances(self) -> dict[int, int]:
        """Returns the balance of each account."""
        raise NotImplementedError

    def enqueue(self, value: int) -> None:
        """Adds an element to the queue."""
        raise NotImplementedError

    def dequeue(self) -> int | None:
        """Removes an element, or returns None if there is none."""
        raise NotImplementedError

    def drain(self) -> list[int]:
        """Returns all remaining elements."""
        raise NotImplementedError

    def handle(self, request: Body) -> Body:
        """Returns the fields of the reply. Extend this for any other workload."""
        if request.get("declared"):
            if not hasattr(self, request["type"]):
                raise NotImplementedError(f"define `{request['type']}(self, key, value)`")
            return {"value": getattr(self, request["type"])(request["key"], request["value"])}
        if request["type"] == "setup":
            self.setup()
        elif request["type"] == "read":
            value = self.read(request["key"])
            if value is None:
                raise Refused("no such key", NO_SUCH_KEY)
            return {"value": value}
        elif request["type"] == "write":
            self._is_large = request.get("large", False)
            self.write(request["key"], request["value"])
        elif request["type"] == "cas":
            if not self.cas(request["key"], request["from"], request["to"]):
                raise Refused("the key has another value", MISMATCH)
        elif request["type"] == "txn":
            return {"txn": self.txn(request["txn"])}
        elif request["type"] == "transfer":
            if not self.transfer(request["from"], request["to"], request["amount"]):
                raise Refused("the account has too little", MISMATCH)
        elif request["type"] == "balances":
            return {"value": self.balances()}
        elif request["type"] == "enqueue":
            self.enqueue(request["value"])
        elif request["type"] == "dequeue":
            value = self.dequeue()
            if value is None:
                raise Refused("the queue is empty", NO_SUCH_KEY)
            return {"value": value}
        elif request["type"] == "drain":
            return {"value": self.drain()}
        else:
            raise NotImplementedError
        return {}


def report_own_assertion(error: BaseException | None) -> bool:
    """Reports a violation if an `assert` failed in the client's folder, and not in a library."""
    if not isinstance(error, AssertionError):
        return False
    # Importing this takes long, and most runs do not need it.
    import traceback

    # A library's own assertion is its error, unless it is a helper such as `assertEqual`.
    is_assertion = True
    for frame in reversed(traceback.extract_tb(error.__traceback__)):
        file = os.path.relpath(frame.filename, os.path.dirname(sys.argv[0]))
        if not file.startswith("..") and "site-packages" not in file:
            if is_assertion:
                violation(f"{file}:{frame.lineno}", str(error) or frame.line)
            return is_assertion
        is_assertion = frame.name.startswith("assert") or "/unittest/" in file
    return False


def serve(connect: type[Client]) -> None:
    """Answers the requests on standard input."""
    sys.stdout = sys.stderr
    log_error = threading.excepthook
    threading.excepthook = lambda it: report_own_assertion(it.exc_value) or log_error(it)
    idle: list[Client] = []
    lock = threading.Lock()
    init = json.loads(sys.stdin.readline())
    # With `# sim: prestart`, the module was seeded in the same way in every run.
    if random := sys.modules.get("random"):
        random.seed()

    def reply(message: Body, body: Body) -> None:
        request = message["body"]
        body = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"], **body}
        send(message["dest"], message["src"], body)

    def answer(message: Body) -> None:
        with lock:
            client = idle.pop() if idle else None
        try:
            client = client or connect(init["body"]["node_id"], init["body"]["node_ids"])
            reply(message, client.handle(message["body"]))
        except Refused as error:
            reply(message, {"type": "error", "code": error.code, "text": str(error)})
        except (NotImplementedError, NameError) as error:
            # A client that cannot work must not look like a server that is unavailable.
            print(f"cannot handle {message['body']}: {error!r}", file=sys.stderr, flush=True)
            os._exit(1)
        except Exception as error:  # noqa: BLE001 (each library has its own exceptions)
            if message["body"]["type"] != "setup" and report_own_assertion(error):
                return
            # Without a connection, the request cannot have been sent.
            code = UNKNOWN if client else UNAVAILABLE
            reply(message, {"type": "error", "code": code, "text": repr(error)})
            # If the server has restarted, the idle connections are broken too, and would fail
            # requests long after it has recovered.
            with lock:
                broken = [client, *idle]
                idle.clear()
            for other in filter(None, broken):
                other.close()
            return
        if client:
            with lock:
                idle.append(client)

    reply(init, {})
    # Starting a thread takes more system calls than a whole request, so threads are reused.
    requests: SimpleQueue[Body | None] = SimpleQueue()
    free_threads: list[None] = []

    def work() -> None:
        while message := requests.get():
            answer(message)
            free_threads.append(None)
        requests.put(None)

    for line in sys.stdin:
        requests.put(json.loads(line))
        if free_threads:
            free_threads.pop()
        else:
            threading.Thread(target=work).start()
    requests.put(None)
