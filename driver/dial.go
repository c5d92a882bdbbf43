// How the driver's connections to members are made. The settings fit runs that last a few seconds, and in which each
// system call takes much longer than usual.

package main

import (
	"context"
	"net"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
)

// With windows of a fixed size, gRPC sends no ping to measure the link after each message.
const windowSize = 1 << 20

func dialOptions() []grpc.DialOption {
	return []grpc.DialOption{
		// By default, gRPC waits a second or more before it dials again.
		grpc.WithConnectParams(grpc.ConnectParams{
			MinConnectTimeout: time.Second,
			Backoff:           backoff.Config{BaseDelay: 30 * time.Millisecond, Multiplier: 1.6, MaxDelay: 500 * time.Millisecond},
		}),
		grpc.WithInitialWindowSize(windowSize),
		grpc.WithInitialConnWindowSize(windowSize),
		grpc.WithContextDialer(dial),
	}
}

// resolved has the IP address and the port of each address that a connection has reached. Machines keep their addresses.
var resolved sync.Map

func dial(ctx context.Context, address string) (net.Conn, error) {
	if known, ok := resolved.Load(address); ok {
		address = known.(string)
	}
	connection, err := (&net.Dialer{}).DialContext(ctx, "tcp4", address)
	if err == nil {
		resolved.Store(address, connection.RemoteAddr().String())
	}
	return connection, err
}
