// baseline/experiments/after-failure.ts: tries a failure of a long run as experiments. A race that a long run meets once is too rare
// for statistics, but it shows every time if one of the same requests is held at the change while another one happens.
import type {Finding} from '../../history/findings/finding.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {timeOf} from '../runs/judge-pair.ts';
import {type Baseline, PairedRuns} from '../runs/paired-runs.ts';
import type {Action} from './actions/action.ts';
import {rankOfMeeting} from './actions/catalog.ts';
import {Judge} from './judge.ts';
import {Lab} from './lab.ts';
import {PartSearch} from './part-search.ts';
import {scheduleOf} from './schedule.ts';
import type {Subject} from './task.ts';
import type {Shown} from './tried.ts';
import {costOfUnit, distinctPlaces, RANK_MAX, type Unit, unitsOfPairs} from './units.ts';

/** What happened earlier is more likely its past than its trigger. */
const BEFORE_US = 2_000_000;
/** The holds of one round, in the units of costOf(), and the rounds. Together they take about half a CPU minute. */
const ROUND_COST = 5_000;
const ROUND_COUNT = 5;

/** The RPCs, faults and steps shortly before the finding, the latest first. */
async function kindsBefore(record: RunRecord, finding: Finding, baseline: Baseline): Promise<string[]> {
  const foundUs = timeOf(finding, record);
  const {view} = await new PairedRuns(record, baseline).onBuild();
  const all = [
    ...view.received.map(({method, sinceUs, atUs}) => ({kind: method, atUs: atUs > foundUs ? sinceUs : atUs})),
    ...record.timeline.flatMap((event) => (event.kind === 'fault' ? [{kind: event.fault, atUs: event.atUs}] : [])),
  ];
  const recent = all.filter(({atUs}) => atUs <= foundUs && atUs >= foundUs - BEFORE_US);
  return [...new Set(recent.sort((a, b) => b.atUs - a.atUs).map(({kind}) => kind))];
}

/** Undefined: none of them shows anything that the baseline cannot do. Throws InputError. */
export async function experimentFor(
  {record, finding}: {readonly record: RunRecord; readonly finding: Finding},
  subject: Subject,
  before: Baseline,
): Promise<Shown | undefined> {
  const kinds = await kindsBefore(record, finding, before);
  const schedule = scheduleOf(subject);
  const known = schedule.part(0);
  if (known === undefined || !schedule.isAimed) return undefined;
  const isRecent = ({kind, rank}: Action): boolean => rank === 0 && kinds.includes(kind);
  const distanceOf = ({pair, rank}: Unit): number =>
    rank * kinds.length + kinds.indexOf(pair?.first.kind ?? '') + kinds.indexOf(pair?.second?.kind ?? '');
  const units = known.reaches
    .filter(({action}) => isRecent(action))
    .flatMap((reach) => {
      const places = distinctPlaces(reach, known.places).filter(({rank}) => rank <= 1);
      const seconds = schedule.catalog.at(reach.site).filter(isRecent);
      return unitsOfPairs(reach, places, (member) =>
        seconds.map((second) => [second, Math.min(RANK_MAX - 1, rankOfMeeting(reach.action, second, member))] as const),
      );
    })
    .sort((a, b) => distanceOf(a) - distanceOf(b));
  const build = new Lab(subject.build, subject);
  const baseline = new Lab(before, {...subject, plant: undefined});
  const judge = new Judge(build, baseline, known.places, record.seed);
  const search = new PartSearch({build, baseline, judge, known, isAccepted: () => false});
  for (let round = 0; round < ROUND_COUNT && search.found === undefined && units.length > 0; round++) {
    let count = 0;
    for (let cost = 0; cost < ROUND_COST && count < units.length; count++) cost += costOfUnit(units[count] as Unit);
    search.make(units.splice(0, count), []);
  }
  return search.found;
}
