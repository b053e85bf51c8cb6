package main

// Clock has a counter for each node. Change it if you need a different kind of context.
type Clock []int

type Request struct {
	Type    string // "get" or "put"
	Key     int
	Value   int
	Context Clock // nil before the client's first get
}

type Message struct {
	Type string `json:"type"`
	// BEGIN SOLUTION: the other fields of messages between nodes
	Items map[int]*Item
	// END SOLUTION
}

type Solution struct {
	// BEGIN SOLUTION: the state of a node; Save writes only exported fields
	Items map[int]*Item
}

// Item has the values of a key.
type Item struct {
	// Covers every put that this node knows about: the siblings and everything they
	// supersede.
	Clock    Clock
	Siblings []Sibling
}

// Sibling is a value with its dot: the node that accepted the put, and that node's
// counter for it.
type Sibling struct{ Node, Count, Value int }

func (clock Clock) covers(sibling Sibling) bool { return sibling.Count <= clock[sibling.Node] }

// If the other side has seen a sibling but no longer has it, it was superseded there.
func (item *Item) merge(other *Item) {
	var siblings []Sibling
	has := map[Sibling]bool{}
	for _, theirs := range other.Siblings {
		has[theirs] = true
		if !item.Clock.covers(theirs) {
			siblings = append(siblings, theirs)
		}
	}
	for _, own := range item.Siblings {
		if has[own] || !other.Clock.covers(own) {
			siblings = append(siblings, own)
		}
	}
	item.Siblings = siblings
	for node, count := range other.Clock {
		item.Clock[node] = max(item.Clock[node], count)
	}
}

func (s *Solution) item(cx *Context, key int) *Item {
	if s.Items[key] == nil {
		s.Items[key] = &Item{Clock: make(Clock, cx.Nodes)}
	}
	return s.Items[key]
	// END SOLUTION
}

func Start(cx *Context) *Solution {
	s := &Solution{}
	// BEGIN SOLUTION
	s.Items = map[int]*Item{}
	cx.Load(s)
	cx.SetTimer("gossip", 250)
	// END SOLUTION
	return s
}

func (s *Solution) OnRequest(cx *Context, client Client, request Request) {
	switch request.Type {
	case "get":
		values, context := []int{}, Clock{}
		// BEGIN SOLUTION
		item := s.item(cx, request.Key)
		for _, sibling := range item.Siblings {
			values = append(values, sibling.Value)
		}
		context = item.Clock
		// END SOLUTION
		cx.Reply(client, Fields{"values": values, "context": context})
	case "put":
		// BEGIN SOLUTION
		item := s.item(cx, request.Key)
		if request.Context != nil {
			item.merge(&Item{Clock: request.Context})
		}
		item.Clock[cx.Me]++
		item.Siblings = append(item.Siblings, Sibling{cx.Me, item.Clock[cx.Me], request.Value})
		cx.Save(s)
		// END SOLUTION
		cx.Reply(client, Fields{})
	}
}

func (s *Solution) OnMessage(cx *Context, from int, message Message) {
	// BEGIN SOLUTION
	for key, other := range message.Items {
		s.item(cx, key).merge(other)
	}
	// END SOLUTION
}

func (s *Solution) OnTimer(cx *Context, timer string) {
	// BEGIN SOLUTION
	for _, peer := range cx.Peers() {
		cx.Send(peer, Message{"gossip", s.Items})
	}
	cx.SetTimer("gossip", 250)
	// END SOLUTION
}
