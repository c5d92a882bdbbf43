// explain/save-explanation.ts: explains a failed run for `run` and `explain`: writes the small case and the page of the failure, and returns what is printed.

import {existsSync} from 'node:fs';
import {join} from 'node:path';
import {reasonOf} from '../base/host/file-failure.ts';
import {readText, writeText} from '../base/host/files.ts';
import type {UserOutput} from '../base/host/user-output.ts';
import {InputError} from '../base/input-error.ts';
import {RECORD_FILE, RUN_PAGE_FILE, SMALL_FILE} from '../base/run-files.ts';
import {isRepeatable, overridesFor, virtualEngineOf} from '../history/engine.ts';
import {componentOf, withBlame} from '../history/findings/component.ts';
import {isRaceOfProgram} from '../history/findings/data-race.ts';
import {isSeenThrough} from '../history/findings/independent.ts';
import {severityOf} from '../history/findings/severity.ts';
import {planFileOverride} from '../history/overrides.ts';
import {encodeRunRecord} from '../history/record-text.ts';
import type {RunRecord} from '../history/run-record.ts';
import type {ClientPackage} from '../history/through.ts';
import {isCasePlan, isServedPlan} from '../library/journal/record.ts';
import {linkExplanation, renderRunPage} from '../reports/bundle.ts';
import {reproductionTitle} from '../reports/format.ts';
import {
  type BinaryCommands,
  binaryCommandsFor,
  repeatLine,
  replayLine,
  shellWord,
  traceLine,
} from '../reports/reproduce.ts';
import type {Story} from '../reports/story/story.ts';
import {renderStoryPage} from '../reports/story/story-page.ts';
import {storyLines} from '../reports/story/story-text.ts';
import {parseRecordedPlan} from '../scenarios/plan/plan.ts';
import {rateOfBinary, saveLogs, withBinaryParts, withRate} from './binary-story.ts';
import type {Diagnosis, FailedRun} from './cause/failure.ts';
import {failedRunIn, mainFinding} from './cause/failure.ts';
import {type ExplainLimits, explainRun, trialsMaxOf} from './explain.ts';
import {explainCase} from './explain-case.ts';
import {explainExperiment} from './explain-experiment.ts';
import {explainServedProgram} from './explain-served-program.ts';
import {withPlaces} from './fix/moved-places.ts';
import {takeErrorWarning} from './repeat/broken-runs.ts';
import {Budget, explanationEvents} from './repeat/budget.ts';
import {withCommit} from './repeat/code-commit.ts';
import {writeMemberLogs} from './repeat/member-logs.ts';
import {isWorthObserving, observedRun} from './repeat/observed-run.ts';
import type {FolderChoice} from './repeat/run-folder.ts';
import {campaignLinks, claimFolder, runFolder} from './repeat/run-folder.ts';
import {recordedSteps, stepsForPage} from './repeat/run-steps.ts';

/** About the longest that an explanation takes on an idle machine. It limits no search, only whether one begins. */
export const EXPLAIN_SECONDS_MAX = 38;
/** With less time left, an explanation would hardly finish. */
export const EXPLAIN_SECONDS_MIN = 15;

/** In the output of a campaign; it has a folder for each cause. */
export const CAUSES_FOLDER = 'causes';

export interface ExplainedDiagnosis extends Diagnosis {
  /** Of a binary: the known bugs with which the model fails in the same way. They name and accept nothing. */
  readonly bugsOnModel?: readonly string[] | undefined;
}

export interface ExplainedRun extends BinaryCommands {
  readonly story: Story;
  readonly failure: ExplainedDiagnosis;
  readonly lines: readonly string[];
  /** Other seeds of the reproduction. */
  readonly rate?: RunRecord['rate'];
  /** The page of the failure; undefined: it could not be written. */
  readonly page?: string | undefined;
}

/** What a campaign knows already. */
export interface Known extends Pick<ExplainLimits, 'reduced' | 'needsIntermediary'> {
  /** The functions that differ from the baseline. */
  readonly changed?: readonly string[] | undefined;
  /** The package of the Go client that the failure needs. */
  readonly package?: ClientPackage | undefined;
}

/** Where an explanation is saved. The name of the folder can contain the cause. */
type FolderFor = (failure: Diagnosis) => FolderChoice;

/** Explains the run of a plan, and writes `small.json` and `index.html`. Undefined: it does not fail a second time. */
async function explainPlanRun(
  run: FailedRun,
  path: string,
  folderFor: FolderFor,
  {program, progress, warn}: UserOutput,
  {reduced, needsIntermediary, changed, package: inPackage}: Known,
): Promise<ExplainedRun | undefined> {
  const command = repeatLine(run.record, {program, record: path});
  try {
    const events = explanationEvents(run.engine);
    // A pull request waits for this, and its author already has both builds side by side.
    const budget = new Budget(reduced === undefined && changed === undefined ? events : events / 2);
    const limits = {trialsMax: trialsMaxOf(run), budget, onProgress: progress.show, reduced, needsIntermediary};
    const experiment = [{...run, ...reduced}, run].find(({plan}) => plan.experiments !== undefined);
    const explained =
      experiment === undefined
        ? await explainRun(run, {command, limits})
        : explainExperiment(experiment, command, limits);
    const warning = takeErrorWarning();
    if (warning !== undefined) {
      progress.clear();
      warn(warning);
    }
    if (explained === undefined) return undefined;
    const {failure, small} = explained;
    const rate = withPlaces(explained.rate ?? (await rateOfBinary(small, path)), small);
    const runs = {original: run.record, small, logs: explained.logs, changed};
    const parts = await withBinaryParts(withRate(explained.story, rate), runs);
    const main = mainFinding(small);
    // The explanation has tried the run without its client or proxy.
    const blamed = main && isSeenThrough(main) ? {program: main.program, package: inPackage} : undefined;
    const ranked = main && blamed && withBlame(main, blamed);
    const story = {...parts.story, ...(ranked && {severity: severityOf(ranked), component: componentOf(ranked)})};
    try {
      const folder = claimFolder(folderFor(failure), run.record);
      const record = join(folder, SMALL_FILE);
      const page = join(folder, 'index.html');
      const reproduce = replayLine({program, record});
      // Its seed alone draws another plan, so commands that repeat it must name the file.
      const own = planFileOverride(record, small.plan);
      // The failure of a member needs no finding of the intermediary to be selected.
      const engine = failure.isOfMember === true ? virtualEngineOf(small) : run.engine;
      const overrides = [own, ...overridesFor(engine)];
      writeText(record, encodeRunRecord(withCommit({...small, rate, overrides, ...(blamed && {blamed})})));
      const places = [
        {label: reproductionTitle(story.small.isUnfinished).toLowerCase(), href: SMALL_FILE},
        {label: 'original run', href: RUN_PAGE_FILE},
        ...campaignLinks(folder),
      ];
      const commands = binaryCommandsFor(small, {program, record});
      const {paths: logs, shown} = saveLogs(parts, folder);
      const links = {replay: reproduce, places, trace: traceLine({program, record}), ...commands, logs: shown};
      writeText(page, await renderStoryPage(story, links));
      await writeRunPage(run.record, folder, program);
      const shrink = `${program} explain ${shellWord(record)} --out ${shellWord(join(folder, 'smaller'))}`;
      const onModel = story.binary?.model?.cause;
      return {
        story,
        failure: onModel?.kind === 'known-bug' ? {...failure, bugsOnModel: onModel.ids} : failure,
        rate,
        lines: storyLines(story, {page, reproduce, shrink, ...commands, logs}),
        page,
        ...commands,
      };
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
  const path = join(folder, RUN_PAGE_FILE);
  const recordPath = join(folder, RECORD_FILE);
  const isSaved = existsSync(recordPath);
  if (isSaved && existsSync(path)) return writeText(path, linkExplanation(readText(path), 'index.html'));
  const observed = isWorthObserving(record) ? observedRun(record, recordPath) : undefined;
  const steps = observed === undefined ? recordedSteps(record) : stepsForPage(record, observed.steps);
  if (!isSaved) {
    writeText(recordPath, encodeRunRecord(record));
    writeMemberLogs(record, folder, observed?.logs);
  }
  writeText(path, linkExplanation(await renderRunPage(record, {program, record: recordPath}, steps), 'index.html'));
}

/** Why the run of a record cannot be explained; undefined: it can. */
export function obstacleToExplain({overrides = [], verdict, findings}: RunRecord): string | undefined {
  const why = findings.find(({kind}) => kind === verdict)?.message;
  if (verdict !== 'violation')
    return `this run has the verdict ${verdict}${why === undefined ? '' : ` (${why})`}, so there is no failure to explain`;
  return isRepeatable({overrides}) ? undefined : 'this run was made by real binaries: run it in the simulation';
}

/** Explains a run that this version repeats exactly. Undefined: it does not fail a second time. */
export async function explainRecord(
  record: RunRecord,
  path: string,
  out: string | FolderFor,
  output: UserOutput,
  known: Known = {},
): Promise<ExplainedRun | undefined> {
  const folderFor: FolderFor = typeof out === 'string' ? () => ({wanted: out, otherwise: runFolder(out, record)}) : out;
  if (!isCasePlan(record.plan)) {
    const run = failedRunIn(record, parseRecordedPlan(record.plan, path));
    return run && explainPlanRun(run, path, folderFor, output, known);
  }
  const claim = (failure: Diagnosis): string => claimedFolder(folderFor(failure), record);
  const finding = mainFinding(record);
  if (finding && (finding.check === 'program' || isRaceOfProgram(finding, record)) && isServedPlan(record.plan)) {
    const failure = {plant: record.plant, cure: undefined, certainty: 'unknown'} as const;
    const place = {program: output.program, record: path};
    return {...(await explainServedProgram(record, finding, claim(failure), place)), failure};
  }
  return explainCase(record, path, claim, output, known.changed).finally(output.progress.clear);
}

function claimedFolder(choice: FolderChoice, record: RunRecord): string {
  try {
    return claimFolder(choice, record);
  } catch (error) {
    throw new InputError(`${choice.wanted}: cannot write there: ${reasonOf(error)}; name another folder with --out`);
  }
}
