// The actions follow from the tables of the search, so a new RPC or fault needs no entry of its own.
import {expect, test} from 'vitest';
import {experimentProblems, experimentsSchema} from '../../../../cluster/probes/experiments/experiment-schema.ts';
import {FAULTS} from '../../../../scenarios/search/space/faults.ts';
import {experimentOf} from '../draft.ts';
import {allRequests} from './catalog.ts';
import {eventActions} from './events.ts';
import {stepActions} from './steps.ts';

const site = {memberCount: 3, member: 'm2', setting: []};
const actions = [...allRequests(), ...eventActions(3, 'm2'), ...stepActions({release: '3.6.14', memberCount: 3})];

test('each fault of the search is an action, except those that a hold or a failed call replaces', () => {
  const lacking = Object.keys(FAULTS).filter((kind) => !actions.some((action) => action.kind === kind));
  expect(lacking.sort()).toEqual(['disk-error', 'failpoint', 'function', 'stalls']);
});

test('each action has its own name, and makes an experiment that a stored plan can have', () => {
  expect(new Set(actions.map(({name}) => name)).size).toBe(actions.length);
  const list = actions.map((action) => experimentOf({site, actions: [action], moves: action.moves}));
  const stored = JSON.parse(JSON.stringify({opening: [], list}));
  expect(experimentProblems(experimentsSchema.parse(stored))).toEqual([]);
});

test.each(['m1', 'm2'])('while %s is cut off, the others get a write, and then it gets a read', (who) => {
  const stepsOf = ({moves}) =>
    moves.flatMap((move) => {
      if (move.do === 'requests') return `${move.calls[0].rpc} ${move.member === who ? 'inside' : 'outside'}`;
      return move.do === 'fault' ? `${move.fault.kind} ${move.fault.target.names}` : [];
    });
  const usual = actions.filter(({rank}) => rank === 0).map((action) => stepsOf(action).join());
  expect(usual).toContainEqual(expect.stringMatching(`^partition ${who},.*KV/Put outside,KV/Range inside$`));
});
