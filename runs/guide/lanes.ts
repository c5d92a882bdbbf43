// runs/guide/lanes.ts: which run of a guided campaign comes next, on one machine and in a queue: first
// experiments, then the cheap cases that execute the change, and then experiments in turns with the scenarios.
import {must} from '../../base/assert.ts';
import {groupBy} from '../../base/group-by.ts';
import {EXPERIMENTS} from '../../cluster/experiments/experiment-schema.ts';
import {isCasePath} from '../../library/file/run-file.ts';
import {COST} from '../../reports/baseline/cost-summary.ts';
import {ALL_SCENARIOS} from '../../scenarios/catalog.ts';
import {isWithoutRun} from '../jobs/job.ts';
import type {ResultLine} from '../output/result-line.ts';
import {type CampaignSpec, isOwnBaseline, isPart, type RunKey, RunOrder} from '../spec.ts';
import {CostTurns} from './cost-turns.ts';
import {ExperimentTurns} from './experiment-turns.ts';
import {Lane} from './lane.ts';
import {callersOf, type KnownCaller, measuredWorkOf, tableName} from './rare-functions.ts';
import {Shares} from './shares.ts';

/** The many shipped cases together get the share of one scenario. */
export const CASES_LANE = '';
const CASE_WORK = 15_000;
/** About twenty CPU seconds. A case that ends at once has still cost a start. */
const FIRST_CASES_WORK = 150_000;
const CASE_WORK_MIN = 4_000;

export interface Priors {
  /** The events that a run of a scenario will roughly have. */
  readonly workOf: (run: RunKey) => number;
  /** The changed functions that the lane has reached in an earlier campaign. */
  readonly changedBy?: (lane: string) => readonly string[];
}

/** The first runs of the shipped cases that execute a changed function, the cheapest first, as far as they are cheap together. */
function casesForChange(spec: CampaignSpec, order: RunOrder, callers: ReadonlyMap<string, KnownCaller>): RunKey[] {
  const known = spec.targets.flatMap(({takesTurns, ...target}) => {
    const caller = takesTurns === true ? callers.get(tableName(target.scenario)) : undefined;
    const run = caller && order.after(target, undefined);
    return caller === undefined || run === undefined ? [] : [{run, work: Math.max(CASE_WORK_MIN, caller.eventCount)}];
  });
  let work = 0;
  return known
    .sort((a, b) => a.work - b.work)
    .flatMap((one) => {
      work += one.work;
      return work <= FIRST_CASES_WORK ? [one.run] : [];
    });
}

export class Lanes {
  readonly shares = new Shares();
  private readonly lanes = new Map<string, Lane>();
  private readonly firstCases: RunKey[];
  private readonly needsEveryScenario: boolean;
  /** Absent: the campaign has no experiments, or no more. */
  private turns: ExperimentTurns | undefined;
  private readonly costs: CostTurns | undefined;

  constructor(spec: CampaignSpec, {workOf, changedBy = () => []}: Priors) {
    const order = new RunOrder(spec);
    const callers = callersOf([...new Set(spec.baseline?.changed)]);
    const anyWorkOf = (run: RunKey): number =>
      isCasePath(run.scenario) || isPart(spec, run.scenario) ? CASE_WORK : workOf(run);
    this.needsEveryScenario = spec.limits.requireAll ?? spec.limits.minRuns === undefined;
    this.firstCases = casesForChange(spec, order, callers);
    const byLane = groupBy(spec.targets, ({takesTurns, scenario}) => (takesTurns === true ? CASES_LANE : scenario));
    for (const [name, targets] of byLane) {
      const plain = targets.map(({takesTurns: _, ...target}) => target);
      const lane = new Lane(order, plain, anyWorkOf, name === CASES_LANE ? this.firstCases : []);
      this.lanes.set(name, lane);
      if (isPart(spec, name)) {
        if (name === COST) this.costs = new CostTurns(spec);
        else this.turns = new ExperimentTurns(spec.baseline !== undefined && !isOwnBaseline(spec));
        continue;
      }
      const changed = [...changedBy(name), ...(callers.get(name)?.functions ?? [])];
      const share = ALL_SCENARIOS.find((one) => one.name === name)?.share;
      this.shares.add(name, {guess: lane.nextWork, measured: measuredWorkOf(name), changed, share});
    }
  }

  named(name: string): Lane {
    return must(this.lanes.get(name), 'each account has a lane');
  }

  /** The name of the lane to which a run belongs. */
  nameOf({scenario}: RunKey): string {
    return this.lanes.has(scenario) ? scenario : CASES_LANE;
  }

  /** Undefined: the campaign has no more runs. */
  take(): RunKey | undefined {
    const {costs, turns, shares} = this;
    return (
      (costs?.isDue(shares.work + (turns?.work ?? 0)) === true ? this.takeCost() : undefined) ??
      (turns?.isDue(shares.work) === true ? this.takePart() : undefined) ??
      this.takeLongRun() ??
      this.takePart() ??
      (costs?.hasEnded === false ? this.takeCost() : undefined)
    );
  }

  /** For a queue, which needs a result for each seed, also if that has nothing to compare. */
  takeCost(): RunKey | undefined {
    const run = this.costs && this.named(COST).take();
    if (run === undefined) this.costs?.learn(undefined);
    else this.costs?.take();
    return run;
  }

  /** What a line says about the experiments or the costs. */
  learn({experiments, cost, rule}: ResultLine, lane: string): void {
    if (lane === COST) this.costs?.learn(cost);
    else if (experiments !== undefined) this.turns?.learn(experiments, this.shares.work);
    else if (lane === EXPERIMENTS && isWithoutRun(rule)) this.turns = undefined;
  }

  private takePart(): RunKey | undefined {
    const run = this.turns && this.named(EXPERIMENTS).take();
    if (run === undefined) this.turns = undefined;
    this.turns?.take();
    return run;
  }

  private takeLongRun(): RunKey | undefined {
    const first = this.firstCases.shift();
    if (first !== undefined) return first;
    // Otherwise, experiments would keep a campaign from passing that had time for every scenario without them.
    const next = (): string | undefined => this.shares.next(this.needsEveryScenario ? this.turns?.work : 0);
    for (let name = next(); name !== undefined; name = next()) {
      const run = this.named(name).take();
      if (run !== undefined) return run;
      this.shares.remove(name);
    }
    return undefined;
  }
}
