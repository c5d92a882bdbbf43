// What etcdsim 0.1 offered has true values: `real …`, `verify --seeds`, and the older fields of known bugs. tools/interface/ checks that it exists.
import {afterEach, expect, test, vi} from 'vitest';
import {decodeRunRecord} from '../../history/record-text.ts';
import {parsePlan} from '../../scenarios/plan/plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {knownBugsFindCommand} from '../known-bugs/known-bugs-find.ts';
import {knownBugsShowCommand} from '../known-bugs/known-bugs-list.ts';
import {knownBugsVerifyCommand} from '../known-bugs/known-bugs-verify.ts';
import {realRolling, realRun} from './real-command.ts';
import {rollingPlan, withKillsAsSteps} from './real-plans.ts';

afterEach(() => vi.restoreAllMocks());

async function printed(command: () => number | Promise<number>) {
  const parts: unknown[] = [];
  vi.spyOn(console, 'log').mockImplementation((line) => parts.push(line));
  vi.spyOn(process.stdout, 'write').mockImplementation((part) => parts.push(part) > 0);
  const code = await command();
  vi.restoreAllMocks();
  const text = parts.join('');
  return {code, text, json: JSON.parse(text)};
}

test.each([
  ['19557', '3.5.1-3.5.20'],
  ['15271', '3.1.12-3.2.0 3.2.16-3.3.0 3.3.1-3.4.25 3.5.0-3.5.8'],
  ['20221-events', '3.1.16-3.2.0 3.2.21-3.3.0 3.3.6-3.4.38 3.5.0-3.5.22 3.6.0-3.6.2'],
  ['18667', '3.1.0-3.7.0'],
])('the ranges of %s end before the first release without it', async (id, ranges) => {
  const {json} = await printed(() => knownBugsShowCommand(id, {json: true}));
  expect(json.ranges.map(({from, before}) => `${from}-${before}`).join(' ')).toBe(ranges);
  expect(json.seam).toMatch(/^\w+: \w+/);
});

test('`find --json` says what it found, and is a run record', async () => {
  const {code, json, text} = await printed(() => knownBugsFindCommand('15271', {json: true}));
  expect(code).toBe(1);
  expect(json).toMatchObject({id: '15271', release: '3.5.7', tries: 1, eventCount: json.statistics.eventCount});
  expect(json.found).toMatchObject({seed: json.seed, finding: {check: 'watch-ordered'}, isThisBug: true});
  expect(json.replay).toContain(`find 15271 --release 3.5.7 --seeds ${json.seed}`);
  expect(decodeRunRecord(text, 'found.json').verdict).toBe('violation');
});

test('`find --json` finds nothing in a fixed release', async () => {
  const {code, json} = await printed(() =>
    knownBugsFindCommand('15271', {json: true, release: '3.5.8', seeds: '4..5'}),
  );
  expect([code, json.tries, json.found, json.replay]).toEqual([0, 2, undefined, undefined]);
});

test('`verify --seeds` stops at the first seed with the bug, and tries the others in the fixed release', async () => {
  const given = {json: true, seeds: '5..7', releases: '3.6-3.7', jobs: '2'};
  await expect(knownBugsVerifyCommand(['18667'], {...given, jobs: '0'})).rejects.toThrow('--jobs 0: ');
  const {code, json} = await printed(() => knownBugsVerifyCommand(['18667'], given));
  expect(code).toBe(0);
  expect(json[0].rows).toMatchObject([
    {releases: [expect.stringMatching(/^3\.6\./)], outcome: {verdict: 'violation'}, seed: 5, tries: 1},
    {releases: ['3.7.0'], outcome: {verdict: 'ok'}, seed: 7, tries: 3},
  ]);
});

test.each([
  ['upgrade', ['3.4.23', '3.5.16'], 1, 2],
  ['upgrade', ['3.5.33', '3.6.14', '3.7.1'], 3, 4],
  ['downgrade', ['3.6.14', '3.5.33'], 3, 2],
] as const)('simulated members follow the %s %s, and reject what they must', (direction, path, memberCount, count) => {
  const plan = rollingPlan(direction, {path, memberCount, seed: 1, how: 'stop'});
  expect(plan.steps.filter((step) => 'refused' in step)).toHaveLength(count);
  const {record, operator} = runPlan(
    {...plan, traffic: {...plan.traffic, operationsPerSecond: 2}},
    {seed: 1, comparison: {}},
  );
  expect(record.findings).toEqual([]);
  expect(operator.seen.map(({outcome}) => outcome)).toEqual(plan.steps.map(() => 'done'));
});

const planWith = (fault: object) =>
  parsePlan(
    {planVersion: 1, cluster: {release: '3.5.16'}, faults: [{kind: 'kill', atUs: 0, durationUs: 500_000, ...fault}]},
    'plan.json',
  );

test.each([
  [{who: 'leader'}, 1],
  [{who: 'followers', count: 1}, 1],
  [{who: 'followers', count: 2}, 2],
  [{who: 'members', count: 2}, 2],
  [{who: 'all'}, 3],
])('`real run` makes steps of a kill of %j', (target, count) => {
  const {record} = runPlan(withKillsAsSteps(planWith({target}), 1, 'plan.json'), {seed: 1});
  expect(record.findings).toEqual([]);
  expect(record.timeline.filter((event) => event.kind === 'stop' && event.how === 'kill')).toHaveLength(count);
});

test('`real` rejects what it cannot do before it starts a member', async () => {
  expect(() => withKillsAsSteps(planWith({kind: 'pause', target: {who: 'all'}}), 1, 'plan.json')).toThrow(
    'plan.json: faults.0: `real run` takes kills only, not pause',
  );
  await expect(realRun({etcd: []})).rejects.toThrow('add --plan FILE');
  await expect(realRolling('upgrade', {etcd: ['3.5.16=a']})).rejects.toThrow('at least two releases');
  await expect(realRolling('upgrade', {etcd: ['3.5.16=a', '3.5.16=b']})).rejects.toThrow('named twice');
  await expect(realRolling('upgrade', {etcd: ['3.5.16=a', '3.4.23=b']})).rejects.toThrow(
    '--real-time: 3.5.16 -> 3.4.23 is no',
  );
});
