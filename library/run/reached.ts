// library/run/reached.ts: waits for a short state of a member. Only an observer looks for it, so the journal needs no entry.

import {needOfState} from '../../cluster/control/faults/fault-needs.ts';
import {AWAITED_STATE_NAMES} from '../../cluster/evidence/awaited-states.ts';
import {offers} from '../../history/engine.ts';
import type {AwaitedState, Cluster} from '../api/cluster.ts';
import {toUs} from './duration.ts';
import {NeedsSimulation} from './errors.ts';
import {checkName, checkNames, nameOfMember} from './names.ts';
import {WaitedInVain} from './step-failed.ts';
import type {Stage} from './time.ts';

/** The name of the first member of this cluster that is in the state. `named`: its machines. */
export async function firstToReach(
  cluster: Stage & {readonly named: readonly string[]},
  state: AwaitedState,
  {on, within = '60s', ...rest}: NonNullable<Parameters<Cluster['reached']>[1]>,
): Promise<string> {
  checkNames(rest, ['on', 'within'], 'reached');
  checkName(state, AWAITED_STATE_NAMES, 'reached: there is no state');
  const {states, engine} = cluster.port;
  if (states === undefined || !offers(engine, needOfState(state)))
    throw new NeedsSimulation(
      state === 'stalled'
        ? "the state 'stalled' needs --binary"
        : 'reached needs the simulation, with the model seen from inside',
    );
  const withinUs = toUs(within, 'within');
  const wanted = on === undefined ? undefined : nameOfMember(on, cluster.named, 'reached: on');
  let found: string | undefined;
  const look = (name: string): void => {
    if (wanted === undefined ? cluster.named.includes(name) : wanted === name) found = name;
    else states.once(state, look);
  };
  states.once(state, look);
  await cluster.time.until(() => found !== undefined, withinUs);
  if (found !== undefined) return found;
  throw new WaitedInVain(`the state '${state}' was not reached${wanted ? ` on ${wanted}` : ''} within ${within}`);
}
