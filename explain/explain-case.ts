// explain/explain-case.ts: explains the failed run of a case for `explain`: writes a small case file, its run, and the page of the failure.

import {join} from 'node:path';
import {writeText} from '../base/host/files.ts';
import type {UserOutput} from '../base/host/user-output.ts';
import {InputError} from '../base/input-error.ts';
import {SMALL_FILE} from '../base/run-files.ts';
import {findPlant} from '../cluster/plants.ts';
import {overridesFor, virtualEngineOf} from '../history/engine.ts';
import {isExit} from '../history/findings/same-failure.ts';
import {encodeRunRecord} from '../history/record-text.ts';
import type {RunRecord} from '../history/run-record.ts';
import {storedSituation} from '../history/situation.ts';
import {isNamedCase} from '../library/file/named-case.ts';
import {runCaseFile} from '../library/file/run-file.ts';
import {isServedPlan} from '../library/journal/record.ts';
import {reproductionTitle} from '../reports/format.ts';
import {
  type BinaryCommands,
  binaryCommandsFor,
  optionsFor,
  repeatLine,
  replayLine,
  shellWord,
  traceLine,
} from '../reports/reproduce.ts';
import type {Story} from '../reports/story/story.ts';
import {renderStoryPage} from '../reports/story/story-page.ts';
import {shrinkText, storyLines} from '../reports/story/story-text.ts';
import {rateOfBinary, saveLogs, withBinaryParts, withRate} from './binary-story.ts';
import {diagnose} from './cause/diagnose.ts';
import type {Diagnosis} from './cause/failure.ts';
import type {Verdict} from './cause/proof.ts';
import {repeatableOf} from './cause/record-repeatable.ts';
import {without} from './cause/repeatable.ts';
import {withPlaces} from './fix/moved-places.ts';
import {Budget, explanationEvents} from './repeat/budget.ts';
import {withCommit} from './repeat/code-commit.ts';
import {campaignLinks} from './repeat/run-folder.ts';
import {shrinkCode} from './shrink/shrink-code.ts';
import type {CaseShrinkLimits} from './shrink/shrink-journal.ts';
import type {SmallCase} from './shrink/small-case.ts';
import {smallCaseOf} from './shrink/small-case.ts';
import {caseStory} from './story/case-story.ts';

const TRIES_MAX = 300;
/** Of the budget. The rest, and what the search for the cause does not need, is for the shrinker. */
const CAUSE_SHARE = 2 / 3;
const SMALL_CASE = 'small.case.yaml';

/** `file` is absent if an assertion has failed: the user's own file remains the way to reproduce that. */
type Small = Pick<SmallCase, 'record' | 'tries' | 'isEarly'> & Partial<Pick<SmallCase, 'file'>>;

interface ExplainedCase extends BinaryCommands {
  readonly story: Story;
  readonly failure: Diagnosis;
  /** Of the case itself, which is what a later campaign runs. */
  readonly rate: RunRecord['rate'];
  readonly lines: readonly string[];
  readonly page: string;
}

/** Writes `small.case.yaml`, `small.json` and `index.html` to the folder that `folderFor` chooses. */
export async function explainCase(
  record: RunRecord,
  path: string,
  folderFor: (failure: Diagnosis) => string,
  {program, progress}: UserOutput,
  changed?: readonly string[],
): Promise<ExplainedCase | undefined> {
  progress.show('looking for the cause');
  // A record from another machine has no code, but its journal can be made smaller.
  const source = record.scenario.replace(/#\d+$/, '');
  const isServed = isServedPlan(record.plan);
  const missingFile = isServed || isNamedCase(source) ? undefined : source;
  const events = explanationEvents(virtualEngineOf(record));
  const causeIn = async (run: RunRecord): Promise<Verdict> =>
    diagnose(await repeatableOf(run, path), new Budget(events * CAUSE_SHARE));
  const budget = new Budget(events);
  let known = isServed || missingFile !== undefined ? undefined : await causeIn(record);
  const small = await smallCase(record, path, {
    triesMax: TRIES_MAX,
    budget,
    causes: without(known?.diagnosis.cure).fixes ?? [],
    onTry: (tries) => progress.show(shrinkText(tries, TRIES_MAX)),
  });
  // Each run of a served cluster takes seconds, so its cause is searched in the small run.
  if (isServed && typeof small !== 'string') known = await causeIn(small.record);
  const failure = known?.diagnosis ?? {plant: record.plant, cure: undefined, certainty: 'unknown', isUndecided: true};
  const folder = folderFor(failure);
  const file = join(folder, SMALL_CASE);
  if (typeof small !== 'string' && small.file?.text !== undefined) writeText(file, small.file.text);
  const isVerified = typeof small !== 'string' && small.file?.isVerified === true;
  const run =
    typeof small === 'string' ? record : isVerified ? await smallRunOf(file, record) : withCommit(small.record);
  const runPath = join(folder, SMALL_FILE);
  // The first run of a sample is the one that has failed.
  const ofCase = known && {
    runCount: known.sample.runs - 1,
    failedCount: known.sample.failing.length - 1,
    ...storedSituation([]),
  };
  const rate = isVerified || ofCase === undefined ? await rateOfBinary(run, runPath) : ofCase;
  writeText(runPath, encodeRunRecord({...run, rate: withPlaces(rate, run)}));
  const command = repeatLine(record, {program, record: path});
  const trials = typeof small === 'string' ? 0 : small.tries;
  const isMinimal = typeof small !== 'string' && !small.isEarly;
  const told = caseStory({
    original: record,
    small: run,
    known,
    missingFile,
    isMinimal,
    listsActions: true,
    trials,
    command,
    place: runPath,
  });
  if (told === undefined) return undefined;
  const parts = await withBinaryParts(withRate(told, rate), {original: record, small: run, changed});
  const {story} = parts;
  const {paths: logs, shown} = saveLogs(parts, folder);
  const page = join(folder, 'index.html');
  const replay = replayLine({program, record: runPath});
  const commands = binaryCommandsFor(run, {program, record: runPath});
  const places = isVerified ? [{label: reproductionTitle(!isMinimal).toLowerCase(), href: SMALL_CASE}] : [];
  writeText(
    page,
    await renderStoryPage(story, {
      replay,
      places: [...places, ...campaignLinks(folder)],
      trace: traceLine({program, record: runPath}),
      ...commands,
      logs: shown,
    }),
  );
  const reproduce = isVerified ? [`${program} run ${shellWord(file)}`, ...optionsFor(run)].join(' ') : replay;
  return {
    story,
    failure,
    rate: ofCase,
    page,
    ...commands,
    lines: [...storyLines(story, {page, reproduce, ...commands, logs}), ...noteOn(small, file)],
  };
}

/** The run of the small case file: with the same defect and engine, and without what else the user had changed. */
async function smallRunOf(file: string, record: RunRecord): Promise<RunRecord> {
  const {plant} = record;
  const defect = plant === undefined ? undefined : {name: plant, defects: findPlant(plant).defects};
  return withCommit(
    await runCaseFile(file, {seed: undefined, plant: defect, overrides: overridesFor(virtualEngineOf(record))}),
  );
}

/** The small case, or why there is none. */
async function smallCase(record: RunRecord, path: string, limits: CaseShrinkLimits): Promise<Small | string> {
  try {
    // Without the code of the case, the general checks report a member that exits at its start.
    if (record.findings.some((one) => one.kind === 'violation' && (one.check !== 'expectation' || isExit(one))))
      return await smallCaseOf(record, path, limits);
    if (isServedPlan(record.plan))
      return 'etcd has kept its guarantees, and the record does not have the code that failed';
    return await shrinkCode(record, limits);
  } catch (error) {
    if (error instanceof InputError) return error.message;
    throw error;
  }
}

function noteOn(small: Small | string, file: string): string[] {
  if (typeof small === 'string') return [`The run could not be shrunk: ${small}`];
  if (small.file === undefined) return [];
  const {text, isVerified, why} = small.file;
  if (text === undefined) return [`No case file could be written for it: ${why}`];
  return isVerified ? [] : [`${file} has the same steps, but does not fail in the same way`];
}
