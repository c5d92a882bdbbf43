// From a caller's RPC to the function that makes it with the client, and from the client's errors back to gRPC's.

package main

import (
	"context"
	"errors"
	"strings"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

// errInexpressible says that no method of the client sends this request. Nothing has been sent.
var errInexpressible = errors.New("the client cannot express the request")

type handler func(c *call) error

// handlers has the RPCs by their full names. Each file adds those of its service, and all others are relayed.
var handlers = map[string]handler{}

func register(service string, methods map[string]handler) {
	for name, method := range methods {
		handlers["/"+service+"/"+name] = method
	}
}

type driver struct {
	settings settings
	clients  *clients
	relay    *relay
}

func newDriver(given settings) *driver {
	return &driver{settings: given, clients: newClients(given), relay: newRelay()}
}

// call is one RPC of a caller.
type call struct {
	*driver
	id     int64
	method string
	stream grpc.ServerStream
	// ctx is for the client. It ends when the caller gives up.
	ctx context.Context
	// member is the host that the caller has meant. Only a few methods of the client let an application choose it.
	member         string
	user           credentials
	requiresLeader bool
	attempts       attempts
}

// ownContext is like those that applications define. Nothing says that a Context can be compared, and this one cannot.
type ownContext struct {
	context.Context
	_ []byte
}

type callKey struct{}

// callOf returns nil for what the client does by itself.
func callOf(ctx context.Context) *call {
	c, _ := ctx.Value(callKey{}).(*call)
	return c
}

func (d *driver) serve(_ any, stream grpc.ServerStream) error {
	method, _ := grpc.MethodFromServerStream(stream)
	c := &call{driver: d, id: nextID(), method: method, stream: stream}
	c.member, _, _ = strings.Cut(c.header(":authority"), ".")
	d.clients.meet(c.member)
	c.ctx = context.WithValue(stream.Context(), callKey{}, c)
	c.requiresLeader = c.header(rpctypes.MetadataRequireLeaderKey) == rpctypes.MetadataHasLeader
	if c.requiresLeader {
		c.ctx = clientv3.WithRequireLeader(c.ctx)
	}
	c.ctx = ownContext{Context: c.ctx}
	user, isKnown := d.clients.ownerOf(c.header(rpctypes.TokenFieldNameGRPC))
	if name := c.header(certificateHeader); name != "" {
		user = credentials{name: name, hasCertificate: true}
	}
	// A login must not fail because that of the caller's client does, which may have an earlier password.
	if method != loginMethod {
		c.user = user
	}
	handle := handlers[method]
	if handle == nil || !isKnown {
		return d.relay.forward(c, nil)
	}
	defer expectEnd(c.ctx, method)()
	return handle(c)
}

func (c *call) header(name string) string {
	headers, _ := metadata.FromIncomingContext(c.stream.Context())
	if values := headers.Get(name); len(values) > 0 {
		return values[0]
	}
	return ""
}

// withRequest is for an RPC with one request, whose function sends the responses itself.
func withRequest[Request any](do func(*call, *clientv3.Client, *Request) error) handler {
	return func(c *call) error {
		request := new(Request)
		if err := c.stream.RecvMsg(request); err != nil {
			return err
		}
		client, err := c.clients.of(c.ctx, c.user, "")
		if err == nil {
			err = do(c, client, request)
		}
		if errors.Is(err, errInexpressible) {
			return c.relay.forward(c, request)
		}
		return c.attempts.outcome(c, err)
	}
}

// unaryCall makes a unary call with the client.
type unaryCall[Request, Response any] func(*call, *clientv3.Client, *Request) (*Response, error)

func unary[Request, Response any](do unaryCall[Request, Response]) handler {
	return withRequest(func(c *call, client *clientv3.Client, request *Request) error {
		response, err := do(c, client, request)
		if err != nil {
			return err
		}
		return c.stream.SendMsg(response)
	})
}

// statusOf undoes rpctypes.Error and ContextError, so that the caller sees the code and the words of the member.
func statusOf(err error) *status.Status {
	var ofEtcd rpctypes.EtcdError
	switch {
	case errors.As(err, &ofEtcd):
		return status.New(ofEtcd.Code(), ofEtcd.Error())
	case errors.Is(err, context.Canceled):
		return status.New(codes.Canceled, err.Error())
	case errors.Is(err, context.DeadlineExceeded):
		return status.New(codes.DeadlineExceeded, err.Error())
	default:
		return status.Convert(err)
	}
}
