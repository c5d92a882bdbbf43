// Three workers hand out ticket numbers from a counter in etcd, under a lock. No number may be given out twice.
// Without -fence the program has a classic bug: a worker can still write after its lease has expired.
package tickets

import (
	"context"
	"flag"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

var fence = flag.Bool("fence", false, "write only as the owner of the lock")
var duration = flag.Duration("duration", 45*time.Second, "how long the workers run")

// takeTicket returns 0 if it got no ticket, or cannot know that.
func takeTicket(ctx context.Context, client *clientv3.Client) int {
	session, err := concurrency.NewSession(client, concurrency.WithTTL(2), concurrency.WithContext(ctx))
	if err != nil {
		return 0
	}
	defer session.Close()
	lock := concurrency.NewMutex(session, "/lock")
	if lock.Lock(ctx) != nil {
		return 0
	}
	counter, err := client.Get(ctx, "/counter")
	if err != nil {
		return 0
	}
	last := 0
	if len(counter.Kvs) > 0 {
		last, _ = strconv.Atoi(string(counter.Kvs[0].Value))
	}
	write := client.Txn(ctx)
	if *fence {
		write = write.If(lock.IsOwner())
	}
	result, err := write.Then(clientv3.OpPut("/counter", strconv.Itoa(last+1))).Commit()
	if err != nil || !result.Succeeded {
		return 0
	}
	return last + 1
}

func work(ctx context.Context, client *clientv3.Client, tickets chan<- int) {
	for ctx.Err() == nil {
		attempt, cancel := context.WithTimeout(ctx, 10*time.Second)
		if ticket := takeTicket(attempt, client); ticket > 0 {
			tickets <- ticket
		}
		cancel()
		time.Sleep(time.Second)
	}
}

func TestTicketsAreUnique(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), *duration)
	defer cancel()
	tickets := make(chan int)
	for range 3 {
		client, err := clientv3.New(clientv3.Config{Endpoints: strings.Split(os.Getenv("ETCDCTL_ENDPOINTS"), ",")})
		if err != nil {
			t.Fatal(err)
		}
		go work(ctx, client, tickets)
	}
	given := map[int]bool{}
	for {
		select {
		case ticket := <-tickets:
			if given[ticket] {
				t.Fatalf("ticket %d was given out twice", ticket)
			}
			given[ticket] = true
		case <-ctx.Done():
			t.Logf("%d tickets", len(given))
			return
		}
	}
}
