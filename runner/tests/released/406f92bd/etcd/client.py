"""A client for etcd. It uses etcd's JSON API, so it needs no library."""

# Nothing outside the functions uses the time or random numbers, so runs can share the imports.
# sim: prestart

from __future__ import annotations

import json
import os
from base64 import b64decode, b64encode
from http.client import HTTPConnection

from adapter import Body, Client, serve

SERIALIZABLE = {"linearizable": False, "serializable": True}[os.environ["READS"]]


def encode(content: int | str) -> str:
    """A key or value as the API takes it."""
    return b64encode(str(content).encode()).decode()


class Etcd(Client):
    """A connection to the member on the same node."""

    def __init__(self, host: str, hosts: list[str]) -> None:
        self.http = HTTPConnection(host, 2379, timeout=2)
        self.http.connect()

    def close(self) -> None:
        self.http.close()

    def call(self, method: str, request: Body) -> Body:
        """Calls a method of the key-value service."""
        self.http.request("POST", f"/v3/kv/{method}", json.dumps(request))
        response = self.http.getresponse()
        reply: Body = json.load(response)
        if response.status != 200:
            # Even after "leader changed" or a timeout, a proposal can still be committed.
            raise RuntimeError(reply)
        return reply

    def setup(self) -> None:
        self.read(0)

    def read(self, key: int) -> int | None:
        found = self.call("range", {"key": encode(key), "serializable": SERIALIZABLE}).get("kvs")
        return int(b64decode(found[0]["value"])) if found else None

    def write(self, key: int, value: int) -> None:
        put = {"key": encode(key), "value": encode(value)}
        # By default, etcd refuses a request of over 1.5 MiB.
        if padding := self.padding(1 << 20):
            large = {"key": encode("padding"), "value": encode(padding)}
            self.call("txn", {"success": [{"request_put": put}, {"request_put": large}]})
        else:
            self.call("put", put)

    def cas(self, key: int, expected: int, value: int) -> bool:
        compare = {"key": encode(key), "target": "VALUE", "value": encode(expected)}
        put = {"request_put": {"key": encode(key), "value": encode(value)}}
        return bool(self.call("txn", {"compare": [compare], "success": [put]}).get("succeeded"))


serve(Etcd)
