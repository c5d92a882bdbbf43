// commands/campaign/queue/planned-order.ts: the order in which the runs of a campaign go into the queue of many machines.
import {must} from '../../../base/assert.ts';
import {guessedWork} from '../../../runs/guide/guessed-work.ts';
import {Lanes} from '../../../runs/guide/lanes.ts';
import {keyOfLine, type ResultLine} from '../../../runs/output/result-line.ts';
import {type CampaignSpec, isGuided, type RunKey, RunOrder} from '../../../runs/spec.ts';
import {planOf} from '../../../scenarios/run-scenario.ts';

/** Each run comes once. */
export class PlannedOrder {
  /** How many runs it has returned. */
  takenCount = 0;
  private readonly order: RunOrder;
  private readonly lanes: Lanes | undefined;

  constructor(spec: CampaignSpec) {
    this.order = new RunOrder(spec);
    // One guess for each scenario, because the coordinator could not draw the plans of all workers.
    const guesses = new Map<string, number>();
    const workOf = ({scenario, seed, release}: RunKey): number => {
      const overrides = [
        ...spec.overrides,
        ...(release === undefined ? [] : [{path: 'cluster.release', value: release}]),
      ];
      const work = guesses.get(scenario) ?? guessedWork(planOf(scenario, {seed, overrides}));
      guesses.set(scenario, work);
      return work;
    };
    this.lanes = isGuided(spec) ? new Lanes(spec, {workOf}) : undefined;
  }

  get leftCount(): number {
    return this.order.count - this.takenCount;
  }

  /** The number of the next run, while some are left. */
  take(): number {
    const number = this.takenCount++;
    if (this.lanes === undefined) return number;
    const run = must(this.lanes.take() ?? this.lanes.takeEmptyPart(), 'the lanes have every run');
    return must(this.order.numberOf(run), 'it is a run of this shard');
  }

  learn(line: ResultLine): void {
    const {eventCount = 0, calls = {}} = line;
    this.lanes?.learn(line, keyOfLine(line).scenario);
    this.lanes?.shares.learn(this.lanes.nameOf(keyOfLine(line)), {work: eventCount, calls});
  }
}
