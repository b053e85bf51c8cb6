"""A shop that keeps its orders in Redis. POST /ID places an order, and GET /ID looks it up."""

import socket
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def redis(command: str) -> bytes:
    """Returns the first line of the reply, or nothing if Redis cannot be reached."""
    try:
        with socket.create_connection(("db", 6379), timeout=1) as connection:
            connection.sendall(f"{command}\r\n".encode())
            return connection.makefile("rb").readline().strip()
    except OSError:
        return b""


class Shop(BaseHTTPRequestHandler):
    """Answers with 503 whenever the database does not."""

    def do_POST(self) -> None:
        """Places an order."""
        self.send_response(200 if redis(f"SET {self.path} placed") == b"+OK" else 503)
        self.end_headers()

    def do_GET(self) -> None:
        """Looks up an order."""
        self.send_response({b":1": 200, b":0": 404}.get(redis(f"EXISTS {self.path}"), 503))
        self.end_headers()


ThreadingHTTPServer(("", 8000), Shop).serve_forever()
