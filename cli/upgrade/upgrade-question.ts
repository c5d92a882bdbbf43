// cli/upgrade/upgrade-question.ts: the upgrade that the options of `etcdsim upgrade` ask about, and the clusters to try it on.
import {InputError} from '../../base/input-error.ts';
import {minorBefore} from '../../commands/upgrade/earlier-releases.ts';
import {possibleSettings} from '../../commands/upgrade/explore.ts';
import type {MemberConfig} from '../../deployment/config/member-config.ts';
import {mergeFacts} from '../../deployment/data/cluster-facts.ts';
import {clusterSize} from '../../deployment/data/cluster-size.ts';
import type {UserData} from '../../deployment/data/user-data.ts';
import {allowedWith} from '../../deployment/data/user-data.ts';
import {pathThrough} from '../../deployment/steps/route.ts';
import type {Allowed, Method, Property, Setting} from '../../deployment/steps/setting.ts';
import {METHODS, PROPERTIES, SIZES, sizeValueOf} from '../../deployment/steps/setting.ts';
import type {Upgrade} from '../../deployment/steps/upgrade.ts';
import {listed} from '../../reports/format.ts';
import {isNewerThanTables, newestOf, releasesOf} from '../../server-core/release/released.ts';
import type {ConfigGiven} from './upgrade-config.ts';
import {flagsGiven, walDirsGiven} from './upgrade-config.ts';
import type {DataGiven} from './upgrade-data.ts';
import {readGivenData} from './upgrade-data.ts';
import type {Live} from './upgrade-endpoints.ts';
import {withLiveFacts} from './upgrade-endpoints.ts';
import {anyReleaseNamed, type ReleasesGiven} from './upgrade-releases.ts';

export interface QuestionGiven extends ReleasesGiven, ConfigGiven, DataGiven {
  readonly by: string;
  readonly history?: string;
  readonly use?: string;
}

interface Question {
  readonly upgrade: Upgrade;
  readonly allowed: Allowed;
  readonly data: UserData | undefined;
  /** Sentences about releases that were added to the route. */
  readonly routeNotes: readonly string[];
}

/** Throws InputError and DamagedDir. */
export async function questionOf(
  given: QuestionGiven,
  configs: readonly MemberConfig[],
  {live, binaries = []}: {readonly live?: Live | undefined; readonly binaries?: readonly string[]} = {},
): Promise<Question> {
  if (given.by === 'restoring') return restoreQuestion(given, configs, live);
  const {from, to} = given;
  const was = releases(given.was === 'none' ? undefined : given.was, '--was');
  const lacksFrom = from === undefined && (given.dataDir ?? given.snapshot) === undefined;
  if (lacksFrom && to !== undefined && configs.length > 0)
    throw new InputError(
      'upgrade: the configuration does not show the release with its patch; add --from 3.5.9, as `etcd --version` prints it',
    );
  if (to === undefined || lacksFrom)
    throw new InputError('upgrade: say where the cluster is and where it should go: --from 3.5.9 --to 3.6');
  for (const {release, option} of [...releases(from, given.path === undefined ? '--from' : '--path'), ...was])
    requirePatch(release, option);
  const next = [...releases(given.via, '--via'), {release: to, option: '--to'}].map(({release, option}) =>
    anyReleaseNamed(release, option, 'v2-and-v3'),
  );
  const data = await readGivenData(given, {
    from,
    next,
    configuredWalDirs: walDirsGiven(given, configs),
    known: live?.facts,
  });
  if (given.dataDir !== undefined) refuseWithData(given);
  const now = anyReleaseNamed(from ?? data?.release ?? '', '--from', 'v2-and-v3');
  const stops = [
    ...was,
    {release: now, option: '--from'},
    ...releases(given.via, '--via'),
    {release: to, option: '--to'},
  ];
  const unknown = stops.map(({release}) => release).filter(isNewerThanTables);
  const path = pathThrough(stops, [...binaries, ...unknown]);
  const facts = withLiveFacts(data?.facts, live);
  const ahead = path.slice(path.indexOf(now));
  // The database of a snapshot is past these releases, so only the generated clusters go through them.
  const named = data === undefined ? [] : path.slice(0, -ahead.length);
  const flags = flagsGiven(given, configs, ahead);
  const chosen = given.members === undefined ? undefined : choice('members', given.members, '--members').map(Number);
  const size = clusterSize({facts, chosen, configs, flags: flags.flags});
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
          past: choice('past', given.history, '--cluster-history'),
          use: choice('use', given.use, '--use'),
        }
      : allowedWith(data);
  if (possibleSettings(upgrade, allowed).length === 0)
    throw new InputError(`--cluster-history ${given.history}: no cluster that was created on ${path[0]} can have it`);
  return {upgrade, allowed, data, routeNotes: addedNotes(ahead.slice(1).filter((release) => !next.includes(release)))};
}

/** A restore can skip minors, go back, or stay on its release. */
async function restoreQuestion(given: QuestionGiven, configs: readonly MemberConfig[], live?: Live): Promise<Question> {
  const {from, to, via, was, history, use, dataDir} = given;
  const [unused] =
    Object.entries({via, was, history, use, 'data-dir': dataDir}).find(([, value]) => value !== undefined) ?? [];
  if (unused !== undefined)
    throw new InputError(`--${unused} has no effect with --by restoring, which starts from --snapshot alone; omit it`);
  if (to === undefined) throw new InputError('--by restoring: add --to with the release of the restored cluster');
  const release = anyReleaseNamed(to, '--to');
  const saved = from === undefined ? undefined : anyReleaseNamed(from, '--from');
  const data = await readGivenData(given, {from: saved, next: [release], configuredWalDirs: [], known: live?.facts});
  if (data?.snapshot === undefined)
    throw new InputError('--by restoring: add --snapshot with the backup, or --endpoints and --fetch-snapshot');
  const upgrade: Upgrade = {
    route: [{release: data.release}, {release}],
    now: data.release,
    by: 'restoring',
    ...flagsGiven(given, configs, [data.release, release]),
    data: data.members.map((member) => ({...member, files: new Map()})),
    backup: data.snapshot.file,
    // The alarms and the size that count are those in the file.
    facts: mergeFacts(data.facts, live?.facts),
  };
  return {upgrade, allowed: allowedWith(data), data, routeNotes: []};
}

const addedNotes = (added: readonly string[]): string[] =>
  added.length === 0
    ? []
    : [`etcd supports only one minor at a time, so the route passes ${listed(added)}. The direct step was not tried.`];

/** Throws InputError for options that have no effect with data directories. */
function refuseWithData({was, members, history, use}: QuestionGiven): void {
  const named = Object.entries({was, members, history, use}).find(([, value]) => value !== undefined);
  if (named !== undefined)
    throw new InputError(`--${named[0]} and --data-dir cannot be combined: the directories contain it`);
}

/** For a release that the user chooses, a minor means its newest patch. A cluster has one already, and the answer depends on it. */
function requirePatch(text: string, option: string): void {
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
