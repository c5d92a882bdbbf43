// What a night with --fail-on regression is, from made-up runs and comparisons.
import {expect, test} from 'vitest';
import {firstLine} from '../../reports/campaign/words.ts';
import {NO_STATE} from '../state/state.ts';
import {fakeFile, fakeLines, fakeSpec, STALE} from '../testing/fake-shards.ts';
import {NEW, OLD, RARE} from '../testing/trials.ts';
import {sightingOn, trialOf} from '../trials/trial.ts';
import {AcceptedFailures} from './accepted-failures.ts';
import {CampaignResults} from './campaign-results.ts';

const [TONIGHT, LAST, OLDEST] = ['c', 'b', 'a'].map((letter) => ({
  sha256: letter,
  version: '3.7.5',
  commit: letter.repeat(9),
}));

/** `tried`: what the earlier builds say about the failure of the first seed, the newest first. Empty: there was no time. */
function night({
  fails = true,
  tried = [],
  unknownCount = 0,
  excuse,
  failOnSeverity,
  accept = [],
  limits = {},
  ended = 'time',
  state = NO_STATE,
}) {
  const past = {build: TONIGHT, earlier: [LAST, OLDEST], change: 'unknown', accepts: []};
  const spec = fakeSpec({past, seeds: {first: 1, last: 200}, limits: {timeMs: 60_000, ...limits}});
  const common = {out: '.', program: 'etcdsim', command: '', state, stateFolder: '.'};
  const results = new CampaignResults({
    ...common,
    spec,
    failOn: 'regression',
    failOnSeverity,
    accepted: new AcceptedFailures(accept),
  });
  for (const [at, line] of [...fakeLines(spec, (seed) => (fails && seed === 1 ? STALE : undefined))].entries())
    results.add(
      at > 0 && at <= unknownCount
        ? {...line, verdict: 'unknown', message: 'gave up', findings: [{...STALE, excuse}]}
        : line,
    );
  const task = results.causes.take(60);
  if (task !== undefined) results.causes.finish(task, {kind: 'attribute', diagnosis: {certainty: 'unknown'}});
  for (const group of results.causes.found.causes)
    group.trials = tried.map((one, at) => trialOf('run', past.earlier[at].sha256, one));
  return firstLine(results.report(fakeFile(spec, {ended})));
}

test.each([
  [{tried: [NEW]}, 'FAILED  1 regression in 200 runs'],
  [{tried: [NEW], accept: ['stale-read']}, 'PASSED  no regression in 200 runs'],
  [{tried: [OLD, OLD]}, 'PASSED  no regression in 200 runs; 1 old bug newly found'],
  [{}, 'UNDECIDED  1 cause may or may not be new in this build; 1 undecided: stale-read'],
  [{tried: [OLD, RARE]}, 'PASSED  no regression in 200 runs; 1 undecided: stale-read'],
  [
    {tried: [OLD, OLD], failOnSeverity: 'data'},
    'FAILED  1 new cause has the severity data or a worse one; no regression in 200 runs; 1 old bug newly found',
  ],
  [{tried: [RARE, RARE]}, 'UNDECIDED  1 cause may or may not be new in this build; 1 undecided: stale-read'],
  [{fails: false, unknownCount: 2}, 'PASSED  no regression in 200 runs; 2 runs without a verdict'],
  [{fails: false, unknownCount: 3}, 'UNDECIDED  3 runs have no verdict; repeat one with its command to see why'],
  [
    {fails: false, unknownCount: 3, excuse: 'lowered-limit'},
    'PASSED  no regression in 200 runs; 3 runs without a verdict',
  ],
  [
    {tried: [NEW], limits: {stopAfter: 1}, ended: 'causes'},
    'FAILED  1 regression in 200 runs; stopped early by --stop-after 1',
  ],
])('%j', (given, expected) => {
  expect(night(given)).toBe(expected);
});

function stateWith(...trials) {
  const last = {id: 'last', date: '2026-12-02', runCount: 1, scenarios: {}, causes: {'stale-read': 1}, resolved: []};
  const cause = {name: 'stale-read', formerNames: [], title: 'A stale read', check: STALE.check};
  return {builds: [OLDEST, LAST], nights: [last], causes: [{...cause, trials: [sightingOn('b'), ...trials]}]};
}

test.each([
  [0, /^UNDECIDED/],
  [20, /^PASSED .*1 undecided/],
])('a cause that the last night has left undecided, after %i runs on an earlier build', (seedCount, expected) => {
  expect(night({state: stateWith(), tried: [OLD, {...RARE, seedCount, failedCount: 0}]})).toMatch(expected);
});

test.each([
  [[], true, /^UNDECIDED/],
  [[], false, /^UNDECIDED/],
  [[trialOf('run', 'a', RARE)], true, /^PASSED .*1 undecided/],
])(
  'a second night without time to compare a cause with the trials %j, which it meets: %s',
  (trials, fails, expected) => {
    expect(night({state: stateWith(...trials), fails})).toMatch(expected);
  },
);

test('a regression without a reproduction stands in a night that does not meet it', () => {
  const state = stateWith({...trialOf('run', 'a', NEW), witness: 'b'});
  expect(night({fails: false, state})).toMatch(/^FAILED {2}1 regression/);
});
