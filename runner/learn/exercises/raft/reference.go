package main

import "strconv"

type Request struct {
	Type  string // "read" or "write"
	Key   int
	Value int `json:",omitempty"`
}

// Entry is a log entry. Log indexes start at 1.
type Entry struct {
	Term    int
	Client  Client
	Request Request
}

// Message has the fields of its type:
//
//	request_vote    Term, LastIndex, LastTerm
//	vote            Term, Granted
//	append_entries  Term, PrevIndex, PrevTerm, Entries, Commit
//	appended        Term, Success, Index: the follower's log matches up to Index, or the leader should send the entries above it
//	forward         Entries: one, without a term
type Message struct {
	Type                                                          string  `json:"type"`
	Term, LastIndex, LastTerm, PrevIndex, PrevTerm, Commit, Index int     `json:",omitempty"`
	Granted, Success                                              bool    `json:",omitempty"`
	Entries                                                       []Entry `json:",omitempty"`
}

const none = -1

// Solution is a node. Save writes only its exported fields.
type Solution struct {
	Term, VotedFor           int
	Log                      []Entry
	role                     string // "follower", "candidate" or "leader"
	leader                   int    // the leader of this term, if known
	votes                    map[int]bool
	commitIndex, lastApplied int
	nextIndex, matchIndex    []int
	store                    map[int]int
}

func Start(cx *Context) *Solution {
	s := &Solution{VotedFor: none, role: "follower", leader: none, store: map[int]int{}}
	// BEGIN SOLUTION: steps 1 and 4
	cx.Load(s)
	s.waitForLeader(cx)
	// END SOLUTION
	return s
}

func (s *Solution) OnRequest(cx *Context, client Client, request Request) {
	switch {
	case s.role == "leader":
		s.append(cx, client, request)
	case s.leader != none:
		cx.Send(s.leader, Message{Type: "forward", Entries: []Entry{{0, client, request}}})
	default:
		cx.Refuse(client)
	}
}

func (s *Solution) OnMessage(cx *Context, from int, m Message) {
	// BEGIN SOLUTION: step 1, the rule for all messages with a term
	if m.Term > s.Term {
		if s.role == "leader" {
			s.waitForLeader(cx)
		}
		s.Term, s.VotedFor, s.role, s.leader = m.Term, none, "follower", none
		cx.Save(s)
	}
	// END SOLUTION
	switch m.Type {
	case "request_vote":
		// BEGIN SOLUTION: steps 1 and 3
		own := s.termAt(len(s.Log))
		isUpToDate := m.LastTerm > own || m.LastTerm == own && m.LastIndex >= len(s.Log)
		granted := m.Term == s.Term && (s.VotedFor == none || s.VotedFor == from) && isUpToDate
		if granted {
			s.VotedFor = from
			cx.Save(s)
			s.waitForLeader(cx)
		}
		cx.Send(from, Message{Type: "vote", Term: s.Term, Granted: granted})
		// END SOLUTION
	case "vote":
		// BEGIN SOLUTION: step 1
		if m.Granted && m.Term == s.Term && s.role == "candidate" {
			s.countVote(cx, from)
		}
		// END SOLUTION
	case "append_entries":
		// BEGIN SOLUTION: steps 1, 2 and 3
		success, index := s.appendEntries(cx, from, m)
		cx.Send(from, Message{Type: "appended", Term: s.Term, Success: success, Index: index})
		// END SOLUTION
	case "appended":
		// BEGIN SOLUTION: steps 2 and 3
		if m.Term == s.Term && s.role == "leader" {
			s.nextIndex[from] = max(s.matchIndex[from], m.Index) + 1
			if m.Success {
				s.matchIndex[from] = max(s.matchIndex[from], m.Index)
				s.advanceCommit(cx)
			}
		}
		// END SOLUTION
	case "forward":
		if entry := m.Entries[0]; s.role == "leader" {
			s.append(cx, entry.Client, entry.Request)
		} else {
			cx.Refuse(entry.Client)
		}
	}
	s.apply(cx)
}

func (s *Solution) OnTimer(cx *Context, timer string) {
	// BEGIN SOLUTION: step 1
	if s.role == "leader" {
		s.replicate(cx)
		return
	}
	s.Term, s.VotedFor, s.role, s.leader, s.votes = s.Term+1, cx.Me, "candidate", none, map[int]bool{}
	cx.Save(s)
	s.waitForLeader(cx)
	for _, peer := range cx.Peers() {
		cx.Send(peer, Message{Type: "request_vote", Term: s.Term, LastIndex: len(s.Log), LastTerm: s.termAt(len(s.Log))})
	}
	s.countVote(cx, cx.Me)
	// END SOLUTION
}

// State returns the fields that the scenarios check. The last eight committed entries
// are enough.
func (s *Solution) State(cx *Context) any {
	vote, committed := map[string]int{}, map[int]Client{}
	if s.VotedFor != none {
		vote["n"+strconv.Itoa(cx.Me)+" in term "+strconv.Itoa(s.Term)] = s.VotedFor
	}
	for index := max(s.commitIndex-7, 1); index <= min(s.commitIndex, len(s.Log)); index++ {
		committed[index] = s.Log[index-1].Client
	}
	// This is encoded after every step, and a struct encodes much faster than Fields.
	return struct {
		Role        string         `json:"role"`
		Term        int            `json:"term"`
		Vote        map[string]int `json:"vote"`
		CommitIndex int            `json:"commit_index"`
		Committed   map[int]Client `json:"committed"`
	}{s.role, s.Term, vote, s.commitIndex, committed}
}

// termAt is the term of the entry at an index; 0 if there is none.
func (s *Solution) termAt(index int) int {
	if index < 1 || index > len(s.Log) {
		return 0
	}
	return s.Log[index-1].Term
}

// apply applies the committed entries to the store. The leader replies to their clients.
func (s *Solution) apply(cx *Context) {
	for ; s.lastApplied < s.commitIndex; s.lastApplied++ {
		entry, reply := s.Log[s.lastApplied], Fields{}
		if entry.Request.Type == "write" {
			s.store[entry.Request.Key] = entry.Request.Value
		} else {
			reply["value"] = s.store[entry.Request.Key]
		}
		if s.role == "leader" {
			cx.Reply(entry.Client, reply)
		}
	}
}

// append is called when the leader receives a request.
func (s *Solution) append(cx *Context, client Client, request Request) {
	// BEGIN SOLUTION: step 2
	s.Log = append(s.Log, Entry{s.Term, client, request})
	cx.Save(s)
	s.replicate(cx)
}

func (s *Solution) countVote(cx *Context, voter int) {
	s.votes[voter] = true
	if len(s.votes) >= cx.Majority() {
		s.role, s.leader = "leader", cx.Me
		s.nextIndex, s.matchIndex = make([]int, cx.Nodes), make([]int, cx.Nodes)
		for node := range s.nextIndex {
			s.nextIndex[node] = len(s.Log) + 1
		}
		s.replicate(cx)
	}
}

func (s *Solution) replicate(cx *Context) {
	for _, peer := range cx.Peers() {
		prev := s.nextIndex[peer] - 1
		cx.Send(peer, Message{
			Type: "append_entries", Term: s.Term, PrevIndex: prev, PrevTerm: s.termAt(prev),
			Entries: s.Log[prev:], Commit: s.commitIndex,
		})
	}
	cx.SetTimer("timeout", 100)
}

func (s *Solution) appendEntries(cx *Context, from int, m Message) (success bool, index int) {
	if m.Term < s.Term {
		return false, 0
	}
	s.role, s.leader = "follower", from
	s.waitForLeader(cx)
	if m.PrevIndex > len(s.Log) || s.termAt(m.PrevIndex) != m.PrevTerm {
		// Committed entries are in every leader's log.
		return false, s.commitIndex
	}
	// A delayed message must not truncate entries that a newer message appended.
	for at, entry := range m.Entries {
		if s.termAt(m.PrevIndex+at+1) != entry.Term {
			s.Log = append(s.Log[:m.PrevIndex+at], m.Entries[at:]...)
			cx.Save(s)
			break
		}
	}
	index = m.PrevIndex + len(m.Entries)
	s.commitIndex = max(s.commitIndex, min(m.Commit, index))
	return true, index
}

func (s *Solution) advanceCommit(cx *Context) {
	// An entry from an earlier term can be overwritten even if a majority has it (Figure
	// 8).
	for index := len(s.Log); index > s.commitIndex && s.termAt(index) == s.Term; index-- {
		copies := 1
		for _, peer := range cx.Peers() {
			if s.matchIndex[peer] >= index {
				copies++
			}
		}
		if copies >= cx.Majority() {
			s.commitIndex = index
		}
	}
}

// The election timer doubles as the leader's heartbeat timer.
func (s *Solution) waitForLeader(cx *Context) {
	cx.SetTimer("timeout", cx.Random(300, 600))
	// END SOLUTION
}
