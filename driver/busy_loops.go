// A loop that repeats a call with an ended context never blocks, so virtual time would all but stop for the rest of a run.

package main

import (
	"context"
	"path"
	"sync"
	"time"
)

// No retry of the client makes so many attempts after the end of a context.
const attemptsAfterEndMax = 200

// attemptsAfterEnd counts by the channels of the contexts.
var attemptsAfterEnd = struct {
	sync.Mutex
	counts map[<-chan struct{}]int
}{counts: map[<-chan struct{}]int{}}

// slowBusyLoop reports such a loop once, and makes each of its later rounds wait.
func slowBusyLoop(ctx context.Context, method string) {
	if ctx.Err() == nil {
		return
	}
	attemptsAfterEnd.Lock()
	attemptsAfterEnd.counts[ctx.Done()]++
	count := attemptsAfterEnd.counts[ctx.Done()]
	attemptsAfterEnd.Unlock()
	if count == attemptsAfterEndMax {
		report("outlives", facts{"id": nextID(), "what": path.Base(method) + " in a busy loop"})
	}
	if count >= attemptsAfterEndMax {
		time.Sleep(time.Second)
	}
}
