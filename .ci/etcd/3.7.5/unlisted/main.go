// A server that no table of etcdsim describes: it lacks one flag of its minor, and .ci/install-etcd gives it a version
// that was never released. So tests can show that etcdsim asks a binary instead of assuming the nearest release.
package main

import (
	"fmt"
	"os"
	"strings"

	"go.etcd.io/etcd/server/v3/etcdmain"
)

const removed = "-v2-deprecation"

func main() {
	for _, argument := range os.Args[1:] {
		if argument == "--" {
			break
		}
		if name, _, _ := strings.Cut(argument, "="); name == removed || name == "-"+removed {
			// The message and the exit code of Go's package flag.
			fmt.Fprintln(os.Stderr, "flag provided but not defined:", removed)
			os.Exit(2)
		}
	}
	etcdmain.Main(os.Args)
}
