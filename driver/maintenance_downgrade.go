//go:build downgrade

// The methods of the service Maintenance that came with downgrades, in etcd 3.6.

package main

import (
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

func init() {
	register("etcdserverpb.Maintenance", map[string]handler{"Downgrade": unary(downgrade), "Snapshot": withRequest(eitherSnapshot)})
}

func downgrade(c *call, client *clientv3.Client, request *pb.DowngradeRequest) (*pb.DowngradeResponse, error) {
	if _, isNamed := pb.DowngradeRequest_DowngradeAction_name[int32(request.Action)]; !isNamed {
		return nil, errInexpressible
	}
	response, err := client.Downgrade(c.ctx, clientv3.DowngradeAction(request.Action), request.Version)
	return (*pb.DowngradeResponse)(response), err
}

func eitherSnapshot(c *call, client *clientv3.Client, request *pb.SnapshotRequest) error {
	if c.id%2 == 0 {
		return snapshot(c, client, request)
	}
	response, err := client.SnapshotWithVersion(c.ctx)
	if err != nil {
		return err
	}
	return sendSnapshot(c, response.Snapshot)
}
