// runs/baseline/experiments/part-search.ts: makes some sets of experiments, has their odd outcomes examined, and keeps the findings with
// their records. Guarantee: the plan of each record passes on the baseline, apart from what that is known to have too.

import {narrowed} from '../../../base/halves.ts';
import type {Unexpected} from '../../../cluster/probes/experiments/experiment-schema.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import {isDifference} from '../../../history/findings/independent.ts';
import {signatureOf} from '../../../history/findings/same-failure.ts';
import type {RunRecord} from '../../../history/run-record.ts';
import {problemsOf} from '../runs/judge-pair.ts';
import {baselineHoldsOf} from './baseline-holds.ts';
import {unexpectedOf} from './comment.ts';
import type {Draft} from './draft.ts';
import {type Confirmed, Judge, type SetRun, type Suspect} from './judge.ts';
import type {Labs} from './lab.ts';
import {type Novelty, noveltyOfProblem, shows} from './novelty.ts';
import type {Places} from './places.ts';
import type {ExperimentSet} from './sets.ts';

/** Examining an outcome costs as much as dozens of experiments. */
const SUSPECTS_MAX = 12;
const NARROWING_TRIALS = 16;

export interface RecordedFinding {
  readonly record: RunRecord;
  readonly unexpected: Unexpected;
  /** Where a reviewer would put it: `file.go:12`. */
  readonly line: string | undefined;
}

/** `old`: the signatures of what the baseline has too. Such a failure in the same run must not make an intended change fail. */
export const isOnlyChanged = (problems: readonly Finding[], old: ReadonlySet<string>): boolean =>
  problems.every((one) => one.rule === 'changed-outcome' || old.has(signatureOf(one)));

interface SearchOptions extends Labs {
  readonly seed: number;
  readonly places: Places;
  readonly isAccepted?: (finding: Finding) => boolean;
  /** Only outcomes that break this rule are examined, and all other findings are accepted. */
  readonly rule?: Finding['rule'];
}

export class PartSearch {
  readonly runs: SetRun[] = [];
  /** Odd outcomes for which there was no time. */
  readonly unexamined: Suspect[] = [];
  /** Changed behaviour, which can be intended. */
  readonly changed: RecordedFinding[] = [];
  found: RecordedFinding | undefined;
  accepted: RecordedFinding | undefined;
  /** Without a baseline, a difference from the model fails no job, so the part goes on after one. */
  private readonly differing: RecordedFinding[] = [];
  private readonly options: SearchOptions;
  private readonly judge: Judge;

  constructor(options: SearchOptions) {
    const {build, baseline, places, seed} = options;
    this.options = options;
    this.judge = new Judge({
      build,
      baseline,
      seed,
      baselineHolds: baseline && baselineHoldsOf(build, baseline, places),
    });
  }

  /** The signatures of what the checks have found on the baseline. */
  get old(): ReadonlySet<string> {
    return this.judge.old;
  }

  /** The finding whose record the run of the campaign gets. */
  get shown(): RecordedFinding | undefined {
    return this.found ?? this.changed[0] ?? this.differing[0] ?? this.accepted;
  }

  get totals(): Labs['build']['totals'] {
    return this.options.build.totals;
  }

  /** `lines`: those to trace. */
  make(sets: readonly ExperimentSet[], lines: readonly string[]): void {
    const {judge} = this;
    const {rule} = this.options;
    const {runs, suspects} = judge.make(sets, lines);
    this.runs.push(...runs);
    let examinedCount = 0;
    for (const suspect of suspects) {
      if (rule !== undefined && !suspect.result.problems.some((one) => one.rule === rule)) continue;
      if (judge.noveltiesIn(suspect).length === 0 || this.isKnownChange(suspect) || this.isKnownDifference(suspect))
        continue;
      if (this.found !== undefined || examinedCount++ >= SUSPECTS_MAX) this.unexamined.push(suspect);
      else this.keep(judge.examine(suspect), suspect.set);
    }
  }

  /**
   * For drafts that are known to differ between the builds. Only what can fail the job is examined: a new finding of a check or
   * of the model, and an outcome after a fault or without a response.
   */
  judgeDrafts(drafts: readonly Draft[]): void {
    const {judge} = this;
    const sets = drafts.map((draft): ExperimentSet => ({distance: 0, sequences: [draft], lines: [], places: []}));
    for (const suspect of judge.make(sets, []).suspects)
      if (this.found === undefined && !this.isOnlyChange(suspect, () => true))
        this.keep(judge.examine(suspect), suspect.set);
  }

  /** An intended change can show in hundreds of experiments, and must not use up the examinations. */
  private isKnownChange(suspect: Suspect): boolean {
    const known = this.changed.map(({unexpected}) => unexpected.expectation);
    return known.length > 0 && this.isOnlyChange(suspect, (expectation) => known.includes(expectation));
  }

  private isKnownDifference({result: {problems}}: Suspect): boolean {
    const known = this.differing.flatMap(({record}) => problemsOf(record).map(signatureOf));
    return problems.length > 0 && problems.every((one) => known.includes(signatureOf(one)));
  }

  /** A state that only the model objects to can be one with which the member cannot start, or which it loses then. */
  private withRestart(confirmed: Confirmed): Confirmed {
    const {build, baseline} = this.options;
    const {problems} = confirmed.result;
    if (baseline !== undefined || problems.length === 0 || !problems.every(isDifference)) return confirmed;
    const draft: Draft = {...confirmed.draft, looks: 'restart'};
    const result = build.alone(draft, {seed: confirmed.seed});
    const violation = result.problems.find((one) => !isDifference(one));
    return violation === undefined ? confirmed : {...confirmed, draft, result, novelty: noveltyOfProblem(violation)};
  }

  private isOnlyChange(suspect: Suspect, fits: (expectation: string) => boolean): boolean {
    const {draft, result, reference} = suspect;
    const others = reference.results.map(({outcome}) => outcome);
    const isChange = (novelty: Novelty): boolean => {
      const {rule, expectation} = unexpectedOf(
        {draft, result, novelty, others, pair: undefined, baselineLineCount: 0},
        true,
      );
      return rule === 'changed-outcome' && fits(expectation);
    };
    return (
      result.problems.every((one) => this.old.has(signatureOf(one))) && this.judge.noveltiesIn(suspect).every(isChange)
    );
  }

  private keep(confirmed: Confirmed | undefined, set: ExperimentSet): void {
    const recorded = confirmed && this.recordOf(this.withRestart(confirmed));
    if (recorded === undefined) return;
    const {baseline, places, rule, isAccepted = (one: Finding): boolean => one.rule !== rule} = this.options;
    const held = confirmed?.draft.hold?.line;
    const changed = set.lines.find((name) => places.get(name)?.distance === 'changed');
    const finding = {
      ...recorded,
      line: held !== undefined && places.get(held)?.distance !== 'package' ? held : changed,
    };
    if (isOnlyChanged(problemsOf(finding.record), this.old)) this.changed.push(finding);
    else if (this.newIn(problemsOf(finding.record)).every(isAccepted)) this.accepted ??= finding;
    else if (baseline === undefined && finding.record.verdict === 'ok') this.differing.push(finding);
    else this.found = finding;
  }

  private newIn(problems: readonly Finding[]): Finding[] {
    return problems.filter((one) => !this.old.has(signatureOf(one)));
  }

  /** With only the options that it needs, and only the findings that the baseline lacks. */
  private recordOf(given: Confirmed): Omit<RecordedFinding, 'line'> | undefined {
    const {build, baseline} = this.options;
    const {seed, novelty} = given;
    let confirmed = given;
    const holds = (setting: Draft['site']['setting']): boolean => {
      const draft = {...given.draft, site: {...given.draft.site, setting}};
      const result = build.alone(draft, {seed});
      // Without an option, the baseline can do the same for a good reason.
      const isNew =
        shows(this.judge.outcomeOf(result), novelty) &&
        !shows(baseline?.alone({...draft, hold: undefined}, {seed}).outcome ?? {}, novelty);
      if (isNew) confirmed = {...given, draft, result};
      return isNew;
    };
    narrowed(given.draft.site.setting, holds, NARROWING_TRIALS);
    const {draft, result} = confirmed;
    const unexpected = unexpectedOf(confirmed, baseline !== undefined);
    // Behaviour that contradicts the model has its name from there, so one line accepts it for long runs too.
    const isOfModel =
      this.newIn(result.problems).some(isDifference) &&
      (unexpected.rule === 'changed-outcome' || baseline === undefined);
    const fields = {unexpected: isOfModel ? {...unexpected, results: {}} : unexpected};
    const record = build.record(build.planOf([draft], fields), {seed});
    const own = this.newIn(problemsOf(record)).map(signatureOf);
    const ofBaseline =
      baseline === undefined
        ? []
        : problemsOf(baseline.record(baseline.planOf([draft], fields), {seed})).map(signatureOf);
    return own.some((signature) => !ofBaseline.includes(signature)) ? {record, unexpected} : undefined;
  }
}
