// scenarios/audit/expect.ts: the expectations of audits. Each has an id, which findings contain: an id does not change with its sentence.
import {type Finding, finding} from '../../history/findings/finding.ts';
import type {Evidence, Subject} from '../../history/findings/rule.ts';
import type {AUDIT_RULES, AuditAt} from '../../history/findings/rules/audit.ts';
import type {FactsOf} from '../../history/findings/rules.ts';
import type {SentCall} from './sent-call.ts';

/** The expected result of a request that must succeed. All others are parts of error messages. */
export const OK = 'ok';

/** One result, or several of which each is right: a request with two mistakes can get either error. */
export type Expected = string | readonly string[];

type AuditRule = keyof typeof AUDIT_RULES;

/** etcd gave a wrong result. It ends the audit, and the operator adds the place. */
export class WrongResult extends Error {
  readonly findingAt: (place: AuditAt & Evidence) => Finding;
  readonly origin: {readonly call: SentCall | undefined} | undefined;

  constructor(expectation: string, findingAt: WrongResult['findingAt'], origin?: WrongResult['origin']) {
    super(expectation);
    this.findingAt = findingAt;
    this.origin = origin;
  }

  /** The same, as the result of this call, or of no known call. Only the first that is named counts. */
  of(call: SentCall | undefined): WrongResult {
    if (this.origin !== undefined) return this;
    const named = call?.rpc === undefined ? {} : {rpc: call.rpc};
    return new WrongResult(this.message, (place) => ({...named, ...this.findingAt(place)}), {call});
  }
}

export const wrongResult = <Name extends AuditRule>(
  expectation: string,
  name: Name,
  facts: Omit<FactsOf<Name>, keyof AuditAt> & Subject,
): WrongResult =>
  new WrongResult(expectation, (place) =>
    finding(name, {...facts, ...place, step: 'audit', expectation} as unknown as FactsOf<Name> & Subject),
  );

/** Something happened that must not. */
export const forbidden = (id: string, what: string, subject: Subject = {}): WrongResult =>
  wrongResult(id, 'audit-forbidden', {what, ...subject});

/** Throws WrongResult unless both values have the same JSON. */
export function expectEqual(id: string, what: string, got: unknown, expected: unknown): void {
  if (JSON.stringify(got) === JSON.stringify(expected)) return;
  throw wrongResult(id, 'audit-wrong-value', {what, got, expected});
}

/** Throws WrongResult unless the number is within the bounds, which are included. */
export function expectBetween(id: string, what: string, got: number, min: number, max: number): void {
  if (!(got >= min && got <= max)) throw wrongResult(id, 'audit-out-of-bounds', {what, got, min, max});
}

const listOf = (expected: Expected): readonly string[] => (typeof expected === 'string' ? [expected] : expected);

/** `error`: undefined if the request succeeded. */
export const isExpected = (error: string | undefined, expected: Expected): boolean =>
  listOf(expected).some((one) => (one === OK ? error === undefined : error?.includes(one)));

/** Throws WrongResult unless the result is expected. Each expected result is an expectation of its own. */
export function expectResult(id: string, what: string, error: string | undefined, expected: Expected): void {
  if (isExpected(error, expected)) return;
  const results = listOf(expected);
  const facts = {what, error, expected: results.map((one) => (one === OK ? undefined : one))};
  throw wrongResult(`${id}: ${results.join(' | ')}`, 'audit-wrong-result', facts);
}
