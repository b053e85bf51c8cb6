#!/usr/bin/python3 -IS
"""Hands out identifiers from a counter that is only in memory."""

import json
import sys

for count, line in enumerate(sys.stdin):
    request = json.loads(line)
    body = {"type": request["body"]["type"] + "_ok", "in_reply_to": request["body"]["msg_id"], "id": count}
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": body}), flush=True)
