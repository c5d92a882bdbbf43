// A server with one defect for each rule about leaks, with a panic and with a crash, so that tests can see those rules
// fail. It is etcd's unchanged code and the package defects. scenarios/plan/leaks.long.test.ts builds it.
package main

import (
	"os"

	_ "etcdsim.invalid/etcd-3.7.5/leaky/defects"
	"go.etcd.io/etcd/server/v3/etcdmain"
)

func main() {
	etcdmain.Main(os.Args)
}
