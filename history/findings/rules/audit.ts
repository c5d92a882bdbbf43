// history/findings/rules/audit.ts: the rules for audits: one for each way in which an expectation can fail. The field `expectation` says which one did.
import {SECOND_US} from '../../../base/time-units.ts';
import {masked} from '../masked.ts';
import {rule, withDetail} from '../rule.ts';
import {kindOfStepFailure, type StepFailure} from '../step-failure.ts';

const TEXT_LENGTH_MAX = 300;

/** The JSON gateway takes a token in either of them. */
export const TOKEN_HEADERS: readonly string[] = ['Authorization', 'Grpc-Metadata-Token'];

/** A value for a message. */
export function show(value: unknown): string {
  const text = JSON.stringify(value) ?? 'nothing';
  return text.length > TEXT_LENGTH_MAX ? `${text.slice(0, TEXT_LENGTH_MAX)}…` : text;
}

/** The audit in its plan. `line`: the step as one line. */
export interface AuditAt {
  readonly index: number;
  readonly line: string;
}

/** `what`: the request or the value, in words. What was drawn is in brackets there, so that the signatures of accept files omit it. */
const audit = <Facts>(brief: (facts: Facts & {readonly what: string}) => string) => ({
  ...rule(
    'audit',
    (facts: Facts & AuditAt & {readonly what: string}) => `step ${facts.index} (${facts.line}): ${brief(facts)}`,
  ),
  brief,
});

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;

/** The names of the fields that lead to the first difference, without the places in lists. */
function fieldsOf(got: unknown, expected: unknown): string[] {
  if (!isObject(got) || !isObject(expected)) return [];
  const isList = Array.isArray(got) && Array.isArray(expected);
  if (isList && got.length !== expected.length) return [...got, ...expected].some(isObject) ? ['length'] : [];
  const name = Object.keys({...expected, ...got}).find(
    (one) => JSON.stringify(got[one]) !== JSON.stringify(expected[one]),
  );
  return name === undefined ? [] : [...(isList ? [] : [masked(name)]), ...fieldsOf(got[name], expected[name])];
}

interface Said {
  readonly error: string;
}

export const AUDIT_RULES = {
  'audit-wrong-value': withDetail(
    audit<{readonly got: unknown; readonly expected: unknown}>(
      ({what, got, expected}) => `wrong: ${what} (got ${show(got)}, expected ${show(expected)})`,
    ),
    ({got, expected}) => fieldsOf(got, expected).join(' ') || undefined,
  ),
  'audit-out-of-bounds': audit<{readonly got: number; readonly min: number; readonly max: number}>(
    ({what, got, min, max}) => `wrong: ${what} (got ${got}, expected ${min} to ${max})`,
  ),
  /** Undefined stands for success, in `error` and in `expected`. */
  'audit-wrong-result': audit<{readonly error: string | undefined; readonly expected: readonly (string | undefined)[]}>(
    ({what, error, expected}) => {
      const right = expected.map((one) => (one === undefined ? 'success' : `"${one}"`)).join(' or ');
      return `${what} ${error === undefined ? 'succeeded' : `failed with "${error}"`}; expected ${right}`;
    },
  ),
  /** `what`: the wrong result that has led to a try of both headers. Its error differs by RPC, so the finding does not keep it. */
  'audit-header-ignored': withDetail(
    audit<{readonly header: string; readonly other: string}>(
      ({what, header, other}) =>
        `the JSON gateway ignores a token in the header ${header}, and accepts it in ${other}; ${what}`,
    ),
    ({header}) => header,
  ),
  'audit-request-failed': audit<Said>(({what, error}) => `${what} failed with "${error}"`),
  'audit-response-late': audit<{readonly limitUs: number}>(
    ({what, limitUs}) => `after ${limitUs / SECOND_US} s: ${what} has not arrived`,
  ),
  'audit-response-lost': audit<Said>(({what, error}) => `${what} has not arrived: ${error}`),
  'audit-stream-ended': audit<Said>(({what, error}) => `${what} has ended its stream: ${error}`),
  /** Something happened that must not; `what` says it. */
  'audit-forbidden': audit<unknown>(({what}) => what),
  /** A member did not serve after a step. */
  'audit-members-late': audit<{readonly limitUs: number}>(
    ({what, limitUs}) => `after ${limitUs / SECOND_US} s: ${what}`,
  ),
  /** A step between the rounds failed. */
  'audit-step-failed': withDetail(
    audit<{readonly failure: StepFailure}>(({what}) => what),
    ({failure}) => kindOfStepFailure(failure),
  ),
};
