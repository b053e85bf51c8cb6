package main

const block = 4

type Request struct {
	Type string // "generate"
}

// Message is empty: nodes do not talk to each other.
type Message struct{}

type Solution struct {
	// The counter value of the next ID, and the first value after the reserved block.
	next, limit int
}

func Start(cx *Context) *Solution {
	limit := 0
	cx.Load(&limit)
	return &Solution{next: limit, limit: limit}
}

func (s *Solution) OnRequest(cx *Context, client Client, request Request) {
	if s.next == s.limit {
		s.limit += block
		cx.Save(s.limit)
	}
	cx.Reply(client, Fields{"id": []int{cx.Me, s.next}})
	s.next++
}

func (s *Solution) State(cx *Context) any { return Fields{"next": s.next, "limit": s.limit} }

func (s *Solution) OnMessage(cx *Context, from int, message Message) {}

func (s *Solution) OnTimer(cx *Context, timer string) {}
