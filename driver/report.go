// The lines from which etcdsim judges the client's own promises. history/driver-events.ts describes them.

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"
)

type facts map[string]any

var lastID atomic.Int64

// nextID numbers clients, calls, streams and everything else that several lines speak of.
func nextID() int64 {
	return lastID.Add(1)
}

func report(event string, about facts) {
	about["event"] = event
	line, err := json.Marshal(about)
	if err != nil {
		panic(err)
	}
	fmt.Printf("etcdsim: %s\n", line)
}

// errorFacts is nil if there was no error.
func errorFacts(err error) facts {
	if known := statusOf(err); known.Code() != codes.OK {
		return facts{"code": known.Code().String(), "message": known.Message(), "kind": kindOfAnswer(known.Message())}
	}
	return nil
}

// leaseText is the id as etcdctl prints it.
func leaseText(id int64) string {
	return fmt.Sprintf("%016x", uint64(id))
}

// Nearly everything ends at once, and is then not worth a line.
const slowEnd = 200 * time.Millisecond

// expectEnd reports what goes on although its context has ended. The result must be called when it is over.
func expectEnd(ctx context.Context, what string) (ended func()) {
	var mutex sync.Mutex
	var id int64
	isOver := false
	stop := context.AfterFunc(ctx, func() {
		time.Sleep(slowEnd)
		mutex.Lock()
		defer mutex.Unlock()
		if !isOver {
			id = nextID()
			report("outlives", facts{"id": id, "what": what})
		}
	})
	return func() {
		stop()
		mutex.Lock()
		defer mutex.Unlock()
		isOver = true
		if id != 0 {
			report("returned", facts{"id": id})
		}
	}
}
