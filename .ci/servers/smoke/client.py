"""Sends the bytes in REQUEST to PORT, and succeeds once the reply matches the pattern in REPLY."""

import os
import re
import socket

from adapter import Body, Client, serve


class Exchange(Client):
    def handle(self, request: Body) -> Body:
        with socket.create_connection(("127.0.0.1", int(os.environ["PORT"])), 5) as server:
            server.sendall(os.environb[b"REQUEST"].decode("unicode_escape").encode("latin-1"))
            reply = b""
            while not re.search(os.environb[b"REPLY"], reply, re.DOTALL):
                if not (more := server.recv(4096)):
                    raise EOFError(reply)
                reply += more
        return {"id": request["msg_id"]}


serve(Exchange)
