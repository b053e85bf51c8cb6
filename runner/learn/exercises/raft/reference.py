"""The messages, each with the fields of its `type`:

    request_vote    term, last_index, last_term
    vote            term, granted
    append_entries  term, prev_index, prev_term, entries, commit
    appended        term, success, index: the follower's log matches up to it, or the leader should send the entries above it
    forward         client, request

An entry is the list [term, client, request]. The first entry of a log has the index 1.
"""

from node import Node


class Solution(Node):
    def __init__(self, cx):
        self.term, self.voted_for, self.log = 0, None, []
        self.role = "follower"  # or "candidate", or "leader"
        self.leader = None  # the leader of this term, if known
        self.votes = set()
        self.commit_index = self.last_applied = 0
        self.next_index, self.match_index = [], []
        self.store = {}
        # BEGIN SOLUTION: steps 1 and 4
        self.term, self.voted_for, self.log = cx.load() or (0, None, [])
        self.wait_for_leader(cx)
        # END SOLUTION

    def on_request(self, cx, client, request):
        if self.role == "leader":
            self.append(cx, client, request)
        elif self.leader is not None:
            cx.send(self.leader, type="forward", client=client, request=request)
        else:
            cx.refuse(client)

    def on_message(self, cx, sender, message):
        # BEGIN SOLUTION: step 1, the rule for all messages with a term
        if message.get("term", 0) > self.term:
            if self.role == "leader":
                self.wait_for_leader(cx)
            self.term, self.voted_for, self.role, self.leader = message["term"], None, "follower", None
            self.save(cx)
        # END SOLUTION
        getattr(self, "on_" + message.pop("type"))(cx, sender, **message)
        self.apply(cx)

    def on_request_vote(self, cx, sender, term, last_index, last_term):
        """A candidate asks for this node's vote."""
        # BEGIN SOLUTION: steps 1 and 3
        is_up_to_date = (last_term, last_index) >= (self.term_at(len(self.log)), len(self.log))
        granted = term == self.term and self.voted_for in (None, sender) and is_up_to_date
        if granted:
            self.voted_for = sender
            self.save(cx)
            self.wait_for_leader(cx)
        cx.send(sender, type="vote", term=self.term, granted=granted)
        # END SOLUTION

    def on_vote(self, cx, sender, term, granted):
        """The reply to `request_vote`."""
        # BEGIN SOLUTION: step 1
        if granted and term == self.term and self.role == "candidate":
            self.count_vote(cx, sender)
        # END SOLUTION

    def on_append_entries(self, cx, sender, term, prev_index, prev_term, entries, commit):
        """A leader sends entries, or a heartbeat."""
        # BEGIN SOLUTION: steps 1, 2 and 3
        if term < self.term:
            return cx.send(sender, type="appended", term=self.term, success=False, index=0)
        self.role, self.leader = "follower", sender
        self.wait_for_leader(cx)
        if prev_index > len(self.log) or self.term_at(prev_index) != prev_term:
            # Committed entries are in every leader's log.
            return cx.send(sender, type="appended", term=term, success=False, index=self.commit_index)
        # A delayed message must not truncate entries that a newer message appended.
        for at, entry in enumerate(entries):
            if self.term_at(prev_index + at + 1) != entry[0]:
                self.log[prev_index + at :] = entries[at:]
                self.save(cx)
                break
        index = prev_index + len(entries)
        self.commit_index = max(self.commit_index, min(commit, index))
        cx.send(sender, type="appended", term=term, success=True, index=index)
        # END SOLUTION

    def on_appended(self, cx, sender, term, success, index):
        """The reply to `append_entries`."""
        # BEGIN SOLUTION: steps 2 and 3
        if term != self.term or self.role != "leader":
            return
        self.next_index[sender] = max(self.match_index[sender], index) + 1
        if success:
            self.match_index[sender] = max(self.match_index[sender], index)
            self.match_index[cx.me] = len(self.log)
            index = sorted(self.match_index)[-cx.majority]
            # An entry from an earlier term can be overwritten even if a majority has it
            # (Figure 8).
            if index > self.commit_index and self.term_at(index) == self.term:
                self.commit_index = index
        # END SOLUTION

    def on_forward(self, cx, sender, client, request):
        if self.role == "leader":
            self.append(cx, client, request)
        else:
            cx.refuse(client)

    def on_timer(self, cx, timer):
        """Handles a timer set with `cx.set_timer(name, milliseconds)`."""
        # BEGIN SOLUTION: step 1
        if self.role == "leader":
            return self.replicate(cx)
        self.term += 1
        self.role, self.leader, self.voted_for, self.votes = "candidate", None, cx.me, set()
        self.save(cx)
        self.wait_for_leader(cx)
        last = len(self.log)
        for peer in cx.peers:
            cx.send(peer, type="request_vote", term=self.term, last_index=last, last_term=self.term_at(last))
        self.count_vote(cx, cx.me)
        # END SOLUTION

    def state(self, cx):
        """The fields that the scenarios check. The last eight committed entries are enough."""
        indexes = range(max(self.commit_index - 7, 1), min(self.commit_index, len(self.log)) + 1)
        return {
            "role": self.role,
            "term": self.term,
            "vote": {f"n{cx.me} in term {self.term}": self.voted_for},
            "commit_index": self.commit_index,
            "committed": {index: self.log[index - 1][1] for index in indexes},
        }

    def term_at(self, index):
        """The term of the entry at an index; 0 if there is none."""
        return self.log[index - 1][0] if 0 < index <= len(self.log) else 0

    def apply(self, cx):
        """Applies the committed entries to the store. The leader replies to their clients."""
        while self.last_applied < self.commit_index:
            _, client, request = self.log[self.last_applied]
            self.last_applied += 1
            reply = {}
            if request["type"] == "write":
                self.store[request["key"]] = request["value"]
            else:
                reply["value"] = self.store.get(request["key"], 0)
            if self.role == "leader":
                cx.reply(client, **reply)

    def append(self, cx, client, request):
        """Called when the leader receives a request."""
        # BEGIN SOLUTION: step 2
        self.log.append([self.term, client, request])
        self.save(cx)
        self.replicate(cx)

    def save(self, cx):
        cx.save([self.term, self.voted_for, self.log])

    def count_vote(self, cx, voter):
        self.votes.add(voter)
        if len(self.votes) >= cx.majority:
            self.role, self.leader = "leader", cx.me
            self.next_index, self.match_index = [len(self.log) + 1] * cx.nodes, [0] * cx.nodes
            self.replicate(cx)

    def replicate(self, cx):
        for peer in cx.peers:
            prev = self.next_index[peer] - 1
            fields = {"prev_index": prev, "prev_term": self.term_at(prev), "entries": self.log[prev:]}
            cx.send(peer, type="append_entries", term=self.term, commit=self.commit_index, **fields)
        cx.set_timer("timeout", 100)

    def wait_for_leader(self, cx):
        """The election timer doubles as the leader's heartbeat timer."""
        cx.set_timer("timeout", cx.random(300, 600))
        # END SOLUTION
