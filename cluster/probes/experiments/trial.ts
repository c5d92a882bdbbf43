// cluster/probes/experiments/trial.ts: makes one experiment: its past, its moves, of which one can be held at a line or meet an error of
// a file, the end of all faults, and the looks at what the members show.
import {must} from '../../../base/assert.ts';
import {after, type Fiber, type FiberHandle, select, sleepUs, until} from '../../../base/env/fiber.ts';
import type {GoFrame} from '../../../base/go-process.ts';
import {noteOf} from '../../../history/notes.ts';
import type {StallTrap} from '../../../sim/function-traps.ts';
import type {Machine} from '../../../sim/machine.ts';
import {allMovesOf, disturbs, type Experiment, type Hold, type Move} from './experiment-schema.ts';
import {type FileCall, fileCallTrap} from './file-calls.ts';
import {LineHold, LineTrace, type ReachedLine} from './line-traps.ts';
import {type Hands, Moves, PATIENCE_US} from './moves.ts';
import {type Outcome, Results} from './outcome.ts';

/** etcd commits its database, serves watches that are behind, and sends heartbeats every 100 ms. */
export const SETTLE_US = 110_000;
/**
 * A move that takes longer waits for the held goroutine. A member needs longer to stop. A hold outlasts a short lease,
 * but not the time that members get to recover, or it would look like a failure to do so.
 */
const BLOCKED_US: Readonly<Partial<Record<Move['do'], number>>> = {
  requests: 150_000,
  step: 2_000_000,
  heal: 3_000_000,
  wait: 6_000_000,
};
/** For requests that a fault has delayed. */
const AFTER_FAULTS_US = 1_000_000;
const FRAMES_KEPT = 12;
/** The name under which an outcome lists the voters that have not come back. */
export const RECOVERY = 'the recovery';

/** One experiment, while it is made and afterwards. */
export interface ExperimentRun {
  readonly fromUs: number;
  /** Undefined: the run has ended before the experiment. */
  outcome: Outcome | undefined;
  /** The results that it had by then. */
  results: Outcome;
  /** Of the goroutine that was held; undefined: none was. */
  stack: readonly GoFrame[] | undefined;
  /** For each of its moves, the traced lines that it has reached. A hold counts as one move with those during it. */
  readonly reached: ReachedLine[][];
  /** For each of its moves that has begun, its calls on files, if they are listed. */
  readonly fileCalls: FileCall[][];
}

interface TrialOptions {
  /** The oldest one. */
  readonly revision: number;
  readonly made: ExperimentRun;
  readonly lines: readonly string[];
  readonly measure: ((move: number) => Fiber<void>) | undefined;
  readonly onMove: ((move: number) => void) | undefined;
  readonly listsFileCalls: boolean;
}

export class Trial {
  private readonly hands: Hands;
  private readonly experiment: Experiment;
  private readonly options: TrialOptions;
  private readonly moves: Moves;

  constructor(hands: Hands, experiment: Experiment, options: TrialOptions) {
    this.hands = hands;
    this.experiment = experiment;
    this.options = options;
    this.moves = new Moves(hands, experiment.member, this.resultsOf([...experiment.past, ...experiment.moves]));
  }

  private resultsOf(moves: readonly Move[]): Results {
    const {requester, observations} = this.hands;
    const isQuiet = !moves.some(disturbs) && (moves.length === 0 || this.experiment.failedCall === undefined);
    return new Results(this.options.revision, requester.known.memberIds, isQuiet, observations !== undefined);
  }

  *make(): Fiber<Outcome> {
    const {experiment, moves, options} = this;
    const {known} = this.hands.requester;
    const {past, looks, hold} = experiment;
    const pin = (): void => known.pin({headRevision: known.headRevision, compactedRevision: options.revision});
    known.forget();
    options.made.results = moves.outcome;
    for (const move of past) {
      pin();
      yield* this.whole(move);
    }
    pin();
    for (let at = 0; at < experiment.moves.length; at++) {
      if (options.measure !== undefined) yield* options.measure(at);
      options.onMove?.(at);
      this.trapFileCalls(at);
      if (at === hold?.move) {
        yield* this.traced(this.hold(hold));
        at += hold.during;
      } else yield* this.traced(this.whole(experiment.moves[at] as Move));
    }
    if (options.measure !== undefined) yield* options.measure(experiment.moves.length);
    options.onMove?.(experiment.moves.length);
    this.trapFileCalls(undefined);
    yield* this.recover([...past, ...experiment.moves]);
    moves.results = this.resultsOf([]);
    for (const move of moves.lost.size === 0 ? looks : []) {
      // A restart ends the streams, so they get their time before it.
      if (disturbs(move)) yield* moves.streams.settle(SETTLE_US);
      yield* this.whole(move);
    }
    yield* moves.streams.settle(SETTLE_US);
    yield* this.hands.observations?.ended(this.hands, experiment.member, moves.results) ?? [];
    const outcome = yield* moves.end(this.resultsOf(allMovesOf(experiment)));
    if (moves.lost.size === 0) return outcome;
    return {...outcome, [RECOVERY]: JSON.stringify({error: `no read succeeds on ${[...moves.lost].join(' and ')}`})};
  }

  private *whole(move: Move): Fiber<void> {
    yield* this.finish(move, this.moves.begin(move));
  }

  /** A request that gets no response stays open, because a later move can be what it waits for. */
  private *finish(move: Move, {ended}: Pick<FiberHandle<void>, 'ended'>): Fiber<void> {
    const {env} = this.hands;
    if (move.do === 'requests') yield* select(env, {ended, late: after(env.clock, move.waitUs ?? PATIENCE_US)});
    else yield* until(ended);
  }

  /** For the move with this index. Undefined: the last one has ended. */
  private trapFileCalls(move: number | undefined): void {
    const {failedCall} = this.experiment;
    const {listsFileCalls, made} = this.options;
    if (failedCall === undefined && !listsFileCalls) return;
    const listed: FileCall[] = [];
    if (move !== undefined) made.fileCalls.push(listed);
    const isWatched = move !== undefined && (listsFileCalls || move === failedCall?.move);
    const reached = (one: FileCall): boolean => {
      const fails = one.call === failedCall?.call && one.member === failedCall.member && one.hit === failedCall.hit;
      if (listsFileCalls || fails) listed.push(one);
      if (fails) this.moves.remark(`${one.call} fails with EIO on ${one.member}`);
      return fails;
    };
    for (const {name} of this.hands.members.everyone)
      this.machineOf(name).traps.onFileCall = isWatched ? fileCallTrap(name, reached) : undefined;
  }

  private machineOf(member: string): Machine {
    return must(this.hands.port.machines, 'a plan with experiments needs binaries').machine(member);
  }

  private arm(member: string, trap: StallTrap): () => void {
    return this.machineOf(member).traps.armStalls(trap);
  }

  private *traced(fiber: Fiber<void>): Fiber<void> {
    const {lines, made} = this.options;
    const reached: ReachedLine[] = [];
    made.reached.push(reached);
    const traced = lines.length === 0 ? [] : this.hands.members.everyone;
    const disarms = traced.map(({name}) => this.arm(name, new LineTrace(lines, name, reached)));
    yield* fiber;
    for (const disarm of disarms) disarm();
  }

  private *hold(hold: Hold): Fiber<void> {
    const {env} = this.hands;
    const [held, ...others] = this.experiment.moves.slice(hold.move, hold.move + hold.during + 1) as [Move, ...Move[]];
    const trap = new LineHold(hold);
    const disarm = this.arm(hold.member, trap);
    const handle = this.moves.begin(held);
    const settled = env.spawn('settle', this.settleAfter(held, handle));
    yield* select(env, {begun: trap.begun, missed: settled.ended});
    settled.cancel();
    disarm();
    const release = this.note(hold, trap);
    for (const move of others) {
      const {ended} = this.moves.begin(move);
      const blockedUs = trap.released.ready() ? undefined : BLOCKED_US[move.do];
      if (
        blockedUs !== undefined &&
        (yield* select(env, {ended, blocked: after(env.clock, blockedUs)})).kind === 'blocked'
      )
        release();
      yield* this.finish(move, {ended});
    }
    if (!trap.released.ready()) yield* sleepUs(env.clock, SETTLE_US);
    release();
    // A fault that is still active would keep the held move from its end.
    if (!this.moves.hasFaults) yield* this.finish(held, handle);
    yield* sleepUs(env.clock, SETTLE_US);
  }

  /** Returns what ends the hold. The run can end before that, so the timeline gets it now. */
  private note({line, member}: Hold, {begun, released}: LineHold): () => void {
    const {port} = this.hands;
    const stall: [atUs: number, delayUs: number, place: number] = [port.nowUs(), 1, 0];
    if (begun.ready()) {
      const stack = begun.take().slice(0, FRAMES_KEPT);
      this.options.made.stack = stack;
      const about = {kind: 'stalls', at: 'lines', places: [{name: line, stack}], stalls: [stall]} as const;
      port.recorder.event(noteOf(stall[0], member, about));
    }
    return () => {
      if (released.resolve()) stall[1] = port.nowUs() - stall[0];
    };
  }

  /** What a move starts can continue in the background. */
  private *settleAfter(move: Move, handle: FiberHandle<void>): Fiber<void> {
    yield* this.finish(move, handle);
    yield* sleepUs(this.hands.env.clock, SETTLE_US);
  }

  private *recover(made: readonly Move[]): Fiber<void> {
    const {env} = this.hands;
    const {moves} = this;
    if (made.some(disturbs)) {
      if (moves.lost.size === 0) yield* moves.heal();
      const late = after(env.clock, AFTER_FAULTS_US);
      for (const [move, {ended}] of moves.unfinished)
        if (move.do === 'requests') yield* select(env, {ended, late});
        else yield* until(ended);
    }
    moves.giveUp();
  }
}
