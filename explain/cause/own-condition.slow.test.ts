// Which act a finding can come from, and which bugs report acts. `known-bugs verify` checks each place with the case of its bug.
import {readdirSync, readFileSync} from 'node:fs';
import {fileURLToPath} from 'node:url';
import {describe, expect, test} from 'vitest';
import type {ActSubject} from '../../base/act.ts';
import type {BugAct} from '../../history/acts.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {EXEMPTION_NAMES, leftOutOf} from '../../history/left-out.ts';
import type {Operation} from '../../history/operation.ts';
import {runCaseFile} from '../../library/file/run-file.ts';
import {runCase} from '../../library/run/simulate.ts';
import {ACT_RULES} from '../../scenarios/known-bugs/acts.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {isFixable} from '../../server-core/release/released.ts';
import {conditionOfAll, ownCondition} from './own-condition.ts';

const pathOf = (path: string) => fileURLToPath(new URL(`../../${path}`, import.meta.url));

test('every bug that a build can fix has its act', () => {
  const without = [...KNOWN_BUGS.keys()].filter((id) => isFixable(id) && ACT_RULES[id] === undefined);
  expect(without).toEqual([]);
  expect(Object.keys(ACT_RULES).filter((id) => !KNOWN_BUGS.has(id))).toEqual([]);
});

test('the server reports exactly the acts that have a sentence', () => {
  const files = readdirSync(pathOf('server-core'), {recursive: true, encoding: 'utf8'});
  const source = files
    .filter((file) => file.endsWith('.ts') && !/\.test\.ts$|^release/.test(file))
    .map((file) => readFileSync(pathOf(`server-core/${file}`), 'utf8'))
    .join();
  expect(Object.keys(ACT_RULES).filter((id) => !source.includes(`'${id}'`))).toEqual([]);
  const reported = [...source.matchAll(/\bact(?:\?\.)?\('([^']+)'/g)].map(([, id = '']) => id);
  expect(reported.filter((id) => ACT_RULES[id] === undefined)).toEqual([]);
});

describe('matching', () => {
  const act = (change: string, about: ActSubject, atUs = 10, member = 'm1'): BugAct => ({
    change,
    about,
    atUs,
    atEvent: atUs,
    member,
  });
  const found = (fields: Partial<Finding>) => ({check: 'watch-reliable', atUs: 20, ...fields}) as Finding;
  const kindOf = (one: BugAct, fields: Partial<Finding>) => ownCondition(one.change, found(fields), [one]).kind;

  test('an act counts until the check notices, also if the finding has the time of an earlier write', () => {
    const late = act('14370', {}, 30);
    expect([kindOf(late, {atEvent: 40}), kindOf(late, {atEvent: 25})]).toEqual(['unlisted', 'absent']);
  });

  test.each<[string, BugAct, Partial<Finding>, string]>([
    ['the same lease', act('15247', {lease: 'a'}), {lease: 'a'}, 'unlisted'],
    ['another lease', act('15247', {lease: 'a'}), {lease: 'b'}, 'absent'],
    ['a finding without a lease', act('15247', {lease: 'a'}), {}, 'unlisted'],
    ['an act after the finding', act('15247', {lease: 'a'}, 21), {lease: 'a'}, 'absent'],
    ['a finding without a time', act('15247', {}, 99), {atUs: undefined}, 'unlisted'],
    ['a key in the range', act('15271', {key: 'a', rangeEnd: 'c'}), {key: 'b'}, 'unlisted'],
    ['the end of the range', act('15271', {key: 'a', rangeEnd: 'c'}), {key: 'c'}, 'absent'],
    ['a range without an end', act('15271', {key: 'a', rangeEnd: '\0'}), {key: 'z'}, 'unlisted'],
    ['another user', act('17158', {user: 'u'}), {user: 'v'}, 'absent'],
    ['the other side of a divergence', act('13766', {}), {check: 'state-agreement', member: 'm2'}, 'unlisted'],
    ['a missing name, for an exit', act('19557', {how: 'name'}), {rule: 'member-exited'}, 'absent'],
    ['a missing name, for that', act('19557', {how: 'name'}), {rule: 'attributes-missing'}, 'unlisted'],
  ])('%s', (_name, one, fields, kind) => expect(kindOf(one, fields)).toBe(kind));

  test('an act is enough only with a symptom that the bug is known to have', () => {
    const stale = {check: 'linearizability', rule: 'stale-read'} as const;
    const lacking = {check: 'rebuilt-state', rule: 'rebuilt-state-differs'} as const;
    expect([stale, lacking].map((one) => kindOf(act('20418', {}), one))).toEqual(['occurred', 'unlisted']);
  });

  test('each bug of a cause must have acted', () => {
    const observed = {record: {operations: []}, acts: [act('13766', {})]};
    expect(conditionOfAll(['13766', '14685'], found({}), observed).kind).toBe('absent');
  });

  test('acts of other bugs do not count', () => {
    expect(ownCondition('13766', found({}), [act('14685', {})]).kind).toBe('absent');
  });

  test('the act that shares most with the finding is chosen, and of those the last', () => {
    const acts = [act('13766', {index: 5}, 1), act('13766', {index: 7}, 2), act('13766', {index: 9}, 3, 'm2')];
    expect(ownCondition('13766', found({member: 'm1'}), acts)).toMatchObject({
      act: acts[1],
      sentence: expect.stringMatching(/^m1 commits its database with the index of entry 7, but without the data/),
    });
  });

  test('the record gives the keys of the requests and of the watch', () => {
    const operations = [{id: 3, request: {kind: 'range', key: 'x', end: 'y'}, returnUs: 15}] as Operation[];
    const watches = [{id: 1, client: 0, request: {key: 'a'}, openedUs: 0, entries: []}];
    const kinds = (fields: Partial<Finding>) =>
      ['a', 'x1'].map((key) => ownCondition('18089', found(fields), [act('18089', {key})], {operations, watches}).kind);
    expect([kinds({watch: 1}), kinds({operations: [3]})]).toEqual([
      ['unlisted', 'absent'],
      ['absent', 'unlisted'],
    ]);
  });
});

test.each([
  ['13766', 'index-before-data-13766', '3.5.2', /with the index of entry \d+, but without the data/],
  ['15247', 'old-leader-revokes-leases-15247', '3.5.12', /the former leader, revokes the lease [0-9a-f]{16}/],
  ['18667', 'txn-future-revision-18667', '3.6.0', /removes the read of the key "a"/],
  ['13514', 'exit-after-snapshot-13494', '3.5.1', /puts the received database of entry \d+ in place/],
])('the case of #%s has its act, and none with its fix', async (id, file, release, sentence) => {
  const run = async (fixes: string[]) => {
    let acts: readonly BugAct[] = [];
    const onActs = (all: readonly BugAct[]) => {
      acts = all.filter(({change}) => change === id);
    };
    const given = {seed: undefined, overrides: undefined, release, fixes, onActs};
    return {record: await runCaseFile(pathOf(`scenarios/cases/${file}.case.ts`), given), acts};
  };
  const {record, acts} = await run([]);
  expect(ownCondition(id, record.findings[0] as Finding, acts, record)).toMatchObject({
    sentence: expect.stringMatching(sentence),
  });
  expect(await run([id])).toMatchObject({acts: [], record: {verdict: 'ok'}});
});

test('#18667 does not act in a transaction whose reads are valid, although its switch is read', async () => {
  const {acts} = await runCase({members: 3, release: '3.6.0'}, async ({client}) => {
    await client.put('a', '1');
    await client.txn({then: [{get: {key: 'a', revision: 2}}, {delete: {key: 'a'}}, {put: {key: 'b', value: '1'}}]});
  });
  expect(acts).toEqual([]);
});

test('an act that the member makes up for is withdrawn: #14370 without a crash', async () => {
  const {acts} = await runCase({members: 1, release: '3.5.4'}, async ({client}) => void (await client.put('a', '1')));
  expect(acts).toEqual([]);
});

test('each bug that an exemption tolerates can be named as the cause if that exemption is off', () => {
  const ids = leftOutOf(EXEMPTION_NAMES).flatMap(({bugs = []}) => bugs.map((bug) => bug.replace('#', '')));
  expect(ids).toContain('21966');
  expect(ids.filter((id) => !KNOWN_BUGS.has(id))).toEqual([]);
});
