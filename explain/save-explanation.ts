// explain/save-explanation.ts: explains a failed run for `run` and `explain`: writes the small case and the page of the failure, and returns what is printed.

import {existsSync} from 'node:fs';
import {join} from 'node:path';
import {cpuSeconds, threadCpuSeconds} from '../base/host/cpu-time.ts';
import {reasonOf} from '../base/host/file-failure.ts';
import {readText, writeText} from '../base/host/files.ts';
import type {UserOutput} from '../base/host/user-output.ts';
import {InputError} from '../base/input-error.ts';
import {binariesIn, planFileOverride} from '../history/overrides.ts';
import {encodeRunRecord} from '../history/record-text.ts';
import type {RunRecord} from '../history/run-record.ts';
import {isCasePlan} from '../library/journal/record.ts';
import {linkExplanation, renderRunPage} from '../reports/bundle.ts';
import {replayLine, reproduceLine, shellWord} from '../reports/reproduce.ts';
import type {Story} from '../reports/story.ts';
import {renderStoryPage} from '../reports/story-page.ts';
import {storyLines} from '../reports/story-text.ts';
import {parseRecordedPlan} from '../scenarios/plan.ts';
import type {Diagnosis, FailedRun} from './cause/failure.ts';
import {failedRunIn} from './cause/failure.ts';
import type {Explanation} from './explain.ts';
import {explainRun} from './explain.ts';
import {explainCase} from './explain-case.ts';
import {takeErrorWarning} from './repeat/broken-runs.ts';
import {withCommit} from './repeat/code-commit.ts';
import type {FolderChoice} from './repeat/run-folder.ts';
import {claimFolder, runFolder} from './repeat/run-folder.ts';
import {recordedSteps} from './repeat/run-steps.ts';
import {withSecondThread} from './repeat/second-thread.ts';

/** Trials of the shrinker, and CPU time for the experiments of one explanation of a campaign. With the run itself and the pages, it takes at most 45 s. */
const TRIALS_MAX = 300;
export const EXPLAIN_SECONDS_MAX = 38;
/** The work for an explanation that a user waits for. */
const SINGLE_SECONDS_MAX = 30;
/** With less time, an explanation would have little to say. */
export const EXPLAIN_SECONDS_MIN = 15;

/** In the output of a campaign; it has a folder for each cause. */
export const CAUSES_FOLDER = 'causes';

export interface ExplainedRun {
  readonly story: Story;
  readonly failure: Diagnosis;
  readonly lines: readonly string[];
  /** The page of the failure; undefined: it could not be written. */
  readonly page?: string | undefined;
}

/**
 * Explains the run in that CPU time, and writes `small.json` and `index.html` to a folder, whose name can contain the cause. Undefined: the run does not fail a
 * second time.
 */
export async function explainAndSave(
  run: FailedRun,
  folderFor: (explanation: Explanation) => FolderChoice,
  {program, progress, warn}: UserOutput,
  cpuSecondsMax = EXPLAIN_SECONDS_MAX,
  clock = cpuSeconds,
): Promise<ExplainedRun | undefined> {
  const command = reproduceLine(run.record, program);
  try {
    const limits = {trialsMax: TRIALS_MAX, cpuSecondsMax, cpuSeconds: clock, onProgress: progress.show};
    const explained = await explainRun(run, {command, limits});
    const warning = takeErrorWarning();
    if (warning !== undefined) {
      progress.clear();
      warn(warning);
    }
    if (explained === undefined) return undefined;
    const {story, failure, small} = explained;
    try {
      const folder = claimFolder(folderFor(explained), run.record);
      const record = join(folder, 'small.json');
      const page = join(folder, 'index.html');
      const reproduce = replayLine({program, record});
      // Its seed alone draws another plan, so commands that repeat it must name the file.
      const own = planFileOverride(record, small.plan);
      writeText(record, encodeRunRecord(withCommit({...small, overrides: [own]})));
      const places = [
        {label: 'small case', href: 'small.json'},
        {label: 'original run', href: 'run.html'},
      ];
      writeText(page, await renderStoryPage(story, {replay: reproduce, places, trace: `${reproduce} --trace`}));
      await writeRunPage(run.record, folder, program);
      const shrink = `${program} explain ${shellWord(record)} --out ${shellWord(join(folder, 'smaller'))}`;
      return {story, failure, lines: storyLines(story, {page, reproduce, shrink}), page};
    } catch (error) {
      progress.clear();
      warn(`warning: ${reasonOf(error)}: the explanation is printed, but not saved`);
      return {story, failure, lines: storyLines(story, {reproduce: command})};
    }
  } finally {
    progress.clear();
  }
}

/** Links the page of the whole run to the explanation. A folder that has no such page, such as that of a cause in a campaign, gets one. */
async function writeRunPage(record: RunRecord, folder: string, program: string): Promise<void> {
  const path = join(folder, 'run.html');
  const recordPath = join(folder, 'run.json');
  const isSaved = existsSync(recordPath);
  if (!isSaved) writeText(recordPath, encodeRunRecord(record));
  const page =
    isSaved && existsSync(path)
      ? readText(path)
      : await renderRunPage(record, {program, record: recordPath}, recordedSteps(record));
  writeText(path, linkExplanation(page, 'index.html'));
}

/** Why the run of a record cannot be explained; undefined: it can. */
export function obstacleToExplain({overrides = [], verdict}: RunRecord): string | undefined {
  if (verdict !== 'violation') return `this run has the verdict ${verdict}, so there is no failure to explain`;
  return binariesIn(overrides) === undefined
    ? undefined
    : 'this run was made by real binaries: run it in the simulation';
}

/** Explains a run that this version repeats exactly. Undefined: it does not fail a second time. */
export async function explainRecord(
  record: RunRecord,
  path: string,
  out: string,
  output: UserOutput,
): Promise<ExplainedRun | undefined> {
  const choice = {wanted: out, otherwise: runFolder(out, record)};
  if (!isCasePlan(record.plan)) {
    const run = failedRunIn(record, parseRecordedPlan(record.plan, path));
    // The work ends the search. The CPU time is a limit for slow machines, and for runs with large values.
    const clock = () => threadCpuSeconds() / 2;
    return run && withSecondThread(() => explainAndSave(run, () => choice, output, SINGLE_SECONDS_MAX, clock));
  }
  return explainCase(record, path, claimedFolder(choice, record), output).finally(output.progress.clear);
}

function claimedFolder(choice: FolderChoice, record: RunRecord): string {
  try {
    return claimFolder(choice, record);
  } catch (error) {
    throw new InputError(`${choice.wanted}: cannot write there: ${reasonOf(error)}; name another folder with --out`);
  }
}
