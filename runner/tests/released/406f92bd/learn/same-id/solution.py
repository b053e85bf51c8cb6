from node import Node

BLOCK = 4


class Solution(Node):
    def __init__(self, cx):
        # The counter value of the next ID, and the first value after the reserved
        # block.
        self.next = self.limit = cx.load() or 0

    def on_request(self, cx, client, request):
        if self.next == self.limit:
            self.limit += BLOCK
            cx.save(self.next)
        cx.reply(client, id=[cx.me, self.next])
        self.next += 1

    def state(self, cx):
        return {"next": self.next, "limit": self.limit}
