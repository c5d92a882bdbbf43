// A program whose fatal error has the stacks of many goroutines.
package main

func main() {
	for range 20_000 {
		go func() { select {} }()
	}
	select {}
}
