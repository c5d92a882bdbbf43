// cli/upgrade/upgrade-answer.ts: from the options and files of one cluster to its answer. Mistakes are reported before any run.
import {InputError} from '../../base/input-error.ts';
import {answerWithoutRuns, type UpgradeAnswer} from '../../commands/upgrade/answer.ts';
import {
  type Change,
  filesOnMove,
  flagsAfter,
  judgementOf,
  membersBefore,
  moveOf,
} from '../../commands/upgrade/change.ts';
import {completeAnswer} from '../../commands/upgrade/complete-answer.ts';
import type {Circumstances} from '../../commands/upgrade/document/document.ts';
import {configsBefore} from '../../commands/upgrade/half-way.ts';
import {stepsIn} from '../../commands/upgrade/plan/plan-of.ts';
import {REMEMBER_NOTHING, type Remember} from '../../commands/upgrade/remember.ts';
import {withTls} from '../../commands/upgrade/tls/examine-tls.ts';
import {withUnknownReleases} from '../../commands/upgrade/unknown-releases.ts';
import {upToDateAnswer, withConfigs, withProblems, withUnjudged} from '../../commands/upgrade/with-configs.ts';
import {upgradesOfMembers, withAnswerOfMembers, withUnsimulated} from '../../commands/upgrade/with-members.ts';
import {withoutBuilds, withRestart} from '../../commands/upgrade/with-restart.ts';
import {needsRuns, untriedAnswer, withStates} from '../../commands/upgrade/with-states.ts';
import {withV2Keys} from '../../commands/upgrade/with-v2-keys.ts';
import type {MemberConfig, Unjudged} from '../../deployment/config/member-config.ts';
import {flagsOfConfigs} from '../../deployment/config/on-route.ts';
import {preventsRuns} from '../../deployment/config/own-release.ts';
import type {LiveCluster} from '../../deployment/examination/live/read-cluster.ts';
import {decisiveFlags, type UserFlags} from '../../deployment/steps/flags.ts';
import {stagesFrom} from '../../deployment/steps/route.ts';
import {stagesRun} from '../../deployment/steps/walk.ts';
import {parseJobs} from '../options/jobs.ts';
import {parseSeedsOrCount, type SeedRange, seedsText} from '../options/values.ts';
import {onOwnRelease, problemsOfLaterReleases} from './unknown-flags.ts';
import {type Builds, buildNotes, requireBuilds, withBinaries} from './upgrade-binaries.ts';
import {questionOfMove, questionOfRestart} from './upgrade-change.ts';
import {ownFlags} from './upgrade-config.ts';
import type {EndpointsGiven} from './upgrade-endpoints.ts';
import type {GateGiven} from './upgrade-gate.ts';
import {type Context, type Question, type QuestionGiven, questionOf} from './upgrade-question.ts';
import {withExactReleases} from './upgrade-releases.ts';
import {type Search, searched} from './upgrade-search.ts';

/** Options as typed by the user. */
export interface UpgradeGiven extends QuestionGiven, EndpointsGiven, GateGiven {
  readonly seeds?: string;
  readonly jobs?: string;
  readonly steps?: boolean;
  readonly out?: string;
  readonly rehearse?: boolean;
  readonly cost?: string | boolean;
  readonly realTime: readonly string[];
  readonly binary?: readonly string[];
  readonly download?: boolean;
  readonly json?: boolean;
}

export interface ClusterInputs {
  readonly configs: readonly MemberConfig[];
  /** Those of --binary. */
  readonly builds: Builds;
  readonly live?: LiveCluster | undefined;
  /** In a fleet, `configs` have their releases already. */
  readonly isInFleet?: boolean;
  /** With --before. Its files after the change are `configs`. */
  readonly change?: Change | undefined;
}

export interface Asked extends ClusterInputs {
  /** With the exact releases. */
  readonly given: UpgradeGiven;
  readonly question: Question;
  /** For a change of flags that keeps the release. */
  readonly restart: Question | undefined;
  readonly unjudged: readonly Unjudged[];
  readonly seeds: SeedRange;
  readonly threadCount: number;
  /** The answer needs runs. */
  readonly isTried: boolean;
  readonly circumstances: Circumstances;
}

const SEEDS_MAX = 1000;

const isReleaseLeftOpen = ({from, kubernetes, to}: UpgradeGiven): boolean =>
  from === undefined && (kubernetes === undefined || (to === undefined && !kubernetes.includes(',')));

async function questionWithChange(
  given: UpgradeGiven,
  {configs, change}: ClusterInputs,
  context: Context,
): Promise<Question> {
  if (change === undefined) return questionOf(given, configs, context);
  const move = moveOf(change);
  if (move !== undefined) return questionOfMove(given, change, move, context.binaries ?? []);
  const question = await questionOf(given, configs, context);
  return {...question, problems: [...(question.problems ?? []), ...judgementOf(change).problems]};
}

/** Throws InputError and DamagedDir. */
export async function ask(typed: UpgradeGiven, read: ClusterInputs): Promise<Asked> {
  const {builds, live} = read;
  const names = builds.map(([release]) => release);
  const {given: exact, notes: releaseNotes} = withExactReleases(
    typed,
    read.change?.before ?? read.configs,
    names,
    live,
  );
  const own = ownFlags(exact);
  const ofUnknown = onOwnRelease(read.configs, own, exact.from, builds, read.change?.ofFiles.isSame === false);
  const {configs, flags} = ofUnknown;
  const words = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  const given = words.length === Object.keys(own).length ? exact : {...exact, flags: words.join(' ')};
  const seeds = parseSeedsOrCount(given.seeds ?? '1', SEEDS_MAX);
  const threadCount = parseJobs(given.jobs);
  const isReleaseOfFiles = read.isInFleet === true || (live === undefined && isReleaseLeftOpen(typed));
  const change = read.change && {...read.change, after: configs};
  const inputs = {...read, configs, change};
  const found = await questionWithChange(given, inputs, {live, binaries: names, typedTo: typed.to, isReleaseOfFiles});
  const later = stagesFrom(found.upgrade.route, found.upgrade.now)
    .slice(1)
    .map(({release}) => release);
  const ofBinaries = [...ofUnknown.problems, ...problemsOfLaterReleases(later, ofUnknown, builds)];
  const question = {
    ...found,
    problems: [...new Map(ofBinaries.map((one) => [one.what, one])).values(), ...(found.problems ?? [])],
  };
  const restart =
    change === undefined || question.problems.some(preventsRuns) ? undefined : await questionOfRestart(given, change);
  const unjudged = [...ofUnknown.unjudged, ...(change === undefined ? [] : judgementOf(change).unjudged)];
  const {upgrade, allowed, states, way, addedStops, isUpToDate, problems} = question;
  const isTried = isUpToDate !== true && needsRuns(states, way) && !problems.some(preventsRuns);
  if (given.rehearse !== true && given.realTime.length > 0)
    throw new InputError('--real-time is for --rehearse, which runs the upgrade on real servers');
  const {members: _members, ...others} = allowed;
  const chosen = given.members === undefined ? others : allowed;
  const circumstances = {
    isReleaseAssumed: given.from === undefined,
    isPastGiven: given.was !== undefined,
    hasPlan: given.steps ?? false,
    addedStops,
    notes: [
      ...releaseNotes,
      ...buildNotes(builds),
      ...((given.seeds ?? '1') === '1' || !isTried ? [] : [`Each setting was tried with ${seedsText(seeds)}.`]),
      ...question.notes,
    ],
    chosen: isTried && given.dataDir === undefined && upgrade.by !== 'restoring' ? chosen : {},
  };
  return {...inputs, given, question, restart, unjudged, seeds, threadCount, isTried, circumstances};
}

/** `out`: the folder for the logs of binaries. Throws InputError. */
export async function answerTo(
  asked: Asked,
  out: string,
  remember: Remember = REMEMBER_NOTHING,
): Promise<UpgradeAnswer> {
  const {restart, change, unjudged, seeds, threadCount} = asked;
  const answer = withUnjudged(await answerOfRoute(asked, out, remember), unjudged);
  if (restart === undefined || change === undefined) return answer;
  const beforeRuns = (): UpgradeAnswer => answerWithoutRuns(restart.upgrade);
  const search = {
    data: undefined,
    allowed: restart.allowed,
    seeds,
    threadCount,
    beforeRuns,
    hasBinaries: false,
    reword: withoutBuilds,
    remember,
  };
  return withRestart(answer, await searchedForMembers(restart, search), judgementOf(change).tried);
}

async function searchedForMembers({upgrade, ofMembers = []}: Question, search: Search): Promise<UpgradeAnswer> {
  let answer = await searched(upgrade, search);
  for (const other of upgradesOfMembers(upgrade, ofMembers))
    answer = withAnswerOfMembers(answer, await searched(other, search));
  return answer;
}

async function answerOfRoute(asked: Asked, out: string, remember: Remember): Promise<UpgradeAnswer> {
  const {question, configs, isTried} = asked;
  const {upgrade, states, way, isUpToDate, problems = []} = question;
  if (isUpToDate === true) return withProblems({...upToDateAnswer(upgrade, configs), states}, problems);
  const answer = isTried ? await triedAnswer(asked, out, remember) : untriedAnswer(upgrade, configs, way);
  return withStates(withProblems(answer, problems), states, way);
}

interface FilesOnRoute {
  /** Those that members start the route with, and those that must work at its end. */
  readonly running: readonly MemberConfig[];
  readonly judged: readonly MemberConfig[];
  /** Flags of members that can change the result, and that no run has. */
  readonly unsimulated: readonly string[];
}

function filesOnRoute({configs, change, question: {upgrade, way, ofMembers = []}}: Asked): FilesOnRoute {
  const move = change && moveOf(change);
  const unsimulatedOn = (release: string, all: readonly UserFlags[]): string[] =>
    all.flatMap((flags) => decisiveFlags(release, flags));
  const unsimulated = unsimulatedOn(upgrade.now ?? '', ofMembers);
  if (change === undefined || move === undefined)
    return {running: configs, judged: configsBefore(way, configs), unsimulated};
  const running = membersBefore(change, move);
  const {flags} = flagsOfConfigs(running, [move.from]);
  return {
    running,
    judged: filesOnMove(change, move),
    unsimulated: [
      ...unsimulated,
      ...unsimulatedOn(move.from, [flags]),
      ...unsimulatedOn(move.to, flagsAfter(change, move)),
    ],
  };
}

async function triedAnswer(asked: Asked, out: string, remember: Remember): Promise<UpgradeAnswer> {
  const {given, question, configs, builds, live, seeds, threadCount} = asked;
  const {upgrade, allowed, data, states, way} = question;
  const {from, download = false} = given;
  const {running, judged, unsimulated} = filesOnRoute(asked);
  const hasBinaries = builds.length > 0 || download;
  const binaries = hasBinaries ? await requireBuilds(upgrade, {builds, download}, from === undefined) : undefined;
  const withInputs = (found: UpgradeAnswer): UpgradeAnswer => {
    const ofFiles = withConfigs(found, configs, judged, running);
    return withTls(live?.mayHaveV2Keys === true ? withV2Keys(ofFiles) : ofFiles, live?.certificates ?? [], Date.now());
  };
  const beforeRuns = (): UpgradeAnswer =>
    withStates(withInputs(answerWithoutRuns(upgrade)), way === undefined ? states : []);
  const search = {data, allowed, seeds, threadCount, beforeRuns, hasBinaries, remember};
  const simulated = withUnsimulated(await searchedForMembers(question, search), unsimulated);
  const decided = binaries === undefined ? simulated : await withBinaries(simulated, binaries, running, out);
  return withUnknownReleases(await completeAnswer(withInputs(decided), remember), stagesRun(upgrade));
}

/** For --json, without the contents of data directories. */
export function jsonOf(whole: UpgradeAnswer): object {
  const {upgrade: asked, ...answer} = {...whole, steps: stepsIn(whole)};
  const {data: _data, backup: _backup, facts: _facts, ...upgrade} = asked;
  return {...answer, upgrade};
}
