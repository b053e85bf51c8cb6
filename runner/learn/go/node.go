// The support library for the exercises. In solution.go, you write the types Request
// and Message, the function Start, and the handlers of a Node, which act through a
// Context.
//
// Internally, the node speaks Maelstrom's protocol: lines of JSON on standard input and
// output. Write your own logs with println; they appear in the trace of a run.
package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand"
	"os"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"time"
)

// Node is a state machine. Start creates it when the process first starts and after
// each crash. A crash discards the node and its timers; only saved state survives.
//
// It may also have a method State(cx *Context) any, whose result is checked by
// properties and shown in traces.
type Node interface {
	// OnRequest handles a client request. Any node may reply to it, at any time.
	OnRequest(cx *Context, client Client, request Request)
	// OnMessage handles a message from a node. Nodes are numbered from 0.
	OnMessage(cx *Context, from int, message Message)
	// OnTimer handles a timer that has fired. Timers do not repeat.
	OnTimer(cx *Context, timer string)
}

// Fields is a JSON object.
type Fields = map[string]any

// Client identifies one request that is waiting for a reply. It is different for every
// request.
type Client string

// Name returns the client's name, such as c1, which is the same for all its requests.
func (client Client) Name() string {
	name, _, _ := strings.Cut(string(client), "#")
	return name
}

// Context is a node's interface to its environment. Effects happen immediately, so
// their order matters.
type Context struct {
	Me      int // this node
	Nodes   int // the number of nodes
	started time.Time
	timers  map[string]int
	journal *os.File
}

// The file to which each Save appends a line.
const journal = "journal"

// Peers returns all other nodes.
func (cx *Context) Peers() (peers []int) {
	for node := range cx.Nodes {
		if node != cx.Me {
			peers = append(peers, node)
		}
	}
	return peers
}

// Majority returns the smallest number of nodes that is more than half.
func (cx *Context) Majority() int { return cx.Nodes/2 + 1 }

// Now returns the milliseconds since this process started. It never goes backwards.
func (cx *Context) Now() int { return int(time.Since(cx.started).Milliseconds()) }

// Wall returns the milliseconds since 1970 on this node's clock, which may be wrong and
// may jump.
func (cx *Context) Wall() int { return int(time.Now().UnixMilli()) }

// Random returns a number in [from, to). The same seed produces the same numbers.
func (cx *Context) Random(from, to int) int { return from + rand.Intn(to-from) }

// Send sends a message. It may be lost, delayed or duplicated, even if a node sends it
// to itself.
func (cx *Context) Send(to int, message Message) { cx.write("n"+strconv.Itoa(to), encode(message)) }

// Reply replies with these fields: Fields{"value": 7}, or Fields{}.
func (cx *Context) Reply(client Client, fields Fields) {
	_, kind, _ := strings.Cut(string(client), " ")
	fields["type"] = kind + "_ok"
	cx.answer(client, fields)
}

// Refuse replies that the request has not taken effect and never will.
func (cx *Context) Refuse(client Client) { cx.answer(client, Fields{"type": "error", "code": 11}) }

// SetTimer sets a timer, replacing any earlier timer with the same name.
func (cx *Context) SetTimer(name string, milliseconds int) { cx.timers[name] = cx.Now() + milliseconds }

func (cx *Context) CancelTimer(name string) { delete(cx.timers, name) }

// Save writes the exported fields of a value to disk, replacing the previous value, and
// waits until they are durable. A crash during the write leaves either the old value or
// the new one.
func (cx *Context) Save(value any) {
	if cx.journal == nil {
		cx.journal = must(os.OpenFile(journal, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644))
	}
	// The leading newline terminates any line that a crash left incomplete.
	must(cx.journal.WriteString("\n[" + encode(value) + "]"))
	must(0, cx.journal.Sync())
}

// Load reads the most recently saved value, which may be from before a crash. It
// reports whether there is one.
func (cx *Context) Load(into any) bool {
	text, _ := os.ReadFile(journal)
	lines := bytes.Split(text, []byte("\n"))
	for at := len(lines) - 1; at >= 0; at-- {
		if line := lines[at]; json.Valid(line) {
			decode(line[1:len(line)-1], into)
			return true
		}
	}
	return false
}

func (cx *Context) answer(client Client, body Fields) {
	number, _, _ := strings.Cut(string(client[len(client.Name())+1:]), " ")
	body["in_reply_to"] = must(strconv.Atoi(number))
	cx.write(client.Name(), encode(body))
}

func (cx *Context) write(to, body string) {
	must(os.Stdout.WriteString(`{"src":"n` + strconv.Itoa(cx.Me) + `","dest":"` + to + `","body":` + body + "}\n"))
}

// nextTimer is the timer that fires first; "" if none is set.
func (cx *Context) nextTimer() (next string) {
	for name, due := range cx.timers {
		if next == "" || due < cx.timers[next] || due == cx.timers[next] && name < next {
			next = name
		}
	}
	return next
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func encode(value any) string { return string(must(json.Marshal(value))) }

func decode(text []byte, into any) { must(0, json.Unmarshal(text, into)) }

type envelope struct {
	Src  string
	Body json.RawMessage
}

// head has the fields that the library reads in a request, and in init.
type head struct {
	Type    string
	MsgID   int      `json:"msg_id"`
	NodeID  string   `json:"node_id"`
	NodeIDs []string `json:"node_ids"`
}

func (head head) client(name string) Client {
	return Client(name + "#" + strconv.Itoa(head.MsgID) + " " + head.Type)
}

func read(inputs chan<- envelope) {
	lines := bufio.NewReader(os.Stdin)
	for {
		var input envelope
		decode(must(lines.ReadBytes('\n')), &input)
		inputs <- input
	}
}

// explain prints a one-line summary of a panic, which sim quotes in its report.
func explain() {
	why := recover()
	for depth := 0; ; depth++ {
		if _, file, line, ok := runtime.Caller(depth); !ok || strings.HasSuffix(file, "solution.go") {
			fmt.Fprintf(os.Stderr, "panic at solution.go:%d: %v\n", line, why)
			os.Exit(2)
		}
	}
}

func main() {
	defer explain()
	// Runs are short, and one garbage collection costs as much as many messages.
	debug.SetGCPercent(800)
	inputs := make(chan envelope)
	go read(inputs)
	var first head
	decode((<-inputs).Body, &first)
	me := must(strconv.Atoi(first.NodeID[1:]))
	cx := &Context{Me: me, Nodes: len(first.NodeIDs), started: time.Now(), timers: map[string]int{}}
	cx.Reply(first.client("c0"), Fields{})
	var node Node = Start(cx)
	for published := ""; ; {
		if shown, ok := node.(interface{ State(*Context) any }); ok {
			if state := encode(shown.State(cx)); state != published {
				cx.write("sim", `{"type":"state","state":`+state+"}")
				published = state
			}
		}
		step(cx, node, inputs)
	}
}

// step waits for the next timer, request or message, and calls its handler.
func step(cx *Context, node Node, inputs <-chan envelope) {
	var fired <-chan time.Time
	next := cx.nextTimer()
	if next != "" {
		timer := time.NewTimer(time.Duration(cx.timers[next]-cx.Now()) * time.Millisecond)
		defer timer.Stop()
		fired = timer.C
	}
	select {
	case <-fired:
		cx.CancelTimer(next)
		node.OnTimer(cx, next)
	case input := <-inputs:
		if from, ok := strings.CutPrefix(input.Src, "n"); ok {
			var message Message
			decode(input.Body, &message)
			node.OnMessage(cx, must(strconv.Atoi(from)), message)
			return
		}
		var head head
		var request Request
		decode(input.Body, &head)
		decode(input.Body, &request)
		node.OnRequest(cx, head.client(input.Src), request)
	}
}
