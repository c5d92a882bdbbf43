// A server of which one replica leads. GET /leader says whether this one acts as the leader.
// Without -ask it has a classic bug: it never notices that its lease has expired.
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

func main() {
	ask := flag.Bool("ask", false, "ask etcd each time before acting as the leader")
	flag.Parse()
	client, err := clientv3.New(clientv3.Config{Endpoints: strings.Split(os.Getenv("ETCDCTL_ENDPOINTS"), ",")})
	if err != nil {
		log.Fatal(err)
	}
	session, err := concurrency.NewSession(client, concurrency.WithTTL(3))
	if err != nil {
		log.Fatal(err)
	}
	election := concurrency.NewElection(session, "/election")
	var isElected atomic.Bool
	go func() {
		if err := election.Campaign(context.Background(), "candidate"); err != nil {
			log.Fatal(err)
		}
		isElected.Store(true)
	}()
	http.HandleFunc("/leader", func(response http.ResponseWriter, request *http.Request) {
		leads := isElected.Load()
		if leads && *ask {
			ctx, cancel := context.WithTimeout(request.Context(), 200*time.Millisecond)
			defer cancel()
			own, err := client.Get(ctx, election.Key())
			leads = err == nil && own.Count == 1
		}
		fmt.Fprint(response, leads)
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
