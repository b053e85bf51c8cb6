"""A node for the broadcast workload. It sends each message to all other nodes, and retries until they acknowledge it.

The argument `once` switches on a bug: the node does not retry, so a message dropped by a partition never arrives.
"""

import json
import os
import select
import sys
import time

AGAIN = 0.5
is_once = sys.argv[1:] == ["once"]
me, messages, unacknowledged = None, set(), {}


def send(receiver, **body):
    print(json.dumps({"src": me, "dest": receiver, "body": body}), flush=True)


def tell_sim(**body):
    # Send this only when running under sim, because Maelstrom has no node named `sim`.
    if "SIM" in os.environ:
        send("sim", **body)


def store(news):
    messages.update(news)
    tell_sim(type="state", state={"messages": sorted(messages)})


def gossip(node, news):
    send(node, type="gossip", messages=sorted(news))


def handle(sender, body):
    global me
    kind, reply = body["type"], {}
    if kind == "init":
        me = body["node_id"]
        unacknowledged.update({node: set() for node in body["node_ids"] if node != me})
        store([])
    elif kind == "broadcast":
        store([body["message"]])
        for node, open_messages in unacknowledged.items():
            gossip(node, [body["message"]])
            if not is_once:
                open_messages.add(body["message"])
    elif kind == "read":
        reply = {"messages": sorted(messages)}
    elif kind == "gossip":
        store(body["messages"])
        return send(sender, type="gossip_ok", messages=body["messages"])
    elif kind == "gossip_ok":
        return unacknowledged[sender].difference_update(body["messages"])
    send(sender, type=kind + "_ok", in_reply_to=body["msg_id"], **reply)


def send_again():
    for node, open_messages in unacknowledged.items():
        if open_messages:
            tell_sim(type="reached", point="told_again")
            gossip(node, open_messages)


# WASI has no threads, so a single loop waits for both input and the retry timer. Reads are unbuffered, because
# `select` cannot see data that is already in a buffer.
unread, due = b"", time.monotonic() + AGAIN
while True:
    if select.select([0], [], [], max(0, due - time.monotonic()))[0]:
        chunk = os.read(0, 1 << 16)
        if not chunk:
            break
        *lines, unread = (unread + chunk).split(b"\n")
        for line in lines:
            message = json.loads(line)
            handle(message["src"], message["body"])
    if time.monotonic() >= due:
        send_again()
        due = time.monotonic() + AGAIN
