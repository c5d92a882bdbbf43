// Saves its state in two files, and cannot start again if it was killed between them.
package main

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"time"
)

// Both are set by the linker: a sleep before the writes only moves the bug, and "yes" fixes it.
var sleep, repairs = "0s", "no"

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

func main() {
	if exists("/tmp/first") && !exists("/tmp/second") && repairs != "yes" {
		fmt.Println("the state is torn")
		os.Exit(1)
	}
	// Its own timing must not depend on how long etcd takes.
	go http.Post("http://m1:2379/v3/kv/put", "application/json", strings.NewReader(`{"key": "YQ=="}`))
	added, _ := time.ParseDuration(sleep)
	time.Sleep(100*time.Millisecond + added)
	os.WriteFile("/tmp/first", nil, 0o600)
	time.Sleep(8 * time.Millisecond)
	os.WriteFile("/tmp/second", nil, 0o600)
	time.Sleep(50 * time.Millisecond)
}
