#!/usr/bin/env python3
"""A durable server for a queue and for lists. `SABOTAGE` selects a way in which it is broken."""

import json
import os
import random
import socket
import time
from pathlib import Path

SABOTAGE = os.environ["SABOTAGE"]
LOG = Path("log")
queue, lists = [], {}


def execute(kind, argument):
    """Applies a request to the state in memory, and returns its result."""
    if kind == "enqueue":
        return queue.append(argument)
    if kind == "dequeue":
        return queue.pop(0) if queue else None
    if kind == "drain":
        return queue
    for step in argument:
        if step[0] == "append":
            lists.setdefault(step[1], []).append(step[2])
        else:
            step[2] = list(lists.get(step[1], [])) or None
    if SABOTAGE == "sees_only_own_transaction":
        lists.clear()
    return argument


def recover():
    """Replays the log, rewrites it without any incomplete line, and returns whether it had data."""
    lines = LOG.read_text().split("\n")[:-1] if LOG.exists() else []
    commits = [index for index, line in enumerate(lines) if "enqueue" in line or "append" in line]
    if commits and SABOTAGE == "drops_commit":
        del lines[commits[-1]]
    for line in lines:
        execute(*json.loads(line))
    Path("new").write_text("".join(line + "\n" for line in lines))
    os.sync()
    os.rename("new", LOG)
    os.sync()
    return bool(lines)


def is_rejected(kind, argument):
    """Returns whether the sabotage makes a request fail."""
    if SABOTAGE == "dead_key":
        return kind == "txn" and any(step[1] == 1 for step in argument)
    return SABOTAGE == "loses_queue" and has_restarted


has_restarted = recover()
if SABOTAGE == "rarely_hangs" and has_restarted and random.randrange(20) == 0:
    time.sleep(1e6)
log = os.open(LOG, os.O_WRONLY | os.O_APPEND)
listener = socket.create_server(("", 7000))
print("listening", flush=True)
if SABOTAGE == "dead_node" and socket.gethostname() == "n1":
    # The client beside it still replies, with errors.
    listener.close()
    time.sleep(1e6)
while True:
    with listener.accept()[0] as link:
        request = link.makefile().readline()
        if request and not is_rejected(*json.loads(request)):
            os.write(log, request.encode())
            os.fsync(log)
            link.sendall(json.dumps(execute(*json.loads(request))).encode() + b"\n")
