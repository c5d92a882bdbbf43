// tools/mutated-histories/leases.ts: clean runs of clients that use leases, and changes to them: keys that outlive their lease, or disappear without it.

import type {Operation, PutRequest} from '../../history/operation.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {recordOf} from '../../library/journal/record.ts';
import type {Context} from '../../library/run/simulate.ts';
import {runCase} from '../../library/run/simulate.ts';
import type {Answered, EventsEntry, Mutation, Subject} from './mutation.ts';
import {answeredIn, changeOne, illegal, legal} from './mutation.ts';

const KEYS = ['a', 'b', 'c', 'd', 'e', 'f'];

/** The clean run of a seed: leases expire, are renewed and revoked, while other clients read and watch. */
export async function recordLeases(seed: number): Promise<RunRecord> {
  const options = {seed, release: '3.6.14'};
  const run = await runCase(options, async ({cluster, client, random}) => {
    client.watch('a', {rangeEnd: 'z'});
    cluster.client().watch('a', {rangeEnd: 'z', prevKv: true});
    const users = [1, 2, 3].map((number) => useLeases(cluster.client(), random.stream(`user ${number}`), cluster));
    await Promise.all(users);
  });
  return recordOf(run, {title: 'leases', name: 'leases', options, seed, isBroken: false});
}

async function useLeases(client: Context['client'], random: Context['random'], cluster: Context['cluster']) {
  for (let round = 0; round < 4; round++) {
    const lease = await client.lease(random.between(2, 4));
    const renewed = random.below(2) === 0 ? lease.keepAlive() : undefined;
    for (let i = 0; i < 6; i++) {
      const attached = random.below(3) === 0 ? {} : {lease: lease.id};
      await client.put(random.pick(KEYS), `${round}.${i}`, attached).catch(() => undefined);
      await client.get('a', {rangeEnd: 'z'});
    }
    await cluster.sleep(`${random.between(1, 6)}s`);
    await client.get('a', {rangeEnd: 'z'});
    renewed?.cancel();
    if (random.below(2) === 0) await lease.revoke().catch(() => undefined);
    await client.get('a', {rangeEnd: 'z'});
  }
}

/** The ends of leases that deleted keys, by revision. */
function endsIn({writers, record}: Subject): {readonly lease: string; readonly revision: number}[] {
  const ids = new Set(record.operations.map(({id}) => id));
  return [...writers].flatMap(([revision, {id, request}]: readonly [number, Operation]) => {
    return request.kind === 'lease-revoke' && !ids.has(id) ? [{lease: request.lease, revision}] : [];
  });
}

/** Complete reads of all keys at a revision. */
const readsAt = (subject: Subject, revision: number): Answered[] =>
  answeredIn(subject).filter(({operation: {request}, response}) => {
    return request.kind === 'range' && request.end !== undefined && response.revision === revision;
  });

const putsIn = (subject: Subject): {readonly put: Writable<PutRequest>; readonly answered: Answered}[] =>
  answeredIn(subject).flatMap((answered) => {
    const {request} = answered.operation;
    return request.kind === 'put' ? [{put: request as Writable<PutRequest>, answered}] : [];
  });

type Writable<T> = {-readonly [Key in keyof T]: T[Key]};

export const LEASE_MUTATIONS: readonly Mutation[] = [
  illegal('lease: a key outlives it', (subject) =>
    changeOne(subject.random, endsIn(subject), ({lease, revision}) => {
      const before = subject.store.at(revision - 1)?.scan('', undefined) ?? [];
      const kv = before.find((one) => one.lease === lease);
      return changeOne(subject.random, readsAt(subject, revision), ({response}) => {
        if (response.kind !== 'range' || kv === undefined) return false;
        response.kvs = [...response.kvs, {...kv}].sort((a, b) => (a.key < b.key ? -1 : 1));
        response.count++;
        return true;
      });
    }),
  ),
  illegal('lease: expired before its TTL', (subject) =>
    changeOne(subject.random, endsIn(subject), ({lease, revision}) => {
      const isRevoked = subject.record.operations.some(({request}) => {
        return request.kind === 'lease-revoke' && request.lease === lease;
      });
      const log = subject.record.leases?.find((one) => one.lease === lease);
      if (isRevoked || log === undefined || readsAt(subject, revision).length === 0) return false;
      log.ttl = 3600;
      return true;
    }),
  ),
  illegal('lease: takes a key that is not attached', (subject) =>
    changeOne(subject.random, endsIn(subject), ({lease, revision}) =>
      changeOne(subject.random, readsAt(subject, revision), ({response}) => {
        if (response.kind !== 'range') return false;
        const at = response.kvs.findIndex((kv) => kv.lease !== lease);
        if (at < 0) return false;
        response.kvs.splice(at, 1);
        response.count--;
        return true;
      }),
    ),
  ),
  illegal('lease: a read shows another one', (subject) =>
    changeOne(subject.random, answeredIn(subject), ({response}) => {
      const kv = response.kind === 'range' ? response.kvs.find(({lease}) => lease !== undefined) : undefined;
      if (kv === undefined) return false;
      delete kv.lease;
      return true;
    }),
  ),
  illegal('lease: a key is attached after the revocation', (subject) => {
    const revoked = answeredIn(subject).filter(({operation: {request}}) => request.kind === 'lease-revoke');
    return changeOne(subject.random, revoked, ({operation: {request}, returnUs}) =>
      changeOne(subject.random, putsIn(subject), ({put, answered}) => {
        if (request.kind !== 'lease-revoke' || answered.operation.callUs <= returnUs) return false;
        put.lease = request.lease;
        return true;
      }),
    );
  }),
  illegal('lease: an event shows another one', ({record, random}) => {
    const entries = (record.watches ?? []).flatMap((watch) => watch.entries);
    const isEvents = (entry: (typeof entries)[number]): entry is EventsEntry => entry.kind === 'events';
    return changeOne(random, entries.filter(isEvents), ({events}) => {
      const event = events.find(({lease}) => lease !== undefined);
      if (event === undefined) return false;
      event.lease = 'ffffffffffffffff';
      return true;
    });
  }),
  legal('legal: a lease expires late', ({record, random}) =>
    changeOne(random, record.leases ?? [], (log) => {
      // A renewal would prove that it had not expired.
      if (log.renewals.length > 0) return false;
      log.ttl = 1;
      return true;
    }),
  ),
  legal('legal: the response to a renewal is lost', ({record, random}) =>
    changeOne(random, record.leases ?? [], ({renewals}) => {
      if (renewals.length === 0) return false;
      renewals.splice(random.below(renewals.length), 1);
      return true;
    }),
  ),
  legal('legal: a lease of another client', ({record, random}) => {
    const {leases = []} = record;
    if (leases.length === 0) return false;
    leases.splice(random.below(leases.length), 1);
    return true;
  }),
  legal('legal: the response to a revocation is lost', (subject) =>
    changeOne(subject.random, answeredIn(subject), ({operation}) => {
      if (operation.request.kind !== 'lease-revoke') return false;
      operation.outcome = {kind: 'error', error: 'context deadline exceeded', effect: 'unknown'};
      return true;
    }),
  ),
];
