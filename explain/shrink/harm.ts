// explain/shrink/harm.ts: a broken rule of raft means little to a user. The small run continues until a client notices something: a lost write, a
// stale read, a member that exited.
import {checkNamed} from '../../history/findings/checks.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {NO_WEIGHTS} from '../../scenarios/search/draw.ts';
import type {Diagnosis, FailedRun} from '../cause/failure.ts';
import {failedRunIn, isHidden} from '../cause/failure.ts';
import {hasSameCause} from '../cause/plan-runs.ts';
import type {Budget} from '../repeat/budget.ts';
import {runExperiment} from '../repeat/experiments.ts';
import {lostWriteIn} from '../story/lost-write.ts';
import {FailureTrials, sameFinding} from './failure-trials.ts';
import {withLittleTraffic, withSlowFsync} from './plan-changes.ts';
import {withMovesBefore} from './plan-moves.ts';
import {MANY_OPERATIONS} from './shrink-plan.ts';

/** Requests per second, with reads, so that clients can notice what is missing. */
const RATE = 20;
const HARM_SEEDS = 5;
const CRASH_SEEDS = 12;
const READ_SEEDS = 16;
/** The shortest of these runs with the read is shown. */
const READS_WANTED = 3;
/** A fault waits until clients have written something. */
const FAULTS_AT_US = [3_000_000, 6_000_000, 9_000_000];
const FAULT_US = 100_000;
const AFTER_US = 1_000_000;
/** For the end of a run that stopped at its finding before. */
const LATER_EVENTS = 5_000;

/** Members that exit or a cluster that does not recover are bad, but wrong data is worse. */
const isUnavailable = (check: string): boolean => ['exit', 'outage'].includes(checkNamed(check).harm);

const seedsTo = (last: number): number[] => Array.from({length: last}, (_, at) => at + 1);

/**
 * A run that breaks the same rule, continues, and harms a client for the same known reason; undefined: none that was tried does. Wrong data is preferred.
 * Its finding is the harm, and it keeps the broken rule. `original`: it has the faults that `run` no longer needs to break the rule.
 */
export function findHarm(
  run: FailedRun,
  original: FailedRun,
  failure: Diagnosis,
  budget: Budget,
): FailedRun | undefined {
  let found: FailedRun | undefined;
  for (const next of harmfulRuns(run, [...harmfulPlans(run, original)], budget)) {
    // An exit next to wrong data would stay in the small case, and has no part in its story.
    const isWorst = !next.record.findings.some(({kind, check}) => kind === 'violation' && isUnavailable(check));
    const isBetter = found === undefined || (isUnavailable(found.finding.check) && !isUnavailable(next.finding.check));
    if (!(isWorst || isBetter) || !hasSameCause(next, failure)) continue;
    if (isWorst) return next;
    found = next;
  }
  return found;
}

/**
 * The small run of an unknown cause, continued until a client notices something, if that happens soon. Its finding stays the broken rule: nothing else says
 * what is wrong. It gets no new faults, because no experiment could show that their harm has the same cause.
 */
export function withLaterHarm(run: FailedRun, budget: Budget): FailedRun {
  const {plan, seed, record} = run;
  const own = failedRunIn(record, plan)?.finding;
  if (own !== undefined && !isHidden(own)) return {...run, kept: own};
  const [next] = harmfulRuns(
    run,
    [seed, ...seedsTo(HARM_SEEDS)].map((one) => [plan, one]),
    budget,
    LATER_EVENTS + 2 * record.statistics.eventCount,
  );
  if (next === undefined) return run;
  const safetyUs = Math.min(plan.safetyUs, (next.finding.atUs ?? plan.safetyUs) + FAULT_US);
  const short = {...withMovesBefore(plan, safetyUs), safetyUs};
  const [shown = next] = safetyUs < plan.safetyUs ? harmfulRuns(run, [[short, next.seed]], budget) : [];
  const isSmall = shown.record.operations.length <= Math.max(MANY_OPERATIONS, 2 * record.operations.length);
  return isSmall && shown.kept !== undefined ? {...shown, finding: shown.kept, kept: shown.finding} : run;
}

/** Those of the runs that have the finding of `run`, and then one that clients notice. */
function* harmfulRuns(
  {engine, plant, finding}: FailedRun,
  plans: readonly (readonly [Plan, seed: number])[],
  budget: Budget,
  untilEvent?: number,
): Generator<FailedRun> {
  const experiments = plans.map(([plan, seed]) => ({
    engine,
    plan: {...plan, continues: true},
    seed,
    plant,
    untilEvent,
  }));
  for (const experiment of experiments) {
    if (budget.isSpent) return;
    const {record} = runExperiment(experiment);
    const next = record.statistics.eventCount === untilEvent ? undefined : failedRunIn(record, experiment.plan);
    const kept = sameFinding(finding, record);
    if (next !== undefined && kept !== undefined && !isHidden(next.finding)) yield {...next, kept};
  }
}

/** The cheapest first: crashes of all members, the plan as it is, the plan with reads and writes, the original one. */
function* harmfulPlans({plan, seed}: FailedRun, original: FailedRun): Generator<readonly [Plan, seed: number]> {
  const reading = withLittleTraffic(plan, RATE);
  for (const kind of ['power-off', 'kill'] as const) {
    const isUsed = original.plan.faults.some((fault) => ('how' in fault ? fault.how : fault.kind).startsWith(kind));
    if (!isUsed || plan.steps.length > 0) continue;
    for (const times of [FAULTS_AT_US.slice(0, 1), FAULTS_AT_US]) {
      const faults = times.map((atUs) => ({kind, atUs, durationUs: FAULT_US, target: {who: 'all' as const}}));
      const crash = {...reading, faults, safetyUs: Math.max(...times) + AFTER_US};
      for (const other of seedsTo(CRASH_SEEDS)) yield [withSlowFsync(crash) ?? crash, other];
    }
  }
  yield [plan, seed];
  for (const other of seedsTo(HARM_SEEDS)) yield [{...reading, safetyUs: plan.safetyUs + AFTER_US}, other];
  if (original.plan !== plan) yield [original.plan, original.seed];
  for (const other of seedsTo(CRASH_SEEDS)) yield [original.plan, other];
}

/** If a write is lost, a run like this one in which a client then reads its key. Else, or if there is none, the run itself. */
export function withMissedRead(run: FailedRun, failure: Diagnosis, budget: Budget): FailedRun {
  const lost = lostWriteIn(run.record, run.finding);
  if (lost === undefined || lost.read !== undefined) return run;
  // Further traffic would disturb the timing that the repetitions were fitted to.
  if (run.plan.repeat !== undefined) return run;
  const trials = new FailureTrials(run, failure, {addsHarm: true});
  const {traffic} = run.plan;
  // After the safety phase, clients write before they read. So it must last until the members serve again.
  const faults = run.plan.faults.map((fault) =>
    fault.kind === 'power-off' ? {...fault, durationUs: Math.min(fault.durationUs, FAULT_US)} : fault,
  );
  const safetyUs = Math.max(run.plan.safetyUs, ...faults.map(({atUs}) => atUs + AFTER_US));
  const weights = {...NO_WEIGHTS, put: 1, get: 1};
  for (const factor of [1, 2, 4, 8]) {
    const reading = {...traffic, weights, keyCount: 1, operationsPerSecond: traffic.operationsPerSecond * factor};
    const plan = {...run.plan, continues: true, faults, safetyUs: safetyUs + AFTER_US, traffic: reading};
    const found: FailedRun[] = [];
    for (const seed of seedsTo(READ_SEEDS)) {
      const record = !budget.isSpent && found.length < READS_WANTED ? trials.repeat(plan, seed) : undefined;
      const next = record && trials.failedRun(plan, record);
      if (next !== undefined && hasMissedRead(next)) found.push(next);
    }
    const [shortest] = found.toSorted((a, b) => a.record.operations.length - b.record.operations.length);
    if (shortest === undefined) continue;
    const withRead = untilRead(shortest, trials);
    // Clients of a member that rejects all writes repeat them until the run ends. One read is not worth hundreds of requests.
    const operationsMax = Math.max(MANY_OPERATIONS, 2 * run.record.operations.length);
    return withRead.record.operations.length <= operationsMax ? withRead : run;
  }
  return run;
}

/** Without the traffic after the read that misses the write. */
function untilRead(run: FailedRun, trials: FailureTrials): FailedRun {
  const readUs = lostWriteIn(run.record, run.finding)?.read?.callUs ?? run.plan.safetyUs;
  const plan = {...withMovesBefore(run.plan, readUs), safetyUs: Math.min(run.plan.safetyUs, readUs + FAULT_US)};
  const record = trials.repeat(plan, run.seed);
  const next = record && trials.failedRun(plan, record);
  return next !== undefined && hasMissedRead(next) ? next : run;
}

const hasMissedRead = ({record, finding}: FailedRun): boolean => lostWriteIn(record, finding)?.read !== undefined;
