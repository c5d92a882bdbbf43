// explain/fix/recorded-failure.ts: the failure of a record as a reproduction, on its own programs or on others.

import {must} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {isIndependent} from '../../history/findings/independent.ts';
import {isAlike, symptomOf} from '../../history/findings/same-failure.ts';
import {isUnexamined, type LeftOut} from '../../history/left-out.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {
  commonSituation,
  readSituation,
  type Situation,
  situationIn,
  stallsIn,
  storedSituation,
} from '../../history/situation.ts';
import {verdictOf} from '../../history/verdict.ts';
import {isCasePlan, readCasePlan} from '../../library/journal/record.ts';
import {mainFinding} from '../cause/failure.ts';
import {type Budget, costOf, spend} from '../repeat/budget.ts';
import {runnerOf} from '../repeat/repeat-record.ts';
import {shiftedRecord} from './other-build.ts';
import {triedCountOf} from './rate.ts';
import {FixTrials, type Reproduction, type TriedRun} from './try-fix.ts';

export interface RecordedRun extends TriedRun {
  readonly record: RunRecord;
}

export interface RecordOptions {
  /** The path of the record. */
  readonly place: string;
  readonly budget: Budget;
  readonly onRun?: (run: RecordedRun) => void;
}

/** An independent finding that the build has always had, such as a data race, would keep every failure from being fixed. */
export function withoutOtherIndependent<Run extends TriedRun>(run: Run, symptom: string): Run {
  const findings = run.findings.filter((one) => !isIndependent(one) || symptomOf(one) === symptom);
  return findings.length === run.findings.length ? run : {...run, findings, verdict: verdictOf(findings)};
}

/** For a shifted run. A case may rely on its own timing, so another assertion that fails then says nothing about etcd. */
export function withoutOtherAssertions<Run extends TriedRun>(run: Run, isSame: (finding: Finding) => boolean): Run {
  const violations = run.findings.filter(({kind}) => kind === 'violation');
  const isOurs = violations.length > 0 && violations.every((one) => one.check === 'expectation' && !isSame(one));
  return isOurs ? {...run, verdict: 'unknown'} : run;
}

/** `check`: that of the failure. */
export const unlessUnexamined = <Run extends TriedRun>(run: Run, check: string, leftOut?: readonly LeftOut[]): Run =>
  run.verdict === 'ok' && isUnexamined(check, leftOut) ? {...run, verdict: 'unknown'} : run;

/** A case that no longer starts a program has not tried its new code. */
const programsStartedIn = ({plan}: RunRecord, place: string): Situation =>
  (isCasePlan(plan) ? readCasePlan(plan, place).journal : []).flatMap(({input}) =>
    input.do === 'start-program' ? [{kind: 'program-started', name: input.name}] : [],
  );

function situationNeeded(recorded: RunRecord, main: Finding, place: string): Situation {
  const {rate, plan, timeline} = recorded;
  // The stored situations of etcdsim 0.7.0 lack the hold of an experiment.
  const holds = rate?.reached === undefined && plan['experiments'] !== undefined ? stallsIn(timeline) : [];
  const own = rate === undefined ? situationIn(recorded, main) : [...readSituation(rate), ...holds];
  return [...own, ...programsStartedIn(recorded, place)];
}

/**
 * `variants`: the record, or several versions of it that each seed must pass. Throws InputError if only the code of a
 * case can show the failure, and that is not at hand.
 */
export async function reproductionOf(
  variants: readonly RunRecord[],
  {place, budget, onRun}: RecordOptions,
): Promise<Reproduction<RecordedRun>> {
  const recorded = must(variants[0], 'there is a record');
  const main = must(mainFinding(recorded), 'the record has a failure');
  const runner = await runnerOf(recorded, place, {runsCode: true});
  if (!runner.canFail)
    throw new InputError(
      `${place}: only the code of its case can show this failure; run ${recorded.scenario} --binary PATH --seeds 1..20`,
    );
  const own = isIndependent(main) ? [main] : recorded.findings.filter(({kind}) => kind === 'violation');
  const isSame = (finding: Finding): boolean => own.some((one) => isAlike(one, finding));
  const runOf = (record: RunRecord, isShifted: boolean): RecordedRun => {
    const {seed, verdict, findings} = record;
    const situation = [...situationIn(record), ...programsStartedIn(record, place)];
    const own = withoutOtherIndependent({seed, verdict, findings, situation, record}, symptomOf(main));
    const run = unlessUnexamined(own, main.check, record.leftOut);
    return isShifted ? withoutOtherAssertions(run, isSame) : run;
  };
  return {
    seed: recorded.seed,
    situation: situationNeeded(recorded, main, place),
    isSame,
    isOver: () => budget.isSpent,
    run: async (seed, isShifted) => {
      const runs: RecordedRun[] = [];
      for (const variant of variants) {
        const record = await runner.run(seed, isShifted ? shiftedRecord(variant, seed, place) : variant);
        if (record === undefined) continue;
        spend(costOf(record));
        const run = runOf(record, isShifted);
        onRun?.(run);
        runs.push(run);
      }
      return runs;
    },
  };
}

/** Runs other seeds on the record's own programs. Throws InputError. */
export async function measuredRate(
  recorded: RunRecord,
  options: RecordOptions,
): Promise<NonNullable<RunRecord['rate']>> {
  const situations: Situation[] = [];
  const onRun = (run: RecordedRun): void => {
    if (run.findings.some(reproduction.isSame)) situations.push(run.situation ?? []);
    options.onRun?.(run);
  };
  const reproduction = await reproductionOf([recorded], {...options, onRun});
  const fix = new FixTrials(reproduction);
  await fix.measureRate();
  const {trials} = fix;
  // The journal itself says which programs a case has started.
  const common = commonSituation([reproduction.situation, ...situations]).filter(
    ({kind}) => kind !== 'program-started',
  );
  return {runCount: triedCountOf(trials), failedCount: trials.failedCount, ...storedSituation(common)};
}
