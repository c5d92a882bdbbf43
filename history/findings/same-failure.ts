// history/findings/same-failure.ts: when two findings are the same failure. Both levels read the rule and a few fields, and no sentence of ours.
// - signature: the same failure with other members, numbers, keys and times. It groups runs, and two builds are compared by it. With the
//   finding's `detail`, it is the exact signature, which an accept file lists.
// - symptom: also the same if clients send other requests, as they do in a run that is shrunk or has a fix.

import {isIntermediary} from '../through.ts';
import {checkNamed} from './checks.ts';
import type {Finding} from './finding.ts';
import {isDifference, isIndependent} from './independent.ts';
import {masked} from './masked.ts';
import type {RuleName} from './rules.ts';

/** The part of a finding that says which failure it is. */
export type Identity = Pick<
  Finding,
  | 'rule'
  | 'check'
  | 'message'
  | 'step'
  | 'rpc'
  | 'expectation'
  | 'error'
  | 'detail'
  | 'reason'
  | 'watch'
  | 'excuse'
  | 'member'
  | 'program'
  | 'accesses'
  | 'needsNoCertificate'
  | 'system'
>;

const LISTED_FRAMES_MAX = 12;

/** For lists of many runs, which do not keep the evidence. */
export function identityOf({
  rule,
  check,
  message,
  step,
  rpc,
  expectation,
  error,
  detail,
  reason,
  watch,
  excuse,
  member,
  program,
  accesses,
  needsNoCertificate,
  system,
}: Identity): Identity {
  const fields = {step, rpc, expectation, error, detail, reason, watch, excuse, member, program, needsNoCertificate};
  const known = Object.entries({...fields, system}).filter(([, value]) => value !== undefined);
  const innermost = accesses?.map(({kind, stack}) => ({kind, stack: stack.slice(0, LISTED_FRAMES_MAX)}));
  return {rule, check, message, ...Object.fromEntries(known), ...(innermost && {accesses: innermost})};
}

/** What the code of a case threw: the user's own text, with its place. Undefined: the finding is one of a general check. */
export const assertionOf = ({check, message}: Pick<Finding, 'check' | 'message'>): string | undefined =>
  check === 'expectation' ? message : undefined;

/** The rest of a longer error is a dump of some state. */
const ERROR_LENGTH_MAX = 120;

/** etcd has keys, values and lists in brackets. */
const errorOf = ({error = ''}: Identity): string =>
  masked(error.replaceAll(/\([^()]*(\([^()]*\)[^()]*)*\)/g, '(…)')).slice(0, ERROR_LENGTH_MAX);

const joined = (...parts: readonly (string | undefined)[]): string => parts.filter(Boolean).join(': ');

/** The signature without the detail. Users' accept files have hashes of it, so that of a released rule never changes. */
export function outlineOf(finding: Identity): string {
  const {check, rule, system, program, step, expectation, excuse} = finding;
  // The message of a failed simulator is the error that it threw.
  const thrown = check === 'simulator' ? finding.message : assertionOf(finding);
  if (thrown !== undefined) return joined(check, masked(thrown));
  return joined(check, rule, program, system, step, expectation, excuse, errorOf(finding));
}

/** Also tells apart the failures of one rule. */
export const exactSignatureOf = (finding: Identity): string => joined(outlineOf(finding), finding.detail);

/**
 * It lacks the detail, because a change can rename the function in which both builds crash. But a run can have several
 * independent findings that differ only in their detail, and one of them must not stand for another. The detail of a
 * difference is only the value that the binary has.
 */
export const signatureOf = (finding: Identity): string =>
  isIndependent(finding) && !isDifference(finding) ? exactSignatureOf(finding) : outlineOf(finding);

/** Is `other` the failure `like`? A record of an earlier version has no details, so there any will do. */
export const isSameFailure = (like: Identity, other: Identity): boolean =>
  signatureOf(like) === signatureOf(other) && (like.detail === undefined || like.detail === other.detail);

/** Did a member exit, whether a general check or the code of a case noticed it? `error` has its last message. */
export const isExit = ({rule, error}: Identity): boolean =>
  rule === 'member-exited' || (rule === 'case-failed' && error !== undefined);

/** Did a client receive wrong data from the KV service? Which check notices it depends on what clients send next. */
export function isWrongData(finding: Pick<Finding, 'check' | 'program'>): boolean {
  const {harm} = checkNamed(finding.check);
  return !isIndependent(finding) && (harm === 'lost-write' || harm === 'wrong-data');
}

/** Rules that are a symptom together, apart from the other rules of their check. */
const SYMPTOMS: Readonly<Record<string, readonly RuleName[]>> = {
  // A smaller run must still show the lease: its deleted keys alone look like any other wrong data.
  'a lease ended too early': ['lease-keys-deleted-early'],
  'a lease expired too late': ['lease-expired-late'],
  'wrong data of the v2 API': ['v2-index-of-two-changes', 'v2-key-missing', 'v2-old-value', 'v2-out-of-order'],
  'a compaction succeeded or failed wrongly': [
    'compact-beyond-store',
    'compact-before-write',
    'compact-repeated',
    'compact-not-in-log',
    'compact-rejected-as-compacted',
  ],
  'a compaction was rejected as one of the future': ['compact-rejected-as-future'],
};

/** What went wrong, whichever requests show it. */
export function symptomOf(finding: Identity): string {
  const {check, rule, watch, error = ''} = finding;
  const named = Object.entries(SYMPTOMS).find(([, rules]) => rules.some((one) => one === rule));
  if (named !== undefined && !isIndependent(finding)) return named[0];
  if (isWrongData(finding)) return 'wrong data';
  // A plan with fewer steps can show the same failure in another one.
  if (checkNamed(check).isBroad || isIndependent(finding))
    return signatureOf({...finding, step: undefined, excuse: undefined, system: undefined});
  return joined(check, watch === undefined ? undefined : 'watch', /^\D*/.exec(error)?.[0]);
}

/** The client or proxy of the finding that has this symptom. It follows the check and the rule. */
export const programInSymptom = (symptom: string): string | undefined =>
  symptom.split(': ').slice(2, 3).find(isIntermediary);

/** What went wrong, in enough detail to tell bugs apart: the exact signature, in whichever step of a plan or a case. */
export function exactSymptomOf(finding: Identity): string {
  const anywhere = {...finding, step: undefined, excuse: undefined};
  return exactSignatureOf(isExit(finding) ? {...anywhere, check: 'panic', rule: 'member-exited'} : anywhere);
}

/** Has `other` the symptom of `like`? What the record of another version does not say about `like` can be anything. */
export function isAlike(like: Identity, other: Identity): boolean {
  if (like.rule === 'unrecognized' && checkNamed(like.check).isBroad) return like.check === other.check;
  return symptomOf(like) === symptomOf(like.expectation === undefined ? {...other, expectation: undefined} : other);
}
