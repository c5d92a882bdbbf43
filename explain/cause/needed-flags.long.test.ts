// A flag is blamed only if the run really passes with its default. Tables stand in for the runs.
// It is a long test only because those do not share their modules.

import {expect, test, vi} from 'vitest';
import {UNLIMITED} from '../repeat/budget.ts';
import {runExperiment} from '../repeat/experiments.ts';
import {neededFlags} from './needed-flags.ts';
import {findingsOf} from './plan-runs.ts';

vi.mock('./plan-runs.ts', () => ({findingsOf: vi.fn()}));
vi.mock('../repeat/experiments.ts', () => ({runExperiment: vi.fn()}));

const EXIT = {kind: 'violation', check: 'panic', rule: 'member-exited', message: '', error: 'x'};
const OUTAGE = {kind: 'violation', check: 'liveness', rule: 'no-leader', message: ''};
const TOO_EARLY = {outcome: {kind: 'error', error: 'Unavailable: etcdserver: unhealthy cluster'}};
const FLAGS = {'strict-reconfig-check': 'false'};

test.each([
  ['passes', {}, FLAGS],
  ['fails in another way', {byDefault: [OUTAGE]}, {}],
  ['may pass by chance', {failingSeeds: [9, 1]}, {}],
  ['only rejects a change of members for now', {calls: [TOO_EARLY]}, {}],
])('the default %s', (_, {byDefault = [], failingSeeds = [9, 1, 2, 3], calls = []}, needed) => {
  findingsOf.mockImplementation(({plan, seed}) => {
    if (Object.keys(plan.cluster.flags).length === 0) return {findings: byDefault};
    return {findings: failingSeeds.includes(seed) ? [EXIT] : []};
  });
  runExperiment.mockReturnValue({record: {calls}});
  const run = {plan: {cluster: {flags: FLAGS}}, seed: 9, finding: EXIT, record: {}};
  expect(neededFlags(run, UNLIMITED)).toEqual(needed);
});
