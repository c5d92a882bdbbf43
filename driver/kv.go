// The service KV.

package main

import (
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

func init() {
	register("etcdserverpb.KV", map[string]handler{
		"Range":       unary(get),
		"Put":         unary(put),
		"DeleteRange": unary(deleteRange),
		"Txn":         unary(commit),
		"Compact":     unary(compact),
	})
}

func get(c *call, client *clientv3.Client, request *pb.RangeRequest) (*pb.RangeResponse, error) {
	options, err := getOptions(request)
	if err != nil {
		return nil, err
	}
	response, err := client.Get(c.ctx, string(request.Key), options...)
	return (*pb.RangeResponse)(response), err
}

func put(c *call, client *clientv3.Client, request *pb.PutRequest) (*pb.PutResponse, error) {
	response, err := client.Put(c.ctx, string(request.Key), string(request.Value), putOptions(request)...)
	return (*pb.PutResponse)(response), err
}

func deleteRange(c *call, client *clientv3.Client, request *pb.DeleteRangeRequest) (*pb.DeleteRangeResponse, error) {
	response, err := client.Delete(c.ctx, string(request.Key), deleteOptions(request)...)
	return (*pb.DeleteRangeResponse)(response), err
}

func commit(c *call, client *clientv3.Client, request *pb.TxnRequest) (*pb.TxnResponse, error) {
	txn, err := txnOf(request)
	if err != nil {
		return nil, err
	}
	comparisons, success, failure := txn.Txn()
	response, err := client.Txn(c.ctx).If(comparisons...).Then(success...).Else(failure...).Commit()
	return (*pb.TxnResponse)(response), err
}

func compact(c *call, client *clientv3.Client, request *pb.CompactionRequest) (*pb.CompactionResponse, error) {
	var options []clientv3.CompactOption
	if request.Physical {
		options = append(options, clientv3.WithCompactPhysical())
	}
	response, err := client.Compact(c.ctx, request.Revision, options...)
	return (*pb.CompactionResponse)(response), err
}
