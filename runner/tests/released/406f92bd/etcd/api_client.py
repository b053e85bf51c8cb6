"""Checks etcd's revisions, watches and leases. The first node runs this, and the others etcd."""

# Nothing outside the functions uses the time or random numbers, so runs can share the imports.
# sim: prestart

from __future__ import annotations

import json
import random
import time
from base64 import b64decode, b64encode
from collections.abc import Iterator
from contextlib import closing
from http.client import HTTPConnection

from adapter import MISMATCH, Body, Client, Refused, reached, serve, violation

ALL_KEYS = {"key": "AA==", "range_end": "AA=="}
FIRST_WRITE = 2
LEASE_SECONDS = 2


class Known:
    """What all connections together have learnt."""

    revision = 1
    # The value that each revision wrote, or None if it deleted a key.
    changes: dict[int, int | None] = {}  # noqa: RUF012 (shared on purpose)
    rejected: set[int] = set()  # noqa: RUF012
    # The ID of a lease, and the earliest time at which it may expire.
    lease: tuple[str, float] | None = None


def encode(number: int) -> str:
    """A key or value as the API takes it."""
    return b64encode(str(number).encode()).decode()


def recent_revision() -> int:
    return max(FIRST_WRITE, Known.revision - random.choice([0, 0, 1, 3]))


def observe(revision: int, value: int | None) -> None:
    """Compares a change with what is known about it."""
    if value in Known.rejected:
        violation("a rejected write took effect", f"revision {revision} wrote {value}")
    known = Known.changes.setdefault(revision, value)
    if known != value:
        violation("a revision was used twice", f"{revision} wrote both {known} and {value}")


class Etcd(Client):
    """Sends each request to a random member."""

    def __init__(self, host: str, hosts: list[str]) -> None:
        self.members = hosts[1:]

    def stream(self, method: str, *requests: Body) -> Iterator[Body]:
        with closing(HTTPConnection(random.choice(self.members), 2379, timeout=0.5)) as http:
            http.request("POST", f"/v3/{method}", "".join(map(json.dumps, requests)))
            for reply in map(json.loads, http.getresponse()):
                if "required revision" in reply.get("message", ""):
                    raise Refused(reply["message"], MISMATCH)
                if "header" not in reply.get("result", reply):
                    raise RuntimeError(reply)
                yield reply.get("result", reply)

    def call(self, method: str, request: Body) -> tuple[int, Body]:
        """Calls a linearizable method, and returns the store's revision and the reply."""
        before = Known.revision
        reply = next(self.stream(f"kv/{method}", request))
        revision = int(reply["header"]["revision"])
        if revision < before:
            violation("the revision decreased", f"from {before} to {revision}")
        Known.revision = max(Known.revision, revision)
        return revision, reply

    def setup(self) -> None:
        self.put(0, 0)

    def put(self, key: int, value: int) -> int:
        revision, _ = self.call("put", {"key": encode(key), "value": encode(value)})
        observe(revision, value)
        return revision

    def delete(self, key: int, value: int) -> int:
        revision, reply = self.call("deleterange", {"key": encode(key)})
        if not reply.get("deleted"):
            raise Refused("no such key", MISMATCH)
        observe(revision, None)
        return revision

    def compact(self, key: int, value: int) -> int:
        revision = recent_revision()
        self.call("compaction", {"revision": revision})
        return revision

    def put_after_read(self, key: int, value: int) -> int:
        """Reads an old revision and writes in one transaction, and then reads the key again."""
        read = {"request_range": {"key": encode(key), "revision": recent_revision()}}
        put = {"request_put": {"key": encode(key), "value": encode(value)}}
        try:
            revision, _ = self.call("txn", {"success": [read, put]})
        except Refused:
            Known.rejected.add(value)
            for pair in self.call("range", {"key": encode(key)})[1].get("kvs", []):
                observe(int(pair["mod_revision"]), int(b64decode(pair["value"])))
            raise
        observe(revision, value)
        return revision

    def watch(self, key: int, value: int) -> list[int]:
        return self.follow()

    def progress(self, key: int, value: int) -> list[int]:
        """Watches, and asks at once how far the watch has got."""
        return self.follow({"progress_request": {}})

    def follow(self, *requests: Body) -> list[int]:
        """Watches from a recent revision up to the present. Each revision has one event."""
        first = due = recent_revision()
        last = max(first, Known.revision)
        create = {"create_request": {**ALL_KEYS, "start_revision": first}}
        is_created = False
        for reply in self.stream("watch", create, *requests):
            if reply.get("canceled"):
                raise Refused("the revision has been compacted", MISMATCH)
            # A progress notification only covers the watches that the server has confirmed.
            if reply.get("created"):
                is_created = True
            elif is_created and not reply.get("events"):
                claimed = int(reply["header"]["revision"])
                if claimed >= due:
                    violation("a watch reported progress early", f"{claimed} before event {due}")
            for event in reply.get("events", []):
                revision = int(event["kv"]["mod_revision"])
                if revision != due:
                    name = "a watch skipped an event" if revision > due else "a watch went back"
                    violation(name, f"from {first}, it sent {revision} in place of {due}")
                is_put = event.get("type") != "DELETE"
                observe(revision, int(b64decode(event["kv"]["value"])) if is_put else None)
                due += 1
            if due > last:
                return list(range(first, due))
        raise ConnectionError("the watch ended")

    def renew(self, key: int, value: int) -> None:
        """Keeps one lease alive. It may expire, but not before its time."""
        # The margin allows for the drift of the servers' clocks.
        lease, expiry = Known.lease, time.monotonic() + 0.9 * LEASE_SECONDS
        if lease is None:
            Known.lease = next(self.stream("lease/grant", {"TTL": LEASE_SECONDS}))["ID"], expiry
        elif int(next(self.stream("lease/keepalive", {"ID": lease[0]})).get("TTL", 0)) > 0:
            Known.lease = lease[0], expiry
        elif (early := lease[1] - time.monotonic()) > 0:
            violation("a lease expired early", f"by {early:.3f} s")
        else:
            reached("lease_expired")
            Known.lease = None


serve(Etcd)
