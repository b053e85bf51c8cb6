"""Connects `sim` to a server's client library.

`sim` sends requests as lines of JSON in Maelstrom's format. Subclass `Client`, and pass the class
to `serve`. Requests run concurrently, each on a `Client` that no other request is using. If an
`assert` in your subclass fails during a request, the run violates `well_formed`.
"""

from __future__ import annotations

import json
import os
import sys
import threading
from typing import Any

Body = dict[str, Any]

# Maelstrom's error codes. After UNKNOWN, the request may have taken effect or may still do so.
UNAVAILABLE, UNKNOWN, NO_SUCH_KEY, MISMATCH = 11, 13, 20, 22


class Refused(Exception):
    """The request has had no effect, and never will. If in doubt, raise anything else."""

    def __init__(self, text: str, code: int = UNAVAILABLE) -> None:
        super().__init__(text)
        self.code = code


class Client:
    """One connection to the servers. It is replaced after any exception other than `Refused`."""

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

    def cas(self, key: int, expected: int, value: int) -> bool:
        """Sets a key if it has the expected value, and returns whether it had."""
        raise NotImplementedError

    def handle(self, request: Body) -> Body:
        """Returns the fields of the reply. Extend this for a workload other than `lin-kv`."""
        if request["type"] == "setup":
            self.setup()
        elif request["type"] == "read":
            value = self.read(request["key"])
            if value is None:
                raise Refused("no such key", NO_SUCH_KEY)
            return {"value": value}
        elif request["type"] == "write":
            self.write(request["key"], request["value"])
        elif request["type"] == "cas":
            if not self.cas(request["key"], request["from"], request["to"]):
                raise Refused("the key has another value", MISMATCH)
        else:
            raise NotImplementedError
        return {}


def is_own_assertion(error: Exception, client: Client) -> bool:
    """Returns whether an `assert` failed in the client's module, and not in a library."""
    trace = error.__traceback__
    while trace and trace.tb_next:
        trace = trace.tb_next
    module = trace.tb_frame.f_globals.get("__name__") if trace else None
    return isinstance(error, AssertionError) and module == client.__module__


def serve(connect: type[Client]) -> None:
    """Answers the requests on standard input."""
    idle: list[Client] = []
    lock = threading.Lock()
    init = json.loads(sys.stdin.readline())

    def reply(message: Body, body: Body) -> None:
        request = message["body"]
        body = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"], **body}
        line = json.dumps({"src": message["dest"], "dest": message["src"], "body": body})
        with lock:
            print(line, flush=True)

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
            if client and message["body"]["type"] != "setup" and is_own_assertion(error, client):
                reply(message, {"type": "assertion_failed", "text": repr(error)})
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
    for line in sys.stdin:
        threading.Thread(target=answer, args=[json.loads(line)]).start()
