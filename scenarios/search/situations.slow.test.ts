// Each situation of the table happens when a script takes it, with and without an operator.
import {expect, test} from 'vitest';
import {Random} from '../../base/random.ts';
import {idleFaults} from '../../cluster/control/faults/idle-faults.ts';
import {notesAbout} from '../../history/notes.ts';
import {parsePlan} from '../plan/plan.ts';
import {runPlan} from '../plan/run-plan.ts';
import {runScenario} from '../run-scenario.ts';
import {Script} from './space/script.ts';
import {SITUATIONS} from './space/situations.ts';
import {giveRole, Visit} from './space/visit.ts';

const cluster = {release: '3.6.18', electionTicks: 5, snapshotCount: 10, snapshotCatchUpEntries: 2};
const base = parsePlan({planVersion: 1, cluster, traffic: {clientCount: 1, operationsPerSecond: 1}}, 'plan');

function recordOf(contents, write) {
  const script = new Script(base, contents, Random.fromSeed(1));
  script.wait(2_000_000);
  write(script);
  const {steps, faults, requests, nowUs} = script;
  const {record} = runPlan(parsePlan({...base, steps, faults, requests, safetyUs: nowUs}, 'script'), {seed: 1});
  expect(record.findings).toEqual([]);
  return record;
}

const visits =
  (name, count = 1) =>
  (script) => {
    for (let done = 0; done < count; done++) {
      giveRole(script, SITUATIONS[name], 'm2');
      new Visit(script, SITUATIONS[name], 'm2').enter().leave();
      script.wait(1_000_000);
    }
  };

const startedIn = ({timeline}) =>
  timeline.filter(({kind, atUs}) => kind === 'start' && atUs > 0).map(({member}) => member);

test.each(['faults and requests', 'all'].flatMap((contents) => ['partition', 'crash'].map((how) => [how, contents])))(
  'after each %s, the follower needs a snapshot, although a leader that has sent one keeps its log (%s)',
  (how, contents) => {
    const {timeline} = recordOf(contents, visits(`snapshot after a ${how}`, 4));
    expect(notesAbout(timeline, 'snapshot-installed').filter(({member}) => member === 'm2')).toHaveLength(4);
  },
);

test.each([
  ['restart', ['m2']],
  ['no quorum', ['m1', 'm3']],
  ['outage', ['m1', 'm2', 'm3']],
  ['learner', ['m4']],
  ['replacement', ['m4']],
  ['restore', ['m4']],
  ['forced cluster', ['m2']],
])('the situation "%s" starts %j', (name, members) => {
  expect(startedIn(recordOf('all', visits(name))).sort()).toEqual(members);
});

test.each(['faults and requests', 'all'])('an alarm begins and ends (%s)', (contents) => {
  expect(recordOf(contents, visits('alarm NOSPACE')).alarmChanges.map(({isRaised}) => isRaised)).toEqual([true, false]);
});

test('each situation leads to the failpoints that it names', () => {
  const {findings, timeline} = runScenario('chain-crashes', {
    seed: 1,
    overrides: [{path: 'cluster.release', value: '3.7.5'}],
  });
  expect(findings).toEqual([]);
  expect(idleFaults(timeline)).toEqual([]);
});

test('a group that roams sends each call to the next member', () => {
  const calls = Array(4).fill({op: 'call', rpc: 'KV/Put', request: {key: 'roaming', value: ''}});
  const {operations} = recordOf('faults and requests', (script) => {
    script.add({atUs: 0, target: {who: 'named', names: ['m2']}, roams: true, calls});
    script.wait(500_000);
  });
  const own = operations.filter(({request}) => request.key === 'roaming');
  expect(own.map(({outcome}) => outcome.response.member)).toEqual(['m2', 'm3', 'm1', 'm2']);
});
