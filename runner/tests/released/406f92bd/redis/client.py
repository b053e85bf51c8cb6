"""A client for Redis. It needs redis-py: the package python3-redis, or `pip install redis`."""

# Nothing outside the functions uses the time or random numbers, so runs can share the imports.
# sim: prestart

from __future__ import annotations

import os
from typing import Any

import redis
from adapter import Body, Client, serve

CAS = """
if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('set', KEYS[1], ARGV[2])
return 1
"""


def connect(host: str, port: int) -> redis.Connection:
    """Opens a plain connection, which never retries: a repeated write could take effect twice."""
    connection = redis.Connection(host=host, port=port, socket_timeout=2, decode_responses=True)
    connection.connect()
    return connection


def call(connection: redis.Connection, *command: str | int) -> Any:
    """Sends a command, and returns its result."""
    connection.send_command(*command)
    return connection.read_response()


class Redis(Client):
    """A connection to the primary: the one that the local Sentinel names, or else the first node."""

    def __init__(self, host: str, hosts: list[str]) -> None:
        primary = hosts[0]
        if service := os.environ.get("SENTINEL_SERVICE"):
            sentinel = connect(host, 26379)
            primary, _ = call(sentinel, "SENTINEL", "get-master-addr-by-name", service)
            sentinel.disconnect()
        self.connection = connect(primary, 6379)

    def close(self) -> None:
        self.connection.disconnect()

    def setup(self) -> None:
        call(self.connection, "PING")

    def read(self, key: int) -> int | None:
        value = call(self.connection, "GET", key)
        return None if value is None else int(value)

    def write(self, key: int, value: int) -> None:
        if padding := self.padding(1 << 20):
            call(self.connection, "MSET", key, value, "padding", padding)
        else:
            call(self.connection, "SET", key, value)

    def cas(self, key: int, expected: int, value: int) -> bool:
        return bool(call(self.connection, "EVAL", CAS, 1, key, expected, value))

    def handle(self, request: Body) -> Body:
        if request["type"] == "generate":
            return {"id": call(self.connection, "INCR", "counter")}
        return super().handle(request)


serve(Redis)
