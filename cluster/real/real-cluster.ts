// cluster/real/real-cluster.ts: a cluster of real etcd processes on loopback, as cluster/port.ts describes it. Nothing else starts a real etcd.
// Guarantees: processes bind to 127.0.0.1 only, are ended by process id, and never outlive this one (cluster/real/watchdog.ts).
// The folder lies in memory where the system has /dev/shm: this is about answers, not about a disk.

import {type ChildProcess, spawn} from 'node:child_process';
import {closeSync, mkdtempSync, openSync, readFileSync} from 'node:fs';
import {join, resolve} from 'node:path';
import {monitorEventLoopDelay} from 'node:perf_hooks';
import {setTimeout as sleepMs} from 'node:timers/promises';
import {must} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import {Random} from '../../base/random.ts';
import {writesInHistory} from '../../checkers/check-run.ts';
import type {Env} from '../../env/env.ts';
import type {Fiber, Waitable} from '../../env/fiber.ts';
import {Promised} from '../../env/sync.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import type {StoreState} from '../../history/run-record.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import {clientAddress} from '../etcdctl/commands.ts';
import {type PendingWatches, pendingWatches} from '../evidence/late-watches.ts';
import {recordEnd} from '../evidence/record-end.ts';
import type {WatchRecording} from '../evidence/record-watch.ts';
import {Recorder} from '../evidence/recorder.ts';
import {withDiscovery} from '../members/discovery-flag.ts';
import {OtherClusters} from '../members/other-clusters.ts';
import {REMOVED_DURING_STATUS, testerFailure} from '../members/process-failure.ts';
import type {
  BackupSpec,
  ClusterPort,
  EndOfRun,
  MemberEnd,
  MemberUrls,
  MigrateSpec,
  ProgramHandle,
  RestoreSpec,
  Signal,
  StartSpec,
} from '../port.ts';
import {splitEnvironment} from '../setup/environment.ts';
import type {MemberState} from '../setup/states.ts';
import {dataDirectories} from './data-directories.ts';
import {childEnvironment, requestDirectly} from './direct.ts';
import type {EtcdBinary} from './etcd-binary.ts';
import {findEtcd} from './etcd-binary.ts';
import {readFinalStates} from './final-states.ts';
import {isPortTaken, type ReservedPorts, reservePorts} from './free-ports.ts';
import {lastWordsIn, reasonIn} from './last-words.ts';
import {MemberNetwork} from './member-network.ts';
import {realFlags} from './real-flags.ts';
import {RealHost} from './real-host.ts';
import {restoreReal} from './snapshot-tool.ts';
import {canFindOwners} from './socket-owners.ts';
import {StatusWatch} from './status-watch.ts';
import {temporaryRoot} from './temporary-root.ts';
import {backupReal, migrateReal} from './v2-data-tools.ts';
import type {Watchdog} from './watchdog.ts';
import {startWatchdog} from './watchdog.ts';

/** Machines that a run can name. */
const MACHINES_MAX = 16;
const LOOK_AGAIN_MS = 10;
const ANSWER_MS_MAX = 1_000;
/** Port 4001 is that of 0.4, which 2.x has, too. */
const CLIENT_ADDRESS = /^(\w[\w-]*):(2379|4001)$/;
/** Nothing listens there. */
const CLOSED_PORT = 1;
const LOOPBACK = '127.0.0.1';
/** etcd: the default of --heartbeat-interval. */
const DELAY_MS_MAX = 100;
/** Signals that only another process or the kernel sends. A Go program that crashes has exit code 2, or ends with SIGABRT or SIGSEGV. */
const FROM_OUTSIDE = ['SIGKILL', 'SIGTERM', 'SIGINT', 'SIGHUP'];

interface RealMember extends MemberUrls {
  readonly name: string;
  /** peerUrl is that of a relay in front of it. */
  readonly listenPeerUrl: string;
  process: ChildProcess | undefined;
  /** Of the last process. */
  release: string;
  logPath: string;
  startCount: number;
  isServing: boolean;
  /** The signal that ended it on purpose. */
  takenDown: 'SIGTERM' | 'SIGKILL' | undefined;
  /** What it logged last, if it exited on its own. */
  exitMessage: string | undefined;
}

export interface RealOptions {
  /** Processes run here, so that flags may name files relative to it. Default: the current folder. */
  readonly directory?: string | undefined;
  /** For what clients draw. */
  readonly seed: number;
  /**
   * True: nothing of ours is between clients and members, and these get no requests but those of the caller. There are no faults of the network
   * then, and leader() and isCaughtUp() have no answer.
   */
  readonly isBare?: boolean;
}

export class RealCluster implements ClusterPort {
  readonly hasNetworkFaults: boolean = canFindOwners;
  readonly world = 'real';
  readonly machines = undefined;
  readonly recorder: Recorder;
  readonly watches: WatchRecording[] = [];
  readonly observed = [];
  readonly files;
  readonly marks = new Map<string, number>();
  private readonly binaries: ReadonlyMap<string, EtcdBinary>;
  readonly network: MemberNetwork;
  /** Those for peers, then those for clients. */
  private readonly reserved: ReservedPorts;
  private readonly directory: string;
  private readonly folder: string;
  private readonly watchdog: Watchdog;
  private readonly streams: Random;
  private readonly startedMs = performance.now();
  private readonly delays = monitorEventLoopDelay({resolution: 10});
  private readonly others: OtherClusters;
  readonly historyOf: ClusterPort['historyOf'];
  private readonly members = new Map<string, RealMember>();
  private readonly hosts: RealHost[] = [];
  private readonly generations: {readonly sinceUs: number; initial: StoreState | undefined}[] = [
    {sinceUs: 0, initial: undefined},
  ];
  private readonly status: StatusWatch | undefined;
  private readonly memberListeners: ((member: string, end: MemberEnd) => void)[] = [];
  private readonly programListeners: ((host: string, failure: Finding | undefined) => void)[] = [];
  private isClosed = false;

  private constructor(
    binaries: ReadonlyMap<string, EtcdBinary>,
    reserved: ReservedPorts,
    network: MemberNetwork,
    options: RealOptions,
  ) {
    this.directory = resolve(options.directory ?? '.');
    this.binaries = binaries;
    this.reserved = reserved;
    this.network = network;
    this.streams = Random.fromSeed(options.seed);
    this.folder = mkdtempSync(join(temporaryRoot(), 'etcdsim-'));
    this.watchdog = startWatchdog(this.folder);
    this.delays.enable();
    this.files = dataDirectories((member) => this.directoryOf(member));
    this.recorder = new Recorder(this.nowUs);
    this.others = new OtherClusters(this, this.nowUs);
    this.historyOf = this.others.historyOf;
    this.status = options.isBare === true ? undefined : new StatusWatch(this, this.host('status'));
  }

  /** `etcd`: binaries, or their paths, by release. Throws InputError for one that cannot be used. */
  static async open(etcd: Readonly<Record<string, string | EtcdBinary>>, options: RealOptions): Promise<RealCluster> {
    const found = Object.entries(etcd).map(
      async ([release, one]) => [release, typeof one === 'string' ? await findEtcd(one, release) : one] as const,
    );
    const binaries = new Map(await Promise.all(found));
    const reserved = await reservePorts(MACHINES_MAX * 2);
    const random = Random.fromSeed(options.seed).stream('network');
    const network = await MemberNetwork.open(
      reserved.ports.slice(0, MACHINES_MAX),
      random,
      options.isBare === true ? false : undefined,
    );
    return new RealCluster(binaries, reserved, network, options);
  }

  nowUs = (): number => Math.floor((performance.now() - this.startedMs) * 1000);
  place = () => ({atUs: this.nowUs()});
  random = (name: string): Random => this.streams.stream(name);

  readonly trace = {
    event: (): void => undefined,
    mark: (name: string): void => void this.marks.set(name, (this.marks.get(name) ?? 0) + 1),
  };

  at(timeUs: number, act: () => void): void {
    const timer = setTimeout(
      () => {
        if (!this.isClosed) act();
      },
      Math.max(0, (timeUs - this.nowUs()) / 1000),
    );
    timer.unref();
  }

  passTime(us: number, until?: Waitable<unknown>): Promise<void> {
    if (until?.ready() === true) return Promise.resolve();
    return new Promise((done) => {
      const timer = setTimeout(done, us / 1000);
      const wake = (): void => {
        clearTimeout(timer);
        done();
      };
      until?.park({wake, wakeAt: () => undefined});
    });
  }

  host(name: string): RealHost {
    const host = new RealHost({
      name,
      random: this.streams.stream(`host/${name}`),
      addressOf: (address) => this.addressFor(name, address),
      isHttpOnly: (address) => isV2Only(this.members.get(CLIENT_ADDRESS.exec(address)?.[1] ?? '')?.release ?? ''),
      failed: (error) => this.programFailed(name, error),
    });
    this.hosts.push(host);
    return host;
  }

  program(name: string, label: string, program: (env: Env) => Fiber<void>): ProgramHandle {
    const host = this.host(name);
    const handle = {isAlive: true};
    const ended = (): void => {
      handle.isAlive = false;
      for (const listener of this.programListeners) listener(name, undefined);
    };
    host.spawn(label, function* (env) {
      yield* program(env);
      ended();
    });
    return handle;
  }

  private programFailed(host: string, error: unknown): void {
    const failure = testerFailure(host, {message: String(error), error}, {atUs: this.nowUs()});
    for (const listener of this.programListeners) listener(host, failure);
  }

  onMemberEnd(listener: (member: string, end: MemberEnd) => void): void {
    this.memberListeners.push(listener);
  }

  onProgramEnd(listener: (host: string, failure: Finding | undefined) => void): void {
    this.programListeners.push(listener);
  }

  /** `m1:2379` -> `127.0.0.2:41231`: clients use the same addresses in both worlds. */
  private async addressFor(client: string, address: string): Promise<string> {
    const [, member, port] = CLIENT_ADDRESS.exec(address) ?? [];
    if (port === '4001' && !isV2Only(this.members.get(member ?? '')?.release ?? ''))
      return `${LOOPBACK}:${CLOSED_PORT}`;
    return member === undefined ? address : this.network.relayAddress(client, member, this.urls(member).clientUrl);
  }

  urls = (name: string): MemberUrls => this.member(name);
  /** The same IPv4 address, written as IPv6. */
  otherPeerUrl = (name: string): string => this.member(name).peerUrl.replace(/[\d.]+(?=:\d)/, '[::ffff:$&]');
  versionOf = (release: string): string => this.binaries.get(release)?.release ?? release;

  private member(name: string): RealMember {
    let member = this.members.get(name);
    if (member === undefined) {
      const index = this.members.size;
      if (index === MACHINES_MAX) throw new InputError(`${name}: a real cluster has at most ${MACHINES_MAX} machines`);
      const {ports} = this.reserved;
      const [peerPort = 0, clientPort = 0] = [ports[index], ports[index + MACHINES_MAX]];
      member = {
        name,
        peerUrl: this.network.addMember(name, peerPort),
        listenPeerUrl: `http://${LOOPBACK}:${peerPort}`,
        clientUrl: `http://${LOOPBACK}:${clientPort}`,
        process: undefined,
        release: '',
        logPath: '',
        startCount: 0,
        isServing: false,
        takenDown: undefined,
        exitMessage: undefined,
      };
      this.members.set(name, member);
    }
    return member;
  }

  /** Real members stay on this computer: their discovery service must be another member. */
  private withLocalDiscovery(spec: StartSpec): StartSpec {
    if (spec.discovery === undefined) return spec;
    const {hostname, pathname} = new URL(spec.discovery.token);
    const service = this.members.get(hostname);
    if (service === undefined)
      throw new InputError(
        `--discovery: real members do not use ${hostname}; name a member, as in http://m1:2379/v2/keys/token`,
      );
    return {...spec, discovery: {...spec.discovery, token: service.clientUrl + pathname}};
  }

  start(name: string, given: StartSpec): void {
    const member = this.member(name);
    const spec = this.withLocalDiscovery(withDiscovery(given, name, member.peerUrl));
    const binary = this.binaries.get(spec.release);
    if (binary === undefined) {
      throw new InputError(`no binary of etcd ${spec.release}: add --etcd ${spec.release}=PATH`);
    }
    const flags = realFlags({...member, dataDir: this.directoryOf(name), spec});
    member.release = spec.release;
    member.logPath = join(this.folder, `${name}.${++member.startCount}.log`);
    const log = openSync(member.logPath, 'w');
    const env = {...childEnvironment(), ...splitEnvironment(spec.flags).variables};
    const child = spawn(binary.path, flags, {stdio: ['ignore', log, log], cwd: this.directory, env});
    closeSync(log);
    this.watchdog.guard(child);
    this.network.processIs(name, child.pid);
    [member.process, member.isServing, member.takenDown, member.exitMessage] = [child, false, undefined, undefined];
    this.others.started(name, spec);
    this.historyOf(name).recorder.event({kind: 'start', atUs: this.nowUs(), member: name, release: spec.release});
    child.once('error', (error) => this.processEnded(member, child, error.message));
    child.once('exit', (code, signal) => {
      // etcd exits in order when it notices that it was removed from the cluster. main.startEtcdOrProxyV2, EtcdServer.Stop.
      if (code === 0) member.takenDown ??= 'SIGTERM';
      this.processEnded(member, child, signal ?? `exit code ${code}`);
    });
    if (!this.others.has(name))
      this.status?.follow(name, clientAddress(name), () => member.process === child && !this.isClosed);
    void this.watchStart(member, child);
  }

  private processEnded(member: RealMember, child: ChildProcess, how: string): void {
    if (member.process !== child || this.isClosed) return;
    const {name, logPath} = member;
    [member.process, member.isServing] = [undefined, false];
    this.network.processIs(name, undefined);
    const atUs = this.nowUs();
    // The last line of its log has nothing to do with such a signal.
    const isFromOutside = FROM_OUTSIDE.includes(how);
    const reason = () => (isFromOutside ? how : reasonIn(lastWordsIn(readFileSync(logPath, 'utf8'))) || how);
    const message = member.takenDown ?? reason();
    // etcd #21966: a member that is just being removed panics at a request for its status, and StatusWatch sends them all the time.
    if (message.includes(REMOVED_DURING_STATUS)) member.takenDown = 'SIGTERM';
    const {takenDown} = member;
    const end: MemberEnd =
      takenDown === undefined
        ? {how: 'panic', message, hadStarted: false, ...blameFor(member, message, atUs)}
        : {how: takenDown === 'SIGTERM' ? 'stop' : 'kill', message, hadStarted: true};
    member.exitMessage = takenDown === undefined ? message : undefined;
    const said = end.how === 'panic' ? {lastWords: message} : {};
    this.historyOf(name).recorder.event({kind: 'stop', atUs, member: name, how: end.how, message, ...said});
    for (const listener of this.memberListeners) listener(name, end);
  }

  /** The client port answers once the member has published itself. Not with /health: a member with an alarm is never healthy. */
  private async watchStart(member: RealMember, child: ChildProcess): Promise<void> {
    while (member.process === child && !this.isClosed) {
      try {
        const answer = await requestDirectly(`${member.clientUrl}/version`, 'GET', ANSWER_MS_MAX);
        if (answer.status === 200) {
          member.isServing = member.process === child;
          if (member.isServing && !this.others.has(member.name)) this.readInitialState(member.name);
          return;
        }
      } catch {
        // not listening yet
      }
      await sleepMs(LOOK_AGAIN_MS);
    }
  }

  signal(name: string, signal: Signal): void {
    const member = this.member(name);
    if (signal === 'SIGTERM' || signal === 'SIGKILL') member.takenDown = signal;
    member.process?.kill(signal);
  }

  stateOf(name: string): MemberState {
    const {process: child, isServing, exitMessage} = this.member(name);
    if (child !== undefined) return {kind: isServing ? 'serving' : 'starting'};
    return exitMessage === undefined ? {kind: 'down'} : {kind: 'exited', message: exitMessage};
  }

  private directoryOf(name: string): string {
    return join(this.folder, name);
  }

  restore(name: string, snapshot: Uint8Array, spec: RestoreSpec): Promised<string | InputError | undefined> {
    return settled(restoreReal({name, ...this.urls(name)}, this.folder, {...spec, snapshot}, this.binaries));
  }

  migrate = (name: string, spec: MigrateSpec) => settled(migrateReal(this.directoryOf(name), spec, this.binaries));
  backup = (name: string, spec: BackupSpec) => settled(backupReal(this.directoryOf(name), spec, this.binaries));

  startLineage(): void {
    this.generations.push({sinceUs: this.nowUs(), initial: undefined});
  }

  get hasInitialState(): boolean {
    return this.generations.length === 1 || this.generations.at(-1)?.initial !== undefined;
  }

  /** The first member that serves shows with which data the cluster began. */
  private readInitialState(member: string): void {
    const generation = this.generations.at(-1);
    if (generation === undefined || this.hasInitialState) return;
    if (isV2Only(this.member(member).release)) {
      generation.initial = {revision: 1, kvs: []};
      return;
    }
    const {recorder} = this;
    this.host(`initial state ${this.generations.length}`).spawn('initial state', function* (env) {
      const [state] = yield* readFinalStates(env, [member], recorder.root);
      if (state !== undefined) generation.initial ??= {revision: state.revision, kvs: state.kvs};
    });
  }

  endOfRun(isIdle: boolean): Promised<EndOfRun> {
    const {operations, root} = this.recorder;
    const done = new Promised<EndOfRun>();
    const {serving} = this;
    // The checks take final states for the last thing that happened, and reading them takes time.
    for (const host of this.hosts) host.stop();
    // What real members apply cannot be seen.
    const generations = this.generations.map((one) => ({
      ...one,
      writes: undefined,
      compactions: undefined,
      authEntries: [],
      alarmChanges: [],
    }));
    this.host('end').spawn('final states', function* (env) {
      const finalStates = isIdle ? yield* readFinalStates(env, serving, root) : [];
      done.resolve(recordEnd({operations, generations, finalStates, isIdle}));
    });
    return done;
  }

  /** Everything that was written follows from the responses of the clients. */
  pendingWatches(): PendingWatches | undefined {
    const {sinceUs, initial} = must(this.generations.at(-1), 'there is always one');
    const operations = this.recorder.operations.filter(({callUs}) => callUs >= sinceUs);
    return pendingWatches(this.watches, sinceUs, writesInHistory({...this.recorder, operations, initial}));
  }

  get serving(): readonly string[] {
    return [...this.members.values()]
      .filter(({name, isServing}) => isServing && !this.others.has(name))
      .map(({name}) => name);
  }

  leader = (): string | undefined => this.status?.leader();

  databaseBytesMax = (member: string): number => this.status?.databaseBytesMax(member) ?? 0;

  isCaughtUp(members: readonly string[]): boolean {
    const lastUs = this.recorder.operations.reduce((last, {returnUs = 0}) => Math.max(last, returnUs), 0);
    return this.status?.isCaughtUp(members, lastUs) === true;
  }

  /** Members wait for the processor like this process. Heartbeats that are later than their interval cause elections. */
  get slowness(): string | undefined {
    const ms = Math.round(this.delays.percentile(99) / 1_000_000);
    return ms < DELAY_MS_MAX ? undefined : `this computer is too busy: 1 % of its timers were late by ${ms} ms or more`;
  }

  /** Ends all processes and removes their files. */
  close(): void {
    this.isClosed = true;
    this.delays.disable();
    for (const host of this.hosts) host.close();
    this.network.close();
    this.watchdog.close();
    this.reserved.release();
  }

  /** The log of the process that a member runs or ran last. */
  logOf(name: string): string {
    return readFileSync(must(this.members.get(name), 'no such member', {name}).logPath, 'utf8');
  }
}

/** The result of an offline tool for fibers, which cannot wait for promises. */
function settled<T>(running: Promise<T>): Promised<T | string | InputError> {
  const done = new Promised<T | string | InputError>();
  running.then(
    (result) => done.resolve(result),
    (error: unknown) => done.resolve(error instanceof InputError ? error : String(error)),
  );
  return done;
}

/** Who is to blame if a member exits on its own. */
function blameFor(
  {name: member, release}: RealMember,
  error: string,
  atUs: number,
): Pick<MemberEnd, 'cause' | 'finding'> {
  if (isPortTaken(error)) return {cause: 'tester', finding: finding('port-taken', {member, error, atUs})};
  if (FROM_OUTSIDE.includes(error))
    return {cause: 'tester', finding: finding('signal-from-outside', {member, signal: error, atUs})};
  return {cause: 'refusal', finding: finding('member-exited', {member, release, error, atUs})};
}
