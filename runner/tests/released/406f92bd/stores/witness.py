"""Remembers which transactions were acknowledged, on a machine that never loses power.

A record on the store's own disk would need syncs, which could hide those that the store lacks.
"""

import json
import random
import socket
import sys

record = {"seed": random.getrandbits(32)}
with socket.socket(type=socket.SOCK_DGRAM) as server:
    server.bind((sys.argv[1], 7000))
    print("ready", flush=True)
    while True:
        message, sender = server.recvfrom(1000)
        if update := json.loads(message):
            for writer, number in update.items():
                record[writer] = max(number, record.get(writer, 0))
        else:
            server.sendto(json.dumps(record).encode(), sender)
