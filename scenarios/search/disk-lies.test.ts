// Plans with disks that lie: a minority never costs a guarantee, and a majority is reported by the members themselves.
import {expect, test} from 'vitest';
import type {RunRecord} from '../../history/run-record.ts';
import {ALL_SCENARIOS} from '../catalog.ts';
import {parsePlan} from '../plan/plan.ts';
import {runPlan} from '../plan/run-plan.ts';
import {findScenario} from '../scenario.ts';
import {drawPlan} from './draw.ts';

const membersWithLies = (name: string, seed: number) => {
  const plan = drawPlan(findScenario(ALL_SCENARIOS, name).plansFor({}), seed);
  const named = plan.faults.flatMap(({target}) => (target.who === 'named' ? target.names : []));
  return {lying: new Set(named).size, memberCount: plan.cluster.memberCount};
};

test('the disks of a minority lie, or those of at least half of the members', () => {
  for (let seed = 1; seed <= 100; seed++) {
    const few = membersWithLies('lying-disks', seed);
    expect(few.lying).toBeGreaterThan(0);
    expect(few.lying * 2).toBeLessThan(few.memberCount);
    const many = membersWithLies('lying-majority', seed);
    expect(many.lying * 2).toBeGreaterThanOrEqual(many.memberCount);
  }
});

/** Sectors of the WAL are damaged for 3 s, and then these machines lose power. */
function run(names: readonly string[], damage: string): RunRecord {
  const target = {who: 'named', names};
  const plan = {
    planVersion: 1,
    cluster: {release: '3.5.33', memberCount: 3},
    faults: [
      {kind: 'bad-sectors', file: 'wal', damage, oneIn: 1, atUs: 2_000_000, durationUs: 3_000_000, target},
      {kind: 'power-off', atUs: 5_000_000, durationUs: 8_000_000, target},
    ],
    safetyUs: 15_000_000,
  };
  return runPlan(parsePlan(plan, 'p.json'), {seed: 1}).record;
}

const notesOf = ({timeline}: RunRecord) => timeline.flatMap((event) => (event.kind === 'note' ? [event.text] : []));
const exitsOf = ({timeline}: RunRecord) =>
  timeline.flatMap((event) => (event.kind === 'stop' && event.how === 'panic' ? [event.message ?? ''] : []));

test('a member that has lost the end of its WAL exits when the leader names an entry that it had, and the others continue', () => {
  const record = run(['m2'], 'lost');
  expect(record.findings).toEqual([]);
  expect(exitsOf(record).join('\n')).toContain('Was the raft log corrupted, truncated, or lost?');
});

test('without a quorum of good disks the members say so, which is all that etcd can do', () => {
  const record = run(['m1', 'm3'], 'corrupt');
  expect(record.findings).toEqual([]);
  expect(notesOf(record).join('\n')).toMatch(
    /damaged disks leave no quorum: m1 exits with ".*", m3 exits with ".*checksum/,
  );
});

test('if most disks have lost entries without a trace, lost writes prove nothing about etcd', () => {
  const record = run(['m1', 'm2', 'm3'], 'lost');
  expect(record.verdict).toBe('unknown');
  expect(record.findings[0]?.message).toContain('so no quorum of good copies was left');
});
