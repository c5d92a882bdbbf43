// cli/upgrade/upgrade-command.ts: `etcdsim upgrade`: is this upgrade safe for this cluster?

import {dirname} from 'node:path';
import {InputError} from '../../base/input-error.ts';
import type {UpgradeAnswer} from '../../commands/upgrade/answer.ts';
import {answerWithoutRuns} from '../../commands/upgrade/answer.ts';
import {upgradeLines} from '../../commands/upgrade/answer-text.ts';
import {completeAnswer} from '../../commands/upgrade/complete-answer.ts';
import {answerDocument} from '../../commands/upgrade/document/answer-document.ts';
import {configsBefore} from '../../commands/upgrade/half-way.ts';
import {pagePath, writePage} from '../../commands/upgrade/page/write-page.ts';
import {planOf, stepsIn} from '../../commands/upgrade/plan/plan-of.ts';
import {withTls} from '../../commands/upgrade/tls/examine-tls.ts';
import {withUnknownReleases} from '../../commands/upgrade/unknown-releases.ts';
import {withConfigs} from '../../commands/upgrade/with-configs.ts';
import {needsRuns, untriedAnswer, withStates} from '../../commands/upgrade/with-states.ts';
import type {LiveCluster} from '../../deployment/examination/live/read-cluster.ts';
import {DamagedDir, damagedLines, isBroken} from '../../deployment/files/damaged-dir.ts';
import {stagesRun} from '../../deployment/steps/walk.ts';
import {conclude} from '../../history/conclusion.ts';
import {withFormerRestartProblems} from '../compat/restart-problems.ts';
import {orUndecided} from '../data-dir/unsimulated-data.ts';
import {EXIT_ERROR, EXIT_UNKNOWN, EXIT_VIOLATION, tellExitCode} from '../exit-code.ts';
import {buildsAt} from '../options/binary-option.ts';
import {parseJobs} from '../options/jobs.ts';
import {withEnds} from '../options/release-path.ts';
import {parseSeedsOrCount, seedsText} from '../options/values.ts';
import {DEFAULT_OUT} from '../output/default-out.ts';
import {buildNotes, requireBuilds, withBinaries} from './upgrade-binaries.ts';
import {binariesOf, checkLines, requireCheck} from './upgrade-check.ts';
import {configsGiven} from './upgrade-config.ts';
import {costLines, measureCost, requestCountOf} from './upgrade-cost.ts';
import {directoriesOf} from './upgrade-data.ts';
import type {EndpointsGiven} from './upgrade-endpoints.ts';
import {withEndpoints} from './upgrade-endpoints.ts';
import {type QuestionGiven, questionOf} from './upgrade-question.ts';
import {withExactReleases} from './upgrade-releases.ts';
import {searched} from './upgrade-search.ts';
import {linesWithSteps, writeUpgradeScript} from './upgrade-steps.ts';

/** Options as typed by the user. */
export interface UpgradeGiven extends QuestionGiven, EndpointsGiven {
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

const SEEDS_MAX = 1000;

/** Prints the answer; returns the exit code: 0 if no problem was found, 3 if a run has no result, else 1. */
export async function upgradeCommand(given: UpgradeGiven): Promise<number> {
  const answer = (): Promise<number> => withEndpoints(withEnds(given), answered);
  const hasData = (given.dataDir ?? given.snapshot ?? given.fetchSnapshot) !== undefined;
  try {
    return await (hasData ? orUndecided(answer, given, {safety: 'undecided'}) : answer());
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

async function answered(typed: UpgradeGiven, live?: LiveCluster): Promise<number> {
  // A mistake in a file is reported before any download.
  const withoutImages = configsGiven(typed);
  const builds =
    typed.binary === undefined || typed.binary.length === 0 ? [] : await buildsAt(typed.binary, '--binary');
  const configs = builds.length === 0 ? withoutImages : configsGiven(typed, builds);
  const names = builds.map(([release]) => release);
  const {given, notes: releaseNotes} = withExactReleases(typed, configs, names, live);
  const {from, json = false, plan = false, check = false, download = false} = given;
  const etcd = binariesOf(given.etcd);
  const seeds = parseSeedsOrCount(given.seeds ?? '1', SEEDS_MAX);
  const threadCount = parseJobs(given.jobs);
  const question = await questionOf(given, configs, {live, binaries: names, typedTo: typed.to});
  const {upgrade, allowed, data, states, way, addedStops} = question;
  const isTried = needsRuns(states, way);
  const requestCount = requestCountOf(given, upgrade.now ?? '');
  if (check && isTried) await requireCheck(upgrade, etcd);
  if (!check && given.etcd.length > 0)
    throw new InputError('--real-time is for --rehearse, which runs the upgrade on real servers');
  const page = given.out === undefined ? undefined : pagePath(given.out);
  const out = page === undefined ? DEFAULT_OUT : dirname(page);
  const binaries =
    isTried && (builds.length > 0 || download)
      ? await requireBuilds(upgrade, {builds, download}, from === undefined)
      : undefined;
  const withInputs = (found: UpgradeAnswer): UpgradeAnswer =>
    withTls(withConfigs(found, configs, configsBefore(way, configs)), live?.certificates ?? [], Date.now());
  const tried = async (): Promise<UpgradeAnswer> => {
    const beforeRuns = withStates(withInputs(answerWithoutRuns(upgrade)), way === undefined ? states : []);
    const hasBinaries = binaries !== undefined;
    const simulated = await searched(upgrade, {data, allowed, seeds, threadCount, beforeRuns, hasBinaries});
    const decided = hasBinaries ? await withBinaries(simulated, binaries, configs, out) : simulated;
    return withUnknownReleases(await completeAnswer(withInputs(decided)), stagesRun(upgrade));
  };
  const answer = withStates(isTried ? await tried() : untriedAnswer(upgrade, configs, way), states, way);
  const checked = check && isTried ? await checkLines(answer, etcd) : undefined;
  const load = requestCount === undefined || !isTried ? undefined : await measureCost(answer, etcd, requestCount);
  const real = checked && load ? {...checked, lines: [...checked.lines, '', ...costLines(load)], load} : checked;
  const notes = [
    ...releaseNotes,
    ...buildNotes(builds),
    ...((given.seeds ?? '1') === '1' || !isTried ? [] : [`Each setting was tried with ${seedsText(seeds)}.`]),
    ...question.notes,
  ];
  const {members: _members, ...others} = allowed;
  const chosen = given.members === undefined ? others : allowed;
  const circumstances = {
    isReleaseAssumed: from === undefined,
    hasPlan: plan,
    addedStops,
    notes,
    chosen: isTried && given.dataDir === undefined && upgrade.by !== 'restoring' ? chosen : {},
  };
  const document = answerDocument(answer, circumstances);
  const script = plan || page !== undefined ? writeUpgradeScript(answer, page, directoriesOf(given)) : undefined;
  if (json)
    printJson(
      {...withFormerRestartProblems(answer), steps: stepsIn(answer)},
      {seeds, ...(real === undefined ? {} : {real}), ...(plan ? {plan: planOf(answer)} : {}), script: script?.path},
    );
  else {
    const rehearsed = real === undefined ? [] : ['', ...real.lines];
    const lines = plan
      ? linesWithSteps(answer, document, rehearsed, script)
      : [...upgradeLines(document), ...rehearsed];
    for (const line of lines) console.log(line);
    if (!plan && script !== undefined) console.log(`\nScript: ${script.path}`);
  }
  if (page !== undefined) {
    const whole = answerDocument(answer, {...circumstances, hasPlan: true});
    await writePage(page, answer, whole, real?.lines);
    (json ? console.error : console.log)(`\nPage: ${page}`);
  }
  if (real?.isAsSimulated === false) return EXIT_ERROR;
  const found = answer.safety === 'undecided' ? 'unknown' : answer.safety === 'no-problem-found' ? 'ok' : 'violation';
  const ofRuns = {count: answer.runCount, lack: 'no cluster was tried', advice: 'describe yours with fewer options'};
  const ofReal = {lack: 'real servers have not confirmed the answer', advice: 'correct what their lines above name'};
  return tellExitCode(conclude(found, ofRuns, ...(real === undefined ? [] : [{count: real.decidedCount, ...ofReal}])));
}

/** Without the contents of data directories. */
function printJson(
  {upgrade: {data: _data, backup: _backup, facts: _facts, ...upgrade}, ...answer}: UpgradeAnswer,
  more: object,
): void {
  console.log(JSON.stringify({...answer, upgrade, ...more}, undefined, 2));
}
