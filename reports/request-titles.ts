// reports/request-titles.ts: the title of a finding about one response names its RPC, which tells a maintainer where to look.

import type {Finding} from '../history/findings/finding.ts';
import type {RuleName} from '../history/findings/rules.ts';

export type Titled = Pick<Finding, 'check' | 'rule' | 'error' | 'rpc' | 'detail'>;

/** `name`: of the RPC, without its service. `field`: what is wrong in the response, if the rule knows it. */
type Title = (name: string, field: string | undefined) => string;

const NOUNS: readonly string[] = ['count', 'order', 'revision', 'value', 'version', 'lease'];

const wrongResult: Title = (name) => `${name} returned a *wrong result*`;
const wrongField: Title = (name, field = '') => {
  if (field === 'keys') return `${name} returned *wrong keys*`;
  return NOUNS.includes(field) ? `${name} returned a *wrong ${field}*` : wrongResult(name, field);
};
const accepted: Title = (name) => `${name} accepted a *wrong request*`;
const rejected: Title = (name) => `${name} *rejected* a correct request`;

const BY_RULE: Partial<Record<RuleName, Title>> = {
  'response-does-not-fit': (name, field) => (field === 'success' ? accepted : wrongField)(name, field),
  'wrong-request-accepted': accepted,
  'future-read-accepted': accepted,
  'right-request-rejected': rejected,
  'read-rejected-as-future': rejected,
  'no-space-without-put': rejected,
  'compacted-read-accepted': (name) => `${name} returned a *compacted revision*`,
  'read-rejected-as-compacted': (name) => `${name} was *rejected* for a compaction that had not happened`,
  'audit-wrong-value': wrongField,
  'audit-out-of-bounds': wrongResult,
};

/** With its emphasis between asterisks. Undefined: the finding is not about one response. */
export function titleWithRequest({check, rule, rpc, detail}: Titled): string | undefined {
  const name = rpc?.split('/').at(-1);
  if (name === undefined) return undefined;
  const ofAudit = check === 'audit' ? `A healthy cluster answered ${name} in a *wrong way*` : undefined;
  return BY_RULE[rule]?.(name, detail) ?? ofAudit;
}
