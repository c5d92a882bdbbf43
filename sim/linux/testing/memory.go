// A small program for the tests of a new Go: its maps, its collections and its allocations.
package main

import (
	"runtime"
	"strconv"
)

type pair struct {
	first  *int
	second int
	// FIELD
}

var (
	kept    [100]*pair
	garbage []byte
)

//go:noinline
func allocate() {
	for i := range 300 {
		kept[i%len(kept)] = &pair{second: i}
	}
}

// A map that grows hashes its keys again, in other code than the one that looks them up.
func found[K comparable](keyOf func(int) K) (count int) {
	all := map[K]int{}
	for i := range 2000 {
		all[keyOf(i)] = i + 1
	}
	for i := range 4000 {
		if all[keyOf(i)] == i+1 {
			count++
		}
	}
	return count
}

func main() {
	println("found",
		found(func(i int) int32 { return int32(-i) }),
		found(func(i int) int64 { return int64(i) << 30 }),
		found(func(i int) any { return i }),
		found(strconv.Itoa))
	for range 20 {
		garbage = make([]byte, 1<<20)
	}
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	println("collections", stats.NumGC)
	allocate()
	runtime.GC()
	// Without their users, the linker drops the code of select and turns the profile of the heap off.
	if garbage == nil {
		runtime.MemProfile(nil, false)
		select {
		case <-make(chan int):
		case <-make(chan int):
		}
	}
}
