// library/run/cluster.ts: a cluster in a case's hands: members that are started, stopped and replaced, and clients. The same code drives
// simulated and real members; what only a simulation can do throws NeedsSimulation in the real world.

import {must} from '../../base/assert.ts';
import {bytesOf} from '../../base/env/file-image.ts';
import {InputError} from '../../base/input-error.ts';
import type {Random} from '../../base/random.ts';
import {Exits} from '../../cluster/control/members/exits.ts';
import {clusterVersionWanted, nextLookUs} from '../../cluster/control/members/expectations.ts';
import type {MemberData} from '../../cluster/engines/model/simulated-options.ts';
import type {Hands, NewCluster} from '../../cluster/operator/procedures.ts';
import {addMember, migrateData, restoreSnapshot, startOnBackup} from '../../cluster/operator/procedures.ts';
import type {ClusterPort, ListedMember, RestoreSpec} from '../../cluster/port.ts';
import {clientAddress} from '../../cluster/protocol/etcdctl/commands.ts';
import type {DiscoveryState} from '../../cluster/setup/states.ts';
import {NO_CHANGES} from '../../history/case-changes.ts';
import type {MemberMessage} from '../../server-core/etcdserverpb/cluster-messages.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {V2_TOOL_CHANGES} from '../../server-core/release/ledger/v2-tools.ts';
import {compareReleases, isSince, releaseOf} from '../../server-core/release/release.ts';
import type {Client} from '../api/client.ts';
import type * as api from '../api/cluster.ts';
import type {Duration} from '../api/duration.ts';
import type {FaultSpec} from '../api/faults.ts';
import type {ExecOptions} from '../api/go-process.ts';
import type {DataCopy, Flags, Snapshot} from '../api/member.ts';
import {releaseInCase} from '../file/release-range.ts';
import {type DrivenStage, Driver} from '../journal/driver.ts';
import type {Releases} from '../journal/inputs.ts';
import {causeFault, causeRandomFault} from './cause-faults.ts';
import {ChangedRun} from './changed-run.ts';
import {openClient} from './client.ts';
import {connectionOf} from './client-options.ts';
import {Conditions} from './conditions.ts';
import {toUs} from './duration.ts';
import {NeedsSimulation} from './errors.ts';
import {CHAOS_KINDS, checkFaults} from './faults.ts';
import {flagsOf} from './flags.ts';
import {OpenChecks} from './forgotten-await.ts';
import {GoProcess} from './go-process.ts';
import {awaited, carryOut, handsOf} from './hands.ts';
import {checkBump, Member, START_OPTIONS} from './member.ts';
import {checkNames, nameOfMember} from './names.ts';
import type {ProgramBody} from './program.ts';
import {Program} from './program.ts';
import {atRandomTimes} from './random-times.ts';
import {firstToReach} from './reached.ts';
import {WaitedInVain} from './step-failed.ts';
import type {CaseTime} from './time.ts';
import type {TrafficMode, TrafficSpec} from './traffic.ts';
import {checkWeights, TRAFFIC_DEFAULTS} from './traffic.ts';

const WITHIN: Duration = '60s';
/** Clients of traffic are numbered from here in the history, after those of the case. */
const TRAFFIC_INDEX = 1_000;
const byRelease = (a: string, b: string): number => compareReleases(releaseOf(a), releaseOf(b));
/** How often a condition of the case is checked again. */
const CHECK_AGAIN_US = 20_000;

export interface ClusterSetup {
  readonly stage: DrivenStage;
  /** Names of the initial members. */
  readonly names: readonly string[];
  /** Release of all members, or by member. */
  readonly release: string | Readonly<Record<string, string>>;
  readonly flags: Flags;
  readonly random: Random;
  /** Of the relative paths of programs. Default: the current one. */
  readonly directory?: string | undefined;
  /** Absent: the case runs as its file says. */
  readonly changed?: ChangedRun;
  /** The cluster under test, if this is another one. */
  readonly tested?: Cluster;
}

export class Cluster implements api.Cluster {
  readonly openChecks = new OpenChecks();
  private stated: Conditions | undefined;
  readonly port: ClusterPort;
  readonly time: CaseTime;
  readonly exits: Exits;
  readonly driver: Driver;
  readonly changed: ChangedRun;
  readonly hands: Hands<Member, Promise<unknown>>;
  private readonly setup: ClusterSetup;
  private readonly known = new Map<string, Member>();
  private listed: readonly string[];
  readonly programs: Program[];
  private readonly running: api.Traffic[];
  private trafficClients = 0;
  private hasAnother = false;

  constructor(setup: ClusterSetup) {
    this.setup = setup;
    const {stage, tested} = setup;
    const {port, time} = stage;
    this.port = port;
    this.time = time;
    this.exits = tested?.exits ?? new Exits(port);
    this.driver = tested?.driver ?? new Driver(stage);
    this.changed = tested?.changed ?? setup.changed ?? new ChangedRun(NO_CHANGES, 0, time);
    this.programs = tested?.programs ?? [];
    this.running = tested?.running ?? [];
    this.listed = setup.names;
    this.hands = handsOf<Member>(this);
  }

  get world(): 'simulated' | 'real' {
    return this.port.engine.clock === 'virtual' ? 'simulated' : 'real';
  }

  /** The members of the cluster now, in the order in which they were added. */
  get members(): readonly [Member, ...Member[]] {
    return this.listed.map((name) => this.member(name)) as [Member, ...Member[]];
  }

  /** A member by name. It gets a machine of its own when it is first named; addMember() makes it part of the cluster. */
  member(name: string): Member {
    let member = this.known.get(name);
    if (member === undefined) {
      this.driver.perform({do: 'add-machine', member: name});
      member = new Member(this, name, this.initialRelease(name), flagsOf(this.setup.flags, name));
      this.known.set(name, member);
    }
    return member;
  }

  /** Names of all members that the case has used, in order. */
  get named(): readonly string[] {
    return [...this.known.keys()];
  }

  /** The release that a member starts with if nothing else is said. */
  initialRelease(name: string): string {
    const {release} = this.setup;
    const [first = ''] = Object.values(release);
    const text = typeof release === 'string' ? release : (release[name] ?? first);
    return releaseInCase(text, this.port.engine, 'v2-and-v3');
  }

  /** A member starts to join the running cluster. */
  join(name: string): void {
    if (!this.listed.includes(name)) this.listed = [...this.listed, name];
  }

  /** Replaces the list of members; for Member and this class. */
  setMembers(names: readonly string[]): void {
    this.listed = names;
  }

  /** Starts the initial members and waits until all of them serve clients. */
  async bootstrap(): Promise<void> {
    const {members} = this;
    for (const member of members) member.launch({initialCluster: members, initialClusterState: 'new'});
    for (const member of members) await member.served('60s');
  }

  /** Gives the initial members the data directories and names of real ones. They are not started. */
  load(data: readonly MemberData[], {isInJournal = false} = {}): void {
    for (const [i, {name, files}] of data.entries()) {
      const member = must(this.members[i], 'a member for each data directory');
      for (const [path, file] of files)
        if (isInJournal) member.files.write(path, bytesOf(file));
        else this.port.files.write(member.name, path, file);
      member.configure({flags: {name}, initialCluster: [{name, peerUrl: member.peerUrl}], initialClusterState: 'new'});
    }
  }

  client(options: api.ClientOptions = {}): Client {
    const {members = this.members, requireLeader} = options;
    if (!Array.isArray(members)) throw new InputError('client: members: takes a list');
    const endpoints = members.map((one) => clientAddress(nameOfMember(one, this.named, 'client: members')));
    const connection = connectionOf(options, endpoints, this.port.engine);
    return openClient(this.driver, connection, requireLeader === undefined ? {} : {requireLeader});
  }

  /** Lets that much time pass. */
  sleep(time: Duration): Promise<void> {
    this.driver.requireRunning();
    return this.time.sleep(this.changed.pauseUs(toUs(time, 'sleep')));
  }

  /** Calls `check` until it neither throws nor returns false; then returns its value. Throws what it threw last, after `within`. */
  eventually<T>(check: () => T | Promise<T>, options?: {readonly within?: Duration}): Promise<T> {
    return this.openChecks.add((onSuccess) => this.repeatUntil(check, onSuccess, options));
  }

  private async repeatUntil<T>(
    check: () => T | Promise<T>,
    onSuccess: () => void,
    {within = WITHIN, ...rest}: {readonly within?: Duration} = {},
  ): Promise<T> {
    checkNames(rest, ['within'], 'eventually');
    const startUs = this.port.nowUs();
    const withinUs = toUs(within, 'within');
    for (;;) {
      let failure: unknown;
      try {
        const value = await check();
        if (value !== false) {
          onSuccess();
          return value;
        }
      } catch (error) {
        if (error instanceof NeedsSimulation || error instanceof InputError || this.time.ownFailure !== undefined)
          throw error;
        failure = error;
      }
      const waitedUs = this.port.nowUs() - startUs;
      if (waitedUs >= withinUs) throw failure ?? new WaitedInVain(`not true within ${within}: ${String(check)}`);
      await this.time.sleep(nextLookUs(waitedUs, CHECK_AGAIN_US));
    }
  }

  /** Another cluster in the same network, for tools that connect two. Its members are b1, b2, …. */
  async another({members = 3, release, flags = {}, ...rest}: api.AnotherOptions = {}): Promise<Cluster> {
    checkNames(rest, ['members', 'release', 'flags'], 'another');
    if (this.isOther || this.hasAnother) throw new InputError('another: a case has at most two clusters');
    this.hasAnother = true;
    const names = Array.from({length: members}, (_, i) => `b${i + 1}`);
    const {stage, random, release: own} = this.setup;
    const cluster = new Cluster({stage, random, names, release: release ?? own, flags, tested: this});
    await cluster.bootstrap();
    return cluster;
  }

  /** Changes what the public discovery service does. */
  async discoveryService(state: DiscoveryState): Promise<void> {
    if (!['up', 'down', 'hanging', 'ended'].includes(state))
      throw new InputError(`discoveryService: ${state} is no state; use up, down, hanging or ended`);
    if (this.port.model === undefined) throw new NeedsSimulation('discoveryService needs the simulation');
    this.driver.perform({do: 'set-discovery', state});
  }

  /** It is not under test: only exits of its members are findings. */
  get isOther(): boolean {
    return this.setup.tested !== undefined;
  }

  /** Data of an earlier cluster, or none, is what the members have from now on. */
  newLineage(): void {
    if (!this.isOther) this.driver.perform({do: 'new-lineage'});
  }

  /** Random clients next to the case's own calls, recorded and judged. They stop when the case ends. */
  traffic({timeout, ...options}: api.TrafficOptions = {}): api.Traffic {
    checkNames(options, [...Object.keys(TRAFFIC_DEFAULTS), 'timeout', 'weights'], 'traffic');
    if (options.weights !== undefined) checkWeights(options.weights);
    const {driver, members} = this;
    const [first] = members;
    const spec: TrafficSpec = {
      ...TRAFFIC_DEFAULTS,
      ...options,
      ...(timeout === undefined ? {} : {timeoutUs: toUs(timeout, 'traffic: timeout')}),
      endpoints: members.map(({name}) => clientAddress(name)),
      release: members.map(({release}) => release).sort(byRelease)[0] ?? first.release,
      firstIndex: TRAFFIC_INDEX + this.trafficClients,
    };
    this.trafficClients += spec.clients;
    const id = driver.perform({do: 'start-traffic', spec});
    const set = (mode: TrafficMode) => driver.perform({do: 'set-traffic', id, mode});
    const traffic = {pause: () => set('pause'), resume: () => set('draw'), stop: () => set('stop')};
    this.running.push(traffic);
    return traffic;
  }

  /**
   * Causes a fault: `{kind: 'partition', on: 'leader', for: '5s'}`. `on`: m2, leader, follower, 'follower 2', all, or members; default: the
   * leader. `from`: only the links to these members. Without `for` it lasts until stop() or the end of the case.
   */
  fault(spec: FaultSpec): Promise<api.Fault> {
    return this.changed.fault(() => causeFault(this, spec));
  }

  /** The first member that is in this state. */
  async reached(state: api.AwaitedState, options: Parameters<api.Cluster['reached']>[1] = {}): Promise<Member> {
    return this.member(await firstToReach(this, state, options));
  }

  always(title: string, check: () => unknown, options: api.ConditionOptions = {}): void {
    this.conditions.always(title, check, options);
  }

  sometimes(title: string, check: () => unknown, options: api.ConditionOptions = {}): void {
    this.conditions.sometimes(title, check, options);
  }

  /** A second cluster has those of the one under test. */
  get conditions(): Conditions {
    const {tested} = this.setup;
    if (tested !== undefined) return tested.conditions;
    this.stated ??= new Conditions(this.time, () => this.port.nowUs());
    return this.stated;
  }

  /** Random faults next to the case's own steps, one after the other. They end with the case. */
  chaos({kinds = CHAOS_KINDS, every = '2s', ...rest}: api.ChaosOptions = {}): api.Traffic {
    checkNames(rest, ['kinds', 'every'], 'chaos');
    checkFaults(kinds, this.port);
    const random = this.setup.random.stream('chaos');
    const everyUs = toUs(every, 'chaos: every');
    const running = atRandomTimes(this.time, random, everyUs, () => causeRandomFault(this, random, kinds));
    this.running.push(running);
    return running;
  }

  /** A member by name or role: m2, leader, follower, 'follower 2'. */
  async find(target: Pick<Member, 'name'> | string): Promise<Member> {
    if (typeof target !== 'string') return this.member(target.name);
    if (target === 'leader') return this.leader();
    const follower = /^follower(?: (\d))?$/.exec(target);
    if (follower === null) return this.member(target);
    const followers = await this.followers();
    const found = followers[Number(follower[1] ?? 1) - 1];
    if (found === undefined) throw new Error(`${target}: the cluster has ${followers.length} followers`);
    return found;
  }

  /** Runs code as a program on a machine of its own that can be killed, paused and restarted. Its failure fails the case. */
  program(name: string, run: ProgramBody): Program {
    const {driver} = this;
    const endpoints = this.members.map(({name}) => clientAddress(name));
    const options = connectionOf({}, endpoints, this.port.engine);
    const program = new Program(name, {cluster: this, random: this.setup.random}, driver, options, run);
    this.programs.push(program);
    return program;
  }

  exec(command: readonly string[], options: ExecOptions = {}): GoProcess {
    const {directory = '.'} = (this.setup.tested ?? this).setup;
    return new GoProcess(
      {driver: this.driver, changed: this.changed, members: this.listed, directory},
      command,
      options,
    );
  }

  /** Stops all traffic and all faults; for the end of a case. */
  calm(): void {
    for (const one of this.running) one.stop();
    for (const program of this.programs) program.resume();
    // The end of a fault can start a Go program again.
    for (const id of this.driver.faults.ids) this.driver.perform({do: 'end-fault', id});
    for (const name of this.driver.programs?.hosts ?? [])
      this.driver.perform({do: 'signal-program', name, signal: 'SIGKILL'});
  }

  /** Real I/O in the middle of a case; virtual time stands still. */
  real<T>(io: () => Promise<T>): Promise<T> {
    return this.time.real(io);
  }

  /** The leader, as the members themselves report it. Waits until there is one. */
  async leader({not, within = WITHIN, ...rest}: api.LeaderOptions = {}): Promise<Member> {
    checkNames(rest, ['not', 'within'], 'leader');
    const unwanted = not === undefined ? undefined : nameOfMember(not, this.named, 'leader: not');
    const members = this.members.map(({name}) => name).filter((name) => name !== unwanted);
    const withinUs = toUs(within, 'within');
    return this.member(await this.driver.perform({do: 'find-leader', members, withinUs}));
  }

  /** All serving members but the leader. */
  async followers(): Promise<Member[]> {
    const leader = await this.leader();
    return this.members.filter((member) => member !== leader && member.isServing);
  }

  /** Waits until every member passes its health check, all list the same members, and the cluster version is that of the oldest release. */
  async healthy({within = WITHIN, ...rest}: {readonly within?: Duration} = {}): Promise<void> {
    checkNames(rest, ['within'], 'healthy');
    const members = this.members.map(({name}) => name);
    const version = clusterVersionWanted(this.members) ?? '';
    const {releases} = this;
    await this.driver.perform({do: 'wait-healthy', members, version, withinUs: toUs(within, 'within'), releases});
  }

  /** The release of each member. */
  get releases(): Releases {
    return Object.fromEntries(this.members.map(({name, release}) => [name, release]));
  }

  /** The member list of this member. Clusters with members of etcd 2 have it, too. */
  listedBy(member: Member): Promise<readonly MemberMessage[]> {
    return this.driver.perform({do: 'list-members', members: [member.name]});
  }

  /** MemberAdd, then a start that joins the running cluster. Resolves when the member serves clients. */
  async addMember(name: string, {learner = false, through, ...options}: api.AddMemberOptions = {}): Promise<Member> {
    const member = this.member(name);
    checkNames(options, [...START_OPTIONS, 'learner', 'through'], 'addMember');
    const asked = through === undefined ? undefined : nameOfMember(through, this.named, 'addMember: through');
    if (learner) this.checkLearners();
    const others = await this.announce(member, {learner, through: asked});
    const initialCluster = [...others, {name: String(options.flags?.['name'] ?? name), peerUrl: member.peerUrl}];
    await member.start({initialCluster, initialClusterState: 'existing', ...options});
    return member;
  }

  /** MemberAdd alone. Returns the other members for --initial-cluster. */
  async announce(
    member: Member,
    {learner, through}: {readonly learner: boolean; readonly through?: string | undefined},
  ): Promise<ListedMember[]> {
    const members = through === undefined ? this.listed : [through];
    const listed = await this.driver.perform({do: 'list-members', members});
    await carryOut(addMember(this.hands, member, {learner, through}));
    return listed.map(({name, peerUrls: [peerUrl = '', ...otherPeerUrls]}) => ({
      name,
      peerUrl,
      ...(otherPeerUrls.length === 0 ? {} : {otherPeerUrls}),
    }));
  }

  /** Older releases ignore isLearner: the new member becomes a voter, and a lone member loses its quorum. */
  private checkLearners(): void {
    const old = this.members.find(({release}) => !isSince(release, '3.4.0'));
    if (old === undefined) return;
    throw new InputError(`learner: etcd ${old.release} has no learners; limit the case with appliesTo: '3.4-'`);
  }

  /**
   * Ends all members and starts new ones from a snapshot, as `etcdutl snapshot restore` on each new machine does. Returns a client of the
   * new cluster. `snapshot`: one for all members, or by member.
   */
  async restore(
    snapshot: Snapshot | Readonly<Record<string, Snapshot>>,
    {members: names, release, bumpRevision = 0, markCompacted = false, ...rest}: api.RestoreOptions,
  ): Promise<Client> {
    checkNames(rest, ['members', 'release', 'bumpRevision', 'markCompacted'], 'restore');
    checkBump(bumpRevision);
    const {driver} = this;
    await this.killAll();
    const members = names.map((name) => this.member(name));
    const restoreOn = async (member: Member, spec: RestoreSpec): Promise<void> => {
      const own = 'id' in snapshot ? (snapshot as Snapshot) : (snapshot as Record<string, Snapshot>)[member.name];
      if (own === undefined) throw new InputError(`restore: no snapshot for ${member.name}`);
      // The tool needs an empty folder.
      if (this.port.files.list(member.name).length > 0) await member.wipe();
      await driver.perform({do: 'restore', member: member.name, snapshot: own.id, spec});
    };
    await carryOut(
      restoreSnapshot(this.hands, members, {
        release: release === undefined ? undefined : releaseInCase(release, this.port.engine),
        bumpRevision,
        markCompacted,
        tool: (member, spec) => awaited(restoreOn(member, spec)),
      }),
    );
    this.time.enter();
    return this.client();
  }

  /** A case may use the same machines for the new cluster. */
  private async killAll(): Promise<void> {
    for (const member of this.members) if (member.state.kind !== 'down') await member.kill();
  }

  /** These members begin a new cluster with the data that they have. Resolves when they serve clients. */
  async startAnew(members: readonly Member[], {release, isForced}: NewCluster): Promise<void> {
    // A forced start begins the lineage itself.
    if (!isForced) this.newLineage();
    this.listed = members.map(({name}) => name);
    const options = {initialCluster: members, initialClusterState: 'new', forceNewCluster: isForced} as const;
    for (const member of members) member.launch({...options, ...(release === undefined ? {} : {release})});
    for (const member of members) await member.served(WITHIN);
  }

  /** `etcdctl migrate` on each member, with the tool of its release. */
  async migrate({noTtl = false, ...rest}: {readonly noTtl?: boolean} = {}): Promise<void> {
    checkNames(rest, ['noTtl'], 'migrate');
    const {members} = this;
    const running = members.find(({isRunning}) => isRunning);
    if (running !== undefined) throw new InputError(`migrate: ${running.name} is running; stop all members before`);
    const old = members.find(({release}) => !switchesOf(V2_TOOL_CHANGES, release).hasMigrate);
    if (old !== undefined)
      throw new InputError(
        `migrate: etcdctl ${old.release} has no such command; limit the case with appliesTo: '3.0-3.4'`,
      );
    await carryOut(migrateData(this.hands, members, noTtl));
  }

  /** A new cluster of one member from a backup. */
  async restoreBackup(backup: DataCopy, {member: name, release, ...rest}: api.RestoreBackupOptions): Promise<Member> {
    checkNames(rest, ['member', 'release'], 'restoreBackup');
    await this.killAll();
    const member = this.member(name);
    await member.putData(backup);
    await carryOut(startOnBackup(this.hands, member, release));
    return member;
  }

  /** Earlier writes may be missing from now on: the case has destroyed data on purpose. */
  async expectLoss(): Promise<void> {
    const running = [...this.known.values()].find(({isRunning}) => isRunning);
    if (running !== undefined) throw new InputError(`expectLoss: ${running.name} is running; stop all members before`);
    this.newLineage();
  }
}
