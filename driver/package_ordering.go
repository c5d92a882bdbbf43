// The package ordering, with the closure that tries other endpoints.

package main

import (
	"context"
	"errors"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/ordering"
)

func init() {
	packages["ordering"] = func() {
		register("etcdserverpb.KV", map[string]handler{"Range": unary(inOrder(get)), "Txn": unary(inOrder(commit))})
	}
}

var orderedKVs perClient[clientv3.KV]

func inOrder[Request, Response any](do unaryCall[Request, Response]) unaryCall[Request, Response] {
	return func(c *call, client *clientv3.Client, request *Request) (*Response, error) {
		kv := orderedKVs.of(client, func() clientv3.KV {
			return ordering.NewKV(freshAttempts{client.KV}, ordering.NewOrderViolationSwitchEndpointClosure(client))
		})
		report("ordering", facts{"call": c.id, "client": observerOf(client).id})
		response, err := do(c, &clientv3.Client{KV: kv}, request)
		about := facts{"call": c.id, "method": c.method}
		if err == nil {
			about["revision"] = any(response).(interface{ GetHeader() *pb.ResponseHeader }).GetHeader().GetRevision()
		} else if errors.Is(err, ordering.ErrNoGreaterRev) {
			about["gaveUp"] = facts{"attemptCount": c.attempts.roundCount, "endpointCount": len(client.Endpoints())}
		}
		report("ordered", about)
		return response, err
	}
}

// freshAttempts keeps apart the requests that the package repeats from those that the client repeats.
type freshAttempts struct{ clientv3.KV }

func (kv freshAttempts) Do(ctx context.Context, operation clientv3.Op) (clientv3.OpResponse, error) {
	callOf(ctx).attempts.beginRound()
	return kv.KV.Do(ctx, operation)
}
