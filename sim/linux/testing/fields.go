// A small program for the tests of comparisons. They build it with another field.
package main

import "fmt"

type shop struct {
	// FIELD
	name  string
	stock int
}

//go:noinline
func sell(s *shop, count int) {
	if count <= s.stock {
		s.stock -= count
	}
}

//go:noinline
func nameOf(s *shop) *string { return &s.name }

//go:noinline
func isLow(s *shop) bool { return s.stock < 5 }

var open = new(shop)

func main() {
	sell(open, 1)
	fmt.Println(*nameOf(open), isLow(open))
}
