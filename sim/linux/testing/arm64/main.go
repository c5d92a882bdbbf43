// Prints all that differs between arm64 computers and that a program can ask for. Under the supervisor, nothing may.
package main

import (
	"fmt"
	"os"
	_ "unsafe"
)

func counter() uint64
func frequency() uint64
func model() uint64
func features() uint64
func signed(address uint64) uint64

//go:linkname auxiliary runtime.getAuxv
func auxiliary() []uintptr

// A signature has as few as 3 bits, and its key is random for each process. So one address alone can stay unchanged by chance.
func signsAddresses() bool {
	for page := uint64(1); page <= 32; page++ {
		if address := page << 12; signed(address) != address {
			return true
		}
	}
	return false
}

func main() {
	// A delay, as Go's runtime makes it since 1.26.
	for start := counter(); counter()-start < frequency()/100_000; {
	}
	fmt.Println("counter", counter(), frequency())
	fmt.Println("processor", model(), features())
	fmt.Println("signed", signsAddresses())
	fmt.Println("page", os.Getpagesize())
	const hardwareCapabilities = 16
	for vector := auxiliary(); len(vector) > 1; vector = vector[2:] {
		if vector[0] == hardwareCapabilities {
			fmt.Println("capabilities", vector[1])
		}
	}
}
