// explain/bug-report/go-race-judges.ts: the Go code with which an exported test repeats a request beside a load, and judges each
// response. No model says what is right while writes go on, so each judge compares etcd with itself. See go-helpers.ts.

import {SECOND_US} from '../../base/time-units.ts';
import {type ActionOf, CALL_US} from '../script/script.ts';

const RACE_SECONDS = 10;

const OVER_AND_OVER = `
// overAndOver lets several clients try until one has a complaint, and returns that. A try that gets no response has none.
func (c *OwnCluster) overAndOver(name string, pairs []string, try func(context.Context, *grpc.ClientConn) (string, error)) string {
	conn := c.conn(name)
	all, cancel := context.WithTimeout(metadata.AppendToOutgoingContext(context.Background(), pairs...), ${RACE_SECONDS}*time.Second)
	defer cancel()
	var complaint, problem atomic.Value
	var judged atomic.Int64
	var clients sync.WaitGroup
	for range 4 {
		clients.Add(1)
		go func() {
			defer clients.Done()
			for all.Err() == nil {
				ctx, end := context.WithTimeout(all, ${CALL_US / SECOND_US}*time.Second)
				if text, err := try(ctx, conn); err != nil {
					problem.Store(err.Error())
				} else if judged.Add(1); text != "" {
					complaint.Store(text)
					cancel()
				}
				end()
			}
		}()
	}
	clients.Wait()
	require.NotZero(c.t, judged.Load(), "each try has failed or timed out: %v", problem.Load())
	text, _ := complaint.Load().(string)
	return text
}
`;

const FIRST_EVENTS = `
// firstEvents watches on a new stream, and returns its first few events as one response.
func (c *OwnCluster) firstEvents(ctx context.Context, conn *grpc.ClientConn, req *pb.WatchCreateRequest) (*pb.WatchResponse, error) {
	stream, err := pb.NewWatchClient(conn).Watch(ctx)
	if err == nil {
		err = stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: req}})
	}
	all := &pb.WatchResponse{}
	for err == nil && len(all.Events) < 20 {
		var resp *pb.WatchResponse
		resp, err = stream.Recv()
		all.Events = append(all.Events, resp.GetEvents()...)
	}
	return all, err
}
`;

export const GO_RACE_HELPERS: readonly (readonly [call: string, code: string])[] = [
  ['c.overAndOver(', OVER_AND_OVER],
  ['c.firstEvents(', FIRST_EVENTS],
];

const RETURN_ERROR = ['if err != nil {', '\treturn "", err', '}'];

/** Each has `req`, the request of the action, which is a Range. `send`: the Go expression that sends it as the run did. */
export const JUDGES: Readonly<Record<ActionOf<'judge'>['judge'], (send: string) => readonly string[]>> = {
  'previous pair': () => [
    'resp, err := c.firstEvents(ctx, conn, &pb.WatchCreateRequest{Key: req.Key, PrevKv: true})',
    'for _, event := range resp.Events {',
    '\tif event.Kv.Version > 1 && event.PrevKv == nil {',
    '\t\treturn fmt.Sprint("the event at revision ", event.Kv.ModRevision, " lacks its previous pair"), nil',
    '\t}',
    '}',
    'return "", err',
  ],
  'every event': (send) => [
    `stored, err := ${send}`,
    'if err != nil || len(stored.Kvs) == 0 {',
    '\treturn "", cmp.Or(err, errors.New("the key is not written yet"))',
    '}',
    'resp, err := c.firstEvents(ctx, conn, &pb.WatchCreateRequest{Key: req.Key, StartRevision: stored.Kvs[0].ModRevision})',
    'for at, event := range resp.Events {',
    '\tif due := stored.Kvs[0].Version + int64(at); event.Kv.Version != due {',
    '\t\treturn fmt.Sprint("the watch has got version ", event.Kv.Version, " in the place of ", due), nil',
    '\t}',
    '}',
    'return "", err',
  ],
  'one revision': (send) => [
    `resp, err := ${send}`,
    ...RETURN_ERROR,
    'req.Revision, req.Serializable = resp.Header.Revision, false',
    'again, err := pb.NewKVClient(conn).Range(ctx, req)',
    ...RETURN_ERROR,
    'if got, right := fmt.Sprint(resp.Kvs), fmt.Sprint(again.Kvs); got != right {',
    '\treturn fmt.Sprint("the response has ", got, ", but at its revision the store had ", right), nil',
    '}',
    'return "", nil',
  ],
};
