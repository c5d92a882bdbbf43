// cli/campaign/campaign-merge.ts: `etcdsim campaign merge`: one result, one report and one night of the state from the folders
// of the shards.

import {join} from 'node:path';
import {reasonOf} from '../../base/host/file-failure.ts';
import {requireFolder} from '../../base/host/files.ts';
import {lockFolder} from '../../base/host/folder-lock.ts';
import {InputError} from '../../base/input-error.ts';
import {mergedFile, mergeShards} from '../../commands/campaign/merge/merge.ts';
import {findShards} from '../../commands/campaign/merge/shards.ts';
import {withReproductions} from '../../commands/campaign/reproductions/cause-folder.ts';
import {NightReproductions} from '../../commands/campaign/reproductions/night-reproductions.ts';
import {codeName} from '../../explain/repeat/code-commit.ts';
import {isViolation} from '../../reports/campaign/failing.ts';
import {logLine} from '../../reports/campaign/log-line.ts';
import {shardRow} from '../../reports/campaign/words.ts';
import {counted} from '../../reports/format.ts';
import {shellWord} from '../../reports/reproduce.ts';
import {checkoutAt} from '../../runs/bisect/history.ts';
import {claimMergeFolder} from '../../runs/output/claim-folder.ts';
import {writeManifest} from '../../runs/output/manifest.ts';
import {printReport, writeReports} from '../../runs/output/write-reports.ts';
import {readAccepted} from '../../runs/results/accepted-failures.ts';
import type {CampaignResults} from '../../runs/results/campaign-results.ts';
import {publicView, secretOf} from '../../runs/secrecy/withhold.ts';
import {BUILD_FOLDER, filesOfCopy} from '../../runs/state/kept-builds.ts';
import {readState} from '../../runs/state/state.ts';
import {Stopper} from '../../runs/stopper.ts';
import {exitCodeOfOutcome} from '../exit-code.ts';
import {type BuildGiven, requireBuildOptions} from '../options/build-option.ts';
import {parseJobs} from '../options/jobs.ts';
import {parseCount, parseTimeLimitMs} from '../options/values.ts';
import {programName} from '../program-name.ts';
import {type FailOnGiven, failOnOf} from './fail-on.ts';
import {withGuiltyCommits} from './guilty-commits.ts';

/** The options as commander returns them. */
export interface MergeArguments extends FailOnGiven, BuildGiven {
  readonly out: string;
  readonly state: string;
  readonly accept?: string;
  readonly minRuns?: string;
  readonly requireAll?: boolean;
  readonly time: string;
  readonly jobs?: string;
  readonly json?: boolean;
}

const warn = (line: string): void => console.error(logLine(line));

/** Returns the exit code. */
export async function campaignMergeCommand(folders: readonly string[], given: MergeArguments): Promise<number> {
  const {out, json = false} = given;
  const limits = {threadCount: parseJobs(given.jobs), timeMs: parseTimeLimitMs(given.time, '--time')};
  const minRuns =
    given.minRuns === undefined ? undefined : parseCount(given.minRuns, '--min-runs', 1, Number.MAX_SAFE_INTEGER);
  requireBuildOptions(given);
  if (given.build !== undefined) checkoutAt(process.cwd());
  const stored = readState(given.state);
  const shards = findShards(folders, out);
  const accepted = readAccepted(given.accept, shards.spec.past?.accepts);
  const state = publicView(stored, shards.spec);
  const [build] = shards.shards.flatMap(({folder}) => filesOfCopy(join(folder, BUILD_FOLDER)) ?? []);
  // Its experiments need the seeds.
  secretOf(shards.spec);
  const failOn = failOnOf(given, shards.spec, state);
  const file = mergedFile(shards, {minRuns, requireAll: given.requireAll});
  requireFolder(given.state, '--state');
  requireFolder(out, '--out');
  const release = await lockFolder(out);
  try {
    const print = json ? console.error : console.log;
    const program = programName();
    const movedTo = claimMergeFolder(out, file);
    if (movedTo !== undefined) print(logLine(`the merge that was in ${out} is now in ${movedTo}`));
    const command = [program, ...process.argv.slice(2).map((word) => shellWord(word))].join(' ');
    const options = {
      out,
      program,
      command,
      spec: file.spec,
      state,
      stateFolder: given.state,
      build,
      accepted,
      ...failOn,
    };
    const {results, warnings = [], ...reservations} = await mergeShards(shards, options);
    // Another version makes other runs of the same seeds.
    const isSameCode = file.spec.code === codeName();
    if (isSameCode) await findRest(results, limits, print);
    results.causes.save();
    const otherCode = isSameCode ? [] : [`The shards ran etcdsim ${file.spec.code}, so this merge made no experiment.`];
    const plain = results.report(file, {...reservations, warnings: [...warnings, ...otherCode]});
    // A merge runs no script, and leaves that decision to the next night.
    const reproductions = file.spec.past && new NightReproductions({...options, mayExecuteState: true, warn});
    reproductions?.saveAll(plain.causes, false);
    const merged = withReproductions(plain, options);
    await writeReports(out, merged, warn);
    await results.recordInTurn(file);
    await reproductions?.keep(merged.causes, file);
    writeManifest(out, {...file, ...results.counts});
    const report = await withGuiltyCommits(merged, given);
    const {tally} = results;
    const totals = [
      counted(tally.total('runCount'), 'run'),
      counted(tally.total('violationCount'), 'failure'),
      counted(report.causes.filter(isViolation).length, 'cause'),
    ];
    print(`${shardRow(report)?.text.replace(/^\d+ of \d+/, '$& shards')}. ${totals.join(', ')}.\n`);
    if (json) console.log(JSON.stringify(report));
    printReport(out, report, json ? {print: () => {}} : {});
    return exitCodeOfOutcome(report.outcome);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
    throw new InputError(
      `${(error as NodeJS.ErrnoException).path ?? out}: ${reasonOf(error)}; the merge is incomplete`,
    );
  } finally {
    release();
  }
}

/** Makes the experiments and explanations that no shard had time for. */
async function findRest(
  results: CampaignResults,
  {threadCount, timeMs}: {readonly threadCount: number; readonly timeMs: number},
  print: (line: string) => void,
): Promise<void> {
  const stopper = new Stopper({timeMs});
  await results
    .findCauses({
      threadCount,
      stopper,
      warn,
      onStart: (task) => task.kind === 'explain' && print(`explaining ${task.name}`),
    })
    .finally(() => stopper.close());
}
