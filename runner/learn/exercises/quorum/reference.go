package main

type Request struct {
	Type  string // "read" or "write"
	Key   int
	Value int
}

type Message struct {
	Type string `json:"type"`
	// BEGIN SOLUTION: the other fields of messages between nodes; they may include a
	// Client
	Client Client
	Key    int
	Copy   Stamped
}

// Stamped is a counter and a value. If concurrent writes choose the same counter, the
// values break the tie.
type Stamped [2]int

func (one Stamped) isNewerThan(other Stamped) bool {
	return one[0] > other[0] || one[0] == other[0] && one[1] > other[1]
}

// operation is a request that this node coordinates.
type operation struct {
	request   Request
	newest    Stamped
	isStoring bool
	replied   map[int]bool // the replicas that have replied in this phase
}

func sendToAll(cx *Context, message Message) {
	for node := range cx.Nodes {
		cx.Send(node, message)
	}
	// END SOLUTION
}

type Solution struct {
	// BEGIN SOLUTION: the state of a node; Save writes only exported fields
	Copies map[int]Stamped
	open   map[Client]*operation
	// END SOLUTION
}

func Start(cx *Context) *Solution {
	s := &Solution{}
	// BEGIN SOLUTION
	s.Copies, s.open = map[int]Stamped{}, map[Client]*operation{}
	cx.Load(s)
	// END SOLUTION
	return s
}

func (s *Solution) OnRequest(cx *Context, client Client, request Request) {
	// BEGIN SOLUTION: finish with cx.Reply(client, Fields{"value": …}) or Fields{}
	s.open[client] = &operation{request: request, replied: map[int]bool{}}
	sendToAll(cx, Message{Type: "query", Client: client, Key: request.Key})
	// END SOLUTION
}

func (s *Solution) OnMessage(cx *Context, from int, message Message) {
	// BEGIN SOLUTION
	client, key, open := message.Client, message.Key, s.open[message.Client]
	switch {
	case message.Type == "query":
		cx.Send(from, Message{"found", client, key, s.Copies[key]})
	case message.Type == "found" && open != nil && !open.isStoring:
		if message.Copy.isNewerThan(open.newest) {
			open.newest = message.Copy
		}
		open.replied[from] = true
		if len(open.replied) >= cx.Majority() {
			if open.request.Type == "write" {
				open.newest = Stamped{open.newest[0] + 1, open.request.Value}
			}
			// A read also writes its result back, so that every later read sees it.
			open.isStoring, open.replied = true, map[int]bool{}
			sendToAll(cx, Message{"store", client, key, open.newest})
		}
	case message.Type == "store":
		if message.Copy.isNewerThan(s.Copies[key]) {
			s.Copies[key] = message.Copy
			cx.Save(s)
		}
		cx.Send(from, Message{Type: "stored", Client: client})
	case message.Type == "stored" && open != nil:
		open.replied[from] = true
		if len(open.replied) >= cx.Majority() {
			fields := Fields{}
			if open.request.Type == "read" {
				fields["value"] = open.newest[1]
			}
			cx.Reply(client, fields)
			delete(s.open, client)
		}
	}
	// END SOLUTION
}

func (s *Solution) OnTimer(cx *Context, timer string) {}
