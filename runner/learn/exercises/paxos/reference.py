from node import Node


class Solution(Node):
    def __init__(self, cx):
        """Sets up the state of the acceptor, and of the proposer, for each slot."""
        # BEGIN SOLUTION
        # The highest round that this node has used or seen. For each slot, the promised
        # ballot, and the accepted ballot with its value. A ballot is a round and the
        # node that owns it.
        self.round, self.acceptors = cx.load() or (0, {})
        self.proposals = {}

    def save(self, cx):
        cx.save([self.round, self.acceptors])

    def send_to_all(self, cx, **message):
        for node in range(cx.nodes):
            cx.send(node, **message)

    def prepare(self, cx, slot):
        self.round += 1
        self.save(cx)
        ballot = [self.round, cx.me]
        self.proposals[slot].update(ballot=ballot, promises={}, acceptances=set())
        self.send_to_all(cx, type="prepare", slot=slot, ballot=ballot)
        # Proposers that retry after equal delays can outbid each other forever.
        cx.set_timer("retry", cx.random(200, 500))
        # END SOLUTION

    def on_request(self, cx, client, request):
        """Proposes request["value"] for request["slot"]. Finish with `cx.reply(client, value=…)`."""
        # BEGIN SOLUTION
        slot = str(request["slot"])
        proposal = self.proposals.setdefault(slot, {"clients": [], "value": request["value"]})
        proposal["clients"].append(client)
        if len(proposal["clients"]) == 1:
            self.prepare(cx, slot)
        # END SOLUTION

    def on_message(self, cx, sender, message):
        """Handles a message sent with `cx.send(node, type=…, …)`."""
        # BEGIN SOLUTION
        kind, slot, ballot = message["type"], message["slot"], message["ballot"]
        promised, accepted = self.acceptors.get(slot, ([], []))
        proposal = self.proposals.get(slot)
        self.round = max(self.round, ballot[0])
        if kind in ("prepare", "accept") and ballot < promised:
            cx.send(sender, type="outbid", slot=slot, ballot=promised)
        elif kind == "prepare":
            self.acceptors[slot] = [ballot, accepted]
            self.save(cx)
            cx.send(sender, type="promise", slot=slot, ballot=ballot, accepted=accepted)
        elif kind == "accept":
            self.acceptors[slot] = [ballot, [ballot, message["value"]]]
            self.save(cx)
            cx.send(sender, type="accepted", slot=slot, ballot=ballot)
        elif not proposal or proposal["ballot"] != ballot:
            pass  # Ignore replies to an earlier ballot.
        elif kind == "promise" and len(proposal["promises"]) < cx.majority:
            proposal["promises"][sender] = message["accepted"]
            if len(proposal["promises"]) == cx.majority:
                _, proposal["value"] = max(proposal["promises"].values()) or (None, proposal["value"])
                self.send_to_all(cx, type="accept", slot=slot, ballot=ballot, value=proposal["value"])
        elif kind == "accepted":
            proposal["acceptances"].add(sender)
            if len(proposal["acceptances"]) == cx.majority:
                for client in self.proposals.pop(slot)["clients"]:
                    cx.reply(client, value=proposal["value"])
        # END SOLUTION

    def on_timer(self, cx, timer):
        """Handles a timer set with `cx.set_timer(name, milliseconds)`."""
        # BEGIN SOLUTION
        for slot in self.proposals:
            self.prepare(cx, slot)
        # END SOLUTION
