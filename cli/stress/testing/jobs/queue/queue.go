// Package queue is a small package for the tests of `etcdsim stress`.
package queue

// Double answers in a goroutine.
func Double(value int) <-chan int {
	result := make(chan int, 1)
	// MORE
	go func() {
		result <- 2 * value
	}()
	return result
}
