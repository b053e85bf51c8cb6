#!/usr/bin/env python3
"""Passes 12 requests on to the lin-kv service, and then never answers again."""

import json
import sys

me, waiting, served = None, {}, 0


def send(dest, body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if body["type"] == "init":
        me = body["node_id"]
        send(message["src"], {"type": "init_ok", "in_reply_to": body["msg_id"]})
    elif body.get("in_reply_to") in waiting:
        client, number = waiting.pop(body["in_reply_to"])
        body.pop("msg_id", None)
        send(client, dict(body, in_reply_to=number))
    elif "in_reply_to" not in body and served < 12:
        served += 1
        waiting[served] = message["src"], body["msg_id"]
        send("lin-kv", dict(body, msg_id=served))
