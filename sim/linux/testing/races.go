// A small program for the tests of stalls and breakpoints at atomic operations, and with little room on the stack.
package main

import (
	"fmt"
	"runtime"
	"sync/atomic"
	"time"
)

var total atomic.Int64

//go:noinline
func count(names []string) {
	for range names {
		total.Add(1)
	}
	fmt.Println("counted", names, total.Load())
}

// Some of its calls come close to the end of the stack.
//
//go:noinline
func descend(depth int, name *string) int {
	if depth == 0 {
		return len(*name)
	}
	return descend(depth-1, name) + 1
}

// Only the supervisor can interrupt this loop.
func await(done chan bool) {
	for never := make(chan bool); ; {
		select {
		case <-done:
			return
		case <-never:
		default:
		}
	}
}

func main() {
	done := make(chan bool)
	go func() {
		time.Sleep(30 * time.Millisecond)
		runtime.GC()
		fmt.Println("collected")
		close(done)
	}()
	name := fmt.Sprint("n", 1)
	depth := make(chan int)
	go func() { depth <- descend(100, &name) }()
	fmt.Println("descended", <-depth)
	count([]string{fmt.Sprint("a", 1), fmt.Sprint("b", 2), name})
	await(done)
	// Without a caller of this, the linker turns the profile of the heap off.
	if name == "" {
		runtime.MemProfile(nil, false)
	}
}
