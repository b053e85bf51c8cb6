"""LMDB, which syncs every commit by default."""

from random import Random

import lmdb  # type: ignore[import-not-found]
from store import Changes, Rows, Store


class Adapter(Store):
    """The main database, which some runs write through a mapping."""

    def __init__(self, tuning: Random) -> None:
        self.db = lmdb.open("db", map_size=32 << 20, writemap=tuning.random() < 0.25)

    def commit(self, changes: Changes) -> None:
        with self.db.begin(write=True) as transaction:
            for key, value in changes.items():
                if value:
                    transaction.put(b"%d" % key, value.encode())
                else:
                    transaction.delete(b"%d" % key)

    def get(self, key: int) -> str | None:
        with self.db.begin() as transaction:
            value = transaction.get(b"%d" % key)
        return None if value is None else str(value, "ascii")

    def scan(self) -> Rows:
        with self.db.begin() as transaction:
            return [(int(key), value.decode()) for key, value in transaction.cursor()]

    def maintain(self) -> None:
        self.db.reader_check()

    def close(self) -> None:
        self.db.close()
