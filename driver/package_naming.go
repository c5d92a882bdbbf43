//go:build resolver

// The packages naming/endpoints and naming/resolver. A put registers its value as an address, and a read lists the
// endpoints. The driver reports what List, a watch channel and a resolver show.

package main

import (
	"context"
	"fmt"
	"net/url"
	"path"
	"slices"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/naming/endpoints"
	"go.etcd.io/etcd/client/v3/naming/resolver"
	grpcresolver "google.golang.org/grpc/resolver"
)

func init() {
	packages["naming"] = func() {
		register("etcdserverpb.KV", map[string]handler{
			"Range":       ownKeys(named(listEndpoints), get),
			"Put":         ownKeys(named(addEndpoint), put),
			"DeleteRange": ownKeys(named(deleteEndpoint), deleteRange),
			"Txn":         ownKeys(named(updateEndpoints), commit),
		})
	}
}

const (
	namingTarget = "/naming/service"
	listInterval = time.Second
)

type directory struct {
	endpoints.Manager
	client *clientv3.Client

	mutex sync.Mutex
	// stopFollowing ends the watch channel and the resolver.
	stopFollowing context.CancelFunc
}

var directories perClient[*directory]

func named[Request, Response any](do func(context.Context, *directory, *Request) (*Response, error)) unaryCall[Request, Response] {
	return func(c *call, client *clientv3.Client, request *Request) (*Response, error) {
		return do(c.ctx, directories.of(client, func() *directory { return newDirectory(client) }), request)
	}
}

func newDirectory(client *clientv3.Client) *directory {
	manager, err := endpoints.NewManager(client, namingTarget)
	if err != nil {
		panic(err)
	}
	d := &directory{Manager: manager, client: client, stopFollowing: func() {}}
	d.follow()
	go func() {
		// What the others show at the end is compared with this list.
		for range time.Tick(listInterval) {
			ctx, cancel := context.WithTimeout(context.Background(), listInterval)
			_ = d.list(ctx)
			cancel()
		}
	}()
	return d
}

func (d *directory) list(ctx context.Context) error {
	all, err := d.List(ctx)
	if err == nil {
		reportEndpoints("List", 0, all)
	}
	return err
}

func reportEndpoints(source string, id int64, all endpoints.Key2EndpointMap) {
	entries := []facts{}
	for key, endpoint := range all {
		entries = append(entries, facts{"key": []byte(key), "address": endpoint.Addr, "metadata": fmt.Sprint(endpoint.Metadata)})
	}
	report("endpoints", facts{"source": source, "id": id, "endpoints": entries})
}

// follow replaces the watch channel and the resolver, so that they also start while endpoints change.
func (d *directory) follow() {
	ctx, cancel := context.WithCancel(context.Background())
	d.mutex.Lock()
	defer d.mutex.Unlock()
	d.stopFollowing()
	d.stopFollowing = cancel
	go d.watch(ctx)
	go d.resolve(ctx)
}

func (d *directory) watch(ctx context.Context) {
	channel, err := d.NewWatchChannel(ctx)
	if err != nil {
		return
	}
	id, known := nextID(), endpoints.Key2EndpointMap{}
	defer expectEnd(ctx, "the channel of NewWatchChannel")()
	report("following", facts{"source": "NewWatchChannel", "id": id})
	defer report("followed", facts{"id": id})
	for updates := range channel {
		for _, update := range updates {
			if update.Op == endpoints.Add {
				known[update.Key] = update.Endpoint
			} else {
				delete(known, update.Key)
			}
		}
		reportEndpoints("NewWatchChannel", id, known)
	}
}

// resolvedConnection stands for gRPC's side of a resolver.
type resolvedConnection struct {
	grpcresolver.ClientConn
	id int64
}

func (r resolvedConnection) UpdateState(state grpcresolver.State) error {
	entries := []facts{}
	all := slices.Clone(state.Addresses)
	for _, endpoint := range state.Endpoints {
		all = append(all, endpoint.Addresses...)
	}
	for _, address := range all {
		entries = append(entries, facts{"address": address.Addr})
	}
	report("endpoints", facts{"source": "resolver", "id": r.id, "endpoints": entries})
	return nil
}

func (d *directory) resolve(ctx context.Context) {
	builder, err := resolver.NewBuilder(d.client)
	if err != nil {
		panic(err)
	}
	id := nextID()
	report("following", facts{"source": "resolver", "id": id})
	defer report("followed", facts{"id": id})
	target := grpcresolver.Target{URL: url.URL{Scheme: builder.Scheme(), Path: "/" + namingTarget}}
	if built, err := builder.Build(target, resolvedConnection{id: id}, grpcresolver.BuildOptions{}); err == nil {
		<-ctx.Done()
		defer expectEnd(ctx, "the resolver's Close")()
		built.Close()
	}
}

func listEndpoints(ctx context.Context, d *directory, _ *pb.RangeRequest) (*pb.RangeResponse, error) {
	d.follow()
	ctx, header := withLastHeader(ctx)
	err := d.list(ctx)
	return &pb.RangeResponse{Header: header.Load()}, err
}

// The metadata repeats the address, so that both can be checked.
func endpointIn(request *pb.PutRequest) (endpoints.Endpoint, clientv3.OpOption) {
	address := string(request.Value)
	return endpoints.Endpoint{Addr: address, Metadata: address}, clientv3.WithLease(clientv3.LeaseID(request.Lease))
}

func addEndpoint(ctx context.Context, d *directory, request *pb.PutRequest) (*pb.PutResponse, error) {
	ctx, header := withLastHeader(ctx)
	endpoint, lease := endpointIn(request)
	// The key names its target, so that there can be others beside the one that is followed.
	manager, err := endpoints.NewManager(d.client, path.Dir(string(request.Key)))
	if err == nil {
		err = manager.AddEndpoint(ctx, string(request.Key), endpoint, lease)
	}
	return &pb.PutResponse{Header: header.Load()}, err
}

func deleteEndpoint(ctx context.Context, d *directory, request *pb.DeleteRangeRequest) (*pb.DeleteRangeResponse, error) {
	ctx, header := withLastHeader(ctx)
	err := d.DeleteEndpoint(ctx, string(request.Key), rangeOptions(request.Key, request.RangeEnd)...)
	return &pb.DeleteRangeResponse{Header: header.Load()}, err
}

func updateEndpoints(ctx context.Context, d *directory, request *pb.TxnRequest) (*pb.TxnResponse, error) {
	response := &pb.TxnResponse{Succeeded: true}
	updates, err := convertAll(request.Success, func(operation *pb.RequestOp) (*endpoints.UpdateWithOpts, error) {
		switch request := requestIn(operation).(type) {
		case *pb.PutRequest:
			response.Responses = append(response.Responses, responseOperation(&pb.PutResponse{}))
			endpoint, lease := endpointIn(request)
			return endpoints.NewAddUpdateOpts(string(request.Key), endpoint, lease), nil
		case *pb.DeleteRangeRequest:
			response.Responses = append(response.Responses, responseOperation(&pb.DeleteRangeResponse{}))
			return endpoints.NewDeleteUpdateOpts(string(request.Key), rangeOptions(request.Key, request.RangeEnd)...), nil
		default:
			return nil, errInexpressible
		}
	})
	if err != nil || len(request.Compare) > 0 {
		return nil, errInexpressible
	}
	ctx, header := withLastHeader(ctx)
	err = d.Update(ctx, updates)
	response.Header = header.Load()
	return response, err
}
