// The server of the release that go.mod names. `go install` cannot build etcd's own main, whose module has replace directives.
package main

import (
	"os"

	"go.etcd.io/etcd/server/v3/etcdmain"
)

func main() { etcdmain.Main(os.Args) }
