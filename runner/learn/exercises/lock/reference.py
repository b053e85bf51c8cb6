from node import Node


class Solution(Node):
    def __init__(self, cx):
        """Sets up the state of the server, loading anything that was saved before a crash."""
        # BEGIN SOLUTION
        self.holder, self.token, lease_ms = cx.load() or (None, 0, 0)
        # We cannot know how long we were down, so assume that the whole lease remains.
        self.expiry = cx.now() + lease_ms
        # END SOLUTION

    def on_request(self, cx, client, request):
        if request["type"] == "acquire":
            # BEGIN SOLUTION: grant the lock with cx.reply(client, token=…)
            if self.holder in (None, cx.name(client)) or cx.now() >= self.expiry:
                self.holder, self.token = cx.name(client), self.token + 1
                self.expiry = cx.now() + request["lease_ms"]
                cx.save([self.holder, self.token, request["lease_ms"]])
                return cx.reply(client, token=self.token)
            # END SOLUTION
            cx.refuse(client)
        elif request["type"] == "release":
            # BEGIN SOLUTION
            # A delayed release refers to an earlier grant, even if it comes from the
            # holder.
            if request["token"] == self.token:
                self.holder = None
            # END SOLUTION
            cx.reply(client)
