// cluster/protocol/generator/lease.ts: leases with a given or a random id: granted, attached, renewed, queried, listed, revoked;
// and, in groups that wait for it, expired.
import * as fc from 'fast-check';
import {
  call,
  caller,
  type Features,
  fixedCall,
  key,
  lease,
  memberOf,
  message,
  odds,
  one,
  reference,
  slot,
} from './arbitraries.ts';
import type {Op, SendOp, SingleOp} from './call-sequence.ts';
import type {Plain} from './codec.ts';
import {kvOp} from './kv.ts';

export const LEASE_SLOT_COUNT = 6;
/** The slot of leases that expire. */
const SHORT_SLOT = 9;

/** Too long to expire during a run. Even longer ones are rejected. */
const ttl = odds<Plain>(
  [10, one<Plain>(600, 601, 1000, 3600, 86_400)],
  [1, one<Plain>(9_000_000_000, 9_000_000_001, '9007199254740993', '9223372036854775807')],
);

const grant = (features: Features): fc.Arbitrary<Op> =>
  slot(LEASE_SLOT_COUNT).chain((index) =>
    call(
      features,
      'Lease/LeaseGrant',
      message({TTL: ttl}, {ID: [features.drawnIds ? 2 : 1, one<Plain>(100 + index, 100 + index, 100, -77)]}),
      {
        bind: {kind: 'lease', slot: index},
      },
    ),
  );

const renew = (features: Features): fc.Arbitrary<Op> =>
  fc
    .record({stream: slot(2), member: memberOf(features), as: caller, request: message({ID: lease})})
    .map((drawn): SendOp => ({op: 'send', rpc: 'Lease/LeaseKeepAlive', ...drawn}));

const closeStream = fc
  .record({stream: slot(2), how: fc.constantFrom<('half' | 'cancel')[]>('half', 'cancel')})
  .map((drawn): Op => ({op: 'close', rpc: 'Lease/LeaseKeepAlive', ...drawn}));

/** A lease with the minimum TTL of two seconds, observed from before its expiry to after it. */
const expiry = (features: Features): fc.Arbitrary<Op> =>
  fc
    .record({ttlSeconds: fc.constantFrom(1, 2, 0, -3), member: memberOf(features), heldKey: key, renewed: fc.boolean()})
    .map(({ttlSeconds, member, heldKey, renewed}): Op => {
      const ID = reference({$: 'lease', slot: SHORT_SLOT});
      const about = (keys: boolean): SingleOp => fixedCall('Lease/LeaseTimeToLive', {ID, keys}, {member});
      const held = heldKey === '' ? 'held' : heldKey;
      const renewal: SendOp = {op: 'send', rpc: 'Lease/LeaseKeepAlive', stream: 5, member, as: 'auto', request: {ID}};
      return {
        op: 'group',
        why: 'a lease expires',
        ops: [
          fixedCall(
            'Lease/LeaseGrant',
            {TTL: ttlSeconds, ...(features.drawnIds ? {} : {ID: 190})},
            {member, bind: {kind: 'lease', slot: SHORT_SLOT}},
          ),
          fixedCall('KV/Put', {key: held, value: 'held', lease: ID}, {member}),
          fixedCall('KV/Put', {key: 'held2', value: 'held', lease: ID}, {member}),
          about(true),
          ...(renewed ? [renewal] : []),
          {op: 'sleep', ms: 3_500},
          about(true),
          fixedCall('KV/Range', {key: held}, {member}),
          fixedCall('KV/Put', {key: 'held3', value: 'late', lease: ID}, {member}),
          fixedCall('Lease/LeaseLeases', {}, {member}),
          ...(renewed ? [renewal] : []),
          fixedCall('Lease/LeaseRevoke', {ID}, {member}),
        ],
      };
    });

export function leaseOp(features: Features): fc.Arbitrary<Op> {
  return odds<Op>(
    [30, grant(features)],
    [12, call(features, 'Lease/LeaseRevoke', message({ID: lease}))],
    [25, call(features, 'Lease/LeaseTimeToLive', message({ID: lease}, {keys: [2, fc.constant<Plain>(true)]}))],
    [12, call(features, 'Lease/LeaseLeases', fc.constant<Plain>({}))],
    [15, renew(features)],
    [2, closeStream],
    [100, kvOp(features)],
    [50, call(features, 'KV/Put', message({key, value: one<Plain>('l0', 'l1'), lease}))],
  );
}

/** Takes seconds of real time, so it is drawn separately and rarely. */
export function expiryOp(features: Features): fc.Arbitrary<Op> {
  return expiry(features);
}
