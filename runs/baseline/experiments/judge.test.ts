// What the judge makes of an odd outcome. Both builds are functions from a draft and a seed to a result.

import {expect, test} from 'vitest';
import {crashResult} from '../../../cluster/probes/experiments/outcome.ts';
import {allRequests} from './actions/catalog.ts';
import {restartOf} from './actions/events.ts';
import {unexpectedOf} from './comment.ts';
import {hasFaults, inOrder, ONE} from './draft.ts';
import {Judge} from './judge.ts';

const exit = (error) => ({check: 'panic', rule: 'member-exited', error, message: error});
const STALE = {check: 'linearizability', rule: 'stale-read', message: 'a read is stale'};

const [put, read] = ['KV/Put', 'KV/Range'].map((kind) =>
  allRequests().find((one) => one.kind === kind && one.fields?.length === 0),
);
const pair = {site: ONE, first: put, at: 0, second: read};
const place = (line) => ({line: `kv.go:${line}`, member: 'm1', hit: 1, alike: []});
const HOLD = {distance: 0, pair, lines: [], sequences: [inOrder(pair, 0), inOrder(pair, 1)], places: [place(1)]};
const sequence = (...moves) => ({distance: 0, lines: [], places: [], sequences: [{site: ONE, actions: [put], moves}]});
const PLAIN = sequence(...put.moves);
const UNCHECKED = {...PLAIN, sequences: [{...PLAIN.sequences[0], failsOnlyByCrash: true}]};
const CRASH = exit('runtime error: index out of range');
const crashed = (message: string): string => JSON.stringify(crashResult(message));
const RESTART = sequence(...put.moves, ...restartOf('m1'));

/** `behave` returns a value of the read, or a finding. It also gets the number of the call. */
function runner(behave) {
  let count = 0;
  const alone = (draft) => {
    const got = behave(draft, count++);
    const isValue = typeof got === 'string';
    const stack = draft.hold && [{name: 'put', file: 'kv.go', line: 1}];
    return {outcome: {read: isValue ? got : 'old'}, problems: isValue ? [] : [got], stack, reached: []};
  };
  return {alone, run: (drafts) => drafts.map(alone)};
}

function verdictOn(set, build, baseline) {
  const baselineHolds = baseline && (() => Array.from({length: 10}, (_, at) => place(at + 1)));
  const judge = new Judge({build: runner(build), baseline: baseline && runner(baseline), baselineHolds, seed: 1});
  const [found] = judge.make([set], []).suspects.flatMap((suspect) => judge.examine(suspect) ?? []);
  if (found === undefined) return 'nothing';
  const hasFault = found.draft.moves.some((move) => move.do === 'fault');
  return `${Object.values(found.novelty)}${found.draft.hold ? ' with a hold' : ''}${hasFault ? ' with a fault' : ''}`;
}

const right = () => 'old';
const whenHeld = (value, line) => (draft) =>
  draft.hold && (line === undefined || draft.hold.line === line) ? value : 'old';
const byOrder = ({moves}) => (moves[0].name === put.moves[0].name ? 'new' : 'old');
const afterFault = ({moves}) => (moves.some((move) => move.do === 'fault') ? 'lost' : 'old');
const every = (period, value) => (_, count) => (count % period === 0 ? value : 'old');

test.each([
  ['equal builds', HOLD, right, right, 'nothing'],
  ['a result that only a hold of the build gives', HOLD, whenHeld('torn'), right, 'torn with a hold'],
  ['the same with a hold of the baseline at the nearest line', HOLD, whenHeld('torn'), whenHeld('torn'), 'nothing'],
  ['the same at a far line of the baseline', HOLD, whenHeld('torn'), whenHeld('torn', 'kv.go:9'), 'nothing'],
  ['a hold that acts as one of the orders', HOLD, (draft) => (draft.hold ? 'new' : byOrder(draft)), byOrder, 'nothing'],
  ['a difference without any fault', PLAIN, () => 'other', right, 'other'],
  ['a difference that needs the restart', RESTART, afterFault, right, 'lost with a fault'],
  ['a difference that shows without the restart too', RESTART, () => 'other', right, 'other'],
  ['a result that never repeats', PLAIN, every(100, 'other'), right, 'nothing'],
  ['a result that repeats each second time', PLAIN, every(2, 'other'), right, 'nothing'],
  [
    'a result that the baseline has each tenth time',
    PLAIN,
    () => 'other',
    (_, count) => (count % 10 === 9 ? 'other' : 'old'),
    'nothing',
  ],
  ['a broken guarantee each second time', PLAIN, every(2, STALE), right, 'found'],
  ['a broken guarantee on both builds', PLAIN, () => STALE, () => STALE, 'nothing'],
  ['an exit that only the build has', PLAIN, () => exit('closed'), right, 'found'],
  ['an exit with other last words', PLAIN, () => exit('closed'), () => exit('no WAL'), 'nothing'],
  ['a crash where the baseline exits on purpose', PLAIN, () => CRASH, () => exit('closed'), 'found'],
  ['an exit on purpose where the baseline crashes', PLAIN, () => exit('closed'), () => CRASH, 'nothing'],
  ['a crash with other last words', PLAIN, () => CRASH, () => exit('fatal error: fault'), 'nothing'],
  ['beyond the checks, a crash', UNCHECKED, () => CRASH, right, 'found'],
  ['beyond the checks, an exit on purpose', UNCHECKED, () => exit('closed'), right, 'nothing'],
  ['beyond the checks, another result', UNCHECKED, () => 'other', right, 'nothing'],
  ['a command that crashes', UNCHECKED, () => crashed('fault'), right, crashed('fault')],
  ['a command that crashes on both builds', UNCHECKED, () => crashed('fault'), () => crashed('other'), 'nothing'],
  ['another failure beside an exit of the baseline', PLAIN, () => STALE, () => exit('no WAL'), 'found'],
  ['without a baseline, a result of neither order', HOLD, whenHeld('torn'), undefined, 'torn with a hold'],
  [
    'without a baseline, a result of one order',
    HOLD,
    (draft) => (draft.hold ? 'new' : byOrder(draft)),
    undefined,
    'nothing',
  ],
  ['without a baseline, a broken guarantee', PLAIN, () => STALE, undefined, 'found'],
])('%s', (_, set, build, baseline, expected) => {
  expect(verdictOn(set, build, baseline)).toBe(expected);
});

test('an answer that the build changes anyway is no failure of a rolling change', () => {
  const ofBaseline = (draft) => ({...draft, site: {...draft.site, firstBinary: 'baseline'}});
  const rolling = {...RESTART, sequences: RESTART.sequences.map(ofBaseline)};
  const neverRuns = (draft) => draft.site.firstBinary !== undefined && !hasFaults(draft);
  expect(verdictOn(rolling, (draft) => (neverRuns(draft) ? right(draft) : 'other'), right)).toBe('other');
});

test('a command that crashes is a failure without any fault', () => {
  const [build, baseline] = [runner(() => crashed('fault')), runner(() => '"exit code 2"')];
  const judge = new Judge({build, baseline, seed: 1});
  expect(unexpectedOf(judge.examine(judge.make([UNCHECKED], []).suspects[0]), true)).toMatchObject({
    rule: 'new-outcome',
    what: expect.stringContaining('crashes with "fault"'),
    otherwise: expect.stringContaining('it ends with exit code 2'),
  });
});
