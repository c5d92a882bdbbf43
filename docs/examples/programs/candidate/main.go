// A server of which one replica leads. GET /leader says whether this one acts as the leader.
// Without -ask it has a classic bug: it still acts as the leader after its lease has expired.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

// The key with which this replica was elected.
var ownKey atomic.Pointer[string]

// campaign returns when the session has ended.
func campaign(client *clientv3.Client) error {
	session, err := concurrency.NewSession(client, concurrency.WithTTL(3))
	if err != nil {
		return err
	}
	defer session.Close()
	election := concurrency.NewElection(session, "/election")
	if err := election.Campaign(session.Ctx(), "candidate"); err != nil {
		return err
	}
	key := election.Key()
	ownKey.Store(&key)
	<-session.Done()
	return nil
}

func main() {
	ask := flag.Bool("ask", false, "ask etcd each time before acting as the leader")
	flag.Parse()
	client, err := clientv3.New(clientv3.Config{
		Endpoints:            strings.Split(os.Getenv("ETCDCTL_ENDPOINTS"), ","),
		DialKeepAliveTime:    10 * time.Second,
		DialKeepAliveTimeout: 5 * time.Second,
	})
	if err != nil {
		log.Fatal(err)
	}
	go func() {
		for {
			log.Println("the session has ended:", campaign(client))
			time.Sleep(time.Second)
		}
	}()
	http.HandleFunc("/leader", func(response http.ResponseWriter, request *http.Request) {
		key := ownKey.Load()
		leads := key != nil
		if leads && *ask {
			ctx, cancel := context.WithTimeout(request.Context(), 200*time.Millisecond)
			defer cancel()
			own, err := client.Get(ctx, *key)
			leads = err == nil && own.Count == 1
		}
		fmt.Fprint(response, leads)
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
