// cli/campaign/campaign-command.ts: `etcdsim campaign`: checks the options, takes the output folder, and lets the coordinator
// run the campaign.

import {join} from 'node:path';
import {reasonOf} from '../../base/host/file-failure.ts';
import {requireFolder} from '../../base/host/files.ts';
import {lockFolder} from '../../base/host/folder-lock.ts';
import {makeFolder} from '../../base/host/write-file.ts';
import {InputError} from '../../base/input-error.ts';
import {Coordinator} from '../../commands/campaign/coordinator.ts';
import type {Address} from '../../commands/campaign/queue/postgres-address.ts';
import {buildsIn} from '../../history/overrides.ts';
import type {FailRules} from '../../reports/campaign/campaign-report.ts';
import {logLine} from '../../reports/campaign/log-line.ts';
import {counted} from '../../reports/format.ts';
import {shellWord} from '../../reports/reproduce.ts';
import {copyBuild} from '../../runs/baseline/build-copies.ts';
import {isOpen, namesOf} from '../../runs/causes/entries.ts';
import {readFound} from '../../runs/causes/found.ts';
import type {Job} from '../../runs/jobs/job.ts';
import {type ClaimedFolder, claimCampaignFolder, removeUnfinishedExplanations} from '../../runs/output/claim-folder.ts';
import {keepDrivers} from '../../runs/output/kept-drivers.ts';
import {printReport} from '../../runs/output/write-reports.ts';
import {readAccepted} from '../../runs/results/accepted-failures.ts';
import {CampaignResults, type ResultsOptions} from '../../runs/results/campaign-results.ts';
import {CampaignJobs, jobWithPlan} from '../../runs/schedule/campaign-jobs.ts';
import {publicView} from '../../runs/secrecy/withhold.ts';
import type {CampaignSpec, RunKey} from '../../runs/spec.ts';
import {isPart, lastBuildOf} from '../../runs/spec.ts';
import {BUILD_FOLDER} from '../../runs/state/kept-builds.ts';
import {firstPartOf, nightsBefore, pastOf, readState} from '../../runs/state/state.ts';
import {readStoredPlans, type StoredPlan} from '../../runs/state/stored-plans.ts';
import {Stopper} from '../../runs/stopper.ts';
import {exitCodeOfOutcome} from '../exit-code.ts';
import {type BuildGiven, unlessInterrupted} from '../options/build-option.ts';
import {mayCampaignUseDriver} from '../options/driver-option.ts';
import {parseJobs} from '../options/jobs.ts';
import {userCommand} from '../options/user-words.ts';
import {pauseBusy} from '../output/busy.ts';
import {programName} from '../program-name.ts';
import {reproduceLine} from '../run/reproduce.ts';
import {campaignLog, headLine} from './campaign-log.ts';
import {type CampaignQueue, connectQueue, workerLine} from './campaign-queue.ts';
import {type SpecArguments, type WantedCampaign, wantedCampaign} from './campaign-spec.ts';
import {failOnOf} from './fail-on.ts';
import {withGuiltyCommits} from './guilty-commits.ts';
import {NightBuilder} from './night-builder.ts';
import {privateCommand} from './private-command.ts';

/** The options as commander returns them. */
export interface CampaignArguments extends SpecArguments, BuildGiven {
  readonly jobs?: string;
  readonly queue?: Address;
  readonly accept?: string;
  readonly out: string;
  readonly json?: boolean;
}

/** Someone who presses Ctrl-C can press it again, so a run in real time may finish: its seed would not repeat it. */
const GRACE_AFTER_INTERRUPT_MS = 120_000;
/** The time limit is that of the command. */
const GRACE_AFTER_LIMIT_MS = 3_000;

const warn = (line: string): void => console.error(logLine(line));

/** From a command that has done something before its campaign. */
interface Prepared {
  /** When --time begins, in the time of this process. */
  readonly startedMs?: number;
  /** Further entries for --accept. */
  readonly accepted?: readonly string[];
  /** Standard output gets only a short review. */
  readonly isReview?: boolean;
  readonly ownTests?: CampaignSpec['ownTests'];
}

/** Returns the exit code. */
export const campaignCommand = (
  names: readonly string[],
  given: CampaignArguments,
  prepared: Prepared = {},
): Promise<number> => unlessInterrupted(campaign(names, given, prepared));

async function campaign(
  names: readonly string[],
  given: CampaignArguments,
  {startedMs = 0, accepted, isReview = false, ownTests}: Prepared,
): Promise<number> {
  const {out} = given;
  // Real members that wait for a core or a disk miss their timeouts.
  const threadCount = parseJobs(given.jobs, given.realTime.length === 0 ? undefined : 1);
  // Builds take minutes, so a damaged state is refused before them.
  const wholeState = readState(given.state);
  const builder = NightBuilder.of(given, () => mayCampaignUseDriver(names, given));
  const wanted = await wantedCampaign(names, {...given, builder});
  const tonight = wanted.specFor(undefined);
  const state = publicView(wholeState, tonight);
  const carried = [...(accepted ?? []), ...(tonight.past?.accepts ?? [])];
  const build = tonight.past && Object.values(buildsIn(tonight.overrides) ?? {}).at(-1);
  const earlier = {state, build, accepted: readAccepted(given.accept, carried), ...failOnOf(given, tonight, state)};
  const stored = readStoredPlans(given.state);
  // Shards only read it.
  if (tonight.shard.count === 1) requireFolder(given.state, '--state');
  requireFolder(out, '--out');
  const specFor = (keptId: string | undefined): CampaignSpec =>
    withAvoided(withEarlier({...wanted.specFor(keptId), ...(ownTests && {ownTests})}, earlier), state);
  const queue = given.queue && (await connectQueue(given.queue, warn));
  let release: (() => void) | undefined;
  try {
    release = await writing(out, () => {
      makeFolder(out);
      return lockFolder(out);
    });
    const claimed = await writing(out, () => claimCampaignFolder(out, specFor));
    await writing(out, () => keepDrivers(tonight.overrides, out));
    // The merge puts it into the state, and may lack the binary.
    if (build !== undefined && tonight.shard.count > 1 && tonight.shard.index === 1)
      copyBuild(build, join(out, BUILD_FOLDER));
    return await runIn(
      withPrivateCommand(claimed),
      {...wanted, earlier, stored, threadCount, startedMs, isReview},
      given,
      queue,
    );
  } finally {
    release?.();
    await queue?.close();
  }
}

/** With a secret, the encrypted record serves better. */
function withPrivateCommand({file, ...claimed}: ClaimedFolder): ClaimedFolder {
  const {spec} = file;
  if (spec.secrecy === undefined || spec.secrecy.secret !== undefined) return {...claimed, file};
  const command = privateCommand(programName(), process.argv.slice(2), spec, userCommand());
  return {...claimed, file: {...file, privateCommand: command}};
}

/** Experiments need both on every machine that makes them. */
function withEarlier(spec: CampaignSpec, {state, accepted}: Pick<ResultsOptions, 'state' | 'accepted'>): CampaignSpec {
  if (!spec.targets.some(({scenario}) => isPart(spec, scenario))) return spec;
  return {...spec, limits: {...spec.limits, accepted: [...accepted.names], firstPart: firstPartIn(spec, state)}};
}

/** Seeds that the user has named keep their plans. */
function withAvoided(spec: CampaignSpec, state: ResultsOptions['state']): CampaignSpec {
  if (spec.past === undefined || spec.seeds.last !== undefined) return spec;
  const nights = nightsBefore(state, spec.id);
  const open = state.causes.filter((cause) => isOpen(pastOf(namesOf(cause), nights)));
  return {...spec, limits: {...spec.limits, avoided: [...new Set(open.flatMap(({trigger}) => trigger ?? []))]}};
}

/** With a baseline, the experiments are about the change. */
const firstPartIn = (spec: CampaignSpec, state: ResultsOptions['state']): number =>
  spec.baseline === undefined ? firstPartOf(state, spec.id, lastBuildOf(spec)) : 0;

/** A folder that takes no file at the start is a mistake in the input. */
async function writing<T>(out: string, write: () => T | Promise<T>): Promise<T> {
  try {
    return await write();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
    throw new InputError(`--out ${out}: cannot write there: ${reasonOf(error)}`);
  }
}

async function runIn(
  claimed: ClaimedFolder,
  {
    local,
    notes,
    driversMs,
    earlier,
    stored,
    threadCount,
    startedMs,
    isReview,
  }: WantedCampaign & {
    readonly earlier: Pick<ResultsOptions, 'state' | 'build' | 'accepted' | 'passesUndecided' | 'failsOnCost'> &
      FailRules;
    readonly stored: readonly StoredPlan[];
    readonly threadCount: number;
    readonly startedMs: number;
    readonly isReview: boolean;
  },
  given: CampaignArguments,
  queue: CampaignQueue | undefined,
): Promise<number> {
  const {out, json = false} = given;
  const {spec, seconds: secondsBefore} = claimed.file;
  const print = json || isReview ? console.error : console.log;
  // From the start of the process: loading and checking the input are a part of the command.
  const seconds = (): number => secondsBefore + (performance.now() - startedMs - driversMs) / 1000;
  // Workers do not have the state.
  const campaignJobs = new CampaignJobs(spec, local, {out, stored: queue === undefined ? stored : []});
  const jobOf = (run: RunKey): Job => campaignJobs.jobOf(run);
  const reproduce = (run: RunKey, isVaried = false): string => {
    const job = jobOf(run);
    // The command names only the file.
    return reproduceLine({...run, seed: job.seed}, isVaried ? jobWithPlan(job, {}, out, run) : job);
  };
  const program = programName();
  const command = [program, ...process.argv.slice(2).map((word) => shellWord(word))].join(' ');
  const saved = readFound(out);
  removeUnfinishedExplanations(out, saved);
  const results = new CampaignResults({
    ...earlier,
    out,
    program,
    command,
    spec,
    local,
    jobOf,
    saved: [saved],
    stateFolder: given.state,
  });
  const log = campaignLog(out, seconds, print);
  print(logLine(headLine(spec, given.queue?.shown ?? counted(threadCount, 'thread'))));
  if (given.queue !== undefined) print(logLine(workerLine(given.queue, spec)));
  for (const note of notes) print(logLine(note));
  if (claimed.movedTo !== undefined)
    print(logLine(`the finished campaign that was in ${out} is now in ${claimed.movedTo}`));
  // A log gets the lines of the campaign, and no others.
  if (process.stderr.isTTY !== true) pauseBusy();
  const {timeMs} = spec.limits;
  const stopper = new Stopper({
    timeMs: timeMs === undefined ? undefined : timeMs - seconds() * 1000,
    ...(spec.binaries.length > 0 && {graceAfterInterruptMs: GRACE_AFTER_INTERRUPT_MS}),
    graceAfterLimitMs: GRACE_AFTER_LIMIT_MS,
    onSignal: log.stopped,
  });
  try {
    const options = {
      ...claimed,
      out,
      results,
      local,
      campaignJobs,
      threadCount,
      stopper,
      seconds,
      reproduce,
      log,
      warn,
    };
    const ended = await new Coordinator({...options, openQueue: queue?.opener(stopper)}).run();
    // The bisection has its own limit, and handles signals itself.
    stopper.close();
    const report = await withGuiltyCommits(ended, given);
    if (json) console.log(JSON.stringify(report));
    else print('');
    printReport(out, report, json ? {print: () => {}} : {isReview});
    return exitCodeOfOutcome(report.outcome);
  } finally {
    stopper.close();
  }
}
