// library/run/member.ts: one member in a case's hands: its process, its binary, its flags and its files, over all restarts.

import {sizeWithoutZeros} from '../../base/byte-string.ts';
import {InputError} from '../../base/input-error.ts';
import type {Exits} from '../../cluster/control/members/exits.ts';
import {backupProblem} from '../../cluster/operator/offline-tools.ts';
import type {Hands} from '../../cluster/operator/procedures.ts';
import {promoteMember, removeMember} from '../../cluster/operator/procedures.ts';
import type {ClusterPort, ListedMember, Signal} from '../../cluster/port.ts';
import {flagOnlyOfModel} from '../../cluster/setup/start-flags.ts';
import type {MemberState} from '../../cluster/setup/states.ts';
import {describeStepFailure} from '../../history/findings/step-failure.ts';
import {REMOVED_FROM_CLUSTER} from '../../server-core/server/log-lines.ts';
import type {Client} from '../api/client.ts';
import type {Duration} from '../api/duration.ts';
import type * as api from '../api/member.ts';
import {releaseInCase} from '../file/release-range.ts';
import type {Driver} from '../journal/driver.ts';
import type {ChangedRun} from './changed-run.ts';
import {toUs} from './duration.ts';
import {ExitedAtStart, MemberExited, NeedsSimulation} from './errors.ts';
import {flagsOf} from './flags.ts';
import {carryOut} from './hands.ts';
import {currentProgram, type Incarnation} from './incarnation.ts';
import {checkNames} from './names.ts';
import {StepFailed, WaitedInVain} from './step-failed.ts';
import {toBase64, toByteString} from './text.ts';
import type {CaseTime} from './time.ts';

const SERVE_WITHIN: Duration = '60s';
const STOP_WITHIN: Duration = '20s';
/** The default of --initial-cluster-token, in etcd and in its tools. */
const DEFAULT_TOKEN = 'etcd-cluster';
/** A shorter value would also be found in the structure of the database. */
const DAMAGED_SIZE_MIN = 8;

/** The cluster as its members see it. */
interface MemberCluster {
  readonly port: ClusterPort;
  readonly driver: Driver;
  readonly changed: ChangedRun;
  readonly time: CaseTime;
  readonly exits: Exits;
  readonly members: readonly Member[];
  readonly hands: Hands<Member, Promise<unknown>>;
  member(name: string): Member;
  join(name: string): void;
  newLineage(): void;
  readonly isOther: boolean;
  client(options: {readonly members: readonly Member[]}): Client;
}

/** Names of the options of every start. */
export const START_OPTIONS: readonly string[] = [
  'release',
  'flags',
  'initialCluster',
  'initialClusterState',
  'forceNewCluster',
  'wait',
];

/** Throws InputError for a value that --bump-revision does not take. */
export function checkBump(bumpRevision: number): void {
  if (!Number.isSafeInteger(bumpRevision) || bumpRevision < 0)
    throw new InputError(`restore: bumpRevision is ${bumpRevision}; use a whole number above 0`);
}

export class Member implements api.Member, ListedMember {
  readonly name: string;
  private readonly cluster: MemberCluster;
  private binary: string;
  /** Of the next start. */
  flags: Readonly<Record<string, string>>;
  private initialCluster: readonly ListedMember[] = [];
  private initialClusterState: 'new' | 'existing' = 'existing';
  /** By program: a client ends with the program that opened it. */
  private readonly ownClients = new Map<Incarnation | undefined, Client>();

  constructor(cluster: MemberCluster, name: string, release: string, flags: Readonly<Record<string, string>>) {
    this.cluster = cluster;
    this.name = name;
    this.binary = release;
    this.flags = flags;
  }

  get release(): string {
    return this.binary;
  }

  get peerUrl(): string {
    return this.cluster.port.urls(this.name).peerUrl;
  }

  get otherPeerUrl(): string {
    return this.cluster.port.otherPeerUrl(this.name);
  }

  /** A client of this endpoint only. */
  get client(): Client {
    const program = currentProgram();
    return this.ownClients.getOrInsertComputed(program, () => this.cluster.client({members: [this]}));
  }

  get state(): MemberState {
    return this.cluster.port.stateOf(this.name);
  }

  get isServing(): boolean {
    return this.state.kind === 'serving';
  }

  /** The member's id: 16 hex digits. */
  async id(): Promise<string> {
    const {cluster} = this;
    const members = await cluster.driver.perform({do: 'list-members', members: cluster.members.map(({name}) => name)});
    const found = members.find(({peerUrls}) => peerUrls.includes(this.peerUrl));
    if (found === undefined) throw new StepFailed({kind: 'member-unlisted', member: this.name});
    return found.id;
  }

  /** GET on the client port. */
  http(
    path: string,
    {method, body = '', port, user, headers}: Parameters<api.Member['http']>[1] = {},
  ): Promise<{readonly status: number; readonly body: string}> {
    const sent = {...(method === undefined ? {} : {method, body}), ...(user === undefined ? {} : {user})};
    const lower = Object.entries(headers ?? {}).map(([name, value]) => [name.toLowerCase(), value]);
    const more = headers === undefined ? {} : {headers: Object.fromEntries(lower)};
    const member = port === undefined ? this.name : `${this.name}:${port}`;
    return this.cluster.driver.perform({do: 'http', member, path, ...sent, ...more});
  }

  /** For the next start, and those after it. */
  configure({release, flags = {}, initialCluster, initialClusterState}: api.StartOptions): void {
    if (release !== undefined) this.binary = releaseInCase(release, this.cluster.port.engine, 'v2-and-v3');
    this.flags = {...this.flags, ...flagsOf(flags, this.name)};
    this.initialCluster = initialCluster ?? this.initialCluster;
    this.initialClusterState = initialClusterState ?? this.initialClusterState;
  }

  /** Starts the process and returns at once. */
  launch(options: api.StartOptions = {}): void {
    checkNames(options, START_OPTIONS, 'start');
    if (this.isRunning) throw new InputError(`start: ${this.name} is running; stop it before, or use restart()`);
    const {initialClusterState, forceNewCluster = false} = options;
    this.configure(options);
    this.requireFlags();
    const spec = {
      release: this.binary,
      flags: this.flags,
      initialCluster: this.initialCluster.map(({name, peerUrl, otherPeerUrls}) => ({
        name,
        peerUrl,
        ...(otherPeerUrls && {otherPeerUrls}),
      })),
      initialClusterState: this.initialClusterState,
      forceNewCluster,
      ...(this.cluster.isOther ? {isOther: true} : {}),
    };
    if (forceNewCluster) this.cluster.newLineage();
    if (initialClusterState === 'existing') this.cluster.join(this.name);
    this.cluster.driver.perform({do: 'start', member: this.name, spec});
  }

  private requireFlags(): void {
    const flag = this.cluster.port.engine.program === 'binary' ? flagOnlyOfModel(this.binary, this.flags) : undefined;
    if (flag !== undefined) throw new NeedsSimulation(`--${flag} needs the simulation: etcd ${this.binary} lacks it`);
  }

  /** Starts the process and waits until it serves clients. Throws MemberExited if it exits instead. */
  async start(options: api.StartOptions = {}): Promise<void> {
    // Its stop was omitted.
    if (this.cluster.driver.omissions !== undefined && this.isRunning && Object.keys(options).length === 0) return;
    this.launch(options);
    if (options.wait !== false) await this.served(SERVE_WITHIN);
  }

  /** Waits until the running process serves clients. */
  async served(within: Duration): Promise<void> {
    const isDecided = () => this.state.kind !== 'starting';
    const isInTime = await this.cluster.time.until(isDecided, toUs(within, 'within'));
    const {state} = this;
    if (state.kind === 'serving') {
      const {port, time} = this.cluster;
      if (!port.hasInitialState) await time.until(() => port.hasInitialState, toUs(within, 'within'));
      return;
    }
    if (state.kind === 'exited') {
      this.cluster.exits.acknowledge(this.name);
      throw new ExitedAtStart({member: this.name, release: this.release, error: state.message});
    }
    const member = this.name;
    throw new StepFailed(
      isInTime ? {kind: 'member-is-down', member} : {kind: 'member-did-not-serve', member, within: `${within}`},
    );
  }

  /** SIGTERM, and waits for the end. */
  stop(): Promise<void> {
    return this.end('stop', async () => {
      this.signal('SIGTERM');
      if (await this.cluster.time.until(() => !this.isRunning, toUs(STOP_WITHIN, 'within'))) return;
      throw new StepFailed({kind: 'member-did-not-stop', member: this.name, within: `${STOP_WITHIN}`});
    });
  }

  get isRunning(): boolean {
    return this.state.kind === 'serving' || this.state.kind === 'starting';
  }

  /** SIGKILL: what was written but not synced survives. */
  kill(): Promise<void> {
    return this.end('kill', async () => {
      this.signal('SIGKILL');
      await this.cluster.time.until(() => !this.isRunning, toUs(STOP_WITHIN, 'within'));
    });
  }

  private end(how: 'stop' | 'kill', act: () => Promise<void>): Promise<void> {
    const {driver, changed} = this.cluster;
    return driver.unlessOmitted({do: how, member: this.name}, () => changed.fault(act));
  }

  /** stop(), then start(). */
  async restart(options: api.StartOptions = {}): Promise<void> {
    if (this.isRunning) await this.stop();
    await this.start(options);
  }

  /** SIGSTOP. */
  pause(): Promise<void> {
    return this.cluster.changed.fault(async () => this.signal('SIGSTOP'));
  }

  /** SIGCONT. */
  async resume(): Promise<void> {
    this.signal('SIGCONT');
  }

  /** The machine loses power: data that was not synced is lost. Simulation only. */
  powerOff(): Promise<void> {
    return this.cluster.changed.fault(async () => {
      this.needsSimulation('powerOff');
      this.cluster.driver.perform({do: 'power-off', member: this.name});
    });
  }

  /** Moves the machine's wall clock. Simulation only. */
  async stepClock(by: Duration): Promise<void> {
    this.needsSimulation('stepClock');
    this.cluster.driver.perform({do: 'step-clock', member: this.name, us: toUs(by, 'stepClock')});
  }

  private needsSimulation(step: string): void {
    if (this.cluster.port.machines === undefined) throw new NeedsSimulation(`${step} needs the simulation`);
  }

  private signal(signal: Signal): void {
    this.cluster.driver.perform({do: 'signal', member: this.name, signal});
  }

  /** Waits until the process exits on its own, as the case expects; returns the last thing that it logged. */
  async exited(message?: string | RegExp, {within = SERVE_WITHIN}: {readonly within?: Duration} = {}): Promise<string> {
    const {exits, time, port} = this.cluster;
    if (!(await time.until(() => this.state.kind === 'exited' || port.hasLeft(this.name), toUs(within, 'within')))) {
      throw new WaitedInVain(`${this.name} (${this.release}) did not exit within ${within}`);
    }
    const {state} = this;
    const said = state.kind === 'exited' ? state.message : REMOVED_FROM_CLUSTER;
    const isAsExpected =
      message === undefined || (typeof message === 'string' ? said.includes(message) : message.test(said));
    if (!isAsExpected) throw new MemberExited(`${this.name} exited with "${said}", expected ${String(message)}`);
    exits.acknowledge(this.name);
    return said;
  }

  /** MemberPromote; waits until the learner is ready for it. */
  async promote(): Promise<void> {
    await this.id(); // throws if it is not in the list
    await carryOut(promoteMember(this.cluster.hands, this));
  }

  /** MemberRemove through another member. The process ends on its own. */
  async remove(): Promise<void> {
    await this.id(); // throws if it is not in the list
    await carryOut(removeMember(this.cluster.hands, this));
  }

  /** `etcdctl snapshot save` from this member. */
  async snapshot(): Promise<api.Snapshot> {
    return {id: await this.cluster.driver.perform({do: 'save-snapshot', member: this.name})};
  }

  /** `etcdctl backup`, with the tool of the member's release. */
  async backup({withV3 = false, ...rest}: {readonly withV3?: boolean} = {}): Promise<api.DataCopy> {
    checkNames(rest, ['withV3'], 'backup');
    const {release} = this;
    const problem = backupProblem(release, withV3, this.isRunning);
    if (problem !== undefined) throw new InputError(`backup: ${this.name}: ${describeStepFailure(problem)}`);
    return {copy: await this.cluster.driver.perform({do: 'backup', member: this.name, spec: {release, withV3}})};
  }

  /** `etcdutl snapshot restore` on this machine alone. The process must be down. */
  async restore(from: api.Snapshot, options: api.MemberRestoreOptions = {}): Promise<void> {
    checkNames(options, ['members', 'token', 'release', 'bumpRevision', 'markCompacted'], 'restore');
    const {cluster, name} = this;
    const {members = cluster.members.map((one) => one.name), token = DEFAULT_TOKEN} = options;
    const {release = this.release, bumpRevision = 0, markCompacted = false} = options;
    this.mustBeDown('restore');
    checkBump(bumpRevision);
    if (!members.includes(name))
      throw new InputError(`restore: ${name} is not among ${members.join(', ')}; add it to members`);
    cluster.driver.snapshot(from.id); // throws before the data is deleted
    const initialCluster = members.map((one) => ({name: one, peerUrl: cluster.member(one).peerUrl}));
    const spec = {
      release: releaseInCase(release, cluster.port.engine),
      initialCluster,
      bumpRevision,
      markCompacted,
      token,
    };
    await this.wipe();
    await cluster.driver.perform({do: 'restore', member: name, snapshot: from.id, spec});
    this.configure({initialCluster});
  }

  /** Changes one bit of the value in the database. The process must be down. */
  async damageValue(value: string): Promise<void> {
    this.mustBeDown('damageValue');
    if (toByteString(value).length < DAMAGED_SIZE_MIN)
      throw new InputError(`damageValue: use a value of at least ${DAMAGED_SIZE_MIN} bytes that occurs nowhere else`);
    this.cluster.driver.perform({do: 'damage-value', member: this.name, value});
  }

  /** Empties the disk. The process must be down. */
  async wipe(): Promise<void> {
    this.mustBeDown('wipe');
    this.cluster.driver.perform({do: 'remove-file', member: this.name, path: ''});
  }

  /** A copy of the data directory. The process must be down. */
  async copyData(): Promise<api.DataCopy> {
    this.mustBeDown('copyData');
    return {copy: this.cluster.driver.perform({do: 'copy-data', member: this.name})};
  }

  /** The files of a copy take the place of the current ones. The process must be down. */
  async putData({copy}: api.DataCopy): Promise<void> {
    this.mustBeDown('putData');
    this.cluster.driver.perform({do: 'put-data', member: this.name, copy});
  }

  private mustBeDown(step: string): void {
    if (this.isRunning) throw new InputError(`${step}: ${this.name} is running; stop it before`);
  }

  /** The member's data directory while the process is down. */
  get files(): api.Files {
    const {name} = this;
    const {driver} = this.cluster;
    const {files} = driver.port;
    return {
      list: () => files.list(name),
      read: (path) => files.read(name, path),
      write: (path, bytes) => {
        const end = sizeWithoutZeros(bytes);
        const base64 = toBase64(bytes.subarray(0, end));
        driver.perform({do: 'write-file', member: name, path, base64, zeroCount: bytes.length - end});
      },
      remove: (path) => driver.perform({do: 'remove-file', member: name, path}),
      setPermissions: (permissions) => driver.perform({do: 'set-permissions', member: name, permissions}),
    };
  }
}
