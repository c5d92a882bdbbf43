// scenarios/search/change-stalls.ts: what the search adds to a plan that is aimed at a change. A new race has its window in the changed
// code. So goroutines stall at a few of its lines, and requests and crashes that the plan has drawn happen once more during such a stall.
import {Random} from '../../base/random.ts';
import type {Fault} from '../../cluster/faults/fault-schema.ts';
import {apiCallsOf, type RequestGroup, requestCountOf} from '../../cluster/requests/request-schema.ts';
import {type Plan, parsePlan} from '../plan/plan.ts';
import {validPlan} from '../plan/valid-plan.ts';
import type {Thresholds} from './space/thresholds.ts';

/** With more lines, each would rest for most of the run. */
const LINE_COUNTS = [2, 4, 8];
/** Time for a request, and for a commit of the database. */
const DELAYS_US = [20_000, 150_000];
const REPEATED_GROUPS_MAX = 12;
const REQUESTS_IN_GROUP_MAX = 16;
const CRASH_ONE_IN = 3;

/** Later requests of the plan rely on its users and members. */
const canRepeat = (group: RequestGroup): boolean =>
  group.when === undefined &&
  requestCountOf([group]) <= REQUESTS_IN_GROUP_MAX &&
  apiCallsOf([group]).every(({rpc}) => /^(?:KV|Lease|Watch)\//.test(rpc));

const isCrash = ({kind, when}: Fault): boolean => when === undefined && (kind === 'kill' || kind === 'power-off');

const AT_NEXT_STALL = {when: {state: 'stalled'}, target: {who: 'same'}} as const;

/** Code that works in batches mostly goes wrong where one ends, so the sizes of the changed packages are as small as they can be. */
function withSmallSizes(cluster: Plan['cluster'], lines: readonly string[], thresholds: Thresholds): Plan['cluster'] {
  const packages = new Set(lines.map((line) => line.split('/').at(-2)));
  const sizes = [...thresholds].flatMap(([name, values]) =>
    packages.has(name.split('.')[0]) ? [[name, Math.min(...values)]] : [],
  );
  return sizes.length === 0
    ? cluster
    : {...cluster, goVariables: {...cluster.goVariables, ...Object.fromEntries(sizes)}};
}

const someOf = <T>(random: Random, items: readonly T[], count: number): T[] => random.shuffle(items).slice(0, count);

const stallsAt = (lines: readonly string[], target: Fault['target'], {safetyUs}: Plan, random: Random): Fault => ({
  kind: 'stalls',
  atUs: 0,
  durationUs: safetyUs,
  target,
  at: 'lines',
  lines: someOf(random, lines, random.pick(LINE_COUNTS)),
  delayUs: random.pick(DELAYS_US),
  oneIn: 1,
  pick: 0,
});

/** For a plan with an intermediary, which then stalls at these lines instead of its locks. Undefined: the plan cannot take more. */
export function withIntermediaryStalls(plan: Plan, lines: readonly string[], seed: number): Plan | undefined {
  const stalls = stallsAt(
    lines,
    {who: 'replica', number: 1},
    plan,
    Random.fromSeed(seed).stream('stalls at the change'),
  );
  const others = plan.faults.filter(({kind, target}) => kind !== 'stalls' || target.who !== 'replica');
  return validPlan({...plan, faults: [stalls, ...others]}, parsePlan);
}

/** `lines`: as `file.go:12`. Undefined: there are none, or the plan cannot take more. */
export function withChangeStalls(
  plan: Plan,
  lines: readonly string[],
  seed: number,
  thresholds: Thresholds,
): Plan | undefined {
  const {faults, requests = [], steps} = plan;
  const random = Random.fromSeed(seed).stream('stalls at the change');
  const some = <T>(items: readonly T[], count: number): T[] => someOf(random, items, count);
  const stalls = stallsAt(lines, {who: 'all'}, plan, random);
  const crashes = steps.length === 0 && random.below(CRASH_ONE_IN) === 0 ? some(faults.filter(isCrash), 1) : [];
  const groups = some(requests.filter(canRepeat), REPEATED_GROUPS_MAX);
  const aimed = {
    ...plan,
    cluster: withSmallSizes(plan.cluster, lines, thresholds),
    faults: [stalls, ...faults, ...crashes.map((crash) => ({...crash, ...AT_NEXT_STALL}))],
    requests: [...requests, ...groups.map((group) => ({...group, ...AT_NEXT_STALL}))],
  };
  return validPlan(aimed, parsePlan);
}

/** For a plan that is kept: its lines mean nothing in the next build, and it must not grow with each night. */
export function withoutChangeStalls(plan: Plan): Plan {
  const [first, ...faults] = plan.faults;
  if (first?.kind !== 'stalls' || first.at !== 'lines') return plan;
  const isDrawn = ({when}: Fault | RequestGroup): boolean => when?.state !== 'stalled' || when.afterUs !== undefined;
  return {...plan, faults: faults.filter(isDrawn), requests: plan.requests?.filter(isDrawn)};
}
