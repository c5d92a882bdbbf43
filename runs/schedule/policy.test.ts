// A night on one thread, in made-up seconds. Each task takes all the time that it gets.
import {expect, test} from 'vitest';
import {secondsToExplain} from '../causes/turns.ts';
import {shareOf, turnsBesideWorkers, turnsOf} from './policy.ts';

function night(limitSeconds, replayCount, rivalCount, isUnchanged = false) {
  const promised = {causes: 0, comparisons: 0, replays: 0, explanations: 0, runs: 0};
  const left = {replays: replayCount, explanations: rivalCount};
  const order = [];
  for (let secondsLeft = limitSeconds; secondsLeft > 0;) {
    const turns = turnsOf({
      threadCount: 1,
      limitSeconds,
      secondsLeft,
      runSeconds: promised.runs,
      promised,
      longCount: 0,
      isUnchanged,
    });
    const [kind, seconds] = [
      ['replays', left.replays && turns.replaySeconds / left.replays],
      [
        'explanations',
        left.explanations &&
          turns.explains &&
          secondsToExplain(turns, {secondsLeft, eventCount: 1, rivalCount: left.explanations}),
      ],
      ['runs', 1],
    ].find(([, own]) => own > 0);
    left[kind]--;
    promised[kind] += seconds;
    secondsLeft -= seconds;
    order.push(kind);
  }
  return {promised, order, left};
}

test.each([180, 600, 7200])('in %i s, new seeds come first and keep their part, however many causes wait', (limit) => {
  const {promised, order, left} = night(limit, 20, 20);
  expect(order[0]).toBe('runs');
  expect(promised.runs / limit).toBeGreaterThan(0.77);
  expect(left.replays).toBe(0);
  expect(left.explanations).toBeLessThan(20);
});

test('known failures that a change may fix come before the first run, but get only their share', () => {
  const promised = (replays) => ({causes: 0, comparisons: 0, explanations: 0, replays});
  const start = {threadCount: 1, limitSeconds: 180, secondsLeft: 170, runSeconds: 0, runWork: 0, longCount: 0};
  expect([0, 20].map((used) => turnsOf({...start, promised: promised(used)}).triesFixes)).toEqual([true, false]);
});

test('the first cause leaves time for a later one', () => {
  expect(night(600, 0, 1).promised.explanations).toBe(37.5);
});

const NIGHT = {
  targets: ['search', 'audit-kv', 'swarm', 'differential'].map((scenario) => ({scenario})),
  overrides: [],
  past: {},
  limits: {takesTurns: true, timeMs: 3_600_000},
};

test('a source that has found causes gets more of the next nights', () => {
  const shares = (...nights) => ['search', 'scenarios'].map((source) => shareOf(source, NIGHT, nights)(0));
  expect(shares()).toEqual([72, 3]);
  expect(shares({finds: {search: 3}}, {finds: {swarm: 1}})).toEqual([65, 10]);
  expect(shares({finds: {swarm: 1}}, ...Array(14).fill({}))).toEqual([72, 3]);
});

test('on an unchanged build, the search keeps three quarters of the time, wherever the causes were found', () => {
  const spec = {...NIGHT, past: {change: 'none'}};
  const sources = ['search', 'audits', 'lastTests', 'scenarios', 'cases', 'experiments'];
  const shares = sources.map((source) => shareOf(source, spec, [{finds: {swarm: 1}}])(0));
  const ofRuns = shares[0] / shares.reduce((sum, share) => sum + share);
  expect((ofRuns * night(7200, 20, 20, true).promised.runs) / 7200).toBeGreaterThan(0.75);
});

test('after a change, a night has the shares of a review for five minutes', () => {
  const baseline = {build: {sha256: 'old'}};
  const ofNight = shareOf('differential', {...NIGHT, baseline}, []);
  const ofReview = shareOf('differential', {...NIGHT, past: undefined, baseline}, []);
  expect([ofNight(299), ofNight(300), ofReview(300)]).toEqual([33, 8, 33]);
  expect(ofReview(59)).toBeGreaterThan(100);
});

test('a run that is too long to be explained in the share is not begun', () => {
  expect(
    secondsToExplain(
      {explanationSeconds: 100, secondsPerEvent: 1e-4},
      {secondsLeft: 500, eventCount: 300_000, rivalCount: 1},
    ),
  ).toBe(0);
});

test('beside workers, replays get a quarter of the time, and never ahead of it', () => {
  const secondsAfter = (seconds, replays) =>
    turnsBesideWorkers({threadCount: 1, limitSeconds: 400, secondsLeft: 400 - seconds, promised: {replays}})
      .replaySeconds;
  expect([secondsAfter(10, 0), secondsAfter(40, 20), secondsAfter(100, 20), secondsAfter(390, 100)]).toEqual([
    100, 0, 80, 0,
  ]);
});
