// library/journal/inputs.ts: everything that a case can do to its world, as data. A run of a case is its seed, its cluster and these inputs with
// the moments at which they came; library/journal/driver.ts executes them, for the case itself and for a replay.

import type {IntermediaryOptions} from '../../cluster/clients/intermediary/intermediary.ts';
import type {ProgramStart} from '../../cluster/clients/outside/go-programs.ts';
import type {OutsideInput} from '../../cluster/clients/outside/inputs.ts';
import type {ProbeSpec} from '../../cluster/control/end/probe.ts';
import type {DowngradeRequest, MemberChange} from '../../cluster/operator/cluster-changes.ts';
import type {BackupSpec, MemberAddresses, MigrateSpec, RestoreSpec, Signal, StartSpec} from '../../cluster/port.ts';
import type {DiscoveryState} from '../../cluster/setup/states.ts';
import type {ProgramLog} from '../../history/program-log.ts';
import type {WatchLogRequest} from '../../history/watch-log.ts';
import type {Method} from '../../server-core/etcdserverpb/rpc.ts';
import type {WatchCreateRequest} from '../../server-core/etcdserverpb/watch-messages.ts';
import type {ConnectionOptions} from '../run/connection.ts';
import type {FaultStart} from '../run/faults.ts';
import type {TrafficMode, TrafficSpec} from '../run/traffic.ts';

/** A step of a lock or an election of clientv3/concurrency. */
export type RecipeStep =
  | {readonly step: 'lock' | 'try-lock'; readonly name: string; readonly ttl?: number}
  | {readonly step: 'campaign'; readonly name: string; readonly value: string; readonly ttl?: number}
  | {readonly step: 'proclaim'; readonly value: string}
  | {readonly step: 'leader'; readonly name: string}
  | {readonly step: 'unlock' | 'resign' | 'ended'};

/** What `client.with()` adds to a call. Absent: as the client has it. */
export interface CallSettings {
  readonly requiresLeader?: boolean;
  readonly timeoutUs?: number;
}

/** An input of one client. */
type OfClient<Fields> = {readonly client: number} & CallSettings & Readonly<Fields>;

/** The release of each member, by name. */
export type Releases = Readonly<Record<string, string>>;

/**
 * One input. `client` counts the clients of the case from 0. `id` counts what the case holds (watches, streams, keep-alives, sessions, snapshots, copies),
 * each kind from 0. Keys and values are byte strings.
 */
export type Input =
  | {readonly do: 'open-client'; readonly options: ConnectionOptions}
  | {readonly do: 'signal-client'; readonly client: number; readonly signal: Signal}
  | {readonly do: 'set-endpoints'; readonly client: number; readonly endpoints: readonly string[]}
  | OfClient<{do: 'call'; method: Method; request: object}>
  | OfClient<{do: 'watch'; request: WatchLogRequest}>
  | {readonly do: 'cancel-watch'; readonly id: number}
  | OfClient<{do: 'request-progress'}>
  | OfClient<{do: 'watch-stream'; create: WatchCreateRequest}>
  /** `request`: the only one, for an RPC in which only the server streams. */
  | OfClient<{do: 'open-stream'; method: Method; request?: object}>
  | {readonly do: 'send-on-stream'; readonly id: number; readonly message: object}
  | {readonly do: 'cancel-stream'; readonly id: number}
  | OfClient<{do: 'keep-alive'; lease: string}>
  | OfClient<{do: 'keep-alive-once'; lease: string}>
  | {readonly do: 'cancel-keep-alive'; readonly id: number}
  | OfClient<{do: 'recipe'; id: number; recipe: RecipeStep}>
  | {readonly do: 'start-traffic'; readonly spec: TrafficSpec}
  | {readonly do: 'set-traffic'; readonly id: number; readonly mode: TrafficMode}
  | {
      readonly do: 'http';
      readonly member: string;
      readonly path: string;
      /** Absent: GET. */
      readonly method?: string;
      readonly body?: string;
      /** By name in lower case. */
      readonly headers?: Readonly<Record<string, string>>;
      /** `name:password` of a user of the v2 API. */
      readonly user?: string;
    }
  | {readonly do: 'find-leader'; readonly members: readonly string[]; readonly withinUs: number}
  | {
      readonly do: 'wait-healthy';
      readonly members: readonly string[];
      readonly version: string;
      readonly withinUs: number;
      /** Of the members. Absent in journals of format 2, whose cases compared only lists and the cluster version. */
      readonly releases?: Releases;
    }
  | {readonly do: 'wait-serving'; readonly releases: Releases; readonly withinUs: number}
  | {readonly do: 'move-leader'; readonly members: readonly string[]; readonly to: string}
  | {readonly do: 'downgrade'; readonly members: readonly string[]; readonly request: DowngradeRequest}
  | {
      readonly do: 'wait-downgrade-ready';
      readonly members: readonly string[];
      readonly target: string;
      readonly withinUs: number;
    }
  | {readonly do: 'list-members'; readonly members: readonly string[]}
  | {readonly do: 'change-member'; readonly members: readonly string[]; readonly change: MemberChange}
  | {readonly do: 'save-snapshot'; readonly member: string}
  | {readonly do: 'backup'; readonly member: string; readonly spec: BackupSpec}
  | {readonly do: 'migrate'; readonly member: string; readonly spec: MigrateSpec}
  /** The only member of a cluster that began with a backup gets its address. */
  | {readonly do: 'give-address'; readonly member: string; readonly peerUrl: string}
  | {readonly do: 'load-snapshot'; readonly base64: string}
  | {readonly do: 'restore'; readonly member: string; readonly snapshot: number; readonly spec: RestoreSpec}
  /** `addresses`: the URLs of a served member. Without `isOn`, the machine is off until the member starts. */
  | {readonly do: 'add-machine'; readonly member: string; readonly addresses?: MemberAddresses; readonly isOn?: true}
  | {readonly do: 'start'; readonly member: string; readonly spec: StartSpec}
  | {readonly do: 'signal'; readonly member: string; readonly signal: Signal}
  | {readonly do: 'power-off'; readonly member: string}
  | {readonly do: 'step-clock'; readonly member: string; readonly us: number}
  | {readonly do: 'set-discovery'; readonly state: DiscoveryState}
  | ({readonly do: 'begin-fault'} & FaultStart)
  | {readonly do: 'end-fault'; readonly id: number}
  | {
      readonly do: 'write-file';
      readonly member: string;
      readonly path: string;
      readonly base64: string;
      /** Number of zero bytes after these. Most of a WAL file and much of a database are preallocated. */
      readonly zeroCount?: number;
    }
  | {readonly do: 'damage-value'; readonly member: string; readonly value: string}
  | {readonly do: 'remove-file'; readonly member: string; readonly path: string}
  | {readonly do: 'set-permissions'; readonly member: string; readonly permissions: number}
  | {readonly do: 'copy-data'; readonly member: string}
  | {readonly do: 'put-data'; readonly member: string; readonly copy: number}
  | {readonly do: 'new-lineage'; readonly isSame?: boolean}
  /** Clients that are opened from now on connect through it. */
  | ({readonly do: 'start-intermediary'} & Pick<IntermediaryOptions, 'through' | 'release' | 'members'>)
  | ({readonly do: 'start-program'} & ProgramStart)
  | {readonly do: 'signal-program'; readonly name: string; readonly signal: Signal}
  /** From now on, real clients can reach the members. */
  | {readonly do: 'open-gate'}
  | {readonly do: 'outside'; readonly input: OutsideInput}
  /** The user's test marks this moment. */
  | {readonly do: 'mark'; readonly text: string; readonly isFailure?: true}
  /** A process of the user's command has connected for the first time, or has ended. */
  | {readonly do: 'follow-process'; readonly process: number; readonly hasEnded: boolean}
  /** The command around which the cluster is served has ended. */
  | {readonly do: 'end-program'; readonly program: Omit<ProgramLog, 'endedUs'>}
  /** The demand for progress at the end of the run. */
  | {readonly do: 'probe'; readonly spec: ProbeSpec};

/** An input and when it came: after so many kernel events, at that virtual time. */
export interface JournalEntry {
  readonly event: number;
  readonly atUs: number;
  readonly input: Input;
}
