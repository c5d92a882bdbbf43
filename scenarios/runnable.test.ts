// A scenario is refused by members that cannot have its faults, and a run says which faults and checks did not apply.
import {expect, test} from 'vitest';
import {BLACK_BOX, engineOf, offers, onRealMembers} from '../history/engine.ts';
import {BLACK_BOX_OVERRIDE, binaryOverride, buildOverride, planFileOverride} from '../history/overrides.ts';
import {parsePlan, releasesOf} from './plan/plan.ts';
import {PLAN_VERSION} from './plan/plan-schema.ts';
import {planOf} from './run-scenario.ts';
import {requireBinaries, requireRunnable} from './runnable.ts';
import {runStored} from './testing/plans.ts';

const ETCD = binaryOverride('3.5.16', 'etcd');
const KILL = {kind: 'kill', atUs: 1_000_000, durationUs: 100_000, target: {who: 'leader'}};
const AWAITED = {...KILL, target: {who: 'same'}, when: {state: 'appended'}};

test.each([
  'power-loss',
  'power-loss-in-write',
  'slow-disk',
  'lying-disks',
  'lying-majority',
  'chain-races',
  'chain-crashes',
])('%s is skipped on real members, and runs on the model', (scenario) => {
  expect(() => requireRunnable(scenario, [ETCD])).toThrow(`${scenario} is skipped, because these members cannot have`);
  expect(() => requireRunnable(scenario, [])).not.toThrow();
});

test('a plan for another release than that of the binary names the option that makes it run', () => {
  const plan = parsePlan({planVersion: PLAN_VERSION, cluster: {release: '3.4.23'}});
  expect(() => requireBinaries(plan, onRealMembers({'3.5.16': 'etcd'}))).toThrow(
    /3\.4\.23.*, or --release 3\.5\.16 to/,
  );
});

test('a plan whose faults need a binary gets no advice about an option that was not given', () => {
  const faults = [{kind: 'block-log', atUs: 1, durationUs: 1, target: {who: 'all'}}];
  const plan = planFileOverride('a.json', {planVersion: PLAN_VERSION, cluster: {release: '3.7.5'}, faults});
  expect(() => requireRunnable('a', [plan])).toThrow(/is skipped: a blocked log needs --binary$/);
});

test.each([{tls: {}}, {checksProcesses: true}])(
  'the model refuses a plan with %j, which it would not test',
  (asked) => {
    const plan = planFileOverride('a.json', {planVersion: PLAN_VERSION, cluster: {release: '3.7.5'}, ...asked});
    expect(() => requireRunnable('a', [plan])).toThrow(`${Object.keys(asked)}: this setting is only for a binary`);
  },
);

test('the model refuses a connection with plain bytes', () => {
  const requests = [
    {atUs: 1, target: {who: 'all'}, calls: [{op: 'connect', listener: 'peer', sends: [], then: 'read'}]},
  ];
  const plan = parsePlan({planVersion: PLAN_VERSION, cluster: {release: '3.7.5'}, requests});
  expect(() => requireBinaries(plan, BLACK_BOX)).toThrow('the op connect is only for a binary');
});

test.each(['healthy', 'swarm', 'crash-restart', 'partition-leader'])('%s runs on real members', (scenario) => {
  expect(() => requireRunnable(scenario, [ETCD])).not.toThrow();
});

test('the plan of a user is refused only if none of its faults can act', () => {
  const own = (...faults) =>
    planFileOverride('plan.json', {planVersion: PLAN_VERSION, cluster: {release: '3.5.16'}, faults});
  expect(() => requireRunnable('mine', [own(AWAITED), ETCD])).toThrow(
    "waiting for the state 'appended' needs the model",
  );
  expect(() => requireRunnable('mine', [own(AWAITED, AWAITED, KILL), ETCD])).not.toThrow();
  expect(() => requireRunnable('mine', [own(), ETCD])).not.toThrow();
});

test('a seed has the same plan on every engine', () => {
  const release = {path: 'cluster.release', value: '3.5.16'};
  for (let seed = 1; seed <= 20; seed++) {
    const plan = planOf('partition-leader', {seed, overrides: [release]});
    expect(planOf('partition-leader', {seed, overrides: [ETCD]})).toEqual(plan);
    expect(planOf('partition-leader', {seed, overrides: [release, BLACK_BOX_OVERRIDE]})).toEqual(plan);
  }
});

test.each([
  ['partition-leader', '3.7.5', ['3.7.5']],
  ['rolling-upgrade', '3.6.18', ['3.6.18', '3.7.5']],
  ['rolling-downgrade', '3.7.5', ['3.6.18', '3.7.5']],
  ['chain-downgrade', '3.7.5', ['3.6.18', '3.7.5']],
])('with two binaries, %s begins on %s', (scenario, first, all) => {
  const binaries = ['3.6.18', '3.7.5'].map((release) => binaryOverride(release, 'etcd'));
  const history = all.length === 1 ? [] : [{path: 'history', value: 'fresh'}];
  const plan = planOf(scenario, {seed: 1, overrides: [...binaries, ...history]});
  expect([plan.cluster.release, releasesOf(plan).toSorted()]).toEqual([first, all]);
});

test('an older binary without gofail does not take the failpoints of the newest one away', () => {
  const build = (version, more) => buildOverride(version, {file: 'etcd', sha256: version, version, ...more});
  const offered = (...overrides) => offers(engineOf({overrides}), 'failpoints');
  expect(offered(build('3.6.18'), build('3.7.5', {hasFailpoints: true}))).toBe(true);
  expect(offered(build('3.6.18', {hasFailpoints: true}), build('3.7.5'))).toBe(false);
});

test('a run names the faults and checks that its engine does not offer', () => {
  const plan = {
    cluster: {memberCount: 3, release: '3.6.14'},
    traffic: {clientCount: 2},
    faults: [KILL, AWAITED],
    safetyUs: 3_000_000,
  };
  const namesOf = (engine) => runStored(plan, {seed: 1, engine}).leftOut.map(({name}) => name);
  const unseen = ['raft', 'member-states', 'cluster', 'awaited-states'];
  expect(namesOf(BLACK_BOX)).toEqual(expect.arrayContaining(unseen));
  expect(namesOf(undefined).filter((name) => unseen.includes(name))).toEqual([]);
});
