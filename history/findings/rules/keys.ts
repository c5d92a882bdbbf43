// history/findings/rules/keys.ts: the rules for requests that etcd must reject, and for compactions.

import {type Operation, rpcOfRequest} from '../../operation.ts';
import type {CheckName} from '../checks.ts';
import {nameOperation} from '../describe-operation.ts';
import {type Names, type Numbers, type Rule, rule, withDetail} from '../rule.ts';

interface One {
  readonly operation: Operation;
}

const ofOperation = <Facts>(check: CheckName, say: (facts: Facts) => string): Rule<Facts & One> => ({
  ...rule(check, (facts: Facts & One) => `${nameOperation(facts.operation)} ${say(facts)}`),
  rpc: ({operation}) => rpcOfRequest(operation.request),
});

const ofCompact = <Facts>(say: (facts: Facts) => string) =>
  rule(
    'compaction',
    (facts: Facts & Numbers<'client' | 'revision'>) =>
      `Compact of client ${facts.client} at revision ${facts.revision} ${say(facts)}`,
  );

const asFuture = ({error}: Names<'error'>): string =>
  `was rejected with "${error}", but a client had received that revision before`;

export const KEY_RULES = {
  'wrong-request-accepted': withDetail(
    ofOperation('rejections', ({expected}: Names<'expected'>) => `succeeded; etcd must reject it with "${expected}"`),
    ({expected}) => expected,
  ),
  'future-read-accepted': ofOperation(
    'rejections',
    ({asked, revision}: Numbers<'asked' | 'revision'>) =>
      `returned data of revision ${asked}, but the store had revision ${revision}`,
  ),
  'right-request-rejected': ofOperation(
    'rejections',
    ({error}: Names<'error'>) => `was rejected with "${error}", which is not true`,
  ),
  'read-rejected-as-future': ofOperation('rejections', asFuture),
  'compacted-read-accepted': ofOperation(
    'compaction',
    ({revision, compacted}: Numbers<'revision' | 'compacted'>) =>
      `read revision ${revision}, although revision ${compacted} had been compacted`,
  ),
  'read-rejected-as-compacted': ofOperation(
    'compaction',
    ({revision, compacted}: Numbers<'revision' | 'compacted'>) => {
      const last =
        compacted === 0 ? 'there had been no compaction' : `only revisions below ${compacted} had been compacted`;
      return `was rejected, because revision ${revision} was compacted, but ${last}`;
    },
  ),
  'compact-beyond-store': ofCompact(
    ({current}: Numbers<'current'>) => `succeeded, but the store had only revision ${current}`,
  ),
  'compact-before-write': ofCompact(() => 'succeeded before a write up to that revision was requested'),
  'compact-repeated': ofCompact(
    ({compacted}: Numbers<'compacted'>) => `succeeded, although revision ${compacted} had been compacted`,
  ),
  'compact-not-in-log': ofCompact(() => 'succeeded, but the log has no such compaction that took effect'),
  'compact-rejected-as-future': ofCompact(asFuture),
  'compact-rejected-as-compacted': ofCompact(
    () => 'was rejected as compacted, but there had been no compaction at or above that revision',
  ),
};
