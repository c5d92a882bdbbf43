// base/env/measures.ts: what a process measures about its own work, for /metrics. As Prometheus' registry, it belongs to the process: it outlasts
// a database that a snapshot replaces, and a restart begins at zero. Nothing but /metrics reads it.
import {doublingFrom, Histogram} from '../histogram.ts';
import type {MemberId} from '../ids.ts';
import type {Env} from './env.ts';

const DISK_LIMITS_US = doublingFrom(1_000, 14);
const ROUND_TRIP_LIMITS_US = doublingFrom(100, 16);

/** The traffic with one other member. */
export class PeerMeasures {
  sentBytes = 0;
  receivedBytes = 0;
  /** Messages that could not be written, and those that a full buffer dropped before. */
  failedCount = 0;
  droppedCount = 0;
  readonly roundTrips = new Histogram(ROUND_TRIP_LIMITS_US);
}

export class Measures {
  readonly walSyncs = new Histogram(DISK_LIMITS_US);
  readonly commits = new Histogram(DISK_LIMITS_US);
  proposalsPending = 0;
  proposalsFailed = 0;
  clientSentBytes = 0;
  clientReceivedBytes = 0;
  readonly peers = new Map<MemberId, PeerMeasures>();

  peer(id: MemberId): PeerMeasures {
    return this.peers.getOrInsertComputed(id, () => new PeerMeasures());
  }
}

const ofProcess = new WeakMap<object, Measures>();

/** Those of the process with this Env. */
export function measuresOf(env: Pick<Env, 'trace'>): Measures {
  return ofProcess.getOrInsertComputed(env, () => new Measures());
}
