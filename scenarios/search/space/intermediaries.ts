// scenarios/search/space/intermediaries.ts: the table of what can stand between the listed requests and the members. A run
// with one of them keeps all of its situations and faults. It gets more requests of the kinds for which a client has
// state of its own, and the faults that are aimed at programs.

import type {Random} from '../../../base/random.ts';
import type {PlannedCall, RequestGroup} from '../../../cluster/clients/requests/request-schema.ts';
import type {Fault} from '../../../cluster/control/faults/fault-schema.ts';
import {reference} from '../../../cluster/protocol/generator/arbitraries.ts';
import {LEASE_SLOT_COUNT} from '../../../cluster/protocol/generator/lease.ts';
import type {Engine} from '../../../history/engine.ts';
import type {Build} from '../../../history/overrides.ts';
import {
  INTERMEDIARIES,
  type IntermediaryChoice,
  type IntermediaryName,
  type Through,
} from '../../../history/through.ts';
import {isSince} from '../../../server-core/release/release.ts';
import {newestReleaseOf, type Plan} from '../../plan/plan-schema.ts';
import {call} from './calls.ts';
import {drawPackage} from './client-packages.ts';
import {drawFault} from './faults.ts';
import {anyScale, oneIn} from './odds.ts';
import {INTERMEDIARY_FAULTS, type ProgramFaultEntry} from './program-faults.ts';
import {named, sent} from './targets.ts';
import type {TopicName} from './topics.ts';

interface IntermediaryEntry {
  /** Of the runs on a build that has it. */
  readonly percent: number;
  readonly isIn: (build: Build) => boolean;
  /** Each is given in one run of so many, if the release is not older than `since`. */
  readonly flags: readonly {
    readonly name: string;
    readonly value: string;
    readonly oneIn: number;
    readonly since?: string;
  }[];
}

/** The proxies have far more bugs than users, so they get few runs. */
const ENTRIES: Readonly<Record<IntermediaryName, IntermediaryEntry>> = {
  clientv3: {
    percent: 33,
    isIn: ({driver}) => driver !== undefined,
    flags: [
      {name: 'keep-alive', value: 'true', oneIn: 2},
      {name: 'config', value: '{"max-unary-retries":3,"permit-without-stream":true}', oneIn: 6},
    ],
  },
  'grpc-proxy': {
    percent: 7,
    isIn: () => true,
    flags: [
      {name: 'experimental-serializable-ordering', value: 'true', oneIn: 4},
      {name: 'endpoints-auto-sync-interval', value: '1s', oneIn: 4, since: '3.6.0'},
    ],
  },
  gateway: {percent: 2, isIn: () => true, flags: []},
};

/** The oldest minor that etcd supports, and for which the driver is built. */
const FIRST_RELEASE = '3.5.0';
const CLIENT_TOPICS: readonly TopicName[] = ['watches', 'brief watches', 'keep-alives', 'locks'];
const REPLICA = {who: 'replica', number: 1} as const;
/** Each package has few runs, and the other requests of a run hardly concern it. */
const GROUP_COUNT_MAX = {plain: 8, ofPackage: 24} as const;
const FAULT_COUNT_MAX = 4;

/** The faults for logins and quotas make calls of their own, which the constraints of the listed requests do not know. */
const fits = ({isLong}: ProgramFaultEntry, {kind}: Pick<Fault, 'kind'>): boolean =>
  isLong !== true && kind !== 'expire-tokens' && kind !== 'fill-quota';

export interface IntermediaryScene {
  readonly engine: Engine;
  readonly random: Random;
  /** By then the cluster has its first leases and users. */
  readonly readyUs: number;
  /** The search is aimed at it. */
  readonly through?: IntermediaryChoice | undefined;
  /** Returns what draws about that many requests of these kinds. */
  readonly drawerOf: (topics: readonly TopicName[]) => (count: number) => PlannedCall[];
}

function drawThrough(plan: Plan, {engine, random, through}: IntermediaryScene): Through | undefined {
  if (engine.program === 'model' || engine.clock === 'real' || engine.client !== undefined) return undefined;
  const release = newestReleaseOf(plan);
  const build = engine.binaries[release];
  if (build === undefined || !isSince(release, FIRST_RELEASE)) return undefined;
  let lot = random.below(100);
  const program =
    through?.program ??
    INTERMEDIARIES.find((name) => {
      lot -= ENTRIES[name].percent;
      return lot < 0;
    });
  if (program === undefined || !ENTRIES[program].isIn(build)) return undefined;
  const flags = ENTRIES[program].flags.filter(
    (flag) => oneIn(random, flag.oneIn) && isSince(release, flag.since ?? FIRST_RELEASE),
  );
  return flags.length === 0
    ? {program}
    : {program, flags: Object.fromEntries(flags.map(({name, value}) => [name, value]))};
}

function drawFaults({cluster, safetyUs}: Plan, {random, readyUs}: IntermediaryScene): Fault[] {
  const {memberCount, tickMs, electionTicks} = cluster;
  const scene = {random, memberCount, replicas: 1, profile: undefined};
  const atPrograms = Object.values(INTERMEDIARY_FAULTS)
    .map((entry) => ({entry, fault: entry.draw(scene)}))
    .filter(({entry, fault}) => fits(entry, fault) && (memberCount > 1 || fault.target.who !== 'followers'))
    .map(({entry, fault}) => ({item: fault, weight: entry.count}));
  const some = Array.from({length: random.between(0, FAULT_COUNT_MAX)}, () => random.pickWeighted(atPrograms));
  const setting = {random, electionUs: 1_000 * tickMs * electionTicks};
  // A request passes far fewer locks in a client than in a member, so more of them can stall.
  const throughout = {atUs: readyUs, durationUs: safetyUs, oneIn: random.pick([1, 2, 4])};
  const stalls = oneIn(random, 2) ? [{...drawFault('stalls', REPLICA, setting), ...throughout}] : [];
  return [...stalls, ...some.map((fault): Fault => ({...fault, atUs: random.between(readyUs, safetyUs - 1)}))];
}

function drawRequests(
  {safetyUs}: Plan,
  {random, readyUs, drawerOf}: IntermediaryScene,
  own?: TopicName,
): RequestGroup[] {
  const calls = drawerOf(own === undefined ? random.shuffle(CLIENT_TOPICS).slice(0, 2) : [own]);
  const groupCountMax = own === undefined ? GROUP_COUNT_MAX.plain : GROUP_COUNT_MAX.ofPackage;
  return Array.from({length: random.between(groupCountMax / 2, groupCountMax)}, () =>
    sent(random.between(readyUs, safetyUs - 1), {who: 'members', count: 1}, calls(anyScale(random, 4, 16))),
  );
}

const SESSION_STREAM = 18;
/** A session outlasts an election, and is renewed several times in a run. */
const SESSION_TTLS = [3, 6, 6];

/** Applications keep their leases for as long as they run, so these keep-alives meet every fault, as the standing watches do. */
function sessionsOf({flags}: Through, {random, readyUs}: IntermediaryScene): RequestGroup[] {
  if (flags?.['keep-alive'] === undefined) return [];
  const calls = [0, 1].flatMap((index): PlannedCall[] => {
    const slot = LEASE_SLOT_COUNT + index;
    const renewal = {rpc: 'Lease/LeaseKeepAlive', request: {ID: reference({$: 'lease', slot})}};
    return [
      {...call('Lease/LeaseGrant', {TTL: random.pick(SESSION_TTLS)}), bind: {kind: 'lease', slot}},
      {op: 'send', ...renewal, stream: SESSION_STREAM + index, ...(oneIn(random, 2) && {requireLeader: true})},
    ];
  });
  return [sent(readyUs, named('m1'), calls)];
}

const inOrder = <Move extends {readonly atUs: number}>(moves: readonly Move[]): Move[] =>
  moves.toSorted((a, b) => a.atUs - b.atUs);

/** Most plans stay as they are. */
export function withIntermediary(plan: Plan, scene: IntermediaryScene): Plan {
  const through = scene.readyUs < plan.safetyUs ? drawThrough(plan, scene) : undefined;
  if (through === undefined) return plan;
  const build =
    scene.engine.program === 'model' || scene.engine.clock === 'real'
      ? undefined
      : scene.engine.binaries[newestReleaseOf(plan)];
  const used =
    through.program === 'clientv3' && build !== undefined
      ? drawPackage(plan, build, scene.random.stream('package'), scene.through)
      : undefined;
  return {
    ...plan,
    through: used === undefined ? through : {...through, flags: {...through.flags, ...used.flags}},
    faults: inOrder([...plan.faults, ...drawFaults(plan, scene)]),
    requests: inOrder([
      ...(plan.requests ?? []),
      ...sessionsOf(through, scene),
      ...drawRequests(plan, scene, used?.topic),
    ]),
  };
}
