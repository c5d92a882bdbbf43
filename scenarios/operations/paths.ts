// scenarios/operations/paths.ts: upgrade and downgrade paths: which are possible, and their steps as in etcd's guides: one member after the other,
// with a health check after each.

import {OptionError} from '../../base/input-error.ts';
import type {Step} from '../../cluster/setup/steps/steps.ts';
import {compareReleases, isSince, minorOf, releaseOf} from '../../server-core/release/release.ts';
import type {TakenReleases} from '../../server-core/release/released.ts';
import {
  memberReleaseProblem,
  minorsBetween,
  normalizeRelease,
  releasesBetween,
} from '../../server-core/release/released.ts';

/** How one release follows another. */
export type Hop = 'patch' | 'up' | 'down' | 'skip-up' | 'skip-down';

/** The error for a path that a scenario cannot take. */
export const badPath = (scenario: string, path: readonly string[], problem: string): OptionError =>
  new OptionError('--path', (option) => `${scenario} ${option} ${path.join(',')}: ${problem}`);

const badHop = (scenario: string, from: string, to: string, problem: string): OptionError =>
  new OptionError('--path', (option) => `${scenario} ${option}: ${from} -> ${to}${problem}`);

/** Rejects a path that is too short, and releases that do not exist or are not supported. */
export function checkReleases(path: readonly string[], countMin: number, taken?: TakenReleases): void {
  if (path.length < countMin) {
    throw new OptionError(
      '--path',
      (option) => `${option} ${path.join(',')}: at least ${countMin} releases, as in --path 3.4.23,3.5.16`,
    );
  }
  for (const text of path) {
    const problem = memberReleaseProblem(normalizeRelease(text), taken);
    if (problem !== undefined) throw new OptionError('--path', (option) => `${option}: ${problem}`);
  }
}

/** How `to` follows `from`. */
export function hopOf(from: string, to: string): Hop {
  const minors = minorsBetween(from, to);
  if (minors === 0) return 'patch';
  if (minors === 1) return 'up';
  if (minors === -1) return 'down';
  return minors > 0 ? 'skip-up' : 'skip-down';
}

/** A path for a rolling upgrade: patches of one minor in order, and one minor after the other. */
export function checkUpgradePath(scenario: string, path: readonly string[], taken?: TakenReleases): void {
  checkReleases(path, 2, taken);
  eachHop(path, (from, to) => {
    const hop = hopOf(from, to);
    if (hop === 'up') return;
    // Two builds of one release may follow each other in either order.
    const isNewer = from !== to && compareReleases(releaseOf(from), releaseOf(to)) <= 0;
    if (hop === 'patch' && isNewer) return;
    if (hop === 'skip-up') {
      const skipped = releasesBetween(from, to).map(minorOf);
      const named = skipped.length === 0 ? '' : ` (${skipped.join(', ')})`;
      throw badHop(scenario, from, to, ` skips a minor${named}; scenario skip-minor does that`);
    }
    throw badHop(scenario, from, to, ' is no upgrade; scenario rolling-downgrade goes down');
  });
}

/** A path that downgrade jobs allow: 3.6 and newer, one minor at a time. */
export function checkDowngradePath(scenario: string, path: readonly string[]): void {
  checkReleases(path, 2);
  eachHop(path, (from, to) => {
    if (hopOf(from, to) !== 'down')
      throw badHop(scenario, from, to, ' is not one minor down, and no other downgrade exists');
    if (!isSince(from, '3.6.0')) {
      throw badHop(scenario, from, to, ': a cluster can be downgraded from 3.6 on; before, only a backup leads back');
    }
  });
}

/** Two releases, the second one minor or some patches newer. */
export function checkOneHop(scenario: string, path: readonly string[]): void {
  checkUpgradePath(scenario, path);
  if (path.length !== 2) throw badPath(scenario, path, 'two releases, the older one first');
}

/** Two releases, the second more than one minor newer. */
export function checkSkipPath(scenario: string, path: readonly string[]): void {
  checkReleases(path, 2);
  const [from = '', to = ''] = path;
  if (path.length === 2 && hopOf(from, to) === 'skip-up') return;
  throw badPath(scenario, path, 'two releases with a minor between them, the older one first, as in 3.4.23,3.6.18');
}

/** One release that has learners. */
export function checkLearnerRelease(scenario: string, path: readonly string[]): void {
  checkReleases(path, 1);
  const [release = ''] = path;
  if (path.length !== 1) throw badPath(scenario, path, 'one release, as in --path 3.5.37');
  if (!isSince(release, '3.4.0')) {
    throw badPath(scenario, path, 'it has no learners; 3.4 brought them');
  }
}

/** One release, or an upgrade path. */
export function checkReplacementPath(scenario: string, path: readonly string[]): void {
  checkReleases(path, 1);
  if (path.length > 1) checkUpgradePath(scenario, path);
}

/** Three releases: the members to replace, the 3.5 members that replace them, and 3.6 or newer. */
export function checkReplaceThenUpgradePath(scenario: string, path: readonly string[]): void {
  checkUpgradePath(scenario, path);
  const minors = path.map((release) => minorOf(release));
  if (minors.length === 3 && minors[1] === '3.5' && minors[2] === '3.6') return;
  throw badPath(scenario, path, 'three releases, the second of 3.5 and the third of 3.6, as in 3.5.16,3.5.37,3.6.18');
}

function eachHop(path: readonly string[], look: (from: string, to: string) => void): void {
  for (const [index, to] of path.entries()) {
    const from = path[index - 1];
    if (from !== undefined) look(from, to);
  }
}

/** How members are stopped to replace their binary. */
export interface RollingOptions {
  /** The order of the members. */
  readonly order: readonly string[];
  readonly how: 'stop' | 'kill';
  /** Leadership is moved to the last in order first, and away from it before its turn. */
  readonly leaderLast: boolean;
  /** How long a member is down for its new binary. */
  readonly downUs: number;
}

/** Replaces one member's binary and waits until the cluster is healthy. */
export const swapSteps = (
  member: string,
  release: string,
  {how, downUs}: Pick<RollingOptions, 'how' | 'downUs'>,
): Step[] => [
  {kind: how, member},
  {kind: 'replace-binary', member, release},
  ...pause(downUs),
  {kind: 'start', member},
  {kind: 'wait-healthy'},
];

/**
 * Status returns the storage version before the backend has written it. A crash loses the batch with it, and the older binary then rejects
 * the newer store. This is enough for some batches, also on a slow disk. etcd: UpdateStorageVersion (no ForceCommit).
 */
export const BATCHES_US = 2_000_000;

const pause = (us: number): Step[] => (us === 0 ? [] : [{kind: 'wait', us}]);

/** Every member to that release, one after the other. */
export function rollingSteps(release: string, options: RollingOptions): Step[] {
  const {order, leaderLast} = options;
  const last = order.at(-1);
  const first = order[0];
  if (!leaderLast || last === undefined || first === undefined || last === first) {
    return order.flatMap((member) => swapSteps(member, release, options));
  }
  return [
    {kind: 'move-leader', to: last},
    ...order.slice(0, -1).flatMap((member) => swapSteps(member, release, options)),
    {kind: 'move-leader', to: first},
    ...swapSteps(last, release, options),
  ];
}

/** One minor down: the job, the wait for versions and stores, then member by member; the job ends on its own. */
export function downgradeSteps(release: string, options: RollingOptions): Step[] {
  const to = minorOf(release);
  return [
    {kind: 'downgrade', action: 'validate', to},
    {kind: 'downgrade', action: 'enable', to},
    {kind: 'wait-downgrade-ready'},
    ...pause(BATCHES_US),
    ...rollingSteps(release, options),
  ];
}
