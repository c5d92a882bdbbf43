// scenarios/audit/lock-leases.ts: the Lock service, in the audit of leases: a client gets a lock when its owner has released it, and only while its
// lease exists. etcd documentation: "API reference: concurrency".

import type {Fiber} from '../../base/env/fiber.ts';
import type {LockResponse} from '../../server-core/etcdserverpb/concurrency-messages.ts';
import type {LeaseGrantResponse} from '../../server-core/etcdserverpb/lease-messages.ts';
import {ERR_SESSION_EXPIRED} from '../../server-core/rpctypes/errors.ts';
import type {Auditor} from './auditor.ts';
import {forbidden, OK} from './expect.ts';

const NAME = 'ak-lock';

/** Throws WrongResult. */
export function* auditLocks(auditor: Auditor): Fiber<void> {
  yield* waitForLock(auditor, {losesLease: false});
  // Older releases give the lock to such a client: #11456.
  if (auditor.maySend('locks-of-ended-sessions')) yield* waitForLock(auditor, {losesLease: true});
}

function* waitForLock(auditor: Auditor, {losesLease}: {readonly losesLease: boolean}): Fiber<void> {
  const grant = () => auditor.ask<LeaseGrantResponse>('Lease/LeaseGrant', {ttl: 60});
  const [first, second] = [yield* grant(), yield* grant()];
  yield* auditor.sync();
  const {key} = yield* auditor.ask<LockResponse>('Lock/Lock', {name: NAME, lease: first.id});
  let isReleased = false;
  const wait = function* (): Fiber<void> {
    yield* auditor.call('Lock/Lock', {name: NAME, lease: second.id}, losesLease ? ERR_SESSION_EXPIRED.message : OK);
    if (!isReleased && !losesLease) throw forbidden('lock-exclusive', 'two clients hold the same lock');
  };
  const end = auditor.beside(wait());
  yield* auditor.sleep(auditor.cluster.settings.delayUsMax);
  if (losesLease) yield* auditor.operate({kind: 'lease-revoke', lease: second.id});
  isReleased = true;
  yield* auditor.ask('Lock/Unlock', {key});
  yield* end();
  for (const {id} of losesLease ? [first] : [first, second]) yield* auditor.operate({kind: 'lease-revoke', lease: id});
}
