// A small program for the tests of `etcdsim debug`. It counts for a while, and then panics.
package main

import (
	"fmt"
	"os"
	"time"
)

var total int

//go:noinline
func add(amounts []int, index int) {
	total += amounts[index]
}

func main() {
	defer fmt.Println("done")
	amounts := []int{3, 5, 7}
	for index := 0; ; index++ {
		time.Sleep(100 * time.Millisecond)
		// With an argument, it is busy for a long time of the computer, so that there is time to interrupt it.
		for round := 0; len(os.Args) > 1 && index == 1 && round < 20_000; round++ {
			os.Getuid()
		}
		add(amounts, index)
	}
}
