// cli/compat/real-plans.ts: the plans of `etcdsim real`. They have steps and no faults, because only steps happen at the same place in both worlds.

import {InputError, OptionError} from '../../base/input-error.ts';
import {Random} from '../../base/random.ts';
import type {Fault} from '../../cluster/control/faults/fault-schema.ts';
import type {Step} from '../../cluster/setup/steps/steps.ts';
import {joinersOf} from '../../cluster/setup/steps/steps.ts';
import type {RollingOptions} from '../../scenarios/operations/paths.ts';
import {checkDowngradePath, checkUpgradePath, downgradeSteps, rollingSteps} from '../../scenarios/operations/paths.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {initialNames, PLAN_VERSION, parsePlan} from '../../scenarios/plan/plan.ts';
import {isSince, minorOf} from '../../server-core/release/release.ts';
import {minorsBetween} from '../../server-core/release/released.ts';
import {ERR_INVALID_DOWNGRADE_TARGET} from '../../server-core/rpctypes/errors.ts';

export type Direction = 'upgrade' | 'downgrade';

export interface Rolling {
  readonly path: readonly string[];
  readonly memberCount: number;
  readonly seed: number;
  readonly how: RollingOptions['how'];
}

/** With this --snapshot-count, the step SNAPSHOT makes every member take a snapshot. */
const SNAPSHOT_COUNT = 100;
const SNAPSHOT: Step = {kind: 'spend-revisions', count: 160};
const HEALTHY: Step = {kind: 'wait-healthy'};
const INVALID_TARGET = ERR_INVALID_DOWNGRADE_TARGET.message;

/** A rolling upgrade or downgrade, with the requests that etcd must reject on the way. Throws InputError if the path is none. */
export function rollingPlan(direction: Direction, {path, memberCount, seed, how}: Rolling): Plan {
  const command = `real rolling-${direction}`;
  try {
    (direction === 'upgrade' ? checkUpgradePath : checkDowngradePath)(command, path);
  } catch (error) {
    throw error instanceof OptionError ? error.named('--real-time') : error;
  }
  const names = Array.from({length: memberCount}, (_, index) => `m${index + 1}`);
  const random = Random.fromSeed(seed).stream('order');
  const rolling = (): RollingOptions => ({order: shuffled(names, random), how, leaderLast: false, downUs: 0});
  const steps =
    direction === 'upgrade'
      ? upgrade(path, rolling)
      : path.slice(1).flatMap((release) => downgrade(release, rolling()));
  const snapshots = steps.includes(SNAPSHOT) ? {snapshotCount: SNAPSHOT_COUNT} : {};
  const plan = {
    planVersion: PLAN_VERSION,
    scenario: `rolling-${direction}`,
    cluster: {release: path[0], memberCount, ...snapshots},
    traffic: {watcherCount: 2},
    steps: [HEALTHY, ...steps],
  };
  return parsePlan(plan, command);
}

/** After the upgrade, each older minor is tried on the newer data, and as a new member. */
function upgrade(path: readonly string[], rolling: () => RollingOptions): Step[] {
  const [oldest = '', newest = ''] = [path[0], path.at(-1)];
  // 3.6 exits on the v2 reads that health checks up to 3.4 leave in the log, and 3.7 on the v2 entries of 3.5, unless a snapshot covers them.
  const snapshot = isSince(newest, '3.6.0') && minorsBetween(oldest, newest) >= 2 ? [SNAPSHOT] : [];
  const swaps = path
    .slice(1)
    .flatMap((release) => [...(isSince(release, '3.6.0') ? snapshot : []), ...rollingSteps(release, rolling())]);
  const older = path.filter((release) => minorOf(release) !== minorOf(newest));
  const {length: memberCount} = rolling().order;
  return [
    ...swaps,
    ...snapshot,
    ...older.flatMap((release) => startOlder(rolling().order[0] ?? '', release, newest)),
    ...older.flatMap((release, index) => joinOlder(`m${memberCount + 1 + index}`, release, memberCount)),
  ];
}

/** etcd: membership.mustDetectDowngrade, and from 3.6 on the check of the storage version in bootstrap. */
function refusalOfNewerData(release: string): string {
  if (!isSince(release, '3.5.0')) return 'is lower than determined cluster version';
  return minorOf(release) === '3.5' ? 'invalid downgrade' : 'is not supported';
}

const startOlder = (member: string, release: string, newest: string): Step[] => [
  {kind: 'stop', member},
  {kind: 'replace-binary', member, release},
  {kind: 'start', member, refused: refusalOfNewerData(release)},
  {kind: 'replace-binary', member, release: newest},
  {kind: 'start', member},
  HEALTHY,
];

/** A second voter would take the quorum from a single member, so it is a learner there. */
const joinOlder = (member: string, release: string, memberCount: number): Step[] => [
  {kind: 'add', member, release, learner: memberCount === 1},
  {kind: 'start', member, refused: 'incompatible with current running cluster'},
  {kind: 'remove', member},
  HEALTHY,
];

/** When the job is ready, the cluster version is its target, so the same request is invalid. */
const downgrade = (release: string, rolling: RollingOptions): Step[] => [
  {kind: 'downgrade', action: 'validate', to: '3.3', refused: INVALID_TARGET},
  ...downgradeSteps(release, rolling).flatMap((step): Step[] =>
    step.kind === 'wait-downgrade-ready'
      ? [step, {kind: 'downgrade', action: 'enable', to: minorOf(release), refused: INVALID_TARGET}]
      : [step],
  ),
];

/**
 * The plan with its kills as steps. A kill follows the same share of the steps as its time is of `safetyUs`, at the next place where the cluster
 * is healthy. Throws InputError for other faults.
 */
export function withKillsAsSteps(plan: Plan, seed: number, file: string): Plan {
  const random = Random.fromSeed(seed).stream('outages');
  const steps = [HEALTHY, ...plan.steps, ...(plan.steps.at(-1)?.kind === 'wait-healthy' ? [] : [HEALTHY])];
  const outages = steps.map((): Step[] => []);
  for (const [index, fault] of [...plan.faults.entries()].toSorted(([, a], [, b]) => a.atUs - b.atUs)) {
    const first = Math.min(steps.length - 1, Math.floor((plan.steps.length * fault.atUs) / plan.safetyUs));
    const at = steps.findIndex(({kind}, place) => place >= first && kind === 'wait-healthy');
    const outage = outageOf(fault, runningAfter(initialNames(plan), steps.slice(0, at)), random);
    if (typeof outage === 'string') {
      const way = 'for faults on real members, use `etcdsim run --plan FILE --real-time RELEASE=PATH`';
      throw new InputError(`${file}: faults.${index}: ${outage}; ${way}`);
    }
    outages[at]?.push(...outage);
  }
  return parsePlan({...plan, faults: [], steps: steps.flatMap((step, at) => [step, ...(outages[at] ?? [])])}, file);
}

/** The steps of a kill, or why there are none. */
function outageOf(fault: Fault, running: readonly string[] | undefined, random: Random): Step[] | string {
  if (fault.kind !== 'kill') return `\`real run\` takes kills only, not ${fault.kind}`;
  if (fault.when !== undefined) return '`real run` takes no `when`';
  const {target, durationUs: us} = fault;
  const outage = (killed: readonly string[], started = killed): Step[] => [
    ...killed.map((member): Step => ({kind: 'kill', member})),
    ...(us === 0 ? [] : [{kind: 'wait', us} as const]),
    ...started.map((member): Step => ({kind: 'start', member})),
    HEALTHY,
  ];
  if (target.who === 'leader') return outage(['leader'], ['same']);
  if (target.who === 'followers' && target.count === 1 && running?.length !== 1) return outage(['follower'], ['same']);
  if (running === undefined) return 'a step before this kill removes a member without naming it';
  const drawn = shuffled(running, random);
  if (target.who === 'all') return outage(running);
  if (target.who === 'members') return outage(drawn.slice(0, target.count));
  if (target.who !== 'followers') return `\`real run\` does not take the target ${target.who}`;
  const [leader = '', ...followers] = drawn;
  return followers.length === 0 ? [] : [{kind: 'move-leader', to: leader}, ...outage(followers.slice(0, target.count))];
}

/** The members that run after these steps; undefined: only the run decides. */
function runningAfter(initial: readonly string[], steps: readonly Step[]): string[] | undefined {
  let running = [...initial];
  for (const step of steps) {
    if ('refused' in step && step.refused !== undefined) continue;
    if (step.kind === 'snapshot-restore' || step.kind === 'backup-restore') running = [...joinersOf(step)];
    if (!('member' in step)) continue;
    const {kind, member} = step;
    const isNamed = /^m\d/.test(member);
    if (!isNamed && (kind === 'remove' || kind === 'replace-member')) return undefined;
    if (kind === 'force-new-cluster') running = [member];
    if (['stop', 'kill', 'remove', 'replace-member'].includes(kind)) running = running.filter((one) => one !== member);
    if (kind === 'replace-member') running.push(step.by);
    if (kind === 'start' && isNamed && !running.includes(member)) running.push(member);
  }
  return running;
}

function shuffled(names: readonly string[], random: Random): string[] {
  const left = [...names];
  return names.flatMap(() => left.splice(random.below(left.length), 1));
}
