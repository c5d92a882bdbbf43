// cluster/control/end/run-end.ts: the end of every run, of a plan or a case, in both worlds: heal all faults, demand progress, wait until the cluster
// is idle and watches have received everything, read the final states. judge.ts then checks what happened.
import {type Excuse, excused} from '../../../history/findings/excuse.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import type {RunRecord} from '../../../history/run-record.ts';
import type {RecordedMember} from '../../evidence/cluster-recording.ts';
import type {ClusterPort, EndOfRun} from '../../port.ts';
import {type Phases, waitUntil} from './phases.ts';

/** After the last operation, members and clients must become idle within this time. A leader needs 30 s to notice that the receiver of a snapshot has lost power. */
export const IDLE_US_MAX = 45_000_000;
/** What reading the stores of real members may take. */
const READ_US_MAX = 30_000_000;

/** How a run shows that its cluster commits writes and serves reads. */
export interface ProgressDemand {
  readonly limitUs: number;
  isMet(): boolean;
  /** The finding when the time is over; undefined: no correct cluster could have made progress. */
  missed(deadlineUs: number): Finding | undefined;
}

/** What differs between the kinds of runs. */
export interface EndingRun {
  /** Ends all faults that still last. Undefined: the run means to leave a broken cluster. */
  heal(): ProgressDemand | undefined;
  /** Clients begin no further requests. */
  stopClients(): void;
  /** Waits for what ends by itself, such as the user's program. False: the run has ended before. */
  awaitClients?(): Phases<boolean>;
  /** No request is open, and the members have applied all committed entries. */
  isIdle(): boolean;
  /** Called when the cluster was not idle in time. False: the reason is one that the run itself wants. */
  mustBeIdle(): boolean;
  idleUsMax(): number;
  /** Called when the cluster is idle. Returns how long open watches may take to receive the last events. */
  expectWatches(): number;
  /** The members of the cluster that run. */
  running(): readonly RecordedMember[];
}

export class RunEnd {
  readonly findings: Finding[] = [];
  /** When the cluster was idle and open watches had received everything, or the run gave up waiting for them. */
  settled: RunRecord['settled'];
  /** What only the run itself can see; empty before read(). */
  seen: EndOfRun = {};
  private wasIdle = false;
  private readonly port: ClusterPort;
  private readonly run: EndingRun;

  constructor(port: ClusterPort, run: EndingRun) {
    this.port = port;
    this.run = run;
  }

  /** Everything up to the moment at which the history ends. A plan may stop these phases at its first finding. */
  *phases(): Phases {
    const {port, run} = this;
    const demand = run.heal();
    if (demand !== undefined && !(yield* this.awaitProgress(demand))) return;
    run.stopClients();
    if (run.awaitClients !== undefined && !(yield* run.awaitClients())) return;
    // Clients finish their work while watches catch up. Only an idle cluster has final states that can be checked.
    if (!(yield* this.awaitIdle()) || !(yield* this.awaitWatches())) return;
    if (!run.isIdle()) port.trace.mark('run: busy again after the wait for watches');
    this.wasIdle = yield* this.awaitIdle();
  }

  /** Ends the history, and reads what the members hold. Also for a run that was stopped. */
  *read(): Phases {
    const {port, run} = this;
    port.inside?.recording.look(run.running());
    const end = port.endOfRun(this.wasIdle || run.isIdle());
    if ((yield* waitUntil(port, () => end.ready(), {limitUs: READ_US_MAX})) === 'met') this.seen = end.take();
  }

  private *awaitProgress(demand: ProgressDemand): Phases<boolean> {
    const {limitUs} = demand;
    const deadlineUs = this.port.nowUs() + limitUs;
    const end = yield* waitUntil(this.port, () => demand.isMet(), {limitUs});
    const missed = end === 'late' ? demand.missed(deadlineUs) : undefined;
    if (missed !== undefined) this.findings.push(missed);
    return end === 'met';
  }

  private *awaitIdle(): Phases<boolean> {
    const {port, run} = this;
    const limitUs = run.idleUsMax();
    const end = yield* waitUntil(port, () => run.isIdle(), {limitUs});
    if (end === 'late' && run.mustBeIdle()) this.findings.push(notIdle(port, limitUs));
    return end === 'met';
  }

  /** What is missing after the last moment is for the checks to report. False: the run has ended before. */
  private *awaitWatches(): Phases<boolean> {
    const {port} = this;
    const limitUs = this.run.expectWatches();
    const pending = port.pendingWatches();
    if (pending === undefined) return true;
    const end = yield* waitUntil(port, () => pending.late().length === 0, {limitUs, isCostly: true});
    if (end === 'run-ended') return false;
    this.settled = {atUs: port.nowUs(), revision: pending.revision};
    return true;
  }
}

/** Real members may have waited for the computer. */
export const busyComputer = ({slowness}: Pick<ClusterPort, 'slowness'>): Excuse | undefined =>
  slowness === undefined ? undefined : {name: 'busy-computer', description: slowness};

export const wholeSeconds = (us: number): number => Math.floor(us / 1_000_000);

/** The finding for a cluster that did not become idle within this time. A client or proxy that goes on writing causes it too. */
export function notIdle(port: ClusterPort, limitUs: number): Finding {
  const {through} = port.recorder;
  const facts = {seconds: wholeSeconds(limitUs), ...(through && {program: through.program}), ...port.place()};
  return excused(finding('members-not-idle', facts), busyComputer(port));
}
