// What is tried first after a change.
import {expect, test} from 'vitest';
import {findCurrentBinaries} from '../../../base/testing/outside.ts';
import {findBuilds} from '../../../cluster/engines/binary/find-builds.ts';
import {ONE} from './draft.ts';
import {Planner} from './planner.ts';

const current = findCurrentBinaries().get('3.7.5');

test.runIf(current)('the first step plans every form of the RPC that executes a changed function', () => {
  const [[release, build]] = Object.entries(findBuilds([{path: current, place: 'the test'}]));
  const planner = new Planner({build: {release, build}, change: {changed: ['txn.applyCompare']}, hasExemptions: true});
  const drafts = planner.part(0).plan.sets.flatMap(({sequences}) => sequences);
  const planned = drafts.flatMap(({actions}) => actions.map(({name}) => name));
  const rare = planner.catalog.at(ONE).filter(({kind, rank}) => kind === 'KV/Txn' && rank > 0);
  expect(rare.length).toBeGreaterThan(5);
  expect(rare.map(({name}) => name).filter((name) => !planned.includes(name))).toEqual([]);
});

test.runIf(current)('with a baseline, the first part already kills members for a change to the start', () => {
  const [[release, build]] = Object.entries(findBuilds([{path: current, place: 'the test'}]));
  const side = {release, build};
  const change = {changed: ['etcdserver.bootstrapSnapshot']};
  const {plan} = new Planner({build: side, baseline: side, change, hasExemptions: true}).part(0);
  const pairs = plan.sets.map(({pair}) => `${pair?.first.name} | ${pair?.second?.name}`);
  expect(pairs).toContain('a snapshot for m2, which was cut off | a kill of m2 after the next commit');
});
