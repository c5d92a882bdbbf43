// runs/schedule/parts.ts: which parts of the differential test, the costs and the experiments exist, and which can begin.
// Costs and experiments take their actions from batches of the differential test. A part whose batches have not ended would run
// them a second time, so it lets other work go first.
import {EXPERIMENTS} from '../../cluster/probes/experiments/experiment-schema.ts';
import {COST} from '../../reports/baseline/cost-summary.ts';
import {batchCountFor, DIFFERENTIAL} from '../../reports/baseline/differential-summary.ts';
import {isWithoutRun} from '../jobs/job-result.ts';
import {keyOfLine, type ResultLine} from '../output/result-line.ts';
import {type CampaignSpec, isPart, partIndexOf, type RunKey, scenariosOf} from '../spec.ts';

export class Parts {
  private readonly spec: CampaignSpec;
  /** Of all shards together. Only results tell them. */
  private readonly counts = new Map<string, number>();
  private readonly endedBatches = new Set<number>();
  private beforeCostsCount = Number.POSITIVE_INFINITY;

  constructor(spec: CampaignSpec) {
    const {seeds, baseline} = spec;
    const seedCount = (seeds.last ?? Number.POSITIVE_INFINITY) - seeds.first + 1;
    this.spec = spec;
    this.counts.set(DIFFERENTIAL, scenariosOf(spec).includes(DIFFERENTIAL) ? seedCount : 0);
    // The costs of two releases are those of a fixed list of actions.
    if (baseline?.release !== baseline?.replaces) this.beforeCostsCount = 0;
  }

  learn(line: ResultLine): void {
    const run = keyOfLine(line);
    if (!isPart(this.spec, run.scenario)) return;
    const {differential, cost, experiments, rule} = line;
    const count = isWithoutRun(rule) ? 0 : (differential?.titles.length ?? cost?.partCount ?? experiments?.partCount);
    if (count !== undefined) this.counts.set(run.scenario, Math.min(count, this.countOf(run.scenario)));
    if (run.scenario === DIFFERENTIAL) this.endedBatches.add(partIndexOf(this.spec, run));
    this.beforeCostsCount = Math.min(this.beforeCostsCount, differential?.beforeCostsCount ?? this.beforeCostsCount);
  }

  /** True for any run that is no part. */
  canBegin(run: RunKey): boolean {
    if (!isPart(this.spec, run.scenario)) return true;
    const index = partIndexOf(this.spec, run);
    if (index >= this.countOf(run.scenario)) return false;
    if (run.scenario === COST) return this.haveEnded(this.beforeCostsCount);
    return run.scenario !== EXPERIMENTS || this.haveEnded(batchCountFor(index));
  }

  private countOf(scenario: string): number {
    return this.counts.get(scenario) ?? Number.POSITIVE_INFINITY;
  }

  /** Of the first batches, those of this shard. */
  private haveEnded(batchCount: number): boolean {
    const {shard} = this.spec;
    let missing = shard.index - 1;
    while (this.endedBatches.has(missing)) missing += shard.count;
    return missing >= Math.min(batchCount, this.countOf(DIFFERENTIAL));
  }
}
