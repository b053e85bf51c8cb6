"""A web shop. POST /ORDER charges for an order, and GET /ORDER counts its charges."""

import os
import sqlite3
from http.server import BaseHTTPRequestHandler, HTTPServer

database = sqlite3.connect("shop.db", isolation_level=None)
database.execute("PRAGMA synchronous = EXTRA")
database.execute("CREATE TABLE IF NOT EXISTS charges (order_id text)")
if os.environ["IDEMPOTENT"] == "yes":
    database.execute("CREATE UNIQUE INDEX IF NOT EXISTS once ON charges (order_id)")


class Shop(BaseHTTPRequestHandler):
    timeout = 1

    def do_POST(self) -> None:
        print("charging", self.path, flush=True)
        database.execute("INSERT OR IGNORE INTO charges VALUES (?)", [self.path])
        self.respond("paid")

    def do_GET(self) -> None:
        rows = database.execute("SELECT count(*) FROM charges WHERE order_id = ?", [self.path])
        self.respond(str(rows.fetchone()[0]))

    def respond(self, text: str) -> None:
        self.send_response(200)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())


server = HTTPServer(("", 8000), Shop)
print("listening", flush=True)
server.serve_forever()
