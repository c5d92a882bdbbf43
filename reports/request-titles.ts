// reports/request-titles.ts: the title of a finding about one response names its RPC, which tells a maintainer where to look.

import type {Finding} from '../history/findings/finding.ts';
import {TOKEN_HEADERS} from '../history/findings/rules/audit.ts';
import type {RuleName} from '../history/findings/rules.ts';

export type Titled = Pick<Finding, 'check' | 'rule' | 'error' | 'rpc' | 'detail' | 'expectation'>;

/** `name`: of the RPC, without its service. `field`: what is wrong in the response, if the rule knows it. */
type Title = (name: string, field: string | undefined) => string;

const NOUNS: readonly string[] = ['count', 'order', 'revision', 'value', 'version', 'lease'];

const wrongResult: Title = (name) => `${name} returned a *wrong result*`;
const wrongField: Title = (name, field = '') => {
  if (field === 'keys') return `${name} returned *wrong keys*`;
  return NOUNS.includes(field) ? `${name} returned a *wrong ${field}*` : wrongResult(name, field);
};
const accepted: Title = (name) => `${name} accepted an *invalid request*`;
const rejected: Title = (name) => `${name} *rejected* a valid request`;

const BY_RULE: Partial<Record<RuleName, Title>> = {
  'response-does-not-fit': (name, field) => (field === 'success' ? accepted : wrongField)(name, field),
  'wrong-request-accepted': accepted,
  'future-read-accepted': accepted,
  'right-request-rejected': rejected,
  'read-rejected-as-future': rejected,
  'no-space-without-put': rejected,
  'compacted-read-accepted': (name) => `${name} returned a *compacted revision*`,
  'read-rejected-as-compacted': (name) => `${name} was *wrongly rejected* as compacted`,
  'audit-wrong-value': wrongField,
  'audit-out-of-bounds': wrongResult,
  'audit-request-failed': (name) => `${name} *failed* in a healthy cluster`,
  'audit-response-late': (name) => `${name} *timed out* in a healthy cluster`,
  'audit-response-lost': (name) => `${name} *got no response* in a healthy cluster`,
  'audit-stream-ended': (name) => `${name} *ended its stream* in a healthy cluster`,
};

/** The expectation of an audit ends with the results that are right, as in `put: ok`. */
function ofWrongResult({error, expectation = ''}: Titled): Title {
  if (error === undefined) return accepted;
  return /(?::|\|) ok(?: \||$)/.test(expectation) ? rejected : (name) => `${name} failed with a *wrong error*`;
}

/** With its emphasis between asterisks. Undefined: the finding is not about one response. */
export function titleWithRequest(finding: Titled): string | undefined {
  const {check, rule, rpc, detail, expectation} = finding;
  if (rule === 'audit-header-ignored')
    return `The JSON gateway *ignores the header* ${detail}; ${TOKEN_HEADERS.find((one) => one !== detail)} works`;
  const method = rpc?.split('/').at(-1);
  if (method === undefined) return undefined;
  const name = expectation?.startsWith('gateway') === true ? `The JSON gateway's ${method}` : method;
  const title = rule === 'audit-wrong-result' ? ofWrongResult(finding) : BY_RULE[rule];
  return (title ?? (check === 'audit' ? wrongResult : undefined))?.(name, detail);
}
