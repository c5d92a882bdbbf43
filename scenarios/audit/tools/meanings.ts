// scenarios/audit/tools/meanings.ts: a command of etcdctl does what the request does that its help describes.

import type {Fiber} from '../../../base/env/fiber.ts';
import {finding} from '../../../history/findings/finding.ts';
import type {AuthRoleGetResponse} from '../../../server-core/etcdserverpb/auth-messages.ts';
import type {RangeRequest, RangeResponse} from '../../../server-core/etcdserverpb/types.ts';
import {Untestable} from '../auditor-after-run.ts';
import {type Bench, type Ended, jsonIn, type PrintedPair, pairsOf} from './bench.ts';

const PREFIX = 'etcdsim/tools/';
const [A, B, C] = [`${PREFIX}a`, `${PREFIX}b`, `${PREFIX}c`];
/** Its digits are no decimal number. */
const LEASE = '00000000000abc12';
const ROLE = 'etcdsim-tools';

/** Words of a command line, and what they ask for. */
type Option = readonly [args: readonly string[], fields: Partial<RangeRequest>];

/** As `get`, `del` and `role grant-permission` take them. */
const RANGES: readonly Option[] = [
  [[B], {key: B}],
  [[A, C], {key: A, rangeEnd: C}],
  [['', C], {key: '\0', rangeEnd: C}],
  [[PREFIX, '--prefix'], {key: PREFIX, rangeEnd: 'etcdsim/tools0'}],
  [['', '--prefix'], {key: '\0', rangeEnd: '\0'}],
  [[B, '--from-key'], {key: B, rangeEnd: '\0'}],
];

/** One of each list at most. */
const optionsOfGet = (revision: number): Option[][] => [
  [1, 2].map((limit) => [[`--limit=${limit}`], {limit}]),
  [[[`--rev=${revision - 1}`], {revision: revision - 1}]],
  [[['--keys-only'], {keysOnly: true}]],
  [
    [['--order=DESCEND'], {sortOrder: 'descend'}],
    [['--sort-by=MODIFY', '--order=ASCEND'], {sortTarget: 'mod', sortOrder: 'ascend'}],
    [['--sort-by=CREATE', '--order=DESCEND'], {sortTarget: 'create', sortOrder: 'descend'}],
  ],
  [
    [[`--min-mod-rev=${revision}`], {minModRevision: revision}],
    [[`--max-mod-rev=${revision - 1}`], {maxModRevision: revision - 1}],
    [[`--min-create-rev=${revision - 1}`], {minCreateRevision: revision - 1}],
    [[`--max-create-rev=${revision - 2}`], {maxCreateRevision: revision - 2}],
  ],
];

function expectSame(bench: Bench, {tool, line}: Ended, got: unknown, expected: unknown): void {
  const [printed, right] = [JSON.stringify(got), JSON.stringify(expected)];
  if (printed !== right) bench.report(finding('tool-answer-wrong', {tool, line, got: printed, expected: right}));
}

const read = ({auditor, member}: Bench, fields: Partial<RangeRequest>): Fiber<RangeResponse> =>
  auditor.ask('KV/Range', fields, {member});

/** Their revisions have another order than their names. Returns the last one. */
function* writeKeys(bench: Bench): Fiber<number> {
  const {auditor, member} = bench;
  yield* auditor.ask('Lease/LeaseGrant', {id: LEASE, ttl: 600}, {member});
  for (const key of [C, A, B]) yield* auditor.ask('KV/Put', {key, value: key.at(-1), lease: LEASE}, {member});
  return (yield* read(bench, {key: B})).kvs[0]?.modRevision ?? 0;
}

export function* compareGet(bench: Bench): Fiber<void> {
  const {random} = bench;
  const revision = yield* writeKeys(bench);
  // `get` takes no empty key with an end.
  const range = random.pick(RANGES.filter(([[key, end]]) => key !== '' || end !== C));
  const options = [range, ...optionsOfGet(revision).flatMap((list) => (bench.oneIn(2) ? [random.pick(list)] : []))];
  const fields = Object.assign({}, ...options.map(([, own]) => own));
  const before = yield* read(bench, fields);
  const args = [...options.flatMap(([own]) => own), '--write-out=json'];
  const ended = yield* bench.succeed({program: 'etcdctl', words: ['get'], args});
  const printed = jsonIn<{header: {revision: number}; kvs?: PrintedPair[]}>(ended);
  if (printed.header.revision !== before.header?.revision) throw new Untestable('a lease has expired meanwhile');
  const expected = before.kvs.map(({key, value}) => `${key}=${value}`);
  expectSame(bench, ended, pairsOf(printed.kvs), expected);
}

export function* compareTxn(bench: Bench): Fiber<void> {
  const {random} = bench;
  const revision = yield* writeKeys(bench);
  const [target, own, greater] = random.pick([
    ['value', 'b', 'c'],
    ['version', '1', '2'],
    ['mod', `${revision}`, `${revision + 1}`],
    ['create', `${revision}`, `${revision + 1}`],
    ['lease', LEASE, LEASE.replace('abc', 'abd')],
  ] as const);
  const [sign, value, holds] = random.pick([
    ['=', own, true],
    ['=', greater, false],
    ['<', greater, true],
    ['>', own, false],
  ] as const);
  const comparison = `${target}("${B}") ${sign} "${value}"`;
  const input = `${comparison}\n\nput ${A} then\n\nput ${A} else\n\n`;
  const ended = yield* bench.succeed({program: 'etcdctl', words: ['txn'], input});
  const {kvs} = yield* read(bench, {key: A});
  expectSame(bench, ended, kvs[0]?.value, holds ? 'then' : 'else');
}

export function* comparePermission(bench: Bench): Fiber<void> {
  const {auditor, member, random} = bench;
  const [range, {key, rangeEnd = ''}] = random.pick(RANGES);
  yield* auditor.ask('Auth/RoleAdd', {name: ROLE}, {member});
  const args = [ROLE, 'read', ...range];
  const ended = yield* bench.succeed({program: 'etcdctl', words: ['role', 'grant-permission'], args});
  const {perm} = yield* auditor.ask<AuthRoleGetResponse>('Auth/RoleGet', {role: ROLE}, {member});
  const granted = perm.map((one) => [one.key, one.rangeEnd]);
  expectSame(bench, ended, granted, [[key, rangeEnd]]);
}
