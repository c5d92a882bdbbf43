// cluster/protocol/generator/quota.ts: a database that reaches its quota: the write that does not fit, the alarm, what is rejected in the meantime, and
// how an operator gets the cluster back to work.
import * as fc from 'fast-check';
import {call, type Features, fixedCall, memberOf, odds, reference} from './arbitraries.ts';
import type {CallOp, Op} from './call-sequence.ts';
import {flatten} from './call-sequence.ts';
import type {Plain} from './codec.ts';
import {kvOp} from './kv.ts';
import {page} from './maintenance.ts';

/**
 * A large value fits, whatever the other operations have written. The next write copies its page, and then the database is full: bbolt
 * never changes a page in place.
 */
export const QUOTA_BYTES = 2_000_000;
const LARGE_BYTES = 1_400_000;
/** etcd commits every 100 ms, later on a busy machine, and compares the quota with the size after the last commit. */
const COMMIT_MS = 600;

const full = (features: Features): fc.Arbitrary<Op> =>
  fc
    .record({
      member: memberOf(features),
      meanwhile: fc.array(kvOp(features), {minLength: 3, maxLength: 8}),
      seen: page(features),
      isDisarmedEarly: fc.boolean(),
    })
    .map(({member, meanwhile, seen, isDisarmedEarly}): Op => {
      const at = (rpc: string, request: Plain): CallOp => fixedCall(rpc, request, {member});
      const put = (value: Plain): CallOp => at('KV/Put', {key: 'large', value});
      const disarm = at('Maintenance/Alarm', {
        action: 'DEACTIVATE',
        alarm: 'NOSPACE',
        memberID: reference({$: 'member', index: member}),
      });
      const smallest = [
        at('KV/Compact', {revision: reference({$: 'rev', from: 'head', plus: 0}), physical: true}),
        ...Array.from({length: features.memberCount}, (_, index) =>
          fixedCall('Maintenance/Defragment', {}, {member: index}),
        ),
      ];
      const nested = {request_put: {key: 'a', value: 'nested'}};
      return {
        op: 'group',
        why: 'the database is full',
        ops: [
          // How keys are distributed over pages depends on when batches were committed, and that decides what fits. Now it depends on the keys.
          ...smallest,
          put(reference({$: 'repeat', text: 'Q', count: LARGE_BYTES})),
          {op: 'sleep', ms: COMMIT_MS},
          put('fits'),
          {op: 'sleep', ms: COMMIT_MS},
          put('does not fit'),
          at('Maintenance/Alarm', {action: 'GET'}),
          at('Maintenance/Status', {}),
          ...flatten([seen]),
          at('Lease/LeaseGrant', {TTL: 700, ID: 171}),
          at('KV/Txn', {success: [nested]}),
          at('KV/Txn', {success: [{request_txn: {success: [nested]}}]}),
          ...flatten(meanwhile),
          ...(isDisarmedEarly ? [disarm, put('does not fit')] : []),
          at('KV/DeleteRange', {key: 'large'}),
          ...smallest,
          disarm,
          at('Maintenance/Alarm', {action: 'GET'}),
          put('fits again'),
        ],
      };
    });

export function quotaOp(features: Features): fc.Arbitrary<Op> {
  return odds<Op>(
    [1, full(features)],
    [12, kvOp(features)],
    [1, call(features, 'Maintenance/Status', fc.constant<Plain>({}))],
  );
}
