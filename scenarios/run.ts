// scenarios/run.ts: what happens in the run of a plan: a phase with faults, a phase without faults in which clients must make progress, then
// a wait until the cluster is idle. Both worlds run it; how time passes is the matter of scenarios/run-plan.ts.

import {clientAddress} from '../cluster/etcdctl/commands.ts';
import {findLostWrites} from '../cluster/evidence/lost-writes.ts';
import {Nemesis} from '../cluster/faults/nemesis.ts';
import type {Member} from '../cluster/members/members.ts';
import {Members} from '../cluster/members/members.ts';
import {TesterPrograms} from '../cluster/members/process-failure.ts';
import {Operator} from '../cluster/operator/operator.ts';
import type {StepComparison} from '../cluster/operator/operator-options.ts';
import type {ClusterPort, ProgramHandle, StartSpec} from '../cluster/port.ts';
import {joiningNames} from '../cluster/steps/steps.ts';
import {startBackground} from '../cluster/traffic/background-traffic.ts';
import {trafficClient} from '../cluster/traffic/traffic-client.ts';
import {userOfClient} from '../cluster/traffic/users.ts';
import type {Env} from '../env/env.ts';
import type {Fiber} from '../env/fiber.ts';
import {sleepUs} from '../env/fiber.ts';
import {excused} from '../history/findings/excuse.ts';
import type {Finding} from '../history/findings/finding.ts';
import type {RunRecord} from '../history/run-record.ts';
import type {TimelineEvent} from '../history/timeline.ts';
import {Client} from '../server-core/client/client.ts';
import {knownFieldsOf} from '../server-core/mvcc/known-fields.ts';
import {hasFlagNamed} from '../server-core/release/flags.ts';
import {isV2Only} from '../server-core/release/released.ts';
import {toleratedCount} from '../sim/fault-atlas.ts';
import {auditSettingsOf} from './audits.ts';
import {discoveryOf, proxyEndpointOf} from './discovery-cluster.ts';
import {initialCheckUsMax} from './initial-check.ts';
import {IDLE_US_MAX, Liveness, revocationsUs} from './liveness.ts';
import type {Plan} from './plan.ts';
import {initialNames, oldestReleaseOf, releasesOf} from './plan.ts';

type Mode = 'draw' | 'probe' | 'stop';

/** Once the cluster is idle, open watches receive the last events within this time. A watcher needs less to notice a dead connection. */
const WATCHES_US = 30_000_000;
const LOOK_EVERY_US = 50_000;

/** Runs until that time (microseconds of the run) and returns true, or false if the run ends before. */
export type Phases<T = void> = Generator<number, T, boolean>;

export class Run {
  readonly port: ClusterPort;
  readonly members: Members;
  readonly nemesis: Nemesis;
  readonly operator: Operator;
  readonly testers: TesterPrograms;
  readonly liveness: Liveness;
  readonly findings: Finding[] = [];
  mode: Mode = 'draw';
  /** The operator wants no traffic for a while. */
  private isPaused = false;
  private readonly plan: Plan;
  /** Microseconds that the limits for steps, progress and idle members allow for members that start. */
  private readonly startUsMax: number;
  /** When the cluster was idle and open watches had received everything, or the run gave up waiting for them. */
  settled: RunRecord['settled'];

  constructor(plan: Plan, port: ClusterPort, comparison?: StepComparison) {
    this.plan = plan;
    this.port = port;
    this.startUsMax = initialCheckUsMax(plan);
    const {cluster, traffic} = plan;
    const names = initialNames(plan);
    this.members = new Members({
      port,
      names,
      joining: joiningNames(plan.steps, names),
      release: cluster.release,
      specOf: (member) => this.specOf(member, names),
      ended: ({name}, {how, message}, isExplained) => port.machines?.recording.ended(name, how, message, isExplained),
    });
    const clientHosts = Array.from({length: traffic.clientCount}, (_, i) => `c${i + 1}`);
    this.nemesis = new Nemesis({port, members: this.members, clientHosts, random: port.random('nemesis')});
    this.testers = new TesterPrograms({port, mayEnd: () => this.mode === 'stop'});
    this.liveness = new Liveness({plan, port, members: this.members});
    const clients: Client[] = [];
    for (const [index, host] of clientHosts.entries()) this.startClient(index, host, names, clients);
    startBackground({
      traffic,
      oldestRelease: oldestReleaseOf(plan),
      releases: releasesOf(plan),
      // Real members get a static member list.
      v2Proxy: port.machines === undefined ? undefined : proxyEndpointOf(plan),
      port,
      startClient: (host, program) => {
        this.testers.expectToLast(host);
        port.program(host, 'client', (env) => program(env, names.map(clientAddress), clients));
      },
      isOver: () => this.mode === 'stop',
      isPaused: () => this.isPaused,
    });
    this.operator = new Operator({
      port,
      members: this.members,
      steps: plan.steps,
      hasFaults: plan.faults.length > 0,
      startUsMax: this.startUsMax,
      setClientEndpoints: (serving) => {
        for (const client of clients) client.setEndpoints(serving.map(clientAddress));
      },
      traffic: {
        pause: () => {
          this.isPaused = true;
        },
        resume: () => {
          this.isPaused = false;
        },
        isQuiet: () => port.recorder.operations.every(({outcome}) => outcome.kind !== 'open'),
      },
      onStep: (step) => this.nemesis.stepChanged(step),
      onHealthy: () => this.lookAtCluster(),
      onDowngradeCancel: () => port.machines?.recording.onDowngradeCancel(),
      auditSettings: (release) => auditSettingsOf(plan, release, port.world === 'real'),
      comparison,
    });
  }

  private specOf(member: Member, names: readonly string[]): StartSpec {
    const {cluster} = this.plan;
    const known = names.includes(member.name) ? names : this.members.names;
    // An operator takes the flags of discovery away with the binary that they were for.
    const asksAround =
      this.port.machines !== undefined &&
      member.isInitial &&
      names.includes(member.name) &&
      member.release === cluster.release;
    const discovery = asksAround ? discoveryOf(this.plan) : undefined;
    const named = discovery === undefined ? known : [member.name];
    return {
      release: member.release,
      flags: flagsOf(cluster, this.port.world === 'real' ? member.release : undefined),
      discovery,
      initialCluster: named.map((name) => ({name, peerUrl: this.members.named(name).peerUrl})),
      forceNewCluster: isForced(member, this.port.recorder.timeline),
      initialClusterState: member.isInitial ? 'new' : 'existing',
    };
  }

  private startClient(index: number, host: string, servers: readonly string[], clients: Client[]): void {
    const {traffic} = this.plan;
    const {port} = this;
    this.testers.expectToLast(host);
    port.program(host, 'client', (env) => {
      const {requestTimeoutUs} = traffic;
      const user = userOfClient(traffic, index);
      const options = {endpoints: servers.map(clientAddress), requestTimeoutUs};
      const client = new Client(env, user === undefined ? options : {...options, user});
      clients.push(client);
      const {recorder} = port;
      const known = knownFieldsOf(oldestReleaseOf(this.plan));
      const own = {index, plan: traffic, client, recorder, switch: {mode: () => this.clientMode}, known};
      return this.afterV2Only(env, trafficClient(env, own));
    });
  }

  /** A client that connects to members without gRPC waits longer after each attempt, up to two minutes. So it starts when they are upgraded. */
  private *afterV2Only(env: Env, program: Fiber<void>): Fiber<void> {
    while (this.hasV2Only && this.mode !== 'stop') yield* sleepUs(env.clock, LOOK_EVERY_US);
    yield* program;
  }

  /** Members have no v3 API before all of them are 3.0. */
  private get hasV2Only(): boolean {
    return this.members.everyone.some(({release, membership}) => membership !== 'outside' && isV2Only(release));
  }

  /** What each member that runs holds now; `ranBefore` is the binary that runs. */
  lookAtCluster(): void {
    const running = this.members.all.map(({name, release, ranBefore = release, server}) => ({
      name,
      release: ranBefore,
      server,
    }));
    this.port.machines?.recording.look(running);
  }

  private startOperator(): ProgramHandle {
    return this.port.program('operator', 'operator', (env) => this.operator.run(env));
  }

  private get clientMode(): Mode | 'pause' {
    if (this.mode === 'stop') return 'stop';
    return this.hasV2Only || (this.mode === 'draw' && this.isPaused) ? 'pause' : this.mode;
  }

  /** What was watched while it ran, and found. */
  get watched(): Finding[] {
    const {liveness, members, operator, port, testers} = this;
    const steps = operator.findings.map((finding) => liveness.explainStep(finding));
    return [...testers.findings, ...members.findings, ...port.observed, ...steps];
  }

  /**
   * If the disks of more members than a quorum can miss have lost votes or entries, no quorum of good copies is left, and Raft gives no
   * guarantee (thesis, 3.8). No member can notice it: etcd takes a WAL without its end for one that a crash has cut off. Findings are open then.
   */
  explainLoss(finding: Finding): Finding {
    const {members, port} = this;
    const forgetful = port.machines?.lineages.current.invariants.forgetful ?? new Set();
    if (finding.kind !== 'violation' || forgetful.size === 0) return finding;
    const voters = members.all.filter(({membership}) => membership === 'voter');
    const bad = voters.filter(({name, brokenBy}) => forgetful.has(name) || brokenBy !== undefined);
    if (bad.length <= toleratedCount(voters.length)) return finding;
    return excused(finding, {name: 'quorum-damaged', members: bad.map(({name}) => name)});
  }

  /** Acknowledged writes that are lost, if a finding stopped the run before its end. */
  lostWrites(): Finding[] {
    const {machines} = this.port;
    if (machines === undefined || this.settled !== undefined || this.watched.length === 0) return [];
    const leader = this.members.leader();
    const members = this.members.all.flatMap((member) => {
      const {name, server} = member;
      return server === undefined ? [] : [{name, server, isLeader: member === leader}];
    });
    const {log, sinceUs} = machines.lineages.current;
    const {atEvent} = this.port.place();
    const operations = this.port.recorder.operations.filter(({callUs}) => callUs >= sinceUs);
    const found = findLostWrites({operations, log, members});
    return found.map((finding) => ({...finding, ...(atEvent === undefined ? {} : {atEvent})}));
  }

  /** Since when there was no fault; undefined: they were not over. What steps do shows in the cluster's log itself. */
  get calmFromUs(): number | undefined {
    if (this.plan.faults.length === 0) return 0;
    const {healedUs} = this.liveness;
    return healedUs > 0 ? healedUs : undefined;
  }

  /** All phases are done, and the cluster is idle. */
  get isSettled(): boolean {
    return this.mode === 'stop' && this.liveness.isIdle();
  }

  /** All phases; findings of what is watched end them at once. The cluster exists, but nothing of it has started. */
  *phases(): Phases {
    const {plan, port, members, nemesis} = this;
    const {recorder} = port;
    recorder.event({kind: 'phase', atUs: 0, phase: 'safety'});
    members.startAll();
    nemesis.schedule(plan.faults);
    const operating = plan.steps.length === 0 ? undefined : this.startOperator();
    if (!(yield plan.safetyUs)) return;
    while (operating?.isAlive === true) if (!(yield port.nowUs() + LOOK_EVERY_US)) return;
    recorder.event({kind: 'phase', atUs: port.nowUs(), phase: 'heal'});
    this.mode = 'probe';
    this.liveness.heal();
    nemesis.heal();
    recorder.event({kind: 'phase', atUs: port.nowUs(), phase: 'liveness'});
    const deadlineUs = port.nowUs() + plan.livenessUs + revocationsUs(plan) + this.startUsMax;
    while (!this.liveness.hasProgress()) {
      if (port.nowUs() >= deadlineUs) {
        const reported = this.liveness.lostQuorum();
        if (reported === undefined) this.findings.push(this.liveness.standstill(deadlineUs));
        else
          recorder.event({kind: 'note', atUs: port.nowUs(), member: members.everyone[0]?.name ?? '', text: reported});
        return;
      }
      if (!(yield port.nowUs() + LOOK_EVERY_US)) return;
    }
    this.mode = 'stop';
    // Clients finish their work while watches catch up. Only an idle cluster has final states that can be checked.
    if (!(yield* this.waitUntilIdle()) || !(yield* this.awaitWatches())) return;
    if (!this.liveness.isIdle()) port.trace.mark('run: busy again after the wait for watches');
    yield* this.waitUntilIdle();
  }

  /** A finding of what is watched ends the run. */
  hasFinding(): boolean {
    const {members, operator, port, testers} = this;
    // Called after every event.
    if (members.findings.length > 0 || operator.findings.length > 0 || testers.findings.length > 0) return true;
    return port.machines?.lineages.hasFinding === true;
  }

  /** Clients finish what is open; members apply what is committed. False: that did not happen. */
  private *waitUntilIdle(): Phases<boolean> {
    // A quorum can make progress while other members still start.
    const limitUs = IDLE_US_MAX + this.startUsMax;
    const deadlineUs = this.port.nowUs() + limitUs;
    while (this.port.nowUs() < deadlineUs) {
      if (this.liveness.isIdle()) return true;
      if (!(yield this.port.nowUs() + LOOK_EVERY_US)) return false;
    }
    this.findings.push(this.liveness.notIdle(limitUs));
    return false;
  }

  /**
   * Waits until open watches have received everything. What is missing after the last moment is for the checkers to report.
   * False: the run has ended before.
   */
  private *awaitWatches(): Phases<boolean> {
    const {port} = this;
    const pending = port.pendingWatches();
    if (pending === undefined) return true;
    const deadlineUs = port.nowUs() + WATCHES_US;
    while (pending.late().length > 0 && port.nowUs() < deadlineUs) {
      if (!(yield port.nowUs() + LOOK_EVERY_US)) return false;
    }
    this.settled = {atUs: port.nowUs(), revision: pending.revision};
    return true;
  }
}

/** The command line of every member. `release`: only flags that it has; simulated members of every release have all of these settings. */
function flagsOf(
  {tickMs, electionTicks, snapshotCount, snapshotCatchUpEntries, backendBatchLimit, flags}: Plan['cluster'],
  release: string | undefined,
): Readonly<Record<string, string>> {
  const settings: readonly (readonly [value: number, ...names: string[]])[] = [
    [tickMs, 'heartbeat-interval'],
    [tickMs * electionTicks, 'election-timeout'],
    [snapshotCount, 'snapshot-count'],
    [snapshotCatchUpEntries, 'experimental-snapshot-catchup-entries', 'snapshot-catchup-entries'],
    [backendBatchLimit, 'backend-batch-limit'],
  ];
  const isKnown = (name: string): boolean => release === undefined || hasFlagNamed(release, name);
  const known = settings.flatMap(([value, ...names]) => {
    const name = names.find(isKnown);
    return name === undefined ? [] : [[name, `${value}`] as const];
  });
  return {...Object.fromEntries(known), ...flags};
}

/** --force-new-cluster drops all entries after the stored commit index. After an election, some of them can be committed. etcd: restartAsStandaloneNode. */
function isForced({name, forcedAtUs}: Member, timeline: readonly TimelineEvent[]): boolean {
  if (forcedAtUs === undefined) return false;
  return !timeline.some(
    (event) => event.kind === 'role' && event.member === name && event.role === 'leader' && event.atUs > forcedAtUs,
  );
}
