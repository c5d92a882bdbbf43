// The packages that wrap the client. A driver uses at most one, for the requests that it can express.

package main

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// packages has what puts each package in place of the usual handlers. Each file adds its own.
var packages = map[string]func(){}

type packageSettings struct {
	name       string
	usesDo     bool
	isolation  string
	prefetches bool
	sessionTTL int
	cachedKeys string
	cacheSize  int
}

// oneOf declares a flag that accepts only the keys of the table.
func oneOf[Entry any](flags *flag.FlagSet, value *string, name, usage string, table map[string]Entry) {
	flags.Func(name, usage, func(given string) error {
		*value = given
		if _, isKnown := table[given]; isKnown {
			return nil
		}
		var names []string
		for known := range table {
			names = append(names, known)
		}
		slices.Sort(names)
		return fmt.Errorf("this build has %s", strings.Join(names, ", "))
	})
}

func (p *packageSettings) declare(flags *flag.FlagSet) {
	oneOf(flags, &p.name, "package", "make calls through this package", packages)
	flags.BoolVar(&p.usesDo, "do", false, "call Do in place of Get, Put and Delete of namespace and leasing")
	p.isolation = "SerializableSnapshot"
	oneOf(flags, &p.isolation, "isolation", "the isolation level of STM", isolations)
	flags.BoolVar(&p.prefetches, "prefetch", false, "give STM the keys of a transaction with WithPrefetch")
	flags.IntVar(&p.sessionTTL, "session-ttl", 60, "the TTL of the sessions of leasing, in seconds")
	flags.StringVar(&p.cachedKeys, "cache-prefix", "", "the prefix of the keys in the cache")
	flags.IntVar(&p.cacheSize, "cache-size", 0, "the size of the cache's history and buffers, if not the default")
}

func (p *packageSettings) install() {
	if p.name != "" {
		packages[p.name]()
	}
}

// clientWith lets the usual handlers call a package's KV.
func clientWith(c *call, kv clientv3.KV) *clientv3.Client {
	if c.settings.packages.usesDo {
		kv = kvWithDo{kv}
	}
	return &clientv3.Client{KV: kv}
}

type kvWithDo struct{ clientv3.KV }

func (kv kvWithDo) Get(ctx context.Context, key string, all ...clientv3.OpOption) (*clientv3.GetResponse, error) {
	response, err := kv.Do(ctx, clientv3.OpGet(key, all...))
	return response.Get(), err
}

func (kv kvWithDo) Put(ctx context.Context, key, value string, all ...clientv3.OpOption) (*clientv3.PutResponse, error) {
	response, err := kv.Do(ctx, clientv3.OpPut(key, value, all...))
	return response.Put(), err
}

func (kv kvWithDo) Delete(ctx context.Context, key string, all ...clientv3.OpOption) (*clientv3.DeleteResponse, error) {
	response, err := kv.Do(ctx, clientv3.OpDelete(key, all...))
	return response.Del(), err
}

// perClient has one instance of a package for each client.
type perClient[Instance any] struct {
	mutex sync.Mutex
	made  map[*clientv3.Client]Instance
}

func (p *perClient[Instance]) of(client *clientv3.Client, create func() Instance) Instance {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.made == nil {
		p.made = map[*clientv3.Client]Instance{}
	}
	if _, isMade := p.made[client]; !isMade {
		p.made[client] = create()
	}
	return p.made[client]
}

type lastHeaderKey struct{}

// withLastHeader is for functions that return no header. The result gets that of each response to calls with the context.
func withLastHeader(ctx context.Context) (context.Context, *atomic.Pointer[pb.ResponseHeader]) {
	last := &atomic.Pointer[pb.ResponseHeader]{}
	return context.WithValue(ctx, lastHeaderKey{}, last), last
}

func noteHeader(ctx context.Context, response any) {
	last, isWanted := ctx.Value(lastHeaderKey{}).(*atomic.Pointer[pb.ResponseHeader])
	if with, hasHeader := response.(interface{ GetHeader() *pb.ResponseHeader }); isWanted && hasHeader {
		last.Store(with.GetHeader())
	}
}

// span points at the key of a request and at the end of its range.
type span struct{ key, end *[]byte }

// spansOf returns those of a request of the service KV, with all that a transaction contains.
func spansOf(request any) (spans []span) {
	switch request := request.(type) {
	case *pb.RangeRequest:
		return []span{{&request.Key, &request.RangeEnd}}
	case *pb.DeleteRangeRequest:
		return []span{{&request.Key, &request.RangeEnd}}
	case *pb.PutRequest:
		return []span{{&request.Key, new([]byte)}}
	case *pb.TxnRequest:
		for _, comparison := range request.Compare {
			spans = append(spans, span{&comparison.Key, &comparison.RangeEnd})
		}
		for _, operation := range append(slices.Clone(request.Success), request.Failure...) {
			spans = append(spans, spansOf(requestIn(operation))...)
		}
	}
	return spans
}

func requestIn(operation *pb.RequestOp) any {
	switch union := operation.Request.(type) {
	case *pb.RequestOp_RequestRange:
		return union.RequestRange
	case *pb.RequestOp_RequestPut:
		return union.RequestPut
	case *pb.RequestOp_RequestDeleteRange:
		return union.RequestDeleteRange
	case *pb.RequestOp_RequestTxn:
		return union.RequestTxn
	}
	return nil
}

// responseOperation is for a response that the driver puts together from the results of a package.
func responseOperation(response any) *pb.ResponseOp {
	switch response := response.(type) {
	case *pb.RangeResponse:
		return &pb.ResponseOp{Response: &pb.ResponseOp_ResponseRange{ResponseRange: response}}
	case *pb.PutResponse:
		return &pb.ResponseOp{Response: &pb.ResponseOp_ResponsePut{ResponsePut: response}}
	default:
		return &pb.ResponseOp{Response: &pb.ResponseOp_ResponseDeleteRange{ResponseDeleteRange: response.(*pb.DeleteRangeResponse)}}
	}
}
