// Every setting has the effect that it is for, and two simulated clusters with different seeds agree in it.
import {expect, test} from 'vitest';
import {fixedCall, reference} from '../../cluster/protocol/generator/arbitraries.ts';
import type {CallSequence, Op} from '../../cluster/protocol/generator/call-sequence.ts';
import {drawPlan} from '../../cluster/protocol/generator/draw-plan.ts';
import {featuresOf} from '../../cluster/protocol/generator/features.ts';
import {SETTING_NAMES} from '../../cluster/protocol/generator/setting-names.ts';
import {type Setting, settingOf} from '../../cluster/protocol/generator/settings.ts';
import type {Run} from './compare/run.ts';
import {compare, world} from './testing/compared-worlds.ts';

const RELEASE = '3.5.16';
const SEED = 5;
const features = featuresOf(RELEASE, 1, SEED);
const setting = (name: string): Setting => settingOf(SEED, name, {features, release: RELEASE, olderRelease: '3.4.23'});

async function inBoth(chosen: Setting, plan: CallSequence): Promise<Run> {
  const [left, right] = [await world(1, 1, RELEASE, chosen), await world(2, 1, RELEASE, chosen)];
  const run = await compare(plan, [left, right], chosen);
  expect(run.differences).toEqual([]);
  return run;
}

/** The error of each call, or `ok`. */
const outcomes = ({made = []}: Run): string[] =>
  made.flatMap(({reply}) => (reply === undefined ? [] : [reply.kind === 'error' ? reply.message : reply.kind]));

test.each(SETTING_NAMES)('%s: two clusters agree', async (name) => {
  const chosen = setting(name);
  const run = await inBoth(
    chosen,
    drawPlan(SEED, 250, features, chosen).map(({op}) => op),
  );
  expect(run.done).toBeGreaterThan(200);
});

const at = (plus: number): Op => fixedCall('KV/Range', {key: 'a', revision: reference({$: 'rev', from: 'head', plus})});
const puts = (count: number): Op[] => Array.from({length: count}, () => fixedCall('KV/Put', {key: 'a'}));

test('periodic compaction leaves the newest revision', async () => {
  const run = await inBoth(setting('periodic compaction'), [...puts(3), at(-1), at(0)]);
  expect(outcomes(run).slice(3)).toEqual(['etcdserver: mvcc: required revision has been compacted', 'ok']);
});

test('with periodic compaction, no transaction and no hash depends on an older revision', () => {
  const hashes = (name: string) =>
    drawPlan(3, 3_000, features, setting(name)).flatMap(({op}) =>
      op.op === 'call' && op.rpc === 'Maintenance/HashKV' ? [JSON.stringify(op.request)] : [],
    );
  expect(new Set(hashes('periodic compaction'))).toEqual(new Set(['{}']));
  expect(new Set(hashes('defaults')).size).toBeGreaterThan(1);
  const txns = (name: string) =>
    drawPlan(3, 1_000, features, setting(name)).filter(
      ({op}) => op.op === 'call' && op.rpc === 'KV/Txn' && JSON.stringify(op.request).includes('"revision"'),
    ).length;
  expect(txns('periodic compaction')).toBe(0);
  expect(txns('defaults')).toBeGreaterThan(5);
});

test('compaction by revision leaves ten revisions', async () => {
  const chosen = setting('compaction by revision');
  const run = await inBoth(chosen, [...puts(20), ...(chosen.once === undefined ? [] : [chosen.once.group])]);
  expect(outcomes(run).slice(20, 23)).toEqual(['etcdserver: mvcc: required revision has been compacted', 'ok', 'ok']);
});

test('a small quota is reached, and there is space again after compaction and defragmentation', async () => {
  const chosen = setting('small quota');
  const plan = drawPlan(SEED, 1_000, features, chosen).flatMap(({op}) =>
    op.op === 'group' && op.why === 'the database is full' ? [op] : [],
  );
  const {made = []} = await inBoth(chosen, plan.slice(0, 1));
  const values = new Map(
    made.flatMap(({request, reply}) => {
      const {key, value} = (request ?? {}) as {readonly key?: string; readonly value?: string};
      return key === 'large' && value !== undefined ? [[value.slice(0, 12), reply?.kind]] : [];
    }),
  );
  expect(Object.fromEntries(values)).toEqual({
    QQQQQQQQQQQQ: 'ok',
    fits: 'ok',
    'does not fit': 'error',
    'fits again': 'ok',
  });
});

test.each([
  ['simple tokens', /^\w{16}\.\d+$/],
  ['JWT', /^[\w-]+\.[\w-]+\.[\w-]+$/],
])('%s: the tokens of the users', async (name, shape) => {
  const {once} = setting(name);
  const run = await inBoth(setting(name), once === undefined ? [] : [once.group]);
  const {tokens} = run.sides[0].bindings;
  expect([...tokens.keys()]).toEqual(['root', 'alice', 'bob']);
  for (const token of tokens.values()) expect(token).toMatch(shape);
});

test('members start with the minor before and are upgraded', async () => {
  const chosen = setting('data of the minor before');
  const status = fixedCall('Maintenance/Status', {});
  const run = await inBoth(chosen, [status, ...(chosen.once === undefined ? [] : [chosen.once.group]), status]);
  const versions = run.made?.flatMap(({reply}) =>
    reply?.kind === 'ok' ? [/3\.\d\.\d+/.exec(Buffer.from(reply.response).toString('latin1'))?.[0]] : [],
  );
  expect(versions).toEqual(['3.4.23', '3.5.16']);
});

test('a seed draws its setting, and the defaults if the release does not have it', () => {
  const input = {features, release: '3.2.32', olderRelease: undefined};
  const names = (release: string): string[] =>
    Array.from({length: 60}, (_, seed) => settingOf(seed, undefined, {...input, release}).name);
  expect(new Set(names('3.2.32'))).toEqual(new Set(['defaults', 'small quota', 'simple tokens']));
  expect(names('3.5.16')).toEqual(names('3.5.16'));
  expect(new Set(names('3.5.16')).size).toBe(5);
  expect(() => settingOf(1, 'JWT', input)).toThrow('3.2.32 does not have it');
  expect(() => settingOf(1, 'other', input)).toThrow('takes defaults, small quota');
});

test('with a small quota, only the group that fills the database writes large values', () => {
  const chosen = setting('small quota');
  const plans = [1, 2, 3].flatMap((seed) => drawPlan(seed, 1_000, features, chosen).map(({op}) => op));
  const large = plans.filter((op) => /"count":\d{6}/.test(JSON.stringify(op)));
  expect(large.length).toBeGreaterThan(2);
  for (const op of large) expect(op).toMatchObject({op: 'group', why: 'the database is full'});
});
