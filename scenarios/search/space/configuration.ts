// scenarios/search/space/configuration.ts: the cluster, the world and the steady clients of a run. Limits are small, so that
// a short run crosses them, and traffic is thin, because steady writes repair or hide what a fault has left.
import {DEFAULTS} from '../../../base/defaults.ts';
import type {Random} from '../../../base/random.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import {JWT_FLAG} from '../../../cluster/setup/token-key.ts';
import type {WorkloadName} from '../../../cluster/traffic/traffic-schema.ts';
import {type Engine, offers} from '../../../history/engine.ts';
import {switchesOf} from '../../../server-core/release/ledger/change.ts';
import {TOKEN_CHANGES} from '../../../server-core/release/ledger/tokens.ts';
import type {Flags} from '../../../server-core/server/qualify-flags.ts';
import {type Plan, releasesOf} from '../../plan/plan-schema.ts';
import {forReleases} from '../draw-flags.ts';
import {QUOTA} from '../draw-workloads.ts';
import {type Drawn, oneIn, subsetOf} from './scene.ts';

/** What the requests and episodes of the run need. */
export interface Wishes {
  readonly hasSnapshots: boolean;
  readonly hasUsers: boolean;
  readonly changesMembers: boolean;
  readonly hasLargeWrites: boolean;
}

/** Sizes on which no guarantee depends. Undefined is etcd's default. */
const SMALL_FLAGS: Readonly<Record<string, readonly (string | undefined)[]>> = {
  'compaction-batch-limit': ['1', '2', '10', undefined],
  'compaction-sleep-interval': ['1ms', '50ms', undefined],
  'backend-batch-interval': ['10ms', '1s', undefined, undefined],
  'watch-progress-notify-interval': ['200ms', undefined, undefined],
};

/** The same for sizes that have no flag. Only builds with symbols take them. */
export const GO_VARIABLES: Readonly<Record<string, readonly number[]>> = {
  'mvcc.chanBufLen': [1, 4],
  'mvcc.watchBatchMaxRevs': [10, 30],
  'mvcc.restoreChunkKeys': [2, 10],
  'backend.defragLimit': [10, 50],
  'wal.SegmentSizeBytes': [16_384, 131_072],
};

/** Clients that react to responses, which a list of requests cannot. */
const WORKLOADS: Readonly<Partial<Record<WorkloadName, Drawn>>> = {
  leaseHolders: {percent: 30},
  watchCrowds: {percent: 8},
  informers: {percent: 8},
  quotaFillers: {percent: 6},
};

function flagsOf(plan: Plan, {hasUsers, changesMembers}: Wishes, random: Random): Flags {
  const releases = releasesOf(plan);
  const small = Object.entries(SMALL_FLAGS).flatMap(([name, values]) => {
    const value = random.pick(values);
    return value === undefined ? [] : [{[name]: value}];
  });
  const canSign = releases.every((release) => switchesOf(TOKEN_CHANGES, release).hasJwtTtl);
  const drawn = [
    ...small,
    ...(hasUsers && canSign && oneIn(random, 2) ? [{'auth-token': JWT_FLAG}] : []),
    ...(hasUsers && oneIn(random, 4) ? [{'auth-token-ttl': '1'}] : []),
    // Otherwise etcd rejects each change until all members have been connected for five seconds.
    ...(changesMembers && !oneIn(random, 4) ? [{'strict-reconfig-check': 'false'}] : []),
  ];
  return forReleases(releases, drawn, {});
}

function ofBinaries(random: Random): Partial<Plan['cluster']> {
  const variables = Object.entries(GO_VARIABLES).flatMap(([name, values]) =>
    oneIn(random, 3) ? [[name, random.pick(values)]] : [],
  );
  return {
    ...(variables.length === 0 ? {} : {goVariables: Object.fromEntries(variables)}),
    ...(oneIn(random, 3) ? {binaryFlags: {ETCD_VERIFY: 'all'}} : {}),
    ...(oneIn(random, 2) ? {readsEverySync: true} : {}),
  };
}

export function configured(plan: Plan, wishes: Wishes, engine: Engine, random: Random): Plan {
  // These clients have no user.
  const drawn = wishes.hasUsers ? [] : subsetOf(WORKLOADS as Record<WorkloadName, Drawn>, random.stream('workloads'));
  // The client frees only its own keys, and the operator waits for members without an alarm.
  const canFill = !wishes.hasLargeWrites && plan.steps.length === 0;
  const workloads = drawn.filter((name) => name !== 'quotaFillers' || canFill);
  const isVirtual = engine.clock === 'virtual';
  return {
    ...plan,
    cluster: {
      ...plan.cluster,
      // Real members on a busy computer need the usual timeout.
      electionTicks: isVirtual ? random.pick([5, 5, 5, 10]) : DEFAULTS.cluster.electionTicks,
      snapshotCount: random.pick(wishes.hasSnapshots ? [5, 15, 40] : [15, 10_000, 10_000]),
      snapshotCatchUpEntries: random.pick([1, 5]),
      backendBatchLimit: random.pick([2, 20, 10_000, 10_000, 10_000]),
      flags: {...flagsOf(plan, wishes, random), ...(workloads.includes('quotaFillers') ? QUOTA : {})},
      ...(offers(engine, 'functions') ? ofBinaries(random.stream('binaries')) : {}),
    },
    world: {
      ...DEFAULTS.world,
      linkLatencyUsSpread: random.pick([100, 300, 3_000]),
      fsyncUsSpread: random.pick([500, 1_800, 8_000]),
    },
    traffic: {
      ...plan.traffic,
      clientCount: 1,
      operationsPerSecond: random.pick([0.5, 0.5, 10]),
      valueSizeBytes: 8,
      requestTimeoutUs: 2 * SECOND_US,
      watcherCount: 0,
      workloads: Object.fromEntries(workloads.map((name) => [name, 1])),
    },
  };
}
