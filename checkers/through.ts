// checkers/through.ts: which findings of a history rest on what a client or proxy of etcd has told its callers. They get
// the fact `program`. Whether it or a member is at fault, only a run without it can show (explain/cause/whose-bug.ts).

import type {Finding} from '../history/findings/finding.ts';
import {isIndependent} from '../history/findings/independent.ts';
import type {RuleName} from '../history/findings/rules.ts';
import {exactSignatureOf} from '../history/findings/same-failure.ts';
import {isNoteAbout} from '../history/notes.ts';
import {isReadOnly} from '../history/operation.ts';
import {FIRST_PLANNED_CLIENT} from '../history/program-log.ts';
import type {RunEvidence} from './run-evidence.ts';

const NOT_BELIEVED = {kind: 'error', error: 'Unavailable: the response is left out', effect: 'unknown'} as const;

/** As if no caller had got a response through the intermediary. A lease does not say who has renewed it, so none is kept. */
function directEvidence(evidence: RunEvidence): RunEvidence {
  const {operations, calls, watches, timeline, through, firstCallerThrough = FIRST_PLANNED_CLIENT} = evidence;
  const isDirect = ({client}: {readonly client: number}): boolean => client < firstCallerThrough;
  return {
    ...evidence,
    operations: operations.map((one) =>
      isDirect(one) || one.outcome.kind === 'open' ? one : {...one, outcome: NOT_BELIEVED},
    ),
    calls: calls?.map((one) => (isDirect(one) || one.outcome.kind === 'open' ? one : {...one, outcome: NOT_BELIEVED})),
    watches: watches?.filter(isDirect),
    leases: undefined,
    timeline: timeline?.filter((event) => !(isNoteAbout(event, 'unexpected-response') && event.member === through)),
  };
}

/** Anyone can see these if the intermediary has repeated or changed a write. */
const OF_UNSENT_WRITES: readonly RuleName[] = [
  'revision-without-write',
  'revision-beyond-writes',
  'response-does-not-fit',
];

const hasWrittenThrough = ({operations, firstCallerThrough = FIRST_PLANNED_CLIENT}: RunEvidence): boolean =>
  operations.some(({client, request}) => client >= firstCallerThrough && !isReadOnly(request));

const isOrdinaryViolation = (one: Finding): boolean => one.kind === 'violation' && !isIndependent(one);

/**
 * `found`: what `check` finds in all of the evidence. Most checks report only their first finding, so they look again
 * at what direct clients have seen, which the intermediary would otherwise hide.
 */
export function withIntermediaryNamed(
  found: readonly Finding[],
  evidence: RunEvidence,
  check: (evidence: RunEvidence) => readonly Finding[],
): Finding[] {
  const {through: program} = evidence;
  const broken = new Set(found.filter(isOrdinaryViolation).map((one) => one.check));
  if (program === undefined || broken.size === 0) return [...found];
  const direct = check(directEvidence(evidence)).filter((one) => isOrdinaryViolation(one) && broken.has(one.check));
  const signatures = new Set(direct.map(exactSignatureOf));
  const others = found.flatMap((one) => {
    if (!isOrdinaryViolation(one)) return [one];
    return signatures.has(exactSignatureOf(one)) ? [] : [{...one, program}];
  });
  const mayBeUnsent = (one: Finding): boolean => OF_UNSENT_WRITES.includes(one.rule) && hasWrittenThrough(evidence);
  return [...direct.map((one) => (mayBeUnsent(one) ? {...one, program} : one)), ...others];
}
