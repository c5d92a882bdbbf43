// Makes seeded sequences of system calls, and prints the result of each. Linux and the simulation must print the same.
package main

import (
	"errors"
	"fmt"
	"io"
	"math/rand"
	"os"
	"strconv"
	"syscall"
)

// say prints an error as its errno, because its text has paths and ports.
func say(values ...any) {
	for i, value := range values {
		var errno syscall.Errno
		if err, ok := value.(error); ok && errors.As(err, &errno) {
			values[i] = errno
		} else if ok && errors.Is(err, os.ErrDeadlineExceeded) {
			values[i] = "timeout"
		} else if ok && err != io.EOF {
			values[i] = "error"
		}
	}
	fmt.Println(values...)
}

func pick[T any](random *rand.Rand, choices ...T) T {
	return choices[random.Intn(len(choices))]
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	parts := map[string]func(*rand.Rand, string){
		"files": files, "locks": locks, "sockets": sockets, "epoll": epoll, "timers": timers, "machine": machine,
		"unknown": unknown, "sync": synced, "timeout": userTimeout,
	}
	syscall.Umask(0o022)
	for seed := must(strconv.Atoi(os.Args[2])); seed <= must(strconv.Atoi(os.Args[3])); seed++ {
		say("seed", seed)
		folder := must(os.MkdirTemp("", "calls"))
		parts[os.Args[1]](rand.New(rand.NewSource(int64(seed))), folder)
		os.RemoveAll(folder)
	}
}
