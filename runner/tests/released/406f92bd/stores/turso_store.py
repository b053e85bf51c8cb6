"""Turso, with `synchronous = FULL` and no experimental features."""

from random import Random
from typing import Any

import sqlite_store
import turso  # type: ignore[import-not-found]


class Adapter(sqlite_store.Adapter):
    """The same statements as for SQLite, in Turso's default journal mode, WAL."""

    def draw_pragmas(self, tuning: Random) -> list[str]:
        return ["synchronous = FULL", f"cache_size = {tuning.choice([200, 2000])}"]

    def connect(self) -> Any:
        return turso.connect("db", isolation_level=None)
