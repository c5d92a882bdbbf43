// commands/campaign/guide/guided-queue.ts: the runs of a campaign on binaries, chosen by what earlier runs have reached.
// Guarantee: the same id and state give the same runs, with any number of threads, and also if the campaign is
// continued. A run is chosen with exactly the results up to GUIDE_AHEAD places before it, and only their lines count.
import {join} from 'node:path';
import {must} from '../../../base/assert.ts';
import {engineOf, releasesWithBinary} from '../../../history/engine.ts';
import {signatureOf} from '../../../history/findings/same-failure.ts';
import {isCasePath} from '../../../library/file/run-file.ts';
import {type Plan, releasesOf} from '../../../scenarios/plan.ts';
import {planOf} from '../../../scenarios/run-scenario.ts';
import {keyOfLine, type ResultLine} from '../output/result-line.ts';
import {folderOfRun} from '../output/result-store.ts';
import {jobOf, type LocalFiles} from '../queue/local-files.ts';
import type {Block} from '../queue/queue.ts';
import type {Job, JobResult} from '../runs/job.ts';
import {type CampaignSpec, type RunKey, RunOrder} from '../spec.ts';
import type {StoredPlan} from '../state/stored-plans.ts';
import {GUIDE_AHEAD} from './guide.ts';
import {jobWithPlan, KeptPlans} from './kept-plans.ts';
import {guessedWork, Shares} from './shares.ts';

export interface GuidedOptions {
  readonly spec: CampaignSpec;
  readonly local: LocalFiles;
  readonly out: string;
  /** From the state. Each runs once more, before new seeds of its scenario. */
  readonly stored: readonly StoredPlan[];
}

type Target = Omit<RunKey, 'seed'>;

/** Targets that share one account, with the last seed of each. */
interface Lane {
  readonly targets: {readonly target: Target; seed: number | undefined}[];
  readonly stored: StoredPlan[];
}

interface Chosen {
  readonly number: number;
  readonly run: RunKey;
  readonly job: Job;
  readonly lane: string;
  /** How many functions were known when it was chosen. Its line omits those. */
  readonly knownCount: number;
  isTaken: boolean;
}

/** The many shipped cases together get the share of one scenario. */
const CASES_LANE = '';
const CASE_WORK = 15_000;

export class GuidedQueue {
  private readonly options: GuidedOptions;
  private readonly order: RunOrder;
  private readonly changed: ReadonlySet<string>;
  private readonly kept: KeptPlans;
  private readonly shares = new Shares();
  private readonly lanes = new Map<string, Lane>();
  private readonly open: Chosen[] = [];
  private readonly lines = new Map<number, ResultLine>();
  /** Each function that has run, with its place in the order in which they were learned. */
  private readonly known = new Map<string, number>();
  private readonly signatures = new Set<string>();

  constructor(options: GuidedOptions) {
    const {spec, stored} = options;
    this.options = options;
    this.order = new RunOrder(spec);
    this.changed = new Set(spec.baseline?.changed);
    this.kept = new KeptPlans([...this.changed]);
    const releases = releasesWithBinary(engineOf(spec)) ?? [];
    const usable = stored.filter(({plan}) => releasesOf(plan).every((release) => releases.includes(release)));
    for (const {takesTurns, ...target} of spec.targets) {
      const name = takesTurns === true ? CASES_LANE : target.scenario;
      const lane = this.lanes.get(name) ?? this.addLane(name, target, usable);
      lane.targets.push({target, seed: undefined});
    }
  }

  private addLane(name: string, target: Target, usable: readonly StoredPlan[]): Lane {
    const {spec, local} = this.options;
    const changedIn = ({functions}: StoredPlan): string[] => functions.filter((one) => this.changed.has(one));
    const own = usable.filter(
      ({scenario}, index) => scenario === name && index % spec.shard.count === spec.shard.index - 1,
    );
    const lane = {targets: [], stored: own.toSorted((a, b) => changedIn(b).length - changedIn(a).length)};
    const first = jobOf(spec, {...target, seed: spec.seeds.first}, local);
    const guess = isCasePath(target.scenario) ? CASE_WORK : guessedWork(planOf(target.scenario, first));
    this.shares.add(name, guess, own.flatMap(changedIn));
    this.lanes.set(name, lane);
    return lane;
  }

  /** Each result of the campaign, also those of earlier attempts. */
  add(line: ResultLine): void {
    const number = this.order.numberOf(keyOfLine(line));
    if (number !== undefined) this.lines.set(number, line);
  }

  take(): Block | 'later' | 'never' {
    for (;;) {
      while (this.open.length < GUIDE_AHEAD && this.choose());
      const [first] = this.open;
      const line = first && this.lines.get(first.number);
      if (first === undefined || line === undefined) break;
      this.open.shift();
      this.lines.delete(first.number);
      this.learn(first, line);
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
  fieldsOf(run: RunKey, {functions = [], eventCount}: JobResult): Partial<ResultLine> {
    const {job, knownCount} = must(this.chosenAs(run), 'only runs in progress have a result');
    const isUnknown = (name: string): boolean => (this.known.get(name) ?? knownCount) >= knownCount;
    const keepsPlan = functions.some(isUnknown) && !isCasePath(run.scenario);
    return {
      eventCount,
      functions: functions.filter((name) => isUnknown(name) || this.changed.has(name)),
      ...(keepsPlan ? {plan: planOf(run.scenario, job)} : {}),
    };
  }

  private chosenAs(run: RunKey): Chosen | undefined {
    const number = this.order.numberOf(run);
    return this.open.find((one) => one.number === number);
  }

  /** False: the campaign has no more runs. */
  private choose(): boolean {
    for (let name = this.shares.next(); name !== undefined; name = this.shares.next()) {
      const lane = must(this.lanes.get(name), 'each account has a lane');
      const run = this.nextRunOf(lane);
      if (run === undefined) {
        this.shares.remove(name);
        continue;
      }
      const {spec, local, out} = this.options;
      const drawn = {...jobOf(spec, run, local), measuresCoverage: true};
      const plan: Plan | undefined = lane.stored.shift()?.plan ?? this.kept.vary(drawn);
      const job = plan === undefined ? drawn : jobWithPlan(drawn, plan, join(out, folderOfRun(run), 'run.json'));
      const number = must(this.order.numberOf(run), 'it is a run of this shard');
      this.open.push({number, run, job, lane: name, knownCount: this.known.size, isTaken: false});
      return true;
    }
    return false;
  }

  /** The targets of a lane take turns. */
  private nextRunOf({targets}: Lane): RunKey | undefined {
    for (let entry = targets.shift(); entry !== undefined; entry = targets.shift()) {
      const run = this.order.after(entry.target, entry.seed);
      if (run === undefined) continue;
      targets.push({target: entry.target, seed: run.seed});
      return run;
    }
    return undefined;
  }

  private learn({run, job, lane}: Chosen, {functions = [], eventCount = 0, findings = [], verdict}: ResultLine): void {
    const added = this.kept.reach(functions);
    for (const name of added) this.known.set(name, this.known.size);
    const changed = functions.filter((name) => this.changed.has(name));
    const signatureCount = this.signatures.size;
    if (verdict === 'violation') for (const finding of findings) this.signatures.add(signatureOf(finding));
    const hasNewFailure = this.signatures.size > signatureCount;
    this.shares.learn(lane, {work: eventCount, newFunctionCount: added.length, hasNewFailure, changed});
    // Variations of a failed run would mostly fail in the same way.
    if (verdict !== 'ok' || isCasePath(run.scenario) || added.length + changed.length === 0) return;
    this.kept.keep(run.scenario, {plan: planOf(run.scenario, job), functions: this.kept.notable(functions, added)});
  }
}
