// runs/baseline/experiments/part-search.ts: makes some units of experiments, examines their odd outcomes, and keeps the findings with
// their records.
import type {Finding} from '../../../history/findings/finding.ts';
import {isDifference, signatureOf} from '../../../history/findings/same-failure.ts';
import {problemsOf} from '../runs/judge-pair.ts';
import {unexpectedOf} from './comment.ts';
import {type Draws, unitsFor} from './drawn.ts';
import {type Confirmed, Judge, type Made, type Suspect} from './judge.ts';
import type {Labs} from './lab.ts';
import {type Novelty, shows} from './novelty.ts';
import type {Part} from './schedule.ts';
import {narrowed} from './settings-search.ts';
import {reachesIn} from './survey.ts';
import type {Shown} from './tried.ts';
import type {Unit} from './units.ts';

const DRAWN_COST = {sequences: 1_500, pairs: 2_500} as const;
/** Examining an outcome costs as much as dozens of experiments. */
const SUSPECTS_MAX = 12;
const NARROWING_TRIALS = 16;

/** `old`: the signatures of what the baseline has too. Such a failure in the same run must not make an intended change fail. */
export const isOnlyChanged = (problems: readonly Finding[], old: ReadonlySet<string>): boolean =>
  problems.every((one) => one.rule === 'changed-outcome' || old.has(signatureOf(one)));

interface SearchOptions extends Labs {
  readonly seed: number;
  readonly known: Part;
  readonly isAccepted?: (finding: Finding) => boolean;
  /** Only outcomes that break this rule are examined, and all other findings are accepted. */
  readonly rule?: Finding['rule'];
}

export class PartSearch {
  readonly made: Made[] = [];
  /** Odd outcomes for which there was no time. */
  readonly unexamined: Suspect[] = [];
  readonly old: ReadonlySet<string>;
  /** Changed behaviour, which can be intended. */
  readonly changed: Shown[] = [];
  found: Shown | undefined;
  accepted: Shown | undefined;
  private readonly options: SearchOptions & {readonly judge: Judge};

  constructor(options: SearchOptions) {
    const {build, baseline, known, seed} = options;
    this.options = {...options, judge: new Judge(build, baseline, known.places, seed)};
    this.old = this.options.judge.old;
  }

  make(units: readonly Unit[], lines: readonly string[]): Made[] {
    const {judge, known, rule} = this.options;
    const reached = new Set(known.reaches.flatMap((reach) => reach.lines.map(({line}) => line)));
    const unreached = [...known.places.values()].filter(
      ({name, distance}) => distance === 'changed' && !reached.has(name),
    );
    const {made, suspects} = judge.make(units, [...new Set([...lines, ...unreached.map(({name}) => name)])]);
    this.made.push(...made);
    let examinedCount = 0;
    for (const suspect of suspects) {
      if (rule !== undefined && !suspect.result.problems.some((one) => one.rule === rule)) continue;
      if (judge.noveltiesIn(suspect).length === 0) continue;
      if (this.isKnownChange(suspect)) continue;
      if (this.found !== undefined || examinedCount++ >= SUSPECTS_MAX) this.unexamined.push(suspect);
      else this.keep(judge.examine(suspect), suspect.unit);
    }
    return made;
  }

  /** `holdsKnownPaths`: false while the systematic search does that. */
  draw(draws: Draws, holdsKnownPaths: boolean): void {
    const {reaches, places} = this.options.known;
    const leads = reaches.filter((reach) => draws.pathOf(reach) !== '');
    if (leads.length === 0) return;
    const paths = new Set(leads.map((reach) => draws.pathOf(reach)));
    const traced = [...places.values()]
      .filter((line) => leads.length > 0 && (line.distance === 'changed' || line.distance === 'function'))
      .map(({name}) => name);
    const made = this.make(
      unitsFor(DRAWN_COST.sequences, () => draws.sequence(draws.pick(leads))),
      traced,
    );
    const fresh = made
      .flatMap(({unit, sequences}) =>
        unit.sequences.flatMap((draft, at) => reachesIn(draft, sequences[at] ?? {reached: []})),
      )
      .toSorted((a, b) => a.at - b.at)
      .filter(
        (reach) => draws.pathOf(reach) !== '' && !paths.has(draws.pathOf(reach)) && paths.add(draws.pathOf(reach)),
      );
    let count = 0;
    const pick = () => draws.pick(fresh.length > 0 && (count++ % 2 === 0 || !holdsKnownPaths) ? fresh : leads);
    if (this.found === undefined && (holdsKnownPaths || fresh.length > 0))
      this.make(
        unitsFor(DRAWN_COST.pairs, () => draws.pair(pick())),
        [],
      );
  }

  /** An intended change can show in hundreds of experiments, and must not use up the examinations. */
  private isKnownChange(suspect: Suspect): boolean {
    const {draft, result, reference} = suspect;
    const others = reference.results.map(({outcome}) => outcome);
    const isKnown = (novelty: Novelty): boolean => {
      const {rule, expectation} = unexpectedOf(
        {draft, result, novelty, others, pair: undefined, baselineLineCount: 0},
        true,
      );
      return rule === 'changed-outcome' && this.changed.some(({unexpected}) => unexpected.expectation === expectation);
    };
    return (
      this.changed.length > 0 && result.problems.length === 0 && this.options.judge.noveltiesIn(suspect).every(isKnown)
    );
  }

  private keep(confirmed: Confirmed | undefined, unit: Unit): void {
    const recorded = confirmed && this.recordOf(confirmed);
    if (recorded === undefined) return;
    const {known, rule, isAccepted = (one: Finding): boolean => one.rule !== rule} = this.options;
    const isNew = (finding: Finding): boolean => !this.old.has(signatureOf(finding));
    const held = confirmed?.draft.hold?.line;
    const changed = unit.lines.find((name) => known.places.get(name)?.distance === 'changed');
    const shown = {
      ...recorded,
      line: held !== undefined && known.places.get(held)?.distance !== 'package' ? held : changed,
    };
    if (isOnlyChanged(problemsOf(shown.record), this.old)) this.changed.push(shown);
    else if (problemsOf(shown.record).filter(isNew).every(isAccepted)) this.accepted ??= shown;
    else this.found = shown;
  }

  /** With only the options that it needs, and only the findings that the baseline lacks. */
  private recordOf(given: Confirmed): Omit<Shown, 'line'> | undefined {
    const {build, baseline, judge} = this.options;
    const {seed, novelty} = given;
    let confirmed = given;
    const holds = (setting: typeof given.draft.site.setting): boolean => {
      const draft = {...given.draft, site: {...given.draft.site, setting}};
      const result = build.alone(draft, {seed});
      // Without an option, the baseline can do the same for a good reason.
      const isNew =
        shows(judge.outcomeOf(result), novelty) &&
        !shows(baseline?.alone({...draft, hold: undefined}, {seed}).outcome ?? {}, novelty);
      if (isNew) confirmed = {...given, draft, result};
      return isNew;
    };
    narrowed(given.draft.site.setting, holds, NARROWING_TRIALS);
    const {draft, result} = confirmed;
    const unexpected = unexpectedOf(confirmed, baseline !== undefined);
    const problems = result.problems.filter((one) => !judge.old.has(signatureOf(one)));
    // Behaviour that contradicts the model has its name from there, so one line accepts it for long runs too.
    const isOfModel = problems.some(isDifference) && (unexpected.rule === 'changed-outcome' || baseline === undefined);
    const plan = build.planOf([draft], {unexpected: isOfModel ? {...unexpected, results: {}} : unexpected});
    const record = build.record(plan, {seed});
    return problemsOf(record).length > 0 ? {record, unexpected} : undefined;
  }
}
