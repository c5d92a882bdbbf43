// The services Lock and Election, with the package concurrency. Each call has a session of its own on the caller's lease.

package main

import (
	"context"
	"fmt"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
)

func init() {
	// Unlock is relayed, because a Mutex can only release the key that it has acquired itself.
	register("v3lockpb.Lock", map[string]handler{"Lock": unary(lock)})
	register("v3electionpb.Election", map[string]handler{
		"Campaign": unary(campaign),
		"Proclaim": unary(proclaim),
		"Resign":   unary(resign),
		"Leader":   unary(leader),
		"Observe":  withRequest(observe),
	})
}

// An election needs a session also where it only reads. No lease has this id.
const absentLease = -1

// inSession keeps the lease alive while do runs. Without a lease, the session gets a new one.
func inSession(c *call, client *clientv3.Client, lease int64, do func(*concurrency.Session) error) error {
	ctx, cancel := context.WithCancel(c.ctx)
	defer cancel()
	session, err := concurrency.NewSession(client, concurrency.WithLease(clientv3.LeaseID(lease)), concurrency.WithContext(ctx))
	if err != nil {
		return err
	}
	closed := reportKeeping(ctx, c, client, int64(session.Lease()))
	go func() {
		<-session.Done()
		closed()
	}()
	return do(session)
}

// waiting reports whether a wait that the caller has given up has tried to delete its key.
func waiting(c *call, session *concurrency.Session, name []byte, wait func() error) error {
	seen := observerOf(session.Client())
	key := fmt.Sprintf("%s/%x", name, session.Lease())
	before, hadGranted := seen.deletionsOf(key), c.attempts.hasSucceeded()
	err := wait()
	if err != nil && c.ctx.Err() != nil && !hadGranted && c.attempts.hasSucceeded() {
		report("abandoned", facts{"method": c.method, "key": key, "deletionCount": seen.deletionsOf(key) - before})
	}
	return err
}

func lock(c *call, client *clientv3.Client, request *v3lockpb.LockRequest) (*v3lockpb.LockResponse, error) {
	response := &v3lockpb.LockResponse{}
	return response, inSession(c, client, request.Lease, func(session *concurrency.Session) error {
		mutex := concurrency.NewMutex(session, string(request.Name))
		err := waiting(c, session, request.Name, func() error { return mutex.Lock(c.ctx) })
		response.Header, response.Key = mutex.Header(), []byte(mutex.Key())
		return err
	})
}

func campaign(c *call, client *clientv3.Client, request *v3electionpb.CampaignRequest) (*v3electionpb.CampaignResponse, error) {
	response := &v3electionpb.CampaignResponse{}
	return response, inSession(c, client, request.Lease, func(session *concurrency.Session) error {
		election := concurrency.NewElection(session, string(request.Name))
		err := waiting(c, session, request.Name, func() error { return election.Campaign(c.ctx, string(request.Value)) })
		response.Header = election.Header()
		response.Leader = &v3electionpb.LeaderKey{
			Name: request.Name, Key: []byte(election.Key()), Rev: election.Rev(), Lease: int64(session.Lease()),
		}
		return err
	})
}

func asLeader(c *call, client *clientv3.Client, key *v3electionpb.LeaderKey, do func(*concurrency.Election) error) error {
	if key == nil {
		return errInexpressible
	}
	return inSession(c, client, key.Lease, func(session *concurrency.Session) error {
		return do(concurrency.ResumeElection(session, string(key.Name), string(key.Key), key.Rev))
	})
}

func proclaim(c *call, client *clientv3.Client, request *v3electionpb.ProclaimRequest) (*v3electionpb.ProclaimResponse, error) {
	response := &v3electionpb.ProclaimResponse{}
	return response, asLeader(c, client, request.Leader, func(election *concurrency.Election) error {
		err := election.Proclaim(c.ctx, string(request.Value))
		response.Header = election.Header()
		return err
	})
}

func resign(c *call, client *clientv3.Client, request *v3electionpb.ResignRequest) (*v3electionpb.ResignResponse, error) {
	response := &v3electionpb.ResignResponse{}
	return response, asLeader(c, client, request.Leader, func(election *concurrency.Election) error {
		err := election.Resign(c.ctx)
		response.Header = election.Header()
		return err
	})
}

func leader(c *call, client *clientv3.Client, request *v3electionpb.LeaderRequest) (*v3electionpb.LeaderResponse, error) {
	response := &v3electionpb.LeaderResponse{}
	return response, inSession(c, client, absentLease, func(session *concurrency.Session) error {
		found, err := concurrency.NewElection(session, string(request.Name)).Leader(c.ctx)
		if err == nil {
			response.Header, response.Kv = found.Header, found.Kvs[0]
		}
		return err
	})
}

func observe(c *call, client *clientv3.Client, request *v3electionpb.LeaderRequest) error {
	return inSession(c, client, absentLease, func(session *concurrency.Session) error {
		for found := range concurrency.NewElection(session, string(request.Name)).Observe(c.ctx) {
			if err := c.stream.SendMsg(&v3electionpb.LeaderResponse{Header: found.Header, Kv: found.Kvs[0]}); err != nil {
				return err
			}
		}
		return nil
	})
}
