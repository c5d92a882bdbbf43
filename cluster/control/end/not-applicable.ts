// cluster/control/end/not-applicable.ts: the one place that reports which checks and faults did not apply to a run, because its
// engine does not offer what they need.
import {type Engine, offers} from '../../../history/engine.ts';
import type {CheckNeeds} from '../../../history/findings/checks/check.ts';
import {ETCD_CHECKS} from '../../../history/findings/checks.ts';
import type {LeftOutName} from '../../../history/left-out.ts';
import {type FaultNeed, unmetNeedOf} from '../faults/fault-needs.ts';
import type {Fault} from '../faults/fault-schema.ts';

/** What a record calls the checks that have this need. docs/checks.md lists them. */
const NOT_CHECKED: Readonly<Record<CheckNeeds, readonly LeftOutName[]>> = {
  clients: [],
  raft: ['raft'],
  inside: ['member-states', 'cluster'],
  // Only a plan can ask for these checks, and its run says if they were not possible.
  functions: [],
};

const CHECK_NEEDS = new Set(Object.values(ETCD_CHECKS).map(({needs}) => needs));

const NOT_INJECTED: Readonly<Partial<Record<FaultNeed, LeftOutName>>> = {
  network: 'network-faults',
  machines: 'machine-faults',
  failpoints: 'failpoints',
  failpointErrors: 'failpoints',
  raft: 'awaited-states',
  inside: 'awaited-states',
};

export function notApplicable(engine: Engine, faults: readonly Fault[] = []): LeftOutName[] {
  const checks = [...CHECK_NEEDS].flatMap((need) => (offers(engine, need) ? [] : NOT_CHECKED[need]));
  // Where no rule of raft applies, 'raft' says it all.
  if (offers(engine, 'raft') && !offers(engine, 'inside')) checks.push('raft-steps');
  const unmet = faults.flatMap((fault) => unmetNeedOf(fault, engine) ?? []);
  return [...checks, ...unmet.flatMap((need) => NOT_INJECTED[need] ?? [])];
}
