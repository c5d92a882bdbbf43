// Users' accept files and states contain these names.
import {expect, test} from 'vitest';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {RULES} from '../../history/findings/rules.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {AcceptedFailures, acceptedLines, parseAccepted} from '../results/accepted-failures.ts';
import {bug, STALE} from '../testing/fake-shards.ts';
import {isNameOfCure, isNameOfFinding, NAME_PATTERN, nameOfCure, nameOfFinding, printedNameOf} from './names.ts';

const exit = (error: string) => ({check: 'panic', rule: 'member-exited', message: error, error}) as const;
const assertion = (message: string) => ({check: 'expectation', rule: 'case-failed', message}) as const;

test.each([
  [STALE, 'stale-read'],
  [exit('m2: tocommit(17) is out of range'), 'member-exited-member-tocommit-is-out-of-range'],
  [exit('m3: tocommit(4) is out of range'), 'member-exited-member-tocommit-is-out-of-range'],
  [exit('../../x\n<b>'), 'member-exited-x-b'],
  [assertion('expected 2, received 1 (lease.case.ts:12)'), 'case-my-lease-line-12'],
  [assertion('step 3 (get): answer.count is 1, expected 2'), 'case-my-lease-step-3'],
  [assertion('key 7 is missing'), 'case-my-lease-key-is-missing'],
])('%j is named %s', (finding, name) => {
  expect(nameOfFinding(finding, 'cases/My lease.case.ts')).toBe(name);
  expect(parseAccepted(`${name}  any text\r\n`, 'a.txt')).toEqual([name]);
});

const rebuilt = (part: string): Finding =>
  finding('rebuilt-state-differs', {
    member: 'm2',
    occasion: 'start',
    part,
    source: 'its database',
    own: ['7'],
    due: [],
  });

const PAIR = {key: 'a', value: '1', createRevision: 2, modRevision: 2, version: 1};
const range = (changes: object, count = 1) => ({kind: 'range', kvs: [{...PAIR, ...changes}], count, more: false});
const misfit = (response: object): Finding => {
  const operation = {id: 1, client: 0, request: {kind: 'range', key: 'a'}, callUs: 0, outcome: {kind: 'open'}};
  return finding('response-does-not-fit', {
    operation,
    isWrite: false,
    revision: 2,
    response,
    expected: range({}),
  } as never);
};

const wrongValue = (got: unknown, expected: unknown): Finding =>
  finding('audit-wrong-value', {index: 1, line: 'audit', what: 'a read', expectation: 'read', got, expected});

const STACK = [
  'goroutine 81 [running]:',
  'go.etcd.io/etcd/pkg/v3/schedule.(*fifo).executeJob.func1()',
  '\tgo.etcd.io/etcd/pkg/v3/schedule/schedule.go:202 +0x21d',
  'panic({0x10f2a40?, 0x1c4e8b0?})',
  '\truntime/panic.go:783 +0x132',
  'sync/atomic.(*Int32).Add(...)',
  '\tsync/atomic/type.go:88',
  'go.etcd.io/etcd/server/v3/storage/mvcc.(*store).countKeys.func2({0x13a1c58, 0xc0001a2000}, 0x0)',
  '\tgo.etcd.io/etcd/server/v3/storage/mvcc/kvstore.go:41 +0x1f',
].join('\n');
const crash = (error: string): Finding =>
  finding('member-exited', {member: 'm1', release: '3.6.0', error, stack: STACK});

const late = finding('waited-too-long', {
  ...{index: 2, line: 'wait', step: 'wait'},
  failure: {kind: 'late', limitUs: 1, cause: {kind: 'member-without-leader', member: 'm3'}},
});

test.each<[name: string, found: Finding]>([
  ['rebuilt-state-differs.key-index-at-start', rebuilt('key index')],
  ['response-does-not-fit.count', misfit(range({}, 2))],
  ['response-does-not-fit.create-revision', misfit(range({createRevision: 1}))],
  ['response-does-not-fit.keys', misfit(range({value: '0', modRevision: 1}))],
  ['audit-wrong-value-read.kvs-version', wrongValue({kvs: [PAIR, PAIR]}, {kvs: [PAIR, {...PAIR, version: 2}]})],
  ['audit-wrong-value-read', wrongValue(['a'], ['b'])],
  ['waited-too-long-wait.member-without-leader', late],
  [
    'member-exited-runtime-error-index-out-of-range.mvcc-store-count-keys',
    crash('runtime error: index out of range [3]'),
  ],
  ['member-exited-bad-crc', crash('bad crc')],
])('the name %s says what differs', (name, found) => {
  expect(nameOfFinding(found, 'swarm')).toBe(name);
  expect(parseAccepted(name, 'a.txt')).toEqual([name]);
});

test('a long detail keeps the name within its limit', () => {
  const words = 'abcdefghijklmnop '.repeat(10);
  const names = ['x', 'y'].map((end) => nameOfFinding({...exit(words), detail: `${words}${end}`}, 'swarm'));
  expect(new Set(names.filter((name) => NAME_PATTERN.test(name))).size).toBe(2);
});

test('names and hashes accept one detail, and those of earlier releases accept all', () => {
  const runOf = (...findings: Finding[]) => ({verdict: 'violation', findings, releases: ['3.6.0']}) as const;
  const [leases, alarms] = [rebuilt('leases'), rebuilt('alarms')];
  const accepts = (lines: readonly string[]): boolean[] =>
    [runOf(leases), runOf(alarms), runOf(leases, alarms)].map((run) => new AcceptedFailures(lines).has(run));
  const [exact, old] = [acceptedLines(runOf(leases)), acceptedLines(runOf({...leases, detail: undefined}))];
  for (const lines of [['rebuilt-state-differs.leases-at-start'], exact])
    expect(accepts(lines)).toEqual([true, false, false]);
  for (const lines of [['rebuilt-state-differs'], old]) expect(accepts(lines)).toEqual([true, true, true]);
  expect(new AcceptedFailures([...old, ...exact]).broadLines([leases], ['3.6.0'], 'swarm')).toEqual([
    [...old, ...exact],
  ]);
});

test('errors that differ in a late or foreign word have different names', () => {
  const errors = [`${'word '.repeat(12)}a`, `${'word '.repeat(12)}b`, '租约', '选举'];
  const names = errors.map((error) => nameOfFinding(exit(error), 'swarm'));
  expect(new Set(names.filter((name) => NAME_PATTERN.test(name))).size).toBe(errors.length);
});

test('every rule and bug is a name, and of one kind only', () => {
  for (const name of [...Object.keys(RULES), ...KNOWN_BUGS.keys()])
    expect([name, NAME_PATTERN.test(name), isNameOfCure(name)]).toEqual([name, true, !isNameOfFinding(name)]);
});

test('a cause of two bugs has one name, which both numbers together accept', () => {
  const name = nameOfCure({cure: {...bug('').cure, ids: ['14370', '13766']}});
  const lists = [['14370'], ['14370', '13766'], [name]];
  expect([name, ...lists.map((lines) => new AcceptedFailures(lines).hasCause(name))]).toEqual([
    '13766+14370',
    false,
    true,
    true,
  ]);
});

test.each(['14730', 'stale-raed', '14370+1', 'abc123', 'Stale-Read'])('the line %s names nothing', (line) => {
  expect(() => parseAccepted(`# ours\n14370: old\n${line} why`, 'a.txt')).toThrow(
    'a.txt, line 3: not the number of a known bug',
  );
});

test("a bug's number accepts a run only with the result of an experiment, and no list accepts a deliberate defect", () => {
  const run = {verdict: 'violation', findings: [{...STALE, kind: 'violation'}], releases: ['3.4.20']} as const;
  const has = (lines: string[], changes = {}) => new AcceptedFailures(lines).has({...run, ...changes});
  expect([has([]), has([], {cause: '14370'}), has(['14370']), has(['14370'], {cause: '13766'})]).not.toContain(true);
  expect([has(['14370'], {cause: '14370'}), has(['stale-read']), has(['stale-read'], {plant: 'x'})]).toEqual([
    true,
    true,
    false,
  ]);
});

const NIL = 'member-exited-runtime-error-invalid-memory-address-or-nil-pointer-dereference';
const LONG_NAMES = [
  `${NIL}.lease-lessor-renew-etcdserver-etcd-server-lease-renew`,
  `${NIL}.lease-lessor-renew-leasehttp-lease-handler-serve-http`,
  'member-exited-failed-to-find-database-snapshot-file',
  'data-race.mvcc-watchablestore-syncwatchers-and-mvcc-watchablestore-cancelwatcher-1f2e',
  'case-a-lease-survives-the-restart-of-all-its-members-line-12',
  'changed-maintenance-status-response-downgrade-info-target-version',
];

test('a long name is printed as its telling words and a hash', () => {
  expect(['state-differs.leases', ...LONG_NAMES].map(printedNameOf)).toMatchInlineSnapshot(`
    [
      "state-differs.leases",
      "member-exited-nil-pointer-lease-lessor-bfef8e",
      "member-exited-nil-pointer-lease-lessor-b16e4d",
      "member-exited-find-database-snapshot-file-4d5d54",
      "data-race.mvcc-watchablestore-syncwatchers-4a8d1f",
      "case-lease-survives-restart-all-members-a40ab2",
      "changed-maintenance-status-response-f33d57",
    ]
  `);
});

test('every printed name fits, and accepts what the whole name accepts', () => {
  const ofRules = Object.keys(RULES).map((rule) => `${rule}-${'many-words-'.repeat(5)}end.some-long-detail`);
  const ids = [...KNOWN_BUGS.keys()];
  const names = [...LONG_NAMES, ...ofRules, ...ids, ids.slice(0, 12).join('+')];
  for (const name of names) {
    const printed = printedNameOf(name);
    expect(printed).toMatch(/^\w[\w+.-]{0,49}$/);
    for (const line of [name, `Etcdsim-Accept: ${printed}`]) {
      const accepted = new AcceptedFailures(parseAccepted(line, 'accepted.txt'));
      expect(accepted.hasCause(name), line).toBe(true);
    }
  }
});

test.each(LONG_NAMES)('the printed form of %s accepts no other name', (name) => {
  const accepted = new AcceptedFailures([printedNameOf(name)]);
  expect(LONG_NAMES.filter((one) => accepted.hasCause(one))).toEqual([name]);
});
