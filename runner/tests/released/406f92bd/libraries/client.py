"""Registers replicated by PySyncObj, which runs inside the client. It needs python3-pysyncobj."""

# PySyncObj has no type annotations, and its decorator adds keyword arguments.
# mypy: disable-error-code="import-not-found, import-untyped, no-any-return"
# mypy: allow-subclassing-any, allow-untyped-decorators

from __future__ import annotations

import os

from adapter import Client, serve
from pysyncobj import SyncObj, SyncObjConf, replicated


class Store(SyncObj):
    """This node's replica, with its journal on the disk."""

    def __init__(self) -> None:
        me, everybody = os.environ["ME"], os.environ["ALL"].split()
        conf = SyncObjConf(journalFile="journal", autoTickPeriod=0.05)
        super().__init__(f"{me}:4321", [f"{it}:4321" for it in everybody if it != me], conf)
        self.values: dict[int, int] = {}

    @replicated
    def put(self, key: int, value: int) -> None:
        """Sets a key on every replica."""
        self.values[key] = value

    @replicated
    def get(self, key: int) -> int | None:
        """Reads through the log, because the local value may be stale."""
        return self.values.get(key)


store = Store()


class Registers(Client):
    """Waits until each request has been committed."""

    def read(self, key: int) -> int | None:
        return store.get(key, sync=True, timeout=2)

    def write(self, key: int, value: int) -> None:
        store.put(key, value, sync=True, timeout=2)


serve(Registers)
