// runs/baseline/experiments/after-failure.ts: tries a failure of a long run as experiments. A race that a long run meets once is too rare
// for statistics, but it shows every time if one of the same requests is held at the change while another one happens.

import type {Finding} from '../../../history/findings/finding.ts';
import {isIndependentViolation} from '../../../history/findings/independent.ts';
import {isSameFailure} from '../../../history/findings/same-failure.ts';
import type {RunRecord} from '../../../history/run-record.ts';
import {timeOf} from '../runs/judge-pair.ts';
import {type Baseline, PairedRuns} from '../runs/paired-runs.ts';
import type {Action} from './actions/action.ts';
import {distanceBetween} from './actions/catalog.ts';
import {labsOf} from './lab.ts';
import {PartSearch, type RecordedFinding} from './part-search.ts';
import {plannerOf} from './planner.ts';
import {ExperimentQueue} from './queue.ts';
import {DISTANCE_MAX, distinctPlaces, setsOfPairs} from './sets.ts';
import type {Subject} from './task.ts';
import type {Trace} from './trace.ts';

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

/**
 * Undefined: none of them breaks the same rule. What else they find says nothing about this failure, and the systematic
 * search reports it. Throws InputError.
 */
export async function experimentFor(
  {record, finding}: {readonly record: RunRecord; readonly finding: Finding},
  subject: Subject,
  before: Baseline,
): Promise<RecordedFinding | undefined> {
  const planner = plannerOf(subject);
  const {catalog, places} = planner;
  // The first part has only triggers on one member.
  const plan = planner.isAimed ? planner.part(record.members.length === 1 ? 0 : 1)?.plan : undefined;
  if (plan === undefined) return undefined;
  const kinds = await kindsBefore(record, finding, before);
  // The kind of a message on a stream follows the name of its RPC.
  const rpcOf = ({kind}: Action): string => kind.replace(/ .*/, '');
  const isRecent = (action: Action): boolean => action.rank === 0 && kinds.has(rpcOf(action));
  const concurrentFor = ({site, action}: Trace, member: string): (readonly [Action, number])[] =>
    catalog
      .at(site)
      .filter(isRecent)
      .map((second) => [second, Math.min(DISTANCE_MAX - 1, distanceBetween(action, second, member))]);
  const queue = new ExperimentQueue();
  for (const trace of plan.traces.filter(({action}) => kinds.has(rpcOf(action)))) {
    const near = distinctPlaces(trace, places).filter(({distance}) => distance <= 1);
    queue.add(setsOfPairs(trace, near, (member) => concurrentFor(trace, member)));
  }
  const labs = labsOf({...subject, baseline: before});
  // Independent findings that break one rule, as all data races do, are separate failures.
  const same = isIndependentViolation(finding)
    ? {isAccepted: (one: Finding): boolean => !isSameFailure(finding, one)}
    : {};
  const search = new PartSearch({...labs, seed: record.seed, places, rule: finding.rule, ...same});
  for (let round = 0; round < ROUND_COUNT && search.found === undefined; round++)
    search.make(queue.take(ROUND_COST), []);
  return search.found;
}
