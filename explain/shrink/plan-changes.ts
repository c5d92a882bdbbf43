// explain/shrink/plan-changes.ts: the changes that make a plan smaller or simpler, and those that let a smaller plan still fail. shrink-plan.ts has their order.

import {DEFAULTS} from '../../base/defaults.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {cutsPower} from '../../cluster/control/faults/fault-scope.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {walkPlan} from '../../scenarios/plan/walk-plan.ts';
import {NO_WEIGHTS} from '../../scenarios/search/draw.ts';
import {movesOf, shifted, withMovesBefore} from './plan-moves.ts';

/** A change of a plan; undefined: there is nothing to change. */
export type Change = (plan: Plan) => Plan | undefined;

/** Time that is left after the failure. */
export const REST_US = 200_000;

/** Ends soon after the failure. */
export function withoutTheRest(plan: Plan, endUs: number): Plan | undefined {
  const safetyUs = Math.min(plan.safetyUs, endUs + REST_US);
  const hasRest = safetyUs < plan.safetyUs || movesOf(plan).some(({atUs}) => atUs >= endUs);
  return hasRest ? {...withMovesBefore(plan, endUs), safetyUs} : undefined;
}

/** The members of the first restore as the initial ones. No single step of a restore can be removed, because the later ones name its members. */
export const withoutRestore: Change = (plan) => {
  const at = plan.steps.findIndex(({kind}) => kind === 'snapshot-restore');
  const restore = plan.steps[at];
  if (restore?.kind !== 'snapshot-restore') return undefined;
  const {members, release} = restore;
  const member = (name: string): string => (members.includes(name) ? `m${members.indexOf(name) + 1}` : name);
  const renamed = walkPlan({...plan, steps: plan.steps.slice(at + 1)}, {member});
  return {...renamed, history: 'fresh', cluster: {...plan.cluster, memberCount: members.length, release}};
};

/** Ends soon after the last fault or group of requests has started. */
export const untilLastFault: Change = (plan) =>
  plan.faults.length === 0 ? undefined : withoutTheRest(plan, Math.max(...movesOf(plan).map(({atUs}) => atUs)) + 1);

/** A failure that needs no special moment shows in a shorter run, too. */
export const SHORTER: readonly Change[] = [0.25, 0.5].map(
  (share) => (plan) => withoutTheRest(plan, Math.round(plan.safetyUs * share)),
);

type Section = 'cluster' | 'world' | 'traffic';

/** The plan with other values in one section; undefined if they are the present ones. */
export const set =
  <S extends Section>(section: S, values: Partial<Plan[S]>): Change =>
  (plan) => ({...plan, [section]: {...plan[section], ...values}});

/** Smaller numbers for one field, the smallest first. */
export const lower = <S extends Section>(
  section: S,
  field: keyof Plan[S] & string,
  values: readonly number[],
): Change[] =>
  values.map((value) => (plan) => {
    const now = plan[section][field] as number;
    return value < now ? {...plan, [section]: {...plan[section], [field]: value}} : undefined;
  });

const kindCount = (weights: object): number => Object.values(weights).filter((weight) => weight > 0).length;

/** Only these kinds of requests, if they are fewer than before. */
const weights =
  (some: Partial<Plan['traffic']['weights']>): Change =>
  (plan) =>
    kindCount(some) < kindCount(plan.traffic.weights)
      ? set('traffic', {weights: {...NO_WEIGHTS, ...some}})(plan)
      : undefined;

/** The first flags are tried one by one. */
const withoutFlag =
  (field: 'flags' | 'binaryFlags' | 'goVariables' | 'loweredLimits', index: number): Change =>
  (plan) => {
    const flags = plan.cluster[field] ?? {};
    const name = Object.keys(flags)[index];
    if (name === undefined) return undefined;
    const {[name]: _flag, ...rest} = flags;
    return {...plan, cluster: {...plan.cluster, [field]: rest}};
  };

/** The plan with at most two clients, which read and write one key. */
export function withLittleTraffic(plan: Plan, operationsPerSecond: number): Plan {
  const clientCount = Math.min(plan.traffic.clientCount, 2);
  const others = {workloads: {}, watcherCount: 0, leaseHolderCount: 0};
  const weights = {...NO_WEIGHTS, put: 1, get: 1};
  return {...plan, traffic: {...plan.traffic, ...others, operationsPerSecond, clientCount, keyCount: 1, weights}};
}

export const SLOW_FSYNC_US = 40_000;

/** A power cut rarely comes during an fsync of a fast disk. With a slow one, the same failure needs few writes and few seeds. */
export const withSlowFsync: Change = (plan) =>
  plan.faults.some(cutsPower) && plan.world.fsyncUsMin < SLOW_FSYNC_US
    ? set('world', {fsyncUsMin: SLOW_FSYNC_US, linkLatencyUsMin: Math.min(plan.world.linkLatencyUsMin, 1_000)})(plan)
    : undefined;

/** kill -9 in place of each power cut. It is the simpler fault: the page cache stays, so bugs that need a missing fsync cannot show. */
export const withKills: Change = (plan) => ({
  ...plan,
  faults: plan.faults.map((fault): Fault => {
    if (fault.kind === 'function' && fault.how === 'power-off') return {...fault, how: 'kill'};
    return fault.kind === 'power-off' ? {...fault, kind: 'kill'} : fault;
  }),
});

/** Clients of a cluster that does not recover repeat their requests until the time is over. */
export const LESS_PATIENT: readonly Change[] = [5_000_000, 10_000_000].map(
  (livenessUs) => (plan) => (livenessUs < plan.livenessUs ? {...plan, livenessUs} : undefined),
);

/** Without the time before the first fault or request. */
export const EARLIER: readonly Change[] = [1_500_000, 2_500_000].map((firstUs) => (plan) => {
  const byUs = Math.min(...movesOf(plan).map(({atUs}) => atUs)) - firstUs;
  return byUs < REST_US || byUs >= plan.safetyUs ? undefined : shifted(plan, 0, byUs);
});

/** For each part of a plan: what is simpler, the simplest first. */
export const LESS_TRAFFIC: readonly (readonly Change[])[] = [
  lower('traffic', 'clientCount', [1, 2, 3]),
  lower('traffic', 'watcherCount', [0, 1, 3]),
  lower('traffic', 'leaseHolderCount', [0, 1]),
  [weights({put: 1}), weights({put: 1, get: 1}), weights({put: 1, get: 1, delete: 1}), weights({put: 1, multiTxn: 1})],
];

export const WITHOUT_WRITES: readonly Change[] = [
  set('traffic', {operationsPerSecond: 0.01}),
  set('traffic', {weights: {...NO_WEIGHTS, get: 1}}),
];

/** The changes one after the other, as far as each has something to change. */
export const allOf =
  (changes: readonly Change[]): Change =>
  (plan) =>
    changes.reduce((changed, change) => change(changed) ?? changed, plan);

const defaultsOf = (...fields: readonly (keyof Plan['cluster'] & keyof typeof DEFAULTS.cluster)[]): Change =>
  set('cluster', Object.fromEntries(fields.map((field) => [field, DEFAULTS.cluster[field]])));

const onUsualSystem: Change = ({world: {system: _, ...world}, ...plan}) => ({...plan, world});

const SETTINGS: readonly (readonly Change[])[] = [
  lower('traffic', 'keyCount', [1, 2]),
  lower('traffic', 'valueSizeBytes', [8]),
  [set('cluster', {flags: {}})],
  [onUsualSystem],
  [set('cluster', {bootstrap: 'static'})],
  [defaultsOf('tickMs', 'electionTicks', 'backendBatchLimit')],
  [defaultsOf('snapshotCount', 'snapshotCatchUpEntries')],
  [
    set('world', {linkLossOneIn: 0, starvedOneIn: 0, linkLatencyUsSpread: 0, fsyncUsSpread: 0}),
    set('world', {linkLossOneIn: 0, starvedOneIn: 0}),
  ],
];

/** Most failures need no setting, so all of them go at once, if they can. */
export const SIMPLER: readonly (readonly Change[])[] = [
  [allOf(SETTINGS.flatMap((choices) => choices.slice(0, 1)))],
  ...SETTINGS,
  // The last one first, because a removal moves the later ones.
  ...(['flags', 'binaryFlags', 'goVariables', 'loweredLimits'] as const).flatMap((field) =>
    Array.from({length: 10}, (_, index): Change[] => [withoutFlag(field, 9 - index)]),
  ),
  [defaultsOf('walSegmentBytes')],
];

export const electionUsOf = ({cluster}: Plan): number => cluster.tickMs * cluster.electionTicks * 1_000;

/** After this time, members that have started have a leader with any seed. */
export const readyUsOf = (plan: Plan): number => 2 * electionUsOf(plan);

/** A reproduction on a binary must also fail on builds with other timing. So its faults keep their events, and its times their spread. */
export const forAnyTiming =
  (change: Change): Change =>
  (plan) => {
    const changed = change(plan);
    if (
      changed === undefined ||
      changed.faults.some(({kind, when}, at) => kind !== 'function' && when?.state !== plan.faults[at]?.when?.state)
    )
      return undefined;
    const {linkLatencyUsSpread, fsyncUsSpread} = plan.world;
    // With a longer timeout, some seeds would have no leader yet at the first move.
    const laterUs = plan.steps.length > 0 ? 0 : Math.max(0, electionUsOf(changed) - electionUsOf(plan));
    return allOf([set('world', {linkLatencyUsSpread, fsyncUsSpread})])(shifted(changed, 0, -laterUs));
  };

/** A few writes then give a snapshot, and a member that has missed them needs it. */
export const withEarlySnapshots: Change = allOf([
  ...lower('cluster', 'snapshotCount', [5]),
  ...lower('cluster', 'snapshotCatchUpEntries', [1]),
]);

const MANY_CLIENTS = 6;

/** Changes with which more seeds may fail: a longer window, or more of the clients that the findings are about. */
export function moreChances(findings: readonly Finding[]): Change[] {
  const more = (count: number): number => (count === 0 ? 0 : Math.max(count, MANY_CLIENTS));
  const watchers: Change = (plan) => set('traffic', {watcherCount: more(plan.traffic.watcherCount)})(plan);
  const workloads: Change = (plan) => {
    const counts = Object.entries(plan.traffic.workloads).map(([name, count]) => [
      name,
      name === 'largeWriters' ? count : more(count),
    ]);
    return set('traffic', {
      workloads: Object.fromEntries(counts),
      leaseHolderCount: more(plan.traffic.leaseHolderCount),
    })(plan);
  };
  const faster: Change = (plan) => set('traffic', {operationsPerSecond: 2 * plan.traffic.operationsPerSecond})(plan);
  return [
    withSlowFsync,
    ...(findings.some(({watch}) => watch !== undefined) ? [watchers] : []),
    workloads,
    (plan) => ({...plan, safetyUs: plan.safetyUs + SECOND_US}),
    faster,
  ];
}

/** With few requests, a fault that counts writes or hits would never come. */
export const withoutCounting: Change = (plan) => ({
  ...plan,
  faults: plan.faults.map((fault) => {
    if (fault.kind === 'failpoint' || fault.kind === 'function') return {...fault, afterHits: 1};
    return fault.kind === 'power-off-before-fsync' ? {...fault, afterWrites: 1} : fault;
  }),
});

/** After the first election, and some requests. */
const SINGLE_FAULT_US = 2_500_000;
/** For what follows from a fault after its end. */
const CONSEQUENCES_US = 3_000_000;
const SINGLE_FAULTS_MAX = 3;

/** Short runs with one fault each. The last faults before the failure come first, and no two of them are equal. */
export function singleFaults({faults, steps, requests = []}: Plan, endUs: number): Change[] {
  // Listed requests are timed for their faults, so a fault cannot move alone.
  if (faults.length < 2 || steps.length > 0 || requests.length > 0) return [];
  const shapeOf = (fault: Fault): string => JSON.stringify({...fault, atUs: 0, durationUs: 0});
  const before = faults.filter(({atUs}) => atUs < endUs + REST_US).toSorted((a, b) => b.atUs - a.atUs);
  const shapes = [...Map.groupBy(before, shapeOf).values()].slice(0, SINGLE_FAULTS_MAX);
  return shapes.flatMap((alike) =>
    alike.slice(-1).map((fault): Change => {
      const atUs = Math.min(fault.atUs, SINGLE_FAULT_US);
      const laterUs = Math.min(Math.max(0, endUs - fault.atUs), fault.durationUs + CONSEQUENCES_US);
      return (plan) => ({...plan, faults: [{...fault, atUs}], safetyUs: atUs + laterUs + REST_US});
    }),
  );
}

type Fault = Plan['faults'][number];

const ofFault =
  (index: number, change: (fault: Fault) => Fault | undefined): Change =>
  (plan) => {
    const fault = plan.faults[index];
    const changed = fault && change(fault);
    return changed && {...plan, faults: plan.faults.with(index, changed)};
  };

/** For each part of a fault: what is simpler. */
export const simplerFault = (index: number): Change[][] => [
  [ofFault(index, (fault) => (fault.when === undefined ? undefined : withoutWait(fault)))],
  [ofFault(index, (fault) => (fault.durationUs > SECOND_US ? {...fault, durationUs: SECOND_US} : undefined))],
  [
    ofFault(index, (fault) =>
      fault.durationUs > SHORT_FAULT_US && fault.durationUs <= SECOND_US
        ? {...fault, durationUs: SHORT_FAULT_US}
        : undefined,
    ),
  ],
  [nearerToEarlier(index)],
];

/** A fault at the tenth call of a function needs the requests that make the other nine. */
export const atEarlierHit = (index: number): Change[] =>
  [0, 0.5, 0.75].map((share) =>
    ofFault(index, (fault) =>
      fault.kind === 'function' ? {...fault, afterHits: Math.max(1, Math.floor(share * fault.afterHits))} : undefined,
    ),
  );

const SHORT_FAULT_US = 100_000;

/** Without half of the time between a fault and the move before it. */
const nearerToEarlier =
  (index: number): Change =>
  (plan) => {
    const fromUs = plan.faults[index]?.atUs ?? 0;
    const earlier = movesOf(plan).flatMap(({atUs}) => (atUs < fromUs ? [atUs] : []));
    const byUs = Math.round((fromUs - Math.max(...earlier)) / 2);
    if (earlier.length === 0 || byUs < SECOND_US / 2 || fromUs > plan.safetyUs) return undefined;
    return shifted(plan, fromUs, byUs);
  };

function withoutWait(fault: Fault): Fault {
  const {when: _when, ...rest} = fault;
  return rest as Fault;
}
