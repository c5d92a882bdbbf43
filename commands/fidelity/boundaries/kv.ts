// commands/fidelity/boundaries/kv.ts: what shows the changes of reads, writes, transactions and the quota.
import {must} from '../../../base/assert.ts';
import type {RangeResponse, RequestOp, TxnRequest} from '../../../server-core/etcdserverpb/types.ts';
import {deleteRangeRequest, putRequest, rangeRequest, txnRequest} from '../../../server-core/etcdserverpb/types.ts';
import type {KV_CHANGES} from '../../../server-core/release/ledger/kv.ts';
import type {Reply} from '../wire/raw-calls.ts';
import type {ProbeContext, Probes} from './probe.ts';

/** A response without its header, which names the member. */
function bare(reply: Reply): unknown {
  if (typeof reply === 'string') return reply;
  const {header: _header, ...rest} = reply;
  return rest;
}

async function txn({raw}: Pick<ProbeContext, 'raw'>, given: Partial<TxnRequest>): Promise<Reply> {
  return (await raw()).call('KV/Txn', txnRequest(given));
}

async function range({raw}: Pick<ProbeContext, 'raw'>, options: object): Promise<RangeResponse> {
  const reply = await (await raw()).call('KV/Range', rangeRequest('a', {rangeEnd: 'z', ...options}));
  return must(typeof reply === 'string' ? undefined : reply, String(reply)) as unknown as RangeResponse;
}

const nested = (op: RequestOp): RequestOp => ({kind: 'txn', request: txnRequest({success: [op]})});
const PUT: RequestOp = {kind: 'put', request: putRequest('a', '1')};

export const KV_PROBES: Probes<typeof KV_CHANGES> = {
  countsUpToLimit: {
    show: async (context) => {
      for (const key of ['a', 'b', 'c', 'd', 'e']) await context.client.put(key, '1');
      return (await range(context, {limit: 2})).count;
    },
  },
  returnsPrevKv: {
    show: async ({client, raw}) => {
      await client.put('a', '1');
      const reply = await (await raw()).call('KV/Put', putRequest('a', '2', {prevKv: true}));
      return bare(reply);
    },
  },
  knowsRevisionBounds: {
    show: async (context) => {
      for (const key of ['a', 'b']) await context.client.put(key, '1');
      return (await range(context, {minModRevision: 3})).kvs.map(({key}) => key);
    },
  },
  sortsByTargetAlone: {
    show: async (context) => {
      for (const key of ['a', 'b', 'a']) await context.client.put(key, '1');
      return (await range(context, {sortTarget: 'version'})).kvs.map(({key}) => key);
    },
  },
  limitsBeforeSorting: {
    show: async (context) => {
      for (const [key, value] of Object.entries({a: '3', b: '2', c: '1'})) await context.client.put(key, value);
      return (await range(context, {sortTarget: 'value', limit: 1})).kvs.map(({key}) => key);
    },
  },
  announcesNextRevision: {
    show: async (context) => {
      const reply = await txn(context, {success: [{kind: 'delete-range', request: deleteRangeRequest('a')}]});
      return typeof reply === 'string' ? reply : (reply['header'] as {revision: number}).revision;
    },
  },
  knowsIgnoredParts: {
    show: async (context) => {
      await context.client.put('a', '1');
      await (await context.raw()).call('KV/Put', putRequest('a', '', {ignoreValue: true}));
      return (await range(context, {})).kvs.map(({value}) => value);
    },
  },
  refusesEmptyOps: {show: async (context) => bare(await txn(context, {success: [{kind: 'none'}]}))},
  knowsNestedTxns: {show: async (context) => bare(await txn(context, {success: [nested(PUT)]}))},
  comparesWithAbsentOperand: {
    show: async (context) => {
      await context.client.put('a', '1');
      const compare = {result: 'equal', target: 'version', key: 'a', operand: undefined, rangeEnd: ''} as const;
      return bare(await txn(context, {compare: [compare]}));
    },
  },
  stripsRangesOfForeignTxns: {case: 'txn-future-revision-18667'},
  skipsRangesOfForeignTxns: {notShown: 'releases before remove these ranges, and do not execute them either'},
  refusesUnknownSort: {
    show: async ({client, raw}) => {
      for (const key of ['a', 'b']) await client.put(key, '1');
      const request = rangeRequest('a', {rangeEnd: 'z', sortOrder: 'ascend', sortTarget: 99});
      return bare(await (await raw()).call('KV/Range', request));
    },
  },
  checksOpsInOrder: {
    show: async (context) => {
      const future: RequestOp = {kind: 'range', request: rangeRequest('a', {revision: 100})};
      const leased: RequestOp = {kind: 'put', request: putRequest('a', '1', {lease: '0000000000000007' as never})};
      return bare(await txn(context, {success: [future, leased]}));
    },
  },
  checksLeaseFirst: {
    show: async (context) => {
      const request = putRequest('a', '', {ignoreValue: true, lease: '0000000000000007' as never});
      return bare(await txn(context, {success: [{kind: 'put', request}]}));
    },
  },
  readsKeysFromIndex: {
    show: async (context) => {
      const lease = await context.client.lease(60);
      await context.client.put('a', '1', {lease: lease.id});
      return (await range(context, {keysOnly: true})).kvs.map((kv) => kv.lease === lease.id);
    },
  },
  sortsWithGo119: {notShown: 'depends on the Go that built the binary'},
  sortsWithGo123: {notShown: 'depends on the Go that built the binary'},
  passesReadsWhenFull: {
    flags: {'quota-backend-bytes': 16_384},
    show: async (context) => bare(await txn(context, {success: [{kind: 'range', request: rangeRequest('a')}]})),
  },
  ignoresNestedPuts: {
    show: async (context) => {
      const raw = await context.raw();
      await raw.call('Maintenance/Alarm', {action: 'activate', memberId: '0000000000000001', alarm: 'nospace'});
      return bare(await txn(context, {success: [nested(PUT)]}));
    },
  },
  exitsAtCanceledTxn: {case: 'canceled-read-14110'},
  // Simulation only.
  survivesQuickCanceledTxn: {
    show: async ({cluster, client}) => {
      const hurried = cluster.client({timeout: '50ms'});
      await hurried.get('a');
      await client.put('a', '1');
      const stalled = await cluster.fault({kind: 'stall-disk'});
      await cluster.sleep('150ms');
      await hurried.txn({then: [{get: {key: 'a', serializable: true}}]}).catch(() => {});
      await cluster.sleep('10ms');
      stalled.stop();
      await cluster.sleep('1s');
    },
  },
  acceptsAlarmWithoutType: {
    show: async ({raw}) => {
      const calls = await raw();
      const alarm = {action: 'activate', memberId: '0000000000000001', alarm: 'none'};
      return [bare(await calls.call('Maintenance/Alarm', alarm)), (await calls.http('/health')).status];
    },
  },
};
