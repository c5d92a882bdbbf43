// explain/story/picture/topics.ts: which state of the members a finding is about. It is read from the finding's rule, check and fields, and from etcd's own error.

import type {Finding} from '../../../history/findings/finding.ts';
import {RAFT_RULES} from '../../../history/findings/rules/raft.ts';
import {isWrongData} from '../../../history/findings/same-failure.ts';

export type Topic = 'logs' | 'keys' | 'compaction' | 'leases' | 'auth' | 'alarms' | 'members' | 'versions';

interface Signs {
  /** Names of checks and rules, and kinds of steps. */
  readonly names: RegExp;
  /** What etcd says in errors and when it exits. */
  readonly errors: RegExp;
  readonly has?: (finding: Finding) => boolean;
}

/** One response is wrong for the keys that all members agree on. */
const isMisfit = ({check, rule}: Finding): boolean => check === 'linearizability' && rule === 'response-does-not-fit';

const SIGNS: Readonly<Record<Topic, Signs>> = {
  logs: {
    names: /^(durability|revision-reuse|no-leader|members-not-idle)$/,
    errors: /raft|\bwal\b|tocommit|index|snapshot|entr(y|ies)/i,
    has: (finding) =>
      (isWrongData(finding) && !isMisfit(finding)) ||
      (finding.rule in RAFT_RULES && finding.check !== 'state-agreement'),
  },
  keys: {
    names: /^(watch-|revision-|hash-|migration-|compaction$|snapshot$)/,
    errors: /mvcc: (?!database space)|revision/i,
    has: (finding) => isWrongData(finding) || finding.key !== undefined,
  },
  compaction: {names: /compact|^hash-/, errors: /compact/i},
  leases: {names: /^(lease|lock)$/, errors: /\blease/i, has: ({lease}) => lease !== undefined},
  auth: {
    names: /^(permission|login|auth-answers)$/,
    errors: /auth|permission denied|\buser\b|token/i,
    has: ({user}) => user !== undefined,
  },
  alarms: {names: /alarm|^space$/, errors: /space exceeded|corrupt cluster|alarm/i},
  members: {
    names:
      /membership|member-attributes|other-members|unlisted|lists?-(differ|outdated)|only-member|^(add|promote|remove|replace-member|update-peer-url)$/,
    errors: /member(ship| count| not found| has)|learner|peer ?url|cluster id|removed/i,
  },
  versions: {names: /version|downgrade|schema|storage-progress/, errors: /version|downgrade|schema/i},
};

/** Empty: the finding does not say, as for an assertion of a case. */
export function topicsOf(finding: Finding): Topic[] {
  const {check, rule, step = '', error = ''} = finding;
  return (Object.keys(SIGNS) as Topic[]).filter((topic) => {
    const {names, errors, has} = SIGNS[topic];
    return [check, rule, step].some((name) => names.test(name)) || errors.test(error) || has?.(finding) === true;
  });
}

const SERVICES: readonly (readonly [methods: RegExp, topic: Topic])[] = [
  [/^Cluster\//, 'members'],
  [/^(Lease|Lock|Election)\//, 'leases'],
  [/^Auth\//, 'auth'],
  [/Alarm$/, 'alarms'],
  [/Downgrade$/, 'versions'],
];

/** What a call is about, for a finding that has only its response. */
export const topicsOfCall = (method = ''): Topic[] =>
  SERVICES.flatMap(([methods, topic]) => (methods.test(method) ? [topic] : []));
