// A node for the unique-ids workload. Each ID consists of the node's name and a counter.
//
// The counter survives a crash, because it is synced to disk before the reply is sent. The argument `memory` switches
// on a bug: the counter is kept only in memory, so after a crash the node generates duplicate IDs.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"log"
	"os"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

const file = "count"

func main() {
	inMemory := len(os.Args) > 1 && os.Args[1] == "memory"
	count := 0
	if text, err := os.ReadFile(file); err == nil {
		fmt.Sscan(string(text), &count)
	}
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		var request message
		if err := json.Unmarshal(lines.Bytes(), &request); err != nil {
			log.Fatal(err)
		}
		reply := map[string]any{"in_reply_to": request.Body["msg_id"]}
		switch request.Body["type"] {
		case "init":
			reply["type"] = "init_ok"
		case "generate":
			count++
			if !inMemory {
				save(count)
			}
			reply["type"] = "generate_ok"
			reply["id"] = fmt.Sprintf("%s-%d", request.Dest, count)
		}
		// Report the state only when running under sim, because Maelstrom has no node named `sim`.
		if os.Getenv("SIM") != "" {
			send(request.Dest, "sim", map[string]any{"type": "state", "state": map[string]any{"count": count}})
		}
		send(request.Dest, request.Src, reply)
	}
}

func send(from, to string, body map[string]any) {
	text, err := json.Marshal(message{from, to, body})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(string(text))
}

// save replaces the file atomically, so a crash leaves either the old count or the new one.
func save(count int) {
	next, err := os.Create(file + ".new")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Fprint(next, count)
	if err := next.Sync(); err != nil {
		log.Fatal(err)
	}
	next.Close()
	if err := os.Rename(file+".new", file); err != nil {
		log.Fatal(err)
	}
	folder, err := os.Open(".")
	if err != nil {
		log.Fatal(err)
	}
	if err := folder.Sync(); err != nil {
		log.Fatal(err)
	}
	folder.Close()
}
