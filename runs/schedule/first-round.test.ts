// Campaigns with a time limit, on a made-up clock. Nothing runs.
import {expect, test} from 'vitest';
import {allInOrder} from '../all.ts';
import {usualWorkOf} from '../baseline/change/rare-functions.ts';
import {RunOrder} from '../spec.ts';
import {Scheduler} from './scheduler.ts';

const NAMES = allInOrder();
const WORK_PER_SECOND = 25_000;
const usualWork = (name) => usualWorkOf('scenarios', name);
/** The table is only a guess: here a run takes between a third of it and three times as much. */
const otherWork = (name) => usualWork(name) * [1, 3, 1 / 3, 2][NAMES.indexOf(name) % 4];

/** The runs that end in time. `next`: gives the scenario of the next run, and a function to call at its end. */
function onClock(next, {limitSeconds, threadCount, workOf}, clock = {seconds: 0}) {
  const running = [];
  const ended = [];
  for (;;) {
    while (running.length < threadCount) {
      const run = next();
      if (run === undefined) break;
      running.push({...run, endSeconds: clock.seconds + workOf(run.scenario) / WORK_PER_SECOND});
    }
    const first = running.sort((a, b) => a.endSeconds - b.endSeconds).shift();
    if (first === undefined || first.endSeconds > limitSeconds) return ended;
    clock.seconds = first.endSeconds;
    first.end?.();
    ended.push(first);
  }
}

function campaign(options, limits = {}) {
  const targets = NAMES.map((scenario) => ({scenario}));
  const spec = {targets, overrides: [], seeds: {first: 1}, shard: {index: 1, count: 1}, limits};
  const [order, clock] = [new RunOrder(spec), {seconds: options.startSeconds ?? 0}];
  const time = {limitSeconds: options.limitSeconds, usedSeconds: () => clock.seconds};
  const scheduler = new Scheduler(spec, {isDone: () => false, time});
  const next = () => {
    const {scenario, seed} = order.at(scheduler.take());
    const work = options.workOf(scenario);
    const line = {run: `${scenario}/${seed}`, verdict: 'ok', work, seconds: work / WORK_PER_SECOND};
    return {scenario, work, end: () => scheduler.learn(line)};
  };
  return onClock(next, options, clock);
}

/** The time for one run of each scenario, and nothing else. */
function secondsOfOneRound(options) {
  const left = NAMES.map((scenario) => ({scenario}));
  return onClock(() => left.shift(), {...options, limitSeconds: Number.POSITIVE_INFINITY}).at(-1).endSeconds;
}

const missingIn = (runs) => NAMES.filter((name) => !runs.some(({scenario}) => scenario === name));
const workIn = (runs) => runs.reduce((sum, {work}) => sum + work, 0);
const partOfSearch = (runs) => workIn(runs.filter(({scenario}) => scenario === 'search')) / workIn(runs);

test.each([
  [1, usualWork],
  [1, otherWork],
  [4, otherWork],
  [16, otherWork],
])('on %i threads, any time that is enough for one run of each scenario gives each a run', (threadCount, workOf) => {
  const least = secondsOfOneRound({threadCount, workOf});
  for (const factor of [1.05, 1.5, 2, 3, 4, 6])
    expect(missingIn(campaign({threadCount, workOf, limitSeconds: factor * least})), `${factor} times`).toEqual([]);
});

test('the search catches up after the first runs', () => {
  const options = {threadCount: 1, workOf: usualWork};
  expect(partOfSearch(campaign({...options, limitSeconds: 3 * secondsOfOneRound(options)}))).toBeGreaterThan(0.5);
});

test.each([
  ['with plenty of time', 1_200, {}],
  ['with time for three runs of each scenario', 3 * secondsOfOneRound({threadCount: 1, workOf: usualWork}), {}],
  ['if only a number of runs is required', 60, {minRuns: 1}],
])('the search has half of the work from the start %s', (_, limitSeconds, limits) => {
  const runs = campaign({threadCount: 1, workOf: usualWork, limitSeconds}, limits).slice(0, 40);
  expect(Math.min(...runs.map((_run, at) => partOfSearch(runs.slice(0, at + 1))))).toBeGreaterThan(0.5);
});

test('a slow start is not taken for the speed of the runs', () => {
  const options = {threadCount: 1, workOf: usualWork, startSeconds: 20};
  const runs = campaign({...options, limitSeconds: 4 * secondsOfOneRound(options)}).slice(0, 10);
  expect(partOfSearch(runs)).toBeGreaterThan(0.5);
});
