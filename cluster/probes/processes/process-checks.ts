// cluster/probes/processes/process-checks.ts: executes the field `checksProcesses` of a plan. While the run lasts, it watches the real
// processes. When its history has been judged, it examines them: their services, what they hold, and their shutdown.

import {must} from '../../../base/assert.ts';
import type {Env} from '../../../base/env/env.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import type {GoFrame} from '../../../base/go-process.ts';
import {placeOf, stackText} from '../../../checkers/processes/go-stacks.ts';
import {isOnPurpose, servesPeer} from '../../../checkers/processes/panics.ts';
import {PROCESS_CHECKS} from '../../../history/findings/checks/processes.ts';
import {crashSiteOf} from '../../../history/findings/crash-site.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import {TRUSTED_PEERS} from '../../../history/findings/rules/processes.ts';
import type {LeftOutName} from '../../../history/left-out.ts';
import type {PlannedRequestsOptions} from '../../clients/requests/planned-requests.ts';
import type {RequestGroup} from '../../clients/requests/request-schema.ts';
import {Requester} from '../../clients/requests/requester.ts';
import type {RudeConnections} from '../../clients/requests/rude-connections.ts';
import {type Phases, waitUntil} from '../../control/end/phases.ts';
import type {Fault} from '../../control/faults/fault-schema.ts';
import {EXAMINER} from '../../control/members/transcript.ts';
import type {SimulatedCluster} from '../../engines/simulated/simulated-cluster.ts';
import type {Host} from '../../port.ts';
import {votersOf} from '../experiments/reset.ts';
import {ActionLog} from './action-log.ts';
import {probeBlockedLog} from './blocked-log.ts';
import {BusyProcesses} from './busy-processes.ts';
import {type Choices, drawChoices, drawMeasuredGroup, voterNamed} from './choices.ts';
import {DocumentedResponses} from './documented-responses.ts';
import {Duties} from './duties.ts';
import {findLeaks} from './leaks.ts';
import {tryServices} from './services.ts';
import {tryShutdown} from './shutdown.ts';
import {awaitStalls, type Examined, machinesOf, type ProcessSite, passLongTime, processesOf} from './site.ts';

/** Of all processes together. With etcdsim's own memory, a run then stays within 2 GB. */
const MEMORY_BYTES_MAX = 1_400 * 2 ** 20;
/** That of gRPC. Sending takes no virtual time, so a stream without an end would fill any larger one before its client can leave. */
const WINDOW_BYTES = 65_535;
/** The examination waits at most so often for all timeouts, and for a call. */
const WAITS_MAX = 16;

/** A parser can swallow a timeout and read again, so a connection may need several. */
const TIMEOUTS_MAX = 5;

function* connectionsKeptOpen(site: ProcessSite, rude: RudeConnections, choices: Choices): Fiber<Finding[]> {
  const isPromised = choices.awaitsIdleConnections !== true;
  if (!rude.awaitsTimeout(isPromised)) return [];
  for (let count = 0; count < TIMEOUTS_MAX && rude.awaitsTimeout(isPromised); count++) yield* passLongTime(site);
  return rude.keptOpen(site.waits.longTimeUs);
}

export interface ProcessScene
  extends Pick<ProcessSite, 'members' | 'nemesis' | 'intermediary' | 'goVariables' | 'waits'> {
  readonly port: SimulatedCluster;
  readonly rude: RudeConnections;
  /** Of a listed request. */
  readonly timeoutUs: number;
  /** Undefined: the plan leaves them to the seed. */
  readonly choices: Choices | undefined;
  readonly repeatedActions: readonly number[];
}

export interface Examination {
  readonly findings: Finding[];
  readonly leftOut: LeftOutName[];
  /** See LeaksResult. */
  readonly repeated: number[];
}

export class ProcessChecks {
  readonly busy: BusyProcesses;
  private readonly scene: ProcessScene;
  private readonly log = new ActionLog();
  private host: Host | undefined;
  /** What the examination does now. Undefined: it has not begun. */
  private during: string | undefined;

  /** Before any process starts. */
  constructor(scene: ProcessScene) {
    this.scene = scene;
    const {port} = scene;
    const machines = machinesOf(scene);
    this.busy = new BusyProcesses(scene);
    for (const {machine, subject} of machines) {
      machine.inspector.memoryBytesMax = Math.floor(MEMORY_BYTES_MAX / machines.length);
      machine.inspector.onRecovery = (stack) => this.recovered(subject, stack);
    }
    const responses = new DocumentedResponses(port);
    port.responseTapOf = (member) => responses.tapOf(member);
  }

  private recovered(subject: Examined['subject'], stack: readonly GoFrame[]): void {
    if (isOnPurpose(stack)) return;
    const {port, rude} = this.scene;
    const isFromPeerPort = servesPeer(stack) || rude.hasMetPeerPort(subject.member);
    const facts = {place: placeOf(stack), stack: stackText(stack), isFromPeerPort};
    port.recorder.report(finding('panic-recovered', {...subject, ...facts, ...port.place()}));
  }

  get ofRequests(): Pick<PlannedRequestsOptions, 'onGroup' | 'snapshotWindowBytes'> {
    return {onGroup: (group, member) => this.groupBegins(group, member), snapshotWindowBytes: WINDOW_BYTES};
  }

  private groupBegins({calls, measuresMemory}: RequestGroup, member: string): () => void {
    const {port} = this.scene;
    const action = this.log.begin({calls, member, measuresMemory}, port.nowUs(), this.serving);
    return () => {
      action.untilUs = port.nowUs();
    };
  }

  faultBegins(fault: Fault, targets: readonly string[]): void {
    const {port, members} = this.scene;
    if (this.during !== undefined) return;
    this.log.begin({fault, targets}, port.nowUs(), this.serving);
    if (fault.kind !== 'block-log') return;
    for (const member of targets.filter((name) => members.names.includes(name)))
      this.spawn('blocked log', (env) => probeBlockedLog(env, this.scene, member));
  }

  private get serving(): Examined[] {
    const {port, intermediary} = this.scene;
    return processesOf(this.scene).filter(({subject: {member}}) =>
      member === undefined ? intermediary?.hasServed : port.stateOf(member).kind === 'serving',
    );
  }

  private spawn(label: string, program: (env: Env) => Fiber<void>): void {
    this.host ??= this.scene.port.host(EXAMINER);
    // The end of the history has stopped every client.
    this.host.setPaused?.(false);
    this.host.spawn(label, program);
  }

  /** For the exit of a member. */
  withOrigin(exit: Finding): Finding {
    const isOfPeers = exit.rule === 'member-exited' && this.scene.rude.hasMetPeerPort(exit.member, exit.atUs);
    return isOfPeers ? {...exit, message: exit.message + TRUSTED_PEERS} : exit;
  }

  /** After the end of the history, in a cluster that is idle. It must be ended at the exit of a member, or if the processes are too busy. */
  *examine(): Phases<Examination> {
    const {port, members, waits} = this.scene;
    const result: Examination = {findings: [], leftOut: [], repeated: []};
    const earlier = new Set(port.recorder.reported);
    let isDone = false;
    this.log.end(port.nowUs(), this.serving);
    this.during = 'the examination';
    const examineIn = (env: Env): Fiber<void> => this.examineIn(env, result);
    this.spawn('examination', function* (env) {
      yield* examineIn(env);
      isDone = true;
    });
    const limitUs = WAITS_MAX * (waits.longTimeUs + 2 * waits.patienceUs);
    if ((yield* waitUntil(port, () => isDone, {limitUs})) === 'late') result.leftOut.push('processes');
    // The other checks have no meaning without a history.
    const isOwn = ({check}: Finding): boolean => check in PROCESS_CHECKS || check === 'intermediary-crash';
    const reported = port.recorder.reported.filter((one) => !earlier.has(one) && isOwn(one));
    const exits = members.findings.map((exit) => this.afterRun(exit));
    return {...result, findings: [...exits, ...this.busy.findings, ...result.findings, ...reported]};
  }

  /** The record does not have this exit in its timeline, so it gets a rule of its own. */
  private afterRun(exit: Finding): Finding {
    const {rule, member = '', error = '', stack} = exit;
    if (rule !== 'member-exited') return exit;
    const during = must(this.during, 'the examination has begun');
    return finding('exited-after-run', {member, error, stack, during, site: crashSiteOf(error, stack)});
  }

  private *examineIn(env: Env, {findings, leftOut, repeated}: Examination): Fiber<void> {
    const {port, rude, intermediary, timeoutUs, waits} = this.scene;
    const siteWith = (options: Pick<ProcessScene, 'timeoutUs' | 'intermediary'>): ProcessSite => ({
      ...this.scene,
      env,
      transcript: undefined,
      requester: new Requester(env, {port, rude, snapshotWindowBytes: WINDOW_BYTES, isHealed: () => false, ...options}),
    });
    const random = port.random('processes');
    const choices = this.scene.choices ?? drawChoices(votersOf(this.scene.members), random);
    intermediary?.setPaused(false);
    this.during = 'the use of its services';
    // A call must still be open when the patience ends, so that its goroutine can be seen.
    const direct = siteWith({timeoutUs: 2 * waits.patienceUs, intermediary: undefined});
    yield* awaitStalls(direct);
    const services = yield* tryServices(direct);
    findings.push(...services.findings);
    if (!services.isComplete) leftOut.push('services');
    // A service that hangs also keeps its goroutines, and can hold up a shutdown.
    const hangs = findings.length > 0;
    const duties = new Duties(direct, choices);
    if (!hangs) findings.push(...(yield* duties.whileHealthy()));
    direct.requester.disconnect();
    if (hangs) return;
    const site = siteWith({timeoutUs, intermediary});
    this.during = 'five idle minutes';
    findings.push(...(yield* connectionsKeptOpen(site, rude, choices)));
    this.during = 'the repetition of some actions';
    const groups = this.scene.choices === undefined ? this.log.groups : [];
    const drawn = drawMeasuredGroup(groups, processesOf(site).length, random.stream('leaks'));
    const leaks = yield* findLeaks(site, this.log, {drawn, repeated: this.scene.repeatedActions});
    repeated.push(...(leaks.repeated ?? []));
    findings.push(...leaks.findings);
    if (!leaks.isComplete) leftOut.push('leaks');
    this.during = 'its shutdown';
    yield* awaitStalls(direct);
    const stopped = voterNamed(choices.stopped, votersOf(site.members));
    const lastTest = yield* duties.prepareLastTest(stopped);
    direct.requester.disconnect();
    const ofShutdown = yield* tryShutdown(site, stopped);
    findings.push(...ofShutdown);
    this.during = lastTest?.name ?? this.during;
    if (lastTest !== undefined && ofShutdown.length === 0) findings.push(...(yield* lastTest.run()));
    if (!duties.isComplete) leftOut.push('duties');
  }
}
