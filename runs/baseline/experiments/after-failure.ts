// runs/baseline/experiments/after-failure.ts: tries a failure of a long run as experiments. A race that a long run meets once is too rare
// for statistics, but it shows every time if one of the same requests is held at the change while another one happens.
import type {Finding} from '../../../history/findings/finding.ts';
import type {RunRecord} from '../../../history/run-record.ts';
import {timeOf} from '../runs/judge-pair.ts';
import {type Baseline, PairedRuns} from '../runs/paired-runs.ts';
import type {Action} from './actions/action.ts';
import {rankOfMeeting} from './actions/catalog.ts';
import {labsOf} from './lab.ts';
import {PartSearch} from './part-search.ts';
import {type Part, type Schedule, scheduleOf} from './schedule.ts';
import type {Subject} from './task.ts';
import type {Shown} from './tried.ts';
import {distinctPlaces, RANK_MAX, unitsOfPairs} from './units.ts';
import {Waiting} from './waiting.ts';

/** What happened earlier is more likely its past than its trigger. */
const BEFORE_US = 2_000_000;
/** The holds of one round, in the units of costOf(), and the rounds. Together they take about half a CPU minute. */
const ROUND_COST = 5_000;
const ROUND_COUNT = 5;

/** The RPCs and faults shortly before the finding. */
async function kindsBefore(record: RunRecord, finding: Finding, baseline: Baseline): Promise<Set<string>> {
  const foundUs = timeOf(finding, record);
  const {view} = await new PairedRuns(record, baseline).onBuild();
  const all = [
    ...view.received.map(({method, sinceUs, atUs}) => ({kind: method, atUs: atUs > foundUs ? sinceUs : atUs})),
    ...record.timeline.flatMap((event) => (event.kind === 'fault' ? [{kind: event.fault, atUs: event.atUs}] : [])),
  ];
  const recent = all.filter(({atUs}) => atUs <= foundUs && atUs >= foundUs - BEFORE_US);
  return new Set(recent.map(({kind}) => kind));
}

/** What the first surveys have found, up to the first one on three members if the run had several. */
function surveyedFor(schedule: Schedule, {members}: RunRecord): Part | undefined {
  for (let index = 0; ; index++) {
    const part = schedule.part(index);
    if (part === undefined || members.length === 1 || part.hasSurveyedPeers) return part;
  }
}

/**
 * Undefined: none of them breaks the same rule. What else they find says nothing about this failure, and the systematic
 * search reports it. Throws InputError.
 */
export async function experimentFor(
  {record, finding}: {readonly record: RunRecord; readonly finding: Finding},
  subject: Subject,
  before: Baseline,
): Promise<Shown | undefined> {
  const schedule = scheduleOf(subject);
  const known = schedule.isAimed ? surveyedFor(schedule, record) : undefined;
  if (known === undefined) return undefined;
  const kinds = await kindsBefore(record, finding, before);
  // The kind of a message on a stream follows the name of its RPC.
  const isRecent = ({rank, kind}: Action): boolean => rank === 0 && kinds.has(kind.replace(/ .*/, ''));
  const units = known.reaches
    .filter(({action}) => isRecent(action))
    .flatMap((reach) => {
      const places = distinctPlaces(reach, known.places).filter(({rank}) => rank <= 1);
      const seconds = schedule.catalog.at(reach.site).filter(isRecent);
      return unitsOfPairs(reach, places, (member) =>
        seconds.map((second) => [second, Math.min(RANK_MAX - 1, rankOfMeeting(reach.action, second, member))] as const),
      );
    });
  const waiting = new Waiting();
  for (const unit of units) waiting.add(unit);
  const labs = labsOf({...subject, baseline: before});
  const search = new PartSearch({...labs, seed: record.seed, known, rule: finding.rule});
  for (let round = 0; round < ROUND_COUNT && search.found === undefined; round++)
    search.make(waiting.take(ROUND_COST, RANK_MAX), []);
  return search.found;
}
