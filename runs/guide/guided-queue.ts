// runs/guide/guided-queue.ts: the runs of a guided campaign on one machine, chosen by what earlier runs have reached.
// Guarantee: the same id and state give the same runs, with any number of threads, and also if the campaign is
// continued. A run is chosen with exactly the results up to a fixed number of places before it, and only their lines count.

import {join} from 'node:path';
import {must} from '../../base/assert.ts';
import {isCasePath} from '../../base/case-path.ts';
import {groupBy} from '../../base/group-by.ts';
import {RECORD_FILE} from '../../base/run-files.ts';
import {engineOf, releasesWithBinary} from '../../history/engine.ts';
import {releasesOf} from '../../scenarios/plan/plan.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import type {Job} from '../jobs/job.ts';
import {isWithoutRun, type JobResult} from '../jobs/job-result.ts';
import {jobOf, type LocalFiles} from '../local-files.ts';
import {keyOfLine, type ResultLine} from '../output/result-line.ts';
import {folderOfRun} from '../output/result-store.ts';
import type {Block} from '../queue.ts';
import {type CampaignSpec, type RunKey, RunOrder} from '../spec.ts';
import type {StoredPlan} from '../state/stored-plans.ts';
import {guessedWork} from './guessed-work.ts';
import {Guide, jobWithPlan, reachedBy} from './guide.ts';
import {CASES_LANE, Lanes} from './lanes.ts';

export interface GuidedOptions {
  readonly spec: CampaignSpec;
  readonly local: LocalFiles;
  readonly out: string;
  /** From the state. Each runs once more, before new seeds of its scenario. */
  readonly stored: readonly StoredPlan[];
}

/** In the output folder; see ExperimentsTask. */
const SHARED_FOLDER = 'reached';

interface Chosen {
  readonly number: number;
  readonly run: RunKey;
  readonly job: Job;
  readonly lane: string;
  /** How many functions were known when it was chosen: in its lane, which its line omits, and in all. */
  readonly laneKnownCount: number;
  readonly knownCount: number;
  readonly situationCount: number;
  isTaken: boolean;
}

/** A run is chosen when the run this number of places before it has ended, with any number of threads. So no more run at once. */
const AHEAD_MAX = 16;

/** A short campaign has only a few dozen runs, so it must learn from the first ones. A long one can use more threads. */
const aheadAfter = (learnedCount: number): number => Math.min(AHEAD_MAX, 4 + Math.floor(learnedCount / 3));

export class GuidedQueue {
  private readonly options: GuidedOptions;
  private readonly order: RunOrder;
  private readonly changed: ReadonlySet<string>;
  private readonly guide = new Guide();
  private readonly lanes: Lanes;
  /** The plans of the state that have not run yet, by lane. */
  private readonly stored: ReadonlyMap<string, StoredPlan[]>;
  private readonly open: Chosen[] = [];
  private readonly lines = new Map<number, ResultLine>();
  private learnedCount = 0;

  constructor(options: GuidedOptions) {
    const {spec, stored, local} = options;
    this.options = options;
    this.order = new RunOrder(spec);
    this.changed = new Set(spec.baseline?.changed);
    const releases = releasesWithBinary(engineOf(spec)) ?? [];
    const usable = stored.filter(({plan}) => releasesOf(plan).every((release) => releases.includes(release)));
    const changedIn = ({functions}: StoredPlan): string[] => functions.filter((one) => this.changed.has(one));
    const own = usable.filter((_, index) => index % spec.shard.count === spec.shard.index - 1);
    const sorted = own.toSorted((a, b) => changedIn(b).length - changedIn(a).length);
    this.stored = groupBy(sorted, ({scenario}) => scenario);
    this.lanes = new Lanes(spec, {
      workOf: (run) => guessedWork(planOf(run.scenario, jobOf(spec, run, local))),
      changedBy: (lane) => this.stored.get(lane)?.flatMap(changedIn) ?? [],
    });
  }

  /** Each result of the campaign, also those of earlier attempts. */
  add(line: ResultLine): void {
    const number = this.order.numberOf(keyOfLine(line));
    if (number !== undefined) this.lines.set(number, line);
  }

  take(): Block | 'later' | 'never' {
    for (;;) {
      while (this.open.length < aheadAfter(this.learnedCount) && this.choose());
      const [first] = this.open;
      const line = first && this.lines.get(first.number);
      if (first === undefined || line === undefined) break;
      this.open.shift();
      this.lines.delete(first.number);
      this.learn(first, line);
      this.learnedCount++;
    }
    const next = this.open.find(({number, isTaken}) => !isTaken && !this.lines.has(number));
    if (next === undefined) return this.open.length === 0 ? 'never' : 'later';
    next.isTaken = true;
    return {id: String(next.number), runs: [next.run]};
  }

  /** Undefined: the run is not in progress. */
  jobOf(run: RunKey): Job | undefined {
    return this.chosenAs(run)?.job;
  }

  /** What the line of a run in progress needs in addition. */
  fieldsOf(run: RunKey, result: JobResult): Partial<ResultLine> {
    const {functions, blocks, situations: all} = reachedBy(result);
    const {eventCount, calls = {}, faulted = []} = result;
    const {job, lane, knownCount, laneKnownCount, situationCount} = must(
      this.chosenAs(run),
      'only runs in progress have a result',
    );
    const isNew = (name: string): boolean => (this.guide.functions.get(name) ?? knownCount) >= knownCount;
    const situations = all.filter((name) => (this.guide.situations.get(name) ?? situationCount) >= situationCount);
    const {known} = this.lanes.named(lane);
    const isNewInLane = (name: string): boolean => (known.get(name) ?? laneKnownCount) >= laneKnownCount;
    const keepsPlan = functions.some(isNew) && !isCasePath(run.scenario);
    return {
      eventCount,
      functions: functions.filter((name) => isNewInLane(name) || this.changed.has(name)),
      ...(Object.keys(calls).length > 0 ? {calls} : {}),
      ...(blocks.length > 0 ? {blocks} : {}),
      ...(situations.length > 0 ? {situations} : {}),
      ...(faulted.length > 0 ? {faulted} : {}),
      ...(keepsPlan ? {plan: planOf(run.scenario, job)} : {}),
    };
  }

  private chosenAs(run: RunKey): Chosen | undefined {
    const number = this.order.numberOf(run);
    return this.open.find((one) => one.number === number);
  }

  /** False: the campaign has no more runs. */
  private choose(): boolean {
    const run = this.lanes.take();
    if (run === undefined) return false;
    const lane = this.lanes.nameOf(run);
    const {spec, local, out} = this.options;
    const {guide} = this;
    const drawn = {
      ...jobOf(spec, run, {...local, sharedFolder: join(out, SHARED_FOLDER)}),
      wantLogs: true,
      counted: spec.baseline?.changed,
      diff: spec.baseline?.diff,
    };
    const plan = this.stored.get(lane)?.shift()?.plan;
    const job = guide.measured(
      plan === undefined ? drawn : jobWithPlan(drawn, plan, join(out, folderOfRun(run), RECORD_FILE)),
    );
    const number = must(this.order.numberOf(run), 'it is a run of this shard');
    const counts = {
      knownCount: guide.functions.size,
      situationCount: guide.situations.size,
      laneKnownCount: this.lanes.named(lane).known.size,
    };
    this.open.push({number, run, job, lane, ...counts, isTaken: false});
    return true;
  }

  private learn({lane}: Chosen, line: ResultLine): void {
    const {functions = [], eventCount = 0, calls = {}, situations = [], blocks = []} = line;
    this.lanes.learn(line, lane);
    const own = this.lanes.named(lane);
    own.learn({couldRun: !isWithoutRun(line.rule)});
    // Each shipped case has its own needs.
    if (lane !== CASES_LANE && own.cannotRun) this.lanes.shares.remove(lane);
    const {known} = own;
    for (const name of functions) if (!known.has(name)) known.set(name, known.size);
    this.guide.learn({functions, situations, blocks});
    this.lanes.shares.learn(lane, {work: eventCount, calls});
  }
}
