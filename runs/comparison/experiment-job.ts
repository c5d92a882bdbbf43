// runs/comparison/experiment-job.ts: a part of the experiments as one run of a campaign. So threads, shards and workers
// divide the parts as they do seeds, and a finding becomes a cause as any failed run does.

import {MissingProgram} from '../../base/input-error.ts';
import {RECORD_FILE} from '../../base/run-files.ts';
import {EXPERIMENTS} from '../../cluster/experiments/experiment-schema.ts';
import {withCommit} from '../../explain/repeat/code-commit.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {signatureOf} from '../../history/findings/same-failure.ts';
import {planFileOverride} from '../../history/overrides.ts';
import {encodeRunRecord} from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {type CostPart, compareCosts} from '../baseline/cost/part.ts';
import {makePart} from '../baseline/experiments/part.ts';
import type {ExperimentsTask} from '../baseline/experiments/task.ts';
import type {Tried} from '../baseline/experiments/tried.ts';
import {problemsOf} from '../baseline/runs/judge-pair.ts';
import type {SameSeedResult} from '../baseline/runs/same-seed.ts';
import {nameOfFinding} from '../causes/names.ts';

/** Its fields of the result of a job. */
export interface PartRun extends Pick<RunRecord, 'verdict' | 'findings' | 'differences' | 'releases'> {
  readonly experiments: Tried;
  readonly simulatedUs: number;
  readonly eventCount: number;
  readonly operationCount: number;
  readonly record?: string;
  readonly digest?: string;
  readonly twin?: SameSeedResult | undefined;
}

function requireBaseline({change, baseline}: ExperimentsTask): void {
  if (change !== undefined && baseline === undefined)
    throw new MissingProgram('experiments need the baseline: give each worker that build with --baseline PATH');
}

/** No check looks at its members, so it has no finding. Throws InputError. */
export function runCost(task: ExperimentsTask, seed: number): Omit<PartRun, 'experiments'> & {readonly cost: CostPart} {
  requireBaseline(task);
  const totals = {simulatedUs: 0, eventCount: 0, operationCount: 0};
  return {releases: [task.build.release], ...totals, verdict: 'ok', findings: [], cost: compareCosts(task, seed)};
}

/** Throws InputError. */
export function runPart(task: ExperimentsTask, seed: number): PartRun {
  requireBaseline(task);
  const isAccepted = (finding: Finding): boolean => task.accepted.includes(nameOfFinding(finding, EXPERIMENTS));
  const {tried, record, totals, hasChangedOnly} = makePart(task, seed, isAccepted);
  const {simulatedUs, eventCount, operationCount} = totals;
  const common = {releases: [task.build.release], experiments: tried, simulatedUs, eventCount, operationCount};
  if (record === undefined) return {...common, verdict: 'ok', findings: []};
  // No seed draws this plan, so commands that repeat it must name the file.
  const overrides = [planFileOverride(RECORD_FILE, record.plan), ...(record.overrides ?? [])];
  const saved = {record: encodeRunRecord(withCommit({...record, overrides})), digest: record.digest};
  if (hasChangedOnly) return {...common, ...saved, verdict: 'ok', findings: [], twin: {effect: 'behaviour'}};
  const verdicts = problemsOf(record)
    .map(signatureOf)
    .map((signature) => [signature, tried.old?.includes(signature) === true ? 'old' : 'new'] as const);
  const {verdict, findings, differences} = record;
  const twin = task.baseline && {verdicts: Object.fromEntries(verdicts)};
  return {...common, ...saved, verdict, findings, differences, twin};
}
