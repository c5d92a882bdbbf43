// history/findings/rules/lease.ts: the rules for leases, locks and elections.

import {SECOND_US} from '../../../base/time-units.ts';
import type {Operation} from '../../operation.ts';
import {describeOperation} from '../describe-operation.ts';
import {rule} from '../rule.ts';

interface OfLease {
  readonly lease: string;
}

/** `revokedBy`: the id of the operation that revoked it. */
interface Revoked extends OfLease {
  readonly revokedBy: number;
}

/** A read with its id, or the final state of a member. */
type Sighting = {readonly readBy: number} | {readonly member: string};

/** A call of the Lock or Election service, or of a client's recipe. */
interface Asked {
  readonly client: number;
  readonly method: string;
  readonly name: string;
  readonly key: string;
  readonly revision: number;
}

interface OlderKey {
  readonly key: string;
  readonly createRevision: number;
}

const seconds = (us: number): number => Math.round(us / SECOND_US);
const caller = ({client, method}: Asked): string => `client ${client} (${method})`;
const older = ({key, createRevision}: OlderKey): string => `"${key}", created at revision ${createRevision}`;

type Overdue = OfLease & {readonly key: string; readonly lateUs: number};
const stillAttached = (facts: Overdue): string =>
  `key "${facts.key}" is still attached to lease ${facts.lease}, which should have expired ${seconds(facts.lateUs)} s earlier at the latest`;

export const LEASE_RULES = {
  'key-attached-to-revoked-lease': rule(
    'lease',
    (facts: Revoked & {readonly operation: Operation}) =>
      `operation ${facts.operation.id} (${describeOperation(facts.operation)}) attached a key to a lease that operation ${facts.revokedBy} had revoked`,
  ),
  'lease-expired-late': {
    ...rule(
      'lease',
      (facts: Overdue & Sighting) =>
        `${'readBy' in facts ? `operation ${facts.readBy}` : `${facts.member} at the end`}: ${stillAttached(facts)}`,
    ),
    brief: (facts: Overdue & Sighting) =>
      'readBy' in facts ? stillAttached(facts) : `${facts.member} at the end: ${stillAttached(facts)}`,
  },
  'lease-ended-early': rule(
    'lease',
    (facts: OfLease & {readonly missedBy: 'keep-alive' | 'time-to-live'}) =>
      `${facts.missedBy === 'keep-alive' ? 'a keep-alive' : 'Lease/LeaseTimeToLive:'} did not find lease ${facts.lease}, which had not expired`,
  ),
  'expired-lease-renewed': rule(
    'lease',
    ({lease}: OfLease) => `a keep-alive renewed lease ${lease}, which had expired`,
  ),
  'revoked-lease-renewed': rule(
    'lease',
    ({lease, revokedBy}: Revoked) => `a keep-alive renewed lease ${lease}, which operation ${revokedBy} had revoked`,
  ),
  'lease-time-too-long': rule(
    'lease',
    (facts: OfLease & {readonly leftSeconds: number; readonly ttl: number; readonly renewedAgoUs: number}) =>
      `Lease/LeaseTimeToLive: lease ${facts.lease} has ${facts.leftSeconds} s left, but its TTL is ${facts.ttl} s and its last renewal was ${seconds(facts.renewedAgoUs)} s before`,
  ),
  'lease-time-above-limit': rule(
    'lease',
    (facts: OfLease & {readonly leftSeconds: number; readonly ttl: number; readonly limitSeconds: number}) =>
      `Lease/LeaseTimeToLive: lease ${facts.lease} has ${facts.leftSeconds} s left, but its TTL is ${facts.ttl} s, and even with a new leader it has at most ${facts.limitSeconds} s`,
  ),
  'revoked-lease-listed': rule(
    'lease',
    ({member, lease, revokedBy}: Revoked & {readonly member: string}) =>
      `Lease/LeaseLeases: ${member} lists lease ${lease}, which operation ${revokedBy} had revoked`,
  ),
  'lease-not-listed': rule(
    'lease',
    ({member, lease}: OfLease & {readonly member: string}) =>
      `Lease/LeaseLeases: ${member} does not list lease ${lease}, which had not expired`,
  ),
  'lease-id-granted-twice': rule(
    'lease',
    ({lease}: OfLease) => `Lease/LeaseGrant: lease ${lease} was granted, although a lease with this ID had not expired`,
  ),
  'lock-without-session': rule(
    'lock',
    (facts: Asked) =>
      `${caller(facts)}: got the lock "${facts.name}" at revision ${facts.revision}, although its session had ended: its key "${facts.key}" did not exist`,
  ),
  'lock-held-twice': rule(
    'lock',
    (facts: Asked & {readonly owner: OlderKey}) =>
      `${caller(facts)}: got the lock "${facts.name}" at revision ${facts.revision}, but an older key had it: ${older(facts.owner)}`,
  ),
  'elected-out-of-turn': rule(
    'lock',
    (facts: Asked & {readonly owner: OlderKey; readonly deletedAt: number | undefined}) =>
      `${caller(facts)}: was elected in "${facts.name}" with "${facts.key}" of revision ${facts.revision}, but an older key existed: ${older(facts.owner)}${facts.deletedAt === undefined ? '' : ` and deleted later, at revision ${facts.deletedAt}`}`,
  ),
  'proclaimed-without-leading': rule(
    'lock',
    (facts: Asked & {readonly createRevision: number; readonly exists: boolean}) =>
      `${caller(facts)}: proclaimed a value in "${facts.name}" at revision ${facts.revision}, but its key "${facts.key}" of revision ${facts.createRevision} ${facts.exists ? 'has another value or owner' : 'did not exist'}`,
  ),
  'wrong-election-leader': rule(
    'lock',
    (facts: Asked & {readonly leader: string | undefined}) =>
      `${caller(facts)}: returned "${facts.key}" at revision ${facts.revision}, but ${facts.leader === undefined ? 'there was no leader' : `"${facts.leader}" led`}`,
  ),
};
