// deployment/steps/route.ts: which releases an upgrade or a downgrade passes, and the changes of a route that can avoid a problem.

import {InputError} from '../../base/input-error.ts';
import type {VirtualEngine} from '../../history/engine.ts';
import {releaseNamed} from '../../library/file/release-range.ts';
import {hopOf} from '../../scenarios/operations/paths.ts';
import {isOn} from '../../server-core/release/ledger/change.ts';
import {LEDGER} from '../../server-core/release/ledger/ledger.ts';
import {compareReleases, isSince, minorOf, releaseOf} from '../../server-core/release/release.ts';
import {
  isNewerThanTables,
  isV2Only,
  minorsBetween,
  releasesBetween,
  releasesOf,
} from '../../server-core/release/released.ts';
import {isOn as isSet} from '../config/rules.ts';
import type {UserFlags} from './flags.ts';
import type {Method} from './setting.ts';

/** A release on the way, and what is done on it before the next one. */
export interface Stage {
  readonly release: string;
  /** Restart every member once more. */
  readonly again?: boolean;
  /** Start every member once so that it takes a snapshot soon, and write enough for that. */
  readonly snapshot?: boolean;
  /** With `snapshot` or `emptiesV2`: the members lose the user's --enable-v2 in that restart, because /health writes to the log with it. */
  readonly endsV2?: boolean;
  /** Remove all keys of the v2 API, and take snapshots, so that the log has no request of that API either. */
  readonly emptiesV2?: boolean;
  /** The members get this release with --enable-v2. */
  readonly servesV2?: boolean;
  /** Write the peer URLs of all members again. */
  readonly urls?: boolean;
  /** The restore on this release has --skip-hash-check. */
  readonly skipsHashCheck?: boolean;
  /** The alarms of the snapshot are disarmed after the restore. */
  readonly disarms?: boolean;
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

/** The releases of a route that the model does not know. */
export const unknownIn = (route: readonly Stage[]): string[] => [
  ...new Set(route.map(({release}) => release).filter(isNewerThanTables)),
];

/** The model, which otherwise rejects a release that it does not know as a typing mistake. */
export const modelFor = (route: readonly Stage[]): VirtualEngine => ({
  clock: 'virtual',
  program: 'model',
  view: 'inside',
  newer: unknownIn(route),
});

/** After the move to this stage, member lists can lack names and client URLs until all members restart (outdated-lists.ts). */
export function outdatesLists(route: readonly Stage[], stage: number): boolean {
  const [from, to] = [route[stage - 1]?.release, route[stage]?.release];
  if (from === undefined || to === undefined) return false;
  return isOn(LEDGER.membership.backendKeepsFirstRecord, from) && isSince(to, '3.6.0');
}

/** The oldest release that can take over files of a newer minor without a downgrade job (#17330). */
export const FIRST_WAY_BACK = '3.4.32';

/** A member started like this takes a snapshot within this number of writes. */
export const SNAPSHOT_SOON = {snapshotCount: 10, writeCount: 15};

/** The newest patch of the same minor. That is the release itself if the table has none after it. */
export function newestPatch(release: string): string {
  const newest = releasesOf(minorOf(release)).at(-1);
  return newest !== undefined && isNewer(newest, release) ? newest : release;
}

/**
 * The releases from one to the other. Minors between them, which no etcd may skip, get the user's binary (`real`) or their newest patch.
 * Throws InputError if there is no such way.
 */
export function pathThrough(
  given: readonly {readonly release: string; readonly option: string}[],
  real: readonly string[] = [],
): string[] {
  const path: string[] = [];
  for (const {release: text, option} of given) {
    const release = releaseNamed(text, option, 'v2-and-v3', real);
    const last = path.at(-1);
    if (last !== undefined) path.push(...stopsBetween(last, {release, option}, real));
    if (release === last) throw new InputError(`${option} ${release}: the cluster has this release already`);
    path.push(release);
  }
  for (const [i, to] of path.entries()) checkHop(path[i - 1] ?? to, to);
  return path;
}

function stopsBetween(
  from: string,
  {release: to, option}: {readonly release: string; readonly option: string},
  real: readonly string[],
): string[] {
  const distance = minorsBetween(from, to);
  const candidates = [...releasesBetween(from, to), ...real];
  const stops: string[] = [];
  for (let step = Math.sign(distance); step !== distance; step += Math.sign(distance)) {
    const stop = candidates.findLast((one) => minorsBetween(from, one) === step);
    if (stop === undefined) {
      const {major, minor} = releaseOf(stops.at(-1) ?? from);
      const skipped = `${major}.${minor + Math.sign(distance)}`;
      throw new InputError(
        `${option} ${to}: from ${from}, that skips ${skipped}, and etcd supports only one minor at a time. ` +
          `This etcdsim knows no release of ${skipped}; name one, as in --via ${skipped}.0`,
      );
    }
    stops.push(stop);
  }
  return stops;
}

function checkHop(from: string, to: string): void {
  if (hopOf(from, to) !== 'down' || isSince(from, '3.6.0')) return;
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
  /** The advice begins with an upgrade to these patches. `isEnough`: it has nothing else. */
  readonly first?: {readonly patches: readonly string[]; readonly isEnough: boolean};
}

/** Does the longer advice begin with the patches that are all of the shorter one? */
export const beginsWith = (longer: Alternative['first'], shorter: Alternative['first']): boolean =>
  shorter?.isEnough === true && longer?.isEnough === false && longer.patches.join() === shorter.patches.join();

/** Changes of the stages that are still to come, with which the problem on the way to this stage can be avoided. The past stays as it is. */
export function alternativesFrom(
  {now, flags}: {readonly now?: string; readonly flags: UserFlags},
  route: readonly Stage[],
  stage: number,
): Alternative[] {
  const current = currentStage(route, now);
  const past = route.slice(0, current);
  return alternatives(route.slice(current), stage - current, isSet(flags['enable-v2'] ?? '')).map((one) => ({
    ...one,
    route: [...past, ...one.route],
  }));
}

/**
 * Changes that can avoid a problem on the way to this stage, the shortest first: the newest patch of the stage itself; newest patches before it;
 * what can be done on the release before it, without and with these patches. `hasV2`: the user's members have --enable-v2.
 */
export function alternatives(route: readonly Stage[], stage: number, hasV2 = false): Alternative[] {
  const target = route[stage]?.release ?? '';
  const instead = {
    route: route.map((one, i) => (i === stage ? {...one, release: newestPatch(target)} : one)),
    advice: `Upgrade to ${newestPatch(target)} instead of ${target}`,
  };
  const found = patchChoices(route, stage).flatMap((patches) => {
    const base = route.flatMap((one, i) => (patches.includes(i) ? [one, {release: newestPatch(one.release)}] : [one]));
    const names = patches.map((i) => newestPatch(route[i]?.release ?? ''));
    const first = names.length === 0 ? [] : [`upgrade to ${names.join(' and ')} first`];
    const at = stage + patches.length - 1;
    const before = base[at];
    const prepared = (
      before === undefined ? [] : preparationsOn(before, target, hasV2 || before.servesV2 === true)
    ).map(({done, advice}) => ({
      route: base.map((one, i) => (i === at ? {...one, ...done} : one)),
      advice: capitalized([...first, advice].join('; ')),
      ...(names.length === 0 ? {} : {first: {patches: names, isEnough: false}}),
    }));
    return [
      ...first.map((advice) => ({route: base, advice: capitalized(advice), first: {patches: names, isEnough: true}})),
      ...prepared,
    ];
  });
  // Of two that are equally long, the one with more patches comes first: they also have other fixes.
  found.sort((a, b) => roundsOf(a.route) - roundsOf(b.route) || b.route.length - a.route.length);
  return [...(newestPatch(target) === target ? [] : [instead]), ...found];
}

/** How often the operator goes from member to member. A release and a preparation are one round each. */
const roundsOf = (route: readonly Stage[]): number =>
  route.reduce(
    (sum, {release: _release, endsV2: _endsV2, ...done}) => sum + 1 + Object.values(done).filter(Boolean).length,
    0,
  );

/** The stages before the failing one after which the newest patch of their minor can be inserted: none, each alone (the last one first), and all. */
function patchChoices(route: readonly Stage[], failing: number): number[][] {
  const outdated = route.slice(0, Math.max(0, failing)).flatMap(({release}, i) => {
    const isLeft = minorOf(route[i + 1]?.release ?? release) !== minorOf(release);
    return isLeft && newestPatch(release) !== release ? [i] : [];
  });
  return [[], ...outdated.map((i) => [i]).reverse(), ...(outdated.length > 1 ? [outdated] : [])];
}

/** What can be done on a release before the move to `target`, and is not done yet. */
function preparationsOn(
  stage: Stage,
  target: string,
  hasV2: boolean,
): {readonly done: Partial<Stage>; readonly advice: string}[] {
  const {release} = stage;
  const {snapshotCount, writeCount} = SNAPSHOT_SOON;
  const leavesV2 = minorOf(release) === '3.5' && minorOf(target) === '3.6';
  const endsV2 = leavesV2 && hasV2;
  const all = [
    ['again', true, 'restart every member once more before you continue'],
    [
      'snapshot',
      true,
      `start each member once ${endsV2 ? 'without --enable-v2 and ' : ''}with --snapshot-count=${snapshotCount} and write ${writeCount} keys, then continue`,
    ],
    [
      'emptiesV2',
      // 3.6 does not start on keys of the v2 API.
      leavesV2,
      'copy the keys of the v2 API that you need to the v3 API, remove all of them, and take snapshots (see --steps), then continue',
    ],
    [
      'urls',
      !isV2Only(release),
      'repeat `etcdctl member update` for every member with its current peer URL, then continue',
    ],
  ] as const;
  return all
    .filter(([name, isPossible]) => isPossible && stage[name] !== true)
    .map(([name, , advice]) => ({
      done: {[name]: true, ...(endsV2 && (name === 'snapshot' || name === 'emptiesV2') && {endsV2})},
      advice: `on ${release}, ${advice}`,
    }));
}

/** The index in `route` of the move that is, or leads to, this stage of a changed route. */
export function stageIn(route: readonly Stage[], changed: readonly Stage[], stage: number): number {
  // A restore is one move, to any release.
  if (route.length === 2 && changed.length === 2) return stage;
  const movesIn = (stages: readonly Stage[]): number[] =>
    stages.flatMap(({release}, i) =>
      i === 0 || minorOf(release) !== minorOf(stages[i - 1]?.release ?? '') ? [i] : [],
    );
  // Alternatives change patches only, so both routes have the same minors.
  const minor = movesIn(changed).findLastIndex((i) => i <= stage);
  const [start = 0, end = route.length] = movesIn(route).slice(minor);
  const same = route.slice(start, end).findIndex(({release}) => release === changed[stage]?.release);
  return same < 0 ? end - 1 : start + same;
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

export const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
