// When the hold of an experiment is removed. A rule of the test says which runs fail, so it needs no binary.
import {expect, test, vi} from 'vitest';
import {finding} from '../../history/findings/finding.ts';
import {parsePlan} from '../../scenarios/plan/plan.ts';
import {UNLIMITED} from '../repeat/budget.ts';
import {runExperiment} from '../repeat/experiments.ts';
import {shrinkExperiment} from './shrink-experiment.ts';

vi.mock('../repeat/experiments.ts', () => ({runExperiment: vi.fn()}));

const SEED = 7;
const FINDING = finding('test-not-run', {test: 'any', why: 'only its signature counts'});
const put = (name) => ({do: 'requests', name, calls: [{op: 'call', rpc: 'KV/Put', request: {key: name}}]});
const HOLD = {move: 1, during: 2, member: 'm1', line: 'mvcc/index.go:7', hit: 1};
const moves = ['before', 'held', 'between', 'second'].map(put);
const experiments = {opening: [], list: [{member: 'm1', past: [], moves, looks: [], hold: HOLD}]};
const PLAN = parsePlan(
  {
    planVersion: 1,
    cluster: {memberCount: 1, release: '3.6.18'},
    traffic: {},
    safetyUs: 1_000_000,
    faults: [],
    experiments,
  },
  'plan',
);

function shrunk(failsWithoutHold) {
  const recordOf = ({moves: left, hold}, seed) => {
    const hasBoth = ['held', 'second'].every((name) => left.some((move) => move.name === name));
    const findings = hasBoth && (hold !== undefined || failsWithoutHold(seed)) ? [FINDING] : [];
    return {findings, operations: [], members: [], statistics: {eventCount: 1, operationCount: 0}};
  };
  runExperiment.mockImplementation(({plan, seed}) => ({record: recordOf(plan.experiments.list[0], seed)}));
  const run = {plan: PLAN, seed: SEED, finding: FINDING, record: recordOf(experiments.list[0], SEED)};
  const [left] = shrinkExperiment(run, {trialsMax: 200, budget: UNLIMITED}).best.plan.experiments.list;
  return [left.moves.map(({name}) => name), left.hold];
}

test.each([
  ['is removed if the failure does not need it', () => true, undefined],
  ['stays, with its move, if the failure needs it', () => false, {...HOLD, move: 0, during: 1}],
  ['stays if the race also happens by chance', (seed) => seed === SEED, {...HOLD, move: 0, during: 1}],
])('a hold %s', (_, failsWithoutHold, hold) => {
  expect(shrunk(failsWithoutHold)).toEqual([['held', 'second'], hold]);
});
