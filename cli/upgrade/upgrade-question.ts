// cli/upgrade/upgrade-question.ts: the upgrade that the options of `etcdsim upgrade` ask about, and the clusters to try it on.
import {InputError} from '../../base/input-error.ts';
import {minorBefore} from '../../commands/upgrade/earlier-releases.ts';
import {possibleSettings} from '../../commands/upgrade/explore.ts';
import {configsBefore, type Way, wayTo} from '../../commands/upgrade/half-way.ts';
import {needsRuns, statesAfterRestore} from '../../commands/upgrade/with-states.ts';
import type {MemberConfig} from '../../deployment/config/member-config.ts';
import {preventsRuns, problemsOnOwnRelease} from '../../deployment/config/own-release.ts';
import type {RestartProblem} from '../../deployment/config/restart-problems.ts';
import {mergeFacts} from '../../deployment/data/cluster-facts.ts';
import {clusterSize} from '../../deployment/data/cluster-size.ts';
import type {UserData} from '../../deployment/data/user-data.ts';
import {allowedWith} from '../../deployment/data/user-data.ts';
import {type Examination, examine} from '../../deployment/examination/examine.ts';
import type {LiveCluster} from '../../deployment/examination/live/read-cluster.ts';
import {requireRelease} from '../../deployment/examination/member-releases.ts';
import type {ClusterState} from '../../deployment/examination/states/state.ts';
import {requireFlags, type UserFlags} from '../../deployment/steps/flags.ts';
import {pathThrough, stagesFrom} from '../../deployment/steps/route.ts';
import type {Allowed, Method, Property, Setting} from '../../deployment/steps/setting.ts';
import {METHODS, PROPERTIES, SIZES, sizeValueOf} from '../../deployment/steps/setting.ts';
import type {Upgrade} from '../../deployment/steps/upgrade.ts';
import {minorOf} from '../../server-core/release/release.ts';
import {
  isNewerThanTables,
  modelOf,
  newestOf,
  normalizeRelease,
  releasesOf,
} from '../../server-core/release/released.ts';
import type {ConfigGiven} from './upgrade-config.ts';
import {flagsGiven, ownFlags, walDirsGiven} from './upgrade-config.ts';
import type {DataGiven} from './upgrade-data.ts';
import {readGivenData} from './upgrade-data.ts';
import {anyReleaseNamed, type ReleasesGiven} from './upgrade-releases.ts';

export interface QuestionGiven extends ReleasesGiven, ConfigGiven, DataGiven {
  readonly by: string;
  readonly clusterHistory?: string;
  readonly use?: string;
}

export interface Question {
  readonly upgrade: Upgrade;
  readonly allowed: Allowed;
  readonly data: UserData | undefined;
  readonly states: readonly ClusterState[];
  /** Present if the route is that of a change that has begun. */
  readonly way?: Way | undefined;
  readonly isUpToDate?: true;
  /** The flags of each member, if several have files. */
  readonly ofMembers?: readonly UserFlags[] | undefined;
  /** What the files show without a route. */
  readonly problems?: readonly RestartProblem[];
  /** The releases that were added to the route. */
  readonly addedStops: readonly string[];
  /** Sentences about the inputs. */
  readonly notes: readonly string[];
}

export interface Context {
  readonly live?: LiveCluster | undefined;
  readonly binaries?: readonly string[];
  /** --to as it was typed. Half-way through a change of the minor, a minor means the patch that members have. */
  readonly typedTo?: string | undefined;
  /** The release of the members comes from their files, or fills a gap in a fleet. It overrules no image. */
  readonly isReleaseOfFiles?: boolean;
}

/** Throws InputError and DamagedDir. */
export async function questionOf(
  given: QuestionGiven,
  configs: readonly MemberConfig[],
  context: Context = {},
): Promise<Question> {
  const {live} = context;
  if (given.by === 'restoring') return restoreQuestion(given, configs, live);
  const {from, to} = given;
  const lacksFrom = from === undefined && (given.dataDir ?? given.snapshot) === undefined;
  if (lacksFrom && to !== undefined && configs.length > 0)
    throw new InputError(
      'upgrade: the configuration does not show the release with its patch; add --from 3.5.9, as `etcd --version` prints it',
    );
  if (to === undefined || lacksFrom)
    throw new InputError('upgrade: say where the cluster is and where it should go: --from 3.5.9 --to 3.6');
  for (const {release, option} of [
    ...releases(from, given.path === undefined ? '--from' : '--path'),
    ...pastGiven(given),
  ])
    requirePatch(release, option);
  const next = [...releases(given.via, '--via'), {release: to, option: '--to'}].map(({release, option}) =>
    anyReleaseNamed(release, option, 'v2-and-v3'),
  );
  const read = await readGivenData(given, {
    from,
    next,
    configuredWalDirs: walDirsGiven(given, configs),
    known: live?.facts,
  });
  if (given.dataDir !== undefined) refuseWithData(given);
  const present = anyReleaseNamed(from ?? read?.release ?? '', '--from', 'v2-and-v3');
  const {facts, states, uncompared} = examine({
    inputs: read?.inputs,
    storedFacts: read?.facts,
    live,
    configs,
    flags: ownFlags(given),
    sizes: sizesGiven(given),
    release: from,
    releaseOf: () => modelOf(present),
  });
  const targets = given.via === undefined ? [to, normalizeRelease(context.typedTo ?? to)] : [];
  const way = targets.map((target) => wayTo(target, from, states)).find(Boolean);
  const isUpToDate = needsRuns(states, way) && hasTarget(present, next, context.typedTo);
  if (way === undefined && isUpToDate && from === undefined)
    throw new InputError(
      `--to ${to}: the data shows only that the cluster runs etcd ${minorOf(present)}; add --from with its patch, as \`etcd --version\` prints it`,
    );
  // A release that the user has typed can be the mistake, so flagsGiven() reports that as one.
  const {isReleaseOfFiles = false} = context;
  const isJudged = way === undefined && needsRuns(states, way) && (isReleaseOfFiles || isUpToDate);
  const releaseOf = ({release = present}: MemberConfig): string => (isReleaseOfFiles ? release : present);
  const problems = isJudged ? problemsOnOwnRelease(configs, releaseOf) : [];
  if (isUpToDate) requireFlags(present, ownFlags(given));
  const isBroken = problems.some(preventsRuns);
  if (way === undefined && (isUpToDate || isBroken || !needsRuns(states, way))) {
    const route = [...new Set(isUpToDate ? [present] : [present, ...next])].map((release) => ({release}));
    const upgrade = {route, now: present, by: methodOf(given.by), flags: ownFlags(given), ...(facts && {facts})};
    return {
      upgrade,
      allowed: {},
      data: undefined,
      states,
      addedStops: [],
      notes: uncompared,
      problems,
      ...(isUpToDate && !isBroken && {isUpToDate}),
    };
  }
  if (way === undefined && read !== undefined && facts !== undefined) requireRelease(facts, present);
  // A run begins its own downgrade job, which these files have already. The surveys have whole WALs, which no run needs.
  const data = read === undefined || way?.hasDowngradeJob === true ? undefined : {...read, inputs: undefined};
  const ends = way === undefined ? {from: present, to} : {from: way.from, to: way.to};
  const {upgrade, allowed, ofMembers} = upgradeOf({...given, ...ends}, configs, {...context, data, facts, way});
  const stops = stagesFrom(upgrade.route, upgrade.now).map(({release}) => release);
  const addedStops = stops.slice(1, -1).filter((release) => !next.includes(release));
  const notes = [...(data?.notes ?? []), ...uncompared];
  return {upgrade, allowed, ofMembers, problems, data, states, way, addedStops, notes};
}

/** A minor means its newest patch, and a cluster can have a newer one than etcdsim knows. */
function hasTarget(present: string, [target, ...others]: readonly string[], typedTo = ''): boolean {
  if (target === undefined || others.length > 0) return false;
  const isNewer = minorOf(present) === normalizeRelease(typedTo) && isNewerThanTables(present);
  return present === target || (isNewer && !isNewerThanTables(target));
}

const sizesGiven = ({members}: QuestionGiven): number[] | undefined =>
  members === undefined ? undefined : choice('members', members, '--members').map(Number);

const pastGiven = ({was}: QuestionGiven) => releases(was === 'none' ? undefined : was, '--was');

function upgradeOf(
  given: QuestionGiven & {readonly from: string; readonly to: string},
  configs: readonly MemberConfig[],
  {data, facts, way, binaries = []}: Context & Pick<Question, 'data' | 'way'> & Pick<Examination, 'facts'>,
): Pick<Question, 'upgrade' | 'allowed' | 'ofMembers'> {
  const {from: now, to} = given;
  const stops = [
    ...pastGiven(given),
    {release: now, option: '--from'},
    ...releases(given.via, '--via'),
    {release: to, option: '--to'},
  ];
  const unknown = stops.map(({release}) => release).filter(isNewerThanTables);
  const path = pathThrough(stops, [...binaries, ...unknown]);
  const ahead = path.slice(path.indexOf(now));
  // The database of a snapshot is past these releases, so only the generated clusters go through them.
  const named = data === undefined ? [] : path.slice(0, -ahead.length);
  const {ofMembers, ...flags} = flagsGiven(given, configsBefore(way, configs), ahead);
  const size = clusterSize({facts, chosen: sizesGiven(given), configs, flags: flags.flags});
  const upgrade = {
    route: path.slice(named.length).map((release) => ({release})),
    earlier: (given.was ?? given.dataDir) === undefined ? minorBefore(now) : named,
    now,
    by: methodOf(given.by),
    ...flags,
    ...(size === undefined ? {} : {size}),
    ...(data === undefined ? {} : {data: data.members}),
    ...(facts === undefined ? {} : {facts}),
  };
  const allowed: Allowed =
    data === undefined || data.snapshot !== undefined
      ? {
          members: size?.counts.map(sizeValueOf) ?? PROPERTIES.members,
          past: choice('past', given.clusterHistory, '--cluster-history'),
          use: choice('use', given.use, '--use'),
        }
      : allowedWith(data);
  if (possibleSettings(upgrade, allowed).length === 0)
    throw new InputError(
      `--cluster-history ${given.clusterHistory}: no cluster that was created on ${path[0]} can have it`,
    );
  return {upgrade, allowed, ofMembers};
}

/** A restore can skip minors, go back, or stay on its release. */
async function restoreQuestion(
  given: QuestionGiven,
  configs: readonly MemberConfig[],
  live?: LiveCluster,
): Promise<Question> {
  const {from, to, via, was, clusterHistory, use, dataDir} = given;
  const [unused] =
    Object.entries({via, was, 'cluster-history': clusterHistory, use, 'data-dir': dataDir}).find(
      ([, value]) => value !== undefined,
    ) ?? [];
  if (unused !== undefined)
    throw new InputError(`--${unused} has no effect with --by restoring, which starts from --snapshot alone; omit it`);
  if (to === undefined) throw new InputError('--by restoring: add --to with the release of the restored cluster');
  const release = anyReleaseNamed(to, '--to');
  const saved = from === undefined ? undefined : anyReleaseNamed(from, '--from');
  const data = await readGivenData(given, {from: saved, next: [release], configuredWalDirs: [], known: live?.facts});
  if (data?.snapshot === undefined)
    throw new InputError('--by restoring: add --snapshot with the backup, or --endpoints and --fetch-snapshot');
  requireRelease(data.facts, data.release);
  const {ofMembers, ...flags} = flagsGiven(given, configs, [data.release, release]);
  const upgrade: Upgrade = {
    route: [{release: data.release}, {release}],
    now: data.release,
    by: 'restoring',
    ...flags,
    data: data.members.map((member) => ({...member, files: new Map()})),
    backup: data.snapshot.file,
    // The alarms and the size that count are those in the file.
    facts: mergeFacts(data.facts, live?.facts),
  };
  const {states} = examine({storedFacts: upgrade.facts, configs, flags: upgrade.flags});
  return {
    upgrade,
    allowed: allowedWith(data),
    ofMembers,
    data,
    states: statesAfterRestore(states),
    addedStops: [],
    notes: data.notes,
  };
}

/** Throws InputError for options that have no effect with data directories. */
function refuseWithData({was, members, clusterHistory, use}: QuestionGiven): void {
  const named = Object.entries({was, members, 'cluster-history': clusterHistory, use}).find(
    ([, value]) => value !== undefined,
  );
  if (named !== undefined)
    throw new InputError(`--${named[0]} and --data-dir cannot be combined: the directories contain it`);
}

/** For a release that the user chooses, a minor means its newest patch. A cluster has one already, and the answer depends on it. */
export function requirePatch(text: string, option: string): void {
  const minor = /^v?(\d+\.\d+)$/.exec(text.trim())?.[1];
  if (minor === undefined || releasesOf(minor).length === 0) return;
  throw new InputError(
    `${option} ${text}: add the patch that the cluster runs, as in ${newestOf(minor)}; \`etcd --version\` prints it`,
  );
}

const releases = (text: string | undefined, option: string) =>
  text === undefined ? [] : text.split(',').map((release) => ({release, option}));

function methodOf(text: string): Method {
  if (Object.hasOwn(METHODS, text)) return text as Method;
  const ways = Object.entries(METHODS).map(([way, what]) => `${way} (${what})`);
  throw new InputError(`--by ${text}: ${ways.join(' or ')}`);
}

/** The values of a property that the user named, or all. */
function choice<P extends Property>(name: P, text: string | undefined, option: string): readonly Setting[P][] {
  const all = (name === 'members' ? SIZES : PROPERTIES[name]) as unknown as readonly Setting[P][];
  if (text === undefined) return all;
  const chosen = text.split(',');
  const unknown = chosen.find((one) => !(all as readonly string[]).includes(one));
  if (unknown === undefined) return all.filter((one) => chosen.includes(one));
  throw new InputError(`${option} ${unknown}: use some of ${(name === 'members' ? all.toSorted() : all).join(', ')}`);
}
