// For the packages whose requests are not those of their callers: leasing, STM and naming. They get the requests for keys
// under /PACKAGE/, and have clients whose writes are reported, so that the history has each write as a member got it.
// history/package-calls.ts picks the same requests.

package main

import (
	"bytes"
	"context"
	"hash/fnv"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
)

// Instances of a package share nothing but the cluster, as if they were in different processes.
const instanceCount = 2

func withoutCall(ctx context.Context) context.Context {
	return context.WithValue(ctx, callKey{}, nil)
}

// ownKeys gives the requests for the keys of the package to own, and all others to usual.
func ownKeys[Request, Response any](own, usual unaryCall[Request, Response]) handler {
	return unary(func(c *call, client *clientv3.Client, request *Request) (*Response, error) {
		prefix := []byte("/" + c.settings.packages.name + "/")
		isOwn := slices.ContainsFunc(spansOf(request), func(s span) bool { return bytes.HasPrefix(*s.key, prefix) })
		if !isOwn || c.header(rpctypes.TokenFieldNameGRPC) != "" || c.user.hasCertificate {
			return usual(c, client, request)
		}
		// The same request goes to the same instance, also in a plan that has been shrunk.
		hash := fnv.New32a()
		hash.Write(append(wireFormOf(request), c.member...))
		instance, err := c.clients.withKey(c.ctx, clientKey{instance: 1 + int(hash.Sum32()>>8)%instanceCount})
		if err != nil {
			return nil, err
		}
		c.ctx = withoutCall(c.ctx)
		response, err := own(c, instance, request)
		if err == errInexpressible {
			return nil, status.Errorf(codes.Unimplemented, "%s cannot express the request", c.settings.packages.name)
		}
		return response, err
	})
}

// wireFormOf is for the messages of all releases: up to etcd 3.6, they come from another generator.
func wireFormOf(message any) []byte {
	var form []byte
	var err error
	if older, ok := message.(interface{ Marshal() ([]byte, error) }); ok {
		form, err = older.Marshal()
	} else {
		form, err = proto.Marshal(message.(proto.Message))
	}
	if err != nil {
		panic(err)
	}
	return append([]byte{}, form...)
}

// reportWrite does nothing for a request that cannot write. The result must be called when the request has ended.
func reportWrite(method string, request any) (ended func(response any, err error)) {
	switch request.(type) {
	case *pb.PutRequest, *pb.DeleteRangeRequest, *pb.TxnRequest, *pb.LeaseGrantRequest, *pb.LeaseRevokeRequest:
	default:
		return func(any, error) {}
	}
	id := nextID()
	report("writing", facts{"id": id, "method": method, "request": wireFormOf(request)})
	return func(response any, err error) {
		report("written", facts{"id": id, "response": wireFormOf(response), "error": errorFacts(err)})
	}
}
