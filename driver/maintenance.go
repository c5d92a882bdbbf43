// The service Maintenance. The client has no method for Hash, or to raise an alarm.

package main

import (
	"errors"
	"io"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

func init() {
	register("etcdserverpb.Maintenance", map[string]handler{
		"Alarm":      unary(alarm),
		"Status":     unary(memberStatus),
		"Defragment": unary(defragment),
		"HashKV":     unary(hashKV),
		"MoveLeader": unary(moveLeader),
		"Snapshot":   withRequest(snapshot),
	})
}

func alarm(c *call, client *clientv3.Client, request *pb.AlarmRequest) (*pb.AlarmResponse, error) {
	// For a request without a member and a kind, AlarmDisarm ends all alarms, and a member none.
	isAboutAll := request.MemberID == 0 && request.Alarm == pb.AlarmType_NONE
	switch {
	case request.Action == pb.AlarmRequest_GET && isAboutAll:
		response, err := client.AlarmList(c.ctx)
		return (*pb.AlarmResponse)(response), err
	case request.Action == pb.AlarmRequest_DEACTIVATE && !isAboutAll:
		response, err := client.AlarmDisarm(c.ctx, &clientv3.AlarmMember{MemberID: request.MemberID, Alarm: request.Alarm})
		return (*pb.AlarmResponse)(response), err
	default:
		return nil, errInexpressible
	}
}

func memberStatus(c *call, client *clientv3.Client, _ *pb.StatusRequest) (*pb.StatusResponse, error) {
	response, err := client.Status(c.ctx, c.clients.endpointOf(c.member))
	return (*pb.StatusResponse)(response), err
}

func defragment(c *call, client *clientv3.Client, _ *pb.DefragmentRequest) (*pb.DefragmentResponse, error) {
	response, err := client.Defragment(c.ctx, c.clients.endpointOf(c.member))
	return (*pb.DefragmentResponse)(response), err
}

func hashKV(c *call, client *clientv3.Client, request *pb.HashKVRequest) (*pb.HashKVResponse, error) {
	response, err := client.HashKV(c.ctx, c.clients.endpointOf(c.member), request.Revision)
	return (*pb.HashKVResponse)(response), err
}

// moveLeader uses a client with one endpoint, because the request must reach the leader.
func moveLeader(c *call, _ *clientv3.Client, request *pb.MoveLeaderRequest) (*pb.MoveLeaderResponse, error) {
	client, err := c.clients.of(c.ctx, c.user, c.member)
	if err != nil {
		return nil, err
	}
	response, err := client.MoveLeader(c.ctx, request.TargetID)
	return (*pb.MoveLeaderResponse)(response), err
}

func snapshot(c *call, client *clientv3.Client, _ *pb.SnapshotRequest) error {
	reader, err := client.Snapshot(c.ctx)
	if err != nil {
		return err
	}
	return sendSnapshot(c, reader)
}

func sendSnapshot(c *call, reader io.ReadCloser) error {
	defer reader.Close()
	for {
		blob := make([]byte, 32*1024)
		size, err := reader.Read(blob)
		// An empty part is passed on too, because the caller must see a stream that has nothing else.
		if size > 0 || err == nil {
			if err := c.stream.SendMsg(&pb.SnapshotResponse{Blob: blob[:size]}); err != nil {
				return err
			}
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}
