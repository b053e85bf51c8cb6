"""A client for the server.py on the same node."""

import json
import socket

from adapter import Client, serve


class Store(Client):
    def __init__(self, host, hosts):
        self.host = host

    def call(self, kind, argument=None):
        with socket.create_connection((self.host, 7000), 1) as link:
            link.sendall(json.dumps([kind, argument]).encode() + b"\n")
            return json.loads(link.makefile().readline())

    def enqueue(self, value):
        self.call("enqueue", value)

    def dequeue(self):
        return self.call("dequeue")

    def drain(self):
        return self.call("drain")

    def txn(self, steps):
        return self.call("txn", steps)


serve(Store)
