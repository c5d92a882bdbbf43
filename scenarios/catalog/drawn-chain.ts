// A chain that nobody has written out: the seed draws a few parts, and the members that each is about.
import * as fc from 'fast-check';
import {Random} from '../../base/random.ts';
import {drawScript} from '../operations/drawn-script.ts';
import {scenario} from '../scenario.ts';
import {between} from '../search/draw.ts';
import {scenarioOf} from './chain.ts';

const undrawn = scenarioOf({
  name: 'chain-drawn',
  summary: 'a random sequence of absences, restarts, elections, compactions, alarms, changes of members and faults',
  promise: 'every member keeps and passes on the whole state, in any order of these events',
  // Otherwise etcd rejects changes while a member is down.
  flags: {'strict-reconfig-check': 'false'},
  steps: () => [],
});

export const drawnChain = scenario({
  ...undrawn,
  plansFor: (choice) =>
    fc.tuple(undrawn.plansFor(choice), between(0, 1_000_000_000)).map(([plan, lot]) => {
      const {steps, faults} = drawScript(plan, Random.fromSeed(lot));
      return {...plan, steps: [...plan.steps, ...steps], faults};
    }),
});
