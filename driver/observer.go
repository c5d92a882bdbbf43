// Sees what one client sends and receives, below its retries and above TLS. It changes nothing.

package main

import (
	"context"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
)

type observer struct {
	id int64
	// No caller sees the writes of this client as they are.
	reportsWrites bool

	mutex sync.Mutex
	// deletions counts the requests that would delete a key.
	deletions map[string]int
}

type observerKey struct{}

func newObserver() *observer {
	return &observer{id: nextID(), deletions: map[string]int{}}
}

func observerOf(client *clientv3.Client) *observer {
	return client.Ctx().Value(observerKey{}).(*observer)
}

// dialOptions has chained interceptors, which gRPC calls inside the client's own.
func (o *observer) dialOptions() []grpc.DialOption {
	return []grpc.DialOption{grpc.WithChainUnaryInterceptor(o.unary), grpc.WithChainStreamInterceptor(o.stream)}
}

func (o *observer) unary(
	ctx context.Context, method string, request, response any,
	connection *grpc.ClientConn, invoke grpc.UnaryInvoker, options ...grpc.CallOption,
) (err error) {
	o.noteDeletions(request)
	slowBusyLoop(ctx, method)
	defer noteHeader(ctx, response)
	defer noteLeaseKeys(ctx, request, response)
	if o.reportsWrites {
		ended := reportWrite(method, request)
		defer func() { ended(response, err) }()
	}
	c := callOf(ctx)
	if c == nil {
		return invoke(ctx, method, request, response, connection, options...)
	}
	c.attempts.beginning(c, method)
	err = invoke(ctx, method, request, response, connection, options...)
	c.attempts.ended(c, method, err)
	return err
}

func (o *observer) noteDeletions(request any) {
	switch request := request.(type) {
	case *pb.DeleteRangeRequest:
		o.mutex.Lock()
		defer o.mutex.Unlock()
		o.deletions[string(request.GetKey())]++
	case *pb.TxnRequest:
		for _, operation := range request.Success {
			if deletion := operation.GetRequestDeleteRange(); deletion != nil {
				o.noteDeletions(deletion)
			}
		}
	}
}

func (o *observer) deletionsOf(key string) int {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	return o.deletions[key]
}

func (o *observer) stream(
	ctx context.Context, description *grpc.StreamDesc, connection *grpc.ClientConn, method string,
	open grpc.Streamer, options ...grpc.CallOption,
) (grpc.ClientStream, error) {
	id := nextID()
	about := facts{"stream": id, "client": o.id, "method": method}
	if c := callOf(ctx); c != nil {
		about["call"] = c.id
	}
	report("opened", about)
	stream, err := open(ctx, description, connection, method, options...)
	if err != nil {
		report("ended", facts{"stream": id, "error": errorFacts(err)})
		return nil, err
	}
	seen := &observedStream{ClientStream: stream, id: id, watches: map[int64]bool{}}
	context.AfterFunc(ctx, func() { seen.end(ctx.Err()) })
	return seen, nil
}

type observedStream struct {
	grpc.ClientStream
	id    int64
	ended sync.Once
	// watches has those that the member has. Only the goroutine that receives uses it.
	watches map[int64]bool
}

func (s *observedStream) end(err error) {
	s.ended.Do(func() { report("ended", facts{"stream": s.id, "error": errorFacts(err)}) })
}

func (s *observedStream) SendMsg(message any) error {
	if renewal, ok := message.(*pb.LeaseKeepAliveRequest); ok {
		report("renewing", facts{"stream": s.id, "lease": leaseText(renewal.ID)})
	}
	return s.ClientStream.SendMsg(message)
}

func (s *observedStream) RecvMsg(message any) error {
	if err := s.ClientStream.RecvMsg(message); err != nil {
		s.end(err)
		return err
	}
	switch response := message.(type) {
	case *pb.LeaseKeepAliveResponse:
		report("renewed", facts{"stream": s.id, "lease": leaseText(response.ID), "ttl": response.TTL})
	case *pb.WatchResponse:
		s.noteWatch(response)
	}
	return nil
}

func (s *observedStream) noteWatch(response *pb.WatchResponse) {
	switch {
	case response.Created == response.Canceled:
		return
	case response.Created:
		s.watches[response.WatchId] = true
	default:
		delete(s.watches, response.WatchId)
	}
	report("served-watches", facts{"stream": s.id, "count": len(s.watches)})
}
