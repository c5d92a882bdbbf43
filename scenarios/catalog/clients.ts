// Faults that are aimed at the user's program, and the few faults of members that clients notice most. They take turns
// in a random order, so every plan has all of them, and the program can recover between two.
import {DEFAULTS} from '../../base/defaults.ts';
import {Random} from '../../base/random.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {Fault} from '../../cluster/faults/fault-schema.ts';
import type {Plan} from '../plan/plan-schema.ts';
import {scenario} from '../scenario.ts';
import {allMembers, between, leader, NO_WEIGHTS, planArbitrary} from '../search/draw.ts';

const name = 'clients';
const safetyUs = 50 * SECOND_US;
const TURN_US = 2_500_000;
/** How long a fault may wait for its moment, and then last. */
const WINDOW_US = 20 * SECOND_US;
/** Longer leases would keep a write waiting for most of a test. */
const SHORT_TTL_US = 15 * SECOND_US;
/** The default of clientv3's sessions. */
const LONG_TTL_US = 60 * SECOND_US;

type Unscheduled = Fault extends infer One ? (One extends Fault ? Omit<One, 'atUs'> : never) : never;

function turns(random: Random): Unscheduled[] {
  const seconds = (min: number, max: number): number => random.between(min * 10, max * 10) * 100_000;
  // A program repeats the same few requests, so always taking the next one would miss some of them.
  const aimed = () => ({target: allMembers, durationUs: WINDOW_US, afterHits: random.between(1, 4)});
  const atOnce = {target: allMembers, durationUs: WINDOW_US};
  const follower = {who: 'followers', count: 1} as const;
  const isolated = {kind: 'partition', shape: 'isolate', clientsToo: false} as const;
  return [
    {kind: 'expire-leases', ...aimed(), at: 'locked-write', ttlMaxUs: SHORT_TTL_US},
    {kind: 'expire-leases', ...aimed(), at: 'locked-write', ttlMaxUs: SHORT_TTL_US},
    {kind: 'expire-leases', ...aimed(), at: 'now', ttlMaxUs: LONG_TTL_US, durationUs: LONG_TTL_US + 5 * SECOND_US},
    {kind: 'pause-client', ...aimed(), at: 'locked-read', holdUs: seconds(2, 6)},
    {kind: 'compact', ...atOnce, holdUs: seconds(1, 2)},
    {kind: 'compact', ...atOnce, holdUs: seconds(1, 2)},
    {kind: 'lose-response', ...aimed(), at: 'write'},
    {kind: 'lose-response', ...aimed(), at: 'write'},
    {kind: 'delay-request', ...aimed(), at: 'write', holdUs: seconds(0.2, 2)},
    {kind: 'delay-request', ...aimed(), at: 'write', holdUs: seconds(3, 7)},
    {kind: 'delay-request', ...aimed(), at: 'watch', afterHits: 1, holdUs: seconds(0.5, 2)},
    {kind: 'cut-connections', ...aimed(), at: 'write', which: 'one'},
    {kind: 'cut-connections', ...aimed(), at: 'now', which: 'all'},
    {kind: 'expire-tokens', ...atOnce},
    {kind: 'fill-quota', ...atOnce, holdUs: seconds(0.5, 2)},
    // The member still has its clients, which get old data and no events from it.
    {...isolated, target: follower, durationUs: seconds(3, 7)},
    {...isolated, target: leader, durationUs: seconds(3, 7)},
    {kind: 'kill', target: leader, durationUs: seconds(1, 3)},
  ];
}

function faultsOf(lot: number): Fault[] {
  const random = Random.fromSeed(lot).stream('turns');
  const later = random.shuffle(turns(random)).map((fault, turn): Fault => ({...fault, atUs: (turn + 1) * TURN_US}));
  // Many programs list and watch only once, when they start.
  const first = {atUs: 0, target: allMembers, durationUs: WINDOW_US, afterHits: 1, holdUs: SECOND_US};
  return [{kind: 'delay-request', at: 'watch', ...first}, ...later];
}

const parts = {scenario: name, safetyUs, faults: between(0, 1_000_000_000).map(faultsOf)};

/** One client of ours shows at the end that the cluster makes progress. Until then the keys are the program's. */
const quiet = (plan: Plan): Plan => ({
  ...plan,
  world: {...DEFAULTS.world},
  traffic: {
    ...plan.traffic,
    clientCount: 1,
    watcherCount: 0,
    operationsPerSecond: 1,
    weights: {...NO_WEIGHTS, get: 1},
  },
});

export const clients = scenario({
  name,
  summary:
    'your program loses leases, responses, connections and tokens, is paused, and meets late requests, compactions and a full quota',
  promise: 'a correct program passes',
  hasPlainTraffic: true,
  isComplete: true,
  plansFor: (choice) => planArbitrary({...parts, memberCounts: [choice.memberCount ?? 3]}, choice).map(quiet),
});
