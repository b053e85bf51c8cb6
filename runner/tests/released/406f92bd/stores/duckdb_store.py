"""DuckDB, which syncs every commit by default."""

from random import Random

import duckdb  # type: ignore[import-not-found]
from store import Busy, Changes, Rows, Store


class Adapter(Store):
    """A table with a primary key. Each operation has its own connection."""

    def __init__(self, tuning: Random) -> None:
        self.db = duckdb.connect(
            "db", config={"checkpoint_threshold": tuning.choice(["16KB", "256KB", "16MB"])}
        )
        self.db.execute("CREATE TABLE IF NOT EXISTS t (k INTEGER PRIMARY KEY, v TEXT)")

    def commit(self, changes: Changes) -> None:
        statements = [
            f"INSERT OR REPLACE INTO t VALUES ({key}, '{value}')"
            if value
            else f"DELETE FROM t WHERE k = {key}"
            for key, value in changes.items()
        ]
        with self.db.cursor() as cursor:
            cursor.execute(";".join(["BEGIN", *statements, "COMMIT"]))

    def get(self, key: int) -> str | None:
        with self.db.cursor() as cursor:
            rows = cursor.execute(f"SELECT v FROM t WHERE k = {key}").fetchall()
        return str(rows[0][0]) if rows else None

    def scan(self) -> Rows:
        with self.db.cursor() as cursor:
            return list(cursor.execute("SELECT k, v FROM t").fetchall())

    def maintain(self) -> None:
        with self.db.cursor() as cursor:
            try:
                cursor.execute("CHECKPOINT")
            except duckdb.TransactionException as error:
                raise Busy from error

    def close(self) -> None:
        self.db.close()
