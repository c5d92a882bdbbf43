// library/run/judge-case.ts: a case at the end of its run (cluster/control/end/), in both worlds. What the case has stopped, paused or removed itself
// stays so, and nothing is demanded of it.
import {hostLackIn} from '../../base/host/host-lack.ts';
import {GIVEN_UP} from '../../cluster/clients/outside/history-calls.ts';
import {evidenceIn, type Judgement, judgeRun} from '../../cluster/control/end/judge.ts';
import type {JudgedParts} from '../../cluster/control/end/judged-parts.ts';
import {LOOK_EVERY_US, type Phases} from '../../cluster/control/end/phases.ts';
import type {Probe} from '../../cluster/control/end/probe.ts';
import {type EndingRun, IDLE_US_MAX, RunEnd} from '../../cluster/control/end/run-end.ts';
import type {Exits} from '../../cluster/control/members/exits.ts';
import type {RecordedMember} from '../../cluster/evidence/cluster-recording.ts';
import type {ClusterPort, MemberEnd} from '../../cluster/port.ts';
import {clientAddress} from '../../cluster/protocol/etcdctl/commands.ts';
import type {ClusterLog} from '../../history/cluster-log.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {CaseOptions} from '../api/case.ts';
import type {Driver} from '../journal/driver.ts';
import {CaseFacts} from './case-facts.ts';
import {simulatorFailure} from './outcome.ts';
import type {CaseTime} from './time.ts';

/** How long a cluster of which nothing is demanded may take to become idle. */
const UNDEMANDED_US_MAX = 20_000_000;
/**
 * A watcher needs less to notice a dead connection and to continue elsewhere. In the simulation, where waiting costs nothing, that is the time of
 * all probes (see connection.ts): a machine that was without power for long answers none of them.
 */
const WATCHES_US_MAX = {real: 30_000_000, virtual: 170_000_000};

export interface CaseEndOptions extends Pick<CaseOptions, 'accept' | 'endsBroken'> {
  /** False: the members started on data that no history contains. */
  readonly hasHistory: boolean;
  /** Stops the traffic and the faults of the case. */
  readonly calm: () => void;
  /** For a run that may be too long to keep its history. */
  readonly parts?: JudgedParts;
}

/** Make it before the first member starts. */
export class CaseEnd implements EndingRun {
  private readonly port: ClusterPort;
  private readonly driver: Driver;
  private readonly exits: Exits;
  private readonly options: CaseEndOptions;
  private readonly ends: (MemberEnd & {readonly member: string; readonly atUs: number})[] = [];
  private probe: Probe | undefined;
  private hasCaughtUp = false;

  constructor(driver: Driver, exits: Exits, options: CaseEndOptions) {
    const {port} = driver;
    this.port = port;
    this.driver = driver;
    this.exits = exits;
    this.options = options;
    port.onMemberEnd((member, end) => {
      if (port.historyOf(member).recorder !== port.recorder) return;
      this.ends.push({...end, member, atUs: port.nowUs()});
      port.inside?.recording.ended(member, end.how, end.message, false);
    });
  }

  /** Ends the run, and judges everything that happened. */
  async judge(time: CaseTime): Promise<Judgement> {
    const {port, driver, exits} = this;
    const end = new RunEnd(port, this);
    // Nothing more can happen in a world whose code has failed.
    if (driver.time.ownFailure === undefined) {
      await play(end.phases(), port, time);
      await play(end.read(), port, time);
    }
    const {facts} = this;
    if (this.probe !== undefined) end.findings.push(...this.rejections(facts));
    const failures = [driver.time.ownFailure ?? time.ownFailure].filter((error) => error !== undefined);
    const limit = failures.map(hostLackIn).find((one) => one !== undefined);
    if (limit !== undefined) throw limit;
    const watched = [
      ...failures.map((error) => simulatorFailure(error, port.nowUs())),
      ...port.observed,
      ...exits.findings,
    ];
    const isBroken = (name: string): boolean =>
      port.stateOf(name).kind === 'exited' && this.ends.findLast(({member}) => member === name)?.cause === 'disk';
    if ((this.probe?.proven.length ?? 0) === 0) port.recorder.leftOut.add('progress');
    const voters = this.probe?.voters ?? [];
    const names = [...facts.started.keys()].filter(
      (name) => voters.length === 0 || voters.includes(name) || isBroken(name),
    );
    return judgeRun({
      port,
      end,
      watched,
      history: this.options.hasHistory && !facts.hasRegistrations ? 'whole' : 'partial',
      first: 'history',
      cluster: this.clusterLog(end, watched),
      running: this.running(),
      voters: names.map((name) => ({name, isBroken: isBroken(name)})),
      ...facts.promises(),
      parts: this.options.parts,
    });
  }

  /** Judges the history until now, and lets the run forget it. Does nothing where the next part could not begin with a known store. */
  endPart(): void {
    const {port, facts, options} = this;
    const {inside} = port;
    if (inside === undefined || !options.hasHistory || facts.hasRegistrations) return;
    const seen = inside.appliedSoFar();
    if (seen.earlier !== undefined) return;
    const evidence = evidenceIn({port, end: {seen, settled: undefined}, history: 'whole', ...facts.promises()});
    options.parts?.endPart(evidence, this.rejections(facts));
  }

  /** The write that has raised an alarm may be in an earlier part of the history. */
  private rejections(facts: CaseFacts): Finding[] {
    const {hasHistory, parts} = this.options;
    return facts.rejections(hasHistory && (parts?.count ?? 0) === 0);
  }

  private get facts(): CaseFacts {
    return new CaseFacts(this.port, this.driver.journal);
  }

  heal(): Probe | undefined {
    const {calm, endsBroken} = this.options;
    calm();
    if (endsBroken === undefined) this.probe = this.driver.perform({do: 'probe', spec: this.facts.probe});
    return this.probe;
  }

  stopClients(): void {
    // Traffic has stopped in heal(). Programs are the user's code, and run as long as the case does.
  }

  *awaitClients(): Phases<boolean> {
    const {intermediary} = this.driver.routes;
    if (intermediary === undefined || this.probe?.isMet() !== true) return true;
    while (!intermediary.isFinished) if (!(yield {untilUs: this.port.nowUs() + LOOK_EVERY_US})) return false;
    return true;
  }

  isIdle(): boolean {
    const {port, probe} = this;
    const {serving} = port;
    this.hasCaughtUp ||=
      probe === undefined || probe.learners.length === 0 || port.isCaughtUp([...probe.proven, ...probe.learners]);
    if (serving.length === 0 || !port.isCaughtUp(serving)) return false;
    return port.recorder.operations.every(({outcome}) => outcome.kind !== 'open');
  }

  /** A voter that has served a read has caught up; a learner can show it only in this way. */
  mustBeIdle(): boolean {
    return !this.hasCaughtUp && this.probe?.learners.every((name) => this.port.serving.includes(name)) === true;
  }

  idleUsMax(): number {
    if (this.port.serving.length === 0) return 0;
    // Nobody asks binaries on real data for their status, so the wait could not end early.
    if (!this.options.hasHistory && this.port.model === undefined) return 0;
    return (this.probe?.learners.length ?? 0) > 0 ? IDLE_US_MAX : UNDEMANDED_US_MAX;
  }

  expectWatches(): number {
    const {port, driver} = this;
    const serving = new Set(port.serving.map(clientAddress));
    const paused = new Set([...this.facts.paused].map(clientAddress));
    // Nobody knows at which member the watch behind an intermediary is.
    if (paused.size === 0 && driver.routes.intermediary?.hasMember === true)
      for (const endpoint of driver.routes.intermediary.endpointsFor([...serving])) serving.add(endpoint);
    // These do not resume, so they may wait on a dead connection.
    for (const record of driver.streamRecords) record.end(GIVEN_UP);
    for (const watch of port.watches) {
      // A client whose members are all down is cut off for ever, and one whose member is paused may be.
      const endpoints = driver.connections[watch.client]?.endpoints ?? [];
      const reached = endpoints.filter((endpoint) => serving.has(endpoint));
      if (reached.length === 0 || reached.some((endpoint) => paused.has(endpoint))) watch.closedUs ??= port.nowUs();
    }
    return WATCHES_US_MAX[port.engine.clock];
  }

  running(): RecordedMember[] {
    return this.driver.running();
  }

  /** Only now is it known which exits the case has expected. */
  private clusterLog(end: RunEnd, watched: readonly Finding[]): ClusterLog | undefined {
    const {facts, options} = this;
    const hasProgress = this.probe?.isMet() === true && this.probe.proven.length > 0;
    const log = this.port.inside?.recording.log({
      calmFromUs: hasProgress ? facts.calmFromUs : undefined,
      isSettled: hasProgress && end.seen.finalStates !== undefined,
    });
    const unexpected = this.ends.filter(
      ({finding}) =>
        finding !== undefined &&
        watched.includes(finding) &&
        options.accept?.some(({check}) => check === finding.check) !== true,
    );
    const events = log?.events.map((event) => {
      if (event.kind !== 'down' || event.how !== 'panic') return facts.withCancels(event);
      const isUnexpected = unexpected.some(({member, atUs}) => member === event.member && atUs === event.atUs);
      return isUnexpected ? event : {...event, how: 'kill' as const};
    });
    return log && {...log, events: events ?? []};
  }
}

/** Lets the time of the case pass as the phases want. */
async function play(phases: Phases, port: ClusterPort, time: CaseTime): Promise<void> {
  for (let next = phases.next(); next.done !== true; next = phases.next(time.ownFailure === undefined)) {
    const {untilUs, unless} = next.value;
    const us = untilUs - port.nowUs();
    try {
      await (unless === undefined ? time.sleep(us) : time.until(unless, us));
    } catch (error) {
      if (time.ownFailure === undefined) throw error;
    }
  }
}
