// library/api/cluster.ts: what a case can do with its cluster.
import type {DiscoveryState} from '../../cluster/setup/states.ts';
import type {Client} from './client.ts';
import type {Duration} from './duration.ts';
import type {FaultKind, FaultSpec} from './faults.ts';
import type {ExecOptions, GoProcess} from './go-process.ts';
import type {DataCopy, Flags, Member, Snapshot, StartOptions} from './member.ts';
import type {Random} from './random.ts';

/** What a case's code receives. */
export interface Context {
  readonly cluster: Cluster;
  /** A client of all members that retries as clientv3 does. */
  readonly client: Client;
  /** Random numbers that depend only on the seed. */
  readonly random: Random;
}

/**
 * A cluster of simulated members, or of real etcd processes. With authentication enabled, its methods and those of its members act as the user
 * root, with the password that the case set or used last.
 */
export interface Cluster {
  readonly world: 'simulated' | 'real';
  /** The current members, in the order in which they were added. */
  readonly members: readonly [Member, ...Member[]];
  /** A member by name, for example `cluster.member('m2')`. */
  member(name: string): Member;
  /** The leader. Waits until there is one. */
  leader(options?: LeaderOptions): Promise<Member>;
  /** The members that serve clients, without the leader. */
  followers(): Promise<Member[]>;
  /** Another client, for example of one member or with a user. */
  client(options?: ClientOptions): Client;
  /** Lets virtual time pass. */
  sleep(time: Duration): Promise<void>;
  /** Calls `check` until it neither throws nor returns false, and returns its result. Default limit: 60 s. */
  eventually<T>(check: () => T | Promise<T>, options?: {readonly within?: Duration}): Promise<T>;
  /** From now on, `check` is called again and again. The case fails if it ever throws or returns false. */
  always(title: string, check: () => unknown, options?: ConditionOptions): void;
  /** From now on, `check` is called again and again. The case fails unless it once neither throws nor returns false. */
  sometimes(title: string, check: () => unknown, options?: ConditionOptions): void;
  /** Waits until every member passes its health check, all list the same members, and the cluster version is correct. Alarms do not count. */
  healthy(options?: {readonly within?: Duration}): Promise<void>;
  /** MemberAdd, then the start of the new member. Resolves when it serves clients. */
  addMember(name: string, options?: AddMemberOptions): Promise<Member>;
  /**
   * Stops all members and starts new ones from a snapshot, as `etcdutl snapshot restore` on each new machine does. Returns a client of the
   * new cluster. `from`: one snapshot for all members, or one for each.
   */
  restore(from: Snapshot | Readonly<Record<string, Snapshot>>, options: RestoreOptions): Promise<Client>;
  /**
   * `ETCDCTL_API=3 etcdctl migrate` on each member: copies the keys of the v2 API to the v3 store. 3.0 to 3.4; all members must be down. `noTtl`: omits
   * keys with a time to live.
   */
  migrate(options?: {readonly noTtl?: boolean}): Promise<void>;
  /**
   * Stops all members and starts a cluster of one new member on a backup, with --force-new-cluster and `etcdctl member update`. The others join with
   * addMember().
   */
  restoreBackup(backup: DataCopy, options: RestoreBackupOptions): Promise<Member>;
  /**
   * Call it when the case has destroyed data on purpose, while all members are down: earlier writes may be missing from now on, as after
   * restore() and --force-new-cluster.
   */
  expectLoss(): Promise<void>;
  /**
   * Starts another cluster in the same network, for tools that connect two, such as `etcdctl make-mirror`. Its members are b1, b2, …. It has everything
   * that this cluster has, but only exits of its members are findings: its history is not checked.
   */
  another(options?: AnotherOptions): Promise<Cluster>;
  /** Changes what https://discovery.etcd.io does, for members with the flag `discovery`. At first it is up. Simulation only. */
  discoveryService(state: DiscoveryState): Promise<void>;
  /** Causes a fault: `cluster.fault({kind: 'partition', on: 'leader', for: '5s'})`. */
  fault(fault: FaultSpec): Promise<Fault>;
  /**
   * Waits until a member is in this state, and returns it in that moment: `await (await cluster.reached('snapshot-received')).kill()`. Call it before
   * the step that leads there. `on`: only this member. Default limit: 60 s. Not in real time.
   */
  reached(state: AwaitedState, options?: {readonly on?: Member | string; readonly within?: Duration}): Promise<Member>;
  /** Starts random clients next to the steps of the case. Their operations are checked, too. */
  traffic(options?: TrafficOptions): Traffic;
  /** Starts random faults next to the steps of the case. */
  chaos(options?: ChaosOptions): Traffic;
  /** Runs code as a program of its own that can be killed, paused and restarted. If it fails, the case fails. */
  program(name: string, run: (context: Context) => Promise<void>): Program;
  /**
   * Starts a Go program on a machine of its own, with ETCDCTL_ENDPOINTS: `cluster.exec(['./controller', '-v'])`. It needs the option `binary`.
   * Its requests are checked, and an exit code other than 0 fails the case.
   */
  exec(command: readonly string[], options?: ExecOptions): GoProcess;
  /** Real I/O in the middle of a case: `await cluster.real(() => readFile('input'))`. Virtual time stands still. */
  real<T>(io: () => Promise<T>): Promise<T>;
}

/** Short states of a member, as in `when.state` of a plan's faults. */
export type AwaitedState =
  | 'started'
  | 'elected'
  | 'voted-late'
  | 'appended'
  | 'conf-change-appended'
  | 'applied'
  | 'compacting'
  | 'stopping'
  | 'snapshot-sent'
  | 'snapshot-received'
  | 'stalled';

export interface AnotherOptions {
  /** Number of initial members. Default: 3. */
  readonly members?: number;
  /** Default: the release of the case. */
  readonly release?: string;
  readonly flags?: Flags;
}

export interface LeaderOptions {
  /** Waits until another member than this one leads. */
  readonly not?: Member | string;
  /** Default: 60 s. */
  readonly within?: Duration;
}

export interface ClientOptions {
  /** The endpoints: members or their names. Default: the current members of the cluster. */
  readonly members?: readonly (Member | string)[];
  /** Name of the user. */
  readonly name?: string;
  readonly password?: string;
  /** A token from `client.authenticate()`. It is not renewed. */
  readonly token?: string;
  /** Limit for each call. Default: 20 s. */
  readonly timeout?: Duration;
  /** Release of clientv3. Default: the newest one. */
  readonly release?: string;
  /** For all calls and watches, as with `client.with()`. */
  readonly requireLeader?: boolean;
  /** Limit for the first login, and for the first response to the renewal of a lease. Default: none, and 5 s. */
  readonly dialTimeout?: Duration;
  /** Replaces the endpoints by those of the member list this often. Simulation only. */
  readonly autoSyncInterval?: Duration;
  /**
   * Pings of gRPC: after `time` of silence, 10 s at least, and the connection ends after `timeout` more. Default: as the probes of TCP, 15 s and 135 s.
   */
  readonly keepAlive?: {readonly time: Duration; readonly timeout: Duration; readonly permitWithoutStream?: boolean};
}

export interface AddMemberOptions extends StartOptions {
  /** Add it as a learner; from 3.4. */
  readonly learner?: boolean;
  /** The member that receives MemberAdd. */
  readonly through?: Member | string;
}

export interface RestoreBackupOptions {
  /** The name of the new member. */
  readonly member: string;
  /** Default: that of the member. */
  readonly release?: string;
}

export interface RestoreOptions {
  /** Names of the members of the new cluster. */
  readonly members: readonly string[];
  /** Release of the tool and of the new members. */
  readonly release?: string;
  /** Added to the revision; etcd recommends 1000000000 for Kubernetes. */
  readonly bumpRevision?: number;
  /** Marks all older revisions as compacted, so that old watches end instead of missing events. */
  readonly markCompacted?: boolean;
}

/** A fault that was caused with `cluster.fault()`. */
export interface Fault {
  /** Ends it now. */
  stop(): void;
}

export interface TrafficOptions {
  /** Number of clients. Default: 3. */
  readonly clients?: number;
  /** Number of keys that they share. Default: 5. */
  readonly keys?: number;
  /** Operations per second of all clients together. Default: 100. */
  readonly rate?: number;
  /** Bytes of each value. Default: 8. */
  readonly valueSize?: number;
  /** Limit for each request. Default: 3 s. */
  readonly timeout?: Duration;
  /** How often they send each kind of request; kinds that are omitted are not sent. Default: all, mostly `put` and `get`. */
  readonly weights?: Readonly<Partial<Record<TrafficRequest, number>>>;
}

export type TrafficRequest =
  | 'put'
  | 'get'
  | 'serializableGet'
  | 'range'
  | 'pastRange'
  | 'delete'
  | 'deleteRange'
  | 'compareAndSwap'
  | 'multiTxn'
  | 'readOnlyTxn';

export interface ChaosOptions {
  /** Default: kill, pause, partition, bad-link, reset-connections. */
  readonly kinds?: readonly FaultKind['kind'][];
  /** Mean time between two faults. Default: 2 s. */
  readonly every?: Duration;
}

/** Random clients or random faults. They stop at the end of the case. */
export interface Traffic {
  /** Starts nothing new until resume(). */
  pause(): void;
  /** Continues after pause(). */
  resume(): void;
  /** Ends it before the end of the case. */
  stop(): void;
}

/** Code that runs next to the case like a process of its own. */
export interface Program {
  readonly name: string;
  /** SIGKILL: requests that were sent may still take effect, but no more of the code runs. */
  kill(): void;
  /** SIGSTOP: responses arrive after resume(). */
  pause(): void;
  /** SIGCONT. */
  resume(): void;
  /** Kills it and runs its code again from the start. */
  restart(): void;
}

export interface ConditionOptions {
  /** The time between two checks. Default: 100 ms. */
  readonly every?: Duration;
}
