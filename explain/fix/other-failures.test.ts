// Another failure of a fixed build does not hide the answer about the recorded one.
import {expect, test} from 'vitest';
import {OtherFailures} from './other-failures.ts';
import {FixTrials} from './try-fix.ts';

const finding = (check, rule) => ({kind: 'violation', check, rule, message: rule, atUs: 5_000_000});
const [RECORDED, OTHER] = [finding('panic', 'member-exited'), finding('linearizability', 'stale-read')];

const lasting = (seconds, ...findings) => ({
  verdict: findings.length === 0 ? 'ok' : 'violation',
  findings,
  situation: [],
  record: {statistics: {simulatedUs: seconds * 1_000_000}},
});

async function tried(outcome) {
  const failures = new OtherFailures();
  const reproduction = {
    seed: 0,
    situation: [],
    isSame: ({rule}) => rule === RECORDED.rule,
    isOver: () => false,
    run: async (seed) => [{seed, ...outcome(seed)}],
  };
  const trials = new FixTrials(failures.asideFrom(reproduction, {findings: [RECORDED]}));
  const {verdict} = await trials.decide(() => 30, 20);
  return [verdict, failures.all.map(({finding: {rule}, run}) => [rule, run.seed])];
}

test('a run that fails otherwise after the time of the recorded failure shows that this is fixed', async () => {
  expect(await tried((seed) => (seed >= 3 ? lasting(6, OTHER) : lasting(9)))).toEqual(['fixed', [['stale-read', 3]]]);
});

test('runs that all end before that time do not', async () => {
  expect(await tried(() => lasting(4, OTHER))).toEqual(['undecided', [['stale-read', 0]]]);
});

test('a run with both failures still fails', async () => {
  expect(await tried(() => lasting(6, OTHER, RECORDED))).toEqual(['still-fails', []]);
});
