//go:build kubernetes

// The package kubernetes, for the requests that its five methods send.

package main

import (
	"bytes"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
)

func init() {
	packages["kubernetes"] = func() {
		register("etcdserverpb.KV", map[string]handler{"Range": unary(getAsKubernetes), "Txn": unary(commitAsKubernetes)})
	}
}

func hasOnlyLimitAndRevision(r *pb.RangeRequest) bool {
	return len(r.Key) > 0 && r.SortOrder == 0 && r.SortTarget == 0 && !r.Serializable && !r.KeysOnly &&
		r.MinModRevision|r.MaxModRevision|r.MinCreateRevision|r.MaxCreateRevision == 0
}

// listedPrefix returns the prefix of the key at whose end the range ends.
func listedPrefix(request *pb.RangeRequest) (string, bool) {
	size := len(request.RangeEnd)
	if size == 0 || size > len(request.Key) {
		return "", false
	}
	prefix := string(request.Key[:size])
	return prefix, clientv3.GetPrefixRangeEnd(prefix) == string(request.RangeEnd)
}

// withRevision has the member from the response, and the revision that the package has returned.
func withRevision(header *pb.ResponseHeader, revision int64) *pb.ResponseHeader {
	return &pb.ResponseHeader{
		ClusterId: header.GetClusterId(), MemberId: header.GetMemberId(), RaftTerm: header.GetRaftTerm(), Revision: revision,
	}
}

func rangeOfOne(header *pb.ResponseHeader, pair *mvccpb.KeyValue) *pb.RangeResponse {
	if pair == nil {
		return &pb.RangeResponse{Header: header}
	}
	return &pb.RangeResponse{Header: header, Kvs: []*mvccpb.KeyValue{pair}, Count: 1}
}

func getAsKubernetes(c *call, client *clientv3.Client, request *pb.RangeRequest) (*pb.RangeResponse, error) {
	store, key := kubernetes.Client{Client: client}, string(request.Key)
	ctx, header := withLastHeader(c.ctx)
	prefix, isList := listedPrefix(request)
	switch isPlain := hasOnlyLimitAndRevision(request); {
	case isPlain && len(request.RangeEnd) == 0 && !request.CountOnly:
		found, err := store.Get(ctx, key, kubernetes.GetOptions{Revision: request.Revision})
		return rangeOfOne(withRevision(header.Load(), found.Revision), found.KV), err
	case isPlain && isList && !request.CountOnly:
		given := kubernetes.ListOptions{Revision: request.Revision, Limit: request.Limit}
		if key != prefix {
			given.Continue = key
		}
		found, err := store.List(ctx, prefix, given)
		return &pb.RangeResponse{
			Header: withRevision(header.Load(), found.Revision), Kvs: found.Kvs, Count: found.Count,
			More: found.Count > int64(len(found.Kvs)),
		}, err
	case isPlain && isList && key == prefix && request.Revision == 0:
		count, err := store.Count(ctx, prefix, kubernetes.CountOptions{})
		return &pb.RangeResponse{Header: header.Load(), Count: count}, err
	default:
		return get(c, client, request)
	}
}

// isOptimistic says that the transaction compares the revision of one key, does one thing, and otherwise at most reads it.
func isOptimistic(request *pb.TxnRequest) bool {
	if len(request.Compare) != 1 || len(request.Success) != 1 || len(request.Failure) > 1 {
		return false
	}
	comparison := request.Compare[0]
	for _, s := range spansOf(request) {
		if !bytes.Equal(*s.key, comparison.Key) || len(*s.end) > 0 {
			return false
		}
	}
	for _, operation := range request.Failure {
		if read := operation.GetRequestRange(); read == nil || !hasOnlyLimitAndRevision(read) || read.CountOnly || read.Revision != 0 {
			return false
		}
	}
	_, hasRevision := comparison.TargetUnion.(*pb.Compare_ModRevision)
	return hasRevision && comparison.Target == pb.Compare_MOD && comparison.Result == pb.Compare_EQUAL
}

func commitAsKubernetes(c *call, client *clientv3.Client, request *pb.TxnRequest) (*pb.TxnResponse, error) {
	if !isOptimistic(request) {
		return commit(c, client, request)
	}
	store, gets := kubernetes.Client{Client: client}, len(request.Failure) > 0
	key, expected := string(request.Compare[0].Key), request.Compare[0].GetModRevision()
	ctx, last := withLastHeader(c.ctx)
	respond := func(succeeded bool, revision int64, pair *mvccpb.KeyValue, done func(*pb.ResponseHeader) any) *pb.TxnResponse {
		header := withRevision(last.Load(), revision)
		response := &pb.TxnResponse{Header: header, Succeeded: succeeded}
		if succeeded {
			response.Responses = append(response.Responses, responseOperation(done(header)))
		} else if gets {
			response.Responses = append(response.Responses, responseOperation(rangeOfOne(header, pair)))
		}
		return response
	}
	if put := request.Success[0].GetRequestPut(); put != nil && !put.PrevKv && !put.IgnoreLease && !put.IgnoreValue {
		given := kubernetes.PutOptions{GetOnFailure: gets, LeaseID: clientv3.LeaseID(put.Lease)}
		result, err := store.OptimisticPut(ctx, key, put.Value, expected, given)
		return respond(result.Succeeded, result.Revision, result.KV, func(header *pb.ResponseHeader) any {
			return &pb.PutResponse{Header: header}
		}), err
	}
	if deletion := request.Success[0].GetRequestDeleteRange(); deletion != nil && !deletion.PrevKv {
		result, err := store.OptimisticDelete(ctx, key, expected, kubernetes.DeleteOptions{GetOnFailure: gets})
		return respond(result.Succeeded, result.Revision, result.KV, func(header *pb.ResponseHeader) any {
			// Only a key that does not exist has the revision 0.
			return &pb.DeleteRangeResponse{Header: header, Deleted: min(expected, 1)}
		}), err
	}
	return commit(c, client, request)
}
