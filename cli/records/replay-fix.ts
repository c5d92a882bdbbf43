// cli/records/replay-fix.ts: `etcdsim replay RECORD --binary OTHER`: is the failure of the record fixed in that binary?

import {basename, dirname, join} from 'node:path';
import {reasonOf} from '../../base/host/file-failure.ts';
import {writeText} from '../../base/host/files.ts';
import {printable} from '../../base/printable.ts';
import {mainFinding} from '../../explain/cause/failure.ts';
import {
  placesAfter,
  rateOf,
  requireRunnable,
  withDoubts,
  withOwnPrograms,
} from '../../explain/fix/on-other-programs.ts';
import {withReplacement} from '../../explain/fix/other-build.ts';
import {isOldFailure, type OtherFailure, OtherFailures} from '../../explain/fix/other-failures.ts';
import {PASSES_MAX, passesNeeded} from '../../explain/fix/presence.ts';
import {areProgramsAtHand} from '../../explain/fix/record-programs.ts';
import {type RecordedRun, type RecordOptions, reproductionOf} from '../../explain/fix/recorded-failure.ts';
import {nameOf, type Replacement} from '../../explain/fix/replace-programs.ts';
import {type FixAnswer, FixTrials} from '../../explain/fix/try-fix.ts';
import {UNLIMITED} from '../../explain/repeat/budget.ts';
import {withCommit} from '../../explain/repeat/code-commit.ts';
import {conclude} from '../../history/conclusion.ts';
import {choiceOf, planFileOverride} from '../../history/overrides.ts';
import {encodeRunRecord} from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {describePart, readSituation, tellingParts} from '../../history/situation.ts';
import {counted, listed} from '../../reports/format.ts';
import {debugLine, shellWord} from '../../reports/reproduce.ts';
import {exitCodeOf} from '../exit-code.ts';
import {progressLine} from '../output/progress-line.ts';
import {programName} from '../program-name.ts';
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
  readonly replacement: Replacement;
  readonly json: boolean;
  /** Another failure says nothing about the commit that `git bisect` seeks. */
  readonly isBisecting: boolean;
}

/** Returns the exit code. Throws InputError. */
export async function replayOnOther({recorded, path, replacement, json, isBisecting}: FixQuestion): Promise<number> {
  requireRunnable(recorded, replacement);
  const places = placesAfter(recorded, replacement);
  const variants = withReplacement(recorded, replacement, places.moved, path);
  const rate = await withProgress('measuring how often the recorded binary fails', path, (options) =>
    rateOf(recorded, replacement, options),
  );
  const neededCount = rate === undefined ? PASSES_MAX : passesNeeded(rate);
  const canTell = neededCount < PASSES_MAX;
  if (isBisecting && !canTell) refuseRate(rate, path);
  const failures = new OtherFailures();
  const {found, fix} = await withProgress('trying the other binary', path, async (options) => {
    const rated = variants.map((one) => ({...one, rate}));
    const trials = new FixTrials(failures.asideFrom(await reproductionOf(rated, options), recorded));
    return {found: await trials.decide(() => (canTell ? neededCount : 0), RUN_COUNT_MIN), fix: trials};
  });
  const answer = withDoubts(found, canTell, places);
  const others = 'run' in answer ? [] : await judgedOthers(failures.all, {recorded, path, replacement});
  const suspect = others.find(({age}) => age !== 'old');
  const failed = 'run' in answer ? answer.run : suspect?.run;
  const record = failed && saved(failed.record, path);
  const {replaced, kept, missing} = replacement;
  // The fix may be in a program that did not run.
  const isOpen = answer.verdict === 'still-fails' && missing.length > 0;
  const recordedFailure = isOpen ? 'undecided' : answer.verdict;
  const verdict = suspect === undefined ? recordedFailure : 'fails-otherwise';
  const own = isOpen ? missingSentence(missing) : sentenceOf(answer, fix, rate, path);
  const message = printable(suspect === undefined ? own : withOtherSentence(answer, fix, suspect));
  const {runCount, counts} = fix;
  if (json)
    console.log(
      JSON.stringify({
        verdict,
        message,
        recordedFailure,
        otherFailures: others.map(({run, finding, runCount, age}) => ({
          age,
          seed: run.seed,
          runCount,
          message: finding.message,
        })),
        runCount,
        failedCount: counts.same,
        passedCount: counts.passes,
        before: rate,
        record,
        replaced: filesOf(replaced),
        notReplaced: filesOf(kept),
      }),
    );
  else {
    console.log(`${LABELS[verdict]}  ${message}`);
    for (const other of others) console.log(printable(otherLine(other)));
    if (kept.length > 0) console.log(`  Replaced: ${namesOf(replaced)}. Not replaced: ${namesOf(kept)}.`);
    if (record !== undefined) console.log(`  debug  ${debugLine({program: programName(), record})}`);
  }
  if (verdict === 'fixed')
    return exitCodeOf(conclude('ok', {count: counts.passes, lack: 'no run has passed', advice: 'run it again'}));
  return exitCodeOf(
    verdict === 'undecided' || (verdict === 'fails-otherwise' && isBisecting) ? 'unknown' : 'violation',
  );
}

/** `unknown`: the recorded programs are not at hand. */
type JudgedOther = OtherFailure & {readonly age: 'old' | 'maybe-new' | 'unknown'};

async function judgedOthers(
  others: readonly OtherFailure[],
  {recorded, path, replacement}: Pick<FixQuestion, 'recorded' | 'path' | 'replacement'>,
): Promise<JudgedOther[]> {
  if (!areProgramsAtHand(recorded)) return others.map((one) => ({...one, age: 'unknown'}));
  const judged: JudgedOther[] = [];
  for (const other of others) {
    const isOld = await isOldFailure(other, withOwnPrograms(recorded, replacement, path), path);
    judged.push({...other, age: isOld ? 'old' : 'maybe-new'});
  }
  return judged;
}

const AGES: Readonly<Record<JudgedOther['age'], string>> = {
  old: 'Old, because the recorded build has it too',
  'maybe-new': 'May come from the fix, because the recorded build has not shown it',
  unknown: 'May come from the fix; to compare, add the recorded binary as a second --binary',
};

const otherLine = ({age, run, finding, runCount}: JudgedOther): string =>
  `  ${AGES[age]} (${counted(runCount, 'run')}, first with seed ${run.seed}): ${finding.message}`;

function withOtherSentence(
  answer: FixAnswer<RecordedRun>,
  {runCount}: FixTrials<RecordedRun>,
  other: JudgedOther,
): string {
  const own = answer.verdict === 'fixed' ? 'so it is fixed' : 'which does not show yet that it is fixed';
  return `None of ${runCount} runs has the recorded failure, ${own}. But the run with seed ${other.run.seed} has another one.`;
}

const filesOf = (programs: Replacement['kept']): string[] => [...new Set(programs.map(({file}) => file))];
const namesOf = (programs: Replacement['kept']): string => listed([...new Set(programs.map(nameOf))]);

const missingSentence = (missing: Replacement['missing']): string =>
  `The failure is still there, but ${namesOf(missing)} of the recorded build ran again, so a fix in that code was not tried. ` +
  'Add the new file with --binary, or the recorded one if it is to stay.';

function withProgress<T>(what: string, place: string, work: (options: RecordOptions) => Promise<T>): Promise<T> {
  const progress = progressLine(what);
  let count = 0;
  return work({place, budget: UNLIMITED, onRun: () => progress.show(counted(++count, 'run'))}).finally(progress.clear);
}

function sentenceOf(
  answer: FixAnswer<RecordedRun>,
  {counts, runCount}: FixTrials<RecordedRun>,
  rate: RunRecord['rate'],
  path: string,
): string {
  if ('run' in answer) return `in run ${runCount}, with seed ${answer.run.seed}: ${mainFinding(answer.run)?.message}`;
  if (answer.verdict === 'undecided' && answer.why !== undefined) return `No run fails, but ${answer.why}.`;
  if (rate === undefined)
    return `0 of ${runCount} runs fail, but the record does not say how often they did before. Add its own binary as a second --binary.`;
  const numbers = `0 of ${runCount} runs fail; before, ${rate.failedCount} of ${rate.runCount} did.`;
  if (answer.verdict === 'undecided')
    return `${numbers} That is too rare to tell. To make it fail more often: ${programName()} explain ${shellWord(path)}`;
  const reached = listed(tellingParts(readSituation(rate)).map(describePart)).replace(/^./, (letter) =>
    letter.toUpperCase(),
  );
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
