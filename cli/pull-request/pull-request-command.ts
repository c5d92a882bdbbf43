// cli/pull-request/pull-request-command.ts: `etcdsim pull-request`: gets the builds before and after a change, and gives them to `campaign`.

import {cpSync, existsSync, readdirSync, rmSync, writeFileSync} from 'node:fs';
import {join, resolve} from 'node:path';
import {must} from '../../base/assert.ts';
import {readText, requireFolder, writeText} from '../../base/host/files.ts';
import {makeFolder} from '../../base/host/write-file.ts';
import {InputError} from '../../base/input-error.ts';
import {carriedAccepts} from '../../commands/pull-request/carried-accepts.ts';
import {type Change, hasCode, readChange} from '../../commands/pull-request/change.ts';
import {type CiJob, ciJobOf} from '../../commands/pull-request/ci-job.ts';
import {CAUSES_FOLDER} from '../../explain/save-explanation.ts';
import {brokenTestsText, OWN_TESTS} from '../../reports/baseline/own-tests.ts';
import {logLine} from '../../reports/campaign/log-line.ts';
import {counted} from '../../reports/format.ts';
import {BUILDS_FOLDER} from '../../runs/baseline/build-copies.ts';
import {UNTESTED_CHANGE} from '../../runs/causes/names.ts';
import {AcceptedFailures, readAccepted} from '../../runs/results/accepted-failures.ts';
import {endsByItself} from '../../runs/spec.ts';
import {readState} from '../../runs/state/state.ts';
import {campaignCommand} from '../campaign/campaign-command.ts';
import {limitsOf} from '../campaign/campaign-spec.ts';
import {EXIT_OK} from '../exit-code.ts';
import {requireBuildOptions, unlessInterrupted} from '../options/build-option.ts';
import {mayCampaignUseDriver} from '../options/driver-option.ts';
import {parseJobs} from '../options/jobs.ts';
import type {PullRequestArguments} from './pull-request-arguments.ts';
import {PROW_JUNIT, reportNothingToTest} from './pull-request-output.ts';
import {buildHead, finishedBuilds, ownBuilds} from './review-builds.ts';

/** A run takes a few seconds on one core, so even a slow laptop makes this many. A job that runs almost nothing does not. */
const MS_PER_RUN = 30_000;

/** Returns the exit code. */
export const pullRequestCommand = (names: readonly string[], given: PullRequestArguments): Promise<number> =>
  unlessInterrupted(review(names, given));

async function review(names: readonly string[], given: PullRequestArguments): Promise<number> {
  const ci = ciJobOf(process.env);
  const out = given.out ?? (ci.artifacts === undefined ? 'etcdsim-pull-request' : join(ci.artifacts, 'etcdsim'));
  const say = (line: string): void => console.error(logLine(line));
  requireBuilds(given);
  requireNoNumbers(names);
  // A mistake in these should not wait for two builds.
  const minRuns = given.minRuns ?? (endsByItself(names) ? undefined : minRunsOf(given));
  parseJobs(given.jobs);
  const {names: listed} = readAccepted(given.accept);
  readState(given.state);
  // One that exists may be a pipe, which can be read only once.
  if (given.diff !== undefined && given.diff !== '-' && !existsSync(given.diff)) readText(given.diff);
  requireFolder(out, '--out');
  if ((given.heads ?? []).length > 0) return (await import('./heads-command.ts')).reviewHeads(names, given, {out, say});
  const job = {given, out, say, needsDriver: mayCampaignUseDriver(names, given)};
  if (given.onlyBase === true) return buildHead(job).then(() => EXIT_OK);

  // Finished builds need not come from the checkout in which the command runs.
  const hasRange = given.build !== undefined || given.base !== undefined || ci.base !== undefined;
  const change = hasRange ? readChange(process.cwd(), given.base, ci) : undefined;
  if (change !== undefined) for (const line of changeLines(change)) say(line);
  const carried = carriedAccepts(change?.commits ?? [], ci.text);
  for (const {name, place} of carried) say(`accepts ${name}, as ${place} says`);

  const accepted = new AcceptedFailures([...listed, ...carried.map(({name}) => name)]);
  if (existsSync(given.state)) say(`uses the failures and plans of the campaigns in ${given.state} (--state)`);

  const builds =
    given.build === undefined
      ? await finishedBuilds(job, change)
      : await ownBuilds(job, must(change, 'it has a range'));
  if ('reason' in builds) {
    // A build command that ignores the checkout must not be green for every pull request.
    const isExpected =
      (change !== undefined && change.files.length > 0 && !hasCode(change, given.build)) ||
      accepted.hasCause(UNTESTED_CHANGE);
    const advice =
      given.build === undefined
        ? 'check that --binary has the change and --baseline lacks it'
        : 'check that --build compiles the folder in which it runs';
    const brokenTests = accepted.hasCause(OWN_TESTS) ? undefined : brokenTestsText(builds.ownTests);
    return reportNothingToTest({...builds, isExpected, advice, brokenTests}, ci, given.json === true);
  }

  makeFolder(out);
  const diff = given.gitRange === undefined ? (given.diff ?? savedDiff(change, out)) : undefined;
  const {isOfChange, ownTests, ...paths} = builds;
  const own = {change: isOfChange ? ('in-build' as const) : ('claimed' as const), ...(minRuns && {minRuns})};
  const options = {...given, ...paths, ...own, out, diff, state: copyOfState(given.state, out)};
  const code = await campaignCommand(
    names,
    {...options, build: undefined, built: undefined},
    {
      startedMs: performance.now(),
      accepted: carried.map(({name}) => name),
      isReview: true,
      ownTests,
    },
  );
  prepareUpload(out, ci, code);
  return code;
}

/** Other commands take a number for a known bug, but here it is mostly meant as a pull request. */
function requireNoNumbers(names: readonly string[]): void {
  const numbers = names.filter((name) => /^#?\d+$/.test(name));
  if (numbers.length > 0)
    throw new InputError(
      `${numbers.join(' ')}: give pull requests with --heads, and a comma between two. To run the case of a known bug, give the name of its file`,
    );
}

function requireBuilds(given: PullRequestArguments): void {
  const {build, binary = [], baseline, realTime, heads = []} = given;
  if (realTime.length > 0) throw new InputError('--real-time: builds are compared on the virtual clock; use --binary');
  if (build === undefined && heads.length === 0 && (binary.length === 0 || baseline === undefined))
    throw new InputError(
      'give your command that builds etcd with --build COMMAND, or two finished builds with --binary PATH --baseline PATH',
    );
  requireBuildOptions(given);
}

/** Undefined: the seeds end the campaign, so every scenario runs. */
function minRunsOf(given: PullRequestArguments): string | undefined {
  const {timeMs} = limitsOf(given);
  if (timeMs === undefined) return undefined;
  return String(given.seeds === undefined ? Math.ceil(timeMs / MS_PER_RUN) : 1);
}

function changeLines({base, source, commits, files, uncommitted, isShallow}: Change): string[] {
  const parts = `${counted(commits.length, 'commit')}${uncommitted.length > 0 ? ' and uncommitted changes' : ''}`;
  return [
    `the change: ${counted(files.length, 'file')} in ${parts} since ${base.slice(0, 7)} (from ${source})`,
    ...(isShallow ? ['this clone is shallow, so Etcdsim-Accept is not read from the commits that it lacks'] : []),
  ];
}

/** Returns the path. Unlike a range of commits, it includes what is not committed yet. */
function savedDiff(change: Change | undefined, out: string): string | undefined {
  if (change === undefined || change.diff.length === 0) return undefined;
  const path = join(out, 'change.diff');
  writeFileSync(path, change.diff);
  return path;
}

/** Otherwise a failure of the change would be a known one when the command is run again. */
function copyOfState(state: string, out: string): string {
  const copy = join(out, 'state-copy');
  if (resolve(state) === resolve(copy))
    throw new InputError(`--state ${state}: is replaced each time; use another folder`);
  rmSync(copy, {recursive: true, force: true});
  // The job has its own baseline.
  const filter = (path: string): boolean => resolve(path) !== resolve(state, BUILDS_FOLDER);
  if (existsSync(state)) cpSync(state, copy, {recursive: true, dereference: true, filter});
  return copy;
}

function prepareUpload(out: string, {isCi, artifacts}: CiJob, code: number): void {
  const causes = join(out, CAUSES_FOLDER);
  const hasRecords = code !== EXIT_OK || (existsSync(causes) && readdirSync(causes).length > 0);
  // They have some hundred megabytes, which nobody needs without a failure to replay.
  if (isCi && !hasRecords) rmSync(join(out, BUILDS_FOLDER), {recursive: true, force: true});
  const junit = join(out, 'junit.xml');
  if (artifacts === undefined || !existsSync(junit)) return;
  writeText(join(artifacts, PROW_JUNIT), readText(junit));
  // Prow may look into subfolders too, and would then show each test twice.
  rmSync(junit);
}
