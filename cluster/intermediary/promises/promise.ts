// cluster/intermediary/promises/promise.ts: what the rules for clientv3's own promises have in common.
import type {Finding} from '../../../history/findings/finding.ts';
import type {DriverEvent} from '../driver-events.ts';

/** The facts that each of their findings has. */
export interface Moment {
  readonly program: 'clientv3';
  readonly atUs: number;
}

/** Follows one process of the driver. */
export interface ClientPromise {
  /** Returns what the event proves, whatever faults there are. */
  take(event: DriverEvent, now: Moment): Finding | undefined;
  /** What is broken if it stays so. No fault has acted since `calmUs`. */
  pending?(now: Moment, calmUs: number): readonly Finding[];
  /** For how long from now the client must be left alone with a healthy cluster before that can show. */
  calmUsMin?(now: Moment): number;
}

/** '/etcdserverpb.KV/Put' -> 'KV/Put' */
export const rpcOf = (method: string): string => method.slice(method.lastIndexOf('.') + 1);
