// runs/comparison/experiment-job.ts: a part of the differential test, the costs or the experiments as one run of a campaign.
// So threads, shards and workers divide the parts as they do seeds, and a finding becomes a cause as any failed run does.

import {MissingProgram} from '../../base/input-error.ts';
import {RECORD_FILE} from '../../base/run-files.ts';
import {EXPERIMENTS} from '../../cluster/probes/experiments/experiment-schema.ts';
import {withCommit} from '../../explain/repeat/code-commit.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {identityOf, signatureOf} from '../../history/findings/same-failure.ts';
import {planFileOverride} from '../../history/overrides.ts';
import {encodeRunRecord} from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {COST} from '../../reports/baseline/cost-summary.ts';
import {DIFFERENTIAL, type DifferentialPart} from '../../reports/baseline/differential-summary.ts';
import {type CostPart, compareCosts} from '../baseline/cost/part.ts';
import {runBatch} from '../baseline/differential/part.ts';
import {makePart} from '../baseline/experiments/part.ts';
import type {PartSearch} from '../baseline/experiments/part-search.ts';
import {findingsOf, type PartSummary} from '../baseline/experiments/part-summary.ts';
import type {ExperimentsTask} from '../baseline/experiments/task.ts';
import {problemsOf} from '../baseline/runs/judge-pair.ts';
import type {SameSeedResult} from '../baseline/runs/same-seed.ts';
import {isAmong, nameOfFinding} from '../causes/names.ts';

/** Its fields of the result of a job. */
export interface PartRun extends Pick<RunRecord, 'verdict' | 'findings' | 'differences' | 'releases'> {
  readonly experiments?: PartSummary;
  readonly differential?: DifferentialPart;
  readonly cost?: CostPart;
  readonly simulatedUs: number;
  readonly eventCount: number;
  readonly operationCount: number;
  readonly record?: string;
  readonly digest?: string;
  readonly twin?: SameSeedResult | undefined;
}

function requireBaseline({needsBaseline, baseline}: ExperimentsTask): void {
  if (needsBaseline === true && baseline === undefined)
    throw new MissingProgram('experiments need the baseline: give each worker that build with --baseline PATH');
}

const acceptsOf =
  ({accepted}: ExperimentsTask) =>
  (finding: Finding): boolean =>
    isAmong(nameOfFinding(finding, EXPERIMENTS), accepted);

/** The run has the verdict and the record of the finding that the search shows. */
function runOf(task: ExperimentsTask, {totals, shown, changed, old}: PartSearch): PartRun {
  const {simulatedUs, eventCount, operationCount} = totals;
  const common = {releases: [task.build.release], simulatedUs, eventCount, operationCount};
  if (shown === undefined) return {...common, verdict: 'ok', findings: []};
  const {record} = shown;
  // No seed draws this plan, so commands that repeat it must name the file.
  const overrides = [planFileOverride(RECORD_FILE, record.plan), ...(record.overrides ?? [])];
  const saved = {record: encodeRunRecord(withCommit({...record, overrides})), digest: record.digest};
  if (changed.includes(shown)) return {...common, ...saved, verdict: 'ok', findings: [], twin: {effect: 'behaviour'}};
  const verdicts = problemsOf(record)
    .map(signatureOf)
    .map((signature) => [signature, old.has(signature) ? 'old' : 'new'] as const);
  const {verdict, findings, differences} = record;
  const twin = task.baseline && {verdicts: Object.fromEntries(verdicts)};
  return {...common, ...saved, verdict, findings, differences, twin};
}

/** Throws InputError. */
export function runPart(scenario: string, task: ExperimentsTask, seed: number): PartRun {
  requireBaseline(task);
  if (scenario === COST) {
    // No check looks at its members, so it has no finding.
    const totals = {simulatedUs: 0, eventCount: 0, operationCount: 0};
    return {releases: [task.build.release], ...totals, verdict: 'ok', findings: [], cost: compareCosts(task, seed)};
  }
  if (scenario === DIFFERENTIAL) {
    const {part, search, fixed} = runBatch(task, seed, acceptsOf(task));
    const run = runOf(task, search);
    const twin = fixed.length === 0 ? run.twin : {...run.twin, fixed: fixed.map(identityOf)};
    return {...run, twin, differential: {...part, comment: findingsOf(search).comment}};
  }
  const {summary, search} = makePart(task, seed, acceptsOf(task));
  return {...runOf(task, search), experiments: summary};
}
