"""A client for `kv`, for the simulation and for `kill.py`."""

# Nothing outside the functions uses the time or random numbers, so runs can share the imports.
# sim: prestart

from __future__ import annotations

from http import HTTPStatus
from http.client import HTTPConnection

from adapter import Client, Refused, serve


class Kv(Client):
    """A connection to one node."""

    def __init__(self, host: str, hosts: list[str], port: int = 8000) -> None:
        self.http = HTTPConnection(host, port, timeout=2)
        self.http.connect()

    def close(self) -> None:
        self.http.close()

    def call(self, method: str, key: int, value: str | None = None) -> bytes | None:
        """Returns the body of the response, or None if the key has no value."""
        self.http.request(method, f"/keys/{key}", value)
        response = self.http.getresponse()
        body = response.read()
        if response.status == HTTPStatus.SERVICE_UNAVAILABLE:
            raise Refused(body.decode())
        if response.status == HTTPStatus.NOT_FOUND:
            return None
        if response.status not in (HTTPStatus.OK, HTTPStatus.NO_CONTENT):
            raise ConnectionError(body.decode())
        return body

    def setup(self) -> None:
        self.read(0)

    def read(self, key: int) -> int | None:
        body = self.call("GET", key)
        return None if body is None else int(body)

    def write(self, key: int, value: int) -> None:
        # Spaces make many frames of the log span several sectors, so that a power cut can tear them.
        self.call("PUT", key, str(value).ljust(value % 7 * 100))


if __name__ == "__main__":
    serve(Kv)
