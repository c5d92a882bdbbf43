// cli/upgrade-command.ts: `etcdsim upgrade`: is this upgrade safe for this cluster?
import {InputError} from '../base/input-error.ts';
import {DamagedDir, damagedLines, isBroken} from '../commands/etcd-files/damaged-dir.ts';
import type {UpgradeAnswer} from '../commands/upgrade/answer.ts';
import {answerUpgrade} from '../commands/upgrade/answer.ts';
import {upgradeLines} from '../commands/upgrade/answer-text.ts';
import {completeAnswer} from '../commands/upgrade/complete-answer.ts';
import {withConfigs} from '../commands/upgrade/config/on-route.ts';
import {answerDocument} from '../commands/upgrade/document/answer-document.ts';
import {possibleSettings} from '../commands/upgrade/explore.ts';
import {pagePath, writePage} from '../commands/upgrade/page/write-page.ts';
import {planOf} from '../commands/upgrade/plan/plan-of.ts';
import {pathThrough} from '../commands/upgrade/route.ts';
import type {Upgrade} from '../commands/upgrade/runs.ts';
import type {Allowed, Method, Property, Setting} from '../commands/upgrade/setting.ts';
import {METHODS, PROPERTIES} from '../commands/upgrade/setting.ts';
import {answerFromSnapshot} from '../commands/upgrade/snapshot-answer.ts';
import {withTls} from '../commands/upgrade/tls/examine-tls.ts';
import {allowedWith, largestDatabase, SLOW_BYTES} from '../commands/upgrade/user-data.ts';
import {releaseNamed} from '../library/file/release-range.ts';
import {newestOf, releasesOf} from '../server-core/release/released.ts';
import {buildsAt} from './binary-option.ts';
import {EXIT_ERROR, EXIT_OK, EXIT_UNKNOWN, EXIT_VIOLATION} from './exit-code.ts';
import {parseJobs} from './jobs.ts';
import {Progress} from './progress.ts';
import {withEnds} from './release-path.ts';
import {requireBuilds, withBinaries} from './upgrade-binaries.ts';
import {binariesOf, checkLines, requireCheck} from './upgrade-check.ts';
import type {ConfigGiven} from './upgrade-config.ts';
import {configsGiven, flagsGiven, walDirsGiven} from './upgrade-config.ts';
import type {DataGiven} from './upgrade-data.ts';
import {readGivenData} from './upgrade-data.ts';
import type {EndpointsGiven, Live} from './upgrade-endpoints.ts';
import {withEndpoints, withLiveFacts} from './upgrade-endpoints.ts';
import type {ReleasesGiven} from './upgrade-releases.ts';
import {withKnownReleases} from './upgrade-releases.ts';
import type {SeedRange} from './values.ts';
import {parseSeedsOrCount, seedsText} from './values.ts';

/** Options as typed by the user. */
export interface UpgradeGiven extends ReleasesGiven, ConfigGiven, DataGiven, EndpointsGiven {
  readonly was?: string;
  readonly by: string;
  readonly members?: string;
  readonly history?: string;
  readonly use?: string;
  readonly flags?: string;
  readonly seeds?: string;
  readonly jobs?: string;
  readonly plan?: boolean;
  readonly out?: string;
  readonly check?: boolean;
  readonly etcd: readonly string[];
  readonly binary?: readonly string[];
  readonly json?: boolean;
}

const SEEDS_MAX = 1000;

/** Prints the answer; returns the exit code: 0 if no problem was found, 3 if a run has no result, else 1. */
export async function upgradeCommand(given: UpgradeGiven): Promise<number> {
  try {
    return await withEndpoints(withEnds(given), answered);
  } catch (error) {
    if (!(error instanceof DamagedDir)) throw error;
    return damagedAnswer(error, given.json === true);
  }
}

/** The upgrade cannot begin, because a member does not work on its directory. */
function damagedAnswer(dir: DamagedDir, json: boolean): number {
  const [safety, headline] = isBroken(dir) ? ['not-safe', 'NOT SAFE.'] : ['undecided', 'UNDECIDED'];
  const {path, starts, damages} = dir;
  if (json) console.log(JSON.stringify({safety, directory: path, starts, damages}, undefined, 2));
  else
    for (const line of [`${headline} The data directory ${path} is damaged.`, '', ...damagedLines(dir)])
      console.log(line);
  return safety === 'not-safe' ? EXIT_VIOLATION : EXIT_UNKNOWN;
}

async function answered(typed: UpgradeGiven, live?: Live): Promise<number> {
  const configs = configsGiven(typed);
  const builds =
    typed.binary === undefined || typed.binary.length === 0 ? [] : await buildsAt(typed.binary, '--binary');
  const {given, notes: releaseNotes} = withKnownReleases(typed, configs);
  const {from, to, json = false, plan = false, check = false} = given;
  const etcd = binariesOf(given.etcd);
  const seeds = parseSeedsOrCount(given.seeds ?? '1', SEEDS_MAX);
  const threadCount = parseJobs(given.jobs);
  if (to === undefined || (from === undefined && (given.dataDir ?? given.snapshot) === undefined))
    throw new InputError('upgrade: say where the cluster is and where it should go: --from 3.5.9 --to 3.6.14');
  for (const {release, option} of [
    ...releases(from, given.path === undefined ? '--from' : '--path'),
    ...releases(given.was, '--was'),
  ])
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
    ...releases(given.was, '--was'),
    {release: from ?? data?.release ?? '', option: '--from'},
    ...releases(given.via, '--via'),
    {release: to, option: '--to'},
  ]);
  const now = releaseNamed(from ?? data?.release ?? '', '--from', 'v2-and-v3');
  const facts = withLiveFacts(data?.facts, live);
  const upgrade = {
    route: path.map((release) => ({release})),
    now,
    by: methodOf(given.by),
    ...flagsGiven(given, configs, path.slice(path.indexOf(now))),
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
  if (check) await requireCheck(upgrade, etcd);
  else if (given.etcd.length > 0) throw new InputError('--etcd is for --check, which runs the upgrade on real servers');
  if (builds.length > 0) requireBuilds(upgrade, builds);
  const page = given.out === undefined ? undefined : pagePath(given.out);
  const ask = (asked: Upgrade, settings: Allowed) => explored(asked, settings, seeds, threadCount);
  const simulated = await (data?.snapshot === undefined
    ? ask(upgrade, allowed)
    : answerFromSnapshot(upgrade, data, allowed, ask));
  const decided = builds.length === 0 ? simulated : await withBinaries(simulated, builds);
  const answer = await completeAnswer(withTls(withConfigs(decided, configs), live?.certificates ?? [], Date.now()));
  const real = check ? await checkLines(answer, etcd) : undefined;
  const notes = [
    ...releaseNotes,
    ...((given.seeds ?? '1') === '1' ? [] : [`Each setting was tried with ${seedsText(seeds)}.`]),
    ...(data?.notes ?? []),
    ...(live?.notes ?? []),
  ];
  const circumstances = {isReleaseAssumed: from === undefined, hasPlan: plan, notes};
  const document = answerDocument(answer, circumstances);
  if (json) printJson(answer, {seeds, ...(real === undefined ? {} : {real}), ...(plan ? {plan: planOf(answer)} : {})});
  else {
    for (const line of upgradeLines(document)) console.log(line);
    for (const line of real === undefined ? [] : ['', ...real.lines]) console.log(line);
    if (plan) for (const line of ['', ...planOf(answer)]) console.log(line);
  }
  if (page !== undefined) {
    const whole = answerDocument(answer, {...circumstances, hasPlan: true});
    await writePage(page, answer, whole, real?.lines);
    (json ? console.error : console.log)(`\nPage: ${page}`);
  }
  if (real?.isAsSimulated === false) return EXIT_ERROR;
  if (answer.safety === 'undecided') return EXIT_UNKNOWN;
  return answer.safety === 'no-problem-found' ? EXIT_OK : EXIT_VIOLATION;
}

/** Without the contents of data directories. */
function printJson({upgrade: {data: _data, facts: _facts, ...upgrade}, ...answer}: UpgradeAnswer, more: object): void {
  console.log(JSON.stringify({...answer, upgrade, ...more}, undefined, 2));
}

async function explored(
  upgrade: Upgrade,
  allowed: Allowed,
  {first, last}: SeedRange,
  threadCount: number,
): Promise<UpgradeAnswer> {
  const progress = new Progress(undefined);
  const steps = largestDatabase(upgrade.data) < SLOW_BYTES ? {} : {onStep: (text: string) => progress.note(text)};
  try {
    return await answerUpgrade(
      {...upgrade, ...steps},
      {
        allowed,
        seeds: last - first + 1,
        firstSeed: first,
        threadCount,
        onRun: (hasFailed) => progress.add(hasFailed),
      },
    );
  } finally {
    progress.stop();
  }
}

/** Throws InputError for options that have no effect with data directories. */
function refuseWithData({was, members, history, use}: UpgradeGiven): void {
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
