// The software transactional memory of the package concurrency. It executes a caller's transaction step by step.

package main

import (
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

func init() {
	packages["stm"] = func() {
		register("etcdserverpb.KV", map[string]handler{
			"Range":       ownKeys(get, get),
			"Put":         ownKeys(put, put),
			"DeleteRange": ownKeys(deleteRange, deleteRange),
			"Txn":         ownKeys(transact, commit),
		})
	}
}

var isolations = map[string]concurrency.Isolation{
	"SerializableSnapshot": concurrency.SerializableSnapshot,
	"Serializable":         concurrency.Serializable,
	"RepeatableReads":      concurrency.RepeatableReads,
	"ReadCommitted":        concurrency.ReadCommitted,
}

// An application computes between its steps, and other transactions then overtake it.
const thinkingTime = time.Millisecond

// attempt is one call of the function that STM applies. history/driver-events.ts describes its fields.
type attempt struct {
	stm   concurrency.STM
	steps []facts
	// revision returns that of the last response.
	revision      func() int64
	firstRevision int64
}

func (a *attempt) note(step facts) {
	if _, isRead := step["found"]; isRead && a.firstRevision == 0 && !slices.ContainsFunc(a.steps, func(earlier facts) bool {
		return earlier["do"] != "get" && earlier["do"] != "rev"
	}) {
		a.firstRevision = a.revision()
	}
	a.steps = append(a.steps, step)
	time.Sleep(thinkingTime)
}

func (a *attempt) get(key []byte) []byte {
	value := []byte(a.stm.Get(string(key)))
	a.note(facts{"do": "get", "key": key, "found": value})
	return value
}

// holds takes each comparison for one of equality, because what follows from it is up to the application.
func (a *attempt) holds(comparison *pb.Compare) bool {
	if comparison.Target == pb.Compare_VALUE {
		return string(a.get(comparison.Key)) == string(comparison.GetValue())
	}
	revision := a.stm.Rev(string(comparison.Key))
	a.note(facts{"do": "rev", "key": comparison.Key, "found": revision})
	return revision == comparison.GetModRevision()
}

func (a *attempt) execute(operation *pb.RequestOp) (any, error) {
	switch request := requestIn(operation).(type) {
	case *pb.RangeRequest:
		return &pb.RangeResponse{Kvs: []*mvccpb.KeyValue{{Key: request.Key, Value: a.get(request.Key)}}, Count: 1}, nil
	case *pb.PutRequest:
		a.stm.Put(string(request.Key), string(request.Value), clientv3.WithLease(clientv3.LeaseID(request.Lease)))
		a.note(facts{"do": "put", "key": request.Key, "value": append([]byte{}, request.Value...), "lease": leaseText(request.Lease)})
		return &pb.PutResponse{}, nil
	case *pb.DeleteRangeRequest:
		a.stm.Del(string(request.Key))
		a.note(facts{"do": "delete", "key": request.Key})
		return &pb.DeleteRangeResponse{}, nil
	default:
		// An error of the application aborts the transaction, so what it has written must not be stored.
		return nil, errInexpressible
	}
}

func (a *attempt) apply(request *pb.TxnRequest) (*pb.TxnResponse, error) {
	response, operations := &pb.TxnResponse{Succeeded: true}, request.Success
	if slices.ContainsFunc(request.Compare, func(comparison *pb.Compare) bool { return !a.holds(comparison) }) {
		response.Succeeded, operations = false, request.Failure
	}
	for _, operation := range operations {
		result, err := a.execute(operation)
		if err != nil {
			return nil, err
		}
		response.Responses = append(response.Responses, responseOperation(result))
	}
	return response, nil
}

func transact(c *call, client *clientv3.Client, request *pb.TxnRequest) (*pb.TxnResponse, error) {
	given := c.settings.packages
	ctx, header := withLastHeader(c.ctx)
	all := listOf(concurrency.WithAbortContext(ctx), concurrency.WithIsolation(isolations[given.isolation]))
	for _, s := range spansOf(request) {
		if len(*s.key) == 0 {
			return nil, errInexpressible
		}
		if given.prefetches {
			all = append(all, concurrency.WithPrefetch(string(*s.key)))
		}
	}
	var response *pb.TxnResponse
	var attempts []*attempt
	committed, err := concurrency.NewSTM(client, func(stm concurrency.STM) (err error) {
		one := &attempt{stm: stm, steps: []facts{}, revision: func() int64 { return header.Load().GetRevision() }}
		attempts = append(attempts, one)
		response, err = one.apply(request)
		return err
	}, all...)
	for at, one := range attempts {
		about := facts{"isolation": given.isolation, "steps": one.steps, "firstRevision": one.firstRevision}
		if err == nil && at == len(attempts)-1 {
			about["committedAt"] = committed.Header.Revision
		}
		report("attempted", about)
	}
	if err != nil {
		return nil, err
	}
	response.Header = committed.Header
	return response, nil
}

// listOf is for options whose type has no public name up to etcd 3.6.
func listOf[Item any](items ...Item) []Item {
	return items
}
