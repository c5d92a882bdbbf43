// cluster/engines/simulated/simulated-cluster.ts: a cluster on the virtual clock, network and disks, as cluster/port.ts
// describes it. It owns the machines and their files. What runs on them is a MemberProgram, and what is known about the
// members comes from a view. A member gets its machine when it is first named, and the machine outlives its processes.

import {addressOf, hostOf} from '../../../base/address.ts';
import {must} from '../../../base/assert.ts';
import type {Env} from '../../../base/env/env.ts';
import type {Fiber, Waitable} from '../../../base/env/fiber.ts';
import {Signal as Idle, until} from '../../../base/env/fiber.ts';
import {Promised} from '../../../base/env/sync.ts';
import type {Goroutine} from '../../../base/go-process.ts';
import type {Random} from '../../../base/random.ts';
import {goroutinesText, handles, stuckGoroutines} from '../../../checkers/processes/go-stacks.ts';
import type {BugAct} from '../../../history/acts.ts';
import {MODEL, type VirtualEngine} from '../../../history/engine.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import {noteOf} from '../../../history/notes.ts';
import {PROGRAM} from '../../../history/program-log.ts';
import {clientPayloadOf} from '../../../server-core/api/payloads.ts';
import {isV2Only} from '../../../server-core/release/released.ts';
import {LISTENER_PORTS, otherPortsOf} from '../../../server-core/server/listeners.ts';
import type {EtcdServer} from '../../../server-core/server/server.ts';
import type {KernelEvent} from '../../../sim/kernel.ts';
import type {Machine} from '../../../sim/machine.ts';
import type {ProcessEnd} from '../../../sim/process.ts';
import {World} from '../../../sim/world.ts';
import {isScratchFile} from '../../control/faults/file-roles.ts';
import {
  CLIENT_PORT,
  DATA_DIR,
  type MemberProgram,
  PEER_PORT,
  type ProgramPlace,
  SECOND_CLIENT_PORT,
} from '../../control/members/member-program.ts';
import {type MembersView, ObservedCluster} from '../../control/members/observed-cluster.ts';
import {OutsideView} from '../../control/members/outside-view.ts';
import {testerFailure} from '../../control/members/process-failure.ts';
import {EXAMINER, type Transcript} from '../../control/members/transcript.ts';
import type {ClientExchanges} from '../../evidence/client-exchanges.ts';
import {ProgramActivity} from '../../evidence/program-activity.ts';
import {RaftMessages} from '../../evidence/raft-messages.ts';
import type {
  ClusterPort,
  DataDirectory,
  EndOfRun,
  Host,
  MemberAddresses,
  MemberUrls,
  ProgramHandle,
  Signal,
  StartSpec,
  VirtualMachines,
} from '../../port.ts';
import {bothTaps, type PayloadTap, withWireProtocols} from '../../protocol/wire/wire-network.ts';
import {listenersOfStart} from '../../setup/start-flags.ts';
import type {MemberState} from '../../setup/states.ts';
import {BinaryProgram} from '../binary/binary-program.ts';
import {BinaryView} from '../binary/binary-view.ts';
import {takeView} from '../binary/current-view.ts';
import type {InsideView} from '../model/inside-view.ts';
import {ModelProgram} from '../model/model-program.ts';
import type {SimulatedOptions} from '../model/simulated-options.ts';

const MACHINE_ADDRESS = new RegExp(`^m\\d+:${CLIENT_PORT}$`);

/** Identifies all events up to a moment. */
export interface Fingerprint {
  readonly digest: string;
  readonly eventCount: number;
}

export class SimulatedCluster extends ObservedCluster implements ClusterPort, ProgramPlace {
  readonly engine: VirtualEngine;
  /** Virtual time does not depend on the computer. */
  readonly slowness: string | undefined = undefined;
  readonly isObserved: boolean;
  readonly sim: World;
  readonly trace: World['trace'];
  readonly network: World['network'];
  readonly machines: VirtualMachines;
  readonly model: ModelProgram | undefined;
  readonly inside: InsideView | undefined;
  protected readonly view: MembersView;
  readonly binaries: BinaryProgram | undefined;
  /** Gives each new connection to a binary one more tap. */
  responseTapOf: ((member: string) => PayloadTap) | undefined;
  private readonly etcd: MemberProgram;
  private readonly options: SimulatedOptions;
  private readonly members = new Map<string, Machine>();
  private readonly hosts: Machine[] = [];
  private readonly addresses: Map<string, MemberAddresses>;
  private readonly lineageListeners: (() => void)[] = [];
  private faultHost: Host | undefined;
  private endOfHistory: Fingerprint | undefined;

  constructor(given: SimulatedOptions) {
    super();
    const options = given.engine?.program === 'binary' ? {...given, runView: takeView()} : given;
    this.options = options;
    this.engine = options.engine ?? MODEL;
    this.isObserved = options.isObserved !== false;
    this.recorder.exemptions = options.exemptions ?? true;
    this.addresses = new Map(options.addresses);
    this.sim = new World({...options, schedule: this.engine.schedule});
    this.trace = this.sim.trace;
    this.network = this.sim.network;
    if (options.steps !== undefined && this.engine.program === 'model') this.tapClients(options.steps.calls);
    if (options.transcript !== undefined && this.engine.program === 'model') this.transcribe(options.transcript);
    this.machines = {
      network: this.network,
      raftMessages: new RaftMessages(this.network),
      clients: new ProgramActivity(
        () => this.sim.nowUs,
        () => this.recorder.operations,
      ),
      machine: (name) =>
        this.machines.clients.program?.replicas?.hosts.has(name) === true
          ? this.sim.machine(name)
          : this.machineOf(name),
      faultHost: () => (this.faultHost ??= this.host('faults')),
      setAddresses: (name, addresses) => void this.addresses.set(name, addresses),
    };
    if (this.engine.program === 'model') {
      this.model = new ModelProgram(this, options);
      this.etcd = this.model;
    } else {
      this.binaries = new BinaryProgram(this, this.engine.binaries, options);
      this.etcd = this.binaries;
    }
    this.inside = this.model?.inside;
    const {isObserved} = this;
    const outside = {asksForStatus: options.asksForStatus ?? isObserved, stopHosts: () => this.stopHosts()};
    this.view =
      this.engine.program === 'model'
        ? (this.inside ?? new OutsideView(this, outside))
        : new BinaryView(this, {
            ...outside,
            isObserved,
            steps: options.steps,
            runView: options.runView,
            readsEverySync: options.readsEverySync,
            raftMessages: this.machines.raftMessages,
          });
    if (this.states !== undefined) options.moments?.followStates(this.states, this.nowUs);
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

  get transcript(): Transcript | undefined {
    return this.options.transcript;
  }

  private transcribe(transcript: Transcript): void {
    const taps = new Map<string, PayloadTap>();
    const ofPicture = this.network.tap;
    this.network.tap = (verb, socket, frame) => {
      ofPicture?.(verb, socket, frame);
      const [client, server] = [socket.localAddress, socket.peer.localAddress];
      if (!server.endsWith(`:${CLIENT_PORT}`)) return;
      const tap = taps.getOrInsertComputed(client, () => transcript.tap(hostOf(client), hostOf(server), this.nowUs));
      tap[verb === 'send' ? 'sent' : 'received'](clientPayloadOf(frame));
    };
  }

  readonly nowUs = (): number => this.sim.nowUs;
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
    return this.addHost(host).start(label, (env) => program(this.forClients(env)));
  }

  /** The model takes the messages of clients as objects, and a binary needs their bytes. */
  private forClients(env: Env): Env {
    const {view, network} = this;
    if (!(view instanceof BinaryView)) return env;
    const databaseAt = (address: string) =>
      this.members.get(hostOf(network.targetOf(address)))?.disk.image(`${DATA_DIR}/member/snap/db`);
    return withWireProtocols(
      env,
      (address) => !this.servesGrpc(address),
      (address) => this.tapOf(network.hostAt(address), env.network.host, address),
      (address) => this.options.deployment?.tokenFor?.(databaseAt(address)),
    );
  }

  /** For a new connection of a client to a binary, whose responses are compared with the model. */
  tapOf(member: string, host = PROGRAM, address = ''): PayloadTap | undefined {
    if (!(this.view instanceof BinaryView)) return undefined;
    const documented = this.members.has(member) ? this.responseTapOf?.(member) : undefined;
    const compared = bothTaps(this.view.tapOf(member), documented);
    const program = this.recorder.through?.program;
    // A call through an intermediary is transcribed once, at its caller.
    const isLeftOut = host === EXAMINER || (program !== undefined && host === PROGRAM);
    const transcript = isLeftOut ? undefined : this.options.transcript;
    return this.recordingMalformed(
      member,
      transcript?.tap(host, member === program ? hostOf(address) : member, this.nowUs, compared) ?? compared,
    );
  }

  /** A proxy only passes on what a member sends. */
  protected override senderOf(host: string, method: string): Pick<Finding, 'member' | 'program' | 'stack'> {
    const goroutinesOf = (name: string): readonly Goroutine[] =>
      this.sim.machine(name).inspector.process?.goroutines() ?? [];
    const member = this.members.has(host)
      ? host
      : this.serving.find((name) => goroutinesOf(name).some(handles(method)));
    if (member === undefined) return {program: host};
    return {member, stack: goroutinesText(stuckGoroutines(goroutinesOf(member), handles(method)))};
  }

  /** The member that serves clients at this address, if any. */
  memberAt(address: string): string | undefined {
    const [member = '', port] = this.network.targetOf(address).split(':');
    return this.members.has(member) && Number(port) !== PEER_PORT ? member : undefined;
  }

  /** The member that has this id now, if it has reported a status. */
  memberWithId(id: unknown): string | undefined {
    return id === undefined ? undefined : [...this.members.keys()].find((name) => this.view.idOf(name) === id);
  }

  onNewLineage(listener: () => void): void {
    this.lineageListeners.push(listener);
  }

  override startLineage(isSame?: boolean): void {
    for (const listener of this.lineageListeners) listener();
    super.startLineage(isSame);
  }

  /** The history is over, and only the final states are still read. */
  get hasEnded(): boolean {
    return this.endOfHistory !== undefined;
  }

  private servesGrpc(address: string): boolean {
    const [member = '', port] = this.network.targetOf(address).split(':');
    if (Number(port) === SECOND_CLIENT_PORT && !this.members.has(member)) return true;
    return Number(port) === CLIENT_PORT && !isV2Only(this.historyOf(member).recorder.releaseOf(member) ?? '');
  }

  host(name: string): Host {
    const idle = new Idle();
    const started = new Promised<Env>();
    const begin = (env: Env): void => void started.resolve(this.forClients(env));
    const process = this.addHost(name).start('case', function* (env) {
      begin(env);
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

  private addHost(name: string): Machine {
    const machine = this.sim.addMachine(name);
    this.hosts.push(machine);
    return machine;
  }

  private stopHosts(): void {
    const {through} = this.recorder;
    const between = through === undefined ? [] : [this.sim.machine(through.program)];
    for (const {process} of [...this.hosts, ...between, ...(this.binaries?.userMachines ?? [])]) process?.pause();
  }

  urls(member: string): MemberUrls {
    this.machineOf(member);
    const {peerUrls, clientUrls} = this.addressesOf(member);
    return {peerUrl: must(peerUrls[0], 'a peer URL'), clientUrl: must(clientUrls[0], 'a client URL')};
  }

  clientUrls(member: string): readonly string[] {
    return this.addressesOf(member).clientUrls;
  }

  otherPeerUrl = (member: string): string => this.peerUrlOf(`${member}.moved`);

  private peerUrlOf(host: string): string {
    return `${this.options.hasPeerTls === true ? 'https' : 'http'}://${host}:${PEER_PORT}`;
  }

  private addressesOf(member: string): MemberAddresses {
    const given = this.addresses.get(member);
    return given ?? {peerUrls: [this.peerUrlOf(member)], clientUrls: [`http://${member}:${CLIENT_PORT}`]};
  }

  private machineOf(name: string): Machine {
    const known = this.members.get(name);
    if (known !== undefined) return known;
    const machine = this.sim.addMachine(name, this.options.disk ?? {});
    this.members.set(name, machine);
    this.etcd.add(machine);
    this.options.moments?.followCalls(machine);
    machine.disk.onLoss = (changes) => {
      const lost = changes
        .filter(({path}) => !isScratchFile(path))
        .map(({path, change}) => ({path: path.replace(`${DATA_DIR}/`, ''), change}));
      if (lost.length > 0)
        this.historyOf(name).recorder.event(noteOf(this.nowUs(), name, {kind: 'lost-changes', lost}));
    };
    machine.clock.stepWall(this.options.wallOffsetUs ?? 0);
    const {peerUrls = [], clientUrls = []} = this.addresses.get(name) ?? {};
    for (const url of [...peerUrls, this.otherPeerUrl(name)])
      this.network.alias(addressOf(url), `${name}:${PEER_PORT}`);
    // Clients reach members by the names of their machines, which a real host can have, too.
    for (const address of clientUrls.map(addressOf))
      if (!MACHINE_ADDRESS.test(address)) this.network.alias(address, `${name}:${CLIENT_PORT}`);
    return machine;
  }

  start(name: string, spec: StartSpec): void {
    this.machineOf(name);
    for (const [port, listener] of otherPortsOf(listenersOfStart(spec)))
      this.network.alias(`${name}:${port}`, `${name}:${LISTENER_PORTS[listener]}`);
    this.memberStarts(name, spec);
    this.options.transcript?.started({atUs: this.nowUs(), member: name, spec}, this.files);
    this.etcd.start(name, spec);
  }

  private processEnded({name}: Machine, end: ProcessEnd): void {
    if (!this.members.has(name)) {
      if (this.binaries?.otherEnded(name, end) === true) return;
      return this.programEnded(name, end.how === 'panic' ? testerFailure(name, end, this.place()) : undefined);
    }
    this.options.steps?.activities.processEnded(name, this.nowUs());
    const told = this.etcd.ended(name, end);
    if (told !== undefined) this.memberEnded(name, told);
  }

  signal(name: string, signal: Signal): void {
    const machine = this.machineOf(name);
    this.memberSignalled(name, signal);
    if (signal === 'SIGTERM') this.states?.reached('stopping', name);
    if (signal === 'SIGSTOP') machine.pause();
    else if (signal === 'SIGCONT') machine.resume();
    else if (signal === 'SIGTERM') this.etcd.terminate(name);
    else machine.kill();
  }

  stateOf(name: string): MemberState {
    if (this.machineOf(name).process !== undefined) return {kind: this.etcd.isServing(name) ? 'serving' : 'starting'};
    return this.stateWithoutProcess(name);
  }

  get serving(): readonly string[] {
    return [...this.members.keys()].filter((name) => this.stateOf(name).kind === 'serving' && !this.others.has(name));
  }

  readonly files: DataDirectory = {
    list: (name) => {
      const prefix = `${DATA_DIR}/`;
      const paths = this.machineOf(name).disk.paths();
      return paths.filter((path) => path.startsWith(prefix)).map((path) => path.slice(prefix.length));
    },
    read: (name, path) => this.machineOf(name).disk.peek(`${DATA_DIR}/${path}`),
    write: (name, path, bytes) => this.machineOf(name).disk.importFile(`${DATA_DIR}/${path}`, bytes),
    remove: (name, path) => {
      this.machineOf(name).disk.removePath(path === '' ? DATA_DIR : `${DATA_DIR}/${path}`);
      if (path !== '') return;
      this.etcd.emptied(name);
      this.view.emptied?.(name);
    },
    setPermissions: (name, permissions) => this.machineOf(name).disk.setPermissions(DATA_DIR, permissions),
  };

  versionOf: ClusterPort['versionOf'] = (release) => this.etcd.versionOf(release);
  restore: ClusterPort['restore'] = (name, snapshot, spec) => this.etcd.restore(name, snapshot, spec);
  migrate: ClusterPort['migrate'] = (name, spec) => this.etcd.migrate(name, spec);
  backup: ClusterPort['backup'] = (name, spec) => this.etcd.backup(name, spec);

  override get observed(): readonly Finding[] {
    return [...super.observed, ...(this.model?.findings ?? [])];
  }

  override endOfRun(isIdle: boolean): Promised<EndOfRun> {
    this.endOfHistory = this.fingerprint;
    return super.endOfRun(isIdle);
  }

  /**
   * Of all events up to the end of the history. Reading the final states from outside takes more events, which the
   * replay of a journal does not repeat.
   */
  get fingerprint(): Fingerprint {
    return this.endOfHistory ?? {digest: this.sim.digest(), eventCount: this.sim.kernel.eventCount};
  }

  /** Where known bugs executed their buggy code. That shows only from inside. */
  get acts(): readonly BugAct[] {
    return this.inside === undefined ? [] : this.trace.acts();
  }

  differences(): readonly Finding[] {
    return this.view instanceof BinaryView ? this.view.differences() : [];
  }

  races(): readonly Finding[] {
    return this.binaries?.races.findings ?? [];
  }

  get guests(): ClusterPort['guests'] {
    return this.binaries?.guests;
  }

  get listeners(): ClusterPort['listeners'] {
    return this.binaries;
  }

  get unsupported(): readonly string[] {
    return [...(this.binaries?.unsupported ?? [])];
  }

  /** Ends the real processes, if there are any. The world can be read afterwards, but must not continue. */
  close(): void {
    this.binaries?.close();
  }

  /** For tests and tools that use the model: the server of a running member. */
  server(name: string): EtcdServer {
    return must(this.inside?.server(name), `${name} is down`);
  }
}
