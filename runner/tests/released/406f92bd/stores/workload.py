"""Writes to an embedded store from several threads, and checks it after every restart.

Usage: workload.py STORE [WITNESS]. Without the witness's host, it only creates the store.

Each writer has its own keys, and keeps the number of its latest transaction in the first one.
That number and the seed determine what all its other keys must contain.
"""

import importlib
import json
import os
import socket
import sys
import threading
import time
import traceback
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from random import Random
from typing import NoReturn, TypeVar

from store import Busy, Changes, Store

KEYS_PER_WRITER = 1000
TRANSACTIONS = int(os.environ.get("TRANSACTIONS", "120"))
T = TypeVar("T")


def log(line: str) -> None:
    """Print a line in one call, so that the lines of different threads do not mix."""
    os.write(1, f"{line}\n".encode())


def fail(error: BaseException | None) -> NoReturn:
    """Log the line that the scenario forbids, and end the process."""
    traceback.print_exception(error)
    log(f"WRONG: {error!r}")
    os._exit(1)


def retry(operation: Callable[[], T]) -> T:
    """Repeat an operation until the store accepts it."""
    while True:
        with suppress(Busy):
            return operation()
        time.sleep(0.05)


class Writer:
    """The transactions of one thread, and its rows after each of them."""

    def __init__(self, index: int, seed: int, count: int, acknowledged: int) -> None:
        """Draw `count` transactions, which are the same after every restart."""
        self.index = index
        self.keys = range(index * KEYS_PER_WRITER, (index + 1) * KEYS_PER_WRITER)
        self.committed = acknowledged
        self.transactions: list[Changes] = []
        self.states: list[dict[int, str]] = [{}]
        draw = Random(seed + index)
        keys = self.keys[1 : draw.choice([5, 40, 400])]
        longest = draw.choice([20, 500, 5000, 20000])
        for number in range(1, count + 1):
            changes: Changes = {self.keys[0]: str(number)}
            for key in draw.choices(keys, k=draw.choice([1, 2, 6])):
                padding = draw.randbytes(int(longest * draw.random() ** 3)).hex()
                changes[key] = f"{key}.{number}.{padding}" if draw.random() < 0.75 else None
            self.transactions.append(changes)
            self.states.append({k: v for k, v in (self.states[-1] | changes).items() if v})

    def check(self, rows: dict[int, str], at_least: int) -> int:
        """Check this writer's part of a snapshot, and return the number of its transactions."""
        number = int(rows.get(self.keys[0], 0))
        assert number >= at_least, f"writer {self.index} has {number} of {at_least} commits"
        for key in self.keys:
            found, expected = rows.get(key), self.states[number].get(key)
            assert found == expected, (
                f"after commit {number}, key {key} has {found!r:.30} instead of {expected!r:.30}"
            )
        return number


class Workload:
    """The part of a run from one start of the process to the next fault."""

    def __init__(self, open_store: Callable[[Random], Store], witness: str) -> None:
        """Ask the witness how far the writers had come, and open the store."""
        self.witness = socket.socket(type=socket.SOCK_DGRAM)
        self.witness.connect((witness, 7000))
        self.witness.settimeout(1)
        record: dict[str, int] = {}
        while not record:
            time.sleep(0.1)
            with suppress(OSError):
                self.witness.send(b"{}")
                record = json.loads(self.witness.recv(1000))
        seed = record["seed"]
        count = 1 + seed % int(os.environ.get("WRITERS", "3"))
        self.writers = [
            Writer(index, seed, TRANSACTIONS // count, record.get(str(index), 0))
            for index in range(count)
        ]
        self.draw = Random()
        self.finished = threading.Event()
        log(f"opening {record}")
        self.store = open_store(Random(seed))

    def check(self) -> list[int]:
        """Check a snapshot, and return how many transactions of each writer it contains."""
        committed = [writer.committed for writer in self.writers]
        found = retry(self.store.scan)
        rows = dict(found)
        assert len(rows) == len(found), "a scan returned a key twice"
        assert all(0 <= key < self.writers[-1].keys.stop for key in rows), "unknown key"
        return [writer.check(rows, committed[writer.index]) for writer in self.writers]

    def write(self, writer: Writer) -> None:
        """Commit the remaining transactions, and look up an earlier key after each."""
        while writer.committed < len(writer.transactions):
            with suppress(Busy):
                self.store.commit(writer.transactions[writer.committed])
                writer.committed += 1
                self.witness.send(json.dumps({writer.index: writer.committed}).encode())
                log(f"committed {writer.committed} of writer {writer.index}")
                earlier = writer.transactions[self.draw.randrange(writer.committed)]
                key = self.draw.choice(list(earlier))
                found = retry(partial(self.store.get, key))
                expected = writer.states[writer.committed].get(key)
                assert found == expected, f"get({key}) is {found!r:.30}, not {expected!r:.30}"
            time.sleep(self.draw.uniform(0, 0.01))

    def maintain(self) -> None:
        """Announce the maintenance, so that the scenario can aim a fault at it."""
        log("maintaining")
        self.store.maintain()
        log("maintained")

    def repeat(self, action: Callable[[], object], longest_wait: float) -> None:
        """Call `action` now and then until the writers have finished."""
        while not self.finished.wait(self.draw.uniform(0, longest_wait)):
            with suppress(Busy):
                action()

    def run(self) -> None:
        """Check what was recovered, finish the work, and close the store."""
        for writer, number in zip(self.writers, self.check(), strict=True):
            writer.committed = number
        log(f"recovered {[writer.committed for writer in self.writers]}")
        writers = [threading.Thread(target=self.write, args=[each]) for each in self.writers]
        others = [
            threading.Thread(target=self.repeat, args=[action, self.draw.choice([0.1, 0.5])])
            for action in (self.check, self.maintain)
        ]
        for thread in writers + others:
            thread.start()
        for thread in writers:
            thread.join()
        self.finished.set()
        for thread in others:
            thread.join()
        self.check()
        log("closing")
        self.store.close()
        log("finished")


def main() -> None:
    """Create the store, or run the workload."""
    sys.excepthook = lambda _kind, error, _trace: fail(error)
    threading.excepthook = lambda details: fail(details.exc_value)
    open_store = importlib.import_module(f"{sys.argv[1]}_store").Adapter
    if len(sys.argv) == 2:
        open_store(Random(0)).close()
        return
    log("ready")
    Workload(open_store, sys.argv[2]).run()


if __name__ == "__main__":
    main()
