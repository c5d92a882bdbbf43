// A program for Go's race detector. Each argument names a part: those in racy have one data race, and those in clean none.
package main

import (
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

var racy = map[string]func(){"counter": counter, "table": table, "distant": distant, "masked": masked, "timers": timers}
var clean = map[string]func(){"mutex": mutex, "channel": channel, "flag": flag, "pool": pool, "later": later, "mapped": mapped}

func together(parts ...func()) {
	var group sync.WaitGroup
	group.Add(len(parts))
	for _, part := range parts {
		go func(part func()) {
			part()
			group.Done()
		}(part)
	}
	group.Wait()
}

type account struct {
	lock    sync.Mutex
	balance int
}

func (a *account) deposit() { a.balance++ }

func (a *account) withdraw() {
	a.lock.Lock()
	a.balance--
	a.lock.Unlock()
}

func counter() {
	a := new(account)
	together(a.deposit, a.withdraw)
}

func insert[K comparable](m map[K]int, key K) { m[key] = 1 }

// The read has two results, because Go 1.27 leaves the reading function out of its report for a read with one.
func table() {
	m := map[string]int{}
	together(func() { insert(m, "a") }, func() { _, _ = m["b"] })
}

var cells [64]int

// The writer is busy for so long after its access that the detector's usual history has lost it.
func distant() {
	shared := new(int)
	together(func() {
		*shared = 1
		for i := 0; i < 40_000; i++ {
			touch(i)
		}
	}, func() {
		time.Sleep(time.Microsecond)
		*shared = 2
	})
}

//go:noinline
func touch(i int) { cells[i%len(cells)] = i }

var statistics atomic.Int64

// The statistics order both writes by chance, unless the first goroutine is late after its write.
func masked() {
	shared := new(int)
	together(func() { first(shared) }, func() {
		time.Sleep(time.Millisecond)
		statistics.Add(1)
		*shared = 2
	})
}

//go:noinline
func first(shared *int) {
	*shared = 1
	statistics.Add(1)
}

// With one P, the timers order both writes, unless the supervisor separates them.
func timers() {
	// The first timer initialises a setting under a lock.
	time.NewTimer(time.Hour).Stop()
	shared := new(int)
	together(func() {
		*shared = 1
		<-time.After(time.Millisecond)
	}, func() {
		<-time.After(20 * time.Millisecond)
		*shared = 2
	})
}

func mutex() {
	a := new(account)
	together(a.withdraw, a.withdraw, a.withdraw)
}

func channel() {
	shared, ready, never := new(int), make(chan bool), make(chan bool)
	together(func() {
		*shared = 1
		ready <- true
	}, func() {
		select {
		case <-ready:
			*shared = 2
		case <-never:
		}
	})
}

func flag() {
	shared, ready := new(int), new(atomic.Bool)
	together(func() {
		*shared = 1
		ready.Store(true)
	}, func() {
		for !ready.Load() {
			time.Sleep(time.Millisecond)
		}
		*shared = 2
	})
}

// Each function runs after what its timer's owner did before, whichever context fires it.
func later() {
	shared, done := new(int), make(chan bool)
	ticker := time.NewTicker(time.Millisecond)
	for i := 0; i < 20; i++ {
		<-ticker.C
		*shared++
		time.AfterFunc(time.Millisecond, func() {
			*shared++
			done <- true
		})
		<-done
	}
	ticker.Stop()
}

func pool() {
	buffers := sync.Pool{New: func() any { return new(int) }}
	use := func() {
		for i := 0; i < 20; i++ {
			buffer := buffers.Get().(*int)
			*buffer = i
			buffers.Put(buffer)
			runtime.Gosched()
		}
	}
	together(use, use, use)
}

func mapped() {
	file, _ := os.CreateTemp("", "")
	defer os.Remove(file.Name())
	file.WriteString("file")
	bytes, _ := syscall.Mmap(int(file.Fd()), 0, 10<<30, syscall.PROT_READ, syscall.MAP_SHARED)
	read := func() { println(string(bytes[:4]), &bytes[0]) }
	together(read, read)
	syscall.Munmap(bytes)
}

func main() {
	for _, name := range os.Args[1:] {
		if part, isRacy := racy[name]; isRacy {
			part()
		} else {
			clean[name]()
		}
	}
}
