//go:build cache

// The module cache serves reads and watches. As an application would, the driver asks a member for what the cache does
// not support, and for revisions that it does not have.

package main

import (
	"context"
	"errors"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/cache/v3"
	clientv3 "go.etcd.io/etcd/client/v3"
)

func init() {
	packages["cache"] = func() {
		register("etcdserverpb.KV", map[string]handler{"Range": unary(getFromCache)})
		newWatcher = func(c *call, client *clientv3.Client) watcher {
			return &cacheWatcher{plainWatcher{clientv3.NewWatcher(client)}, cacheOf(c, client)}
		}
	}
}

var caches perClient[*cache.Cache]

// cacheOf returns nil for a user, because the cache does not follow changes of permissions.
func cacheOf(c *call, client *clientv3.Client) *cache.Cache {
	if c.user != (credentials{}) {
		return nil
	}
	return caches.of(client, func() *cache.Cache {
		given := c.settings.packages
		all := []cache.Option{cache.WithProgressNotifyInterval(200 * time.Millisecond)}
		if size := given.cacheSize; size > 0 {
			all = append(all, cache.WithHistoryWindowSize(size), cache.WithPerWatcherBufferSize(size), cache.WithBTreeDegree(2))
		}
		made, err := cache.New(client, given.cachedKeys, all...)
		if err != nil {
			panic(err)
		}
		go reportReadiness(made)
		return made
	})
}

// patience is how long the driver waits for the cache before it gives a watch to a member.
const patience = 500 * time.Millisecond

func reportReadiness(cached *cache.Cache) {
	id, wasReady := nextID(), true
	for range time.Tick(patience) {
		if isReady := cached.Ready(); isReady != wasReady {
			report("cache", facts{"id": id, "isReady": isReady})
			wasReady = isReady
		}
	}
}

func needsMember(err error) bool {
	for _, known := range []error{cache.ErrUnsupportedRequest, cache.ErrKeyRangeInvalid, rpctypes.ErrCompacted, rpctypes.ErrFutureRev} {
		if errors.Is(err, known) {
			return true
		}
	}
	return false
}

func getFromCache(c *call, client *clientv3.Client, request *pb.RangeRequest) (*pb.RangeResponse, error) {
	all, err := getOptions(request)
	if cached := cacheOf(c, client); err == nil && cached != nil && len(request.Key) > 0 {
		response, err := cached.Get(withoutCall(c.ctx), string(request.Key), all...)
		if !needsMember(err) {
			return (*pb.RangeResponse)(response), err
		}
	}
	return get(c, client, request)
}

type cacheWatcher struct {
	plainWatcher
	cached *cache.Cache
}

func (w *cacheWatcher) RequestProgress(ctx context.Context) error {
	if w.cached != nil {
		_ = w.cached.RequestProgress(ctx) // It cannot fail.
	}
	return w.plainWatcher.RequestProgress(ctx)
}

// watch makes up the response that confirms the watch, which the cache does not support.
func (w *cacheWatcher) watch(ctx context.Context, request *pb.WatchCreateRequest) clientv3.WatchChan {
	key := string(request.Key)
	if w.cached == nil || key == "" || request.StartRevision < 0 || request.PrevKv || request.Fragment || len(request.Filters) > 0 {
		return w.plainWatcher.watch(ctx, request)
	}
	keys := rangeOptions(request.Key, request.RangeEnd)
	cachedCtx, cancel := context.WithCancel(withoutCall(ctx))
	late := time.AfterFunc(patience, cancel)
	fromCache := w.cached.Watch(cachedCtx, key, keys.
		with(request.StartRevision != 0, clientv3.WithRev(request.StartRevision)).
		with(request.ProgressNotify, clientv3.WithProgressNotify())...)
	// The watch exists before this read, so it must get all later events.
	now, err := w.cached.Get(cachedCtx, key, keys...)
	if !late.Stop() || err != nil {
		cancel()
		return w.plainWatcher.watch(ctx, request)
	}
	responses := make(chan clientv3.WatchResponse)
	go func() {
		defer close(responses)
		defer cancel()
		responses <- clientv3.WatchResponse{Header: now.Header, Created: true}
		startsAfter, next := int64(0), request.StartRevision
		if next == 0 {
			startsAfter, next = now.Header.Revision, now.Header.Revision+1
		}
		for response := range fromCache {
			if response.CompactRevision != 0 {
				break
			}
			if response, isNew := since(response, startsAfter); isNew {
				next = max(next, response.Header.GetRevision()+1)
				responses <- response
			}
		}
		// The cache ends its watches when it loses its history, and "clients should resubscribe" (demux.Compact).
		if ctx.Err() == nil {
			request.StartRevision = next
			w.continueAtMember(ctx, request, responses)
		}
	}()
	return responses
}

// since leaves out what a watch without a revision gets from before the revision that the caller was told.
func since(response clientv3.WatchResponse, revision int64) (clientv3.WatchResponse, bool) {
	if len(response.Events) == 0 {
		return response, response.Canceled || response.Header.GetRevision() >= revision
	}
	for len(response.Events) > 0 && response.Events[0].Kv.ModRevision <= revision {
		response.Events = response.Events[1:]
	}
	if count := len(response.Events); count > 0 && response.Header.GetRevision() == 0 {
		response.Header = &pb.ResponseHeader{Revision: response.Events[count-1].Kv.ModRevision}
	}
	return response, len(response.Events) > 0
}

func (w *cacheWatcher) continueAtMember(ctx context.Context, request *pb.WatchCreateRequest, to chan<- clientv3.WatchResponse) {
	for response := range w.plainWatcher.watch(ctx, request) {
		if !response.Created || response.Canceled {
			response.Created = false
			to <- response
		}
	}
}
