// A small program for the tests of schedules. It prints what Go's runtime has chosen. They build it twice, with a change.
package main

import (
	"fmt"
	"hash/fnv"
	"log"
	"math/rand"
	"time"
)

type node struct{ id int }

var kept [][]byte

func harmless(round int) {
	// MORE
}

// Beyond 896 entries, Go splits the table of a map.
func orderOfPointers(count int) uint32 {
	set := map[*node]bool{}
	for id := 0; id < count; id++ {
		harmless(1)
		set[&node{id}] = true
	}
	sum, seen := fnv.New32(), 0
	for one := range set {
		if set[one] {
			seen++
		}
		fmt.Fprint(sum, one.id, " ")
	}
	if seen != count {
		log.Fatalf("the map has %d of %d keys", seen, count)
	}
	return sum.Sum32()
}

func selected() (text string) {
	a, b := make(chan int), make(chan int)
	close(a)
	close(b)
	for i := 0; i < 16; i++ {
		select {
		case <-a:
			text += "a"
		case <-b:
			text += "b"
		}
	}
	return text
}

func main() {
	start := time.Now()
	for round := 0; round < 10; round++ {
		harmless(0)
		before := time.Now()
		if time.Since(before) <= 0 || !time.Now().After(before) {
			log.Fatal("no time has passed")
		}
		fmt.Println("chose", before.UnixNano()-start.UnixNano(), selected(), rand.Intn(1000), orderOfPointers(1+100*round))
		time.Sleep(7 * time.Millisecond)
	}
}
