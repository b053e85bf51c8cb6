"""SQLite, with `synchronous = EXTRA`."""

import os
import sqlite3
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from random import Random
from typing import Any

from store import Busy, Changes, Rows, Store


class Adapter(Store):
    """A table with a secondary index. Each thread has its own connection."""

    def __init__(self, tuning: Random) -> None:
        self.connections: dict[int, Any] = {}
        self.pragmas = self.draw_pragmas(tuning)
        self.checkpoint = tuning.choice(["PASSIVE", "FULL", "RESTART", "TRUNCATE"])
        self.query("CREATE TABLE IF NOT EXISTS t (k INTEGER PRIMARY KEY, v TEXT, size INTEGER)")
        self.query("CREATE INDEX IF NOT EXISTS by_size ON t (size)")

    def draw_pragmas(self, tuning: Random) -> list[str]:
        """Choose the settings of all connections."""
        return [
            "synchronous = " + os.environ.get("SYNCHRONOUS", "EXTRA"),
            f"journal_mode = {tuning.choice(['WAL', 'WAL', 'DELETE', 'TRUNCATE'])}",
            f"wal_autocheckpoint = {tuning.choice([10, 1000])}",
            f"cache_size = {tuning.choice([10, 2000])}",
        ]

    def connect(self) -> Any:
        """Open a connection that starts no transactions by itself."""
        return sqlite3.connect("db", isolation_level=None, check_same_thread=False)

    @contextmanager
    def connection(self) -> Iterator[Any]:
        """Provide this thread's connection, and raise `Busy` if the database is locked."""
        thread = threading.get_ident()
        try:
            if thread not in self.connections:
                connection = self.connect()
                for pragma in self.pragmas:
                    connection.execute(f"PRAGMA {pragma}").fetchall()
                self.connections[thread] = connection
            yield self.connections[thread]
        except Exception as error:
            if "is locked" not in str(error) and "busy" not in str(error):
                raise
            if thread in self.connections:
                self.connections[thread].rollback()
            raise Busy from error

    def query(self, statement: str) -> list[Any]:
        """Run one statement, and return its rows."""
        with self.connection() as connection:
            return list(connection.execute(statement).fetchall())

    def commit(self, changes: Changes) -> None:
        with self.connection() as connection:
            connection.execute("BEGIN IMMEDIATE")
            for key, value in changes.items():
                if value:
                    connection.execute("REPLACE INTO t VALUES (?, ?, ?)", (key, value, len(value)))
                else:
                    connection.execute("DELETE FROM t WHERE k = ?", (key,))
            connection.execute("COMMIT")

    def get(self, key: int) -> str | None:
        rows = self.query(f"SELECT v FROM t WHERE k = {key}")
        return str(rows[0][0]) if rows else None

    def scan(self) -> Rows:
        return self.query("SELECT k, v FROM t")

    def maintain(self) -> None:
        self.query(f"PRAGMA wal_checkpoint({self.checkpoint})")
        report = self.query("PRAGMA integrity_check")
        assert report == [("ok",)], f"integrity_check reports {report}"

    def close(self) -> None:
        for connection in self.connections.values():
            connection.close()
