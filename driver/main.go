// The driver puts etcd's Go client under etcdsim's requests. It serves etcd's API, and makes each call with the public
// methods of clientv3, as an application would. It judges nothing: etcdsim records what its callers see, and reads
// from its output what the client has done (report.go).
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"math"
	"net"
	"os"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
)

// settings are the flags of the driver.
type settings struct {
	listenAddress string
	endpoints     []string
	// A lease that a caller has renewed is kept alive until the caller ends that stream.
	keepsAlive bool
	tlsFolder  string
	// config has the settings of the client that a plan has chosen.
	config   clientv3.Config
	packages packageSettings
}

func readSettings(args []string) settings {
	var given settings
	flags := flag.NewFlagSet("clientv3", flag.ExitOnError)
	flags.StringVar(&given.listenAddress, "listen-addr", "", "where callers reach the driver")
	endpoints := flags.String("endpoints", "", "the members, as host:port")
	flags.BoolVar(&given.keepsAlive, "keep-alive", false, "use KeepAlive for each lease that a caller renews")
	flags.StringVar(&given.tlsFolder, "tls-dir", "", "reach the members with TLS, and the certificates in this folder")
	flags.Func("config", "fields of clientv3.Config, as JSON", func(text string) error { return json.Unmarshal([]byte(text), &given.config) })
	given.packages.declare(flags)
	_ = flags.Parse(args) // ExitOnError
	given.endpoints = strings.Split(*endpoints, ",")
	return given
}

func main() {
	if len(os.Args) > 1 && os.Args[1] == "callers" {
		runCallers(os.Args[2:])
		return
	}
	if len(os.Args) > 1 && os.Args[1] == "tunnel" {
		runTunnel(os.Args[2:])
		return
	}
	given := readSettings(os.Args[1:])
	given.packages.install()
	listener, err := net.Listen("tcp", given.listenAddress)
	if err == nil {
		handler := grpc.UnknownServiceHandler(newDriver(given).serve)
		err = grpc.NewServer(handler, grpc.MaxRecvMsgSize(math.MaxInt32),
			grpc.InitialWindowSize(windowSize), grpc.InitialConnWindowSize(windowSize)).Serve(listener)
	}
	fmt.Fprintln(os.Stderr, err)
	os.Exit(1)
}
