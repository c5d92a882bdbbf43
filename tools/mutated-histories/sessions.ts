// tools/mutated-histories/sessions.ts: clean runs of clients with leases, locks and elections, and changes to what members answered them.

import type {ByteString} from '../../base/byte-string.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {LeaseLog} from '../../history/lease-log.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {runScenario} from '../../scenarios/run-scenario.ts';
import type {Mutation, Subject, WritableRecord} from './mutation.ts';
import {changeOne, illegal, legal} from './mutation.ts';

/** The clean run of a seed. */
export function recordSessions(seed: number): RunRecord {
  const {cluster: _, ...record} = runScenario('healthy', {
    seed,
    overrides: [
      {path: 'cluster.memberCount', value: 3},
      {path: 'cluster.flags', value: {}},
      {path: 'safetyUs', value: 12 * SECOND_US},
      {path: 'traffic.operationsPerSecond', value: 40},
      {path: 'traffic.workloads', value: {leaseHolders: 2, lockers: 3, longLeaseHolders: 1}},
    ],
  });
  return record;
}

type WritableCall = NonNullable<WritableRecord['calls']>[number];

interface AnsweredCall {
  readonly call: WritableCall;
  readonly request: Record<string, unknown>;
  readonly response: Record<string, unknown>;
  readonly member: string | undefined;
  readonly returnUs: number;
}

/** The calls of these methods with a successful response. */
const callsOf = ({record}: Subject, ...methods: readonly string[]): AnsweredCall[] =>
  (record.calls ?? []).flatMap((call) => {
    const {method, request, outcome, returnUs} = call;
    if (!methods.includes(method) || outcome.kind !== 'ok' || returnUs === undefined) return [];
    return [{call, request, response: outcome.response, member: outcome.member, returnUs}];
  });

/** Leases that certainly existed during the whole time. */
function aliveIn({record}: Subject, fromUs: number, untilUs: number): LeaseLog[] {
  const {leases = [], operations} = record;
  return leases.filter(({lease, calledUs, grantedUs, ttl}) => {
    if (grantedUs === undefined || grantedUs > fromUs || calledUs + 0.8 * ttl * SECOND_US < untilUs) return false;
    if (leases.filter((log) => log.lease === lease).length > 1) return false;
    return !operations.some(({request}) => request.kind === 'lease-revoke' && request.lease === lease);
  });
}

const LEASES: readonly Mutation[] = [
  illegal('lease: a keep-alive does not find it', (subject) =>
    changeOne(subject.random, subject.record.leases ?? [], (log) => {
      const renewal = log.renewals.find(({sentUs, returnUs}) => aliveIn(subject, sentUs, returnUs).includes(log));
      if (renewal === undefined) return false;
      renewal.ttl = 0;
      return true;
    }),
  ),
  illegal('lease: too much time is left', (subject) =>
    changeOne(subject.random, callsOf(subject, 'Lease/LeaseTimeToLive'), ({call, request, response}) => {
      const log = aliveIn(subject, call.callUs, call.callUs).find(({lease}) => lease === request.id);
      // An election in the first seconds begins the time again.
      if (log === undefined || log.calledUs < 4 * SECOND_US || (log.lastSentUs ?? 0) > call.callUs) return false;
      response.ttl = log.ttl + 2;
      return true;
    }),
  ),
  illegal('lease: its ID is granted again', (subject) =>
    changeOne(subject.random, callsOf(subject, 'Lease/LeaseGrant'), ({call, response, returnUs}) => {
      const [other] = aliveIn(subject, call.callUs, returnUs);
      if (other === undefined) return false;
      response.id = other.lease;
      return true;
    }),
  ),
  illegal('lease: not in the list', (subject) =>
    changeOne(subject.random, callsOf(subject, 'Lease/LeaseLeases'), ({call, response, member, returnUs}) => {
      const log = aliveIn(subject, call.callUs, returnUs).find(({grantedUs = 0}) =>
        subject.record.operations.some(({request, callUs, outcome, ...operation}) => {
          if (outcome.kind !== 'ok' || outcome.response.member !== member || request.serializable === true)
            return false;
          return callUs >= grantedUs && (operation.returnUs ?? returnUs) <= call.callUs;
        }),
      );
      const leases = response.leases as readonly {readonly id: string}[];
      response.leases = leases.filter(({id}) => id !== log?.lease);
      return log !== undefined;
    }),
  ),
  illegal('lease: its keys are never deleted', ({record, random}) => {
    const kept = new Set(record.finalStates?.flatMap(({kvs}) => kvs.map(({lease}) => lease)));
    return changeOne(random, record.leases ?? [], (log) => {
      const {grantedUs = record.statistics.simulatedUs, lastSentUs} = log;
      if (!kept.has(log.lease) || lastSentUs !== grantedUs || grantedUs > 5 * SECOND_US) return false;
      log.ttl = 1;
      return true;
    });
  }),
];

const LOCK_METHODS = ['Lock/Lock', 'concurrency/Mutex.Lock'] as const;
const CAMPAIGN_METHODS = ['Election/Campaign', 'concurrency/Election.Campaign'] as const;

/** Is there a key below the same name that was created before this one? */
function hasOlder({store}: Subject, key: ByteString, revision: number): boolean {
  const name = key.slice(0, key.indexOf('/') + 1);
  const view = store.at(revision);
  const created = view?.get(key)?.createRevision ?? 0;
  return view?.scan('', undefined).some((kv) => kv.key.startsWith(name) && kv.createRevision < created) ?? false;
}

const LOCKS: readonly Mutation[] = [
  illegal('lock: two owners', (subject) =>
    changeOne(subject.random, callsOf(subject, ...LOCK_METHODS), ({response}) => {
      const {key, header} = response as {readonly key: string; readonly header: {revision: number}};
      const created = subject.store.getAt(key, header.revision)?.createRevision;
      if (created === undefined || !hasOlder(subject, key, created)) return false;
      header.revision = created;
      return true;
    }),
  ),
  illegal('lock: for a session that has ended', (subject) =>
    changeOne(subject.random, callsOf(subject, ...LOCK_METHODS), ({response}) => {
      const {key, header} = response as {readonly key: string; readonly header: {revision: number}};
      const last = subject.store.revision;
      if (subject.store.getAt(key, last) !== undefined) return false;
      header.revision = last;
      return true;
    }),
  ),
  illegal('election: two leaders', (subject) =>
    changeOne(subject.random, callsOf(subject, ...CAMPAIGN_METHODS), ({call, response}) => {
      const {key, revision} = response.leader as {readonly key: string; readonly revision: number};
      if (!hasOlder(subject, key, revision)) return false;
      // At that time, no client had requested to delete the older key.
      call.returnUs = call.callUs;
      return true;
    }),
  ),
  illegal('election: a value of another candidate', (subject) =>
    changeOne(subject.random, callsOf(subject, 'Election/Proclaim'), ({request}) => {
      const leader = request.leader as {revision: number};
      leader.revision--;
      return true;
    }),
  ),
  illegal('election: the last candidate leads', (subject) =>
    changeOne(subject.random, callsOf(subject, 'Election/Leader'), ({response}) => {
      const {header, kv} = response as {readonly header: {readonly revision: number}; readonly kv: {key: string}};
      const others = subject.store.at(header.revision)?.scan('vote/', 'vote0') ?? [];
      const other = others.find(({key}) => key !== kv.key);
      if (other === undefined) return false;
      kv.key = other.key;
      return true;
    }),
  ),
];

const LEGAL: readonly Mutation[] = [
  legal('legal: a lock or leadership is reported late', (subject) =>
    changeOne(subject.random, callsOf(subject, ...LOCK_METHODS, ...CAMPAIGN_METHODS), ({call, returnUs}) => {
      call.returnUs = subject.random.between(returnUs, subject.record.statistics.simulatedUs);
      return true;
    }),
  ),
  legal('legal: the response to a call is lost', ({record, random}) =>
    changeOne(random, record.calls ?? [], (call) => {
      call.outcome = {kind: 'open'};
      delete call.returnUs;
      return true;
    }),
  ),
  legal('legal: less time is left', (subject) =>
    changeOne(subject.random, callsOf(subject, 'Lease/LeaseTimeToLive'), ({response}) => {
      if (Number(response.ttl) < 1) return false;
      response.ttl = Number(response.ttl) - 1;
      return true;
    }),
  ),
];

export const SESSION_MUTATIONS: readonly Mutation[] = [...LEASES, ...LOCKS, ...LEGAL];
