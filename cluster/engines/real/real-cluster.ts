// cluster/engines/real/real-cluster.ts: a cluster of real etcd processes on loopback, as cluster/port.ts describes it: real time, and the hosts of clients.
// The folder lies in memory if /dev/shm has room: this is about answers, not about a disk.

import {mkdtempSync} from 'node:fs';
import {join, resolve} from 'node:path';
import {monitorEventLoopDelay} from 'node:perf_hooks';
import {hostOf} from '../../../base/address.ts';
import type {Env} from '../../../base/env/env.ts';
import type {Fiber, Waitable} from '../../../base/env/fiber.ts';
import {Promised} from '../../../base/env/sync.ts';
import {InputError} from '../../../base/input-error.ts';
import {Random} from '../../../base/random.ts';
import {type Engine, onRealMembers} from '../../../history/engine.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import {versionOf} from '../../../server-core/release/release.ts';
import {isV2Only} from '../../../server-core/release/released.ts';
import {LISTENER_PORTS} from '../../../server-core/server/listeners.ts';
import {ObservedCluster} from '../../control/members/observed-cluster.ts';
import {OutsideView} from '../../control/members/outside-view.ts';
import {testerFailure} from '../../control/members/process-failure.ts';
import type {
  BackupSpec,
  ClusterPort,
  DataDirectory,
  MemberUrls,
  MigrateSpec,
  ProgramHandle,
  RestoreSpec,
  Signal,
  StartSpec,
} from '../../port.ts';
import type {MemberState} from '../../setup/states.ts';
import type {EtcdBinary} from '../binary/etcd-binary.ts';
import {findEtcd} from '../binary/etcd-binary.ts';
import {startWatchdog} from '../binary/watchdog.ts';
import {dataDirectories} from './data-directories.ts';
import {type ReservedPorts, reservePorts} from './free-ports.ts';
import {MemberNetwork} from './member-network.ts';
import {LOOPBACK, MACHINES_MAX, MemberProcesses} from './member-processes.ts';
import type {PrivateSite} from './private-site.ts';
import {RealHost} from './real-host.ts';
import {restoreReal} from './snapshot-tool.ts';
import {temporaryRoot} from './temporary-root.ts';
import {backupReal, migrateReal} from './v2-data-tools.ts';

/** Port 4001 is that of 0.4, which 2.x has, too. */
const CLIENT_ADDRESS = /^(\w[\w-]*):(\d+)$/;
/** Nothing listens there. */
const CLOSED_PORT = 1;
/** etcd: the default of --heartbeat-interval. */
const DELAY_MS_MAX = 100;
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
  /** Needs `isBare`. */
  readonly site?: PrivateSite | undefined;
}

export class RealCluster extends ObservedCluster implements ClusterPort {
  readonly engine: Engine;
  readonly machines = undefined;
  readonly model = undefined;
  readonly inside = undefined;
  readonly files: DataDirectory;
  readonly marks = new Map<string, number>();
  readonly network: MemberNetwork;
  protected readonly view: OutsideView;
  private readonly binaries: ReadonlyMap<string, EtcdBinary>;
  private readonly folder: string;
  private readonly site: PrivateSite | undefined;
  private readonly streams: Random;
  private readonly startedMs = performance.now();
  private readonly delays = monitorEventLoopDelay({resolution: 10});
  private readonly processes: MemberProcesses;
  private readonly hosts: RealHost[] = [];
  private isClosed = false;

  private constructor(
    binaries: ReadonlyMap<string, EtcdBinary>,
    reserved: ReservedPorts,
    network: MemberNetwork,
    options: RealOptions,
  ) {
    super();
    this.engine = onRealMembers(Object.fromEntries([...binaries].map(([release, {path}]) => [release, path])));
    this.binaries = binaries;
    this.network = network;
    this.streams = Random.fromSeed(options.seed);
    this.site = options.site;
    this.folder = options.site?.folder ?? mkdtempSync(join(temporaryRoot(), 'etcdsim-'));
    this.delays.enable();
    this.files = dataDirectories((member) => this.processes.directoryOf(member));
    this.processes = new MemberProcesses({
      binaries,
      reserved,
      network,
      directory: resolve(options.site?.folder ?? options.directory ?? '.'),
      folder: this.folder,
      site: options.site,
      watchdog: startWatchdog(this.folder),
      nowUs: this.nowUs,
      started: (name, spec) => this.memberStarts(name, spec),
      ended: (name, end) => this.memberEnded(name, end),
    });
    const stopHosts = (): void => {
      for (const host of this.hosts) host.stop();
    };
    this.view = new OutsideView(this, {asksForStatus: options.isBare !== true, stopHosts});
  }

  /** `etcd`: binaries, or their paths, by release. Throws InputError for one that cannot be used. */
  static async open(etcd: Readonly<Record<string, string | EtcdBinary>>, options: RealOptions): Promise<RealCluster> {
    const found = Object.entries(etcd).map(
      async ([release, one]) => [release, typeof one === 'string' ? await findEtcd(one, release) : one] as const,
    );
    const binaries = new Map(await Promise.all(found));
    const reserved = await reservePorts(MACHINES_MAX * 3);
    const random = Random.fromSeed(options.seed).stream('network');
    const network = await MemberNetwork.open(
      reserved.ports.slice(0, MACHINES_MAX),
      random,
      options.isBare === true ? false : undefined,
    );
    return new RealCluster(binaries, reserved, network, options);
  }

  readonly nowUs = (): number => Math.floor((performance.now() - this.startedMs) * 1000);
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
      isHttpOnly: (address) => this.isHttpOnly(address),
      tapOf: (address) => this.recordingMalformed(hostOf(address)),
      tokenFor: (address) => this.site?.tokenFor(hostOf(address)),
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
      this.programEnded(name, undefined);
    };
    host.spawn(label, function* (env) {
      yield* program(env);
      ended();
    });
    return handle;
  }

  private programFailed(host: string, error: unknown): void {
    this.programEnded(host, testerFailure(host, {message: String(error), error}, {atUs: this.nowUs()}));
  }

  /** `m1:2379` -> `127.0.0.2:41231`: clients use the same addresses in both worlds. */
  private async addressFor(client: string, address: string): Promise<string> {
    const [, member, port] = CLIENT_ADDRESS.exec(address) ?? [];
    if (member === undefined) return address;
    if (port === '4001' && !isV2Only(this.processes.releaseOf(member))) return `${LOOPBACK}:${CLOSED_PORT}`;
    const url = this.processes.urlAt(member, port === '4001' ? LISTENER_PORTS.client : Number(port));
    return url === undefined ? address : this.network.relayAddress(client, member, url);
  }

  private isHttpOnly(address: string): boolean {
    const [, member = '', port] = CLIENT_ADDRESS.exec(address) ?? [];
    const release = this.processes.releaseOf(member);
    if (release === '' || isV2Only(release)) return isV2Only(release);
    const url = this.processes.urlAt(member, Number(port));
    return url !== undefined && url !== this.urls(member).clientUrl;
  }

  urls = (name: string): MemberUrls => this.processes.member(name);
  /** The same IPv4 address, written as IPv6. */
  otherPeerUrl = (name: string): string => this.processes.member(name).peerUrl.replace(/[\d.]+(?=:\d)/, '[::ffff:$&]');
  versionOf = (release: string): string => this.binaries.get(versionOf(release))?.release ?? versionOf(release);

  start(name: string, spec: StartSpec): void {
    this.processes.start(name, spec);
  }

  signal(name: string, signal: Signal): void {
    this.memberSignalled(name, signal);
    this.processes.signal(name, signal);
  }

  stateOf = (name: string): MemberState => this.processes.stateOf(name) ?? this.stateWithoutProcess(name);
  pidOf = (name: string): number | undefined => this.processes.member(name).process?.pid;
  /** The log of the process that a member runs or ran last. */
  logOf = (name: string): string => this.processes.logOf(name);
  races = (): Finding[] => this.processes.races();

  restore(name: string, snapshot: Uint8Array, spec: RestoreSpec): Promised<string | InputError | undefined> {
    return settled(restoreReal({name, ...this.urls(name)}, this.folder, {...spec, snapshot}, this.binaries));
  }

  migrate = (name: string, spec: MigrateSpec) =>
    settled(migrateReal(this.processes.directoryOf(name), spec, this.binaries));
  backup = (name: string, spec: BackupSpec) =>
    settled(backupReal(this.processes.directoryOf(name), spec, this.binaries));

  get serving(): readonly string[] {
    return this.processes.serving.filter((name) => !this.others.has(name));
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
    this.processes.close();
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
