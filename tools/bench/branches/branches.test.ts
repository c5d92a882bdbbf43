import {describe, expect, test} from 'vitest';
import {NotedDecisions} from '../../../runs/results/branches.ts';
import {fakeSpec, STALE} from '../../../runs/testing/fake-shards.ts';
import {sampleOf} from './branches.ts';
import {runsToReplay} from './replays.ts';
import {judge} from './trial.ts';

const WRONG = {...STALE, kind: 'violation'};
const spec = fakeSpec({targets: [{scenario: 'search'}, {scenario: 'swarm'}]});
const linesOf = (scenario, count, more = {}) =>
  Array.from({length: count}, (_, seed) => ({run: `${scenario}/${seed}`, decisions: [7], ...more}));

const inFile = (id, name, file) => ({id, place: {package: name, file}});
const DECISIONS = [
  inFile(7, 'lease', 'lessor.go'),
  inFile(8, 'lease', 'lessor.go'),
  inFile(9, 'lease', 'lease.go'),
  inFile(10, 'auth', 'store.go'),
];
const replayedOf = (lines) => runsToReplay({spec, lines, decisions: DECISIONS}, DECISIONS[0]).map(({run}) => run);

describe('a run on a mutant', () => {
  const outcomeOf = (result, known = []) =>
    judge({verdict: 'ok', findings: [], digest: 'other', ...result}, {digest: 'clean'}, known).outcome;

  test.each([
    [{digest: 'clean'}, 'reached without an effect'],
    [{}, 'had an effect that no check noticed'],
    [{verdict: 'unknown', findings: [{...WRONG, kind: 'unknown'}]}, 'leaves a run without a verdict'],
    [{differences: [WRONG]}, 'only differs from the model'],
    [{verdict: 'violation', findings: [WRONG]}, 'fails the job'],
  ])('%#: is judged', (result, outcome) => {
    expect(outcomeOf(result)).toBe(outcome);
  });

  test('gets no credit for a failure of the clean build', () => {
    expect(outcomeOf({verdict: 'violation', findings: [WRONG]}, [WRONG])).toBe('had an effect that no check noticed');
  });
});

test('ten runs are replayed, of all sources, and none that has failed or is long', () => {
  const lines = [...linesOf('swarm', 10), {run: 'search/99', decisions: [8]}, ...linesOf('search', 10)];
  lines[0] = {...lines[0], findings: [WRONG]};
  lines[1] = {...lines[1], eventCount: 400_000};
  const runs = replayedOf(lines);
  expect(runs.filter((run) => run.startsWith('swarm'))).toEqual(['swarm/2', 'swarm/3', 'swarm/4']);
  expect(runs).toHaveLength(10);
  expect(runs).not.toContain('search/99');
});

test('of a branch that every run takes, the runs with rare code near it are replayed first', () => {
  const later = [10, 9, 8].map((id) => ({run: `search/${id}0`, decisions: [id]}));
  const runs = replayedOf([...linesOf('search', 10), ...later]);
  expect(runs.slice(0, 3)).toEqual(['search/80', 'search/90', 'search/0']);
});

test('a night notes a branch in ten runs of each source', () => {
  const noted = new NotedDecisions(spec);
  for (const line of [...linesOf('search', 10), ...linesOf('swarm', 9)]) noted.add(line);
  expect([noted.knownTo({scenario: 'search'}), noted.knownTo({scenario: 'swarm'})]).toEqual([[7], []]);
});

test('a sample depends on its seed, and not on the order of the branches', () => {
  const all = Array.from({length: 100}, (_, id) => ({id}));
  expect(sampleOf(all.toReversed(), 20, 1).slice(0, 5)).toEqual(sampleOf(all, 5, 1));
  expect(sampleOf(all, 5, 2)).not.toEqual(sampleOf(all, 5, 1));
});
