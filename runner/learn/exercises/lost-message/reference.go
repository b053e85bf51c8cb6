package main

import "slices"

type Request struct {
	Type    string // "broadcast" or "read"
	Message int
}

type Message struct {
	Type    string `json:"type"` // "data" or "ack"
	Number  int    `json:"number"`
	Message int    `json:"message,omitempty"`
}

type Solution struct {
	messages []int
	// The messages from this node's clients, numbered from 1.
	own []int
	// For each peer, the highest number that it has acknowledged to us, and the highest
	// that we have acknowledged to it.
	acknowledged, received []int
}

func Start(cx *Context) *Solution {
	cx.SetTimer("repeat", 300)
	return &Solution{acknowledged: make([]int, cx.Nodes), received: make([]int, cx.Nodes)}
}

func (s *Solution) OnRequest(cx *Context, client Client, request Request) {
	switch request.Type {
	case "broadcast":
		s.messages = append(s.messages, request.Message)
		s.own = append(s.own, request.Message)
		for _, peer := range cx.Peers() {
			cx.Send(peer, Message{"data", len(s.own), request.Message})
		}
		cx.Reply(client, Fields{})
	case "read":
		cx.Reply(client, Fields{"messages": s.messages})
	}
}

func (s *Solution) OnMessage(cx *Context, from int, message Message) {
	switch message.Type {
	case "data":
		if !slices.Contains(s.messages, message.Message) {
			s.messages = append(s.messages, message.Message)
		}
		if message.Number == s.received[from]+1 {
			s.received[from] = message.Number
		}
		cx.Send(from, Message{Type: "ack", Number: s.received[from]})
	case "ack":
		s.acknowledged[from] = max(s.acknowledged[from], message.Number)
	}
}

func (s *Solution) OnTimer(cx *Context, timer string) {
	for _, peer := range cx.Peers() {
		for number := s.acknowledged[peer] + 1; number <= len(s.own); number++ {
			cx.Send(peer, Message{"data", number, s.own[number-1]})
		}
	}
	cx.SetTimer("repeat", 300)
}
