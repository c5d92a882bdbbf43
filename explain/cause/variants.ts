// explain/cause/variants.ts: the table "what makes it pass": the runs of the proof, and the same seeds with other changes.

import {isDeepStrictEqual} from 'node:util';
import {DEFAULTS} from '../../base/defaults.ts';
import {bugLabel, listed} from '../../reports/format.ts';
import {THE_CAUSE} from '../../reports/story/cause-text.ts';
import type {Variant} from '../../reports/story/story.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {validPlan} from '../../scenarios/plan/valid-plan.ts';
import type {Budget} from '../repeat/budget.ts';
import {costOf} from '../repeat/budget.ts';
import {withKills} from '../shrink/plan-changes.ts';
import {faultWords} from '../story/words.ts';
import type {Cure, FailedRun} from './failure.ts';
import {planRepeatable} from './plan-runs.ts';
import type {Comparison, Sample, Verdict} from './proof.ts';
import {compare, explains, FAILING_WANTED} from './proof.ts';

/** The most events that are spent on a row other than the proof. Those of a short run of binaries are mostly expensive starts. */
const ROW_COST_MAX = {model: 160_000, binary: 20_000};
/** Faults that are removed one at a time. */
const FAULTS_MAX = 3;

/** A row is shown if all its runs were made, and the change prevents most failures. */
const isUseful = (changed: Comparison, sample: Sample): boolean =>
  sample.failing.length >= FAILING_WANTED && changed.runs === sample.runs && explains(changed, sample);

/** The table of a verdict: the unchanged run, the run without the cause, and `more`. Empty: no change explains anything. */
export function variantsOf(
  {diagnosis: {cure, certainty}, sample, cured}: Verdict,
  more: readonly Variant[] = [],
): Variant[] {
  const rows = [...more];
  if (cure !== undefined && cured !== undefined && isUseful(cured, sample)) {
    const {runs, failing, isClean} = cured;
    const note = certainty === 'proven' && failing.length === 0 ? THE_CAUSE : '';
    rows.unshift({change: cureText(cure), note, failed: failing.length, runs, isClean});
  }
  const unchanged = {change: 'unchanged', note: '', failed: sample.failing.length, runs: sample.runs};
  return rows.length === 0 ? [] : [unchanged, ...rows];
}

/** The changes of the plan, such as one fault less, with which the sample of the run passes. */
export async function planVariants(run: FailedRun, sample: Sample, budget: Budget): Promise<Variant[]> {
  if (sample.failing.length < FAILING_WANTED || sample.runs * costOf(run.record) > ROW_COST_MAX[run.engine.program])
    return [];
  const rows: Variant[] = [];
  for (const {change, plan} of otherPlans(run.plan)) {
    const changed = await compare(planRepeatable({...run, plan}), {}, sample, budget);
    if (isUseful(changed, sample)) rows.push({change, note: '', failed: changed.failing.length, runs: changed.runs});
  }
  return rows;
}

function cureText(cure: Cure): string {
  if (cure.kind === 'no-defect') return 'without the deliberate defect';
  if (cure.kind === 'fixes') return `with ${fixText(cure.ids)} fixed`;
  return cure.change === undefined ? `on ${cure.release}` : `with that change of ${cure.release}`;
}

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
  const kill =
    killed === undefined || isDeepStrictEqual(killed, plan)
      ? []
      : [{change: 'with kill -9 instead of the power cut', plan: killed}];
  const learners = voters === undefined ? [] : [{change: WITHOUT_LEARNERS, plan: voters}];
  return [...learners, ...kill, ...fewer, ...withoutSnapshots(plan)].filter((row) => validPlan(row.plan) !== undefined);
}

/** With etcd's default, a small run has no snapshot. */
function withoutSnapshots(plan: Plan): {readonly change: string; readonly plan: Plan}[] {
  const {snapshotCount, snapshotCatchUpEntries} = DEFAULTS.cluster;
  if (plan.cluster.snapshotCount >= snapshotCount) return [];
  const cluster = {...plan.cluster, snapshotCount, snapshotCatchUpEntries};
  return [{change: `without a snapshot every ${plan.cluster.snapshotCount} entries`, plan: {...plan, cluster}}];
}
