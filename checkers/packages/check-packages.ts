// checkers/packages/check-packages.ts: judges what the callers of leasing, STM and naming saw by the revisions of the store.
// history/findings/rules/client-packages.ts has the source of each rule.
import {z} from 'zod';
import type {LoggedCall} from '../../history/call-log.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {LeftOutName} from '../../history/left-out.ts';
import type {Operation} from '../../history/operation.ts';
import {
  ATTEMPT_METHOD,
  attemptSchemaWith,
  INTERMEDIARY_CLIENT,
  packageCallsIn,
  stepsIn,
  VIEW_METHOD,
  viewSchemaWith,
} from '../../history/package-calls.ts';
import {hasEnd} from '../models/range-answer.ts';
import type {ReplayStore} from '../models/replay-store.ts';
import {checkAnswer, checkRepeatedWrites} from './answers.ts';
import {checkViews} from './endpoints.ts';
import {checkAttempt} from './stm.ts';

interface PackageEvidence {
  readonly calls: readonly LoggedCall[];
  readonly operations: readonly Operation[];
  /** All revisions, as members applied them. Undefined: they are not known. */
  readonly store: ReplayStore | undefined;
}

const attemptSchema = attemptSchemaWith(z.string());
const viewSchema = viewSchemaWith(z.string());

/** The keys of leasing, and those that name their owners, lie between these two. */
const LEASED = {key: '/leasing', end: '/leasing0'};

const bypassesLeasing = ({client, request}: Operation): boolean =>
  client !== INTERMEDIARY_CLIENT &&
  stepsIn(request).some((step) => {
    if (step.kind !== 'put' && step.kind !== 'delete-range') return false;
    const end = step.kind === 'put' ? undefined : step.end;
    return step.key < LEASED.end && (hasEnd(end) ? end === '\0' || end > LEASED.key : step.key >= LEASED.key);
  });

export function checkPackages({calls, operations, store}: PackageEvidence, leftOut: Set<LeftOutName>): Finding[] {
  const made = packageCallsIn(calls);
  if (made.length === 0) return [];
  if (store === undefined) {
    leftOut.add('packages');
    return [];
  }
  const bypassUs = operations.find(bypassesLeasing)?.callUs ?? Number.POSITIVE_INFINITY;
  const judged = made.filter(({name, returnUs = 0}) => name !== 'leasing' || returnUs < bypassUs);
  if (judged.length < made.length) leftOut.add('bypassed-leasing');
  const of = (wanted: string): LoggedCall[] => calls.filter(({method}) => method === wanted);
  const found = [
    ...judged.flatMap((call) => checkAnswer(call, operations, store) ?? []),
    ...checkRepeatedWrites(made, operations, store),
    ...of(ATTEMPT_METHOD).flatMap(
      ({request, callUs}) => checkAttempt(attemptSchema.parse(request), callUs, store) ?? [],
    ),
    ...checkViews(
      of(VIEW_METHOD).map(({request, callUs}) => ({...viewSchema.parse(request), atUs: callUs})),
      store,
    ),
  ];
  return found.filter(
    (one, at) => at === found.findIndex(({rule, detail}) => rule === one.rule && detail === one.detail),
  );
}
