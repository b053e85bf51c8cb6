"""Linearizable registers in ZooKeeper."""

# sim: prestart

from adapter import Client, serve
from kazoo.client import KazooClient


class ZooKeeper(Client):
    """A session with the server on the same node."""

    def __init__(self, host: str, hosts: list[str]) -> None:
        self.session = KazooClient(host)
        self.session.start(timeout=2)

    def close(self) -> None:
        self.session.stop()

    def setup(self) -> None:
        for name in ["barrier", *map(str, range(30))]:
            self.session.ensure_path(f"/{name}")

    def read(self, key: int) -> int | None:
        # Unlike `sync`, a write needs a quorum, so the read cannot be stale.
        self.session.set("/barrier", b"")
        data, _ = self.session.get(f"/{key}")
        return int(data) if data else None

    def write(self, key: int, value: int) -> None:
        self.session.set(f"/{key}", b"%d" % value)


serve(ZooKeeper)
