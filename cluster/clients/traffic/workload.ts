// cluster/clients/traffic/workload.ts: clients that use one part of etcd's API, in addition to those that read and write. What their calls do to keys
// becomes part of the history (RecordedClient); all other calls are in the record too.
// A new workload: a file in workloads/, a line in WORKLOADS (traffic-schema.ts) and one in PROGRAMS (workloads.ts).

import type {Env} from '../../../base/env/env.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import type {Random} from '../../../base/random.ts';
import type {WatchLog, WatchLogRequest} from '../../../history/watch-log.ts';
import type {User} from '../../../server-core/client/credentials.ts';
import type {KnownFields} from '../../../server-core/mvcc/known-fields.ts';
import type {RecordedClient} from '../../evidence/recorded-client.ts';
import type {RecordedWatcher} from '../../evidence/recorded-watcher.ts';
import type {TrafficPlan} from './traffic-schema.ts';
import type {AvoidedTraffic} from './workloads/known-defects.ts';

/** Whose client it is. Absent: root, if the cluster has authentication. */
export interface ClientUser {
  readonly user?: User | 'none';
}

/** What a client of a workload works with. */
export interface Workplace {
  /** Started already. */
  readonly client: RecordedClient;
  /** Makes another client on the same machine, for example for another user. It is closed with the first. */
  readonly connect: (options: ClientUser) => RecordedClient;
  /** Runs next to the program. The client ends after both. */
  readonly beside: (name: string, fiber: Fiber<void>) => void;
  /** Another client watches for a while, next to what the program does. What it receives is recorded. */
  readonly watch: (request: WatchLogRequest, us: number, options: ClientUser) => void;
  /**
   * Watches until the watch ends, or cancels it after this time, and returns what it received. A watch that is open when the run is over
   * stays open: it must receive the last events.
   */
  readonly watchOn: (watcher: RecordedWatcher, request: WatchLogRequest, us: number) => Fiber<WatchLog>;
  /** From 0; how many clients the workload has. */
  readonly index: number;
  readonly count: number;
  readonly traffic: TrafficPlan;
  /** The oldest release of the run; clients use nothing newer. */
  readonly oldestRelease: string;
  /** All releases of the run. */
  readonly releases: readonly string[];
  /** False: a release of the run has a known bug that this would show. The record then lists it as not sent. */
  readonly maySend: (traffic: AvoidedTraffic) => boolean;
  /** False: clients avoid no known bug. */
  readonly hasExemptions: boolean;
  /** Clients of the v2 API use this endpoint instead of the members. */
  readonly v2Proxy?: string | undefined;
  /** Request fields that the oldest release of the run has; undefined: all. */
  readonly known: KnownFields | undefined;
  readonly random: Random;
  /** Waits that long, and until clients may send requests. False: the run is over, and the program must end. */
  readonly pause: (us: number) => Fiber<boolean>;
  /** The operator and the observers log in as this user if authentication is enabled. */
  readonly noteRoot: (root: User) => void;
  /** All faults have ended, and the cluster must make progress. */
  readonly isHealed: () => boolean;
  /** Clients start nothing new from now on. */
  readonly isOver: () => boolean;
}

/** What one client of a workload does until the run is over. It ends soon after that; a program that ends earlier is a failure of the tester. */
export type WorkloadProgram = (env: Env, place: Workplace) => Fiber<void>;
