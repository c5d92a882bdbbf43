// explain/shrink/run-size.ts: how large a run is, for the reader of its story and for the shrinker.

import {requestCountOf} from '../../cluster/clients/requests/request-schema.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {operatorSteps} from '../../reports/run/operator-steps.ts';
import type {RunSize} from '../../reports/story/story.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {repetitionCountOf} from '../../scenarios/plan/repetitions.ts';
import {type FailedRun, mainFinding} from '../cause/failure.ts';

/** Members that steps add count, too. */
export function sizeOf(record: RunRecord, plan: Plan): RunSize {
  const {statistics, members} = record;
  const {faults, steps, requests} = plan;
  if (steps.some(({kind}) => kind === 'audit')) return sizeOfAudit(record);
  return {
    faults: faults.length,
    steps: steps.length,
    members: members.length,
    operations: statistics.operationCount,
    ...(requests !== undefined && requests.length > 0 && {requests: requestCountIn(record, plan)}),
    ...(plan.repeat !== undefined && {repetitions: repetitionCountOf(plan)}),
  };
}

/** A run can end before it has sent all that its plan lists, and a listed request can be sent many times. Repetitions count once. */
function requestCountIn({operations, calls = [], watches = []}: RunRecord, plan: Plan): number {
  const {requests, traffic, repeat} = plan;
  const endUs = repeat === undefined ? plan.safetyUs : repeat.fromUs + repeat.everyUs;
  const drawn = operations.filter(({client, callUs}) => client < traffic.clientCount && callUs < endUs);
  const sentTimes = [...[...operations, ...calls].map(({callUs}) => callUs), ...watches.map(({openedUs}) => openedUs)];
  return Math.max(requestCountOf(requests) + drawn.length, sentTimes.filter((us) => us < endUs).length);
}

/** For plans that list their requests. A fault can take the place of many requests, so only the sum counts. */
export function isLarger(run: FailedRun, original: FailedRun): boolean {
  const sumOf = ({record, plan}: FailedRun): number =>
    plan.faults.length + plan.steps.length + requestCountIn(record, plan);
  return sumOf(run) > sumOf(original);
}

/** Its plan has one step for all that an audit does. */
function sizeOfAudit(record: RunRecord): RunSize {
  const {statistics, members, operations, calls = [], watches = []} = record;
  const endUs = mainFinding(record)?.atUs ?? statistics.simulatedUs;
  const steps = operatorSteps(record).filter(
    ({atUs, isWait, step}) => atUs <= endUs && !isWait && step.kind !== 'audit',
  );
  const faults = steps.filter(({step}) => step.kind === 'kill').length;
  return {
    faults,
    steps: steps.length - faults,
    members: members.length,
    operations: statistics.operationCount,
    requests: operations.length + calls.length + watches.length,
  };
}

/** The time of the first violation. */
export const failureUsOf = ({findings, statistics}: RunRecord): number =>
  Math.min(statistics.simulatedUs, ...findings.flatMap(({kind, atUs}) => (kind === 'violation' ? (atUs ?? []) : [])));
