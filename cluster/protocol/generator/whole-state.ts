// cluster/protocol/generator/whole-state.ts: requests about the state as a whole. Random ones keep it small, and rarely read the
// part that a restart has just rebuilt wrongly.
import {fixedCall, reference} from './arbitraries.ts';
import type {SingleOp} from './call-sequence.ts';
import {LEASE_SLOT_COUNT} from './lease.ts';

/** Below the keys of most random requests, which would otherwise return or delete all of them. */
const BULK_PREFIX = '\x01';
/** The default of --max-txn-ops. */
const PUTS_PER_TXN = 128;
/** A stream that no random operation uses. */
const HISTORY_STREAM = 9;

/** Writes about this many keys. etcd restores, compacts, defragments and sends its keys in batches of up to 10,000. */
export const bulkWrites = (keyCount: number): SingleOp[] =>
  Array.from({length: Math.ceil(keyCount / PUTS_PER_TXN)}, (_, txn) =>
    fixedCall('KV/Txn', {
      success: Array.from({length: PUTS_PER_TXN}, (_, put) => ({
        request_put: {key: `${BULK_PREFIX}${txn * PUTS_PER_TXN + put}`, value: 'v'},
      })),
    }),
  );

/** Reads what one member holds in its memory: keys, their history, leases with their keys, members and alarms. */
export function inventoryOf(member: number): SingleOp[] {
  const ask = (rpc: string, request: Parameters<typeof fixedCall>[1]): SingleOp => fixedCall(rpc, request, {member});
  const usual = {key: ' ', range_end: '\0'};
  const oldest = reference({$: 'rev', from: 'compacted', plus: 0});
  const stream = {rpc: 'Watch/Watch', stream: HISTORY_STREAM} as const;
  return [
    {op: 'close', ...stream, how: 'cancel'},
    {op: 'send', ...stream, member, as: 'auto', request: {create_request: {...usual, start_revision: oldest}}},
    ask('KV/Range', {key: '\0', range_end: '\0', count_only: true}),
    ask('KV/Range', {...usual, keys_only: true}),
    ask('KV/Range', {...usual, keys_only: true, revision: oldest}),
    ask('Maintenance/HashKV', {}),
    ask('Lease/LeaseLeases', {}),
    ...Array.from({length: LEASE_SLOT_COUNT}, (_, slot) =>
      ask('Lease/LeaseTimeToLive', {ID: reference({$: 'lease', slot}), keys: true}),
    ),
    ask('Cluster/MemberList', {}),
    ask('Maintenance/Alarm', {action: 'GET'}),
  ];
}
