// cluster/probes/experiments/experimenter.ts: makes the experiments of a plan, one after the other. It empties the cluster before each.

import type {Env} from '../../../base/env/env.ts';
import {after, type Fiber, until} from '../../../base/env/fiber.ts';
import {SetupProblem} from '../../../base/input-error.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import {REQUESTS_HOST} from '../../clients/requests/planned-requests.ts';
import {Requester} from '../../clients/requests/requester.ts';
import type {ProgramHandle} from '../../port.ts';
import {allMovesOf, type Experiment, type Experiments, type Move} from './experiment-schema.ts';
import {Meters} from './meters.ts';
import {type Hands, Moves} from './moves.ts';
import type {Observations} from './observations.ts';
import {type Outcome, Results} from './outcome.ts';
import {aside, awaitVoters, handOver, reset} from './reset.ts';
import {type ExperimentRun, RECOVERY, Trial} from './trial.ts';

/** Longer than etcd itself waits for a proposal. */
const REQUEST_US = 8_000_000;

/** For a search, which makes many experiments in one run. */
export interface ExperimentsObserver {
  readonly lines: readonly string[];
  /** Gets each experiment when it begins. */
  readonly made: ExperimentRun[];
  /** Asked after each experiment. */
  readonly isEnough?: ((made: ExperimentRun) => boolean) | undefined;
  readonly observations?: Observations | undefined;
  readonly listsFileCalls?: boolean | undefined;
  /** Called before each move of an experiment without a hold, and after the last one. */
  readonly onMove?: ((move: number) => void) | undefined;
  /** It runs at the same moments. */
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

  /** Throws InputError. */
  constructor(experiments: Experiments, cluster: Cluster, observer?: ExperimentsObserver) {
    for (const move of [...experiments.opening, ...experiments.list.flatMap(allMovesOf)])
      if (move.do === 'requests' && move.through !== undefined && move.through !== cluster.intermediary?.name)
        throw new SetupProblem(
          `experiments: a move goes through ${move.through}; add through: {program: ${move.through}} to the plan`,
        );
    this.experiments = experiments;
    this.cluster = cluster;
    this.observer = observer;
  }

  start(): ProgramHandle {
    return this.cluster.port.program(`${REQUESTS_HOST}-of-experiments`, 'client', (env) => this.run(env));
  }

  private *run(env: Env): Fiber<void> {
    const {port, intermediary} = this.cluster;
    const requester = new Requester(env, {
      port,
      intermediary,
      takesAddresses: true,
      timeoutUs: REQUEST_US,
      isHealed: () => false,
    });
    const observations = this.observer?.observations;
    const hands = {...this.cluster, env, requester, observations};
    port.onMemberEnd((member, {lastWords}) => lastWords !== undefined && observations?.exited(member, lastWords));
    intermediary?.onEnd((exit) => exit && observations?.exited(intermediary.name, exit.reason));
    const used = yield* this.makeAll(hands);
    this.hasEnded = true;
    yield* aside(hands, handOver(hands, `${rpcsIn(this.experiments.opening)} ${used}`));
  }

  /** Ends early if the cluster cannot be emptied. Returns the RPCs of the last experiment. */
  private *makeAll(hands: Hands): Fiber<string> {
    const {port} = this.cluster;
    const {opening, list} = this.experiments;
    const {lines = [], measure: observe, onMove, listsFileCalls = false} = this.observer ?? {};
    const measure = observe?.bind(undefined, new Meters(hands), hands.env);
    let used = '';
    let isReady = yield* this.open(hands, opening);
    for (const [index, experiment] of list.entries()) {
      const revision = isReady ? yield* reset(hands, used) : undefined;
      if (revision === undefined) {
        if (index === 0) this.findings.push(finding('experiments-not-made', port.place()));
        break;
      }
      yield* hands.observations?.emptied(hands, experiment.member) ?? [];
      const made: ExperimentRun = {
        fromUs: port.nowUs(),
        outcome: undefined,
        results: {},
        stack: undefined,
        reached: [],
        fileCalls: [],
      };
      this.observer?.made.push(made);
      made.outcome = yield* new Trial(hands, experiment, {
        revision,
        made,
        lines,
        measure,
        onMove,
        listsFileCalls,
      }).make();
      this.judge(experiment, made.outcome, made.stack);
      used = rpcsIn(allMovesOf(experiment));
      isReady = made.outcome[RECOVERY] === undefined && this.observer?.isEnough?.(made) !== true;
      const isLast = isReady && index === list.length - 1;
      if (isLast && hands.observations !== undefined && (yield* reset(hands, used)) !== undefined)
        yield* hands.observations.emptied(hands, experiment.member);
    }
    return used;
  }

  private *open(hands: Hands, opening: readonly Move[]): Fiber<boolean> {
    const {env, requester} = hands;
    if ((yield* aside(hands, awaitVoters(hands))).length > 0) return false;
    // A member has no name in the list before it has published itself.
    for (const deadline = after(env.clock, REQUEST_US); !(requester.known.hasMembers || deadline.ready());)
      if ((yield* aside(hands, requester.ask({op: 'call', rpc: 'Cluster/MemberList'}, 'm1'))) === undefined)
        return false;
    const moves = new Moves(hands, 'm1', new Results(0, [], true));
    for (const move of opening) yield* until(moves.begin(move).ended);
    return true;
  }

  private judge({hold, unexpected}: Experiment, outcome: Outcome, stack: ExperimentRun['stack']): void {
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
