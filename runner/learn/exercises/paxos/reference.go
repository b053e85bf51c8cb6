package main

type Request struct {
	Type  string // "propose"
	Slot  int
	Value int
}

type Message struct {
	Type string `json:"type"`
	// BEGIN SOLUTION: the other fields of messages between nodes
	Slot   int
	Ballot int
	// The value of an accept. In a promise, the accepted value and its ballot.
	Value, Accepted int `json:",omitempty"`
}

type acceptor struct{ Promised, Accepted, Value int }

type proposal struct {
	clients                []Client
	value, ballot, highest int
	promises, acceptances  map[int]bool
}

func sendToAll(cx *Context, message Message) {
	for node := range cx.Nodes {
		cx.Send(node, message)
	}
	// END SOLUTION
}

type Solution struct {
	// BEGIN SOLUTION: the state of a node; Save writes only exported fields
	Round     int // the highest round that this node has used or seen
	Acceptors map[int]acceptor
	proposals map[int]*proposal
}

func (s *Solution) prepare(cx *Context, slot int) {
	s.Round++
	cx.Save(s)
	p := s.proposals[slot]
	// Each round has one ballot for each node.
	p.ballot, p.highest = s.Round*cx.Nodes+cx.Me, 0
	p.promises, p.acceptances = map[int]bool{}, map[int]bool{}
	sendToAll(cx, Message{Type: "prepare", Slot: slot, Ballot: p.ballot})
	// Proposers that retry after equal delays can outbid each other forever.
	cx.SetTimer("retry", cx.Random(200, 500))
	// END SOLUTION
}

func Start(cx *Context) *Solution {
	s := &Solution{}
	// BEGIN SOLUTION
	s.Acceptors, s.proposals = map[int]acceptor{}, map[int]*proposal{}
	cx.Load(s)
	// END SOLUTION
	return s
}

func (s *Solution) OnRequest(cx *Context, client Client, request Request) {
	// BEGIN SOLUTION: finish with cx.Reply(client, Fields{"value": …})
	if p := s.proposals[request.Slot]; p != nil {
		p.clients = append(p.clients, client)
		return
	}
	s.proposals[request.Slot] = &proposal{clients: []Client{client}, value: request.Value}
	s.prepare(cx, request.Slot)
	// END SOLUTION
}

func (s *Solution) OnMessage(cx *Context, from int, message Message) {
	// BEGIN SOLUTION
	kind, slot, ballot := message.Type, message.Slot, message.Ballot
	a, p := s.Acceptors[slot], s.proposals[slot]
	s.Round = max(s.Round, ballot/cx.Nodes)
	switch {
	case (kind == "prepare" || kind == "accept") && ballot < a.Promised:
		cx.Send(from, Message{Type: "outbid", Slot: slot, Ballot: a.Promised})
	case kind == "prepare":
		s.Acceptors[slot] = acceptor{ballot, a.Accepted, a.Value}
		cx.Save(s)
		cx.Send(from, Message{"promise", slot, ballot, a.Value, a.Accepted})
	case kind == "accept":
		s.Acceptors[slot] = acceptor{ballot, ballot, message.Value}
		cx.Save(s)
		cx.Send(from, Message{Type: "accepted", Slot: slot, Ballot: ballot})
	case p == nil || p.ballot != ballot:
		// Ignore replies to an earlier ballot.
	case kind == "promise" && len(p.promises) < cx.Majority():
		p.promises[from] = true
		if message.Accepted > p.highest {
			p.highest, p.value = message.Accepted, message.Value
		}
		if len(p.promises) == cx.Majority() {
			sendToAll(cx, Message{Type: "accept", Slot: slot, Ballot: ballot, Value: p.value})
		}
	case kind == "accepted":
		p.acceptances[from] = true
		if len(p.acceptances) == cx.Majority() {
			for _, client := range p.clients {
				cx.Reply(client, Fields{"value": p.value})
			}
			delete(s.proposals, slot)
		}
	}
	// END SOLUTION
}

func (s *Solution) OnTimer(cx *Context, timer string) {
	// BEGIN SOLUTION
	for slot := range s.proposals {
		s.prepare(cx, slot)
	}
	// END SOLUTION
}
