package main

type Request struct {
	Type    string // "acquire" or "release"
	LeaseMs int    `json:"lease_ms"`
	Token   int
}

// Message is empty: there is one node.
type Message struct{}

type Solution struct {
	// BEGIN SOLUTION: the state of the server; Save writes the fields that begin with a capital
	Holder  string
	Token   int
	LeaseMs int
	expiry  int // the end of the lease, by the clock of this process
	// END SOLUTION
}

func Start(cx *Context) *Solution {
	s := &Solution{}
	// BEGIN SOLUTION: read what an earlier process has saved
	cx.Load(s)
	// The length of the outage is unknown, so the whole lease may be left.
	s.expiry = cx.Now() + s.LeaseMs
	// END SOLUTION
	return s
}

func (s *Solution) OnRequest(cx *Context, client Client, request Request) {
	switch request.Type {
	case "acquire":
		// BEGIN SOLUTION: grant the lock with cx.Reply(client, Fields{"token": …})
		if s.Holder == "" || s.Holder == client.Name() || cx.Now() >= s.expiry {
			*s = Solution{client.Name(), s.Token + 1, request.LeaseMs, cx.Now() + request.LeaseMs}
			cx.Save(s)
			cx.Reply(client, Fields{"token": s.Token})
			return
		}
		// END SOLUTION
		cx.Refuse(client)
	case "release":
		// BEGIN SOLUTION
		// A late release is about an earlier grant, even if it comes from the holder.
		if request.Token == s.Token {
			s.Holder = ""
		}
		// END SOLUTION
		cx.Reply(client, Fields{})
	}
}

func (s *Solution) OnMessage(cx *Context, from int, message Message) {}

func (s *Solution) OnTimer(cx *Context, timer string) {}
