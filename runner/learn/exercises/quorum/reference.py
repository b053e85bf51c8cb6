from node import Node


class Solution(Node):
    def __init__(self, cx):
        """Sets up the state of a replica, and of the requests that it coordinates."""
        # BEGIN SOLUTION
        # For each key, a counter and a value. If concurrent writes choose the same
        # counter, the values break the tie.
        self.copies = cx.load() or {}
        self.open = {}

    def send_to_all(self, cx, **message):
        for node in range(cx.nodes):
            cx.send(node, **message)
        # END SOLUTION

    def on_request(self, cx, client, request):
        """Starts a "read" or a "write". Finish with `cx.reply(client, value=…)`, or `cx.reply(client)`."""
        # BEGIN SOLUTION
        self.open[client] = {"request": request, "awaits": "found", "newest": [0, 0], "replied": set()}
        self.send_to_all(cx, type="query", client=client, key=str(request["key"]))
        # END SOLUTION

    def on_message(self, cx, sender, message):
        """Handles a message sent with `cx.send(node, type=…, …)`. A message may include a client."""
        # BEGIN SOLUTION
        kind, client, key = message["type"], message["client"], message["key"]
        own, operation = self.copies.get(key, [0, 0]), self.open.get(client)
        if kind == "query":
            cx.send(sender, type="found", client=client, key=key, copy=own)
        elif kind == "store":
            if message["copy"] > own:
                self.copies[key] = message["copy"]
                cx.save(self.copies)
            cx.send(sender, type="stored", client=client, key=key)
        elif operation and operation["awaits"] == kind:
            operation["replied"].add(sender)
            if kind == "found":
                operation["newest"] = max(operation["newest"], message["copy"])
            if len(operation["replied"]) >= cx.majority:
                self.end_phase(cx, client, key, operation)

    def end_phase(self, cx, client, key, operation):
        request, (count, value) = operation["request"], operation["newest"]
        is_read = request["type"] == "read"
        if operation["awaits"] == "found":
            # A read also writes its result back, so that every later read sees it.
            copy = [count, value] if is_read else [count + 1, request["value"]]
            operation.update(awaits="stored", replied=set())
            self.send_to_all(cx, type="store", client=client, key=key, copy=copy)
        else:
            cx.reply(client, **({"value": value} if is_read else {}))
            del self.open[client]
        # END SOLUTION
