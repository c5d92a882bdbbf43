// checkers/client/promises.ts: what the documentation of clientv3 and of its packages promises.
// history/findings/rules/client.ts has the source of each rule.

import {Caches} from './caches.ts';
import {Cancellations} from './cancellations.ts';
import {Endpoints} from './endpoints.ts';
import {KeepAlives} from './keep-alives.ts';
import {LEASE_KEYS} from './lease-keys.ts';
import {Ordering} from './ordering.ts';
import type {ClientPromise, DriverTime} from './promise.ts';
import {Reconnections} from './reconnections.ts';
import {RETRIES} from './retries.ts';
import {Watches} from './watches.ts';

/** For one process of the driver. */
export const promisesOf = (time: DriverTime): readonly ClientPromise[] => [
  RETRIES,
  new Reconnections(),
  new Watches(),
  new KeepAlives(time),
  new Cancellations(),
  new Ordering(),
  new Endpoints(),
  new Caches(),
  LEASE_KEYS,
];
