// explain/story/picture/topics.ts: which state of the members a finding is about. Its check says most; its rule, its fields
// and etcd's own error can add to that.

import type {ShownState} from '../../../history/findings/checks/check.ts';
import {checkNamed} from '../../../history/findings/checks.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import type {RuleName} from '../../../history/findings/rules.ts';
import type {OperatorStepKind} from '../../../history/operator-step.ts';

interface Signs {
  /** Of checks whose rules are about different things. */
  readonly rules?: readonly RuleName[];
  readonly steps?: readonly OperatorStepKind[];
  readonly field?: 'key' | 'lease' | 'user';
  /** What etcd says in errors and when it exits. */
  readonly errors: RegExp;
}

const SIGNS: Readonly<Record<ShownState, Signs>> = {
  logs: {rules: ['no-leader', 'members-not-idle'], errors: /raft|\bwal\b|tocommit|index|snapshot|entr(y|ies)/i},
  keys: {
    rules: ['migration-lost-key', 'migration-wrong-value'],
    field: 'key',
    errors: /mvcc: (?!database space)|revision/i,
  },
  compaction: {steps: ['compact'], errors: /compact/i},
  leases: {field: 'lease', errors: /\blease/i},
  auth: {field: 'user', errors: /auth|permission denied|\buser\b|token/i},
  alarms: {
    rules: ['no-corrupt-alarm', 'alarm-before-upgrade'],
    steps: ['wait-corrupt-alarm', 'raise-alarm', 'disarm-alarms'],
    errors: /space exceeded|corrupt cluster|alarm/i,
  },
  members: {
    rules: [
      'other-members',
      'other-members-too-long',
      'lists-differ',
      'list-outdated',
      'member-unlisted',
      'added-member-unlisted',
      'not-the-only-member',
    ],
    steps: ['add', 'promote', 'remove', 'replace-member', 'update-peer-url'],
    errors: /member(ship| count| not found| has)|learner|peer ?url|cluster id|removed/i,
  },
  versions: {
    rules: ['other-cluster-version', 'other-storage-version', 'other-version-too-long', 'no-downgrade-enabled'],
    steps: ['downgrade', 'wait-downgrade-ready'],
    errors: /version|downgrade|schema/i,
  },
};

/** Empty: the finding does not say, as for an assertion of a case. */
export function topicsOf(finding: Finding): ShownState[] {
  const {check, rule, step, error = ''} = finding;
  // One response is wrong for keys that all members agree on, so their logs explain nothing.
  const isMisfit = check === 'linearizability' && rule === 'response-does-not-fit';
  const ofCheck: readonly ShownState[] = isMisfit ? ['keys'] : checkNamed(check).shows;
  return (Object.keys(SIGNS) as ShownState[]).filter((state) => {
    const {rules = [], steps = [], field, errors} = SIGNS[state];
    return (
      ofCheck.includes(state) ||
      rules.includes(rule) ||
      steps.some((kind) => kind === step) ||
      (field !== undefined && finding[field] !== undefined) ||
      errors.test(error)
    );
  });
}

const SERVICES: readonly (readonly [methods: RegExp, topic: ShownState])[] = [
  [/^Cluster\//, 'members'],
  [/^(Lease|Lock|Election)\//, 'leases'],
  [/^Auth\//, 'auth'],
  [/Alarm$/, 'alarms'],
  [/Downgrade$/, 'versions'],
];

/** What a call is about, for a finding that has only its response. */
export const topicsOfCall = (method = ''): ShownState[] =>
  SERVICES.flatMap(([methods, topic]) => (methods.test(method) ? [topic] : []));
