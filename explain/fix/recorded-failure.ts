// explain/fix/recorded-failure.ts: the failure of a record as a reproduction, on its own binaries or on others.

import {must} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import {isAlike, isRace, symptomOf} from '../../history/findings/same-failure.ts';
import {type Build, buildOverride, buildsIn, choiceOf} from '../../history/overrides.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {commonSituation, situationIn} from '../../history/situation.ts';
import {verdictOf} from '../../history/verdict.ts';
import {isCasePlan, readCasePlan} from '../../library/journal/record.ts';
import {walkJournal} from '../../library/journal/walk-journal.ts';
import {listed} from '../../reports/format.ts';
import {parseRecordedPlan} from '../../scenarios/plan/plan.ts';
import {minorOf} from '../../server-core/release/release.ts';
import {mainFinding} from '../cause/failure.ts';
import {type Budget, costOf, spend} from '../repeat/budget.ts';
import {runnerOf} from '../repeat/repeat-record.ts';
import {planForBuilds, withShiftedMoves} from './other-build.ts';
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

/** A race that the build has always had would keep every failure from being fixed. */
export function withoutOtherRaces<Run extends TriedRun>(run: Run, symptom: string): Run {
  const findings = run.findings.filter((one) => !isRace(one) || symptomOf(one) === symptom);
  return findings.length === run.findings.length ? run : {...run, findings, verdict: verdictOf(findings)};
}

/** Each of `others` takes the place of the record's only binary, or else of the one of its minor. Throws InputError. */
export function onOtherBuilds(record: RunRecord, others: Readonly<Record<string, Build>>, place: string): RunRecord {
  const {overrides = [], plan, releases} = record;
  const recorded = Object.entries(buildsIn(overrides) ?? {}).filter(([name]) => releases.includes(name));
  const replaced = new Map<string, string>();
  for (const [release, {file}] of Object.entries(others)) {
    const [name] =
      recorded.findLast(
        ([one]) => !replaced.has(one) && (recorded.length === 1 || minorOf(one) === minorOf(release)),
      ) ?? [];
    if (name === undefined)
      throw new InputError(
        `--binary ${file}: ${place} has no binary that etcd ${release} could replace; it has ${listed(releases)}`,
      );
    replaced.set(name, release);
  }
  const builds = {...Object.fromEntries(recorded.filter(([name]) => !replaced.has(name))), ...others};
  const release = (name: string): string => replaced.get(name) ?? name;
  return {
    ...record,
    releases: releases.map(release),
    plan: isCasePlan(plan) ? walkJournal(readCasePlan(plan, place), {release}) : planForBuilds(plan, replaced, builds),
    overrides: [
      ...overrides
        .filter((one) => choiceOf(one).kind !== 'build')
        .map((one) => (one.path === 'cluster.release' ? {...one, value: release(String(one.value))} : one)),
      ...Object.entries(builds).map(([release, build]) => buildOverride(release, build)),
    ],
  };
}

/** Throws InputError if only the code of a case can show the failure, and that is not at hand. */
export async function reproductionOf(
  recorded: RunRecord,
  {place, budget, onRun}: RecordOptions,
): Promise<Reproduction<RecordedRun>> {
  const main = must(mainFinding(recorded), 'the record has a failure');
  const runner = await runnerOf(recorded, place, {runsCode: true});
  if (!runner.canFail)
    throw new InputError(
      `${place}: only the code of its case can show this failure; run ${recorded.scenario} --binary PATH --seeds 1..20`,
    );
  const plan = isCasePlan(recorded.plan) ? undefined : parseRecordedPlan(recorded.plan, place);
  return {
    seed: recorded.seed,
    situation: recorded.rate?.situation ?? situationIn(recorded, main),
    isSame: (finding) => recorded.findings.some((one) => one.kind === 'violation' && isAlike(one, finding)),
    isOver: () => budget.isSpent,
    run: async (seed, isShifted) => {
      const {run} =
        isShifted && plan !== undefined
          ? await runnerOf({...recorded, plan: withShiftedMoves(plan, seed)}, place, {})
          : runner;
      const record = await run(seed);
      if (record === undefined) return [];
      spend(costOf(record));
      const {verdict, findings} = record;
      const tried = withoutOtherRaces(
        {seed, verdict, findings, situation: situationIn(record), record},
        symptomOf(main),
      );
      onRun?.(tried);
      return [tried];
    },
  };
}

/** Runs other seeds on the record's own binaries. Throws InputError. */
export async function measuredRate(
  recorded: RunRecord,
  options: RecordOptions,
): Promise<NonNullable<RunRecord['rate']>> {
  const situations: (readonly string[])[] = [];
  const onRun = (run: RecordedRun): void => {
    if (run.findings.some(reproduction.isSame)) situations.push(run.situation ?? []);
    options.onRun?.(run);
  };
  const reproduction = await reproductionOf(recorded, {...options, onRun});
  const fix = new FixTrials(reproduction);
  await fix.measureRate();
  const {trials} = fix;
  return {
    runCount: triedCountOf(trials),
    failedCount: trials.failedCount,
    situation: commonSituation([reproduction.situation, ...situations]),
  };
}
