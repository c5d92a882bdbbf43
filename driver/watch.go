// The service Watch. Each stream of a caller gets a Watcher of its own. The client has no ids of watches, so the driver
// hands them out as a member would.

package main

import (
	"context"
	"errors"
	"io"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

func init() {
	register("etcdserverpb.Watch", map[string]handler{"Watch": serveWatches})
}

const noWatch = -1

// watcher is the client's, or that of a package.
type watcher interface {
	watch(ctx context.Context, request *pb.WatchCreateRequest) clientv3.WatchChan
	RequestProgress(ctx context.Context) error
	Close() error
}

type plainWatcher struct{ clientv3.Watcher }

func (w plainWatcher) watch(ctx context.Context, request *pb.WatchCreateRequest) clientv3.WatchChan {
	return w.Watch(ctx, string(request.Key), watchOptions(request)...)
}

var newWatcher = func(_ *call, client *clientv3.Client) watcher { return plainWatcher{clientv3.NewWatcher(client)} }

type watches struct {
	*call
	watcher watcher
	sending sync.Mutex
	// turn is closed when all earlier requests are done. Creations must be answered in order, and Watch blocks.
	turn chan struct{}

	mutex   sync.Mutex
	cancels map[int64]context.CancelFunc
	// created has the ids of which the client has told the application.
	created map[int64]bool
	lastID  int64
}

func serveWatches(c *call) error {
	client, err := c.clients.of(c.ctx, c.user, "")
	if err != nil {
		return statusOf(err).Err()
	}
	w := &watches{
		call: c, watcher: newWatcher(c, client), turn: make(chan struct{}),
		cancels: map[int64]context.CancelFunc{}, created: map[int64]bool{}, lastID: noWatch,
	}
	close(w.turn)
	defer w.watcher.Close()
	for {
		request := &pb.WatchRequest{}
		if err := c.stream.RecvMsg(request); errors.Is(err, io.EOF) {
			<-c.ctx.Done()
			return nil
		} else if err != nil {
			return err
		}
		w.take(request)
	}
}

func (w *watches) take(request *pb.WatchRequest) {
	switch {
	case request.GetCreateRequest() != nil:
		w.create(request.GetCreateRequest())
	case request.GetCancelRequest() != nil:
		w.release(request.GetCancelRequest().WatchId)
	case request.GetProgressRequest() != nil:
		// An error also ends the watches, which report it.
		w.inTurn(func() { _ = w.watcher.RequestProgress(w.ctx) })
	}
}

func (w *watches) inTurn(do func()) {
	earlier, own := w.turn, make(chan struct{})
	w.turn = own
	go func() {
		defer close(own)
		<-earlier
		do()
	}()
}

// send ignores errors, because the loop that receives gets them too.
func (w *watches) send(response *pb.WatchResponse) {
	w.sending.Lock()
	defer w.sending.Unlock()
	_ = w.stream.SendMsg(response)
}

// reserve returns a nil context if the id is in use.
func (w *watches) reserve(id int64) (int64, context.Context) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if id == 0 {
		for w.lastID++; w.cancels[w.lastID] != nil; {
			w.lastID++
		}
		id = w.lastID
	} else if w.cancels[id] != nil {
		return id, nil
	}
	ctx, cancel := context.WithCancel(w.ctx)
	w.cancels[id] = cancel
	report("wanted-watches", facts{"call": w.id, "count": len(w.cancels)})
	return id, ctx
}

func (w *watches) release(id int64) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if cancel := w.cancels[id]; cancel != nil {
		cancel()
		delete(w.cancels, id)
		report("wanted-watches", facts{"call": w.id, "count": len(w.cancels), "wasCreated": w.created[id]})
		delete(w.created, id)
	}
}

func (w *watches) noteCreated(ctx context.Context, id int64) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if ctx.Err() == nil {
		w.created[id] = true
	}
}

func (w *watches) reject(reason string) {
	w.send(&pb.WatchResponse{WatchId: noWatch, Created: true, Canceled: true, CancelReason: reason})
}

func (w *watches) create(request *pb.WatchCreateRequest) {
	id, ctx := w.reserve(request.WatchId)
	if ctx == nil {
		w.inTurn(func() { w.reject("the id of the watch is in use") })
		return
	}
	w.inTurn(func() {
		ended := expectEnd(ctx, "the channel of Watch")
		responses := w.watcher.watch(ctx, request)
		first := <-responses
		isCreated := first.Created && !first.Canceled
		if isCreated {
			w.noteCreated(ctx, id)
			w.send(&pb.WatchResponse{Header: headerOf(&first), WatchId: id, Created: true})
		} else {
			w.reject(reasonOf(first.Err()))
		}
		go func() {
			defer ended()
			if isCreated {
				w.deliver(ctx, id, responses)
			} else if ctx.Err() == nil {
				w.release(id)
			}
			for range responses {
				// Only its end matters now.
			}
		}()
	})
}

func (w *watches) deliver(ctx context.Context, id int64, responses clientv3.WatchChan) {
	var err error
	for response := range responses {
		if err = response.Err(); err != nil && response.CompactRevision == 0 {
			break
		}
		events := make([]*mvccpb.Event, len(response.Events))
		for index, event := range response.Events {
			events[index] = (*mvccpb.Event)(event)
		}
		w.send(&pb.WatchResponse{
			Header: headerOf(&response), WatchId: id, Events: events,
			Created: response.Created, Canceled: response.Canceled, CompactRevision: response.CompactRevision,
		})
		if response.CompactRevision != 0 {
			// As at a member, its id stays in use until the caller cancels it.
			<-ctx.Done()
			break
		}
	}
	if ctx.Err() == nil {
		report("watch-closed", facts{"error": errorFacts(err), "requiresLeader": w.requiresLeader})
		w.release(id)
	}
	w.send(&pb.WatchResponse{WatchId: id, Canceled: true, CancelReason: reasonOf(err)})
}

func reasonOf(err error) string {
	if err == nil {
		return ""
	}
	return statusOf(err).Message()
}

func watchOptions(request *pb.WatchCreateRequest) options {
	all := append(rangeOptions(request.Key, request.RangeEnd), clientv3.WithCreatedNotify()).
		with(request.StartRevision != 0, clientv3.WithRev(request.StartRevision)).
		with(request.PrevKv, clientv3.WithPrevKV()).
		with(request.ProgressNotify, clientv3.WithProgressNotify()).
		with(request.Fragment, clientv3.WithFragment())
	for _, filter := range request.Filters {
		all = all.
			with(filter == pb.WatchCreateRequest_NOPUT, clientv3.WithFilterPut()).
			with(filter == pb.WatchCreateRequest_NODELETE, clientv3.WithFilterDelete())
	}
	return all
}

// headerOf is for both forms of the field: up to etcd 3.6, it is no pointer.
func headerOf(response *clientv3.WatchResponse) *pb.ResponseHeader {
	if pointer, ok := any(response.Header).(*pb.ResponseHeader); ok {
		return pointer
	}
	header := response.Header
	return any(&header).(*pb.ResponseHeader)
}
