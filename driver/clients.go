// The clients of the driver: one for each user, which is created once and shared, as the package's documentation asks.

package main

import (
	"context"
	"net"
	"slices"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	dialTimeout = 5 * time.Second
	// gRPC allows no shorter time between pings.
	pingInterval = 10 * time.Second
	pingTimeout  = 2 * time.Second
)

// credentials are empty for a caller without a login.
type credentials struct {
	name, password string
	// The user has no password, and logs in by the common name of a certificate.
	hasCertificate bool
}

type clientKey struct {
	user credentials
	// member is empty for a client with all endpoints.
	member string
	// instance is not 0 for a client that belongs to a package (own_calls.go).
	instance int
}

// creation is a client that may still be logging in.
type creation struct {
	done   chan struct{}
	client *clientv3.Client
	err    error
}

type clients struct {
	settings settings

	mutex   sync.Mutex
	members []string
	created map[clientKey]*creation
	// shared has the clients with all endpoints, in the order of their creation.
	shared []*clientv3.Client
	owners map[string]credentials
}

func newClients(given settings) *clients {
	all := &clients{settings: given, created: map[clientKey]*creation{}, owners: map[string]credentials{"": {}}}
	for _, endpoint := range given.endpoints {
		host, _, _ := net.SplitHostPort(endpoint)
		all.members = append(all.members, host)
	}
	return all
}

// endpointOf is where the client reaches a member.
func (all *clients) endpointOf(member string) string {
	if all.settings.tlsFolder != "" {
		return "https://" + tlsAddressOf(member)
	}
	return "http://" + plainAddressOf(member)
}

func (all *clients) endpointsOf(members []string) []string {
	var endpoints []string
	for _, member := range members {
		endpoints = append(endpoints, all.endpointOf(member))
	}
	return endpoints
}

// meet adds a member that has joined the cluster to the endpoints.
func (all *clients) meet(member string) {
	all.mutex.Lock()
	defer all.mutex.Unlock()
	if slices.Contains(all.members, member) {
		return
	}
	all.members = append(all.members, member)
	for _, client := range all.shared {
		client.SetEndpoints(all.endpointsOf(all.members)...)
	}
}

// loggedIn notes that calls with this token are those of an application with this name and password.
func (all *clients) loggedIn(token string, user credentials) {
	all.mutex.Lock()
	defer all.mutex.Unlock()
	all.owners[token] = user
}

// ownerOf returns false for a token that no login through this process has given.
func (all *clients) ownerOf(token string) (credentials, bool) {
	all.mutex.Lock()
	defer all.mutex.Unlock()
	user, isKnown := all.owners[token]
	return user, isKnown
}

// of returns the user's client. With a member, that is its only endpoint.
func (all *clients) of(ctx context.Context, user credentials, member string) (*clientv3.Client, error) {
	return all.withKey(ctx, clientKey{user: user, member: member})
}

func (all *clients) withKey(ctx context.Context, key clientKey) (*clientv3.Client, error) {
	all.mutex.Lock()
	made := all.created[key]
	if made == nil {
		made = &creation{done: make(chan struct{})}
		all.created[key] = made
		members := slices.Clone(all.members)
		if key.member != "" {
			members = []string{key.member}
		}
		go all.create(key, members, made)
	}
	all.mutex.Unlock()
	select {
	case <-made.done:
		return made.client, made.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (all *clients) create(key clientKey, members []string, made *creation) {
	defer close(made.done)
	seen := newObserver()
	seen.reportsWrites = key.instance != 0
	config := all.settings.config
	config.Context = context.WithValue(context.Background(), observerKey{}, seen)
	config.Endpoints = all.endpointsOf(members)
	config.Username = key.user.name
	config.Password = key.user.password
	config.DialTimeout = dialTimeout
	config.DialKeepAliveTime = pingInterval
	config.DialKeepAliveTimeout = pingTimeout
	config.DialOptions = append(seen.dialOptions(), dialOptions()...)
	if key.user.hasCertificate {
		config.Username = ""
	}
	if config.TLS, made.err = all.settings.tlsConfigOf(key.user); made.err == nil {
		made.client, made.err = clientv3.New(config)
	}
	all.mutex.Lock()
	defer all.mutex.Unlock()
	if made.err != nil {
		delete(all.created, key)
	} else if key.member == "" {
		all.shared = append(all.shared, made.client)
		if len(all.members) > len(members) {
			made.client.SetEndpoints(all.endpointsOf(all.members)...)
		}
	}
}
