"""Ladybug, the successor of Kuzu, which syncs every commit by default."""

import threading
from random import Random
from typing import Any

import ladybug  # type: ignore[import-not-found]
from store import Changes, Rows, Store


class Adapter(Store):
    """A table of nodes. Ladybug allows one writer at a time, so the writers share a lock."""

    def __init__(self, tuning: Random) -> None:
        self.writing = threading.Lock()
        self.db = ladybug.Database(
            "db",
            buffer_pool_size=256 << 20,
            max_db_size=1 << 30,
            checkpoint_threshold=tuning.choice([64 << 10, 16 << 20]),
            # By default, Ladybug refuses a log whose last, unacknowledged record is torn.
            throw_on_wal_replay_failure=False,
        )
        self.query("CREATE NODE TABLE IF NOT EXISTS T (k INT64 PRIMARY KEY, v STRING)")

    def query(self, statement: str) -> list[Any]:
        """Run one statement, and return its rows."""
        with ladybug.Connection(self.db) as connection:
            return list(connection.execute(statement))

    def commit(self, changes: Changes) -> None:
        with self.writing, ladybug.Connection(self.db) as connection:
            connection.execute("BEGIN TRANSACTION")
            for key, value in changes.items():
                if value:
                    connection.execute(f"MERGE (n:T {{k: {key}}}) SET n.v = $v", {"v": value})
                else:
                    connection.execute(f"MATCH (n:T {{k: {key}}}) DELETE n")
            connection.execute("COMMIT")

    def get(self, key: int) -> str | None:
        rows = self.query(f"MATCH (n:T {{k: {key}}}) RETURN n.v")
        return str(rows[0][0]) if rows else None

    def scan(self) -> Rows:
        return [(key, value) for key, value in self.query("MATCH (n:T) RETURN n.k, n.v")]

    def maintain(self) -> None:
        with self.writing:
            self.query("CHECKPOINT")

    def close(self) -> None:
        self.db.close()
