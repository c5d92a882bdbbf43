// explain/fix/on-other-programs.ts: what must be known before the runs of a record on other programs say anything: whether
// those can show its failure, where its holds are now, and how often it has failed. For `replay --binary` and `bisect`.

import {must} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import {locateProgram} from '../../cluster/engines/binary/program-file.ts';
import {isRace, isRaceOfProgram} from '../../history/findings/data-race.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {hasRaceDetector} from '../../sim/linux/executable/go-build.ts';
import {mainFinding} from '../cause/failure.ts';
import {isChanged} from '../repeat/code-commit.ts';
import {codeOfPlaces, type FoundPlaces, findPlaces, heldPlacesOf, lostPlace} from './moved-places.ts';
import {withReplacement} from './other-build.ts';
import {PASSES_MAX, passesNeeded} from './presence.ts';
import {areProgramsAtHand} from './record-programs.ts';
import {measuredRate, type RecordedRun, type RecordOptions, reproductionOf} from './recorded-failure.ts';
import type {Replacement} from './replace-programs.ts';
import type {FixAnswer} from './try-fix.ts';

/** Throws InputError if a program is not at hand, or cannot show the failure. */
export function requireRunnable(recorded: RunRecord, {builds, programs}: Replacement): void {
  for (const {by} of programs) locateProgram(by);
  const main = must(mainFinding(recorded), 'the record has a failure');
  if (!isRace(main)) return;
  const files = isRaceOfProgram(main, recorded)
    ? programs.filter(({of, by}) => of.sha256 !== by.sha256).map(({by}) => by.file)
    : [...builds.values()].map(({build}) => build.file);
  const plain = files.find((file) => !hasRaceDetector(file));
  if (plain !== undefined)
    throw new InputError(`--binary ${plain}: the failure is a data race, which only a build with -race can show`);
}

export function placesAfter(recorded: RunRecord, {builds}: Replacement): FoundPlaces {
  const known = codeOfPlaces(recorded);
  const found = findPlaces(known, (release) => builds.get(release)?.build);
  const unknown = heldPlacesOf(recorded).find(
    ({name, release}) => builds.has(release) && !known.some((one) => one.name === name),
  );
  const why = 'the record has only its line. Add the recorded binary as a second --binary';
  return unknown === undefined ? found : {...found, doubt: lostPlace(unknown.name, why)};
}

/** A failure counts wherever the hold was. Runs that pass count only if it was at its place, and luck is ruled out. */
export function withDoubts(
  answer: FixAnswer<RecordedRun>,
  canTell: boolean,
  {doubt}: FoundPlaces,
): FixAnswer<RecordedRun> {
  if ('run' in answer) return answer;
  if (doubt !== undefined) return {verdict: 'undecided', why: doubt};
  return answer.verdict === 'fixed' && !canTell ? {verdict: 'undecided'} : answer;
}

/** The rate of an edited plan may be another one. Undefined: it is not known, and a binary of the record is not at hand. */
export async function rateOf(
  recorded: RunRecord,
  replacement: Pick<Replacement, 'programs'>,
  options: RecordOptions,
): Promise<RunRecord['rate']> {
  const stored = isChanged(recorded) ? undefined : recorded.rate;
  if (!areProgramsAtHand(recorded)) return stored;
  const own = {...withOwnPrograms(recorded, replacement, options.place), rate: undefined};
  const isEnough = stored !== undefined && passesNeeded(stored) < PASSES_MAX;
  return isEnough && (await failsAsRecorded(own, options)) ? stored : measuredRate(own, options);
}

/** A later etcdsim can give the same bug another finding. By the stored rate, each build with the bug would then pass. */
async function failsAsRecorded(record: RunRecord, options: RecordOptions): Promise<boolean> {
  const reproduction = await reproductionOf([record], options);
  const runs = await reproduction.run(record.seed, false);
  return runs.some(({findings}) => findings.some(reproduction.isSame));
}

/** A case starts its programs by their paths, where the new ones may be by now. */
export function withOwnPrograms(
  recorded: RunRecord,
  {programs}: Pick<Replacement, 'programs'>,
  place: string,
): RunRecord {
  const own = {builds: new Map(), programs: programs.map(({of}) => ({of, by: of}))};
  return withReplacement(recorded, own, {}, place)[0] ?? recorded;
}
