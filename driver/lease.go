// The service Lease.

package main

import (
	"context"
	"errors"
	"io"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

func init() {
	register("etcdserverpb.Lease", map[string]handler{
		"LeaseGrant":      unary(grant),
		"LeaseRevoke":     unary(revoke),
		"LeaseTimeToLive": withLeaseKeys(timeToLive),
		"LeaseLeases":     unary(listLeases),
		"LeaseKeepAlive":  serveRenewals,
	})
}

func grant(c *call, client *clientv3.Client, request *pb.LeaseGrantRequest) (*pb.LeaseGrantResponse, error) {
	if request.ID != 0 {
		return nil, errInexpressible
	}
	lease, err := client.Grant(c.ctx, request.TTL)
	if err != nil {
		return nil, err
	}
	return &pb.LeaseGrantResponse{Header: lease.ResponseHeader, ID: int64(lease.ID), TTL: lease.TTL, Error: lease.Error}, nil
}

func revoke(c *call, client *clientv3.Client, request *pb.LeaseRevokeRequest) (*pb.LeaseRevokeResponse, error) {
	response, err := client.Revoke(c.ctx, clientv3.LeaseID(request.ID))
	return (*pb.LeaseRevokeResponse)(response), err
}

func timeToLive(c *call, client *clientv3.Client, request *pb.LeaseTimeToLiveRequest) (*pb.LeaseTimeToLiveResponse, error) {
	var options []clientv3.LeaseOption
	if request.Keys {
		options = append(options, clientv3.WithAttachedKeys())
	}
	lease, err := client.TimeToLive(c.ctx, clientv3.LeaseID(request.ID), options...)
	if err != nil {
		return nil, err
	}
	return &pb.LeaseTimeToLiveResponse{
		Header: lease.ResponseHeader, ID: int64(lease.ID), TTL: lease.TTL, GrantedTTL: lease.GrantedTTL, Keys: lease.Keys,
	}, nil
}

func listLeases(c *call, client *clientv3.Client, _ *pb.LeaseLeasesRequest) (*pb.LeaseLeasesResponse, error) {
	list, err := client.Leases(c.ctx)
	if err != nil {
		return nil, err
	}
	response := &pb.LeaseLeasesResponse{Header: list.ResponseHeader}
	for _, lease := range list.Leases {
		response.Leases = append(response.Leases, &pb.LeaseStatus{ID: int64(lease.ID)})
	}
	return response, nil
}

// serveRenewals answers with KeepAliveOnce. A response on the channel of KeepAlive can be older than the request.
func serveRenewals(c *call) error {
	client, err := c.clients.of(c.ctx, c.user, "")
	kept := map[int64]bool{}
	for err == nil {
		request := &pb.LeaseKeepAliveRequest{}
		if err = c.stream.RecvMsg(request); errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil && c.settings.keepsAlive && !kept[request.ID] {
			kept[request.ID] = true
			err = keepAlive(c, client, request.ID)
		}
		if err == nil {
			err = renewOnce(c, client, request.ID)
		}
	}
	return statusOf(err).Err()
}

func renewOnce(c *call, client *clientv3.Client, id int64) error {
	lease, err := client.KeepAliveOnce(c.ctx, clientv3.LeaseID(id))
	if lease == nil || (err != nil && !errors.Is(err, rpctypes.ErrLeaseNotFound)) {
		return err
	}
	return c.stream.SendMsg(&pb.LeaseKeepAliveResponse{Header: lease.ResponseHeader, ID: int64(lease.ID), TTL: lease.TTL})
}

func keepAlive(c *call, client *clientv3.Client, id int64) error {
	// An application need not give up what the client has ended, and doing so would clean up for the client.
	ctx, giveUp := context.WithCancel(context.WithoutCancel(c.ctx))
	spare := context.AfterFunc(c.ctx, giveUp)
	closed := reportKeeping(ctx, c, client, id)
	responses, err := client.KeepAlive(ctx, clientv3.LeaseID(id))
	if err != nil {
		closed()
		return err
	}
	go func() {
		defer closed()
		for range responses {
			// The observer has seen it.
		}
		spare()
	}()
	return nil
}

// reportKeeping says that the application wants the lease to be renewed. The result must be called when the client has
// told it that this is over.
func reportKeeping(ctx context.Context, c *call, client *clientv3.Client, lease int64) (closed func()) {
	id := nextID()
	report("keeping", facts{
		"id": id, "client": observerOf(client).id, "lease": leaseText(lease), "requiresLeader": c.requiresLeader,
	})
	ended := expectEnd(ctx, "the channel of KeepAlive")
	return func() {
		ended()
		report("kept", facts{"id": id, "isGivenUp": ctx.Err() != nil})
	}
}
