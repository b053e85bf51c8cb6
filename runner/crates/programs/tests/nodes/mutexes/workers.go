// Two workers use locks in the way that the first argument names. With a second argument, the program exits without them.
package main

import (
	"os"
	"sync"
	"time"
)

var locks [2]sync.Mutex
var busy sync.Mutex
var table sync.RWMutex

func work(mode string, first int) {
	if mode == "ordered" {
		first = 0
	}
	for {
		locks[first].Lock()
		time.Sleep(50 * time.Millisecond)
		switch mode {
		case "idle":
			sync.NewCond(&locks[first]).Wait()
		case "upgrade":
			table.RLock()
			table.Lock()
		case "downgrade":
			table.Lock()
			table.RLock()
		}
		locks[1-first].Lock()
		locks[0].Unlock()
		locks[1].Unlock()
	}
}

// A long queue for a lock is no deadlock, and must not hide one either.
func queue() {
	for {
		busy.Lock()
		time.Sleep(500 * time.Millisecond)
		busy.Unlock()
	}
}

func main() {
	for i := 0; i < 100; i++ {
		go queue()
	}
	var group sync.WaitGroup
	group.Add(1)
	go group.Wait()
	go work(os.Args[1], 0)
	go work(os.Args[1], 1)
	for round := 0; round < 5 || len(os.Args) == 2; round++ {
		time.Sleep(400 * time.Millisecond)
		println("round")
	}
}
