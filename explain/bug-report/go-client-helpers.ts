// explain/bug-report/go-client-helpers.ts: the Go code with which an exported test starts an application of etcd's Go client, and reads
// what that reports of the client (history/driver-events.ts). See go-helpers.ts.

import type {Finding} from '../../history/findings/finding.ts';
import type {RuleName} from '../../history/findings/rules.ts';
import {LOSS_US, PATIENCE_US, PROXY} from '../script/script.ts';
import {constantPartOf} from './crash-sign.ts';
import {ADDRESSES_VARIABLE, MAIN_FILE} from './go-package.ts';

const START_CLIENT = `
// startClient starts the application in ${MAIN_FILE}. Afterwards, a request to "m1.${PROXY}" is made with clientv3, and goes to
// m1 if the method takes an endpoint.
func (c *OwnCluster) startClient(members []string, flags ...string) *expect.ExpectProcess {
	var addresses []string
	for _, name := range c.names {
		addresses = append(addresses, name+":2379="+cmp.Or(c.relayed[name], c.address(name)))
	}
	self, err := os.Executable()
	require.NoError(c.t, err)
	args := []string{self, "--endpoints=" + strings.Join(members, ":2379,") + ":2379", "--listen-addr=" + c.address("${PROXY}")}
	proc := c.spawn(append(args, flags...), map[string]string{"${ADDRESSES_VARIABLE}": strings.Join(addresses, " ")})
	require.NoError(c.t, c.await(members[0]+".${PROXY}"))
	return proc
}
`;

const LINK = `
// OwnLink is a relay between the proxy or client and the members.
type OwnLink struct {
	isCut, isLosing atomic.Bool
	conns           sync.Map
}

func (c *OwnCluster) link() *OwnLink {
	l := &OwnLink{}
	c.relayed = map[string]string{}
	carry := func(from, to net.Conn, canLose bool) {
		defer to.Close()
		data := make([]byte, 1<<16)
		for size, err := from.Read(data); err == nil && !l.isCut.Load(); size, err = from.Read(data) {
			if !canLose || !l.isLosing.Load() {
				_, _ = to.Write(data[:size])
			}
		}
	}
	for _, name := range c.names {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(c.t, err)
		c.t.Cleanup(func() { listener.Close() })
		c.relayed[name] = listener.Addr().String()
		go func() {
			for near, err := listener.Accept(); err == nil; near, err = listener.Accept() {
				far, err := net.Dial("tcp", c.address(name))
				if err != nil {
					near.Close()
					continue
				}
				l.conns.Store(near, nil)
				go carry(near, far, false)
				go carry(far, near, true)
			}
		}()
	}
	return l
}

// cut breaks all connections. If it lasts, it breaks new ones too.
func (l *OwnLink) cut(lasts bool) {
	l.isCut.Store(lasts)
	for conn := range l.conns.Range {
		conn.(net.Conn).Close()
	}
}

// loseResponse lets nothing come back from the members for a moment, and then breaks all connections.
func (l *OwnLink) loseResponse() {
	l.isLosing.Store(true)
	time.AfterFunc(${LOSS_US / 1_000}*time.Millisecond, func() {
		l.cut(false)
		l.isLosing.Store(false)
	})
}
`;

const BROKEN = `
// broken gives the client time, and returns what is still wrong then. judge gets each report of the application, and
// keeps what is wrong under any key.
func (c *OwnCluster) broken(judge func(event string, report map[string]any, wrong map[any]any)) map[any]any {
	for seconds := 1; ; seconds++ {
		time.Sleep(time.Second)
		wrong := map[any]any{}
		for _, line := range c.started["${PROXY}"][0].Lines() {
			var report map[string]any
			if text, isReport := strings.CutPrefix(line, "etcdsim: "); isReport && json.Unmarshal([]byte(text), &report) == nil {
				judge(report["event"].(string), report, wrong)
			}
		}
		if len(wrong) == 0 && seconds > 1 || seconds == ${PATIENCE_US / 1_000_000} {
			return wrong
		}
	}
}
`;

export const GO_CLIENT_HELPERS: readonly (readonly [call: string, code: string])[] = [
  ['c.startClient(', START_CLIENT],
  ['c.link(', LINK],
  ['c.broken(', BROKEN],
];

const wrongIf = (condition: string): string[] => [`if ${condition} {`, '\twrong[len(wrong)] = report', '}'];

/** What tells one breach of a promise from another. */
export const detailOf = ({detail, error = ''}: Finding): string | undefined => detail ?? constantPartOf(error);

/** A placeholder in the Go code of PROMISES, which the test replaces with detailOf() of its finding. */
export const DETAIL = '<detail>';

/** For the promises of the client that no response shows: the body of a judge for `broken`, as in checkers/client/. */
export const PROMISES: Readonly<Partial<Record<RuleName, readonly string[]>>> = {
  'context-outlived': [
    `if event == "outlives" && strings.HasSuffix(fmt.Sprint(report["what"]), ${DETAIL}) {`,
    '\twrong[report["id"]] = fmt.Sprint(report["what"], " has outlived its context")',
    '} else if event == "returned" {',
    '\tdelete(wrong, report["id"])',
    '}',
  ],
  'watch-closed-silently': wrongIf('event == "watch-closed" && report["error"] == nil'),
  'watch-not-resumed': wrongIf(
    `event == "watch-closed" && report["requiresLeader"] == false && strings.Contains(fmt.Sprint(report["error"]), "code:Unavailable") && strings.Contains(fmt.Sprint(report["error"]), ${DETAIL})`,
  ),
  'lease-keys-wrong': [
    'sorted := func(side any) string {',
    '\treturn fmt.Sprint(slices.Sorted(slices.Values(strings.FieldsFunc(fmt.Sprint(side), func(r rune) bool { return strings.ContainsRune("[ ]", r) }))))',
    '}',
    ...wrongIf('event == "lease-keys" && sorted(report["application"]) != sorted(report["member"])'),
  ],
  'ordering-gave-up': [
    'counts, _ := report["gaveUp"].(map[string]any)',
    ...wrongIf('counts != nil && counts["attemptCount"].(float64) < counts["endpointCount"].(float64)'),
  ],
};
