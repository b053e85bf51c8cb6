"""Calls the stores in crates.rs."""

from ctypes import CDLL, CFUNCTYPE, c_bool, c_char_p
from random import Random

from store import Changes, Rows, Store

LIBRARY = CDLL("libcrates.so")
REPLY = CFUNCTYPE(None, c_bool, c_char_p)


def call(*words: object) -> list[str]:
    """Send a request, and return the words of the reply."""
    replies: list[tuple[bool, bytes]] = []
    LIBRARY.call(" ".join(map(str, words)).encode(), REPLY(lambda *reply: replies.append(reply)))
    succeeded, text = replies[0]
    if not succeeded:
        raise RuntimeError(text.decode())
    return text.decode().split()


class Crate(Store):
    """A log-structured store. Some runs keep large values apart from their keys."""

    name: str
    memtable_sizes: tuple[int, ...]

    def __init__(self, tuning: Random) -> None:
        call(self.name, tuning.choice(self.memtable_sizes), tuning.choice(["true", "false"]))

    def commit(self, changes: Changes) -> None:
        call("commit", *(f"{key} {value or ''}" for key, value in changes.items()))

    def get(self, key: int) -> str | None:
        return next(iter(call("get", key)), None)

    def scan(self) -> Rows:
        words = call("scan")
        return list(zip(map(int, words[::2]), words[1::2], strict=True))

    def maintain(self) -> None:
        call("maintain")

    def close(self) -> None:
        call("close")
