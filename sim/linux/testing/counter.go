// A small program for the tests of breakpoints. They build it twice, with a change.
package main

import (
	"errors"
	"fmt"
	"runtime"
	"time"
)

var (
	errFull  = errors.New("full")
	errEmpty = errors.New("empty")
)

// The compiler inlines this function.
func fits(count, limit int) bool { return count < limit }

//go:noinline
func admit(names []string, limit int) error {
	if !fits(len(names), limit) {
		return errFull
	}
	fmt.Println("admitted", names)
	return nil
}

//go:noinline
func release(count int) error {
	if count == 0 {
		return errEmpty
	}
	return nil
}

//go:noinline
func describe(err error) string {
	if err == errFull || err == errEmpty {
		return "known"
	}
	return fmt.Sprint(err)
}

//go:noinline
func isEmpty(err error) bool { return err == errEmpty }

// MORE

func main() {
	go func() {
		time.Sleep(30 * time.Millisecond)
		runtime.GC()
		fmt.Println("collected")
	}()
	err := admit([]string{fmt.Sprint("a", 1), fmt.Sprint("b", 2)}, 3)
	time.Sleep(50 * time.Millisecond)
	if err != nil {
		fmt.Println(describe(err), isEmpty(release(0)))
	}
}
