// The library of the exercises. You write solution.go: the types Request and Message, the function Start, and the
// handlers of a Node, which act through a Context.
//
// Below, the node speaks Maelstrom's protocol: lines of JSON on standard input and output. Write your own logs with
// println; they appear in the story of a run.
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

// Node is a state machine, which Start returns: at the first start, and after each crash. A crash drops it, with its
// timers; only what it has saved survives.
//
// It may also have a method State(cx *Context) any, whose fields properties judge and stories show.
type Node interface {
	// OnRequest gets a request. Any node may reply to it, at any time.
	OnRequest(cx *Context, client Client, request Request)
	// OnMessage gets a message. The nodes are numbered from 0.
	OnMessage(cx *Context, from int, message Message)
	// OnTimer gets a timer that has fired, and is no longer set.
	OnTimer(cx *Context, timer string)
}

// Fields are an object of JSON.
type Fields = map[string]any

// Client waits for the reply to one request. Each request has another one.
type Client string

// Name is the same in all requests of a client: c1.
func (client Client) Name() string {
	name, _, _ := strings.Cut(string(client), "#")
	return name
}

// Context is the world, as a node sees it. Each effect takes place at once, so their order matters.
type Context struct {
	Me      int // this node
	Nodes   int // the number of nodes
	started time.Time
	timers  map[string]int
	journal *os.File
}

// The file with a line for each Save.
const journal = "journal"

// Peers are all other nodes.
func (cx *Context) Peers() (peers []int) {
	for node := range cx.Nodes {
		if node != cx.Me {
			peers = append(peers, node)
		}
	}
	return peers
}

// Majority is the least number of nodes that is more than half.
func (cx *Context) Majority() int { return cx.Nodes/2 + 1 }

// Now is the milliseconds since this process started. They never go back.
func (cx *Context) Now() int { return int(time.Since(cx.started).Milliseconds()) }

// Wall is the milliseconds since 1970 by this node's clock, which may be wrong and may jump.
func (cx *Context) Wall() int { return int(time.Now().UnixMilli()) }

// Random is at least from, and less than to. The same seed draws the same numbers.
func (cx *Context) Random(from, to int) int { return from + rand.Intn(to-from) }

// Send sends a message. It may be lost, late or duplicated, also if the receiver is this node.
func (cx *Context) Send(to int, message Message) { cx.write("n"+strconv.Itoa(to), encode(message)) }

// Reply replies with these fields: Fields{"value": 7}, or Fields{}.
func (cx *Context) Reply(client Client, fields Fields) {
	_, kind, _ := strings.Cut(string(client), " ")
	fields["type"] = kind + "_ok"
	cx.answer(client, fields)
}

// Refuse replies that the request has had no effect, and never will.
func (cx *Context) Refuse(client Client) { cx.answer(client, Fields{"type": "error", "code": 11}) }

// SetTimer sets a timer, in place of an earlier one of this name.
func (cx *Context) SetTimer(name string, milliseconds int) { cx.timers[name] = cx.Now() + milliseconds }

func (cx *Context) CancelTimer(name string) { delete(cx.timers, name) }

// Save writes the exported fields of a value to the disk, in place of the last one, and waits until they are durable. A
// crash meanwhile leaves the old value or the new one.
func (cx *Context) Save(value any) {
	if cx.journal == nil {
		cx.journal = must(os.OpenFile(journal, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644))
	}
	// The line break comes first, and so ends a line that a crash has torn.
	must(cx.journal.WriteString("\n[" + encode(value) + "]"))
	must(0, cx.journal.Sync())
}

// Load reads the value that was saved last, by this process or an earlier one. It reports whether there is one.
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

// explain ends a panic with one line, because sim shows the last line of the log.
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
	// A run is short, and a collection takes as long as many messages.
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
