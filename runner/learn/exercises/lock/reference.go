package main

type Request struct {
	Type    string // "acquire" or "release"
	LeaseMs int    `json:"lease_ms"`
	Token   int
}

// Message is empty because there is only one node.
type Message struct{}

type Solution struct {
	// BEGIN SOLUTION: the state of the server; Save writes only exported fields
	Holder  string
	Token   int
	LeaseMs int
	expiry  int // when the lease ends, on this process's monotonic clock
	// END SOLUTION
}

func Start(cx *Context) *Solution {
	s := &Solution{}
	// BEGIN SOLUTION: load the state that was saved before a crash
	cx.Load(s)
	// We cannot know how long we were down, so assume that the whole lease remains.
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
		// A delayed release refers to an earlier grant, even if it comes from the holder.
		if request.Token == s.Token {
			s.Holder = ""
		}
		// END SOLUTION
		cx.Reply(client, Fields{})
	}
}

func (s *Solution) OnMessage(cx *Context, from int, message Message) {}

func (s *Solution) OnTimer(cx *Context, timer string) {}
