// explain/variants.ts: "what makes it pass": the small run with one change, with 20 seeds each.

import {bugLabel, listed} from '../reports/format.ts';
import type {Variant} from '../reports/story.ts';
import {KNOWN_BUGS} from '../scenarios/known-bugs/catalogue.ts';
import type {Plan} from '../scenarios/plan.ts';
import type {Diagnosis, FailedRun} from './failure.ts';
import {FailureTrials, findingLike, findingsOf, mainFinding, without} from './failure.ts';
import type {KnownCause} from './prove-cause.ts';
import {MANY_OPERATIONS, withKills} from './shrink-plan.ts';
import {faultWords} from './words.ts';

/** If fewer runs fail with the bug, it can be chance that none fails without it. */
export const FAILING_MIN = 6;
/** Runs of each row, and more of them if the failure is rare: then 0 of 20 would prove little. */
const SEEDS = 20;
const SEEDS_OF_RARE = 160;
/** Faults that are removed one at a time. */
const FAULTS_MAX = 3;

type Fails = (seed: number) => boolean;

/** The rows, the unchanged run first. They count this failure, not those of other bugs. Rows that change nothing are omitted. */
export function variantsOf({plan, seed, finding}: FailedRun, failure: Diagnosis, hasTime: () => boolean): Variant[] {
  const run =
    (changed: Plan): Fails =>
    (at) =>
      findingLike(finding, findingsOf(changed, {seed: at, plant: failure.plant})) !== undefined;
  /** `before`: what the first runs gave. */
  const count = (fails: Fails, seeds: number, before = {failed: 0, runs: 0}): Pick<Variant, 'failed' | 'runs'> => {
    let {failed, runs} = before;
    // The seed of the small run first, then others.
    for (; runs < seeds && (runs === 0 || hasTime()); runs++) if (fails(runs === 0 ? seed : runs)) failed++;
    return {failed, runs};
  };
  let counted = count(run(plan), SEEDS);
  while (counted.failed < FAILING_MIN && counted.runs < SEEDS_OF_RARE && hasTime())
    counted = count(run(plan), counted.runs + SEEDS, counted);
  const seeds = counted.runs;
  const unchanged = {change: 'unchanged', note: '', ...counted};
  if (unchanged.runs < SEEDS) return [];
  const rows: Variant[] = [];
  const {cure} = failure;
  if (cure !== undefined) {
    let isClean = true;
    const fails: Fails = (at) => {
      const cured = findingsOf(plan, {seed: at, ...without(failure)});
      isClean &&= mainFinding(cured) === undefined;
      return findingLike(finding, cured) !== undefined;
    };
    const change = cure.kind === 'fixes' ? `with ${fixText(cure.ids)} fixed` : 'without the deliberate defect';
    rows.push({change, note: 'the cause', ...count(fails, seeds), isClean});
  }
  for (const {change, plan: changed} of otherPlans(plan)) {
    if (!hasTime()) break;
    rows.push({change, note: '', ...count(run(changed), seeds)});
  }
  // A change that matters at least halves the number of failures. A row that ran out of time proves nothing.
  return [unchanged, ...rows.filter(({failed, runs}) => runs === unchanged.runs && failed * 2 <= unchanged.failed)];
}

/** Time that is left after the failure. */
const REST_US = 50_000;
/** Shares of the time after the failure that are kept, the smallest first. */
const RESTS = [0, 0.25];

/**
 * The run without the requests after its failure. The shrinker keeps them, because a longer run fails with more seeds. Returns the run itself if too few
 * seeds of the short one fail for a proof.
 */
export function untilFailure(run: FailedRun, failure: Diagnosis, hasTime: () => boolean): FailedRun {
  const endUs = (run.finding.atUs ?? run.plan.safetyUs) + REST_US;
  const restUs = run.plan.safetyUs - endUs;
  if (run.record.statistics.operationCount <= MANY_OPERATIONS || restUs <= 0) return run;
  for (const share of RESTS) {
    const short = endingAt(endUs + Math.round(restUs * share), run, failure, hasTime);
    if (short !== undefined) return short;
  }
  return run;
}

/** Undefined: the shorter run saves little, or it fails too rarely. */
function endingAt(safetyUs: number, run: FailedRun, failure: Diagnosis, hasTime: () => boolean): FailedRun | undefined {
  const {record, seed, plant} = run;
  const plan = {...run.plan, safetyUs, faults: run.plan.faults.filter(({atUs}) => atUs < safetyUs)};
  const trials = new FailureTrials(run, failure);
  const short = hasTime() ? trials.repeat(plan, seed) : undefined;
  const found = short && trials.findingIn(short);
  if (short === undefined || found === undefined || short.operations.length * 2 > record.operations.length)
    return undefined;
  let failed = 0;
  for (let at = 1; at < SEEDS_OF_RARE && failed < FAILING_MIN && hasTime(); at++)
    if (findingLike(found, findingsOf(plan, {seed: at, plant})) !== undefined) failed++;
  return failed < FAILING_MIN ? undefined : {...run, plan, record: short, finding: found};
}

/** The runs that confirmed a known bug as the cause. */
export const confirmingRuns = ({variations: runs, failing, isProven}: KnownCause): Variant[] => [
  {change: 'unchanged', failed: failing, runs, note: ''},
  ...(isProven ? [{change: 'with the known bug fixed', failed: 0, runs, note: 'the cause'}] : []),
];

const fixText = (ids: readonly string[]): string =>
  listed(ids.map((id) => bugLabel(id) ?? `"${KNOWN_BUGS.get(id)?.title}"`));

/** The row that shows whether an upgrade fails only if members joined as learners. */
export const WITHOUT_LEARNERS = 'with voters in place of learners';

/** Members join as voters; undefined: no learner was promoted. */
function withoutLearners({steps, ...rest}: Plan): Plan | undefined {
  const changed = steps.flatMap((step): Plan['steps'][number][] => {
    if (step.kind === 'promote') return [];
    return step.kind === 'add' ? [{...step, learner: false}] : [step];
  });
  return changed.length === steps.length ? undefined : {...rest, steps: changed};
}

function otherPlans(plan: Plan): {readonly change: string; readonly plan: Plan}[] {
  const {faults} = plan;
  const voters = withoutLearners(plan);
  const fewer = faults.slice(0, FAULTS_MAX).map((fault, index) => ({
    change: `without the ${faultWords(fault.kind)}${faults.some((one) => one !== fault && one.kind === fault.kind) ? ` (fault ${index + 1})` : ''}`,
    plan: {...plan, faults: faults.filter((_, at) => at !== index)},
  }));
  const killed = withKills(plan);
  const kill = killed === undefined ? [] : [{change: 'with kill -9 instead of the power cut', plan: killed}];
  return [...(voters === undefined ? [] : [{change: WITHOUT_LEARNERS, plan: voters}]), ...kill, ...fewer];
}
