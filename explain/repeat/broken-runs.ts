// explain/repeat/broken-runs.ts: experiments in which etcdsim itself fails. Such a run neither fails nor passes, and the explanation continues without it.

import {CODE_VERSION} from '../../base/code-version.ts';
import {finding} from '../../history/findings/finding.ts';
import {RUN_RECORD_FORMAT, RUN_RECORD_VERSION, type RunRecord} from '../../history/run-record.ts';
import {type Plan, releasesOf} from '../../scenarios/plan/plan.ts';

type Found = Pick<RunRecord, 'findings'>;

export const isBroken = ({findings}: Found): boolean => findings.some(({kind}) => kind === 'error');

/** In place of the record of a run that has thrown. */
export function brokenRecord(plan: Plan, seed: number, error: unknown): RunRecord {
  const stack = error instanceof Error ? error.stack : undefined;
  return {
    format: RUN_RECORD_FORMAT,
    formatVersion: RUN_RECORD_VERSION,
    codeVersion: CODE_VERSION,
    scenario: plan.scenario,
    seed,
    members: [],
    releases: releasesOf(plan),
    plan,
    verdict: 'error',
    findings: [finding('simulator-failed', {thrown: String(error), stack})],
    operations: [],
    timeline: [],
    statistics: {
      simulatedUs: 0,
      eventCount: 0,
      operationCount: 0,
      operationOkCount: 0,
      operationUnknownCount: 0,
      marks: {},
    },
    digest: '',
  };
}

let errors: string[] = [];

export function noteError({findings}: Found): void {
  const error = findings.find(({kind}) => kind === 'error');
  if (error !== undefined) errors.push(error.message);
}

/** The warning about the broken runs of this thread since the last call; undefined: there was none. */
export function takeErrorWarning(): string | undefined {
  const [all, [first]] = [errors, errors];
  errors = [];
  if (first === undefined) return undefined;
  return `warning: etcdsim failed in ${all.length} of its experiments, which count neither as failed nor as passed. Please report it: ${first}`;
}
