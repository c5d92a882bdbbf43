//go:build rangestream

// The RPC RangeStream.

package main

import (
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

func init() {
	register("etcdserverpb.KV", map[string]handler{"RangeStream": withRequest(getStream)})
}

func getStream(c *call, client *clientv3.Client, request *pb.RangeRequest) error {
	options, err := getOptions(request)
	if err != nil {
		return err
	}
	chunks, err := client.GetStream(c.ctx, string(request.Key), options...)
	if err != nil {
		return err
	}
	// The client's goroutine ends only if the channel is read to its end.
	for chunk := range chunks {
		if err == nil {
			err = chunk.Err()
		}
		if err == nil {
			err = c.stream.SendMsg(&pb.RangeStreamResponse{RangeResponse: chunk.RangeResponse})
		}
	}
	return err
}
