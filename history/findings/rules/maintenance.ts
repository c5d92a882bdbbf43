// history/findings/rules/maintenance.ts: the rules for hashes, snapshots, alarms and space, as clients see them.

import type {Operation} from '../../operation.ts';
import {nameOperation} from '../describe-operation.ts';
import {type Names, type Numbers, rule} from '../rule.ts';

interface HashOf {
  readonly member: string;
  readonly hash: number;
}

const ofSnapshot = <Facts>(say: (facts: Facts) => string) =>
  rule(
    'snapshot',
    (facts: Facts & Numbers<'client'>) => `the snapshot that client ${facts.client} received ${say(facts)}`,
  );

export const MAINTENANCE_RULES = {
  'write-during-alarm': rule(
    'alarm',
    ({operation}: {readonly operation: Operation}) =>
      `${nameOperation(operation)} was accepted during the alarm NOSPACE`,
  ),
  'lease-during-alarm': rule(
    'alarm',
    ({client}: Numbers<'client'>) => `a lease of client ${client} was granted during the alarm NOSPACE`,
  ),
  'rejected-despite-space': rule(
    'space',
    ({
      request,
      error,
      freeBytes,
    }: {readonly request: Operation | (Names<'method'> & Numbers<'client'>)} & Names<'error'> &
      Numbers<'freeBytes'>) => {
      const name = 'method' in request ? `${request.method} of client ${request.client}` : nameOperation(request);
      return `${name} failed with "${error}", but every database could grow by ${freeBytes} bytes, and no alarm NOSPACE was active`;
    },
  ),
  'no-space-without-put': rule(
    'rejections',
    ({operation, error}: {readonly operation: Operation} & Names<'error'>) =>
      `${nameOperation(operation)} failed with "${error}", although it contains no put`,
  ),
  'put-beyond-quota': rule(
    'space',
    ({member, id, client}: Names<'member'> & Numbers<'id' | 'client'>) =>
      `${member} accepted operation ${id} of client ${client}, a put, although its database had reached its quota`,
  ),
  'snapshot-incomplete': ofSnapshot(
    ({bytes}: Numbers<'bytes'>) => `is not complete: the checksum does not fit its ${bytes} bytes`,
  ),
  'snapshot-unreadable': ofSnapshot(({damage}: Names<'damage'>) => `cannot be read: ${damage}`),
  'snapshot-from-future': ofSnapshot(
    ({revision}: Numbers<'revision'>) => `has revision ${revision}, which the store never reached`,
  ),
  'snapshot-of-other-data': ofSnapshot(
    ({revision}: Numbers<'revision'>) => `does not hold what the store held at revision ${revision}`,
  ),
  'hash-answers-differ': rule(
    'hash-answers',
    (facts: HashOf & {readonly revision: number; readonly compactRevision: number; readonly first: HashOf}) =>
      `HashKV for revision ${facts.revision}, compacted at ${facts.compactRevision}: ${facts.member} returned ${facts.hash}, but ${facts.first.member} ${facts.first.hash}`,
  ),
};
