"""Runs the client of a server starter, and makes the server appear broken as `SABOTAGE` says."""

from __future__ import annotations

import importlib
import itertools
import os
import threading
from collections.abc import Callable

import adapter
from adapter import NO_SUCH_KEY, Body, Client, Refused

SABOTAGE = os.environ["SABOTAGE"]
MARKER = "has_served"
HAS_RESTARTED = os.path.exists(MARKER)
serve_intact = adapter.serve
requests = itertools.count()


def handle(intact: Callable[[Client, Body], Body], client: Client, request: Body) -> Body:
    """Answers a request as the broken server would."""
    kind = request["type"]
    if kind == "setup":
        return intact(client, request)
    number = next(requests)
    if SABOTAGE == ("reads_fail" if kind == "read" else "writes_fail"):
        raise OSError("sabotaged")
    if SABOTAGE == "forgets" and kind == "read":
        raise Refused("no such key", NO_SUCH_KEY)
    if SABOTAGE == "forgets" and kind == "generate":
        return {"id": 1}
    if SABOTAGE == "stops_halfway" and number >= 10:
        threading.Event().wait()
    if SABOTAGE == "hangs_after_restart" and HAS_RESTARTED:
        threading.Event().wait()
    if SABOTAGE == "hangs_after_restart" and number == 0:
        os.mkdir(MARKER)
        os.fsync(os.open(".", os.O_RDONLY))
    return intact(client, request)


def serve(connect: type[Client]) -> None:
    """Replaces `adapter.serve`."""
    intact = connect.handle
    serve_intact(type("Sabotaged", (connect,), {"handle": lambda *call: handle(intact, *call)}))


adapter.serve = serve
importlib.import_module("client")
