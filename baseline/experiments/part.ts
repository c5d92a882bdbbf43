// baseline/experiments/part.ts: one part of the experiments, which is one run of a campaign: a few seconds of the systematic search,
// or drawn ones. Guarantee: it is a function of its task and its seed.
import {must} from '../../base/assert.ts';
import {Random} from '../../base/random.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {isDifference, signatureOf} from '../../history/findings/same-failure.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {Change} from '../change/change.ts';
import {problemsOf} from '../runs/judge-pair.ts';
import {unexpectedOf} from './comment.ts';
import {Draws, unitsFor} from './drawn.ts';
import {type Confirmed, Judge, type Made, type Suspect} from './judge.ts';
import {Lab, type LabOptions, type Side} from './lab.ts';
import {shows} from './novelty.ts';
import {type Part, Schedule} from './schedule.ts';
import {narrowed} from './settings-search.ts';
import {reachesIn} from './survey.ts';
import {type Tried, triedIn} from './tried.ts';
import type {Unit} from './units.ts';

export interface ExperimentsTask extends LabOptions {
  readonly build: Side;
  readonly baseline?: Side | undefined;
  readonly change?: Change | undefined;
  /** Counts from 0 over all shards. */
  readonly index: number;
}

export interface PartResult {
  readonly tried: Tried;
  /** Of its first finding that is not accepted, or else of an accepted one. Its plan has that experiment alone. */
  readonly record: RunRecord | undefined;
  readonly totals: Lab['totals'];
}

/** Each part with this remainder is drawn, because some mistakes need only the right arguments. */
const DRAWN = {oneIn: 4, remainder: 3} as const;
const DRAWN_COST = {sequences: 1_500, pairs: 2_500} as const;
/** Examining an outcome costs as much as dozens of experiments. */
const SUSPECTS_MAX = 12;
const NARROWING_TRIALS = 16;

/** The surveys take many seconds, and give the same result each time. */
let kept: {readonly key: string; readonly schedule: Schedule} | undefined;

function scheduleOf({index: _, ...task}: ExperimentsTask): Schedule {
  const key = JSON.stringify(task);
  if (kept?.key !== key)
    kept = {
      key,
      schedule: new Schedule(
        new Lab(task.build, task),
        task.baseline && new Lab(task.baseline, {...task, plant: undefined}),
        task.change,
      ),
    };
  return kept.schedule;
}

/** The number of a systematic part, or of the one before a drawn part. */
export const systematicNumberOf = (index: number): number => index - Math.floor((index + 1) / DRAWN.oneIn);

/** `isAccepted`: such a finding does not end the part. Throws InputError. */
export function makePart(task: ExperimentsTask, seed: number, isAccepted: (finding: Finding) => boolean): PartResult {
  const schedule = scheduleOf(task);
  const number = systematicNumberOf(task.index);
  const systematic = schedule.part(number);
  const known = systematic ?? must(schedule.all.at(-1), 'there is a part');
  const isDrawn = systematic === undefined || task.index % DRAWN.oneIn === DRAWN.remainder;
  const build = new Lab(task.build, task);
  const baseline = task.baseline && new Lab(task.baseline, {...task, plant: undefined});
  const search = new PartSearch({
    build,
    baseline,
    judge: new Judge(build, baseline, known.places, seed),
    isAccepted,
    known,
  });
  if (isDrawn)
    search.draw(
      new Draws({...schedule, release: task.build.release, places: known.places, random: Random.fromSeed(seed)}),
    );
  else search.make(known.units, []);
  const isLast = known.isPlanComplete && schedule.part(number + 1) === undefined;
  const place = {number: isDrawn ? undefined : number, partCount: isLast ? schedule.all.length : undefined};
  const isFirstOfSurvey = !isDrawn && schedule.part(number - 1)?.planned !== known.planned;
  const tried = triedIn({...search, ...place, known, isFirstOfSurvey});
  return {tried, record: search.found ?? search.accepted, totals: build.totals};
}

interface SearchOptions {
  readonly build: Lab;
  readonly baseline: Lab | undefined;
  readonly judge: Judge;
  readonly known: Part;
  readonly isAccepted: (finding: Finding) => boolean;
}

class PartSearch {
  readonly made: Made[] = [];
  /** Odd outcomes for which there was no time. */
  readonly unexamined: Suspect[] = [];
  readonly old: ReadonlySet<string>;
  found: RunRecord | undefined;
  accepted: RunRecord | undefined;
  private readonly options: SearchOptions;

  constructor(options: SearchOptions) {
    this.options = options;
    this.old = options.judge.old;
  }

  make(units: readonly Unit[], lines: readonly string[]): Made[] {
    const {judge, known} = this.options;
    const reached = new Set(known.reaches.flatMap((reach) => reach.lines.map(({line}) => line)));
    const unreached = [...known.places.values()].filter(
      ({name, distance}) => distance === 'changed' && !reached.has(name),
    );
    const {made, suspects} = judge.make(units, [...new Set([...lines, ...unreached.map(({name}) => name)])]);
    this.made.push(...made);
    let examinedCount = 0;
    for (const suspect of suspects) {
      if (judge.noveltiesIn(suspect).length === 0) continue;
      if (this.found !== undefined || examinedCount++ >= SUSPECTS_MAX) this.unexamined.push(suspect);
      else this.keep(judge.examine(suspect));
    }
    return made;
  }

  draw(draws: Draws): void {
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
    const pick = () => draws.pick(fresh.length > 0 && count++ % 2 === 0 ? fresh : leads);
    if (this.found === undefined)
      this.make(
        unitsFor(DRAWN_COST.pairs, () => draws.pair(pick())),
        [],
      );
  }

  private keep(confirmed: Confirmed | undefined): void {
    const record = confirmed && this.recordOf(confirmed);
    if (record === undefined) return;
    if (problemsOf(record).every(this.options.isAccepted)) this.accepted ??= record;
    else this.found = record;
  }

  /** With only the options that it needs, and only the findings that the baseline lacks. */
  private recordOf(given: Confirmed): RunRecord | undefined {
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
    return problemsOf(record).length > 0 ? record : undefined;
  }
}
