// cluster/engines/binary/binary-program.ts: real binaries of etcd as the program of all members of a simulated cluster.

import {posix} from 'node:path';
import type {Env} from '../../../base/env/env.ts';
import {after, type Fiber, select} from '../../../base/env/fiber.ts';
import {Promised} from '../../../base/env/sync.ts';
import type {GoFrame} from '../../../base/go-process.ts';
import {InputError, MissingProgram, SetupProblem} from '../../../base/input-error.ts';
import {printable} from '../../../base/printable.ts';
import {placeOf, stackText} from '../../../checkers/processes/go-stacks.ts';
import {finding} from '../../../history/findings/finding.ts';
import {nameOfProgram} from '../../../history/go-program.ts';
import {noteOf} from '../../../history/notes.ts';
import type {Build} from '../../../history/overrides.ts';
import {FAILPOINT_NAMES} from '../../../server-core/release/failpoints.ts';
import {versionOf} from '../../../server-core/release/release.ts';
import {LISTENER_FLAGS, LISTENER_PORTS} from '../../../server-core/server/listeners.ts';
import {framesOf, tableOf} from '../../../sim/linux/executable/go-table.ts';
import {placesOfInteger} from '../../../sim/linux/executable/go-variables.ts';
import {unrecognisedParts} from '../../../sim/linux/go-runtime/go-support.ts';
import {type LinuxProcess, ProgramExited, startLinuxProcess} from '../../../sim/linux/linux-process.ts';
import type {LinuxSpec} from '../../../sim/linux/supervision.ts';
import {ThreadSpins} from '../../../sim/linux/tracing/thread.ts';
import type {Machine} from '../../../sim/machine.ts';
import type {ProcessEnd} from '../../../sim/process.ts';
import {withDiscovery} from '../../control/members/discovery-flag.ts';
import {
  CLIENT_PORT,
  DATA_DIR,
  type MemberProgram,
  PEER_PORT,
  type ProgramPlace,
} from '../../control/members/member-program.ts';
import {testerFailure} from '../../control/members/process-failure.ts';
import {STARTING} from '../../evidence/activities.ts';
import type {MemberEnd, StartSpec} from '../../port.ts';
import type {Launch} from '../../setup/deployment.ts';
import {splitEnvironment} from '../../setup/environment.ts';
import type {MemberTls} from '../../setup/member-tls.ts';
import {listenersOfStart} from '../../setup/start-flags.ts';
import {isRejectedByModel} from '../../setup/unsimulated-flags.ts';
import type {SimulatedOptions} from '../model/simulated-options.ts';
import {flagsOfBinary, unsupportedPlatform} from './binary-flags.ts';
import {locateBuild} from './build-file.ts';
import {coverageOf, functionSpecOf} from './etcd-functions.ts';
import {goNoticesOf} from './go-notices.ts';
import {GuestPrograms} from './guest-programs.ts';
import {isAboutFlags, isDiskExit, reasonOfExit} from './last-words.ts';
import {markOfLine, snapshotOfLine} from './logged-situations.ts';
import {ProcessOutput} from './process-output.ts';
import {tlsForProgram} from './program-tls.ts';
import {RaceLog} from './race-log.ts';
import {argumentsOf, flagsOfStart, TUNING_FLAGS} from './real-flags.ts';
import {SupervisedTools} from './supervised-tools.ts';
import {UserProcess, type UserProcessSpec} from './user-process.ts';

interface RunningEtcd {
  readonly release: string;
  readonly flags: StartSpec['flags'];
  readonly path: string;
  readonly process: LinuxProcess;
  readonly output: ProcessOutput;
  /**
   * The ports on which it has asked for a connection. etcd does that for peers once it has read its data directory, and
   * for clients once it has published itself. So its state can be seen without sending it anything.
   */
  readonly accepting: Set<number>;
  hasDiskFailed: boolean;
}

/** etcd: Etcd.servePeers. */
const SERVES_PEERS = 'serving peer traffic';
const HEAD_START_US_MAX = 1_000_000;
const MEMBERS_WITH_FULL_HEAP = 3;

const listenUrl = (port: number, scheme = 'http'): string => `${scheme}://0.0.0.0:${port}`;

export class BinaryProgram implements MemberProgram {
  /** What the members asked for and the supervisor does not emulate. */
  readonly unsupported = new Set<string>();
  readonly userMachines: Machine[] = [];
  tls: MemberTls | undefined;
  private readonly cluster: ProgramPlace;
  private readonly builds: Readonly<Record<string, Build>>;
  private readonly options: SimulatedOptions;
  private readonly files: ReadonlyMap<string, Uint8Array>;
  readonly tools: SupervisedTools;
  readonly guests: GuestPrograms;
  readonly races: RaceLog;
  private readonly running = new Map<string, RunningEtcd>();
  /** The user's programs, by machine. */
  private readonly users = new Map<string, UserProcess>();
  /** The binaries for which the timeline says which Go variables they have. */
  private readonly noted = new Set<string>();
  /** The same for what is not recognised in them, and in the user's programs. */
  private readonly examined = new Set<string>();
  private hasDumped = false;
  private founder: {readonly atUs: number; readonly servesPeers: Promised<void>} | undefined;

  /** Throws InputError if the file of a build is missing. */
  constructor(cluster: ProgramPlace, builds: Readonly<Record<string, Build>>, options: SimulatedOptions) {
    for (const build of Object.values(builds)) locateBuild(build);
    if (Object.keys(options.defects ?? {}).some((defect) => defect !== 'acknowledgeBeforeFsync'))
      throw new InputError(
        '--plant: a binary can only have ack-before-fsync; the other defects are parts of the model',
      );
    this.cluster = cluster;
    this.builds = builds;
    this.options = options;
    this.tls = options.programTls && tlsForProgram(options.programTls);
    this.files = new Map([...(options.keyFiles ?? [])].map(([path, bytes]) => [posix.resolve('/', path), bytes]));
    this.races = new RaceLog(() => cluster.nowUs());
    this.tools = new SupervisedTools(cluster, (release) => this.buildOf(release), this.races, options.wallOffsetUs);
    this.guests = new GuestPrograms(cluster.sim, (release) => this.buildOf(release), this.races, {
      logged: (machine, line) => this.logOf(machine, line),
      onOutput: options.runView?.output.bind(options.runView),
      beforeRun: options.stacks && (() => this.dumpIfDue()),
    });
  }

  /** A line of a program that is no member. */
  private logOf({name, clock}: Machine, line: string): void {
    const times = {atUs: this.cluster.nowUs(), wallUs: clock.wallUs()};
    this.options.steps?.activities.printed({member: name, atUs: times.atUs, text: line});
    this.options.log?.({member: name, release: '', flags: {}, ...times, line});
  }

  private buildOf(release: string): Build {
    const build = this.builds[release];
    if (build === undefined) throw new MissingProgram(`no binary of etcd ${release}: add --binary PATH`);
    return build;
  }

  add(): void {}

  emptied(): void {}

  start(name: string, given: StartSpec): void {
    const {cluster, options} = this;
    const {release, flags} = given;
    const build = this.buildOf(release);
    const path = locateBuild(build);
    const machine = cluster.sim.machine(name);
    const {log, runView} = options;
    const watchRaces = this.races.watch(name, path);
    // A listener with TLS asks for connections as soon as it exists, so only the log says when peers are served.
    const acceptsEarly = this.tls !== undefined && options.hasPeerTls === true;
    const accepts = (port: number): void => {
      accepting.add(port);
      if (port === PEER_PORT) servesPeers.resolve();
    };
    const output = new ProcessOutput((line) => {
      watchRaces?.(line);
      if (acceptsEarly && line.includes(SERVES_PEERS)) accepts(PEER_PORT);
      cluster.historyOf(name).recorder.roles.logged(name, line);
      this.noteSituation(name, line);
      options.steps?.activities.printed({member: name, atUs: cluster.nowUs(), text: line});
      log?.({member: name, release, flags, atUs: cluster.nowUs(), wallUs: machine.clock.wallUs(), line});
    });
    const accepting = new Set<number>();
    const servesPeers = new Promised<void>();
    const {args, variables, files} = this.launchOf(name, given);
    options.steps?.activities.begin(name, STARTING, cluster.nowUs());
    this.noteVariables(name, path);
    this.noteUnrecognised(name, path, `etcd ${release}`);
    const spec: LinuxSpec = {
      path,
      argv: ['etcd', ...args],
      variables: {...unsupportedPlatform(release), ...variables},
      integers: options.goVariables,
      files,
      failpoints: build.hasFailpoints === true ? (options.failpoints ?? FAILPOINT_NAMES) : [],
      functions: () => functionSpecOf(path),
      coverage: coverageOf(path),
      beforeRun: options.stacks && (() => this.dumpIfDue()),
      onOutput: runView && ((atUs, call) => runView.output(name, atUs, call)),
      isOneOfMany: given.initialCluster.length > MEMBERS_WITH_FULL_HEAP,
      savesWakeUps: options.savesWakeUps,
      hasCoarseClock: options.hasCoarseClock,
      guardsSelects: options.guardsSelects === true,
      spins: (addresses) => this.endSpin(machine, framesOf(path, addresses)),
      isMetered: options.isMetered,
      keepsAllCores: options.keepsAllCores,
      ignoresSyncs: options.defects?.acknowledgeBeforeFsync === true,
      output: (text) => {
        output.write(text);
        options.deployment?.printed(name, text);
      },
      accepts: (port) => {
        if (!acceptsEarly || port !== PEER_PORT) accepts(port);
        if (port !== CLIENT_PORT) return;
        options.steps?.activities.end(name, STARTING, cluster.nowUs());
        // The plan may have turned that line off.
        if (acceptsEarly) accepts(PEER_PORT);
      },
      unsupported: (what) => this.lacks(name, what),
      diskFailed: () => {
        etcd.hasDiskFailed = true;
      },
    };
    const process = startLinuxProcess(machine, `etcd ${release}`, spec, this.turnOf(name, given, servesPeers));
    const etcd: RunningEtcd = {release, flags, path, process, output, accepting, hasDiskFailed: false};
    this.running.set(name, etcd);
  }

  /** The rest of the run would cost many times as much with that goroutine. */
  private endSpin(machine: Machine, stack: readonly GoFrame[]): void {
    const {cluster} = this;
    const facts = {member: machine.name, place: placeOf(stack), stack: stackText(stack)};
    cluster.recorder.report(finding('goroutine-spins', {...facts, ...cluster.place()}));
    cluster.at(cluster.nowUs(), () => machine.kill('it spins'));
  }

  private noteUnrecognised(member: string, path: string, program: string): void {
    const {cluster, examined} = this;
    // Schedule 1 patches nothing.
    if (cluster.sim.kernel.version === 1 || examined.has(path)) return;
    examined.add(path);
    for (const part of unrecognisedParts(tableOf(path))) cluster.recorder.leftOut.add(part);
    for (const text of goNoticesOf(path, program))
      cluster.recorder.event({kind: 'note', atUs: cluster.nowUs(), member, text});
  }

  private noteVariables(member: string, path: string): void {
    const {cluster, options, noted} = this;
    const names = Object.keys(options.goVariables ?? {});
    if (names.length === 0 || noted.has(path)) return;
    noted.add(path);
    const set = names.filter((name) => placesOfInteger(path, name).length > 0);
    const missing = names.filter((name) => !set.includes(name));
    cluster.historyOf(member).recorder.event(noteOf(cluster.nowUs(), member, {kind: 'go-variables', set, missing}));
  }

  /**
   * A founding member asks each peer whether the cluster exists already. If all start in the same instant, each waits a
   * second for every other one, which listens but does not answer yet. That would use up the time for faults, so the
   * first member gets a head start.
   */
  private turnOf(
    name: string,
    spec: StartSpec,
    servesPeers: Promised<void>,
  ): ((env: Env) => Fiber<unknown>) | undefined {
    const {cluster, founder} = this;
    if (spec.initialClusterState !== 'new' || spec.discovery !== undefined) return undefined;
    if (cluster.files.list(name).length > 0) return undefined;
    if (founder?.atUs === cluster.nowUs())
      return (env) => select(env, {served: founder.servesPeers, late: after(env.clock, HEAD_START_US_MAX)});
    this.founder = {atUs: cluster.nowUs(), servesPeers};
    return undefined;
  }

  private launchOf(machine: string, spec: StartSpec): Launch {
    const {cluster} = this;
    const {deployment} = this.options;
    const files = new Map(this.files);
    const plain = this.flagsOf(machine, spec);
    const flags = this.tls?.launchOf(machine, spec.release, plain, files) ?? plain;
    if (deployment === undefined) {
      const own = flagsOfBinary(flags, spec.release, this.buildOf(spec.release), TUNING_FLAGS);
      return {args: argumentsOf(own), variables: splitEnvironment(spec.flags).variables, files};
    }
    const {peerUrl} = cluster.urls(machine);
    return deployment.launchOf({machine, peerUrl, release: spec.release, flags, names: cluster.sim.network.names});
  }

  /** Whatever its URLs are, a member listens on the usual ports of its own machine, as the model does. */
  private flagsOf(name: string, given: StartSpec): Record<string, string> {
    const urls = this.cluster.urls(name);
    const spec = withDiscovery(given, name, urls.peerUrl);
    const others = listenersOfStart(spec).filter((one) => one.name === 'http' || one.name === 'metrics');
    return flagsOfStart({
      name,
      ...urls,
      ...(spec.clientUrls === undefined ? {} : {clientUrl: spec.clientUrls.join()}),
      listenPeerUrl: listenUrl(PEER_PORT, urls.peerUrl.split(':')[0]),
      dataDir: DATA_DIR,
      spec,
      logLevel: 'info',
      ownUrls: {
        ...Object.fromEntries(others.map((one) => [LISTENER_FLAGS[one.name], listenUrl(LISTENER_PORTS[one.name])])),
        [LISTENER_FLAGS.client]: listenUrl(CLIENT_PORT),
      },
    });
  }

  /** No member has run since the moment that was asked for, so their stacks are still those of that moment. */
  private dumpIfDue(): void {
    const {stacks} = this.options;
    if (stacks === undefined || this.hasDumped || this.cluster.nowUs() <= stacks.atUs) return;
    this.hasDumped = true;
    for (const [member, {process}] of [...this.running, ...this.users, ...this.guests.services]) {
      const text = process.dump();
      if (text !== undefined) stacks.receive(member, text);
    }
  }

  private noteSituation(member: string, line: string): void {
    const {cluster} = this;
    const [mark, index] = [markOfLine(line), snapshotOfLine(line)];
    if (mark !== undefined) cluster.sim.trace.mark(mark);
    if (index === undefined) return;
    cluster.historyOf(member).recorder.event(noteOf(cluster.nowUs(), member, {kind: 'snapshot-installed', index}));
  }

  private lacks(member: string, what: string): void {
    if (this.unsupported.has(what)) return;
    this.unsupported.add(what);
    const text = `got an error for ${what}, which etcdsim does not emulate`;
    this.cluster.historyOf(member).recorder.event({kind: 'note', atUs: this.cluster.nowUs(), member, text});
  }

  terminate(name: string): void {
    const etcd = this.running.get(name);
    if (etcd === undefined) this.cluster.sim.machine(name).kill('SIGTERM');
    else etcd.process.terminate();
  }

  isServing(name: string): boolean {
    return this.accepts(name, CLIENT_PORT);
  }

  accepts(name: string, port: number): boolean {
    return this.running.get(name)?.accepting.has(port) === true;
  }

  addUserMachine(name: string): void {
    const machine = this.cluster.sim.addMachine(name);
    machine.clock.stepWall(this.options.wallOffsetUs ?? 0);
    this.userMachines.push(machine);
  }

  /** Starts a Go program of the user on such a machine, which has no process. Throws InputError. */
  startUser(name: string, spec: Omit<UserProcessSpec, 'beforeRun' | 'races'>): UserProcess {
    const {cluster, options} = this;
    const machine = cluster.sim.machine(name);
    const process = new UserProcess(machine, {
      ...spec,
      races: this.races,
      printed: (line) => {
        spec.printed(line);
        this.logOf(machine, line);
      },
      beforeRun: options.stacks && (() => this.dumpIfDue()),
    });
    this.users.set(name, process);
    this.noteUnrecognised(name, process.path, nameOfProgram(spec.program));
    return process;
  }

  /** Must be called for the processes of all machines that are not members. True: it was a tool or a user's program. */
  otherEnded(machine: string, end: ProcessEnd): boolean {
    const user = this.users.get(machine);
    this.users.delete(machine);
    return user?.finish(end) ?? (this.guests.ended(machine, end) || this.tools.ended(machine, end));
  }

  ended(member: string, end: ProcessEnd): MemberEnd | undefined {
    const etcd = this.running.get(member);
    this.running.delete(member);
    if (this.tools.ended(member, end) || etcd === undefined) return undefined;
    const {release, output, accepting} = etcd;
    const hadStarted = accepting.has(PEER_PORT);
    if (end.how !== 'panic') return {how: end.how, message: end.message, hadStarted};
    const place = this.cluster.place();
    const {how, error} = end;
    if (!(error instanceof ProgramExited)) {
      const stack =
        error instanceof ThreadSpins ? framesOf(etcd.path, error.addresses).map(({name}) => name) : undefined;
      const failure =
        stack === undefined
          ? {...testerFailure(member, end, place), member}
          : finding('thread-spins', {member, innermost: stack.slice(0, 4), stack: stack.join('\n'), ...place});
      return {how, message: end.message, hadStarted, cause: 'tester', finding: failure};
    }
    const message = reasonOfExit(output.text, error.message);
    const {stack} = output;
    if (!hadStarted && stack === undefined && this.hasRejectedFlags(etcd)) {
      const problem = `etcd ${this.versionOf(release)} rejects its flags: ${printable(message)}`;
      this.cluster.historyOf(member).recorder.obstacle ??= new SetupProblem(problem);
    }
    // etcd notices damaged data at many places, each with a message of its own.
    const isOfDisk =
      (etcd.hasDiskFailed && isDiskExit(output.text, accepting.has(CLIENT_PORT), error.message)) ||
      this.cluster.sim.machine(member).disk.hasLied;
    return {
      how,
      message,
      hadStarted,
      lastWords: message,
      cause: isOfDisk ? 'disk' : stack === undefined ? 'refusal' : 'crash',
      finding: finding('member-exited', {member, release, error: message, stack, ...place}),
    };
  }

  /** That a new release rejects a flag can be what a plan or an upgrade tests. Then the model rejects it too. */
  private hasRejectedFlags({release, flags, output}: RunningEtcd): boolean {
    return this.options.deployment === undefined && isAboutFlags(output.text) && !isRejectedByModel(release, flags);
  }

  versionOf(release: string): string {
    return this.builds[release]?.version ?? versionOf(release);
  }

  restore: MemberProgram['restore'] = (name, snapshot, spec) => this.tools.restore(name, snapshot, spec);
  migrate: MemberProgram['migrate'] = (name, spec) => this.tools.migrate(name, spec);
  backup: MemberProgram['backup'] = (name, spec) => this.tools.backup(name, spec);

  /** Ends the real processes. The world must not continue afterwards. */
  close(): void {
    for (const {process} of [...this.running.values(), ...this.users.values()]) process.release();
    this.tools.close();
    this.guests.close();
  }
}
