// explain/bug-report/go-watch-helpers.ts: the Go code with which an exported test watches. It writes the lines of eventsFact().
// See go-helpers.ts.

import {SECOND_US} from '../../base/time-units.ts';
import {CALL_US, EVENTS_US, LISTED_WATCHES_MAX} from '../script/script.ts';

const WATCH = `
// OwnStream keeps all responses of one stream of watches.
type OwnStream struct {
	client    pb.Watch_WatchClient
	cancel    context.CancelFunc
	created   chan struct{}
	mu        sync.Mutex
	responses []*pb.WatchResponse
}

func (c *OwnCluster) watch(name string, pairs ...string) *OwnStream {
	ctx, cancel := context.WithCancel(metadata.AppendToOutgoingContext(context.Background(), pairs...))
	c.t.Cleanup(cancel)
	client, err := pb.NewWatchClient(c.conn(name)).Watch(ctx, grpc.WaitForReady(false))
	require.NoError(c.t, err)
	s := &OwnStream{client: client, cancel: cancel, created: make(chan struct{}, 1000)}
	go func() {
		defer close(s.created)
		for resp, err := client.Recv(); err == nil; resp, err = client.Recv() {
			s.mu.Lock()
			s.responses = append(s.responses, resp)
			s.mu.Unlock()
			if resp.Created {
				s.created <- struct{}{}
			}
		}
	}()
	return s
}

// send waits until a new watch exists, so that it is older than the next request.
func (s *OwnStream) send(req *pb.WatchRequest) {
	if s.client.Send(req) == nil && req.GetCreateRequest() != nil {
		select {
		case <-s.created:
		case <-time.After(${CALL_US / SECOND_US} * time.Second):
		}
	}
}
`;

const SEND_MANY = `
// sendMany asks for so many watches at once, and waits until they exist.
func (s *OwnStream) sendMany(count int, req *pb.WatchRequest) {
	go func() {
		for range count {
			_ = s.client.Send(req)
		}
	}()
	late := time.After(${CALL_US / SECOND_US} * time.Second)
	for range count {
		select {
		case <-s.created:
		case <-late:
			return
		}
	}
}
`;

const EVENTS = `
// events waits for what is on its way, and longer if it has fewer lines than count. It describes all that each watch has received.
// Whether progress is reported depends on timing, so a notification only shows in an event that it has overtaken.
func (s *OwnStream) events(count int, hasHeaders bool) (lines []string) {
	for tries := 0; tries == 0 || len(lines) < count && tries < ${CALL_US / EVENTS_US}; tries++ {
		time.Sleep(${EVENTS_US / SECOND_US} * time.Second)
		lines = s.lines(hasHeaders)
	}
	return lines
}

func (s *OwnStream) lines(hasHeaders bool) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	byWatch, notified := map[int64][]string{}, map[int64]int64{}
	for _, resp := range s.responses {
		id := resp.WatchId
		add := func(text string) { byWatch[id] = append(byWatch[id], fmt.Sprintf("watch %d: %s", id, text)) }
		switch {
		case resp.CompactRevision != 0:
			add(fmt.Sprintf("compacted at revision %d", resp.CompactRevision))
		case resp.Canceled:
			add("cancelled")
		case resp.Created:
			add(map[bool]string{false: "created", true: fmt.Sprint("created at revision ", resp.Header.GetRevision())}[hasHeaders])
			notified[id] = 0
		case len(resp.Events) == 0:
			for one := range notified {
				if id == -1 || id == one {
					notified[one] = resp.Header.Revision
				}
			}
		}
		for _, event := range resp.Events {
			text := fmt.Sprintf("%s %s=%s at revision %d", event.Type, event.Kv.Key, event.Kv.Value, event.Kv.ModRevision)
			if event.PrevKv != nil {
				text += ", was " + string(event.PrevKv.Value)
			}
			if event.Kv.ModRevision <= notified[id] {
				text += ", after a notification of progress"
			}
			add(text)
		}
	}
	// Of many watches that have received the same, only the first is listed.
	lines, isListed := []string{}, map[string]bool{}
	for _, id := range slices.Sorted(maps.Keys(byWatch)) {
		all := strings.ReplaceAll(strings.Join(byWatch[id], "\\n"), fmt.Sprintf("watch %d: ", id), "")
		if len(byWatch) <= ${LISTED_WATCHES_MAX} || !isListed[all] {
			lines = append(lines, byWatch[id]...)
		}
		isListed[all] = true
	}
	return lines
}
`;

export const GO_WATCH_HELPERS: readonly (readonly [call: string, code: string])[] = [
  ['c.watch(', WATCH],
  ['.sendMany(', SEND_MANY],
  ['.events(', EVENTS],
];
