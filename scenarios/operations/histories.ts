// scenarios/operations/histories.ts: what a cluster has been through before the path of its scenario starts. Some bugs need a past that a new
// cluster does not have. Each history is a list of steps after which the cluster has its initial size again, and all members are healthy.

import * as fc from 'fast-check';
import {InputError} from '../../base/input-error.ts';
import type {Step} from '../../cluster/setup/steps/steps.ts';
import {releaseNamed} from '../../library/file/release-range.ts';
import {compareReleases, isOf0, isSince, minorOf, releaseOf} from '../../server-core/release/release.ts';
import {isV2Only, newestOf, normalizeRelease, releasesBetween} from '../../server-core/release/released.ts';
import {CAME_FROM, HISTORY_NAMES} from './history-names.ts';
import {hopOf, rollingSteps} from './paths.ts';

/** The steps of a history and the cluster after them. */
export interface PastSteps {
  /** The release of the initial members. */
  readonly founding: string;
  readonly steps: readonly Step[];
  /** The members after these steps. */
  readonly names: readonly string[];
}

/** Duration of the traffic before a snapshot is taken or a quorum is lost. */
const PAST_TRAFFIC_US = 1_000_000;

/** Learners exist from 3.4 on. */
const hasLearners = (release: string): boolean => isSince(release, '3.4.0');

/** The history as plans have it: the release in `came-from:v3.4.45` is 3.4.45. */
export const normalizeHistory = (history: string): string =>
  history.startsWith(CAME_FROM) ? `${CAME_FROM}${normalizeRelease(history.slice(CAME_FROM.length))}` : history;

/** Rejects an unknown history, and one that a cluster of that release cannot have. `place` begins the message of the InputError. */
export function checkPast(history: string, release: string, place = `--cluster-history ${history}`): void {
  if (history.startsWith(CAME_FROM)) {
    originPath(history, release, place);
    return;
  }
  if (!HISTORY_NAMES.includes(history)) {
    throw new InputError(
      `${place}: there is no such history; use ${HISTORY_NAMES.slice(0, -1).join(', ')} or ${HISTORY_NAMES.at(-1)}`,
    );
  }
  if (history === 'restored' && isV2Only(release)) {
    throw new InputError(
      `${place}: etcd ${release} has no snapshots that a new cluster can start from; use 3.0 or newer`,
    );
  }
  if (history === 'promoted-learner' && !hasLearners(release)) {
    throw new InputError(`${place}: etcd ${release} has no learners; use 3.4 or newer`);
  }
}

/** The minor before the path, if a cluster that has just come from there can go along it. */
export function originOf(path: readonly string[]): string | undefined {
  const {major, minor} = releaseOf(path[0] ?? '');
  // A cluster that was upgraded from 3.5 a moment ago cannot be upgraded to 3.7.0 to 3.7.3, which cannot read its log.
  const leadsTo37 = path.some((one) => isSince(one, '3.7.0'));
  // Nor can one from 3.3 be upgraded to 3.6, which exits on entries of health checks in the log.
  const leadsFrom33To36 = minorOf(path[0] ?? '') === '3.4' && path.some((one) => isSince(one, '3.6.0'));
  return major > 0 && minor > 0 && !leadsTo37 && !leadsFrom33To36 ? newestOf(`${major}.${minor - 1}`) : undefined;
}

/** Draws a history for a cluster that goes along that path; mostly none. */
export function histories(path: readonly string[], memberCount: number): fc.Arbitrary<string> {
  const release = path[0] ?? '';
  const weighted = [{weight: 5, arbitrary: fc.constant<string>('fresh')}];
  if (memberCount > 1) weighted.push({weight: 1, arbitrary: fc.constant<string>('replaced-member')});
  if (!isV2Only(release)) weighted.push({weight: 1, arbitrary: fc.constant<string>('restored')});
  if (memberCount > 1) weighted.push({weight: 1, arbitrary: fc.constant<string>('forced-new')});
  if (hasLearners(release)) weighted.push({weight: 1, arbitrary: fc.constant<string>('promoted-learner')});
  const origin = originOf(path);
  // 0.4 has neither learners nor a release before it. Their weight goes to `fresh`, so other seeds keep their plans.
  if (isOf0(release)) weighted.push({weight: 2, arbitrary: fc.constant<string>('fresh')});
  else if (origin !== undefined) weighted.push({weight: 1, arbitrary: fc.constant<string>(`${CAME_FROM}${origin}`)});
  return fc.oneof(...weighted);
}

/** The steps of a history that ends with that release. `initial` are the names of the initial members. */
export function pastOf(history: string, release: string, initial: readonly string[]): PastSteps {
  if (history.startsWith(CAME_FROM)) return cameFrom(originPath(history, release), initial);
  switch (history) {
    case 'promoted-learner':
      return promotedLearners(release, initial);
    case 'replaced-member':
      return replacedMember(release, initial);
    case 'restored': {
      const names = initial.map((_, index) => `m${initial.length + 1 + index}`);
      return {founding: release, steps: restoreSteps(release, initial, names), names};
    }
    case 'forced-new':
      return forcedNew(release, initial);
    default:
      return {founding: release, steps: [], names: initial};
  }
}

/** New members join as learners, as with kubeadm and k3s. In the end all members but one (at least one) have been promoted. */
function promotedLearners(release: string, initial: readonly string[]): PastSteps {
  const steps: Step[] = [{kind: 'wait-healthy'}];
  const leaving = initial.slice(0, Math.max(1, Math.min(2, initial.length - 1)));
  const promoted = leaving.map((_, index) => `m${initial.length + 1 + index}`);
  for (const [index, member] of promoted.entries()) {
    steps.push({kind: 'add', member, release, learner: true}, {kind: 'start', member}, {kind: 'wait-healthy'});
    // A careful operator moves the leadership before the leader is removed.
    steps.push({kind: 'promote', member}, {kind: 'wait-healthy'}, {kind: 'move-leader', to: member});
    steps.push({kind: 'remove', member: leaving[index] as string}, {kind: 'wait-healthy'});
  }
  return {founding: release, steps, names: [...initial.slice(leaving.length), ...promoted]};
}

function replacedMember(release: string, initial: readonly string[]): PastSteps {
  const [member = '', ...rest] = initial;
  const by = `m${initial.length + 1}`;
  // A single voter can be removed only after the other one has joined, and transfers its leadership first.
  const replacing: Step[] =
    rest.length > 0
      ? [{kind: 'replace-member', member, by, release}]
      : [
          {kind: 'add', member: by, release, learner: false},
          {kind: 'start', member: by},
          {kind: 'wait-healthy'},
          {kind: 'move-leader', to: by},
          {kind: 'remove', member},
        ];
  return {
    founding: release,
    steps: [{kind: 'wait-healthy'}, ...replacing, {kind: 'wait-healthy'}],
    names: [...rest, by],
  };
}

/** Disaster recovery as in the guide: a snapshot of one member and a new cluster from it, without a write in between. */
export const restoreSteps = (release: string, from: readonly string[], into: readonly string[]): Step[] => [
  ...saveSteps(from),
  {kind: 'snapshot-restore', members: [...into], release},
  {kind: 'wait-healthy'},
  {kind: 'traffic', flow: 'resume'},
];

/** A snapshot of the first of them, and no write of a client after it. */
export const saveSteps = ([member = '']: readonly string[]): Step[] => [
  {kind: 'wait-healthy'},
  {kind: 'wait', us: PAST_TRAFFIC_US},
  {kind: 'traffic', flow: 'pause'},
  {kind: 'wait-healthy'},
  {kind: 'snapshot-save', member},
];

/** One member continues with --force-new-cluster, and the cluster grows to its size again. */
export function forcedSteps(release: string, survivor: string, joining: readonly string[]): Step[] {
  return [
    {kind: 'wait-healthy'},
    {kind: 'wait', us: PAST_TRAFFIC_US},
    {kind: 'traffic', flow: 'pause'},
    {kind: 'wait-healthy'},
    {kind: 'stop', member: survivor},
    {kind: 'force-new-cluster', member: survivor},
    {kind: 'wait-healthy'},
    {kind: 'traffic', flow: 'resume'},
    ...joining.flatMap((member): Step[] => [
      {kind: 'add', member, release, learner: false},
      {kind: 'start', member},
      {kind: 'wait-healthy'},
    ]),
  ];
}

function forcedNew(release: string, initial: readonly string[]): PastSteps {
  const [survivor = '', ...lost] = initial;
  const joining = lost.map((_, index) => `m${initial.length + 1 + index}`);
  return {founding: release, steps: forcedSteps(release, survivor, joining), names: [survivor, ...joining]};
}

/** From the origin to the release: the newest patch of each minor between. */
function originPath(history: string, release: string, place = `--cluster-history ${history}`): string[] {
  const origin = releaseNamed(history.slice(CAME_FROM.length), place, 'v2-and-v3');
  if (compareReleases(releaseOf(origin), releaseOf(release)) >= 0) {
    throw new InputError(`${place}: the path starts at ${release}, which is not newer`);
  }
  const path = [origin, ...releasesBetween(origin, release)];
  const hop = hopOf(path.at(-1) ?? origin, release);
  if (hop !== 'up' && hop !== 'patch') throw new InputError(`${place}: no upgrade leads to ${release}`);
  return [...path, release];
}

function cameFrom([founding = '', ...later]: readonly string[], initial: readonly string[]): PastSteps {
  const rolling = {order: initial, how: 'stop', leaderLast: false, downUs: 0} as const;
  const steps: Step[] = [{kind: 'wait-healthy'}, ...later.flatMap((release) => rollingSteps(release, rolling))];
  return {founding, steps, names: initial};
}
