// tools/etcdctl-transcripts/commands.ts: the commands of etcdctl that a real and a served cluster get, in order.

export interface Call {
  /** The arguments, separated by spaces. `""` is an empty one; `{m2}` is the id of a member, `{port+7}` a port, `{tmp}` a folder. */
  readonly line: string;
  readonly input?: string;
  /** It runs for ever: it is ended when its output matches. */
  readonly until?: RegExp;
  /** The first group of `from` in the output is `{name}` in later commands, and in the transcript. */
  readonly keeps?: {readonly name: string; readonly from: RegExp};
  /** The first minor whose etcdctl has it. */
  readonly since?: string;
  /** Default: m1. */
  readonly on?: 'all' | 'm2';
  /** It is repeated while its output matches. */
  readonly unless?: RegExp;
}

const calls = (...lines: (string | Call)[]): Call[] => lines.map((line) => (typeof line === 'string' ? {line} : line));
const asRoot = (...lines: string[]): string[] => lines.map((line) => `${line} --user root:pw`);

/** For one member, and quick. */
export const FEW_CALLS: readonly Call[] = calls(
  'put a 1',
  'put b 2 -w json',
  'put a 3 --prev-kv',
  'put nokey --ignore-value',
  'get a --from-key --limit 1 -w fields',
  'get a --rev 99',
  {line: 'txn -w json', input: 'value("a") = "3"\n\nput t yes\nget a\n\nput t no\n\n'},
  {line: 'put big', input: 'x'.repeat(1_600_000)},
  {line: 'watch a --rev 2 --prev-kv', until: /\n3\n/},
  {line: 'lease grant 600', keeps: {name: 'lease', from: /lease (\w+) granted/}},
  'put k v --lease {lease}',
  'lease timetolive {lease} --keys',
  'lease keep-alive --once {lease}',
  'lease revoke {lease}',
  'lease revoke {lease}',
  'member list',
  // etcdctl 3.4 sends a URL as :authority here.
  'defrag',
  'snapshot save {tmp}/s.db',
);

const KEYS = calls(
  'put a --ignore-value',
  'put "" x',
  'get a',
  'get a -w json',
  'get a --rev 2',
  'get "" --prefix --keys-only',
  'get "" --prefix --sort-by MODIFY --order DESCEND',
  'get a --consistency s',
  'get a c --print-value-only --hex',
  {line: 'get "" --prefix --count-only -w fields', since: '3.5'},
  {line: 'txn', input: 'mod("a") > "99"\n\nput t yes\n\ndel t\nget t\n\n'},
  {line: 'txn', input: '\nput d 1\nput d 2\n\n\n'},
  {line: 'txn', input: `\n${Array.from({length: 129}, (_, i) => `put o${i} 1\n`).join('')}\n\n`},
  'del b --prev-kv',
  'del zz --prefix',
  {line: 'watch "" --prefix --rev 2 --prev-kv -w json', until: /\n/},
  {line: 'watch -i', input: 'watch b --rev 2\n', until: /DELETE\nb\n\n/},
  'lease list',
  'lease timetolive {lease}',
  'put k v --lease {lease}',
  'get k',
  'lease grant 99999999999',
  'lock mylock echo locked',
  'compaction 4 --physical',
  'compaction 3',
  'compaction 999',
  'get a --rev 2',
  'watch a --rev 2',
  {line: 'endpoint hashkv', on: 'all'},
  {line: 'endpoint status -w fields', on: 'all'},
  'endpoint health',
  'endpoint status --cluster -w json',
  'alarm list',
  'alarm disarm',
);

const USERS = calls(
  'auth enable',
  'user add root:pw',
  'user add root:pw',
  'user grant-role root root',
  'role add r',
  'role grant-permission r readwrite a --prefix',
  'role get r',
  'role list',
  'user add u:pw',
  'user grant-role u r',
  'user get u --detail',
  'user list',
  'auth enable',
  {line: 'auth status --user root:pw', since: '3.5'},
  'get a',
  'get a --user u:pw',
  'get b --user u:pw',
  'get a --user u:bad',
  'watch b --user u:pw',
  'user list --user u:pw',
  ...asRoot('role revoke-permission r a --prefix'),
  'put a 4 --user u:pw',
  ...asRoot('user delete root', 'role delete r', 'auth disable'),
);

/** A member is treated as connected after 5 s. etcd: HealthInterval. */
const unless = /unhealthy cluster/;

const MEMBERS = calls(
  'member list -w json',
  {line: 'member add m4 --peer-urls http://127.0.0.1:{port+1}', unless},
  {
    line: 'member add m4 --peer-urls http://127.0.0.1:{port+7}',
    keeps: {name: 'm4', from: /Member +(\w+) added/},
    unless,
  },
  'member update {m4} --peer-urls http://127.0.0.1:{port+9}',
  {line: 'member remove {m4}', unless},
  {
    line: 'member add m5 --learner --peer-urls http://127.0.0.1:{port+7}',
    keeps: {name: 'm5', from: /Member +(\w+) added/},
    since: '3.4',
    unless,
  },
  {line: 'member promote {m5}', since: '3.4'},
  {line: 'member remove {m5}', since: '3.4', unless},
  'member remove 1234',
  'move-leader {m2}',
  'move-leader {m3}',
  {line: 'move-leader {m1}', on: 'm2'},
  {line: 'downgrade validate 3.5', since: '3.6'},
  // Last: the end of its session is a write at a time of its own.
  {line: 'elect e1 me', until: /me\n/, keeps: {name: 'session', from: /e1\/(\w+)/}},
);

/** For three members, of which m1 leads. */
export const ALL_CALLS: readonly Call[] = [...FEW_CALLS, ...KEYS, ...USERS, ...MEMBERS];
