// The package leasing.

package main

import (
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.etcd.io/etcd/client/v3/leasing"
)

func init() {
	packages["leasing"] = func() {
		register("etcdserverpb.KV", map[string]handler{
			"Range":       ownKeys(leased(get), get),
			"Put":         ownKeys(leased(put), put),
			"DeleteRange": ownKeys(leased(deleteRange), deleteRange),
			"Txn":         ownKeys(leased(commit), commit),
		})
	}
}

// ownersPrefix sorts before the keys of callers, so that their open ranges do not contain it.
const ownersPrefix = "/leasing-owners"

// leasingKV may still wait for its first session.
type leasingKV struct {
	done chan struct{}
	kv   clientv3.KV
	err  error
}

var leasingKVs perClient[*leasingKV]

func leased[Request, Response any](do unaryCall[Request, Response]) unaryCall[Request, Response] {
	return func(c *call, client *clientv3.Client, request *Request) (*Response, error) {
		made := leasingKVs.of(client, func() *leasingKV {
			made := &leasingKV{done: make(chan struct{})}
			go func() {
				defer close(made.done)
				made.kv, _, made.err = leasing.NewKV(client, ownersPrefix, concurrency.WithTTL(c.settings.packages.sessionTTL))
			}()
			return made
		})
		select {
		case <-c.ctx.Done():
			return nil, c.ctx.Err()
		case <-made.done:
		}
		if made.err != nil {
			return nil, made.err
		}
		return do(c, clientWith(c, made.kv), request)
	}
}
