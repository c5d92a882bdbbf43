// cluster/port.ts: the border between what is done to a cluster and the engine that runs it (history/engine.ts).
// Everything above this file is written once. Clients, etcdctl and curl are fibers on a `Host`, and are the same code
// for every engine.

import type {Env} from '../base/env/env.ts';
import type {Fiber, Waitable} from '../base/env/fiber.ts';
import type {FileData} from '../base/env/file-image.ts';
import type {Connection} from '../base/env/network.ts';
import type {Promised} from '../base/env/sync.ts';
import type {InputError} from '../base/input-error.ts';
import type {Random} from '../base/random.ts';
import type {Engine} from '../history/engine.ts';
import type {Finding} from '../history/findings/finding.ts';
import type {Generation, RunRecord} from '../history/run-record.ts';
import type {FindingPlace} from '../history/verdict.ts';
import type {DiscoveryOptions} from '../server-core/discovery/discovery.ts';
import type {EtcdServer} from '../server-core/server/server.ts';
import type {Machine} from '../sim/machine.ts';
import type {SimNetwork} from '../sim/network.ts';
import type {AwaitedStates} from './evidence/awaited-states.ts';
import type {ClusterRecording} from './evidence/cluster-recording.ts';
import type {PendingWatches} from './evidence/late-watches.ts';
import type {LogLineages} from './evidence/log-lineages.ts';
import type {ProgramActivity} from './evidence/program-activity.ts';
import type {RaftMessages} from './evidence/raft-messages.ts';
import type {WatchRecording} from './evidence/record-watch.ts';
import type {Recorder} from './evidence/recorder.ts';
import type {RemovalState} from './evidence/removals.ts';
import type {MemberTls} from './setup/member-tls.ts';
import type {DiscoveryState, MemberState} from './setup/states.ts';

/** A machine outside the cluster on which fibers run: clients, tools. */
export interface Host {
  readonly name: string;
  /** Runs next to the other fibers of this host. An error thrown out of it is a failure of the tester. */
  spawn(name: string, program: (env: Env) => Fiber<void>): void;
  /** SIGSTOP and SIGCONT. Absent where the fibers run in the process of etcdsim itself. */
  setPaused?(isPaused: boolean): void;
}

/** Where a member is reached. Both are URLs. */
export interface MemberUrls {
  readonly peerUrl: string;
  readonly clientUrl: string;
}

/** What a member advertises: at least one URL of each kind. */
export interface MemberAddresses {
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
}

/** One entry of --initial-cluster. */
export interface ListedMember {
  readonly name: string;
  readonly peerUrl: string;
  /** Members on a user's data can have several. */
  readonly otherPeerUrls?: readonly string[];
}

/** How one process is started. Flags are those of etcd, by name and without dashes; the release is the binary. */
export interface StartSpec {
  readonly release: string;
  readonly flags: Readonly<Record<string, string>>;
  /** --initial-cluster; has an effect only without data. */
  readonly initialCluster: readonly ListedMember[];
  readonly initialClusterState: 'new' | 'existing';
  readonly forceNewCluster: boolean;
  /** Discovery in place of a list of members. */
  readonly discovery?: DiscoveryOptions | undefined;
  /** What a served member advertises, which its flags can change. Absent: the URLs of its machine. */
  readonly clientUrls?: readonly string[];
  /** It belongs to another cluster than the one under test. */
  readonly isOther?: boolean;
}

/** Options of the restore tool. */
export interface RestoreSpec {
  /** The release of the tool. */
  readonly release: string;
  readonly initialCluster: readonly ListedMember[];
  /** --bump-revision; 0: absent. */
  readonly bumpRevision: number;
  readonly markCompacted: boolean;
  readonly skipsHashCheck?: boolean;
  /** --initial-cluster-token. Absent: RESTORED_TOKEN. */
  readonly token?: string;
}

/** --initial-cluster-token of clusters that start from a snapshot. */
export const RESTORED_TOKEN = 'etcd-restored';

/** Options of `etcdctl migrate`. */
export interface MigrateSpec {
  /** The release of the tool. */
  readonly release: string;
  /** --no-ttl: omits keys with a time to live. */
  readonly noTtl: boolean;
}

/** Options of `etcdctl backup`. */
export interface BackupSpec {
  /** The release of the tool. */
  readonly release: string;
  /** --with-v3: the database, too. */
  readonly withV3: boolean;
}

/** The process of an offline tool, or its machine, has ended early. What a restore has written must be removed. */
export class ToolInterrupted extends Error {
  constructor(reason: string) {
    super(`the tool was interrupted: ${reason}`);
  }
}

/** How the process of a member ended. */
export interface MemberEnd {
  readonly how: 'stop' | 'kill' | 'power-off' | 'panic';
  readonly message: string | undefined;
  /**
   * Why it exited on its own. `refusal`: etcd found a reason not to run and said so; `crash`: a panic; `disk`: a fault of its disk;
   * `tester`: the simulation itself failed. For real processes the first two cannot be distinguished: they report `refusal`. Absent: it did not exit on its own.
   */
  readonly cause?: 'refusal' | 'crash' | 'disk' | 'tester';
  /** It had read its data directory before. */
  readonly hadStarted: boolean;
  /** What etcd itself said last, if it exited on its own. */
  readonly lastWords?: string;
  /** The same without the fields of the log line, if `lastWords` has them. Those of real members never do. */
  readonly sentence?: string;
  /** What a check reports if nothing explains the exit. */
  readonly finding?: Finding;
}

export type Signal = 'SIGTERM' | 'SIGKILL' | 'SIGSTOP' | 'SIGCONT';

/** The machines of a cluster on the virtual clock, for faults that real machines do not allow. */
export interface VirtualMachines {
  readonly network: SimNetwork;
  readonly raftMessages: RaftMessages;
  /** The user's program, for the faults that are aimed at it. */
  readonly clients: ProgramActivity;
  machine(member: string): Machine;
  /** Where faults make calls of their own. It is added when it is first needed. */
  faultHost(): Host;
  /** Gives a member the URLs of a real one, before it is first named. */
  setAddresses(member: string, addresses: MemberAddresses): void;
}

/** A program from the folder of a binary, on a machine that is no member's. */
export interface GuestCommand {
  readonly host: string;
  readonly release: string;
  /** `driver`: the program around the build's Go client. */
  readonly program: 'etcd' | 'etcdctl' | 'etcdutl' | 'driver';
  readonly args: readonly string[];
  readonly variables?: Readonly<Record<string, string>> | undefined;
  /** Global integers of Go to set before it starts, if its binary has symbols. */
  readonly integers?: Readonly<Record<string, number>> | undefined;
  /** In place of the shipped keys and certificates, by absolute path. They may be replaced while it runs. */
  readonly givenFiles?: ReadonlyMap<string, Uint8Array> | undefined;
  /** Its standard input. */
  readonly input?: string | undefined;
  printed(line: string): void;
  /** Present: it lasts for the whole run, and its log and its stacks are shown like those of members. */
  readonly service?: GuestService | undefined;
}

export interface GuestService {
  /** Returns what it uses in place of a connection that it has dialled. */
  dialled(connection: Connection): Connection;
  /** Is called in the event in which it ends. Undefined: it was killed. */
  ended(exit: GuestExit | undefined): void;
}

/** How a process has ended by itself. */
export interface GuestExit {
  /** Its last message, or its exit code. */
  readonly reason: string;
  readonly stack: string | undefined;
  readonly output: string;
}

export interface GuestProcess {
  /** It takes connections on the client port. */
  readonly serves: Promised<void>;
  /** With its exit code or signal, in words. */
  readonly ended: Promised<string>;
  /** Its last message, if it has ended with a crash, and not on purpose. */
  crash(): string | undefined;
  /** SIGTERM. */
  terminate(): void;
  kill(): void;
}

export interface Guests {
  /** It is added when it is first named. */
  machine(host: string): Machine;
  /** Kills what runs on that machine. Throws InputError if the program is missing. */
  start(command: GuestCommand): GuestProcess;
}

/** The listeners of binaries on the virtual clock. */
export interface MemberListeners {
  /** For the members that start from now on. */
  tls: MemberTls | undefined;
  /** Has the member's present process asked for a connection on this port? */
  accepts(member: string, port: number): boolean;
}

/** What only the model offers, however it is observed. */
export interface ModelControls {
  /** The member got a request for something that real etcd serves and the model does not. The run has no result. */
  notSimulated(member: string, request: string, part: string): void;
  /** Changes what https://discovery.etcd.io does. */
  setDiscovery(state: DiscoveryState): void;
}

/** The members of the model, seen from inside. */
export interface MemberInsides {
  /** The running server; undefined while it is down or still reads its files. */
  server(member: string): EtcdServer | undefined;
  /** False: its files belong to another cluster, or to the one before a restore. */
  isCurrent(member: string): boolean;
  /** How the state of the cluster changes. */
  readonly recording: ClusterRecording;
  /** The raft logs, and what was found in them. */
  readonly lineages: LogLineages;
  /** What the members have applied until now, without their final states. */
  appliedSoFar(): EndOfRun;
}

/** Files of a member's data directory while its process is down. Paths are relative to the directory. */
export interface DataDirectory {
  list(member: string): readonly string[];
  /** Undefined if there is no such file. */
  read(member: string, path: string): Uint8Array | undefined;
  write(member: string, path: string, data: FileData): void;
  /** A file or a folder with all files in it; '' removes everything. */
  remove(member: string, path: string): void;
  /** chmod of the directory itself, which is created if it does not exist. */
  setPermissions(member: string, permissions: number): void;
}

/** Faults of the network between hosts, by name. */
export type NetworkFaults = Pick<SimNetwork, 'cut' | 'degrade' | 'clog' | 'resetAll'>;

/** What clients did and received. */
export interface ClusterHistory {
  /** Receives the history of the run. */
  readonly recorder: Recorder;
  /** What watches received. */
  readonly watches: WatchRecording[];
}

export interface ClusterPort extends ClusterHistory, ClusterView {
  readonly engine: Engine;
  /** False: nothing is recorded for the checks. Absent: it is. */
  readonly isObserved?: boolean;
  /** Where a client of this member is recorded. The argument may be its address, such as 'm1:2379'. */
  readonly historyOf: (member: string | undefined) => ClusterHistory;
  readonly trace: {event(host: string, text: string): void; mark(name: string): void};
  readonly network: NetworkFaults;
  /** Undefined on the real clock. */
  readonly machines: VirtualMachines | undefined;
  /** Only for binaries on the virtual clock. */
  readonly guests?: Guests | undefined;
  readonly listeners?: MemberListeners | undefined;
  /** Undefined if the members are binaries. */
  readonly model: ModelControls | undefined;
  /** Undefined if the members are seen only from outside. */
  readonly inside: MemberInsides | undefined;
  readonly files: DataDirectory;
  /** Microseconds since the start of the run. */
  nowUs(): number;
  /** For findings. */
  place(): FindingPlace;
  /** A random stream of the run's seed. */
  random(name: string): Random;
  /** Calls `act` at that time, or now if it has passed. */
  at(timeUs: number, act: () => void): void;
  /**
   * Lets that much time pass, or less if `until` is ready before. For code that drives the cluster on its own, from outside of every
   * machine; what runs on a host waits in its own fibers.
   */
  passTime(us: number, until?: Waitable<unknown>): Promise<void> | undefined;
  /** A new machine outside the cluster whose only process is this program. */
  program(host: string, label: string, program: (env: Env) => Fiber<void>): ProgramHandle;
  /** A new machine outside the cluster for any number of fibers. */
  host(name: string): Host;
  /** The URLs of a member; a member gets its machine when it is first named. */
  urls(member: string): MemberUrls;
  /** Another URL of the peer port, for a member list in which the URLs change. */
  otherPeerUrl(member: string): string;
  /** What the binary of this release reports as its version: a build from etcd's source has one of its own. */
  versionOf(release: string): string;
  /** Starts a member's process and returns at once. */
  start(member: string, spec: StartSpec): void;
  signal(member: string, signal: Signal): void;
  stateOf(member: string): MemberState;
  /** Its process has ended in order without a signal, which etcd does only after its removal. Its state is then `down`. */
  hasLeft(member: string): boolean;
  /** Undefined: nobody has tried to remove the member, or that was rejected. */
  removalOf(member: string): RemovalState | undefined;
  /** Called for every process of a member that ends, in the moment in which it ends. */
  onMemberEnd(listener: (member: string, end: MemberEnd) => void): void;
  /** Called for every program outside the cluster that ends. `failure`: it crashed, which is a failure of the tester. */
  onProgramEnd(listener: (host: string, failure: Finding | undefined) => void): void;
  /** `etcdutl snapshot restore` into the empty data directory of a member. Gives the tool's message if it fails, or that it is missing. */
  restore(
    member: string,
    snapshot: Uint8Array,
    spec: RestoreSpec,
  ): Promised<string | InputError | ToolInterrupted | undefined>;
  /** `etcdctl migrate` on the data directory of a member that is down. Gives the tool's message if it fails, or that it is missing. */
  migrate(member: string, spec: MigrateSpec): Promised<string | InputError | ToolInterrupted | undefined>;
  /** `etcdctl backup` of a member's data directory: the files of the copy by path, or the tool's message if it fails, or that it is missing. */
  backup(member: string, spec: BackupSpec): Promised<ReadonlyMap<string, FileData> | string | InputError>;
  /** Members that serve clients, in the order in which they were first named. */
  readonly serving: readonly string[];
  /** What binaries asked of the system, and the supervisor does not emulate. */
  readonly unsupported?: readonly string[];
  /** After the end of a run: where binaries have behaved differently from the model, and the violations among that. */
  differences?(): readonly Finding[];
  /** The data races that programs with Go's race detector have reported so far, each once. */
  races?(): readonly Finding[];
  /** Why this computer may keep a correct cluster from making progress; undefined: it does not. */
  readonly slowness: string | undefined;
}

/** What is known about the members: read from the model's memory, or asked through their API. */
export interface ClusterView {
  /**
   * A new cluster begins with data of the old one: from a snapshot, or by force from one member's files. `isSame`: the
   * same members continue with data that a tool has changed.
   */
  startLineage(isSame?: boolean): void;
  /** The store with which the present cluster began has been recorded. */
  readonly hasInitialState: boolean;
  /** What was found while members ran: broken invariants of raft, states that differ. */
  readonly observed: readonly Finding[];
  /** Members of the present cluster whose lying disks have lost votes or entries, as far as that can be seen. */
  readonly forgetful: ReadonlySet<string>;
  /** For faults that wait for a state of a member. Undefined: no state can be seen. */
  readonly states: AwaitedStates | undefined;
  /** From now on, the data that this member has may differ from that of the others. */
  excuseData(member: string): void;
  /**
   * What only the run itself can see of its end. The history ends with this call: clients send and receive nothing
   * more. `isIdle`: no request is open now, and every member has applied all committed entries.
   */
  endOfRun(isIdle: boolean): Promised<EndOfRun>;
  /** What open watches must receive of everything that was written until now; undefined: that is not known. */
  pendingWatches(): PendingWatches | undefined;
  /** The leader of the highest term that any member reports. */
  leader(): string | undefined;
  /** The largest size that the database file of a member has had. */
  databaseBytesMax(member: string): number;
  /** Have these members applied every committed entry? */
  isCaughtUp(members: readonly string[]): boolean;
  /**
   * For a view that asks members for their status. A sparing one does not ask those that have applied every entry, so
   * leader() and isCaughtUp() can be out of date.
   */
  spareStatus?(isSparing: boolean): void;
}

/** The end of a run, as its record has it. */
export type EndOfRun = Generation & Pick<RunRecord, 'earlier' | 'finalStates' | 'databaseRooms'>;

/** A program outside the cluster. */
export interface ProgramHandle {
  readonly isAlive: boolean;
}
