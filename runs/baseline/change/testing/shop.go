// A small program for the tests of changed lines. They build it with changes.
package main

import (
	"fmt"
	"time"
)

type shop struct {
	// FIELD
	name  string
	stock int
}

// The compiler inlines this function.
func price(count int) int {
	return count * 3
}

//go:noinline
func (s *shop) sell(count int) {
	// SELL
	if count > s.stock {
		fmt.Println("sold out")
		s.name = "closed"
	}
	s.stock -= count
	fmt.Println("paid", price(count))
}

//go:noinline
func (s *shop) isLow() bool { return s.stock < 5 }

//go:noinline
func stockOf(s *shop) (stock int) {
	defer func() { fmt.Println("recovered:", recover() != nil) }()
	// STOCK
	return s.stock
}

func main() {
	s := &shop{name: "open", stock: 100}
	for round := 1; round <= 3; round++ {
		time.Sleep(100 * time.Millisecond)
		s.sell(round)
	}
	fmt.Println(s.isLow(), stockOf(nil))
}
