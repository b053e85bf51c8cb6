from node import Node


class Solution(Node):
    def __init__(self, cx):
        """Sets up the state of a node."""
        # BEGIN SOLUTION
        # For each key, a clock and the siblings. A sibling consists of the node that
        # accepted the put, that node's counter for it, and the value. The clock covers
        # every put that this node knows about: the siblings and everything they
        # supersede.
        self.items = cx.load() or {}
        cx.set_timer("gossip", 250)

    def item(self, cx, key):
        return self.items.setdefault(str(key), [[0] * cx.nodes, []])

    def merge(self, cx, key, other_clock, others):
        """If the other side has seen a sibling but no longer has it, it was superseded there."""
        clock, siblings = self.item(cx, key)
        siblings[:] = [own for own in siblings if own in others or own[1] > other_clock[own[0]]]
        siblings += [new for new in others if new[1] > clock[new[0]]]
        clock[:] = map(max, clock, other_clock)
        # END SOLUTION

    def on_request(self, cx, client, request):
        key = request["key"]
        if request["type"] == "get":
            values, context = [], None
            # BEGIN SOLUTION
            context, siblings = self.item(cx, key)
            values = [value for _, _, value in siblings]
            # END SOLUTION
            cx.reply(client, values=values, context=context)
        elif request["type"] == "put":
            # BEGIN SOLUTION: store request["value"], with request["context"]
            if request["context"]:
                self.merge(cx, key, request["context"], [])
            clock, siblings = self.item(cx, key)
            clock[cx.me] += 1
            siblings.append([cx.me, clock[cx.me], request["value"]])
            cx.save(self.items)
            # END SOLUTION
            cx.reply(client)

    def on_message(self, cx, sender, message):
        """Handles a message sent with `cx.send(node, type=…, …)`."""
        # BEGIN SOLUTION
        for key, (clock, siblings) in message["items"].items():
            self.merge(cx, key, clock, siblings)
        # END SOLUTION

    def on_timer(self, cx, timer):
        """Handles a timer set with `cx.set_timer(name, milliseconds)`."""
        # BEGIN SOLUTION
        for peer in cx.peers:
            cx.send(peer, type="gossip", items=self.items)
        cx.set_timer("gossip", 250)
        # END SOLUTION
