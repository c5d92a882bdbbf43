// explain/shrink/nearest-faults.ts: guesses for a failure that needs a fault. A run of the search has a dozen faults, but most
// failures need only one or two, which come at about the time of the wrong request. Halving would find them with many runs
// of the whole cluster, and a lone member costs a third of such a run.

import type {Fault} from '../../cluster/control/faults/fault-schema.ts';
import type {Witness} from './best-plan.ts';
import {allOf, type Change} from './plan-changes.ts';
import {withMemberCount} from './plan-moves.ts';
import {eventOf, withoutIdleFaults} from './without-chance.ts';

const GUESSES_ALONE = 2;
const FAULTS_WITH_PEERS = 2;
/** With no more than these, halving is as fast. */
const FEW_FAULTS = 3;

/** That a watch gets no response is found only at the end of the run. */
function wrongUsOf({record}: Witness, endUs: number): number {
  const watch = record.watches?.find(({id}) => id === record.findings[0]?.watch);
  return watch?.entries.length === 0 ? watch.openedUs : endUs;
}

const alone: Change = (plan) => withMemberCount(plan, 1);

/** The cheapest first. `endUs`: when the failure has shown. */
export function withNearestFaults(run: Witness, endUs: number): Change[] {
  const {plan, record} = run;
  if (plan.steps.length > 0 || plan.faults.length <= FEW_FAULTS) return [];
  const wrongUs = wrongUsOf(run, endUs);
  const distanceOf = (fault: Fault): number => Math.abs(wrongUs - (eventOf(fault, record)?.atUs ?? fault.atUs));
  const {faults = []} = withoutIdleFaults(record, endUs)(plan) ?? {};
  const nearest = faults.toSorted((a, b) => distanceOf(a) - distanceOf(b));
  const only =
    (some: readonly Fault[]): Change =>
    (one) => ({...one, faults: plan.faults.filter((fault) => some.includes(fault))});
  const needsNoPeer = (fault: Fault): boolean => alone({...plan, faults: [fault]})?.faults.length !== 0;
  const onLoneMember = nearest.filter(needsNoPeer).slice(0, GUESSES_ALONE);
  const withPeers = plan.cluster.memberCount > 1 && nearest.length > FAULTS_WITH_PEERS;
  return [
    ...onLoneMember.map((fault) => allOf([only([fault]), alone])),
    ...(withPeers ? [only(nearest.slice(0, FAULTS_WITH_PEERS))] : []),
  ];
}
