// tools/bench/branches/trial.ts: replays runs of the clean night on one mutant, and says how far it was noticed.
import type {Decision} from '../../../cluster/engines/binary/branches/decision.ts';
import {exactSymptomOf, type Identity, isAlike} from '../../../history/findings/same-failure.ts';
import {type Build, buildOverride, choiceOf} from '../../../history/overrides.ts';
import type {Job} from '../../../runs/jobs/job.ts';
import type {JobResult} from '../../../runs/jobs/job-result.ts';
import {runJobOf} from '../../../runs/local-files.ts';
import {identitiesOf, keyOfLine, type ResultLine} from '../../../runs/output/result-line.ts';
import {sourceOfRun} from '../../../runs/results/branches.ts';
import type {SourceName} from '../../../runs/schedule/policy.ts';
import {type CleanNight, findingsOfNight} from './clean-night.ts';
import {runsToReplay} from './replays.ts';

/** In the order in which one run outweighs the others. */
export const OUTCOMES = [
  'not reached',
  'reached without an effect',
  'had an effect that no check noticed',
  'leaves a run without a verdict',
  'only differs from the model',
  'fails the job',
] as const;

export type Outcome = (typeof OUTCOMES)[number];

interface Judged {
  readonly outcome: Outcome;
  readonly symptom?: string;
}

export interface Trial extends Judged {
  /** That has the outcome. */
  readonly run?: string;
  readonly source?: SourceName;
  readonly runCount: number;
  readonly seconds: number;
}

/** `known`: the failures and differences of the clean build. */
export function judge(
  result: Pick<JobResult, 'verdict' | 'findings' | 'differences' | 'digest'>,
  clean: Pick<ResultLine, 'digest'>,
  known: readonly Identity[],
): Judged {
  const firstNew = (outcome: Outcome, all: readonly Identity[]): Judged | undefined => {
    const found = all.find((one) => !known.some((other) => isAlike(other, one)));
    return found && {outcome, symptom: exactSymptomOf(found)};
  };
  const {verdict, differences = [], digest} = result;
  const failures = verdict === 'ok' ? [] : identitiesOf(result);
  const differing = differences.length === 0 ? [] : identitiesOf({verdict: 'violation', findings: differences});
  return (
    firstNew('fails the job', verdict === 'violation' ? failures : []) ??
    firstNew('only differs from the model', differing) ??
    firstNew('leaves a run without a verdict', verdict === 'violation' ? [] : failures) ?? {
      outcome: digest === clean.digest ? 'reached without an effect' : 'had an effect that no check noticed',
    }
  );
}

function jobOn(mutant: Build, {spec, build}: CleanNight, line: ResultLine): Job {
  const overrides = spec.overrides.map((one) => {
    const choice = choiceOf(one);
    return choice.kind === 'build' && choice.build.sha256 === build.sha256
      ? buildOverride(choice.release, mutant)
      : one;
  });
  return runJobOf({...spec, overrides}, keyOfLine(line), {});
}

export interface Lab {
  readonly mutate: (id: number) => Build;
  readonly run: (job: Job) => Promise<JobResult>;
}

export async function tryMutant(decision: Decision, night: CleanNight, {mutate, run}: Lab): Promise<Trial> {
  const lines = runsToReplay(night, decision);
  let best: Omit<Trial, 'runCount' | 'seconds'> = {outcome: 'not reached'};
  if (lines.length === 0) return {...best, runCount: 0, seconds: 0};
  const startedMs = performance.now();
  const mutant = mutate(decision.id);
  const known = findingsOfNight(night);
  let runCount = 0;
  for (const line of lines) {
    runCount++;
    const judged = judge(await run(jobOn(mutant, night, line)), line, known);
    if (OUTCOMES.indexOf(judged.outcome) > OUTCOMES.indexOf(best.outcome))
      best = {...judged, run: line.run, source: sourceOfRun(night.spec, keyOfLine(line))};
    if (best.outcome === 'fails the job') break;
  }
  return {...best, runCount, seconds: (performance.now() - startedMs) / 1_000};
}
