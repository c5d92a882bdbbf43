// scenarios/search/space/configuration.ts: the cluster, the world and the steady clients of a run. Limits are small, so that
// a short run crosses them, and traffic is thin, because steady writes repair or hide what a fault has left.
import {DEFAULTS} from '../../../base/defaults.ts';
import type {Random} from '../../../base/random.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import type {WorkloadName} from '../../../cluster/clients/traffic/traffic-schema.ts';
import {JWT_FLAG, JWT_FLAGS, JWT_PAIR_FLAGS} from '../../../cluster/setup/token-key.ts';
import {type Engine, offers} from '../../../history/engine.ts';
import {switchesOf} from '../../../server-core/release/ledger/change.ts';
import {TOKEN_CHANGES} from '../../../server-core/release/ledger/tokens.ts';
import type {Flags} from '../../../server-core/server/qualify-flags.ts';
import type {Plan} from '../../plan/plan-schema.ts';
import {forReleases} from '../draw-flags.ts';
import {QUOTA} from '../draw-workloads.ts';
import {oneIn} from './odds.ts';
import type {Entry, Need} from './scene.ts';
import {optionsBeyondModel} from './settings.ts';
import {thresholdsOf} from './thresholds.ts';

/** What the requests and situations of the run need. */
export interface Wishes {
  readonly releases: readonly string[];
  readonly entries: readonly Entry[];
  readonly hasUsers: boolean;
  readonly hasOperator: boolean;
}

/** Clients that react to responses, which a list of requests cannot, with the percentage of the runs that can have them. */
const WORKLOADS: readonly (readonly [WorkloadName, number])[] = [
  ['leaseHolders', 15],
  ['watchCrowds', 4],
  ['informers', 4],
  ['quotaFillers', 10],
];

const OTHER_JWT_FLAGS = [...JWT_FLAGS, JWT_PAIR_FLAGS.rsa, JWT_PAIR_FLAGS.ec];

function flagsOf({releases, entries, hasUsers}: Wishes, engine: Engine, random: Random): Flags {
  const wished = new Map(entries.flatMap(({flags = {}}) => Object.entries(flags)));
  // A large store crosses the default, and would need thousands of small batches.
  if (entries.some(({needs}) => needs?.includes('room'))) wished.delete('compaction-batch-limit');
  const canSign = releases.every((release) => switchesOf(TOKEN_CHANGES, release).hasJwtTtl);
  // The model needs a millisecond for each signature of the other methods.
  const otherMethodOneIn = engine.program === 'model' ? 8 : 2;
  const drawn = [
    ...[...wished].flatMap(([name, values]) => (oneIn(random, 6) ? [] : [{[name]: random.pick(values)}])),
    ...(oneIn(random, 3) ? [{'backend-batch-interval': random.pick(['10ms', '1s'])}] : []),
    ...(hasUsers && canSign && oneIn(random, 2)
      ? [{'auth-token': oneIn(random, otherMethodOneIn) ? random.pick(OTHER_JWT_FLAGS) : JWT_FLAG}]
      : []),
    ...(hasUsers && oneIn(random, 4) ? [{'auth-token-ttl': '1'}] : []),
  ];
  return forReleases(releases, drawn, {});
}

function ofBinaries(
  {releases: [release = '', ...later]}: Wishes,
  engine: Engine,
  random: Random,
): Partial<Plan['cluster']> {
  if (engine.program === 'model' || engine.clock === 'real' || !offers(engine, 'functions')) return {};
  const build = engine.binaries[release];
  const variables = [...thresholdsOf(engine)].flatMap(([name, values]) => {
    const own = random.stream(name);
    return oneIn(own, 3) ? [[name, own.pick(values)]] : [];
  });
  const options =
    build?.flags === undefined || later.length > 0 || oneIn(random, 2) ? [] : optionsBeyondModel(release, build);
  const binaryFlags: Flags = Object.assign(
    oneIn(random, 6) ? {ETCD_VERIFY: 'all'} : {},
    ...random.shuffle(options).slice(0, 2),
  );
  return {
    ...(variables.length === 0 ? {} : {goVariables: Object.fromEntries(variables)}),
    ...(Object.keys(binaryFlags).length === 0 ? {} : {binaryFlags}),
    readsEverySync: true,
  };
}

function snapshotCountsFor(needs: readonly Need[]): number[] {
  if (needs.includes('snapshots')) return [5, 10, 20];
  // A follower that gets a snapshot never stores the entries before it.
  return needs.includes('whole log') ? [10_000] : [15, 10_000, 10_000];
}

export function configured(plan: Plan, wishes: Wishes, engine: Engine, random: Random): Plan {
  const needs = wishes.entries.flatMap((entry) => entry.needs ?? []);
  // These clients have no user.
  const drawn = wishes.hasUsers
    ? []
    : WORKLOADS.flatMap(([name, percent]) => (random.below(100) < percent ? [name] : []));
  // The client frees only its own keys, and the operator waits for members without an alarm.
  const canFill = !needs.includes('room') && !wishes.hasOperator;
  const workloads = drawn.filter((name) => name !== 'quotaFillers' || canFill);
  const isVirtual = engine.clock === 'virtual';
  return {
    ...plan,
    cluster: {
      ...plan.cluster,
      // Real members on a busy computer need the usual timeout.
      electionTicks: isVirtual ? 5 : DEFAULTS.cluster.electionTicks,
      snapshotCount: random.pick(snapshotCountsFor(needs)),
      walSegmentBytes: random.pick([2_048, 32_768, 32_768, DEFAULTS.cluster.walSegmentBytes]),
      snapshotCatchUpEntries: random.pick([1, 5]),
      backendBatchLimit: random.pick([2, 20, 10_000, 10_000, 10_000]),
      flags: {...flagsOf(wishes, engine, random), ...(workloads.includes('quotaFillers') ? QUOTA : {})},
      ...ofBinaries(wishes, engine, random.stream('binaries')),
    },
    world: {
      ...DEFAULTS.world,
      linkLatencyUsSpread: random.pick([100, 300, 3_000]),
      fsyncUsSpread: random.pick([500, 1_800, 8_000]),
    },
    traffic: {
      ...plan.traffic,
      clientCount: 1,
      operationsPerSecond: random.pick([0.5, 0.5, 0.5, 0.5, 5]),
      valueSizeBytes: 8,
      requestTimeoutUs: 2 * SECOND_US,
      watcherCount: 0,
      workloads: Object.fromEntries(workloads.map((name) => [name, 1])),
    },
  };
}
