from node import Node


class Solution(Node):
    def __init__(self, cx):
        """Sets up the state of a node."""
        # BEGIN SOLUTION
        # For each node, the total added and the total subtracted there. Both only grow.
        self.totals = cx.load() or [[0, 0] for _ in range(cx.nodes)]
        cx.set_timer("gossip", 250)
        # END SOLUTION

    def on_request(self, cx, client, request):
        if request["type"] == "add":
            # BEGIN SOLUTION: add request["delta"]
            self.totals[cx.me][request["delta"] < 0] += abs(request["delta"])
            cx.save(self.totals)
            # END SOLUTION
            cx.reply(client)
        elif request["type"] == "read":
            value = 0
            # BEGIN SOLUTION
            for added, subtracted in self.totals:
                value += added - subtracted
            # END SOLUTION
            cx.reply(client, value=value)

    def on_message(self, cx, sender, message):
        """Handles a message sent with `cx.send(node, type=…, …)`."""
        # BEGIN SOLUTION
        # The larger total is the newer one, so duplicated and delayed messages change
        # nothing.
        self.totals = [list(map(max, own, other)) for own, other in zip(self.totals, message["totals"])]
        # END SOLUTION

    def on_timer(self, cx, timer):
        """Handles a timer set with `cx.set_timer(name, milliseconds)`."""
        # BEGIN SOLUTION
        for peer in cx.peers:
            cx.send(peer, type="gossip", totals=self.totals)
        cx.set_timer("gossip", 250)
        # END SOLUTION
