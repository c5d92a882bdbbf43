// explain/bug-report/go-helpers.ts: the Go code below an exported test, which operates its members and streams. It does
// what play-script.ts does in the simulation. A test gets only the helpers that it uses.
// `OwnCluster` and `OwnStream` get other names in each file, so that several tests fit into one package.

import {SECOND_US} from '../../base/time-units.ts';
import {CALL_US, MOVED, PATIENCE_US, PROXY} from '../script/script.ts';
import {GO_CLIENT_HELPERS} from './go-client-helpers.ts';
import {GO_FAULT_HELPERS} from './go-fault-helpers.ts';
import {GO_HTTP_HELPERS} from './go-http-helpers.ts';
import {GO_RACE_HELPERS} from './go-race-judges.ts';
import {GO_TLS_HELPERS} from './go-tls.ts';
import {GO_WATCH_HELPERS} from './go-watch-helpers.ts';

const seconds = (us: number): string => `${us / SECOND_US}*time.Second`;

export const GO_CLUSTER = `
// OwnCluster has a process of the framework for each name. None of them runs at first.
type OwnCluster struct {
	t     *testing.T
	port  int
	names []string
	procs map[string]e2e.EtcdProcess
	conns map[string]*grpc.ClientConn
	flags []string
	env   map[string]string
	// relayed has the addresses at which the proxy or client reaches members, if it does so through a relay.
	relayed map[string]string
	// started has each process of a name, also after its end.
	started map[string][]*expect.ExpectProcess
}

func newOwnCluster(t *testing.T, names ...string) *OwnCluster {
	port := 21000 + rand.Intn(11000)
	epc, err := e2e.InitEtcdProcessCluster(t, e2e.NewConfig(e2e.WithClusterSize(len(names)), e2e.WithKeepDataDir(true), e2e.WithBasePort(port)))
	require.NoError(t, err)
	c := &OwnCluster{t: t, port: port, names: names, procs: map[string]e2e.EtcdProcess{}, conns: map[string]*grpc.ClientConn{}}
	c.started = map[string][]*expect.ExpectProcess{}
	for i, name := range names {
		c.procs[name] = epc.Procs[i]
	}
	t.Cleanup(func() {
		for _, name := range names {
			c.stop(name, e2e.EtcdProcess.Kill)
		}
	})
	return c
}

// peerURL is where peers reach that member. With the suffix ${MOVED}, it is another URL for the same port.
func (c *OwnCluster) peerURL(name string) string {
	member, isMoved := strings.CutSuffix(name, "${MOVED}")
	url := c.procs[member].Config().PeerURL
	if isMoved {
		url.Host = "127.0.0.1:" + url.Port()
	}
	return url.String()
}

// configure sets the command line of the member's next start. Of two equal flags, etcd takes the last.
func (c *OwnCluster) configure(name, state string, initialCluster ...string) {
	cfg := c.procs[name].Config()
	cfg.Args = append(cfg.Args, "--name="+name, "--initial-cluster-state="+state)
	cfg.Args = append(cfg.Args, "--initial-cluster="+strings.Join(initialCluster, ","))
	cfg.Args = append(cfg.Args, c.flags...)
	if c.env != nil {
		cfg.EnvVars = maps.Collect(maps.All(cfg.EnvVars))
		maps.Copy(cfg.EnvVars, c.env)
	}
}

// start waits until the members serve. One without a quorum does not, which is no error.
func (c *OwnCluster) start(names ...string) error {
	ctx, cancel := context.WithTimeout(context.Background(), ${seconds(PATIENCE_US)})
	defer cancel()
	results := make(chan error)
	for _, name := range names {
		go func(proc e2e.EtcdProcess) {
			var err error
			if !proc.IsRunning() {
				err = proc.Start(ctx)
			}
			if proc.IsRunning() {
				err = nil
			}
			results <- err
		}(c.procs[name])
	}
	var all error
	for range names {
		all = errors.Join(all, <-results)
	}
	for _, name := range names {
		if proc := c.procs[name]; proc.IsRunning() {
			c.started[name] = append(c.started[name], proc.Logs().(*expect.ExpectProcess))
		}
	}
	return all
}

func (c *OwnCluster) stop(name string, signal func(e2e.EtcdProcess) error) {
	if conn := c.conns[name]; conn != nil {
		conn.Close()
		delete(c.conns, name)
	}
	if proc := c.procs[name]; proc.IsRunning() {
		require.NoError(c.t, signal(proc))
		require.NoError(c.t, proc.Wait(context.Background()))
	}
}
`;

const CONNECTION = `
// conn leads to one member. Unlike clientv3, it neither chooses another one nor repeats a call.
func (c *OwnCluster) conn(name string) *grpc.ClientConn {
	if c.conns[name] == nil {
		c.conns[name] = c.dial(name)
	}
	return c.conns[name]
}
`;

const DIAL = `
func (c *OwnCluster) dial(name string) *grpc.ClientConn {
	options := grpc.WithDefaultCallOptions(grpc.WaitForReady(true), grpc.MaxCallRecvMsgSize(math.MaxInt32))
	conn, err := grpc.NewClient("passthrough:///"+c.address(name), grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithAuthority(name), options)
	require.NoError(c.t, err)
	c.t.Cleanup(func() { conn.Close() })
	return conn
}
`;

const ADDRESS = `
// address is where clients reach a member, or the proxy.
func (c *OwnCluster) address(name string) string {
	if strings.HasSuffix(name, "${PROXY}") {
		return "127.0.0.1:" + strconv.Itoa(c.port+5*len(c.names))
	}
	return strings.TrimPrefix(c.procs[name].Config().ClientURL, "http://")
}
`;

const START_PROXY = `
// startProxy starts that command of etcd in front of these members. Afterwards, "${PROXY}" can stand for a member.
func (c *OwnCluster) startProxy(command string, members []string, flags ...string) *expect.ExpectProcess {
	var endpoints []string
	for _, name := range members {
		endpoints = append(endpoints, cmp.Or(c.relayed[name], c.address(name)))
	}
	args := []string{e2e.BinPath.Etcd, command, "start", "--endpoints=" + strings.Join(endpoints, ","), "--listen-addr=" + c.address("${PROXY}")}
	proc := c.spawn(append(args, flags...), nil)
	require.NoError(c.t, c.await("${PROXY}"))
	return proc
}
`;

const SPAWN = `
// spawn starts the process between the test and the members.
func (c *OwnCluster) spawn(args []string, env map[string]string) *expect.ExpectProcess {
	proc, err := e2e.SpawnCmd(args, env)
	require.NoError(c.t, err)
	c.started["${PROXY}"] = append(c.started["${PROXY}"], proc)
	c.t.Cleanup(func() {
		_ = proc.Signal(os.Kill)
		proc.Wait()
		_ = proc.Close()
	})
	return proc
}
`;

const CONTEXT = `
// ctx is for one call, with these pairs of metadata.
func (c *OwnCluster) ctx(pairs ...string) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), ${seconds(CALL_US)})
	c.t.Cleanup(cancel)
	return metadata.AppendToOutgoingContext(ctx, pairs...)
}
`;

const REPEAT = `
// repeat tries until there is no error, or until the time is over.
func (c *OwnCluster) repeat(try func() error) error {
	deadline := time.Now().Add(${seconds(PATIENCE_US).replace('*', ' * ')})
	for {
		if err := try(); err == nil || time.Now().After(deadline) {
			return err
		}
		time.Sleep(500 * time.Millisecond)
	}
}
`;

const AWAIT = `
// await waits until the member has a leader and has caught up. A denied read shows that too.
func (c *OwnCluster) await(name string) error {
	return c.repeat(func() error {
		_, err := pb.NewKVClient(c.conn(name)).Range(c.ctx(), &pb.RangeRequest{Key: []byte("any")})
		if code := status.Code(err); code == codes.Unavailable || code == codes.DeadlineExceeded {
			return err
		}
		return nil
	})
}
`;

const MEMBER_ID = `
func (c *OwnCluster) memberID(name string) uint64 {
	resp, err := pb.NewMaintenanceClient(c.conn(name)).Status(c.ctx(), &pb.StatusRequest{})
	require.NoError(c.t, err)
	return resp.Header.MemberId
}
`;

const LEAD = `
// lead makes that member the leader. Only the present leader accepts the request.
func (c *OwnCluster) lead(id uint64, among ...string) {
	var err error
	for _, name := range among {
		if _, err = pb.NewMaintenanceClient(c.conn(name)).MoveLeader(c.ctx(), &pb.MoveLeaderRequest{TargetID: id}); err == nil {
			break
		}
	}
	require.NoError(c.t, err)
}
`;

const KEEP_ALIVE = `
func (c *OwnCluster) keepAlive(ctx context.Context, conn *grpc.ClientConn, req *pb.LeaseKeepAliveRequest) (*pb.LeaseKeepAliveResponse, error) {
	stream, err := pb.NewLeaseClient(conn).LeaseKeepAlive(ctx)
	if err != nil {
		return nil, err
	}
	// If this fails, Recv has the reason.
	_ = stream.Send(req)
	return stream.Recv()
}
`;

const RANGE_STREAM = `
// rangeStream joins the parts of the response: each has some keys, and one has the other fields.
func (c *OwnCluster) rangeStream(ctx context.Context, conn *grpc.ClientConn, req *pb.RangeRequest) (*pb.RangeResponse, error) {
	stream, err := pb.NewKVClient(conn).RangeStream(ctx, req)
	whole := &pb.RangeResponse{}
	for err == nil {
		var part *pb.RangeStreamResponse
		if part, err = stream.Recv(); err == nil {
			one := part.RangeResponse
			whole.Kvs = append(whole.Kvs, one.GetKvs()...)
			if one.GetHeader() != nil {
				whole.Header = one.Header
			}
			whole.Count, whole.More = max(whole.Count, one.GetCount()), whole.More || one.GetMore()
		}
	}
	if errors.Is(err, io.EOF) {
		return whole, nil
	}
	return nil, err
}
`;

const SNAPSHOT = `
// snapshot reads the stream to its end.
func (c *OwnCluster) snapshot(ctx context.Context, conn *grpc.ClientConn, req *pb.SnapshotRequest) (last *pb.SnapshotResponse, err error) {
	stream, err := pb.NewMaintenanceClient(conn).Snapshot(ctx, req)
	for err == nil {
		last, err = stream.Recv()
	}
	if errors.Is(err, io.EOF) {
		return last, nil
	}
	return nil, err
}
`;

const USE_PROGRAM = `
// useProgram chooses the program of the member's next start: the build under test, or another release from the PATH.
func (c *OwnCluster) useProgram(name, program string) {
	path := e2e.BinPath.Etcd
	if program != "etcd" {
		var err error
		path, err = exec.LookPath(program)
		require.NoError(c.t, err)
	}
	c.procs[name].Config().ExecPath = path
}
`;

const MEMBERS = `
// members describes each member without its id and its port, which differ between runs.
func (c *OwnCluster) members(members []*pb.Member) (lines []string) {
	names := map[string]string{}
	for _, name := range c.names {
		names[c.peerURL(name)], names[c.peerURL(name+"${MOVED}")] = name, name+"${MOVED}"
	}
	for _, member := range members {
		role := "voter"
		if member.IsLearner {
			role = "learner"
		}
		var at []string
		for _, url := range member.PeerURLs {
			at = append(at, names[url])
		}
		lines = append(lines, role+" at "+strings.Join(at, " and "))
	}
	return lines
}
`;

const LEASES = `
func (c *OwnCluster) leases(leases []*pb.LeaseStatus) (ids []int64) {
	for _, lease := range leases {
		ids = append(ids, lease.ID)
	}
	return ids
}
`;

/** Each by the call that needs it. A helper uses only those after it. */
export const GO_HELPERS: readonly (readonly [call: string, code: string])[] = [
  ...GO_CLIENT_HELPERS,
  ...GO_FAULT_HELPERS,
  ...GO_RACE_HELPERS,
  ...GO_HTTP_HELPERS,
  ...GO_TLS_HELPERS,
  ['c.useProgram(', USE_PROGRAM],
  ['c.rangeStream(', RANGE_STREAM],
  ['c.snapshot(', SNAPSHOT],
  ['c.startProxy(', START_PROXY],
  ['c.spawn(', SPAWN],
  ['c.memberID(', MEMBER_ID],
  ['c.lead(', LEAD],
  ['c.await(', AWAIT],
  ['c.repeat(', REPEAT],
  ['c.keepAlive(', KEEP_ALIVE],
  ['c.members(', MEMBERS],
  ['c.leases(', LEASES],
  ...GO_WATCH_HELPERS,
  ['c.conn(', CONNECTION],
  ['c.dial(', DIAL],
  ['c.address(', ADDRESS],
  ['c.ctx(', CONTEXT],
];

/** In the groups of etcd's style. Each is imported if the code uses its last part, or its name before the space. */
export const GO_IMPORTS: readonly (readonly string[])[] = [
  [
    'cmp',
    'compress/gzip',
    'context',
    'crypto/ecdsa',
    'crypto/elliptic',
    'cryptorand crypto/rand',
    'crypto/tls',
    'crypto/x509',
    'encoding/base64',
    'encoding/json',
    'encoding/pem',
    'errors',
    'fmt',
    'io',
    'maps',
    'math',
    'math/big',
    'math/rand',
    'net',
    'net/http',
    'os',
    'os/exec',
    'path/filepath',
    'regexp',
    'slices',
    'strconv',
    'strings',
    'sync',
    'sync/atomic',
    'syscall',
    'testing',
    'time',
  ],
  [
    'github.com/stretchr/testify/require',
    'google.golang.org/grpc',
    'google.golang.org/grpc/codes',
    'google.golang.org/grpc/credentials/insecure',
    'google.golang.org/grpc/metadata',
    'google.golang.org/grpc/status',
  ],
  [
    'go.etcd.io/etcd/api/v3/authpb',
    'pb go.etcd.io/etcd/api/v3/etcdserverpb',
    'go.etcd.io/etcd/pkg/v3/expect',
    'go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb',
    'go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb',
    'go.etcd.io/etcd/tests/v3/framework/e2e',
  ],
];
