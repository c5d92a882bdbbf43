// scenarios/search/draw-situations.ts: what few plans with steady clients have, but some must: many keys, and initial members that
// find each other by discovery.

import {Random} from '../../base/random.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {START_CHANGES} from '../../server-core/release/ledger/start.ts';
import type {Plan} from '../plan/plan.ts';
import {REGISTRY_READY_US} from '../plan/plan.ts';
import {withinMemory} from './draw.ts';

/** One run in this number has many keys; of those that use all options of reads, one in two: Go sorts more than 12 pairs in another way. */
const MANY_KEYS_ONE_IN = 12;
const MANY_KEYS_MIN = 16;
const MANY_KEYS_MAX = 80;
/** Ranges over all keys would be too large with larger values. */
const VALUE_BYTES_MAX = 100;

const DISCOVERY_ONE_IN = 12;

export interface SituationOptions {
  /** The user has given this setting, or a section with it: `traffic.keyCount`. */
  readonly isFixed: (path: string) => boolean;
}

/** A part of the plan that is drawn. */
type Situation = (plan: Plan, random: Random, options: SituationOptions) => Plan;

const manyKeys: Situation = (plan, random, {isFixed}) => {
  const {traffic} = plan;
  const oneIn = traffic.workloads.kvOptionUsers === undefined ? MANY_KEYS_ONE_IN : 2;
  if (random.below(oneIn) > 0 || traffic.valueSizeBytes > VALUE_BYTES_MAX || isFixed('traffic.keyCount')) return plan;
  const changed = {...plan, traffic: {...traffic, keyCount: random.between(MANY_KEYS_MIN, MANY_KEYS_MAX)}};
  return isFixed('traffic.operationsPerSecond') ? changed : withinMemory(changed);
};

const discovery: Situation = (plan, random, {isFixed}) => {
  const {cluster, faults, history} = plan;
  const isPossible =
    switchesOf(START_CHANGES, cluster.release).hasV3Discovery &&
    history === 'fresh' &&
    faults.every(({atUs}) => atUs >= REGISTRY_READY_US);
  if (random.below(DISCOVERY_ONE_IN) > 0 || !isPossible || isFixed('cluster.bootstrap')) return plan;
  return {...plan, cluster: {...cluster, bootstrap: 'discovery'}};
};

const SITUATIONS: Readonly<Record<string, Situation>> = {
  manyKeys,
  discovery,
};

/** Adds the situations that this seed draws. */
export function withSituations(plan: Plan, seed: number, options: SituationOptions): Plan {
  const random = Random.fromSeed(seed).stream('situations');
  return Object.entries(SITUATIONS).reduce(
    (changed, [name, situation]) => situation(changed, random.stream(name), options),
    plan,
  );
}
