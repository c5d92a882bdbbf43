// cli/upgrade-question.ts: the upgrade that the options of `etcdsim upgrade` ask about, and the clusters to try it on.
import {InputError} from '../base/input-error.ts';
import type {MemberConfig} from '../commands/upgrade/config/member-config.ts';
import {minorBefore} from '../commands/upgrade/earlier-releases.ts';
import {possibleSettings} from '../commands/upgrade/explore.ts';
import {pathThrough} from '../commands/upgrade/route.ts';
import type {Upgrade} from '../commands/upgrade/runs.ts';
import type {Allowed, Method, Property, Setting} from '../commands/upgrade/setting.ts';
import {METHODS, PROPERTIES} from '../commands/upgrade/setting.ts';
import type {UserData} from '../commands/upgrade/user-data.ts';
import {allowedWith} from '../commands/upgrade/user-data.ts';
import {releaseNamed} from '../library/file/release-range.ts';
import {listed} from '../reports/format.ts';
import {newestOf, releasesOf} from '../server-core/release/released.ts';
import type {ConfigGiven} from './upgrade-config.ts';
import {flagsGiven, walDirsGiven} from './upgrade-config.ts';
import type {DataGiven} from './upgrade-data.ts';
import {readGivenData} from './upgrade-data.ts';
import type {Live} from './upgrade-endpoints.ts';
import {withLiveFacts} from './upgrade-endpoints.ts';
import type {ReleasesGiven} from './upgrade-releases.ts';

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
  live?: Live,
): Promise<Question> {
  const {from, to} = given;
  const was = releases(given.was === 'none' ? undefined : given.was, '--was');
  if (to === undefined || (from === undefined && (given.dataDir ?? given.snapshot) === undefined))
    throw new InputError('upgrade: say where the cluster is and where it should go: --from 3.5.9 --to 3.6.14');
  for (const {release, option} of [...releases(from, given.path === undefined ? '--from' : '--path'), ...was])
    requirePatch(release, option);
  const next = [...releases(given.via, '--via'), {release: to, option: '--to'}].map(({release, option}) =>
    releaseNamed(release, option, 'v2-and-v3'),
  );
  const data = await readGivenData(given, {
    from,
    next,
    configuredWalDirs: walDirsGiven(given, configs),
    known: live?.facts,
  });
  if (given.dataDir !== undefined) refuseWithData(given);
  const path = pathThrough([
    ...was,
    {release: from ?? data?.release ?? '', option: '--from'},
    ...releases(given.via, '--via'),
    {release: to, option: '--to'},
  ]);
  const now = releaseNamed(from ?? data?.release ?? '', '--from', 'v2-and-v3');
  const facts = withLiveFacts(data?.facts, live);
  const ahead = path.slice(path.indexOf(now));
  // The database of a snapshot is past these releases, so only the generated clusters go through them.
  const named = data === undefined ? [] : path.slice(0, -ahead.length);
  const upgrade = {
    route: path.slice(named.length).map((release) => ({release})),
    earlier: (given.was ?? given.dataDir) === undefined ? minorBefore(now) : named,
    now,
    by: methodOf(given.by),
    ...flagsGiven(given, configs, ahead),
    ...(data === undefined ? {} : {data: data.members}),
    ...(facts === undefined ? {} : {facts}),
  };
  const allowed: Allowed =
    data === undefined || data.snapshot !== undefined
      ? {
          members: choice('members', given.members, '--members'),
          past: choice('past', given.history, '--history'),
          use: choice('use', given.use, '--use'),
        }
      : allowedWith(data);
  if (possibleSettings(upgrade, allowed).length === 0)
    throw new InputError(`--history ${given.history}: no cluster that was created on ${path[0]} can have it`);
  return {upgrade, allowed, data, routeNotes: addedNotes(ahead.slice(1).filter((release) => !next.includes(release)))};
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
  const all = PROPERTIES[name] as unknown as readonly Setting[P][];
  if (text === undefined) return all;
  const chosen = text.split(',');
  const unknown = chosen.find((one) => !(all as readonly string[]).includes(one));
  if (unknown === undefined) return all.filter((one) => chosen.includes(one));
  throw new InputError(`${option} ${unknown}: use some of ${all.join(', ')}`);
}
