// cluster/probes/processes/process-checks.ts: executes the field `checksProcesses` of a plan. While the run lasts, it watches the real
// processes. When its history has been judged, it measures what they hold, between the parts of audits that follow the run.

import {must} from '../../../base/assert.ts';
import type {Env} from '../../../base/env/env.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import type {GoFrame} from '../../../base/go-process.ts';
import type {Random} from '../../../base/random.ts';
import {placeOf, stackText} from '../../../checkers/processes/go-stacks.ts';
import {isOnPurpose, servesPeer} from '../../../checkers/processes/panics.ts';
import {PROCESS_CHECKS} from '../../../history/findings/checks/processes.ts';
import {crashSiteOf} from '../../../history/findings/crash-site.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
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
import {type Choices, drawChoices, drawMeasuredGroup} from './choices.ts';
import {DocumentedResponses} from './documented-responses.ts';
import {findLeaks} from './leaks.ts';
import {type Examined, machinesOf, type ProcessSite, passLongTime, processesOf, WINDOW_BYTES} from './site.ts';

/** Of all processes together. With etcdsim's own memory, a run then stays within 2 GB. */
const MEMORY_BYTES_MAX = 1_400 * 2 ** 20;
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

/** What the script of an examination works with. */
export interface Examining {
  /** Its requests go to the members themselves. */
  readonly site: ProcessSite;
  readonly choices: Choices;
  readonly result: Examination;
  /** Names what follows, for the finding about a member that exits then. */
  readonly begin: (activity: string) => void;
  /** Looks for connections that stay open, and for leaks. No other client may be connected. */
  readonly measureHoldings: () => Fiber<void>;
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

  /** After the end of the history, in a cluster that is idle. It must be ended at the exit of a member, or if the processes are too busy. */
  *examine(script: (examining: Examining) => Fiber<void>): Phases<Examination> {
    const {port, members, waits} = this.scene;
    const result: Examination = {findings: [], leftOut: [], repeated: []};
    const earlier = new Set(port.recorder.reported);
    let isDone = false;
    this.log.end(port.nowUs(), this.serving);
    this.during = 'the examination';
    const examineIn = (env: Env): Fiber<void> => script(this.prepare(env, result));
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
    const {rule, member = '', error = '', stack, needsNoCertificate} = this.scene.rude.withOrigin(exit);
    if (rule !== 'member-exited') return exit;
    const during = must(this.during, 'the examination has begun');
    const site = crashSiteOf(error, stack);
    return finding('exited-after-run', {member, error, stack, during, site, needsNoCertificate});
  }

  private prepare(env: Env, result: Examination): Examining {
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
    return {
      site: siteWith({timeoutUs: waits.patienceUs, intermediary: undefined}),
      choices,
      result,
      begin: (activity) => {
        this.during = activity;
      },
      measureHoldings: () =>
        this.measureHoldings(siteWith({timeoutUs, intermediary}), choices, random.stream('leaks'), result),
    };
  }

  private *measureHoldings(site: ProcessSite, choices: Choices, random: Random, result: Examination): Fiber<void> {
    this.during = 'five idle minutes';
    result.findings.push(...(yield* connectionsKeptOpen(site, this.scene.rude, choices)));
    this.during = 'the repetition of some actions';
    const groups = this.scene.choices === undefined ? this.log.groups : [];
    const drawn = drawMeasuredGroup(groups, processesOf(site).length, random);
    const leaks = yield* findLeaks(site, this.log, {drawn, repeated: this.scene.repeatedActions});
    result.repeated.push(...(leaks.repeated ?? []));
    result.findings.push(...leaks.findings);
    if (!leaks.isComplete) result.leftOut.push('leaks');
  }
}
