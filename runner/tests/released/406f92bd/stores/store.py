"""The interface between workload.py and an embedded store."""

from abc import ABC, abstractmethod
from random import Random

Changes = dict[int, str | None]
Rows = list[tuple[int, str]]


class Busy(Exception):
    """The store refused an operation, which had no effect and may be repeated."""


class Store(ABC):
    """A table of integer keys and text values that several threads use at once."""

    @abstractmethod
    def __init__(self, tuning: Random) -> None:
        """Open or create the store in the current folder. Draw any settings from `tuning`."""

    @abstractmethod
    def commit(self, changes: Changes) -> None:
        """Apply all changes atomically and durably. `None` deletes a key."""

    @abstractmethod
    def get(self, key: int) -> str | None:
        """Look up one key."""

    @abstractmethod
    def scan(self) -> Rows:
        """Return all rows of one snapshot, in any order."""

    @abstractmethod
    def maintain(self) -> None:
        """Run a checkpoint, a compaction or a check of integrity."""

    @abstractmethod
    def close(self) -> None:
        """Shut down. No other thread is using the store."""
