// scenarios/search/function-faults.ts: draws faults at the Go functions of a binary, and at the moments around its disk calls.
// Nothing here knows a function of etcd: the seed chooses among those that a run calls.
import type {Random} from '../../base/random.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {Fault, Target} from '../../cluster/faults/fault-schema.ts';
import type {FunctionFault} from '../../cluster/faults/function-fault.ts';
import type {Plan} from '../plan/plan-schema.ts';

/** Longer than a round trip, than the interval between two commits of the backend, and than an election timeout. */
const STALLS_US = [5_000, 5_000, 20_000, 20_000, 120_000, 120_000, 120_000, 300_000, 1_500_000];
/** A crash comes at once, or after the other goroutines have had time to store what the stalled one has half done. */
const BEFORE_CRASH_US = [0, 0, 20_000, 120_000, 120_000];
/** The fewer functions count, the rarer is the first one that is called. */
const ONE_IN = [10, 30, 30, 100];
const HITS_MAX = [1, 1, 3, 10, 30];
const TARGETS: readonly Target[] = [
  {who: 'all'},
  {who: 'leader'},
  {who: 'members', count: 1},
  {who: 'followers', count: 1},
];
/** Most are short. Otherwise they would end at the next start, which calls very many functions. */
const WINDOWS_US = [300_000, 300_000, 2 * SECOND_US];
const WHOLE_RUN_US = 120 * SECOND_US;
/** By then the members have founded their cluster, and clients have something to lose. */
const FIRST_US = 1_500_000;

/** Without fsync, or with a disk that lies, a power cut loses what it may lose. */
const survivesPowerCuts = ({cluster, faults}: Plan): boolean =>
  !Object.keys(cluster.flags).some((name) => name.endsWith('unsafe-no-fsync')) &&
  !faults.some(({kind}) => kind === 'bad-sectors' || kind === 'disk-error' || kind === 'ignored-directory-fsync');

export interface FunctionFaultWish {
  readonly crashes: boolean;
  /** Absent: whichever of a drawn set of functions is called first. */
  readonly name?: string | undefined;
}

export function drawFunctionFault(plan: Plan, random: Random, {crashes, name}: FunctionFaultWish): FunctionFault {
  const crash = survivesPowerCuts(plan) && random.below(2) === 0 ? 'power-off' : 'kill';
  // A named function may be called only once in a run, on any member.
  const isEverywhere = name !== undefined && random.below(2) === 0;
  const step = plan.steps.length === 0 || isEverywhere ? undefined : random.pick(plan.steps).kind;
  const spreadUs = isEverywhere ? SECOND_US : Math.max(1, plan.safetyUs - FIRST_US - SECOND_US);
  return {
    kind: 'function',
    atUs: FIRST_US + (step === undefined ? random.below(spreadUs) : 0),
    ...(step === undefined ? {} : {when: {step}}),
    durationUs: isEverywhere ? WHOLE_RUN_US : random.pick(WINDOWS_US),
    target: isEverywhere ? {who: 'all'} : random.pick(plan.cluster.memberCount === 1 ? TARGETS.slice(0, 1) : TARGETS),
    name: name ?? '*',
    how: crashes ? crash : 'stall',
    afterHits: random.between(1, random.pick(HITS_MAX)),
    delayUs: random.pick(crashes ? BEFORE_CRASH_US : STALLS_US),
    oneIn: name === undefined ? random.pick(ONE_IN) : 1,
    pick: name === undefined ? random.below(1_000_000) : 0,
  };
}

export const withFaults = (plan: Plan, faults: readonly Fault[]): Plan => ({
  ...plan,
  faults: [...plan.faults, ...faults].sort((a, b) => a.atUs - b.atUs),
});
