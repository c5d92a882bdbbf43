// history/findings/rules/maintenance.ts: the rules for hashes, snapshots, alarms and space, as clients see them.
import {rule} from '../rule.ts';

interface HashOf {
  readonly member: string;
  readonly hash: number;
}

export const MAINTENANCE_RULES = {
  'hash-answers-differ': rule(
    'hash-answers',
    (facts: HashOf & {readonly revision: number; readonly compactRevision: number; readonly first: HashOf}) =>
      `HashKV for revision ${facts.revision}, compacted at ${facts.compactRevision}: ${facts.member} returned ${facts.hash}, but ${facts.first.member} ${facts.first.hash}`,
  ),
};
