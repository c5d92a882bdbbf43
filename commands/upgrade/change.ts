// commands/upgrade/change.ts: a change of a cluster's files, as in a pull request: its route, and what is wrong with it.
// The old files say what the cluster runs, and the new ones what its members restart with. Nothing is done in between.
import {InputError} from '../../base/input-error.ts';
import type {ClusterDifferences} from '../../deployment/config/change/differences.ts';
import {memberPairs} from '../../deployment/config/change/members.ts';
import {type SettingDifferences, settingDifferences} from '../../deployment/config/change/settings.ts';
import type {MemberConfig} from '../../deployment/config/member-config.ts';
import {joinedFlags} from '../../deployment/config/on-route.ts';
import {type RestartProblem, restartProblemsOf} from '../../deployment/config/restart-problems.ts';
import {isOwnSetting, readingOf} from '../../deployment/config/rules.ts';
import {distinctReleases} from '../../deployment/examination/member-releases.ts';
import type {UserFlags} from '../../deployment/steps/flags.ts';
import {pathThrough} from '../../deployment/steps/route.ts';
import {listed} from '../../reports/format.ts';
import {hasFlagNamed} from '../../server-core/release/flags.ts';
import {compareReleases, minorOf, releaseOf} from '../../server-core/release/release.ts';
import {isNewerThanTables} from '../../server-core/release/released.ts';
import {downgradeNeed} from './document/problems.ts';
import {nameOfUnknown} from './unknown-releases.ts';

/** The files of the members, each with its release. */
export interface Change {
  readonly before: readonly MemberConfig[];
  readonly after: readonly MemberConfig[];
  /** All but the settings. */
  readonly ofFiles: ClusterDifferences;
}

export interface Move {
  readonly from: string;
  readonly to: string;
}

/** A change that reaches only some members is judged as the whole move that it is a part of. Undefined: all have one release. */
export function moveOf({before, after}: Pick<Change, 'before' | 'after'>): Move | undefined {
  const all = distinctReleases([...before, ...after]);
  const [oldest, newest] = [all[0], all.at(-1)];
  if (oldest === undefined || newest === undefined || oldest === newest) return undefined;
  const share = (configs: readonly MemberConfig[]): number => {
    const ranks = configs.flatMap(({release}) => (release === undefined ? [] : all.indexOf(release)));
    return ranks.reduce((sum, rank) => sum + rank, 0) / ranks.length;
  };
  return share(after) < share(before) ? {from: newest, to: oldest} : {from: oldest, to: newest};
}

const withRelease = (configs: readonly MemberConfig[], wanted: string): MemberConfig[] =>
  configs.filter(({release = wanted}) => release === wanted);

/** The members that start the move. A setting that their release rejects has never had an effect. */
export function membersBefore({before}: Change, {from}: Move): MemberConfig[] {
  return before.map((config) => {
    const rejected = readingOf(config.settings, from).remarks.filter(({effect}) => effect === 'rejected');
    const settings = config.settings.filter((one) => !rejected.some(({setting}) => setting === one));
    return {...config, settings, release: from};
  });
}

/** The new files with the old image, so that they are judged on the way to their own image. */
export function filesOnMove({before, after}: Change, {from, to}: Move): MemberConfig[] {
  const old = (withRelease(before, from)[0] ?? before[0])?.image?.name;
  return withRelease(after, to).map((config) => {
    const {image, choices} = config;
    if (image === undefined || old === undefined) return config;
    return {...config, image: {...image, name: old}, choices: {...choices, targetImage: image.name}};
  });
}

const flagsOn = (configs: readonly MemberConfig[], release: string): UserFlags =>
  joinedFlags(configs.map(({settings}) => readingOf(settings, release).flags));

/** The flags of each member that the change gives the new release. */
export const flagsAfter = ({after}: Change, {to}: Move): UserFlags[] =>
  withRelease(after, to).map((config) => flagsOn([config], to));

/** The flags of a run that begins with `old`, and whose members restart with `next`. */
export function flagsOnMove(old: UserFlags, next: UserFlags, {from, to}: Move): UserFlags {
  // A workaround can choose another patch of the new minor release.
  const [before, after] = minorOf(from) === minorOf(to) ? [from, to] : [minorOf(from), minorOf(to)];
  const isRemoved = (name: string): boolean => !(name in next) && !isOwnSetting(name) && hasFlagNamed(to, name);
  const kept = Object.entries(old).filter(([name]) => !name.includes(':'));
  const added = Object.entries(next).filter(([name, value]) => old[name] !== value && !isOwnSetting(name));
  return Object.fromEntries([
    ...kept.map(([name, value]) => [isRemoved(name) ? `${before}:${name}` : name, value]),
    ...added.map(([name, value]) => [`${after}:${name}`, value]),
  ]);
}

function problemsOfRoute({from, to}: Move): RestartProblem[] {
  const impossible = (what: string, advice: string): RestartProblem[] => [
    {condition: undefined, what, advice: `${advice}: ${what}`, needsOtherFile: true},
  ];
  const isDown = compareReleases(releaseOf(to), releaseOf(from)) < 0;
  try {
    const path = pathThrough(
      [from, to].map((release) => ({release, option: '--before'})),
      [from, to],
    );
    if (path.length > 2)
      return impossible(
        `etcd supports only one minor release at a time, but the change goes from ${from} to ${to}`,
        `Change to ${path[1]} first`,
      );
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return impossible(error.message, isDown ? 'Keep the release' : 'Go one minor release at a time');
  }
  const need = downgradeNeed({route: [{release: from}, {release: to}], now: from, by: 'in-place', flags: {}});
  if (need === undefined) return [];
  const what = `members of ${to} do not start in a cluster of ${minorOf(from)}`;
  const advice = `Prepare the downgrade first, because ${what}`;
  return [{name: `downgrade-to-${minorOf(to)}`, condition: 'you only apply the change', what, advice}];
}

/** Only Kubernetes' own objects start and stop members without telling the cluster. Operators do tell it. */
const podCountOf = (configs: readonly MemberConfig[]): number =>
  configs.reduce((sum, {runner, replicas = 1}) => sum + (runner?.kind === 'stateful-set' ? replicas : 0), 0);

function problemsOfSize({before, after}: Change): RestartProblem[] {
  const [oldCount, newCount] = [podCountOf(before), podCountOf(after)];
  if (oldCount === newCount || oldCount === 0) return [];
  const what = `the replicas change from ${oldCount} to ${newCount}, but the list of members does not`;
  const advice = `Add or remove one member at a time with etcdctl: ${what}`;
  return [{name: 'replicas-change', condition: 'nothing else adds or removes the members', what, advice}];
}

/** Members with the same difference are one. */
const distinct = <T>(items: readonly T[], keyOf: (item: T) => unknown): T[] =>
  [...Map.groupBy(items, keyOf).values()].flatMap((same) => same.slice(0, 1));

const JUDGEMENTS = new WeakMap<Change, SettingDifferences>();

/** What needs no simulation, and what the runs must try. The question, its restart and its answer all need it. */
export const judgementOf = (change: Change): SettingDifferences => JUDGEMENTS.getOrInsertComputed(change, judge);

function judge(change: Change): SettingDifferences {
  const {before, after, ofFiles} = change;
  const move = moveOf(change);
  const ofMembers = ofFiles.isSame
    ? []
    : memberPairs(before, after).pairs.map(([old, member]) => settingDifferences(old, member));
  const changed = [...new Set(ofMembers.flatMap((one) => one.changed))];
  const restarts = move !== undefined || changed.length > 0 || ofFiles.replacesPods;
  const olds = restartProblemsOf(before);
  const problems = [
    ...(move === undefined ? [] : problemsOfRoute(move)),
    ...distinct(
      ofMembers.flatMap((one) => one.problems),
      ({name}) => name,
    ),
    ...problemsOfSize(change),
    ...(restarts ? olds : []),
    ...restartProblemsOf(after).filter(({name}) => !olds.some((old) => old.name === name)),
  ];
  // A route with an unknown release has that gap anyway.
  const unknown = move === undefined && changed.length > 0 ? distinctReleases(after).filter(isNewerThanTables) : [];
  const unjudged = [
    ...distinct(
      ofMembers.flatMap((one) => one.unjudged),
      ({name}) => name,
    ),
    ...unknown.map((release) => ({
      name: nameOfUnknown(release),
      text: `this etcdsim does not know what ${release} does with ${listed(changed.map((name) => `--${name}`))}`,
    })),
    ...ofFiles.unjudged,
  ];
  return {problems, unjudged, changed, tried: [...new Set(ofMembers.flatMap((one) => one.tried))]};
}
