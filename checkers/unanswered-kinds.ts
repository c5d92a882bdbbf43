// checkers/unanswered-kinds.ts: while nothing disturbs a cluster, each kind of request must succeed at some time.
// The checks of a history accept any request that fails, and those of progress are satisfied by one write and one read,
// so without this rule a build whose transactions all hang would pass.

import {canChange} from '../base/rpcs.ts';
import {SECOND_US} from '../base/time-units.ts';
import type {CallOutcome} from '../history/call-log.ts';
import {type Finding, finding} from '../history/findings/finding.ts';
import {isNoteAbout} from '../history/notes.ts';
import type {Outcome} from '../history/operation.ts';
import {FIRST_PLANNED_CLIENT} from '../history/program-log.ts';
import type {TimelineEvent} from '../history/timeline.ts';
import type {RunEvidence} from './run-evidence.ts';

/** Fewer can be bad luck, as in the first election. */
const FAILURE_COUNT_MIN = 3;
/** A client that gives up earlier has not given etcd a fair chance. */
const WAIT_US_MIN = SECOND_US;

/** They wait for other clients by design, or take as long as the data needs. The v2 API has long polls. */
const MAY_WAIT = /^(Lock\/Lock|Election\/(Campaign|Observe)|Maintenance\/(Defragment|Snapshot)|V2\/.*)$/;
const TIMEOUT = /^DeadlineExceeded: |^Unavailable: etcdserver: request timed out|^Unknown: context deadline exceeded/;

interface Request {
  /** Only operations on keys have one. */
  readonly id?: number;
  readonly client: number;
  readonly kind: string;
  readonly callUs: number;
  readonly returnUs?: number | undefined;
  readonly outcome: Outcome | CallOutcome;
}

const disturbs = (event: TimelineEvent): boolean =>
  event.kind === 'fault' || event.kind === 'stop' || isNoteAbout(event, 'step');

/** Any other error is a rejection with a reason, such as a full quota, a missing permission or an unknown lease. */
function isUnanswered({id, callUs, returnUs, outcome}: Request, calmUntilUs: number): boolean {
  const hasWaited = Math.min(returnUs ?? calmUntilUs, calmUntilUs) - callUs >= WAIT_US_MIN;
  if (outcome.kind !== 'error') return outcome.kind === 'open' && hasWaited;
  if (TIMEOUT.test(outcome.error)) return hasWaited;
  // Older releases lack some methods, but none of those for keys.
  const isBroken =
    outcome.error.startsWith('Internal: ') || (id !== undefined && outcome.error.startsWith('Unimplemented: '));
  return isBroken && (returnUs ?? calmUntilUs) < calmUntilUs;
}

/** Failures count only before the first fault, exit or step of the operator. A success counts at any time. */
export function checkKindsAnswered(
  {operations, calls = [], timeline = [], through}: Pick<RunEvidence, 'operations' | 'calls' | 'timeline' | 'through'>,
  endUs: number,
): Finding[] {
  const calmUntilUs = [
    ...timeline.filter(disturbs).map(({atUs}) => atUs),
    // A cluster can lose its quorum or its leader through these, without any fault.
    ...calls.filter(({method}) => canChange(method, 'members', 'leader')).map(({callUs}) => callUs),
  ].reduce((first, atUs) => Math.min(first, atUs), endUs);
  const requests: Request[] = [
    ...operations.map((one) => ({...one, kind: one.request.kind})),
    ...calls.filter(({method}) => !MAY_WAIT.test(method)).map((one) => ({...one, kind: one.method})),
  ];
  const isOk = ({outcome}: Request): boolean => outcome.kind === 'ok';
  // Until then, the cluster may be starting. If it never serves, the rules of progress say so.
  const servesFromUs = requests
    .filter((one) => isOk(one) && one.id !== undefined)
    .reduce((first, {returnUs = endUs}) => Math.min(first, returnUs), endUs);
  return [...Map.groupBy(requests, ({kind}) => kind)].flatMap(([request, all]) => {
    if (all.some(isOk)) return [];
    const since = (one: Request): Request => ({...one, callUs: Math.max(one.callUs, servesFromUs)});
    const failed = all.filter((one) => (one.returnUs ?? endUs) > servesFromUs && isUnanswered(since(one), calmUntilUs));
    const [first] = failed;
    if (first === undefined || failed.length < FAILURE_COUNT_MIN) return [];
    const {id, outcome, returnUs = calmUntilUs} = first;
    const error = outcome.kind === 'error' ? outcome.error : undefined;
    const place = {atUs: returnUs, ...(id === undefined ? {} : {operations: [id]})};
    const program = failed.every(({client}) => client >= FIRST_PLANNED_CLIENT) ? through : undefined;
    return [
      finding('kind-never-succeeds', {request, count: failed.length, total: all.length, error, program, ...place}),
    ];
  });
}
