// runs/guide/lanes.ts: which run of a guided campaign comes next, on one machine and in a queue: first the differential test and the
// costs, then the audits and cheap cases that execute the change, and then experiments in turns with the scenarios.
import {must} from '../../base/assert.ts';
import {isCasePath} from '../../base/case-path.ts';
import {groupBy} from '../../base/group-by.ts';
import {EXPERIMENTS} from '../../cluster/experiments/experiment-schema.ts';
import {COST} from '../../reports/baseline/cost-summary.ts';
import {DIFFERENTIAL} from '../../reports/baseline/differential-summary.ts';
import {ALL_SCENARIOS} from '../../scenarios/catalog.ts';
import {isWithoutRun} from '../jobs/job-result.ts';
import type {ResultLine} from '../output/result-line.ts';
import {type CampaignSpec, isOwnBaseline, isPart, PARTS, type RunKey, RunOrder} from '../spec.ts';
import {ExperimentTurns} from './experiment-turns.ts';
import {Lane} from './lane.ts';
import {PartCounter} from './part-counter.ts';
import {callersOf, type KnownCaller, measuredWorkOf, tableName} from './rare-functions.ts';
import {Shares} from './shares.ts';

/** The many shipped cases together get the share of one scenario. */
export const CASES_LANE = '';
const AUDIT = 'audit-';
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

/** The first runs of the audits that execute a changed function which few other runs do. */
function auditsForChange(spec: CampaignSpec, order: RunOrder, callers: ReadonlyMap<string, KnownCaller>): RunKey[] {
  const audits = spec.targets.filter(({scenario}) => scenario.startsWith(AUDIT) && callers.has(scenario));
  return audits.flatMap((target) => order.after(target, undefined) ?? []);
}

export class Lanes {
  readonly shares = new Shares();
  private readonly lanes = new Map<string, Lane>();
  private readonly firstRuns: RunKey[];
  private readonly needsEveryScenario: boolean;
  /** Absent: the campaign has no experiments, or no more. */
  private turns: ExperimentTurns | undefined;
  private readonly firstStage = new Map<string, PartCounter>();
  /** Batches of the differential test. */
  private beforeCostsCount: number;

  constructor(spec: CampaignSpec, {workOf, changedBy = () => []}: Priors) {
    const order = new RunOrder(spec);
    const callers = callersOf([...new Set(spec.baseline?.changed)]);
    const anyWorkOf = (run: RunKey): number =>
      isCasePath(run.scenario) || isPart(spec, run.scenario) ? CASE_WORK : workOf(run);
    // Of two releases, the costs are what a user asks for. Their other differences would end the job at once.
    this.beforeCostsCount = spec.baseline?.release === spec.baseline?.replaces ? Number.POSITIVE_INFINITY : 0;
    this.needsEveryScenario = spec.limits.requireAll ?? spec.limits.minRuns === undefined;
    this.firstRuns = [...auditsForChange(spec, order, callers), ...casesForChange(spec, order, callers)];
    const byLane = groupBy(spec.targets, ({takesTurns, scenario}) => (takesTurns === true ? CASES_LANE : scenario));
    for (const [name, targets] of byLane) {
      const plain = targets.map(({takesTurns: _, ...target}) => target);
      const lane = new Lane(order, plain, anyWorkOf, this.firstRuns);
      this.lanes.set(name, lane);
      if (isPart(spec, name)) {
        if (name === EXPERIMENTS) this.turns = new ExperimentTurns(spec.baseline !== undefined && !isOwnBaseline(spec));
        else this.firstStage.set(name, new PartCounter(spec.shard));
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
    const {turns, shares} = this;
    return (
      this.takeFirstStage() ??
      this.firstRuns.shift() ??
      (turns?.isDue(shares.work) === true ? this.takePart() : undefined) ??
      this.takeLongRun() ??
      (turns?.hasEnded === false ? this.takePart() : undefined)
    );
  }

  /** For a queue, which needs a result for each seed, also for a part beyond the last. */
  takeEmptyPart(): RunKey | undefined {
    return PARTS.reduce<RunKey | undefined>((run, name) => run ?? this.lanes.get(name)?.take(), undefined);
  }

  /** What a line says about the differential test, the costs or the experiments. */
  learn({differential, experiments, cost, rule}: ResultLine, lane: string): void {
    const partCount = differential?.titles.length ?? cost?.partCount ?? (isWithoutRun(rule) ? 0 : undefined);
    if (partCount !== undefined) this.firstStage.get(lane)?.learn(partCount);
    this.beforeCostsCount = Math.min(this.beforeCostsCount, differential?.beforeCostsCount ?? this.beforeCostsCount);
    if (experiments !== undefined) this.turns?.learn(experiments);
    else if (lane === EXPERIMENTS && isWithoutRun(rule)) this.turns = undefined;
  }

  private takeFirstStage(): RunKey | undefined {
    const areCostsDue = (this.firstStage.get(DIFFERENTIAL)?.nextIndex ?? 0) >= this.beforeCostsCount;
    for (const name of areCostsDue ? [COST, DIFFERENTIAL] : [DIFFERENTIAL, COST]) {
      const run = this.firstStage.get(name)?.take() === true ? this.named(name).take() : undefined;
      if (run !== undefined) return run;
    }
    return undefined;
  }

  private takePart(): RunKey | undefined {
    const run = this.turns && this.named(EXPERIMENTS).take();
    if (run === undefined) this.turns = undefined;
    this.turns?.take();
    return run;
  }

  private takeLongRun(): RunKey | undefined {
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
