package main

type Request struct {
	Type  string // "add" or "read"
	Delta int
}

type Message struct {
	Type string `json:"type"`
	// BEGIN SOLUTION: the other fields of messages between nodes
	Totals [][2]int
	// END SOLUTION
}

type Solution struct {
	// BEGIN SOLUTION: the state of a node; Save writes only exported fields
	// For each node, the total added and the total subtracted there. Both only grow.
	Totals [][2]int
	// END SOLUTION
}

func Start(cx *Context) *Solution {
	s := &Solution{}
	// BEGIN SOLUTION
	s.Totals = make([][2]int, cx.Nodes)
	cx.Load(s)
	cx.SetTimer("gossip", 250)
	// END SOLUTION
	return s
}

func (s *Solution) OnRequest(cx *Context, client Client, request Request) {
	switch request.Type {
	case "add":
		// BEGIN SOLUTION
		s.Totals[cx.Me][0] += max(request.Delta, 0)
		s.Totals[cx.Me][1] += max(-request.Delta, 0)
		cx.Save(s)
		// END SOLUTION
		cx.Reply(client, Fields{})
	case "read":
		value := 0
		// BEGIN SOLUTION
		for _, total := range s.Totals {
			value += total[0] - total[1]
		}
		// END SOLUTION
		cx.Reply(client, Fields{"value": value})
	}
}

func (s *Solution) OnMessage(cx *Context, from int, message Message) {
	// BEGIN SOLUTION
	// The larger total is the newer one, so duplicated and delayed messages change
	// nothing.
	for node, other := range message.Totals {
		own := s.Totals[node]
		s.Totals[node] = [2]int{max(own[0], other[0]), max(own[1], other[1])}
	}
	// END SOLUTION
}

func (s *Solution) OnTimer(cx *Context, timer string) {
	// BEGIN SOLUTION
	for _, peer := range cx.Peers() {
		cx.Send(peer, Message{"gossip", s.Totals})
	}
	cx.SetTimer("gossip", 250)
	// END SOLUTION
}
