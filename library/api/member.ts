// library/api/member.ts: what a case can do with one member: its process, its binary, its flags and its files.
import type {MemberState} from '../../cluster/setup/states.ts';
import type {Client} from './client.ts';
import type {Duration} from './duration.ts';

/**
 * Flags of etcd's command line: `{'snapshot-count': 100, 'pre-vote': true}`. '3.6:max-learners' is for members of 3.6 only, 'm2:pre-vote' for
 * the member m2 only. `ETCD_PRE_VOTE` is an environment variable, and `cloud-config` takes a document with a section `coreos.etcd2`. `name` is the name of its machine, if it is not among them.
 */
export type Flags = Readonly<Record<string, string | number | boolean>>;

export interface StartOptions {
  /** The binary of this start and of later ones. */
  readonly release?: string;
  /** Flags of this start and of later ones, in addition to the current ones. */
  readonly flags?: Flags;
  /** --initial-cluster, for a member without data. addMember() names the members of the running cluster. */
  readonly initialCluster?: readonly {readonly name: string; readonly peerUrl: string}[];
  readonly initialClusterState?: 'new' | 'existing';
  /** --force-new-cluster, for this start only. */
  readonly forceNewCluster?: boolean;
  /** False: do not wait until the member serves clients. */
  readonly wait?: boolean;
}

/**
 * A machine with its disk and its address, and the process of etcd on it. The member of the cluster is what the data directory says: putData()
 * moves it to another machine, and after wipe() the machine can join as a new member.
 */
export interface Member {
  /** The name of the machine. */
  readonly name: string;
  /** The address for other members, as memberAdd() and memberUpdate() need it. */
  readonly peerUrl: string;
  /** A second URL of the same port, for memberUpdate(). */
  readonly otherPeerUrl: string;
  /** The release of its binary. Compare it with isAtLeast(), never as a string. */
  readonly release: string;
  /** A client of this member only. */
  readonly client: Client;
  readonly state: MemberState;
  /** Its id in the member list: 16 hex digits. */
  id(): Promise<string>;
  /** Starts the process and waits until it serves clients. Throws MemberExited if it exits instead. */
  start(options?: StartOptions): Promise<void>;
  /** SIGTERM; waits until the process has ended. */
  stop(): Promise<void>;
  /** SIGKILL: data that was written but not synced survives. */
  kill(): Promise<void>;
  /** stop() if it runs, then start(). */
  restart(options?: StartOptions): Promise<void>;
  /** SIGSTOP. */
  pause(): Promise<void>;
  /** SIGCONT. */
  resume(): Promise<void>;
  /** The machine loses power: data that was not synced is lost. Not in real time. */
  powerOff(): Promise<void>;
  /** Moves the wall clock of the machine, for example by '1h' or '-10s'. Not in real time. */
  stepClock(by: Duration): Promise<void>;
  /** Waits until the process exits on its own, as the case expects; a removed member does that too. Returns the last line of its log; `message` must be a part of it. */
  exited(message?: string | RegExp, options?: {readonly within?: Duration}): Promise<string>;
  /** A request to its client URL: `await m1.http('/health')`, `await m1.http('/v2/keys/a', {method: 'PUT', body: 'value=1'})`. Default: GET. `port`: 4001 up to 2.3. `user`: 'alice:secret', a user of the v2 API.
   * The JSON gateway takes `{method: 'POST', body, headers: {authorization: token}}`; a watch ends with the header `grpc-timeout: '1S'`.
   * `port` 2382 is that of `listen-client-http-urls`, and 2381 that of `listen-metrics-urls`; the ports in these flags work, too. */
  http(
    path: string,
    options?: {
      readonly method?: string;
      readonly body?: string;
      readonly port?: number;
      readonly user?: string;
      readonly headers?: Readonly<Record<string, string>>;
    },
  ): Promise<{readonly status: number; readonly body: string}>;
  /** Makes this learner a voting member. Waits until it is ready for that. */
  promote(): Promise<void>;
  /** MemberRemove through another member. */
  remove(): Promise<void>;
  /** `etcdctl snapshot save` from this member, for `cluster.restore()`. */
  snapshot(): Promise<Snapshot>;
  /**
   * `etcdctl backup`, for data of the v2 API: a copy for `cluster.restoreBackup()`. 2.0 to 3.4; the process may run, from 2.1 on. `withV3`: also the data of
   * the v3 API, from 3.3 on and with the process down.
   */
  backup(options?: {readonly withV3?: boolean}): Promise<DataCopy>;
  /**
   * `etcdutl snapshot restore` on this machine alone, in place of its data; the other members continue. The process must be down; start() it
   * afterwards. `cluster.restore()` replaces the whole cluster.
   */
  restore(from: Snapshot, options?: MemberRestoreOptions): Promise<void>;
  /**
   * Changes one bit of this value wherever the database has it, as a bad disk does. Use a value of 8 bytes or more that occurs nowhere else. The process
   * must be down. Its data may differ from that of the others until you remove the member; what clients read, and its final state, are still checked.
   */
  damageValue(value: string): Promise<void>;
  /** Deletes the data directory. The process must be down. */
  wipe(): Promise<void>;
  /** Copies the data directory. The process must be down. */
  copyData(): Promise<DataCopy>;
  /** Replaces the data directory by a copy, of this member or of another one. The process must be down. */
  putData(copy: DataCopy): Promise<void>;
  /** The data directory. The process must be down. */
  readonly files: Files;
}

/** The ids of the member and of its cluster follow from `members` and `token`. With the defaults, an initial member gets the ids that it had. */
export interface MemberRestoreOptions {
  /** Names for --initial-cluster. Default: the current members. */
  readonly members?: readonly string[];
  /** --initial-cluster-token. Default: etcd-cluster, as in etcd. */
  readonly token?: string;
  /** Release of the tool. Default: that of the member. */
  readonly release?: string;
  readonly bumpRevision?: number;
  readonly markCompacted?: boolean;
}

/** A saved snapshot. */
export interface Snapshot {
  readonly id: number;
}

/** A copy of a data directory. */
export interface DataCopy {
  readonly copy: number;
}

/** Files of a data directory. Paths are relative to it: 'member/snap/db'. */
export interface Files {
  /** Paths of all files, relative to the data directory. */
  list(): readonly string[];
  /** Undefined if there is no such file. */
  read(path: string): Uint8Array | undefined;
  /** Replaces a file, or creates it. */
  write(path: string, bytes: Uint8Array): void;
  /** Removes a file, or a folder with all its files. */
  remove(path: string): void;
  /** The permissions of the data directory itself, for example 0o755 as on many volumes of Kubernetes. etcd creates it with 0o700. */
  setPermissions(permissions: number): void;
}
