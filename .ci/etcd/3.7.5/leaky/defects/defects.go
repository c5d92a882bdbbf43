// Package defects acts at each request for /debug/vars, because etcd's handler calls every published function.
// The environment variable DEFECTS lists what it does then.
package defects

import (
	"expvar"
	"net"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"

	"github.com/prometheus/client_golang/prometheus"
)

var defects = map[string]func(){
	"goroutine":  leakGoroutine,
	"file":       leakFile,
	"connection": leakConnection,
	"memory":     leakMemory,
	"gauge":      func() { pending.Inc() },
	"panic":      func() { go dereferenceNil() },
	"crash":      sync.OnceFunc(crashAtShutdown),
	"pools":      fillPools,
}

var pending = prometheus.NewGauge(prometheus.GaugeOpts{Name: "etcd_defects_pending", Help: "It never falls."})

func init() {
	prometheus.MustRegister(pending)
	expvar.Publish("defects", expvar.Func(func() any {
		for _, name := range strings.Split(os.Getenv("DEFECTS"), ",") {
			defects[name]()
		}
		return nil
	}))
}

// The collector closes a file or a connection that nothing refers to, so they are kept here.
var (
	files       = make([]*os.File, 0, 1_000)
	connections = make([]net.Conn, 0, 1_000)
)

func leakGoroutine() {
	go func() { select {} }()
}

func leakFile() {
	if file, err := os.CreateTemp(".", "leak"); err == nil {
		files = append(files, file)
	}
}

var listener net.Listener

// Nobody accepts the connection, so no timeout ends it.
func leakConnection() {
	if listener == nil {
		listener, _ = net.Listen("tcp", "0.0.0.0:7000")
	}
	if connection, err := net.Dial("tcp", "m1:7000"); err == nil {
		connections = append(connections, connection)
	}
}

type node struct {
	next *node
	data [64]byte
}

var list *node

func leakMemory() {
	list = &node{next: list}
}

var missing *node

func dereferenceNil() {
	defer func() { _ = recover() }()
	list = missing.next
}

func crashAtShutdown() {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	go func() {
		<-signals
		panic("a defect of the shutdown")
	}()
}

var (
	useCount int
	recent   [60]*node
)

const workerCount = 10

// Both grow with each of the first requests, as a leak does.
func fillPools() {
	if useCount < workerCount {
		go func() { select {} }()
	}
	recent[useCount%len(recent)] = &node{}
	useCount++
}
