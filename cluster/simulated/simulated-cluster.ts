// cluster/simulated/simulated-cluster.ts: a cluster on simulated machines, as cluster/port.ts describes it. Scenarios and cases run on it.
// Modelled: machines that are made when first named and survive their processes; start options that apply to one process only.
import {addressOf} from '../../base/address.ts';
import {must} from '../../base/assert.ts';
import type {Random} from '../../base/random.ts';
import type {Env} from '../../env/env.ts';
import type {Fiber, Waitable} from '../../env/fiber.ts';
import {Signal as Idle, until} from '../../env/fiber.ts';
import type {FileData} from '../../env/file-image.ts';
import {Promised} from '../../env/sync.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {isOf0} from '../../server-core/release/release.ts';
import type {ServerDefects} from '../../server-core/server/config.ts';
import {qualifyServerConfig} from '../../server-core/server/config.ts';
import {lastLines} from '../../server-core/server/last-lines.ts';
import type {LogLine, MemberLog} from '../../server-core/server/member-log.ts';
import type {ServerObserver} from '../../server-core/server/observer.ts';
import type {DiskOptions} from '../../sim/disk.ts';
import type {KernelEvent} from '../../sim/kernel.ts';
import type {Machine} from '../../sim/machine.ts';
import type {ProcessEnd} from '../../sim/process.ts';
import type {WorldOptions} from '../../sim/world.ts';
import {World} from '../../sim/world.ts';
import {AwaitedStates} from '../evidence/awaited-states.ts';
import {ClusterRecording} from '../evidence/cluster-recording.ts';
import {DurableLog} from '../evidence/durable-log.ts';
import {finalStatesOf} from '../evidence/final-state.ts';
import {type PendingWatches, pendingWatches, writesOf} from '../evidence/late-watches.ts';
import {type LogLineage, LogLineages} from '../evidence/log-lineages.ts';
import {raftWatch, type StoreHistory} from '../evidence/raft-watch.ts';
import {recordEnd} from '../evidence/record-end.ts';
import type {WatchRecording} from '../evidence/record-watch.ts';
import {Recorder} from '../evidence/recorder.ts';
import type {StepRecording} from '../evidence/step-recording.ts';
import {withDiscovery} from '../members/discovery-flag.ts';
import {OtherClusters} from '../members/other-clusters.ts';
import {lastWordsOf, testerFailure} from '../members/process-failure.ts';
import {configOf0, openOldPorts, recordRoles} from '../members/start-of-0-4.ts';
import type {
  BackupSpec,
  ClusterPort,
  DataDirectory,
  EndOfRun,
  Host,
  MemberEnd,
  MemberUrls,
  MigrateSpec,
  ProgramHandle,
  RestoreSpec,
  Signal,
  SimulatedMachines,
  StartSpec,
} from '../port.ts';
import {configOfFlags} from '../setup/start-flags.ts';
import type {MemberState} from '../setup/states.ts';
import {OfflineTools} from './offline-tools.ts';
import {PublicDiscovery} from './public-discovery.ts';
import {SimulatedEtcd} from './simulated-etcd.ts';

const DATA_DIR = '/etcd';
const WAL_DIR = `${DATA_DIR}/member/wal`;
/** With this flag, members promise what is not durable. It may be limited to a minor. */
const UNSAFE_NO_FSYNC = 'unsafe-no-fsync';
/** Every member listens on these ports of its own machine, whatever its URLs are. */
const PEER_PORT = 2380;
const CLIENT_PORT = 2379;
/** bcrypt with its default cost takes real seconds and changes no answer. */
const BCRYPT_COST = 4;

export interface SimulatedOptions extends WorldOptions {
  readonly disk?: Partial<DiskOptions>;
  /** Files that flags such as --auth-token name, by path. */
  readonly keyFiles?: ReadonlyMap<string, Uint8Array>;
  /** Size of a WAL segment; etcd has no flag for it. */
  readonly walSegmentBytes?: number;
  /** Deliberate defects of all members. */
  readonly defects?: ServerDefects;
  /** Known bugs that no member has, whatever its release is. */
  readonly fixes?: readonly string[];
  /** Members whose URLs are those of real ones, because ids are made from URLs. Others get URLs with their name. */
  readonly addresses?: ReadonlyMap<string, MemberAddresses>;
  /** False: what members do and store is not recorded for checks, because they start on large data. */
  readonly isObserved?: boolean;
  /** Records each step of the members. The run is the same with and without it. */
  readonly steps?: StepRecording | undefined;
  /** Receives what the members log. The run is the same with and without it. */
  readonly log?: ((line: LoggedLine) => void) | undefined;
}

/** A data directory of a real member. */
export interface MemberData {
  /** Its --name. */
  readonly name: string;
  readonly addresses: MemberAddresses;
  /** By path in the data directory. */
  readonly files: ReadonlyMap<string, FileData>;
}

/** A line in a member's log, before a logger has written it. */
export interface LoggedLine {
  readonly member: string;
  readonly release: string;
  /** Of its command line: --logger, --log-level and --log-format. */
  readonly flags: Readonly<Record<string, string>>;
  /** Virtual time, and the time on the member's own clock. */
  readonly atUs: number;
  readonly wallUs: number;
  readonly line: LogLine | string;
}

/** What a member advertises: at least one URL of each kind. */
export interface MemberAddresses {
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
}

/** One member over all its processes. */
interface SimulatedMember {
  readonly name: string;
  readonly etcd: SimulatedEtcd;
  /** Raft's invariants follow a member by this name; emptying its disk makes it another member. */
  identity: string;
  identityCount: number;
  /** The raft log to which its files belong. After a restore, the files of the other machines still belong to the old one. */
  lineage: LogLineage | undefined;
  /** Of the files that it has now. */
  store: StoreHistory;
  /** What it logged last, if it exited on its own. */
  exitMessage: string | undefined;
  /** Writes the last lines of its process, if its log is read. */
  logEnd: ((end: ProcessEnd, hadStarted: boolean) => void) | undefined;
}

export class SimulatedCluster implements ClusterPort {
  readonly hasNetworkFaults: boolean = true;
  readonly world = 'simulated';
  readonly sim: World;
  readonly recorder: Recorder;
  readonly watches: WatchRecording[] = [];
  readonly lineages: LogLineages;
  readonly recording: ClusterRecording;
  readonly trace: World['trace'];
  readonly network: World['network'];
  private readonly options: SimulatedOptions;
  private readonly others: OtherClusters;
  private readonly discovery: PublicDiscovery;
  private readonly tools: OfflineTools;
  readonly historyOf: ClusterPort['historyOf'];
  private readonly members = new Map<string, SimulatedMember>();
  private readonly memberListeners: ((member: string, end: MemberEnd) => void)[] = [];
  private readonly programListeners: ((host: string, failure: Finding | undefined) => void)[] = [];

  constructor(options: SimulatedOptions) {
    this.options = options;
    this.sim = new World(options);
    this.trace = this.sim.trace;
    this.network = this.sim.network;
    this.lineages = new LogLineages(this.place);
    const recording = new ClusterRecording(this.nowUs);
    this.recording = recording;
    this.recorder = new Recorder(this.nowUs, (event) => recording.timeline(event));
    this.others = new OtherClusters(this, this.nowUs);
    this.historyOf = this.others.historyOf;
    this.discovery = new PublicDiscovery(this.sim);
    this.machines = {
      setDiscovery: (state) => this.discovery.become(state),
      machine: (name) => this.member(name).etcd.machine,
      server: (name) => this.member(name).etcd.server,
      excuseData: (name) => {
        this.member(name).store.isDamaged = true;
      },
      recording,
      lineages: this.lineages,
      states: new AwaitedStates(),
    };
    const {machine} = this.machines;
    const {walSegmentBytes} = options;
    this.tools = new OfflineTools({machine, files: this.files, dataDir: DATA_DIR, walSegmentBytes});
    this.sim.onProcessEnd((machine, _process, end) => this.processEnded(machine, end));
  }

  nowUs = (): number => this.sim.nowUs;
  place = () => ({atUs: this.sim.nowUs, atEvent: this.sim.kernel.eventCount});
  random = (name: string): Random => this.sim.random.stream(name);

  at(timeUs: number, act: () => void): void {
    const {kernel} = this.sim;
    const event: KernelEvent = {traceId: kernel.nextTraceId(), fire: act};
    kernel.at(Math.max(timeUs, kernel.nowUs), event, 0);
  }

  passTime(us: number, until?: Waitable<unknown>): undefined {
    this.runUntil(() => until?.ready() === true, us);
  }

  /** Lets virtual time pass until the condition holds, at most that long. */
  runUntil(holds: () => boolean, us: number): boolean {
    if (!holds()) this.sim.runUntil(this.sim.nowUs + us, () => !holds());
    return holds();
  }

  program(host: string, label: string, program: (env: Env) => Fiber<void>): ProgramHandle {
    return this.sim.addMachine(host).start(label, program);
  }

  host(name: string): Host {
    const idle = new Idle();
    const started = new Promised<Env>();
    const process = this.sim.addMachine(name).start('case', function* (env) {
      started.resolve(env);
      for (;;) yield idle;
    });
    const run = function* (program: (env: Env) => Fiber<void>): Fiber<void> {
      yield* program(yield* until(started));
    };
    return {
      name,
      spawn: (label, program) => void process.spawn(label, run(program)),
      setPaused: (isPaused) => (isPaused ? process.pause() : process.resume()),
    };
  }

  urls(member: string): MemberUrls {
    this.member(member);
    const {peerUrls, clientUrls} = this.addressesOf(member);
    return {peerUrl: must(peerUrls[0], 'a peer URL'), clientUrl: must(clientUrls[0], 'a client URL')};
  }

  otherPeerUrl = (member: string): string => `http://${member}.moved:${PEER_PORT}`;

  private addressesOf(member: string): MemberAddresses {
    const given = this.options.addresses?.get(member);
    return given ?? {peerUrls: [`http://${member}:${PEER_PORT}`], clientUrls: [`http://${member}:${CLIENT_PORT}`]};
  }

  versionOf = (release: string): string => release;

  private member(name: string): SimulatedMember {
    let member = this.members.get(name);
    if (member === undefined) {
      const etcd = new SimulatedEtcd(this.sim.addMachine(name, this.options.disk ?? {}));
      member = {
        name,
        etcd,
        identity: name,
        identityCount: 1,
        lineage: undefined,
        store: {isExact: false, replayedTo: 0},
        exitMessage: undefined,
        logEnd: undefined,
      };
      this.members.set(name, member);
      const {peerUrls = [], clientUrls = []} = this.options.addresses?.get(name) ?? {};
      for (const url of [...peerUrls, this.otherPeerUrl(name)])
        this.network.alias(addressOf(url), `${name}:${PEER_PORT}`);
      for (const url of clientUrls) this.network.alias(addressOf(url), `${name}:${CLIENT_PORT}`);
    }
    return member;
  }

  start(name: string, given: StartSpec): void {
    const member = this.member(name);
    const spec = withDiscovery(given, name, this.urls(name).peerUrl);
    if (spec.discovery?.isV2 === true) this.discovery.used(spec.discovery.token, given.initialCluster.length);
    const {keyFiles, walSegmentBytes, defects, fixes = [], isObserved = true} = this.options;
    const {release, flags, initialCluster, initialClusterState, forceNewCluster, discovery} = spec;
    this.others.started(name, spec);
    openOldPorts(this.network, name, release, {peer: PEER_PORT, client: CLIENT_PORT});
    const isOther = this.others.has(name);
    const isConverted = isOf0(member.etcd.release ?? release) && !isOf0(release);
    if (!isOther && (forceNewCluster || isConverted || member.lineage === undefined))
      member.lineage = this.lineages.current;
    this.historyOf(name).recorder.event({kind: 'start', atUs: this.sim.nowUs, member: name, release});
    if (isConverted) member.lineage?.invariants.continueOther();
    const log = this.logOf(member, spec);
    const place = {dataDir: DATA_DIR, peerPort: PEER_PORT, clientPort: CLIENT_PORT, log};
    member.exitMessage = undefined;
    const build = [release, ...fixes].join('+');
    const config = isOf0(release)
      ? configOf0(
          {...spec, release: build},
          {...place, name, ...this.urls(name), roleChanged: recordRoles(this.recorder, this.nowUs, name)},
        )
      : qualifyServerConfig({
          bcryptCost: BCRYPT_COST,
          ...(keyFiles === undefined ? {} : {authKeys: keyFiles}),
          ...(walSegmentBytes === undefined ? {} : {walSegmentBytes}),
          ...(defects === undefined ? {} : {defects}),
          name,
          ...configOfFlags(release, flags),
          ...place,
          release: build,
          discovery,
          clientUrls: this.addressesOf(name).clientUrls,
          initialCluster: initialCluster.map((one) => ({name: one.name, peerUrls: [one.peerUrl]})),
          initialClusterState,
          forceNewCluster,
          observer: isObserved && !isOther ? this.observerOf(member, spec) : undefined,
        });
    member.etcd.start(config);
    this.machines.states.reached('started', name);
  }

  /** Records what one process does, for the checks. */
  private observerOf(member: SimulatedMember, {release, flags}: StartSpec): ServerObserver {
    const {name, identity, etcd, lineage, store} = member;
    const {disk} = etcd.machine;
    const isSynced = !Object.keys(flags).some((flag) => flag.endsWith(UNSAFE_NO_FSYNC));
    const observer = raftWatch({
      member: name,
      identity,
      ...must(lineage, 'a member that starts has a log'),
      recorder: this.recorder,
      nowUs: this.nowUs,
      release,
      store,
      hasLyingDisk: () => disk.hasLied,
      ...(isSynced && {
        durableLog: ({term, vote, committed: commit, lastIndex}) =>
          new DurableLog(disk, WAL_DIR, {term, vote, commit, lastIndex}),
      }),
      server: () => etcd.server,
      applied: (index) => this.recording.applied(name, index, etcd.running),
    });
    const followed = this.machines.states.follow(name, observer);
    return this.options.steps?.follow(name, followed, {now: this.nowUs, server: () => etcd.server}) ?? followed;
  }

  /** The log of one process; undefined if it is not read. */
  private logOf(member: SimulatedMember, {release, flags}: StartSpec): MemberLog | undefined {
    const {log} = this.options;
    if (log === undefined) return undefined;
    let latest: LogLine | string | undefined;
    const write = (line: LogLine | string): void => {
      latest = line;
      const wallUs = member.etcd.machine.clock.wallUs();
      log({member: member.name, release, flags, atUs: this.sim.nowUs, wallUs, line});
    };
    member.logEnd = (end, hadStarted) => {
      if (end.how !== 'panic') return;
      // Settings of a plan are flags here, but not those that the server reads itself.
      const config = {release, flags: configOfFlags(release, flags).flags ?? {}};
      for (const line of lastLines(end.error, {config, hadStarted, latest})) write(line);
    };
    return write;
  }

  private processEnded(machine: Machine, end: ProcessEnd): void {
    const member = this.members.get(machine.name);
    if (member === undefined) {
      const failure = end.how === 'panic' ? testerFailure(machine.name, end, this.place()) : undefined;
      for (const listener of this.programListeners) listener(machine.name, failure);
      return;
    }
    if (this.tools.ended(member.name, end)) return;
    const told = member.etcd.ended(end, this.place());
    member.logEnd?.(end, told.hadStarted);
    const {recorder} = this.historyOf(member.name);
    const said = end.how === 'panic' ? {lastWords: lastWordsOf(end)} : {};
    recorder.event({
      kind: 'stop',
      atUs: this.sim.nowUs,
      member: member.name,
      how: end.how,
      message: end.message,
      ...said,
    });
    member.exitMessage = end.how === 'panic' ? lastWordsOf(end) : undefined;
    for (const listener of this.memberListeners) listener(member.name, told);
  }

  onMemberEnd(listener: (member: string, end: MemberEnd) => void): void {
    this.memberListeners.push(listener);
  }

  onProgramEnd(listener: (host: string, failure: Finding | undefined) => void): void {
    this.programListeners.push(listener);
  }

  signal(name: string, signal: Signal): void {
    const {etcd} = this.member(name);
    if (signal === 'SIGSTOP') etcd.machine.pause();
    else if (signal === 'SIGCONT') etcd.machine.resume();
    else if (signal === 'SIGTERM') etcd.terminate();
    else etcd.machine.kill();
  }

  stateOf(name: string): MemberState {
    const {etcd, exitMessage} = this.member(name);
    if (etcd.isUp) return {kind: etcd.isServing ? 'serving' : 'starting'};
    return exitMessage === undefined ? {kind: 'down'} : {kind: 'exited', message: exitMessage};
  }

  readonly machines: SimulatedMachines;

  readonly files: DataDirectory = {
    list: (name) => {
      const prefix = `${DATA_DIR}/`;
      const paths = this.machines.machine(name).disk.paths();
      return paths.filter((path) => path.startsWith(prefix)).map((path) => path.slice(prefix.length));
    },
    read: (name, path) => this.machines.machine(name).disk.peek(`${DATA_DIR}/${path}`),
    write: (name, path, bytes) => this.machines.machine(name).disk.importFile(`${DATA_DIR}/${path}`, bytes),
    remove: (name, path) => {
      this.machines.machine(name).disk.removePath(path === '' ? DATA_DIR : `${DATA_DIR}/${path}`);
      if (path === '') this.renew(name);
    },
    setPermissions: (name, permissions) => this.machines.machine(name).disk.setPermissions(DATA_DIR, permissions),
  };

  restore(name: string, snapshot: Uint8Array, spec: RestoreSpec): Promised<string | undefined> {
    return this.tools.restore(name, snapshot, spec, () => this.renew(name));
  }

  migrate = (name: string, spec: MigrateSpec) => this.tools.migrate(name, spec);
  backup = (name: string, spec: BackupSpec) => this.tools.backup(name, spec);

  /** The files belong to another member from now on. Terms and votes of the old one do not bind it. */
  private renew(name: string): void {
    const member = this.member(name);
    if (member.lineage === undefined) return;
    member.identity = `${name}#${++member.identityCount}`;
    member.store = {isExact: false, replayedTo: 0};
    member.lineage = undefined;
  }

  startLineage(isSame = false): void {
    const {current} = this.lineages;
    if (isSame) for (const {name, lineage} of this.members.values()) if (lineage === current) this.renew(name);
    this.lineages.start(isSame);
    this.recording.recovered();
  }

  readonly hasInitialState = true;

  get observed(): readonly Finding[] {
    return this.lineages.findings;
  }

  endOfRun(isIdle: boolean): Promised<EndOfRun> {
    const {lineages, recorder, recording} = this;
    const done = new Promised<EndOfRun>();
    // The run does not wait for a member whose disk has made it exit: it may run again, and still lack entries.
    const finalStates = finalStatesOf({
      all: this.running.filter(({name}) => this.isCurrent(name) && (!isIdle || this.isCaughtUp([name]))),
    });
    const {generations} = lineages;
    for (const {name, server} of this.running) if (!this.others.has(name)) recording.seeRoom(name, server);
    const {operations} = recorder;
    const {databaseRooms} = recording;
    done.resolve(recordEnd({operations, generations, finalStates, isIdle, databaseRooms}));
    return done;
  }

  pendingWatches(): PendingWatches | undefined {
    const generation = must(this.lineages.generations.at(-1), 'there is always one');
    return pendingWatches(this.watches, generation.sinceUs, writesOf(generation));
  }

  leader(): string | undefined {
    let found: string | undefined;
    let term = -1;
    for (const {name, etcd} of this.members.values()) {
      const progress = this.isCurrent(name) ? etcd.progress : undefined;
      if (progress?.isLeader === true && progress.term > term) [found, term] = [name, progress.term];
    }
    return found;
  }

  get serving(): readonly string[] {
    return [...this.members.keys()].filter((name) => this.stateOf(name).kind === 'serving' && !this.others.has(name));
  }

  /** Virtual time does not depend on the computer. */
  readonly slowness: string | undefined = undefined;

  databaseBytesMax = (member: string): number => this.recording.databaseBytesMax(member);

  isCaughtUp(names: readonly string[]): boolean {
    const leader = this.leader();
    const committed = leader === undefined ? undefined : this.member(leader).etcd.progress?.committed;
    const current = names.filter((name) => this.isCurrent(name));
    return current.every((name) => (this.member(name).etcd.progress?.applied ?? -1) === committed);
  }

  /** False: it runs with files of the cluster before a restore. */
  private isCurrent = (name: string): boolean => this.members.get(name)?.lineage === this.lineages.current;

  /** Running servers by name. */
  get running(): readonly {readonly name: string; readonly server: NonNullable<SimulatedEtcd['server']>}[] {
    return [...this.members.values()].flatMap(({name, etcd: {server}}) =>
      server === undefined ? [] : [{name, server}],
    );
  }

  /** For tests of the simulation: the server of a running member. */
  server(name: string): NonNullable<SimulatedEtcd['server']> {
    return must(this.machines.server(name), `${name} is down`);
  }
}
