// The service Cluster.

package main

import (
	"context"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/client/pkg/v3/types"
	clientv3 "go.etcd.io/etcd/client/v3"
)

func init() {
	register("etcdserverpb.Cluster", map[string]handler{
		"MemberList":    unary(listMembers),
		"MemberAdd":     unary(addMember),
		"MemberUpdate":  unary(updateMember),
		"MemberRemove":  unary(removeMember),
		"MemberPromote": unary(promoteMember),
	})
}

// memberLister is the method since etcd 3.6. Before, it had no options, and each list was linearizable.
type memberLister interface {
	MemberList(context.Context, ...clientv3.OpOption) (*clientv3.MemberListResponse, error)
}

func listMembers(c *call, client *clientv3.Client, request *pb.MemberListRequest) (*pb.MemberListResponse, error) {
	if request.Linearizable {
		response, err := client.MemberList(c.ctx)
		return (*pb.MemberListResponse)(response), err
	}
	lister, hasOptions := any(client).(memberLister)
	if !hasOptions {
		return nil, errInexpressible
	}
	response, err := lister.MemberList(c.ctx, clientv3.WithSerializable())
	return (*pb.MemberListResponse)(response), err
}

// areURLs says whether the client sends them. It rejects others itself.
func areURLs(texts []string) bool {
	_, err := types.NewURLs(texts)
	return err == nil
}

func addMember(c *call, client *clientv3.Client, request *pb.MemberAddRequest) (*pb.MemberAddResponse, error) {
	if !areURLs(request.PeerURLs) {
		return nil, errInexpressible
	}
	add := client.MemberAdd
	if request.IsLearner {
		add = client.MemberAddAsLearner
	}
	response, err := add(c.ctx, request.PeerURLs)
	return (*pb.MemberAddResponse)(response), err
}

func updateMember(c *call, client *clientv3.Client, request *pb.MemberUpdateRequest) (*pb.MemberUpdateResponse, error) {
	if !areURLs(request.PeerURLs) {
		return nil, errInexpressible
	}
	response, err := client.MemberUpdate(c.ctx, request.ID, request.PeerURLs)
	return (*pb.MemberUpdateResponse)(response), err
}

func removeMember(c *call, client *clientv3.Client, request *pb.MemberRemoveRequest) (*pb.MemberRemoveResponse, error) {
	response, err := client.MemberRemove(c.ctx, request.ID)
	return (*pb.MemberRemoveResponse)(response), err
}

func promoteMember(c *call, client *clientv3.Client, request *pb.MemberPromoteRequest) (*pb.MemberPromoteResponse, error) {
	response, err := client.MemberPromote(c.ctx, request.ID)
	return (*pb.MemberPromoteResponse)(response), err
}
