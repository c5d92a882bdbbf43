// sim/linux/testing/echo.go: sends messages of many sizes to itself, reads them with buffers of many sizes, and stores them.
package main

import (
	"fmt"
	"hash/crc32"
	"io"
	"net"
	"os"
	"os/signal"
	"syscall"
	"time"
)

var sizes = []int{1, 7, 100, 4095, 4096, 4097, 70000}
var signals = make(chan os.Signal, 1)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func send() {
	connection := must(net.Dial("tcp", "127.0.0.1:7000"))
	for round := 0; round < 60; round++ {
		message := make([]byte, sizes[round%len(sizes)])
		for index := range message {
			message[index] = byte(index + round)
		}
		must(connection.Write(message))
		// The first thread gets it, in whichever call it is.
		must(0, syscall.Tgkill(os.Getpid(), os.Getpid(), syscall.SIGUSR1))
		<-signals
		time.Sleep(time.Duration(round%3) * time.Millisecond)
	}
	connection.(*net.TCPConn).CloseWrite()
}

func store(connection net.Conn, bufferSize int) {
	file := must(os.Create(fmt.Sprint("stored-", bufferSize)))
	buffer, sum, positions := make([]byte, bufferSize), crc32.NewIEEE(), int64(0)
	for {
		count, err := connection.Read(buffer)
		if err == io.EOF {
			break
		}
		sum.Write(buffer[:must(count, err)])
		must(file.Write(buffer[:count]))
		must(0, file.Sync())
		positions += must(file.Seek(0, io.SeekCurrent)) + must(file.Seek(-1, io.SeekCurrent))
		must(file.Seek(0, io.SeekEnd))
	}
	// More calls in a row than the log holds.
	for round := 0; round < 3000; round++ {
		positions += must(file.Seek(0, io.SeekCurrent))
	}
	fmt.Println("stored", sum.Sum32(), positions, time.Now().UnixNano())
	connection.Close()
	file.Close()
}

func main() {
	signal.Notify(signals, syscall.SIGUSR1)
	listener := must(net.Listen("tcp", ":7000"))
	for _, bufferSize := range []int{2000, 4096, 32768} {
		go send()
		store(must(listener.Accept()), bufferSize)
	}
}
