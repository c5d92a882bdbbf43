// explain/bug-report/go-fault-helpers.ts: the Go code with which an exported test causes faults and races. See go-helpers.ts.

import {SECOND_US} from '../../base/time-units.ts';
import {CALL_US} from '../script/script.ts';
import {CRASH_BEGINS} from './crash-sign.ts';

const SIGNAL = `
func (c *OwnCluster) signal(name string, signal os.Signal) {
	if c.procs[name].IsRunning() {
		require.NoError(c.t, c.started[name][len(c.started[name])-1].Signal(signal))
	}
}
`;

const RELAY = `
// relay passes on the connections between members. The function that it returns cuts links, such as "m1-m2", and mends
// all others. The proxy of the framework cannot do that, because it does not know who has dialled.
func (c *OwnCluster) relay() func(links ...string) {
	var cut atomic.Value
	cut.Store([]string{})
	header := regexp.MustCompile(\`(?i)x-peerurls: \\S*:(\\d+)\`)
	names := map[string]string{}
	for _, name := range c.names {
		names[c.procs[name].Config().PeerURL.Port()] = name
	}
	for port, name := range names {
		number, _ := strconv.Atoi(port)
		behind := "127.0.0.1:" + strconv.Itoa(number+2)
		cfg := c.procs[name].Config()
		cfg.Args = append(cfg.Args, "--listen-peer-urls=http://"+behind)
		listener, err := net.Listen("tcp", "127.0.0.1:"+port)
		require.NoError(c.t, err)
		c.t.Cleanup(func() { listener.Close() })
		carry := func(from, to net.Conn, sender *atomic.Value) {
			defer from.Close()
			defer to.Close()
			data := make([]byte, 1<<16)
			for size, err := from.Read(data); err == nil; size, err = from.Read(data) {
				if match := header.FindSubmatch(data[:size]); match != nil {
					sender.CompareAndSwap(nil, names[string(match[1])])
				}
				other, _ := sender.Load().(string)
				if slices.Contains(cut.Load().([]string), min(name, other)+"-"+max(name, other)) {
					return
				}
				_, _ = to.Write(data[:size])
			}
		}
		go func() {
			for near, err := listener.Accept(); err == nil; near, err = listener.Accept() {
				far, err := net.Dial("tcp", behind)
				if err != nil {
					near.Close()
					continue
				}
				var sender atomic.Value
				go carry(near, far, &sender)
				go carry(far, near, &sender)
			}
		}()
	}
	return func(links ...string) { cut.Store(links) }
}
`;

const LOAD = `
// load lets several clients send over and over, with these pairs of metadata, until the test ends.
func (c *OwnCluster) load(name string, pairs []string, send func(context.Context, *grpc.ClientConn)) {
	conn := c.dial(name)
	all, cancel := context.WithCancel(metadata.AppendToOutgoingContext(context.Background(), pairs...))
	var clients sync.WaitGroup
	c.t.Cleanup(func() {
		cancel()
		clients.Wait()
	})
	for range 8 {
		clients.Add(1)
		go func() {
			defer clients.Done()
			for all.Err() == nil {
				ctx, cancel := context.WithTimeout(all, ${CALL_US / SECOND_US}*time.Second)
				send(ctx, conn)
				cancel()
			}
		}()
	}
}
`;

const BURST = `
// burst sends so many requests at once, with these pairs of metadata, and gives them up after the timeout.
func (c *OwnCluster) burst(name string, count int64, timeout time.Duration, pairs []string, send func(context.Context, *grpc.ClientConn, int64)) {
	conn := c.conn(name)
	ctx, cancel := context.WithTimeout(metadata.AppendToOutgoingContext(context.Background(), pairs...), timeout)
	defer cancel()
	var clients sync.WaitGroup
	for turn := range count {
		clients.Add(1)
		go func() {
			defer clients.Done()
			send(ctx, conn, turn)
		}()
	}
	clients.Wait()
}
`;

const CRASHES = `
// crashes has the log of each process from the line on that reports a crash.
func (c *OwnCluster) crashes() (text string) {
	begins := regexp.MustCompile(\`${CRASH_BEGINS}\`)
	for _, proc := range slices.Concat(slices.Collect(maps.Values(c.started))...) {
		lines := proc.Lines()
		if at := slices.IndexFunc(lines, begins.MatchString); at >= 0 {
			text += strings.Join(lines[at:], "")
		}
	}
	return text
}
`;

const UNPACK = `
// unpack gives the member a file as the run has left it. The files name simulated peers, so a proxy at which nothing
// listens keeps the member from dialling them.
func (c *OwnCluster) unpack(name, path string, size int64, packed string) {
	nowhere := "http://127.0.0.1:" + strconv.Itoa(c.port+5*len(c.names))
	c.procs[name].Config().EnvVars = map[string]string{"HTTP_PROXY": nowhere, "HTTPS_PROXY": nowhere}
	reader, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(packed)))
	require.NoError(c.t, err)
	data, err := io.ReadAll(reader)
	require.NoError(c.t, err)
	path = filepath.Join(c.procs[name].Config().DataDirPath, path)
	require.NoError(c.t, os.MkdirAll(filepath.Dir(path), 0o700))
	require.NoError(c.t, os.WriteFile(path, data, 0o600))
	require.NoError(c.t, os.Truncate(path, size))
}
`;

export const GO_FAULT_HELPERS: readonly (readonly [call: string, code: string])[] = [
  ['c.unpack(', UNPACK],
  ['c.signal(', SIGNAL],
  ['c.relay(', RELAY],
  ['c.load(', LOAD],
  ['c.burst(', BURST],
  ['c.crashes(', CRASHES],
];
