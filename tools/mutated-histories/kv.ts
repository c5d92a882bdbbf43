// tools/mutated-histories/kv.ts: illegal changes to reads, writes, transactions, headers, times and final states.
import type {KeyValue} from '../../history/operation.ts';
import type {Answered, Mutation, Subject} from './mutation.ts';
import {answer, answerAt, answeredIn, changeOne, illegal, isWrite} from './mutation.ts';

/** Changes the response of one drawn operation. */
const response = (name: string, change: (answered: Answered, subject: Subject) => boolean): Mutation =>
  illegal(name, (subject) => changeOne(subject.random, answeredIn(subject), (answered) => change(answered, subject)));

/** Changes one drawn pair in the response of a range request. */
const pair = (name: string, change: (kv: Writable<KeyValue>, subject: Subject) => boolean): Mutation =>
  response(name, ({response: found}, subject) => {
    return found.kind === 'range' && changeOne(subject.random, found.kvs, (kv) => change(kv, subject));
  });

type Writable<T> = {-readonly [Key in keyof T]: T[Key]};

const READS: readonly Mutation[] = [
  pair('read: another value', (kv) => {
    kv.value += '!';
    return true;
  }),
  pair('read: another version', (kv) => {
    kv.version++;
    return true;
  }),
  pair('read: another create revision', (kv) => {
    kv.createRevision--;
    return true;
  }),
  pair('read: another mod revision', (kv) => {
    kv.modRevision--;
    return true;
  }),
  pair('read: the pair before', (kv, {store}) => {
    const before = store.getAt(kv.key, kv.modRevision - 1);
    if (before === undefined) return false;
    Object.assign(kv, before);
    return true;
  }),
  response('read: a pair is missing', ({response: found}) => {
    if (found.kind !== 'range' || found.kvs.length === 0 || found.more) return false;
    found.kvs.pop();
    found.count--;
    return true;
  }),
  response('read: a deleted key is returned', (answered, {store}) => {
    const {operation, response: found} = answered;
    if (found.kind !== 'range' || operation.request.kind !== 'range' || found.kvs.length > 0 || found.count > 0)
      return false;
    if ((operation.request.revision ?? 0) > 0 || operation.request.countOnly === true) return false;
    const {key} = operation.request;
    for (let revision = found.revision - 1; revision > 1; revision--) {
      const before = store.getAt(key, revision);
      if (before === undefined) continue;
      found.kvs.push({...before});
      found.count = 1;
      return true;
    }
    return false;
  }),
  response('read: wrong order of keys', ({response: found}) => {
    if (found.kind !== 'range' || found.kvs.length < 2) return false;
    found.kvs.reverse();
    return true;
  }),
  response('read: more', ({response: found}) => {
    if (found.kind !== 'range') return false;
    found.more = !found.more;
    return true;
  }),
  response('read: count', ({response: found}) => {
    if (found.kind !== 'range') return false;
    found.count++;
    return true;
  }),
  response('read: stale', (answered, subject) => {
    const {operation, response: found} = answered;
    if (isWrite(answered) || operation.request.serializable === true) return false;
    // A write that returned before the call: a linearizable read must see it.
    const seen = answeredIn(subject).find((other) => {
      return isWrite(other) && other.returnUs < operation.callUs && other.response.revision === found.revision;
    });
    const stale = seen && answerAt(subject.store, answered, found.revision - 1);
    return stale !== undefined && answer(answered, stale);
  }),
  response('serializable read: from the future', (answered, {store, writers}) => {
    const {operation, response: found, returnUs} = answered;
    if (operation.request.serializable !== true) return false;
    for (let revision = found.revision + 1; revision <= store.revision; revision++) {
      if ((writers.get(revision)?.callUs ?? 0) <= returnUs) continue;
      const future = answerAt(store, answered, revision);
      return future !== undefined && answer(answered, future);
    }
    return false;
  }),
];

const WRITES: readonly Mutation[] = [
  response('write: the revision of another write', (answered, subject) => {
    const {response: found} = answered;
    if (!isWrite(answered)) return false;
    return changeOne(subject.random, answeredIn(subject), (other) => {
      if (!isWrite(other) || other.response.revision === found.revision) return false;
      found.revision = other.response.revision;
      return true;
    });
  }),
  response('put: the previous pair is missing', ({response: found}) => {
    if (found.kind !== 'put' || found.prevKv === undefined) return false;
    delete found.prevKv;
    return true;
  }),
  response('put: another previous pair', ({response: found}) => {
    if (found.kind !== 'put' || found.prevKv === undefined) return false;
    found.prevKv.version++;
    return true;
  }),
  response('delete: count', ({response: found}) => {
    if (found.kind !== 'delete-range') return false;
    found.deleted++;
    return true;
  }),
  response('write: rejected, but it took effect', (answered, subject) => {
    if (!isWrite(answered) || answered.response.revision === subject.store.revision) return false;
    answered.operation.outcome = {kind: 'error', error: 'etcdserver: too many requests', effect: 'none'};
    return true;
  }),
  illegal('write: acknowledged, but lost', ({record, store}) => {
    const {finalStates = [], settled} = record;
    const last = store.at(store.revision - 1);
    const writes = record.operations.filter(({outcome}) => {
      return outcome.kind === 'ok' && outcome.response.revision === store.revision;
    });
    if (finalStates.length === 0 || last === undefined || writes.length === 0) return false;
    for (const state of finalStates) {
      state.revision--;
      state.kvs = last.scan('\0', undefined).map((kv) => ({...kv}));
    }
    if (settled !== undefined) settled.revision--;
    return true;
  }),
  illegal('write: one member has another value at the end', ({record, random}) => {
    return changeOne(random, record.finalStates ?? [], (state) => {
      const [kv] = state.kvs;
      if (kv === undefined) return false;
      kv.value += '!';
      return true;
    });
  }),
];

const TRANSACTIONS: readonly Mutation[] = [
  response('transaction: the other branch', ({response: found}) => {
    if (found.kind !== 'txn') return false;
    found.succeeded = !found.succeeded;
    return true;
  }),
  response('transaction: another value inside', ({response: found}, {random}) => {
    if (found.kind !== 'txn') return false;
    return changeOne(random, found.responses, (inner) => {
      const kv = inner.kind === 'range' ? inner.kvs[0] : undefined;
      if (kv === undefined) return false;
      kv.value += '!';
      return true;
    });
  }),
  response('transaction: a key is put twice', ({operation: {request}}) => {
    if (request.kind !== 'txn') return false;
    const put = [...request.success, ...request.failure].find(({kind}) => kind === 'put');
    if (put === undefined) return false;
    (request.success.includes(put) ? request.success : request.failure).push({...put});
    return true;
  }),
  response('transaction: a response is missing', ({response: found}) => {
    if (found.kind !== 'txn' || found.responses.length === 0) return false;
    found.responses.pop();
    return true;
  }),
];

const HEADERS_AND_TIMES: readonly Mutation[] = [
  response('header: below the write that the client saw', (answered, subject) => {
    const {operation, response: found} = answered;
    if (isWrite(answered) || operation.request.serializable === true) return false;
    const before = answeredIn(subject).find((other) => {
      return isWrite(other) && other.returnUs < operation.callUs && other.response.revision === found.revision;
    });
    if (before === undefined) return false;
    found.revision--;
    return true;
  }),
  response('header: from the future', (answered, {writers, record}) => {
    const {response: found, returnUs} = answered;
    const next = writers.get(found.revision + 1);
    if (isWrite(answered) || next === undefined || next.callUs <= returnUs) return false;
    // If only the log says which write made that revision, clients cannot rule out an earlier one without a response.
    if (!record.operations.some(({id, outcome}) => id === next.id && outcome.kind === 'ok')) return false;
    found.revision++;
    return true;
  }),
  response('time: a write is called after a later one returned', (answered, subject) => {
    const {operation, response: found, returnUs} = answered;
    if (!isWrite(answered)) return false;
    const later = answeredIn(subject).find((other) => {
      return isWrite(other) && other.response.revision > found.revision && other.returnUs > operation.callUs;
    });
    if (later === undefined || later.returnUs + 2 > subject.record.statistics.simulatedUs) return false;
    operation.callUs = later.returnUs + 1;
    operation.returnUs = Math.max(returnUs, later.returnUs + 2);
    return true;
  }),
  response('time: a read returns before the write that it saw is called', (answered, {writers}) => {
    const {operation, response: found} = answered;
    const write = writers.get(found.revision);
    if (isWrite(answered) || write === undefined || write.callUs < 2) return false;
    operation.returnUs = write.callUs - 1;
    operation.callUs = Math.min(operation.callUs, write.callUs - 1);
    return true;
  }),
];

/** Illegal changes to everything but watches. */
export const KV_MUTATIONS: readonly Mutation[] = [...READS, ...WRITES, ...TRANSACTIONS, ...HEADERS_AND_TIMES];
