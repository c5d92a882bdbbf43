// runs/bisect/record-judge.ts: whether a release or a build has the failure of a record. explain/fix/ decides that.
// Guarantee: `present` needs the same failure. A build with another one, which the recorded build lacks, is `unknown`,
// because that could be the same bug in another form.
import {setImmediate as nextTurn} from 'node:timers/promises';
import {must} from '../../base/assert.ts';
import {HostLimit, InputError} from '../../base/input-error.ts';
import {mainFinding} from '../../explain/cause/failure.ts';
import type {FoundPlaces} from '../../explain/fix/moved-places.ts';
import {
  placesAfter,
  rateOf,
  requireRunnable,
  withDoubts,
  withOwnPrograms,
} from '../../explain/fix/on-other-programs.ts';
import {type OtherRelease, withReplacement} from '../../explain/fix/other-build.ts';
import {isOldFailure, type OtherFailure, OtherFailures} from '../../explain/fix/other-failures.ts';
import type {Presence} from '../../explain/fix/presence.ts';
import {PASSES_MAX, passesNeeded} from '../../explain/fix/presence.ts';
import {areProgramsAtHand, programsOf, releasesRunIn, startedIn} from '../../explain/fix/record-programs.ts';
import {measuredRate, type RecordOptions, reproductionOf} from '../../explain/fix/recorded-failure.ts';
import {nameOf, type Replacement, replacePrograms} from '../../explain/fix/replace-programs.ts';
import {FixTrials} from '../../explain/fix/try-fix.ts';
import {UNLIMITED} from '../../explain/repeat/budget.ts';
import {exactSymptomOf} from '../../history/findings/same-failure.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {listed} from '../../reports/format.ts';
import {minorOf} from '../../server-core/release/release.ts';

export interface Judgement {
  readonly presence: Presence;
  /** The message of the failure, or why there is no answer. */
  readonly reason: string;
}

export interface JudgeOptions {
  /** With other seeds than before, of which more have shifted times. */
  readonly isConfirmation?: boolean;
  readonly isOver?: () => boolean;
}

const RUN_COUNT_MIN = {step: 3, confirmation: 10} as const;
/** More than one judgement can use. */
const SEEDS_APART = 10 * PASSES_MAX;

const unknown = (reason: string): Judgement => ({presence: 'unknown', reason});

interface Variants {
  readonly records: readonly RunRecord[];
  readonly places: FoundPlaces;
  readonly missing: Replacement['missing'];
}

export class RecordJudge {
  readonly record: RunRecord;
  private readonly options: RecordOptions;
  private readonly own: Pick<Replacement, 'programs'>;
  /** By symptom: does the recorded build have this other failure too? */
  private readonly isOld = new Map<string, boolean>();
  private rate: RunRecord['rate'];

  private constructor(record: RunRecord, path: string) {
    this.record = record;
    this.options = {place: path, budget: UNLIMITED};
    this.own = {programs: startedIn(record).map((program) => ({of: program, by: program}))};
  }

  /** It measures how often the record fails, unless that says so itself. Throws InputError. */
  static async open(record: RunRecord, path: string): Promise<RecordJudge> {
    const judge = new RecordJudge(record, path);
    judge.rate = await rateOf(record, judge.own, judge.options);
    return judge;
  }

  /** Without the recorded build, it is known only once another build has shown the failure. */
  get hasRate(): boolean {
    return this.rate !== undefined;
  }

  get passesNeeded(): number {
    return this.rate === undefined ? PASSES_MAX : passesNeeded(this.rate);
  }

  /** Undefined: passing runs can show that a build lacks the failure. */
  get whyNoAbsence(): string | undefined {
    const {rate} = this;
    if (rate === undefined) return 'the record does not say how often it fails, and no build at hand has shown it';
    return this.passesNeeded < PASSES_MAX
      ? undefined
      : `it fails with only ${rate.failedCount} of ${rate.runCount} seeds, so no build can be shown to lack it`;
  }

  /** An upgrade needs its other releases too, so only one of the same minor can take a place in it. */
  fits(release: string): boolean {
    const releases = releasesRunIn(this.record);
    return releases.length === 1 || releases.some((one) => minorOf(one) === minorOf(release));
  }

  async judge(other: OtherRelease, options: JudgeOptions = {}): Promise<Judgement> {
    try {
      return await this.decide(this.variantsFor(other), options);
    } catch (error) {
      if (error instanceof InputError && !(error instanceof HostLimit)) return unknown(error.message);
      throw error;
    }
  }

  /** Throws InputError. */
  private variantsFor({release, build}: OtherRelease): Variants {
    const {record, options} = this;
    if (build === undefined) {
      const releases = releasesRunIn(record);
      const old = releases.findLast((one) => minorOf(one) === minorOf(release)) ?? must(releases[0], 'a run has one');
      const records = withReplacement(record, {builds: new Map([[old, {release}]]), programs: []}, {}, options.place);
      return {records, places: {moved: {}, doubt: undefined}, missing: []};
    }
    const given = {builds: {[release]: build}, files: [], folders: []};
    const replacement = replacePrograms(programsOf(record), given, options.place);
    requireRunnable(record, replacement);
    const places = placesAfter(record, replacement);
    const records = withReplacement(record, replacement, places.moved, options.place);
    return {records, places, missing: replacement.missing};
  }

  /** Throws InputError. */
  private async decide({records, places, missing}: Variants, options: JudgeOptions): Promise<Judgement> {
    const {isConfirmation = false, isOver = () => false} = options;
    const {rate, whyNoAbsence} = this;
    const others = new OtherFailures();
    const rated = records.map((one) => ({...one, rate}));
    const reproduction = others.asideFrom(await reproductionOf(rated, this.options), this.record);
    const trials = new FixTrials({
      ...reproduction,
      seed: (reproduction.seed + (isConfirmation ? SEEDS_APART : 0)) % Number.MAX_SAFE_INTEGER,
      isOver,
      // Runs block the thread, and signals and timers need their turn.
      run: (seed, isShifted) => nextTurn().then(() => reproduction.run(seed, isShifted)),
    });
    const canTell = whyNoAbsence === undefined;
    const runCountMin = isConfirmation || !canTell ? RUN_COUNT_MIN.confirmation : RUN_COUNT_MIN.step;
    const answer = withDoubts(
      await trials.decide(() => (canTell ? this.passesNeeded : 0), runCountMin),
      canTell,
      places,
    );
    if (answer.verdict === 'undecided') return unknown(answer.why ?? whyNoAbsence ?? 'too few seeds have passed');
    if (answer.verdict === 'fixed') return this.unlessOther(others.all);
    if (missing.length > 0) return unknown(`${listed(missing.map(nameOf))} of the recorded build ran again`);
    const failed = answer.run.record;
    if (!canTell) this.rate ??= await measuredRate({...failed, rate: undefined}, this.options);
    return {presence: 'present', reason: mainFinding(failed)?.message ?? ''};
  }

  private async unlessOther(others: readonly OtherFailure[]): Promise<Judgement> {
    const {record, own, options} = this;
    for (const other of others) {
      const symptom = exactSymptomOf(other.finding);
      const isOld =
        this.isOld.get(symptom) ??
        (areProgramsAtHand(record) &&
          (await isOldFailure(other, withOwnPrograms(record, own, options.place), options.place)));
      this.isOld.set(symptom, isOld);
      if (!isOld) return unknown(`another failure: ${other.finding.message}`);
    }
    return {presence: 'absent', reason: ''};
  }
}
