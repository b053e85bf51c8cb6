from node import Node


class Solution(Node):
    def __init__(self, cx):
        self.messages = []
        # The messages from this node's clients, numbered from 1.
        self.own = []
        # For each peer, the highest number that it has acknowledged to us, and the
        # highest that we have acknowledged to it.
        self.acknowledged = [0] * cx.nodes
        self.received = [0] * cx.nodes
        cx.set_timer("repeat", 300)

    def on_request(self, cx, client, request):
        if request["type"] == "broadcast":
            self.messages.append(request["message"])
            self.own.append(request["message"])
            for peer in cx.peers:
                cx.send(peer, type="data", number=len(self.own), message=request["message"])
            cx.reply(client)
        elif request["type"] == "read":
            cx.reply(client, messages=self.messages)

    def on_message(self, cx, sender, message):
        number = message["number"]
        if message["type"] == "data":
            if message["message"] not in self.messages:
                self.messages.append(message["message"])
            if number == self.received[sender] + 1:
                self.received[sender] = number
            cx.send(sender, type="ack", number=self.received[sender])
        elif message["type"] == "ack":
            self.acknowledged[sender] = max(self.acknowledged[sender], number)

    def on_timer(self, cx, timer):
        for peer in cx.peers:
            for number in range(self.acknowledged[peer] + 1, len(self.own) + 1):
                cx.send(peer, type="data", number=number, message=self.own[number - 1])
        cx.set_timer("repeat", 300)
