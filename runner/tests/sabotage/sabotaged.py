"""Runs the client of a server starter, and makes the server appear broken as `SABOTAGE` says."""

from __future__ import annotations

import importlib
import itertools
import os
import threading

from adapter import NO_SUCH_KEY, Body, Client, Refused

SABOTAGE = os.environ["SABOTAGE"]
MARKER = "has_served"
HAS_RESTARTED = os.path.exists(MARKER)
handle_intact = Client.handle
requests = itertools.count()


def handle(self: Client, request: Body) -> Body:
    """Replaces `Client.handle`."""
    kind = request["type"]
    if kind == "setup":
        return handle_intact(self, request)
    number = next(requests)
    if SABOTAGE == f"{kind}s_fail":
        raise OSError("sabotaged")
    if SABOTAGE == "forgets" and kind == "read":
        raise Refused("no such key", NO_SUCH_KEY)
    if SABOTAGE == "stops_halfway" and number >= 10:
        threading.Event().wait()
    if SABOTAGE == "hangs_after_restart" and HAS_RESTARTED:
        threading.Event().wait()
    if SABOTAGE == "hangs_after_restart" and number == 0:
        os.mkdir(MARKER)
        os.fsync(os.open(".", os.O_RDONLY))
    return handle_intact(self, request)


Client.handle = handle  # type: ignore[method-assign]
importlib.import_module("client")
