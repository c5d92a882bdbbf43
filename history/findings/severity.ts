// history/findings/severity.ts: how bad a failure is, from one table of checks and components. Reports are ordered by it,
// and a public CI job says nothing about what is `security`.
//
// The source for `security` and for the components that are best-effort is etcd's THREAT_MODEL.md. There, a vulnerability
// needs no accepted certificate, or exceeds the caller's permissions. A crash that an accepted client causes is none.
import type {Harm} from './checks/check.ts';
import {type CheckName, checkNamed} from './checks.ts';
import {type Blamed, componentOf} from './component.ts';
import type {Finding} from './finding.ts';
import {isWarning} from './independent.ts';
import type {RuleName} from './rules.ts';
import {SEVERITIES, type Severity} from './severities.ts';

export type Ranked = Blamed &
  Pick<Finding, 'check' | 'rule' | 'message' | 'error' | 'expectation' | 'reason' | 'needsNoCertificate' | 'system'>;

/** For the checks that the table below does not list. The rules of raft are `hidden`. */
const BY_HARM: Readonly<Record<Harm, Severity>> = {
  'lost-write': 'data',
  'wrong-data': 'data',
  'wrong-answer': 'data',
  hidden: 'data',
  assertion: 'data',
  exit: 'availability',
  outage: 'availability',
};

interface Row {
  readonly checks: readonly CheckName[];
  /** A rule decides before its check does. */
  readonly rules: readonly RuleName[];
}

const TABLE: Readonly<Record<Severity, Row>> = {
  security: {
    checks: ['withheld'],
    rules: [
      'withheld',
      'refused-caller-answered',
      'certificate-login-accepted',
      'api-on-metrics-listener',
      'access-without-permission',
      'call-without-permission',
      'wrong-password-accepted',
      'empty-password-accepted',
      'old-token-accepted',
      'idle-token-accepted',
      'refusal-lifted',
      'secret-in-log',
      'watch-outlives-permission',
      'permission-not-reduced',
    ],
  },
  data: {
    checks: [],
    rules: ['write-repeated', 'answered-without-quorum', 'needed-wal-purged', 'task-too-early'],
  },
  availability: {
    checks: ['tls', 'permission', 'login', 'program', 'version-progress', 'downgrade-progress', 'storage-progress'],
    rules: [
      'audit-request-failed',
      'audit-response-late',
      'audit-response-lost',
      'audit-stream-ended',
      'audit-members-late',
      'audit-step-failed',
      'audit-header-ignored',
      'right-request-rejected',
      'read-rejected-as-future',
      'read-rejected-as-compacted',
      'no-space-without-put',
      'compact-rejected-as-future',
      'compact-rejected-as-compacted',
      'watch-compacted-needlessly',
      'watch-compacted-without-compaction',
      'request-wrongly-rejected',
      'rejected-despite-space',
      'watch-never-created',
      'waits-for-quorum',
      'context-outlived',
      'ordering-gave-up',
      'permitted-wait-rejected',
      'reaction-late',
    ],
  },
  minor: {
    checks: [
      'leaks',
      'limits',
      'recovered-panic',
      'api-documentation',
      'client-retries',
      'client-cleanup',
      'data-race',
      'model',
    ],
    rules: [
      'tool-crashed',
      'tool-hangs',
      'tool-ignores-timeout',
      'secret-in-output',
      'event-before-revision',
      'compacted-watch-remains',
    ],
  },
};

const BEST_EFFORT: readonly string[] = ['grpc-proxy', 'clientv3/cache'];

/** etcd's errors for a caller whom it does not know, or who lacks the permission. */
export const REFUSAL = /permission denied|user name is empty|invalid auth token|authentication failed/;

/** These rules are about any request. They are a vulnerability if etcd should have refused the caller, and has not. */
function lacksRefusal({rule, message, error, expectation = '', reason = ''}: Ranked): boolean {
  if (rule === 'audit-wrong-result') return error === undefined && REFUSAL.test(expectation);
  if (rule === 'request-not-rejected') return REFUSAL.test(error ?? '');
  // Neither says which side has refused, so both count. The message of a case is its author's text.
  return (rule === 'response-differs' && REFUSAL.test(reason)) || (rule === 'case-failed' && REFUSAL.test(message));
}

/** With an error, these rules are about an exit or a refused request, and no data is wrong. */
const FAILS_WITH_ERROR: readonly RuleName[] = ['case-failed', 'audit-wrong-result'];

/** For a cause of which only the check is known. */
export const severityOfCheck = (check: string): Severity =>
  SEVERITIES.find((one) => TABLE[one].checks.some((name) => name === check)) ?? BY_HARM[checkNamed(check).harm];

export function severityOf(finding: Ranked): Severity {
  const ofRule = SEVERITIES.find((one) => TABLE[one].rules.includes(finding.rule));
  // The members may be at fault even if the caller has used a proxy, and a vulnerability must not be published by mistake.
  if (ofRule === 'security' || lacksRefusal(finding)) return 'security';
  if (BEST_EFFORT.includes(componentOf(finding)) || isWarning(finding)) return 'minor';
  if (finding.needsNoCertificate === true) return 'security';
  if (finding.system !== undefined) return 'minor';
  if (FAILS_WITH_ERROR.includes(finding.rule) && finding.error !== undefined) return 'availability';
  return ofRule ?? severityOfCheck(finding.check);
}

export const isVulnerability = (finding: Ranked): boolean => severityOf(finding) === 'security';

/** Does the name of a cause tell a vulnerability? It is that of an advisory, or begins with its rule. */
export const isNameOfVulnerability = (name: string): boolean =>
  /(?:^|\+)(?:CVE|GHSA)-/.test(name) ||
  TABLE.security.rules.some((rule) => rule !== 'withheld' && name.startsWith(rule));
