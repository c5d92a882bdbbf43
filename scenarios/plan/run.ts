// scenarios/plan/run.ts: what happens in the run of a plan: a phase with faults, then the end of every run (cluster/control/end/), in which the clients of
// the plan must make progress. Both worlds run it; how time passes is the matter of scenarios/plan/run-plan.ts.

import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {sleepUs} from '../../base/env/fiber.ts';
import {Intermediary} from '../../cluster/clients/intermediary/intermediary.ts';
import {PlannedRequests, REQUESTS_HOST} from '../../cluster/clients/requests/planned-requests.ts';
import {RudeConnections} from '../../cluster/clients/requests/rude-connections.ts';
import {type RunTls, startTls} from '../../cluster/clients/tls/run-tls.ts';
import {disturbs} from '../../cluster/clients/tls/tls-schema.ts';
import {startBackground} from '../../cluster/clients/traffic/background-traffic.ts';
import {trafficClient} from '../../cluster/clients/traffic/traffic-client.ts';
import {userOfClient} from '../../cluster/clients/traffic/users.ts';
import {LOOK_EVERY_US, type Phases} from '../../cluster/control/end/phases.ts';
import {type EndingRun, IDLE_US_MAX, type ProgressDemand, RunEnd} from '../../cluster/control/end/run-end.ts';
import {Nemesis} from '../../cluster/control/faults/nemesis.ts';
import type {Member} from '../../cluster/control/members/members.ts';
import {Members} from '../../cluster/control/members/members.ts';
import {TesterPrograms} from '../../cluster/control/members/process-failure.ts';
import type {Transcript} from '../../cluster/control/members/transcript.ts';
import type {RecordedMember} from '../../cluster/evidence/cluster-recording.ts';
import type {Moments} from '../../cluster/evidence/moments.ts';
import type {OperatedCluster} from '../../cluster/operator/audit-step.ts';
import type {StepComparison} from '../../cluster/operator/look.ts';
import {Operator} from '../../cluster/operator/operator.ts';
import type {ClusterPort, ProgramHandle, StartSpec} from '../../cluster/port.ts';
import {stepsIn} from '../../cluster/probes/experiments/experiment-schema.ts';
import {Experimenter, type ExperimentsObserver} from '../../cluster/probes/experiments/experimenter.ts';
import type {ProcessChecks} from '../../cluster/probes/processes/process-checks.ts';
import {clientAddress} from '../../cluster/protocol/etcdctl/commands.ts';
import {joiningNames} from '../../cluster/setup/steps/steps.ts';
import {joinFlags} from '../../cluster/setup/unsimulated-flags.ts';
import {clientOf} from '../../history/engine.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import {Client} from '../../server-core/client/client.ts';
import {knownFieldsOf} from '../../server-core/mvcc/known-fields.ts';
import {hasFlagNamed} from '../../server-core/release/flags.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import type {AuditedCluster} from '../audit/auditor.ts';
import {runAudit} from '../audit/run-audit.ts';
import {auditSettingsOf} from '../audits.ts';
import {discoveryOf, proxyEndpointOf} from './discovery-cluster.ts';
import {processChecksOf, requestBytesMaxOf} from './examination.ts';
import {initialCheckUsMax} from './initial-check.ts';
import {Liveness, revocationsUs} from './liveness.ts';
import type {Plan} from './plan.ts';
import {initialNames, oldestReleaseOf, releasesOf} from './plan.ts';
import {PlanProgram} from './plan-program.ts';
import {newestReleaseOf} from './plan-schema.ts';
import {type Moves, movesOfRun} from './repetitions.ts';
import {waitsOf} from './waits.ts';

type Mode = 'draw' | 'probe' | 'stop';

/** Once the cluster is idle, open watches receive the last events within this time. A watcher needs less to notice a dead connection. */
const WATCHES_US = 30_000_000;

interface RunObservers {
  readonly comparison?: StepComparison | undefined;
  readonly experiments?: ExperimentsObserver | undefined;
  readonly transcript?: Transcript | undefined;
  readonly moments?: Moments | undefined;
}

export class Run implements EndingRun {
  readonly port: ClusterPort;
  readonly members: Members;
  readonly nemesis: Nemesis;
  readonly operator: Operator;
  private readonly requests: PlannedRequests | undefined;
  private readonly experimenter: Experimenter | undefined;
  readonly testers: TesterPrograms;
  readonly liveness: Liveness;
  readonly end: RunEnd;
  readonly program: PlanProgram | undefined;
  readonly processes: ProcessChecks | undefined;
  private readonly rude: RudeConnections | undefined;
  private readonly tls: RunTls | undefined;
  private readonly intermediary: Intermediary | undefined;
  mode: Mode = 'draw';
  /** The operator wants no traffic for a while. */
  private isPaused = false;
  private readonly plan: Plan;
  private readonly moves: Moves;
  /** Microseconds that the limits for steps, progress and idle members allow for members that start. */
  private readonly startUsMax: number;

  constructor(plan: Plan, port: ClusterPort, observers: RunObservers = {}) {
    const {experiments: observer, transcript} = observers;
    this.plan = plan;
    this.isPaused = plan.experiments !== undefined;
    this.port = port;
    port.recorder.exemptions = plan.exemptions ?? true;
    this.startUsMax = initialCheckUsMax(plan);
    const {cluster, traffic} = plan;
    const names = initialNames(plan);
    this.members = new Members({
      port,
      names,
      joining: joiningNames([...plan.steps, ...stepsIn(plan.experiments)], names),
      release: cluster.release,
      specOf: (member) => this.specOf(member, names),
      unfinishedFaults: () => this.nemesis.unfinished,
      ended: ({name}, {how, message}, isExplained) => port.inside?.recording.ended(name, how, message, isExplained),
    });
    const clientHosts = Array.from({length: traffic.clientCount}, (_, i) => `c${i + 1}`);
    const program = clientOf(port.engine);
    this.program = program && new PlanProgram(plan, port, this.members, program);
    const intermediary = intermediaryOf(plan, port, this.members);
    this.intermediary = intermediary;
    this.moves = movesOfRun(plan, () => port.random('repetitions'));
    const {requests: groups} = this.moves;
    const programHosts = [...(this.program?.names ?? []), ...(intermediary?.hosts ?? [])];
    const faulted = [...clientHosts, ...programHosts, ...(groups.length === 0 ? [] : [REQUESTS_HOST])];
    this.nemesis = new Nemesis({
      port,
      members: this.members,
      clientHosts: faulted,
      random: port.random('nemesis'),
      onFault: (fault, targets) => this.processes?.faultBegins(fault, targets),
    });
    this.tls =
      plan.tls &&
      startTls(plan.tls, {port, members: this.members, nemesis: this.nemesis, release: newestReleaseOf(plan)});
    if (intermediary?.name === 'clientv3') intermediary.tls = this.tls?.forDriver();
    const timeoutUs = traffic.requestTimeoutUs;
    const requestBytesMax = requestBytesMaxOf(plan);
    const rude = port.guests && new RudeConnections({port, requestBytesMax, tunnel: this.tls?.tunnel});
    this.rude = rude;
    this.processes = processChecksOf(plan, port, {
      members: this.members,
      nemesis: this.nemesis,
      intermediary,
      rude,
      timeoutUs,
    });
    this.testers = new TesterPrograms({port, mayEnd: () => this.mode === 'stop'});
    this.liveness = new Liveness({plan, port, members: this.members});
    this.end = new RunEnd(port, this);
    const clients: Client[] = [];
    for (const [index, host] of clientHosts.entries()) this.startClient(index, host, names, clients);
    const moments = {
      isHealed: () => this.mode !== 'draw',
      isOver: () => this.mode === 'stop',
      isPaused: () => this.isPaused,
    };
    this.startBackground(clients, moments);
    const watched = {rude, ...this.processes?.ofRequests};
    this.requests =
      groups.length === 0
        ? undefined
        : new PlannedRequests({
            groups,
            port,
            members: this.members,
            intermediary,
            timeoutUs,
            ...watched,
            ...moments,
          });
    this.operator = this.newOperator(clients, observers);
    const {experiments} = plan;
    const {members, nemesis, operator} = this;
    this.experimenter =
      experiments &&
      new Experimenter(experiments, {port, members, nemesis, operator, intermediary, transcript}, observer);
  }

  private startBackground(
    clients: Client[],
    moments: Readonly<Record<'isHealed' | 'isOver' | 'isPaused', () => boolean>>,
  ): void {
    const {plan, port} = this;
    startBackground({
      traffic: plan.traffic,
      oldestRelease: oldestReleaseOf(plan),
      releases: releasesOf(plan),
      // Binaries get a static member list.
      v2Proxy: port.model === undefined ? undefined : proxyEndpointOf(plan),
      port,
      startClient: (host, program) => {
        this.testers.expectToLast(host);
        port.program(host, 'client', (env) => program(env, initialNames(plan).map(clientAddress), clients));
      },
      ...moments,
    });
  }

  private newOperator(clients: readonly Client[], {comparison, transcript, moments: noted}: RunObservers): Operator {
    const {plan, port} = this;
    return new Operator({
      port,
      members: this.members,
      steps: plan.steps,
      hasFaults: plan.faults.length > 0 || plan.tls?.changes?.some(disturbs) === true,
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
      onStep: (step) => {
        if (step !== undefined) noted?.steps.push({...step, atUs: port.nowUs()});
        this.nemesis.schedule.stepChanged(step);
        this.requests?.stepChanged(step);
      },
      onHealthy: () => port.inside?.recording.look(this.running()),
      onDowngradeCancel: () => port.inside?.recording.onDowngradeCancel(),
      runAudit: (env, step, cluster) => {
        const audit = runAudit(env, step, this.audited(cluster, transcript));
        return transcript?.during(env.network.host, 'test', audit) ?? audit;
      },
      comparison,
    });
  }

  audited(cluster: OperatedCluster, transcript?: Transcript): AuditedCluster {
    const {plan, port, members} = this;
    const settings = auditSettingsOf(plan, cluster.release, port.engine.clock);
    return {...cluster, settings, waits: waitsOf(plan), specOf: (member) => members.specOf(member), transcript};
  }

  private specOf(member: Member, names: readonly string[]): StartSpec {
    const {cluster} = this.plan;
    const known = names.includes(member.name) ? names : this.members.names;
    // An operator takes the flags of discovery away with the binary that they were for.
    const asksAround =
      this.port.model !== undefined &&
      member.isInitial &&
      names.includes(member.name) &&
      member.release === cluster.release;
    const discovery = asksAround ? discoveryOf(this.plan) : undefined;
    const named = discovery === undefined ? known : [member.name];
    return {
      release: member.release,
      flags: {
        ...this.tls?.plainListeners,
        ...flagsOf(cluster, this.port.engine.program === 'binary' ? member.release : undefined),
      },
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

  /** `ranBefore` is the binary that runs. */
  running(): RecordedMember[] {
    return this.members.all.map(({name, release, ranBefore = release, server}) => ({name, release: ranBefore, server}));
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
    const {liveness, members, operator, port, processes, testers} = this;
    const steps = operator.findings.map((finding) => liveness.explainStep(finding));
    return [
      ...testers.findings,
      ...members.findings.map((exit) => this.rude?.withOrigin(exit) ?? exit),
      ...(processes?.busy.findings ?? []),
      ...port.observed,
      ...steps,
      ...(this.experimenter?.findings ?? []),
    ];
  }

  /** Since when there was no fault; undefined: they were not over. What steps do shows in the cluster's log itself. */
  get calmFromUs(): number | undefined {
    if (this.plan.faults.length === 0 && this.experimenter === undefined) return 0;
    const {healedUs} = this.liveness;
    return healedUs > 0 ? healedUs : undefined;
  }

  get hasMadeExperiments(): boolean {
    return this.experimenter?.hasEnded === true;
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
    nemesis.start(this.moves.faults);
    this.requests?.start();
    const operating = [plan.steps.length === 0 ? undefined : this.startOperator(), this.experimenter?.start()];
    const {program} = this;
    // Experiments name their members. Faults, groups of requests and programs can wait for a leader.
    const needsLeader = plan.faults.length > 0 || this.requests !== undefined || program !== undefined;
    port.spareStatus?.(this.experimenter !== undefined && !needsLeader);
    if (!(program === undefined ? yield* this.underFaults() : yield* program.underFaults(plan.safetyUs))) return;
    while (operating.some((one) => one?.isAlive === true)) if (!(yield {untilUs: port.nowUs() + LOOK_EVERY_US})) return;
    port.spareStatus?.(false);
    yield* this.end.phases();
  }

  /** False: the run has ended. */
  private *underFaults(): Phases<boolean> {
    const {port} = this;
    const {safetyUs, eventsMax} = this.plan;
    if (eventsMax === undefined) return yield {untilUs: safetyUs};
    while (port.nowUs() < safetyUs && !this.isOverBudget())
      if (!(yield {untilUs: Math.min(safetyUs, port.nowUs() + LOOK_EVERY_US)})) return false;
    return true;
  }

  private isOverBudget(): boolean {
    const {eventsMax} = this.plan;
    return eventsMax !== undefined && (this.port.place().atEvent ?? 0) > eventsMax;
  }

  /** The clients of the plan show the progress. */
  heal(): ProgressDemand {
    const {plan, port, liveness} = this;
    port.recorder.event({kind: 'phase', atUs: port.nowUs(), phase: 'heal'});
    this.mode = 'probe';
    liveness.heal();
    this.nemesis.heal();
    this.tls?.heal();
    this.requests?.heal();
    this.intermediary?.heal();
    port.recorder.event({kind: 'phase', atUs: port.nowUs(), phase: 'liveness'});
    return {
      limitUs: plan.livenessUs + revocationsUs(plan) + this.startUsMax,
      isMet: () => liveness.hasProgress(),
      missed: (deadlineUs) => liveness.missed(deadlineUs),
    };
  }

  stopClients(): void {
    this.mode = 'stop';
  }

  *awaitClients(): Phases<boolean> {
    for (const client of [this.program, this.intermediary, this.tls])
      if (client !== undefined && !(yield* client.finish())) return false;
    return true;
  }

  isIdle = (): boolean => this.liveness.isIdle();
  mustBeIdle = (): boolean => true;
  /** A quorum can make progress while other members still start. */
  idleUsMax = (): number => IDLE_US_MAX + this.startUsMax;
  expectWatches = (): number => WATCHES_US;

  /** A finding of what is watched ends the run. */
  hasFinding(): boolean {
    const {members, operator, port, testers} = this;
    // Called after every event.
    if (members.findings.length > 0 || operator.findings.length > 0 || testers.findings.length > 0) return true;
    if (port.inside !== undefined) return port.inside.lineages.hasFinding;
    if (this.processes?.busy.hasFinding() === true) return true;
    // Binaries continue, so that the history shows the harm. But a broken cluster can stay busy without an end.
    return this.isOverBudget() && port.observed.length > 0;
  }
}

function intermediaryOf(plan: Plan, port: ClusterPort, {everyone}: Members): Intermediary | undefined {
  const {through} = plan;
  // The driver adds each member that a request is meant for.
  const members = through?.program === 'clientv3' ? initialNames(plan) : everyone.map(({name}) => name);
  return through && new Intermediary(port, {through, release: newestReleaseOf(plan), members});
}

/** The command line of every member. `release`: only flags that it has; simulated members of every release have all of these settings. */
function flagsOf(
  {
    tickMs,
    electionTicks,
    snapshotCount,
    snapshotCatchUpEntries,
    backendBatchLimit,
    flags,
    binaryFlags,
  }: Plan['cluster'],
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
  return {...Object.fromEntries(known), ...(release === undefined ? flags : joinFlags(flags, binaryFlags))};
}

/** --force-new-cluster drops all entries after the stored commit index. After an election, some of them can be committed. etcd: restartAsStandaloneNode. */
function isForced({name, forcedAtUs}: Member, timeline: readonly TimelineEvent[]): boolean {
  if (forcedAtUs === undefined) return false;
  return !timeline.some(
    (event) => event.kind === 'role' && event.member === name && event.role === 'leader' && event.atUs > forcedAtUs,
  );
}
