// cluster/simulated/simulated-cluster.ts: a cluster on simulated machines, as cluster/port.ts describes it. Scenarios and cases run on it.
// Modelled: machines that are made when first named and survive their processes; start options that apply to one process only.

import {addressOf} from '../../base/address.ts';
import {must} from '../../base/assert.ts';
import type {Random} from '../../base/random.ts';
import type {Env} from '../../env/env.ts';
import type {Fiber, Waitable} from '../../env/fiber.ts';
import {Signal as Idle, until} from '../../env/fiber.ts';
import {Promised} from '../../env/sync.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {isOf0} from '../../server-core/release/release.ts';
import {LISTENER_PORTS, otherPortsOf} from '../../server-core/server/listeners.ts';
import type {KernelEvent} from '../../sim/kernel.ts';
import type {Machine} from '../../sim/machine.ts';
import type {ProcessEnd} from '../../sim/process.ts';
import {World} from '../../sim/world.ts';
import {AwaitedStates} from '../evidence/awaited-states.ts';
import type {ClientExchanges} from '../evidence/client-exchanges.ts';
import {ClusterRecording} from '../evidence/cluster-recording.ts';
import {restoredDatabase} from '../evidence/copied-database.ts';
import {finalStatesOf} from '../evidence/final-state.ts';
import {type PendingWatches, pendingWatches, writesOf} from '../evidence/late-watches.ts';
import {LogLineages} from '../evidence/log-lineages.ts';
import {judgeRebuilt} from '../evidence/rebuilt-state.ts';
import {recordEnd} from '../evidence/record-end.ts';
import type {WatchRecording} from '../evidence/record-watch.ts';
import {Recorder} from '../evidence/recorder.ts';
import {withDiscovery} from '../members/discovery-flag.ts';
import {OtherClusters} from '../members/other-clusters.ts';
import {lastWordsOf, testerFailure} from '../members/process-failure.ts';
import {openOldPorts, recordRoles} from '../members/start-of-0-4.ts';
import {OfflineTools} from '../model/offline-tools.ts';
import {CLIENT_PORT, DATA_DIR, PEER_PORT, processConfig} from '../model/process-config.ts';
import {PublicDiscovery} from '../model/public-discovery.ts';
import type {SimulatedEtcd} from '../model/simulated-etcd.ts';
import {SimulatedMember} from '../model/simulated-member.ts';
import type {SimulatedOptions} from '../model/simulated-options.ts';
import type {
  BackupSpec,
  ClusterPort,
  DataDirectory,
  EndOfRun,
  Host,
  MemberAddresses,
  MemberEnd,
  MemberUrls,
  MigrateSpec,
  ProgramHandle,
  RestoreSpec,
  Signal,
  SimulatedMachines,
  StartSpec,
} from '../port.ts';
import {listenersOfStart} from '../setup/start-flags.ts';
import type {MemberState} from '../setup/states.ts';

const MACHINE_ADDRESS = new RegExp(`^m\\d+:${CLIENT_PORT}$`);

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
  private readonly addresses: Map<string, MemberAddresses>;
  /** One finding for each request. */
  private readonly unsimulated = new Map<string, Finding>();
  /** What reading the final states has shown. */
  private unreadable: readonly Finding[] = [];
  private readonly memberListeners: ((member: string, end: MemberEnd) => void)[] = [];
  private readonly programListeners: ((host: string, failure: Finding | undefined) => void)[] = [];

  constructor(options: SimulatedOptions) {
    this.options = options;
    this.addresses = new Map(options.addresses);
    this.sim = new World(options);
    this.trace = this.sim.trace;
    options.steps?.changes.listen(this.trace, this.nowUs);
    this.network = this.sim.network;
    if (options.steps !== undefined) this.tapClients(options.steps.calls);
    this.lineages = new LogLineages(this.place);
    const recording = new ClusterRecording(this.nowUs, this.network.hostAt);
    this.recording = recording;
    this.recorder = new Recorder(this.nowUs, (event) => recording.timeline(event));
    this.others = new OtherClusters(this, this.nowUs);
    this.historyOf = this.others.historyOf;
    this.discovery = new PublicDiscovery(this.sim);
    this.machines = {
      isObserved: options.isObserved !== false,
      network: this.network,
      setDiscovery: (state) => this.discovery.become(state),
      machine: (name) => this.member(name).etcd.machine,
      setAddresses: (name, addresses) => void this.addresses.set(name, addresses),
      server: (name) => this.member(name).etcd.server,
      isCurrent: (name) => this.isCurrent(name),
      excuseData: (name) => {
        this.member(name).store.isDamaged = true;
      },
      notSimulated: (member, request, part) => {
        const key = `${request} ${part}`;
        if (!this.unsimulated.has(key))
          this.unsimulated.set(key, finding('not-simulated', {member, request, part, ...this.place()}));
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

  private tapClients(calls: ClientExchanges): void {
    const isClientPort = (address: string) => address.endsWith(`:${CLIENT_PORT}`);
    this.network.tap = (verb, {localAddress: from, peer: {localAddress: to}}, frame) => {
      if (verb === 'arrive') calls.arrived(frame, this.sim.nowUs);
      else if (isClientPort(to)) calls.sent(frame, {client: from, server: to, isRequest: true}, this.sim.nowUs);
      else if (isClientPort(from)) calls.sent(frame, {client: to, server: from, isRequest: false}, this.sim.nowUs);
    };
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
    const given = this.addresses.get(member);
    return given ?? {peerUrls: [`http://${member}:${PEER_PORT}`], clientUrls: [`http://${member}:${CLIENT_PORT}`]};
  }

  versionOf = (release: string): string => release;

  private member(name: string): SimulatedMember {
    let member = this.members.get(name);
    if (member === undefined) {
      member = new SimulatedMember(this.sim.addMachine(name, this.options.disk ?? {}));
      this.members.set(name, member);
      member.etcd.machine.clock.stepWall(this.options.wallOffsetUs ?? 0);
      const {peerUrls = [], clientUrls = []} = this.addresses.get(name) ?? {};
      for (const url of [...peerUrls, this.otherPeerUrl(name)])
        this.network.alias(addressOf(url), `${name}:${PEER_PORT}`);
      // Clients reach members by the names of their machines, which a real host can have, too.
      for (const address of clientUrls.map(addressOf))
        if (!MACHINE_ADDRESS.test(address)) this.network.alias(address, `${name}:${CLIENT_PORT}`);
    }
    return member;
  }

  start(name: string, given: StartSpec): void {
    const member = this.member(name);
    const spec = withDiscovery(given, name, this.urls(name).peerUrl);
    if (spec.discovery?.isV2 === true) this.discovery.used(spec.discovery.token, given.initialCluster.length);
    const {isObserved = true, steps} = this.options;
    const {release, forceNewCluster} = spec;
    this.others.started(name, spec);
    openOldPorts(this.network, name, release, {peer: PEER_PORT, client: CLIENT_PORT});
    for (const [port, listener] of otherPortsOf(listenersOfStart(spec)))
      this.network.alias(`${name}:${port}`, `${name}:${LISTENER_PORTS[listener]}`);
    const isOther = this.others.has(name);
    const isConverted = isOf0(member.etcd.release ?? release) && !isOf0(release);
    if (!isOther && [...this.members.values()].every(({lineage}) => lineage === undefined)) this.recording.emptied();
    if (!isOther && (forceNewCluster || isConverted || member.lineage === undefined))
      member.lineage = this.lineages.current;
    this.historyOf(name).recorder.event({kind: 'start', atUs: this.sim.nowUs, member: name, release});
    if (isConverted) member.lineage?.invariants.continueOther();
    member.exitMessage = undefined;
    const {recorder, nowUs, recording} = this;
    const recordings = {recorder, nowUs, recording, states: this.machines.states, steps};
    const config = processConfig(spec, this.options, {
      name,
      urls: this.urls(name),
      clientUrls: spec.clientUrls ?? this.addressesOf(name).clientUrls,
      log: member.log(spec, this.options.log, nowUs),
      notSimulated: (request, part) => this.machines.notSimulated(name, request, part),
      roles: () => recordRoles(recorder, nowUs, name),
      observer: () => (isObserved && !isOther ? member.observer(spec, recordings) : undefined),
    });
    member.etcd.start(config);
    this.machines.states.reached('started', name);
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
    member.ended(end, told.hadStarted);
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
      if (path === '') this.member(name).renew();
    },
    setPermissions: (name, permissions) => this.machines.machine(name).disk.setPermissions(DATA_DIR, permissions),
  };

  restore(name: string, snapshot: Uint8Array, spec: RestoreSpec): ReturnType<ClusterPort['restore']> {
    const compare = () => {
      if (!this.machines.isObserved || this.machines.machine(name).disk.hasLied) return;
      const database = must(this.files.read(name, 'member/snap/db'), 'a restore writes a database');
      const judge = {member: name, agreement: this.lineages.current.agreement, leftOut: this.recorder.leftOut};
      judgeRebuilt(judge, 'restore', [restoredDatabase(snapshot, database, spec)]);
    };
    return this.tools.restore(name, snapshot, spec, () => this.member(name).renew(), compare);
  }

  migrate = (name: string, spec: MigrateSpec) => this.tools.migrate(name, spec);
  backup = (name: string, spec: BackupSpec) => this.tools.backup(name, spec);

  startLineage(isSame = false): void {
    const {current} = this.lineages;
    if (isSame) for (const {name, lineage} of this.members.values()) if (lineage === current) this.member(name).renew();
    this.lineages.start(isSame);
    this.recording.recovered();
  }

  readonly hasInitialState = true;

  get observed(): readonly Finding[] {
    const {findings} = this.lineages;
    const {unsimulated, unreadable} = this;
    return unsimulated.size + unreadable.length === 0
      ? findings
      : [...findings, ...unsimulated.values(), ...unreadable];
  }

  endOfRun(isIdle: boolean): Promised<EndOfRun> {
    const {lineages, recorder, recording} = this;
    const done = new Promised<EndOfRun>();
    // The run does not wait for a member whose disk has made it exit: it may run again, and still lack entries.
    // Without a history nothing reads the keys, and they can be gigabytes.
    const read = this.options.isObserved === false ? [] : this.running;
    const {finalStates, unreadable} = finalStatesOf({
      all: read.filter(({name}) => this.isCurrent(name) && (!isIdle || this.isCaughtUp([name]))),
    });
    this.unreadable = unreadable.slice(0, 1).map((one) => finding('store-unreadable', {...one, atUs: this.nowUs()}));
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
