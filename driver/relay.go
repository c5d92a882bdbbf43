// What the client cannot express goes unchanged to the member that the caller has meant, on a connection without it.

package main

import (
	"errors"
	"io"
	"math"
	"net"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	grpccredentials "google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"
)

func plainAddressOf(member string) string {
	return net.JoinHostPort(member, "2379")
}

type relay struct {
	mutex       sync.Mutex
	connections map[clientKey]*grpc.ClientConn
}

func newRelay() *relay {
	return &relay{connections: map[clientKey]*grpc.ClientConn{}}
}

// connectionFor returns a plain connection, unless the caller logs in by a certificate.
func (r *relay) connectionFor(c *call) (*grpc.ClientConn, error) {
	key := clientKey{member: c.member}
	if c.user.hasCertificate {
		key.user = c.user
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if known := r.connections[key]; known != nil {
		return known, nil
	}
	address, security := plainAddressOf(c.member), insecure.NewCredentials()
	if c.user.hasCertificate {
		config, err := c.settings.tlsConfigOf(c.user)
		if err != nil {
			return nil, err
		}
		address, security = tlsAddressOf(c.member), grpccredentials.NewTLS(config)
	}
	// The gRPC of early releases of etcd 3.5 has no NewClient.
	connection, err := grpc.Dial(address, append(dialOptions(),
		grpc.WithTransportCredentials(security),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: pingInterval, Timeout: pingTimeout}),
		grpc.WithDefaultCallOptions(grpc.WaitForReady(true), grpc.MaxCallRecvMsgSize(math.MaxInt32)))...)
	if err == nil {
		r.connections[key] = connection
	}
	return connection, err
}

// forward relays the whole RPC. If request is not nil, it has been read already, and is the only one.
func (r *relay) forward(c *call, request any) error {
	connection, err := r.connectionFor(c)
	if err != nil {
		return err
	}
	ctx := c.stream.Context()
	for _, name := range []string{rpctypes.TokenFieldNameGRPC, rpctypes.MetadataRequireLeaderKey} {
		if value := c.header(name); value != "" {
			ctx = metadata.AppendToOutgoingContext(ctx, name, value)
		}
	}
	member, err := connection.NewStream(ctx, &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, c.method)
	if err != nil {
		return err
	}
	go func() {
		// Why a message could not be sent shows when the responses are read.
		if request == nil {
			_ = copyMessages(member, c.stream)
		} else {
			_ = member.SendMsg(request)
		}
		_ = member.CloseSend()
	}()
	return copyMessages(c.stream, member)
}

type messages interface {
	SendMsg(message any) error
	RecvMsg(message any) error
}

// copyMessages needs no types, because a message without fields, such as StatusRequest, keeps all that it does not know.
func copyMessages(to, from messages) error {
	for {
		message := &pb.StatusRequest{}
		err := from.RecvMsg(message)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = to.SendMsg(message)
		}
		if err != nil {
			return err
		}
	}
}
