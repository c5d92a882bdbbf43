// upgrade/route.ts: which releases an upgrade or a downgrade passes, and the changes of a route that can avoid a problem.
import {InputError} from '../base/input-error.ts';
import {releaseNamed} from '../library/case/release-range.ts';
import {hopOf} from '../scenarios/operations/paths.ts';
import {compareReleases, minorOf, releaseOf} from '../server-core/release/release.ts';
import {isV2Only, newestOf, releasesBetween} from '../server-core/release/released.ts';
import type {Method} from './setting.ts';

/** A release on the way, and what is done on it before the next one. */
export interface Stage {
  readonly release: string;
  /** Restart every member once more. */
  readonly again?: boolean;
  /** Start every member once so that it takes a snapshot soon, and write enough for that. */
  readonly snapshot?: boolean;
  /** Remove all keys of the v2 API, and take snapshots, so that the log has no request of that API either. */
  readonly emptiesV2?: boolean;
  /** Write the peer URLs of all members again. */
  readonly urls?: boolean;
}

/** The index of the release that the members run now. */
export const currentStage = (route: readonly Stage[], now: string | undefined): number =>
  Math.max(
    0,
    route.findIndex(({release}) => release === now),
  );

/** The stages that are still to come, and the current one in front. */
export const stagesFrom = (route: readonly Stage[], now: string | undefined): readonly Stage[] =>
  route.slice(currentStage(route, now));

/** The oldest release that can take over files of a newer minor without a downgrade job (#17330). */
export const FIRST_WAY_BACK = '3.4.32';

/** A member started like this takes a snapshot within this number of writes. */
export const SNAPSHOT_SOON = {snapshotCount: 10, writeCount: 15};

/** The newest patch of the same minor. */
const newestPatch = (release: string): string => newestOf(minorOf(release));

/**
 * The releases from one to the other. Minors between them, which no etcd may skip, get their newest patch. Throws InputError if there is no such
 * way.
 */
export function pathThrough(given: readonly {readonly release: string; readonly option: string}[]): string[] {
  const path: string[] = [];
  for (const {release: text, option} of given) {
    const release = releaseNamed(text, option, 'v2-and-v3');
    const last = path.at(-1);
    if (last !== undefined) path.push(...releasesBetween(last, release));
    if (release === last) throw new InputError(`${option} ${release}: the cluster has this release already`);
    path.push(release);
  }
  for (const [i, to] of path.entries()) checkHop(path[i - 1] ?? to, to);
  return path;
}

function checkHop(from: string, to: string): void {
  if (hopOf(from, to) !== 'down' || releaseOf(from).minor >= 6) return;
  const isPossible = minorOf(to) === '3.4' && compareReleases(releaseOf(to), releaseOf(FIRST_WAY_BACK)) >= 0;
  if (isPossible) return;
  throw new InputError(
    `${from} -> ${to}: no cluster can go this way. From 3.5, only ${FIRST_WAY_BACK} or newer can take over; older releases need a backup`,
  );
}

/** A changed route, and how an operator does it. */
export interface Alternative {
  readonly route: readonly Stage[];
  /** Another method than that of the upgrade. */
  readonly by?: Method;
  /** What to do, as an order: 'Upgrade to 3.5.33 first'. */
  readonly advice: string;
}

/** Changes of the stages that are still to come, with which the problem on the way to this stage can be avoided. The past stays as it is. */
export function alternativesFrom(now: string | undefined, route: readonly Stage[], stage: number): Alternative[] {
  const current = currentStage(route, now);
  const past = route.slice(0, current);
  return alternatives(route.slice(current), stage - current).map((one) => ({...one, route: [...past, ...one.route]}));
}

/**
 * Changes that can avoid a problem on the way to this stage: newest patches, first of the stage itself; one more restart before it; snapshots before it;
 * peer URLs that are written again.
 */
export function alternatives(route: readonly Stage[], stage: number): Alternative[] {
  const found: Alternative[] = [];
  const target = route[stage]?.release ?? '';
  if (newestPatch(target) !== target) {
    found.push({
      route: route.map((one, i) => (i === stage ? {...one, release: newestPatch(target)} : one)),
      advice: `Upgrade to ${newestPatch(target)} instead of ${target}`,
    });
  }
  const newest = withNewestPatches(route, stage);
  const inserted = newest
    .filter(({release}) => !route.some((one) => one.release === release))
    .map(({release}) => release);
  const first = inserted.length === 0 ? '' : `upgrade to ${inserted.join(' and ')} first`;
  if (inserted.length > 0) found.push({route: newest, advice: capitalized(first)});
  // What is done right before the failing stage is done on the newest patch there, if it has one.
  const isOutdated = inserted.includes(newestPatch(route[stage - 1]?.release ?? target));
  const bases = isOutdated ? [newest, route] : inserted.length > 0 ? [route, newest] : [route];
  for (const base of bases) {
    const at = base.findIndex(({release}) => release === route[stage]?.release) - 1;
    const before = base[at];
    if (before === undefined) continue;
    const changed = (more: Partial<Stage>): Stage[] => base.map((one, i) => (i === at ? {...one, ...more} : one));
    const start = base === route ? '' : `${first}; `;
    const {release} = before;
    // Of these, only restarts and snapshots are possible in etcd 2.
    const isOld = isV2Only(release);
    // A restart of 3.6 hides old entries from 3.7 only in a cluster that has never taken a snapshot: only there does it replay the entry that set
    // the cluster version, which forces one (etcd: ForceSnapshot in apply.go). It would pass here, and fail in production.
    if (minorOf(release) !== '3.6' || minorOf(target) !== '3.7')
      found.push({
        route: changed({again: true}),
        advice: capitalized(`${start}on ${release}, restart every member once more before you continue`),
      });
    found.push({
      route: changed({snapshot: true}),
      advice: capitalized(
        `${start}on ${release}, start each member once with --snapshot-count=${SNAPSHOT_SOON.snapshotCount} and write ${SNAPSHOT_SOON.writeCount} keys, then continue`,
      ),
    });
    // 3.6 does not start on keys of the v2 API.
    if (minorOf(release) === '3.5' && minorOf(target) === '3.6')
      found.push({
        route: changed({emptiesV2: true}),
        advice: capitalized(
          `${start}on ${release}, copy the keys of the v2 API that you need to the v3 API, remove all of them, and take snapshots (see --plan), then continue`,
        ),
      });
    if (!isOld)
      found.push({
        route: changed({urls: true}),
        advice: capitalized(
          `${start}on ${release}, repeat \`etcdctl member update\` for every member with its current peer URL, then continue`,
        ),
      });
  }
  return found;
}

/**
 * The stages of a route and of its alternatives, in the order of the route's direction, with all that is done on each. A release that an alternative
 * avoids is not in it.
 */
export function mergedRoute(route: readonly Stage[], others: readonly (readonly Stage[])[]): Stage[] {
  const byRelease = new Map<string, Stage>();
  for (const stage of [...route, ...others.flat()])
    byRelease.set(stage.release, {...byRelease.get(stage.release), ...stage});
  for (const {release} of route)
    if (others.some((other) => !other.some((one) => one.release === release))) byRelease.delete(release);
  // A way up and down again has no order by release.
  const turns = new Set(route.slice(1).map(({release}, i) => isNewer(release, route[i]?.release ?? release)));
  if (turns.size > 1) return [...(others[0] ?? route)];
  const [first, last] = [route[0], route.at(-1)].map((stage) => releaseOf(stage?.release ?? ''));
  const isDown = first !== undefined && last !== undefined && compareReleases(first, last) > 0;
  const stages = [...byRelease.values()];
  stages.sort((a, b) => compareReleases(releaseOf(a.release), releaseOf(b.release)) * (isDown ? -1 : 1));
  return stages;
}

const isNewer = (one: string, other: string): boolean => compareReleases(releaseOf(one), releaseOf(other)) > 0;

const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** Before the failing stage, each minor is left from its newest patch. */
function withNewestPatches(route: readonly Stage[], failing: number): Stage[] {
  return route.flatMap((stage, i) => {
    const newest = newestPatch(stage.release);
    const next = route[i + 1];
    const isLeft = next !== undefined && minorOf(next.release) !== minorOf(stage.release);
    return i < failing && isLeft && newest !== stage.release ? [stage, {release: newest}] : [stage];
  });
}
