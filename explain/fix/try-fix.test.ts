// A failure is called fixed only if enough runs pass, and those have reached its situation.
import {expect, test} from 'vitest';
import {FixTrials} from './try-fix.ts';

const SITUATION = [{kind: 'fault-after-state', fault: 'power-off', state: 'snapshot-received'}];
const PASSES = {verdict: 'ok', findings: [], situation: SITUATION};
const MISSES = {...PASSES, situation: [{kind: 'fault', fault: 'power-off'}]};
const fails = (rule) => ({verdict: 'violation', findings: [{kind: 'violation', rule}]});

const trialsOf = (outcome, isOver = () => false) =>
  new FixTrials({
    seed: 0,
    situation: SITUATION,
    isSame: ({rule}) => rule === 'member-exited',
    isOver,
    run: async (seed, isShifted) => [{seed, ...outcome(seed, isShifted)}],
  });

test.each([
  ['all pass', () => PASSES, {verdict: 'fixed'}],
  ['a third misses the situation', (seed) => (seed % 3 === 0 ? MISSES : PASSES), {verdict: 'fixed'}],
  ['one fails', (seed) => (seed === 25 ? fails('member-exited') : PASSES), {verdict: 'still-fails', run: {seed: 25}}],
  [
    'only other timing fails',
    (_, isShifted) => (isShifted ? fails('member-exited') : PASSES),
    {verdict: 'still-fails'},
  ],
  ['one fails otherwise', (seed) => (seed === 3 ? fails('stale-read') : PASSES), {verdict: 'fails-otherwise'}],
  ['another failure comes first', (seed) => fails(seed < 5 ? 'stale-read' : 'member-exited'), {verdict: 'still-fails'}],
  [
    'all miss the situation',
    () => MISSES,
    {verdict: 'undecided', why: expect.stringContaining('followed a received snapshot')},
  ],
  [
    'none has a verdict',
    () => ({verdict: 'unknown', findings: [{kind: 'unknown', message: 'the line has moved'}]}),
    {verdict: 'undecided', why: 'seed 0 has the verdict unknown: the line has moved'},
  ],
])('%s', async (_, outcome, answer) => {
  expect(await trialsOf(outcome).decide(() => 30, 20)).toMatchObject(answer);
});

test('a limit that ends the runs early leaves the question open', async () => {
  const trials = trialsOf(
    () => PASSES,
    () => trials.runCount >= 10,
  );
  expect(await trials.decide(() => 30, 20)).toEqual({verdict: 'undecided'});
});
