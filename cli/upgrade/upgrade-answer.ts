// cli/upgrade/upgrade-answer.ts: from the options and files of one cluster to its answer. Mistakes are reported before any run.
import {InputError} from '../../base/input-error.ts';
import {answerWithoutRuns, type UpgradeAnswer} from '../../commands/upgrade/answer.ts';
import {completeAnswer} from '../../commands/upgrade/complete-answer.ts';
import type {Circumstances} from '../../commands/upgrade/document/document.ts';
import {configsBefore} from '../../commands/upgrade/half-way.ts';
import {stepsIn} from '../../commands/upgrade/plan/plan-of.ts';
import {REMEMBER_NOTHING, type Remember} from '../../commands/upgrade/remember.ts';
import {withTls} from '../../commands/upgrade/tls/examine-tls.ts';
import {withUnknownReleases} from '../../commands/upgrade/unknown-releases.ts';
import {withConfigs} from '../../commands/upgrade/with-configs.ts';
import {needsRuns, untriedAnswer, withStates} from '../../commands/upgrade/with-states.ts';
import {withV2Keys} from '../../commands/upgrade/with-v2-keys.ts';
import type {MemberConfig} from '../../deployment/config/member-config.ts';
import type {LiveCluster} from '../../deployment/examination/live/read-cluster.ts';
import {stagesRun} from '../../deployment/steps/walk.ts';
import {withFormerRestartProblems} from '../compat/restart-problems.ts';
import {parseJobs} from '../options/jobs.ts';
import {parseSeedsOrCount, type SeedRange, seedsText} from '../options/values.ts';
import {type Builds, buildNotes, requireBuilds, withBinaries} from './upgrade-binaries.ts';
import type {EndpointsGiven} from './upgrade-endpoints.ts';
import type {GateGiven} from './upgrade-gate.ts';
import {type Question, type QuestionGiven, questionOf} from './upgrade-question.ts';
import {withExactReleases} from './upgrade-releases.ts';
import {searched} from './upgrade-search.ts';

/** Options as typed by the user. */
export interface UpgradeGiven extends QuestionGiven, EndpointsGiven, GateGiven {
  readonly seeds?: string;
  readonly jobs?: string;
  readonly plan?: boolean;
  readonly out?: string;
  readonly check?: boolean;
  readonly cost?: string | boolean;
  readonly etcd: readonly string[];
  readonly binary?: readonly string[];
  readonly download?: boolean;
  readonly json?: boolean;
}

export interface ClusterInputs {
  readonly configs: readonly MemberConfig[];
  /** Those of --binary. */
  readonly builds: Builds;
  readonly live?: LiveCluster | undefined;
}

export interface Asked extends ClusterInputs {
  /** With the exact releases. */
  readonly given: UpgradeGiven;
  readonly question: Question;
  readonly seeds: SeedRange;
  readonly threadCount: number;
  /** The answer needs runs. */
  readonly isTried: boolean;
  readonly circumstances: Circumstances;
}

const SEEDS_MAX = 1000;

/** Throws InputError and DamagedDir. */
export async function ask(typed: UpgradeGiven, inputs: ClusterInputs): Promise<Asked> {
  const {configs, builds, live} = inputs;
  const names = builds.map(([release]) => release);
  const {given, notes: releaseNotes} = withExactReleases(typed, configs, names, live);
  const seeds = parseSeedsOrCount(given.seeds ?? '1', SEEDS_MAX);
  const threadCount = parseJobs(given.jobs);
  const question = await questionOf(given, configs, {live, binaries: names, typedTo: typed.to});
  const {upgrade, allowed, states, way, addedStops, isUpToDate} = question;
  const isTried = isUpToDate !== true && needsRuns(states, way);
  if (given.check !== true && given.etcd.length > 0)
    throw new InputError('--real-time is for --rehearse, which runs the upgrade on real servers');
  const {members: _members, ...others} = allowed;
  const chosen = given.members === undefined ? others : allowed;
  const circumstances = {
    isReleaseAssumed: given.from === undefined,
    hasPlan: given.plan ?? false,
    addedStops,
    notes: [
      ...releaseNotes,
      ...buildNotes(builds),
      ...((given.seeds ?? '1') === '1' || !isTried ? [] : [`Each setting was tried with ${seedsText(seeds)}.`]),
      ...question.notes,
    ],
    chosen: isTried && given.dataDir === undefined && upgrade.by !== 'restoring' ? chosen : {},
  };
  return {...inputs, given, question, seeds, threadCount, isTried, circumstances};
}

/** `out`: the folder for the logs of binaries. Throws InputError. */
export async function answerTo(
  asked: Asked,
  out: string,
  remember: Remember = REMEMBER_NOTHING,
): Promise<UpgradeAnswer> {
  const {given, question, configs, builds, live, seeds, threadCount, isTried} = asked;
  const {upgrade, allowed, data, states, way, isUpToDate} = question;
  if (isUpToDate === true) return {...answerWithoutRuns(upgrade), safety: 'no-problem-found', isUpToDate, states};
  if (!isTried) return withStates(untriedAnswer(upgrade, configs, way), states, way);
  const {from, download = false} = given;
  const hasBinaries = builds.length > 0 || download;
  const binaries = hasBinaries ? await requireBuilds(upgrade, {builds, download}, from === undefined) : undefined;
  const withInputs = (found: UpgradeAnswer): UpgradeAnswer => {
    const ofFiles = withConfigs(found, configs, configsBefore(way, configs));
    return withTls(live?.mayHaveV2Keys === true ? withV2Keys(ofFiles) : ofFiles, live?.certificates ?? [], Date.now());
  };
  const beforeRuns = (): UpgradeAnswer =>
    withStates(withInputs(answerWithoutRuns(upgrade)), way === undefined ? states : []);
  const simulated = await searched(upgrade, {data, allowed, seeds, threadCount, beforeRuns, hasBinaries, remember});
  const decided = binaries === undefined ? simulated : await withBinaries(simulated, binaries, configs, out);
  const completed = await completeAnswer(withInputs(decided), remember);
  return withStates(withUnknownReleases(completed, stagesRun(upgrade)), states, way);
}

/** For --json, without the contents of data directories. */
export function jsonOf(whole: UpgradeAnswer): object {
  const {upgrade: asked, ...answer} = {...withFormerRestartProblems(whole), steps: stepsIn(whole)};
  const {data: _data, backup: _backup, facts: _facts, ...upgrade} = asked;
  return {...answer, upgrade};
}
