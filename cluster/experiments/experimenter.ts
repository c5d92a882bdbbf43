// cluster/experiments/experimenter.ts: makes the experiments of a plan, one after the other. Each empties the cluster, makes its
// past, holds one move at a line while others are made, ends all faults, and looks at what the members show.
import {must} from '../../base/assert.ts';
import type {Env} from '../../base/env/env.ts';
import {after, type Fiber, type FiberHandle, select, sleepUs, until} from '../../base/env/fiber.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {noteOf} from '../../history/notes.ts';
import type {GoFrame, StallTrap} from '../../sim/function-traps.ts';
import type {ProgramHandle} from '../port.ts';
import {REQUESTS_HOST} from '../requests/planned-requests.ts';
import {Requester} from '../requests/requester.ts';
import {allMovesOf, disturbs, type Experiment, type Experiments, type Hold, type Move} from './experiment-schema.ts';
import {LineHold, LineTrace, type ReachedLine} from './line-traps.ts';
import {Meters} from './meters.ts';
import {type Hands, Moves, PATIENCE_US} from './moves.ts';
import {type Outcome, Results} from './outcome.ts';
import {awaitVoters, handOver, reset} from './reset.ts';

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
/** Longer than etcd itself waits for a proposal. */
const REQUEST_US = 8_000_000;
/** For requests that a fault has delayed. */
const AFTER_FAULTS_US = 1_000_000;
const FRAMES_KEPT = 12;
/** The name under which an outcome lists the voters that have not come back. */
export const RECOVERY = 'the recovery';

/** One experiment, while it is made and afterwards. */
export interface Made {
  readonly fromUs: number;
  /** Undefined: the run has ended before the experiment. */
  outcome: Outcome | undefined;
  /** Of the goroutine that was held; undefined: none was. */
  stack: readonly GoFrame[] | undefined;
  /** For each of its moves, the traced lines that it has reached. A hold counts as one move with those during it. */
  readonly reached: ReachedLine[][];
}

/** For a search, which makes many experiments in one run. */
export interface ExperimentsObserver {
  readonly lines: readonly string[];
  /** Gets each experiment when it begins. */
  readonly made: Made[];
  /** Asked after each experiment. */
  readonly isEnough?: ((made: Made) => boolean) | undefined;
  /** Runs before each move of an experiment without a hold, and after the last one. */
  readonly measure?: ((meters: Meters, env: Env, move: number) => Fiber<void>) | undefined;
}

type Cluster = Omit<Hands, 'env' | 'requester'>;

const rpcsIn = (moves: readonly Move[]): string =>
  moves
    .flatMap((move) => (move.do === 'requests' ? move.calls.map((call) => ('rpc' in call ? call.rpc : '')) : move.do))
    .join();

export class Experimenter {
  readonly findings: Finding[] = [];
  hasEnded = false;
  private readonly experiments: Experiments;
  private readonly cluster: Cluster;
  private readonly observer: ExperimentsObserver | undefined;

  constructor(experiments: Experiments, cluster: Cluster, observer?: ExperimentsObserver) {
    this.experiments = experiments;
    this.cluster = cluster;
    this.observer = observer;
  }

  start(): ProgramHandle {
    return this.cluster.port.program(`${REQUESTS_HOST}-of-experiments`, 'client', (env) => this.run(env));
  }

  private *run(env: Env): Fiber<void> {
    const {port} = this.cluster;
    const requester = new Requester(env, {port, timeoutUs: REQUEST_US, isHealed: () => false});
    const hands = {...this.cluster, env, requester};
    const used = yield* this.makeAll(hands);
    this.hasEnded = true;
    yield* handOver(hands, `${rpcsIn(this.experiments.opening)} ${used}`);
  }

  /** Ends early if the cluster cannot be emptied. Returns the RPCs of the last experiment. */
  private *makeAll(hands: Hands): Fiber<string> {
    const {port} = this.cluster;
    const {opening, list} = this.experiments;
    const {lines = [], measure: observe} = this.observer ?? {};
    const measure = observe?.bind(undefined, new Meters(hands), hands.env);
    let used = '';
    let isReady = yield* this.open(hands, opening);
    for (const [index, experiment] of list.entries()) {
      const revision = isReady ? yield* reset(hands, used) : undefined;
      if (revision === undefined) {
        if (index === 0) this.findings.push(finding('experiments-not-made', port.place()));
        break;
      }
      const made: Made = {fromUs: port.nowUs(), outcome: undefined, stack: undefined, reached: []};
      this.observer?.made.push(made);
      made.outcome = yield* new Trial(hands, experiment, {revision, made, lines, measure}).make();
      this.judge(experiment, made.outcome, made.stack);
      used = rpcsIn(allMovesOf(experiment));
      isReady = made.outcome[RECOVERY] === undefined && this.observer?.isEnough?.(made) !== true;
    }
    return used;
  }

  private *open(hands: Hands, opening: readonly Move[]): Fiber<boolean> {
    const {env, requester} = hands;
    if ((yield* awaitVoters(hands)).length > 0) return false;
    // A member has no name in the list before it has published itself.
    for (const deadline = after(env.clock, REQUEST_US); !(requester.known.hasMembers || deadline.ready()); )
      if ((yield* requester.ask({op: 'call', rpc: 'Cluster/MemberList'}, 'm1')) === undefined) return false;
    const moves = new Moves(hands, 'm1', new Results(0, [], true));
    for (const move of opening) yield* until(moves.begin(move).ended);
    return true;
  }

  private judge({hold, unexpected}: Experiment, outcome: Outcome, stack: Made['stack']): void {
    if (unexpected === undefined) return;
    const {rule, results, ...facts} = unexpected;
    // On another build, a pass would otherwise look like a fix.
    if (hold !== undefined && stack?.[0]?.name !== facts.expectation)
      return void this.findings.push(
        finding('hold-not-met', {line: hold.line, expectation: facts.expectation, ...this.cluster.port.place()}),
      );
    const parts = Object.entries(results);
    if (parts.length > 0 && parts.every(([name, text]) => outcome[name] === text))
      this.findings.push(finding(rule, {...facts, ...this.cluster.port.place()}));
  }
}

interface TrialOptions {
  /** The oldest one. */
  readonly revision: number;
  readonly made: Made;
  readonly lines: readonly string[];
  readonly measure: ((move: number) => Fiber<void>) | undefined;
}

class Trial {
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
    return new Results(this.options.revision, this.hands.requester.known.memberIds, !moves.some(disturbs));
  }

  *make(): Fiber<Outcome> {
    const {experiment, moves, options} = this;
    const {known} = this.hands.requester;
    const {past, looks, hold} = experiment;
    const pin = (): void => known.pin({headRevision: known.headRevision, compactedRevision: options.revision});
    known.forget();
    for (const move of past) {
      pin();
      yield* this.whole(move);
    }
    pin();
    for (let at = 0; at < experiment.moves.length; at++) {
      if (options.measure !== undefined) yield* options.measure(at);
      if (at === hold?.move) {
        yield* this.traced(this.hold(hold));
        at += hold.during;
      } else yield* this.traced(this.whole(experiment.moves[at] as Move));
    }
    if (options.measure !== undefined) yield* options.measure(experiment.moves.length);
    yield* this.recover([...past, ...experiment.moves]);
    moves.results = this.resultsOf([]);
    for (const move of moves.lost.size === 0 ? looks : []) {
      // A restart ends the streams, so they get their time before it.
      if (disturbs(move)) yield* moves.streams.settle(SETTLE_US);
      yield* this.whole(move);
    }
    yield* moves.streams.settle(SETTLE_US);
    const outcome = moves.end(this.resultsOf(allMovesOf(experiment)));
    if (moves.lost.size === 0) return outcome;
    return {...outcome, [RECOVERY]: JSON.stringify({error: `no read succeeds on ${[...moves.lost].join(' and ')}`})};
  }

  private *whole(move: Move): Fiber<void> {
    yield* this.finish(move, this.moves.begin(move));
  }

  /** A request that gets no response stays open, because a later move can be what it waits for. */
  private *finish(move: Move, {ended}: Pick<FiberHandle<void>, 'ended'>): Fiber<void> {
    const {env} = this.hands;
    if (move.do === 'requests') yield* select(env, {ended, late: after(env.clock, PATIENCE_US)});
    else yield* until(ended);
  }

  private arm(member: string, trap: StallTrap): () => void {
    return must(this.hands.port.machines, 'a plan with experiments needs binaries')
      .machine(member)
      .traps.armStalls(trap);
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
