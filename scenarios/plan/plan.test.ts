// What a user can write as a plan: little is required, every mistake is reported with its place, and limits keep a run small.
import {expect, test} from 'vitest';
import {DEFAULTS} from '../../base/defaults.ts';
import {InputError} from '../../base/input-error.ts';
import {planOf} from '../run-scenario.ts';
import {applyOverrides, parseOverride} from './overrides.ts';
import {parsePlan, parseRecordedPlan} from './plan.ts';

const ESSENTIAL = {planVersion: 1, cluster: {release: '3.5.33'}};

function mistakesOf(act: () => unknown): string[] {
  try {
    act();
  } catch (error) {
    expect(error).toBeInstanceOf(InputError);
    return (error as InputError).message.split('\n').map((line) => line.trim());
  }
  return [];
}

const mistakesIn = (plan: unknown): string[] => mistakesOf(() => parsePlan(plan, 'p.json'));

const setOn = (plan: unknown, ...texts: string[]) =>
  applyOverrides(parsePlan(plan, 'p.json'), texts.map(parseOverride));

test('a release is enough, and so is one with steps; everything else has the default of the table', () => {
  const plan = parsePlan(ESSENTIAL, 'p.json');
  const {weights, ...traffic} = DEFAULTS.traffic;
  expect(plan).toMatchObject({
    scenario: 'own-plan',
    cluster: {...DEFAULTS.cluster, release: '3.5.33'},
    world: DEFAULTS.world,
    traffic: {...traffic, weights},
    faults: [],
    safetyUs: DEFAULTS.safetyUs,
    livenessUs: DEFAULTS.livenessUs,
  });
  expect(parsePlan({...ESSENTIAL, steps: [{kind: 'wait-healthy'}]}, 'p.json').steps).toHaveLength(1);
  expect(parsePlan(plan, 'p.json')).toEqual(plan);
});

test('all mistakes are reported at once, in plain words', () => {
  const plan = {
    planVersion: 1,
    cluster: {release: '1.2.3', memberCount: 10},
    traffic: {clients: 3, keyCount: 'x'},
    faults: [{kind: 'meteor'}, {kind: 'kill', durationUs: 1.5, target: {who: 'members'}}],
    steps: [{kind: 'stop'}],
    histry: 'fresh',
  };
  expect(mistakesIn(plan)).toEqual([
    'p.json: 10 mistakes in the plan:',
    "cluster.release: this etcdsim has no etcd release '1.2.3'; the nearest is 3.0.0",
    'cluster.memberCount: 10 is not supported; use a whole number from 1 to 9',
    'traffic.keyCount: "x" is not supported; use a whole number from 1 to 10000',
    'traffic.clients: there is no such setting; the nearest is clientCount',
    expect.stringContaining('faults.0.kind: "meteor" is not supported; use '),
    expect.stringContaining('faults.1.atUs: this setting is missing; use a whole number from 0 to '),
    expect.stringContaining('faults.1.durationUs: 1.5 is not supported; use a whole number from 0 to '),
    'faults.1.target.count: this setting is missing; use a whole number from 1 to 99',
    'steps.0.member: this setting is missing; use a string such as m1, leader, follower or same',
    'histry: there is no such setting; the nearest is history',
  ]);
});

test('a wrong name of an exemption gets the nearest one', () => {
  const plan = {planVersion: 1, cluster: {release: '3.6.0'}, exemptions: {'paused-leadr': false}};
  expect(mistakesIn(plan).join()).toContain('there is no such setting; the nearest is paused-leader');
});

test('settings that do not go together are among them, also next to a section with a mistake', () => {
  const steps = [
    {kind: 'stop', member: 'm9'},
    {kind: 'start', member: 'm2'},
    {kind: 'snapshot-restore', members: ['m4'], release: '3.6.0'},
  ];
  const cluster = {release: '3.6.0', flags: {'max-leaners': '2', 'enable-pprof': 'true', 'max-learners': 'x'}};
  expect(mistakesIn({planVersion: 1, cluster, steps, history: 'nonsense', traffic: {keyCount: 0}}).slice(1)).toEqual([
    'traffic.keyCount: 0 is not supported; use a whole number from 1 to 10000',
    expect.stringContaining('history: nonsense: there is no such history; use fresh, '),
    expect.stringMatching(
      /^cluster\.flags: --max-leaners: etcd has no such flag from 3\.0 to 3\.\d+; the nearest is --max-learners$/,
    ),
    'cluster.flags: --enable-pprof: the model does not simulate it',
    expect.stringContaining('cluster.flags: etcd 3.6.0 does not start: invalid value "x"'),
    'steps.0: stop: there is no member m9; there are m1, m2, m3',
    'steps.1: start: m2 runs already',
    'steps.2: snapshot-restore: no earlier step saves a snapshot; add snapshot-save',
  ]);
});

test.each([
  [{name: 'etcdsim'}, 'p.json: not an etcdsim plan: "planVersion" is missing'],
  [[], 'p.json: not an etcdsim plan: it must be an object {…}'],
  [{planVersion: 2}, 'p.json: planVersion 2 is not supported; use 1'],
  [{planVersion: 1}, 'p.json: cluster: this setting is missing; use an object {…}'],
  [{...ESSENTIAL, scenario: '../../x'}, 'p.json: scenario: "../../x" is not supported; use a string such as my-plan'],
])('one mistake is one line: %j', (plan, message) => {
  const [line, ...others] = mistakesIn(plan);
  expect([line, others]).toEqual([expect.stringContaining(message), []]);
});

test.each([
  ['traffic.valueSizeBytes=1000000', 'do not fit into memory; the limit is about'],
  ['traffic.operationsPerSecond=100000', 'do not fit into memory; the limit is about'],
  ['steps=[{"kind":"wait","us":43200000000}]', 'do not fit into memory; the limit is about'],
  [
    'world.fsyncUsSpread=5000000000',
    'world.fsyncUsSpread: 5000000000 is not supported; use a whole number from 0 to 60',
  ],
  ['world.schedulingDelayUsMax=5000000000', 'use a whole number from 1 to 60000000'],
  ['cluster.memberCount=10', 'cluster.memberCount: 10 is not supported; use a whole number from 1 to 9'],
])('limits keep a run inside memory and time: %s', (text, message) => {
  expect(mistakesOf(() => setOn(ESSENTIAL, text))).toEqual([expect.stringContaining(message)]);
});

test('the plan of a recorded run may be larger than a new one', () => {
  const plan = {...ESSENTIAL, traffic: {operationsPerSecond: 100_000}};
  expect(mistakesIn(plan)).toHaveLength(1);
  expect(parseRecordedPlan(plan, 'run.json').traffic.operationsPerSecond).toBe(100_000);
});

test('a long run with fast heartbeats is rejected with the interval that works', () => {
  const texts = ['safetyUs=43200000000', 'traffic.operationsPerSecond=1', 'cluster.tickMs=1'];
  expect(mistakesOf(() => setOn(ESSENTIAL, ...texts))).toEqual([expect.stringContaining('use 5 or more')]);
});

test('--set reaches everything that the schema has, and reports the nearest of names that it has not', () => {
  const plan = {...ESSENTIAL, steps: [{kind: 'start', member: 'm1', refused: 'x'}, {kind: 'wait-healthy'}]};
  const waits = {...ESSENTIAL, steps: [{kind: 'wait-healthy'}]};
  expect(mistakesIn(plan)).toEqual(['p.json: steps.0: start: m1 runs already']);
  expect(setOn(waits, 'steps.0.atUs=5', 'steps.1={"kind":"wait","us":3}').steps).toEqual([
    {kind: 'wait-healthy', atUs: 5},
    {kind: 'wait', us: 3},
  ]);
  expect(setOn(ESSENTIAL, 'cluster.flags.3.5:max-txn-ops=3').cluster.flags).toEqual({'3.5:max-txn-ops': '3'});
  expect(mistakesOf(() => setOn(waits, 'trafic.keyCount=7', 'traffic.key=7', 'steps.0.at=1'))).toEqual([
    '--set: 3 mistakes in the plan:',
    'traffic.key: there is no such setting; the nearest is keyCount',
    'steps.0.at: there is no such setting; the nearest is atUs',
    'trafic: there is no such setting; the nearest is traffic',
  ]);
  expect(mistakesOf(() => setOn(waits, 'steps.5=1'))[0]).toContain("'5' is no place in a list");
  expect(mistakesOf(() => setOn(waits, '__proto__.x=1'))[0]).toContain('__proto__: there is no such setting');
});

test('a release may be written as its tag wherever one is named', () => {
  const steps = [
    {kind: 'stop', member: 'm1'},
    {kind: 'replace-binary', member: 'm1', release: 'v3.6.14'},
    {kind: 'start', member: 'm1'},
    {kind: 'downgrade', action: 'validate', to: 'v3.5'},
  ];
  const cluster = {release: 'v3.5.16', flags: {'v3.6:max-learners': '2'}};
  const plan = parsePlan({planVersion: 1, cluster, steps, history: 'came-from:v3.5.16'}, 'p.json');
  expect([plan.cluster.release, plan.history]).toEqual(['3.5.16', 'came-from:3.5.16']);
  expect(plan.steps.slice(1)).toEqual([{...steps[1], release: '3.6.14'}, steps[2], {...steps[3], to: '3.5'}]);
  const overrides = [
    {path: 'path', value: 'v3.5.19,v3.6.14'},
    {path: 'history', value: 'came-from:v3.4.45'},
  ];
  const plain = JSON.parse(JSON.stringify(overrides).replaceAll('v3.', '3.'));
  expect(planOf('rolling-upgrade', {seed: 1, overrides})).toEqual(
    planOf('rolling-upgrade', {seed: 1, overrides: plain}),
  );
});
