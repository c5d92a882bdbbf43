// cli/records/replay-fix.ts: `etcdsim replay RECORD --binary OTHER`: is the failure of the record fixed in that binary?
import {basename, dirname, join} from 'node:path';
import {must} from '../../base/assert.ts';
import {reasonOf} from '../../base/host/file-failure.ts';
import {writeText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {namedFileWith, whyOtherProcessor} from '../../cluster/binary/build-file.ts';
import {mainFinding} from '../../explain/cause/failure.ts';
import {PASSES_MAX, passesNeeded} from '../../explain/fix/rate.ts';
import {
  measuredRate,
  onOtherBuilds,
  type RecordedRun,
  type RecordOptions,
  reproductionOf,
} from '../../explain/fix/recorded-failure.ts';
import {type FixAnswer, FixTrials} from '../../explain/fix/try-fix.ts';
import {UNLIMITED} from '../../explain/repeat/budget.ts';
import {isChanged, withCommit} from '../../explain/repeat/code-commit.ts';
import {conclude} from '../../history/conclusion.ts';
import {isRace} from '../../history/findings/same-failure.ts';
import {type Build, buildsIn, choiceOf, planFileOverride} from '../../history/overrides.ts';
import {encodeRunRecord} from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {tellingParts} from '../../history/situation.ts';
import {counted, listed} from '../../reports/format.ts';
import {debugLine, shellWord} from '../../reports/reproduce.ts';
import {exitCodeOf} from '../exit-code.ts';
import {programName} from '../program-name.ts';
import {progressLine} from './repeat.ts';
import {refuseRate} from './replay-bisect.ts';

const RUN_COUNT_MIN = 20;

const LABELS: Readonly<Record<FixAnswer<RecordedRun>['verdict'], string>> = {
  fixed: 'FIXED',
  'still-fails': 'STILL FAILS',
  'fails-otherwise': 'ANOTHER FAILURE',
  undecided: 'UNDECIDED',
};

export interface FixQuestion {
  readonly recorded: RunRecord;
  readonly path: string;
  /** By release. */
  readonly others: Readonly<Record<string, Build>>;
  readonly json: boolean;
  /** Another failure says nothing about the commit that `git bisect` seeks. */
  readonly isBisecting: boolean;
}

/** Returns the exit code. Throws InputError. */
export async function replayOnOther({recorded, path, others, json, isBisecting}: FixQuestion): Promise<number> {
  const plain = Object.values(others).find(({hasRaceDetector}) => hasRaceDetector !== true);
  if (isRace(must(mainFinding(recorded), 'the record has a failure')) && plain !== undefined)
    throw new InputError(`--binary ${plain.file}: the failure is a data race, which only a build with -race can show`);
  const moved = onOtherBuilds(recorded, others, path);
  const rate = await withProgress('measuring how often the recorded binary fails', path, (options) =>
    rateOf(recorded, options),
  );
  const neededCount = rate === undefined ? PASSES_MAX : passesNeeded(rate);
  const canTell = neededCount < PASSES_MAX;
  if (isBisecting && !canTell) refuseRate(rate, path);
  const {found, fix} = await withProgress('trying the other binary', path, async (options) => {
    const trials = new FixTrials(await reproductionOf({...moved, rate}, options));
    return {found: await trials.decide(() => (canTell ? neededCount : 0), RUN_COUNT_MIN), fix: trials};
  });
  const answer: typeof found = found.verdict === 'fixed' && !canTell ? {verdict: 'undecided'} : found;
  const record = 'run' in answer ? saved(answer.run.record, path) : undefined;
  const message = printable(sentenceOf(answer, fix, rate, path));
  const {verdict} = answer;
  const {runCount, counts} = fix;
  if (json)
    console.log(
      JSON.stringify({
        verdict,
        message,
        runCount,
        failedCount: counts.same,
        passedCount: counts.passes,
        before: rate,
        record,
      }),
    );
  else {
    console.log(`${LABELS[verdict]}  ${message}`);
    if (record !== undefined) console.log(`  debug  ${debugLine({program: programName(), record})}`);
  }
  if (verdict === 'fixed')
    return exitCodeOf(conclude('ok', {count: counts.passes, lack: 'no run has passed', advice: 'run it again'}));
  return exitCodeOf(
    verdict === 'undecided' || (verdict === 'fails-otherwise' && isBisecting) ? 'unknown' : 'violation',
  );
}

function withProgress<T>(what: string, place: string, work: (options: RecordOptions) => Promise<T>): Promise<T> {
  const progress = progressLine(what);
  let count = 0;
  return work({place, budget: UNLIMITED, onRun: () => progress.show(counted(++count, 'run'))}).finally(progress.clear);
}

/** The rate of an edited plan may be another one. Undefined: it is not known, and a binary of the record is not at hand. */
async function rateOf(recorded: RunRecord, options: RecordOptions): Promise<RunRecord['rate']> {
  const stored = isChanged(recorded) ? undefined : recorded.rate;
  if (stored !== undefined && passesNeeded(stored) < PASSES_MAX) return stored;
  const isAtHand = Object.entries(buildsIn(recorded.overrides ?? []) ?? {}).every(
    ([name, build]) =>
      !recorded.releases.includes(name) ||
      (whyOtherProcessor(build) === undefined && namedFileWith(build.sha256, build.file) !== undefined),
  );
  return isAtHand ? measuredRate({...recorded, rate: undefined}, options) : stored;
}

function sentenceOf(
  answer: FixAnswer<RecordedRun>,
  {counts, runCount}: FixTrials<RecordedRun>,
  rate: RunRecord['rate'],
  path: string,
): string {
  if ('run' in answer) {
    const failure = `with seed ${answer.run.seed}: ${mainFinding(answer.run)?.message}`;
    return answer.verdict === 'still-fails'
      ? `in run ${runCount}, ${failure}`
      : `None of ${runCount} runs has the recorded failure, but ${counts.other} of them ${counts.other === 1 ? 'has' : 'have'} another one, first ${failure}`;
  }
  if (answer.verdict === 'undecided' && answer.why !== undefined) return `No run fails, but ${answer.why}.`;
  if (rate === undefined)
    return `0 of ${runCount} runs fail, but the record does not say how often they did before. Add its own binary as a second --binary.`;
  const numbers = `0 of ${runCount} runs fail; before, ${rate.failedCount} of ${rate.runCount} did.`;
  if (answer.verdict === 'undecided')
    return `${numbers} That is too rare to tell. To make it fail more often: ${programName()} explain ${shellWord(path)}`;
  const reached = listed(tellingParts(rate.situation)).replace(/^./, (letter) => letter.toUpperCase());
  return reached === ''
    ? numbers
    : `${numbers} ${reached} in ${counts.passes === runCount ? 'all' : counts.passes} of them.`;
}

/** Next to the given record. Undefined: it cannot be written, which does not change the answer. */
function saved({rate: _, ...run}: RunRecord, given: string): string | undefined {
  const path = join(dirname(given), `${basename(given, '.json')}-${run.digest.slice(0, 8)}.json`);
  const overrides = run.overrides?.map((one) =>
    choiceOf(one).kind === 'plan-file' ? planFileOverride(path, run.plan) : one,
  );
  try {
    writeText(path, encodeRunRecord(withCommit({...run, overrides})));
    return path;
  } catch (error) {
    console.error(`warning: ${reasonOf(error)}: the record of the failed run is not saved`);
    return undefined;
  }
}
