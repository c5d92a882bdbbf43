// Prints whether it runs in FIPS mode, and random bytes, for which that mode needs jitter in the clock.
package main

import (
	"crypto/fips140"
	"crypto/rand"
	"fmt"
)

func main() { fmt.Println(fips140.Enabled(), rand.Text()) }
