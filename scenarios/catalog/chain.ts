// What all chain scenarios share: their releases, a short log, and few clients of many kinds, which keep the runs cheap.

import * as fc from 'fast-check';
import {DEFAULTS} from '../../base/defaults.ts';
import {hashText} from '../../base/digest.ts';
import {InputError} from '../../base/input-error.ts';
import {Random} from '../../base/random.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {canHaveUsers} from '../../cluster/clients/traffic/users.ts';
import {JWT_FLAG} from '../../cluster/setup/token-key.ts';
import {isSince, minorOf} from '../../server-core/release/release.ts';
import {newestFrom} from '../../server-core/release/released.ts';
import type {Flags} from '../../server-core/server/qualify-flags.ts';
import type {LifeDraw, LifeParts} from '../operations/draw-life.ts';
import {lifeScenario} from '../operations/draw-life.ts';
import {checkDowngradePath, checkOneHop} from '../operations/paths.ts';
import type {Plan} from '../plan/plan-schema.ts';
import {releasesOf} from '../plan/plan-schema.ts';
import type {Scenario} from '../scenario.ts';
import {scenario} from '../scenario.ts';
import {constrained} from '../search/constraints.ts';
import {forReleases} from '../search/draw-flags.ts';
import {alarmEndsPermissions} from '../search/draw-workloads.ts';
import {Script} from '../search/space/script.ts';

/** Older members have no learners, and most have known bugs that every chain would meet. */
const FIRST = '3.4.0';
/** Members of older releases give no valid token after a restore or an upgrade: #12165. */
const hasLastingTokens = (release: string): boolean => isSince(release, '3.4.28');

export interface ChainDraw extends Pick<LifeDraw, 'path' | 'newName'> {
  /** All members, in a drawn order. */
  readonly order: readonly string[];
}

export interface Chain extends Pick<Scenario, 'name' | 'summary' | 'promise'>, Pick<LifeParts, 'direction'> {
  readonly write: (script: Script, draw: ChainDraw) => void;
  /** With the names of 3.6. */
  readonly flags?: Flags | ((random: Random) => Flags);
  readonly cluster?: Partial<Plan['cluster']>;
  readonly traffic?: Partial<Plan['traffic']>;
  /** In place of the usual ones. */
  readonly workloads?: Plan['traffic']['workloads'];
}

const USUAL_WORKLOADS = {compactors: 1, leaseHolders: 1, longLeaseHolders: 1};

/** Up to 3.5 an alarm ends the check of permissions, so a run has users or alarms there. */
function withUsers(plan: Plan, prefersUsers: boolean): Plan {
  const releases = releasesOf(plan);
  if (!canHaveUsers(releases) || !releases.every(hasLastingTokens)) return plan;
  if (!prefersUsers && alarmEndsPermissions(releases) && plan.steps.some(({kind}) => kind === 'raise-alarm'))
    return plan;
  // A signed token is also valid on a member that has just started.
  const cluster = {...plan.cluster, flags: {...plan.cluster.flags, 'auth-token': JWT_FLAG}};
  return {...plan, cluster, traffic: {...plan.traffic, workloads: {...plan.traffic.workloads, users: 1}}};
}

/** A short log, so that every absence needs a snapshot. With a long batch interval, a crash loses much of the database. */
function dense(plan: Plan, chain: Chain, {path, newName, lot, rolling: {order}}: LifeDraw): Plan {
  const {flags = {}, workloads} = chain;
  // The lot of a life has only a hundred values.
  const random = Random.fromSeed(hashText(JSON.stringify([lot, order, plan.traffic])));
  const own = typeof flags === 'function' ? flags(random) : flags;
  const all = {...own, 'backend-batch-interval': random.pick(['100ms', '1s', '1s']), 'compaction-batch-limit': '10'};
  const lines = Object.entries(all).map(([name, value]) => ({[name]: value}));
  const cluster = {
    ...plan.cluster,
    snapshotCount: random.between(8, 14),
    snapshotCatchUpEntries: 2,
    flags: forReleases([...new Set([...releasesOf(plan), ...path])], lines, {}),
    ...chain.cluster,
  };
  const script = new Script({cluster, steps: plan.steps}, 'all', random);
  chain.write(script, {path, newName, order});
  script.step({kind: 'wait-healthy'});
  const {steps, faults, requests} = script;
  const traffic = {
    ...plan.traffic,
    clientCount: 3,
    operationsPerSecond: 30,
    valueSizeBytes: 8,
    requestTimeoutUs: SECOND_US,
    weights: {...DEFAULTS.traffic.weights, put: 50, get: 10, pastRange: 5},
    watcherCount: 3,
    leaseHolderCount: 0,
    workloads: workloads ?? USUAL_WORKLOADS,
    ...chain.traffic,
  };
  const changed = {
    ...plan,
    cluster,
    world: {...DEFAULTS.world},
    traffic,
    steps,
    faults,
    ...(requests.length > 0 && {requests}),
  };
  return constrained(workloads === undefined ? withUsers(changed, random.below(2) === 0) : changed);
}

/** Each release with the next one. */
const hopsOf = (releases: readonly string[]): string[][] =>
  releases.slice(1).map((_, at) => releases.slice(at, at + 2));

const PATHS = {
  same: newestFrom('3.4').map((release) => [release]),
  up: hopsOf(newestFrom('3.4')),
  down: hopsOf(newestFrom('3.5')).map((hop) => hop.toReversed()),
};

function checkPath(name: string, path: readonly string[], direction: Chain['direction']): void {
  if (direction === 'up') checkOneHop(name, path);
  if (direction === 'down') checkDowngradePath(name, path);
  const count = direction === undefined ? 1 : 2;
  if (path.length === count && path.every((release) => isSince(release, FIRST))) return;
  const wanted = count === 1 ? 'one release' : 'two releases';
  throw new InputError(`${name} takes ${wanted} from ${minorOf(FIRST)} on, not ${path.join(',')}`);
}

export function scenarioOf(chain: Chain): Scenario {
  const {name, summary, promise, direction} = chain;
  const life = lifeScenario({
    name,
    summary,
    promise,
    ...(direction === undefined ? {takesOneRelease: true} : {direction}),
    paths: fc.noBias(fc.constantFrom(...PATHS[direction ?? 'same'])),
    checkPath: (_, path) => checkPath(name, path, direction),
    memberCounts: [3],
    isCalm: () => true,
    steps: () => [],
    finish: (plan, draw) => dense(plan, chain, draw),
  });
  return scenario({
    ...life,
    hasPlainTraffic: true,
    isComplete: true,
  });
}
