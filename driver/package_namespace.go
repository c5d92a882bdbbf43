// The package namespace. Each request is made in the longest namespace that contains its keys: the driver removes that
// prefix, and puts it back in the response. The caller must then see what it would see without the package.

package main

import (
	"bytes"
	"context"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/namespace"
)

func init() {
	packages["namespace"] = func() {
		register("etcdserverpb.KV", map[string]handler{
			"Range":       unary(inNamespace(get)),
			"Put":         unary(inNamespace(put)),
			"DeleteRange": unary(inNamespace(deleteRange)),
			"Txn":         unary(inNamespace(commit)),
		})
		register("etcdserverpb.Lease", map[string]handler{"LeaseTimeToLive": withLeaseKeys(timeToLiveInNamespace)})
		newWatcher = func(_ *call, client *clientv3.Client) watcher {
			return &namespaceWatcher{Watcher: clientv3.NewWatcher(client), byPrefix: map[string]clientv3.Watcher{}}
		}
	}
}

// within returns false if the span does not lie in the namespace.
func (s span) within(prefix []byte) (key, end []byte, isInside bool) {
	key, hasPrefix := bytes.CutPrefix(*s.key, prefix)
	if len(prefix) == 0 || len(*s.end) == 0 {
		return key, *s.end, len(prefix) == 0 || (hasPrefix && len(key) > 0)
	}
	if string(*s.end) == clientv3.GetPrefixRangeEnd(string(prefix)) {
		return key, []byte{0}, hasPrefix && len(key) > 0
	}
	end, endHasPrefix := bytes.CutPrefix(*s.end, prefix)
	return key, end, hasPrefix && endHasPrefix && len(key) > 0 && len(end) > 0 && string(end) != "\x00"
}

// Longer prefixes would test nothing new.
const prefixSizeMax = 4

// strip removes the prefix from the spans, until undo is called.
func strip(spans []span) (prefix []byte, undo func()) {
	if len(spans) > 0 {
		first := *spans[0].key
		prefix = first[:min(len(first), prefixSizeMax)]
	}
	for slices.ContainsFunc(spans, func(s span) bool { _, _, isInside := s.within(prefix); return !isInside }) {
		prefix = prefix[:len(prefix)-1]
	}
	before := make([][2][]byte, len(spans))
	for at, s := range spans {
		before[at] = [2][]byte{*s.key, *s.end}
		*s.key, *s.end, _ = s.within(prefix)
	}
	return prefix, func() {
		for at, s := range spans {
			*s.key, *s.end = before[at][0], before[at][1]
		}
	}
}

func inNamespace[Request, Response any](do unaryCall[Request, Response]) unaryCall[Request, Response] {
	return func(c *call, client *clientv3.Client, request *Request) (*Response, error) {
		prefix, undo := strip(spansOf(request))
		defer undo()
		response, err := do(c, clientWith(c, wholeByPrefix{namespace.NewKV(client.KV, string(prefix))}), request)
		if err == nil {
			putBack(prefix, pairsIn(response)...)
		}
		return response, err
	}
}

// wholeByPrefix asks for all keys of a namespace as applications do: with the empty prefix.
type wholeByPrefix struct{ clientv3.KV }

func keyAndOptions(key string, all []clientv3.OpOption) (string, []clientv3.OpOption) {
	if key == "\x00" && string(clientv3.OpGet(key, all...).RangeBytes()) == "\x00" {
		// The first option is that of the range.
		return "", append(options{clientv3.WithPrefix()}, all[1:]...)
	}
	return key, all
}

func (kv wholeByPrefix) Get(ctx context.Context, key string, all ...clientv3.OpOption) (*clientv3.GetResponse, error) {
	key, all = keyAndOptions(key, all)
	return kv.KV.Get(ctx, key, all...)
}

func (kv wholeByPrefix) Delete(ctx context.Context, key string, all ...clientv3.OpOption) (*clientv3.DeleteResponse, error) {
	key, all = keyAndOptions(key, all)
	return kv.KV.Delete(ctx, key, all...)
}

func putBack(prefix []byte, pairs ...*mvccpb.KeyValue) {
	for _, pair := range pairs {
		if pair != nil {
			pair.Key = append(slices.Clone(prefix), pair.Key...)
		}
	}
}

func pairsIn(response any) (pairs []*mvccpb.KeyValue) {
	switch response := response.(type) {
	case *pb.RangeResponse:
		return response.GetKvs()
	case *pb.PutResponse:
		return append(pairs, response.GetPrevKv())
	case *pb.DeleteRangeResponse:
		return response.GetPrevKvs()
	case *pb.TxnResponse:
		for _, one := range response.GetResponses() {
			for _, inner := range []any{one.GetResponseRange(), one.GetResponsePut(), one.GetResponseDeleteRange(), one.GetResponseTxn()} {
				pairs = append(pairs, pairsIn(inner)...)
			}
		}
	}
	return pairs
}

// A request for a lease has no key. Some keys of the search have this prefix, and some do not.
const leaseNamespace = "k"

// keysOutside remembers the keys of a lease that the namespace must hide.
type keysOutside struct {
	clientv3.Lease
	keys [][]byte
}

func (l *keysOutside) TimeToLive(ctx context.Context, id clientv3.LeaseID, all ...clientv3.LeaseOption) (*clientv3.LeaseTimeToLiveResponse, error) {
	lease, err := l.Lease.TimeToLive(ctx, id, all...)
	if err == nil {
		l.keys = slices.DeleteFunc(slices.Clone(lease.Keys), func(key []byte) bool { return bytes.HasPrefix(key, []byte(leaseNamespace)) })
	}
	return lease, err
}

func timeToLiveInNamespace(c *call, client *clientv3.Client, request *pb.LeaseTimeToLiveRequest) (*pb.LeaseTimeToLiveResponse, error) {
	outside := &keysOutside{Lease: client.Lease}
	response, err := timeToLive(c, &clientv3.Client{Lease: namespace.NewLease(outside, leaseNamespace)}, request)
	if err != nil {
		return nil, err
	}
	for _, key := range response.Keys {
		outside.keys = append(outside.keys, append([]byte(leaseNamespace), key...))
	}
	response.Keys = outside.keys
	return response, nil
}

// namespaceWatcher has the watches of all namespaces on one stream.
type namespaceWatcher struct {
	clientv3.Watcher
	byPrefix map[string]clientv3.Watcher
}

func (w *namespaceWatcher) watch(ctx context.Context, request *pb.WatchCreateRequest) clientv3.WatchChan {
	prefix, undo := strip([]span{{&request.Key, &request.RangeEnd}})
	defer undo()
	if w.byPrefix[string(prefix)] == nil {
		w.byPrefix[string(prefix)] = namespace.NewWatcher(w.Watcher, string(prefix))
	}
	inside := w.byPrefix[string(prefix)].Watch(ctx, string(request.Key), watchOptions(request)...)
	responses := make(chan clientv3.WatchResponse)
	go func() {
		defer close(responses)
		for response := range inside {
			for _, event := range response.Events {
				putBack(prefix, event.Kv, event.PrevKv)
			}
			responses <- response
		}
	}()
	return responses
}
