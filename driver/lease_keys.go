// The keys of a lease, as the member has sent them and as the application gets them. The history cannot show them to be
// wrong, because TimeToLive is not linearizable.

package main

import (
	"context"
	"sync/atomic"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

type leaseKeys struct {
	Asked bool     `json:"asked"`
	Keys  [][]byte `json:"keys,omitempty"`
}

type leaseKeysKey struct{}

func noteLeaseKeys(ctx context.Context, request, response any) {
	last, isWanted := ctx.Value(leaseKeysKey{}).(*atomic.Pointer[leaseKeys])
	if lease, isLease := response.(*pb.LeaseTimeToLiveResponse); isWanted && isLease {
		last.Store(&leaseKeys{request.(*pb.LeaseTimeToLiveRequest).Keys, append([][]byte{}, lease.Keys...)})
	}
}

func withLeaseKeys(do unaryCall[pb.LeaseTimeToLiveRequest, pb.LeaseTimeToLiveResponse]) handler {
	return unary(func(c *call, client *clientv3.Client, request *pb.LeaseTimeToLiveRequest) (*pb.LeaseTimeToLiveResponse, error) {
		ofMember := &atomic.Pointer[leaseKeys]{}
		c.ctx = context.WithValue(c.ctx, leaseKeysKey{}, ofMember)
		response, err := do(c, client, request)
		if err == nil && ofMember.Load() != nil {
			report("lease-keys", facts{
				"lease": leaseText(request.ID), "member": ofMember.Load(), "application": leaseKeys{request.Keys, response.Keys},
			})
		}
		return response, err
	})
}
