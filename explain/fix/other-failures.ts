// explain/fix/other-failures.ts: the other failures that the runs of a fixed build show. They must not hide the answer about
// the recorded failure, and the author of the fix wants to know whether the recorded build has them too.

import {must} from '../../base/assert.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {exactSymptomOf} from '../../history/findings/same-failure.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {isCasePlan} from '../../library/journal/record.ts';
import {parseRecordedPlan} from '../../scenarios/plan/plan.ts';
import {mainFinding} from '../cause/failure.ts';
import {runnerOf} from '../repeat/repeat-record.ts';
import type {RecordedRun} from './recorded-failure.ts';
import type {Reproduction} from './try-fix.ts';

export interface OtherFailure {
  /** The first run that has it. */
  readonly run: RecordedRun;
  readonly finding: Finding;
  runCount: number;
}

/** Seeds for each plan that is tried on the recorded build. */
const SEED_COUNT = 2;
/** So many faults are removed, one at a time. */
const FAULTS_TRIED = 4;

export class OtherFailures {
  private readonly bySymptom = new Map<string, OtherFailure>();

  get all(): OtherFailure[] {
    return [...this.bySymptom.values()];
  }

  /**
   * The same reproduction, whose runs show only the recorded failure. A run with another one passes if it has lasted
   * until the time of the recorded failure, and otherwise has no verdict.
   */
  asideFrom(reproduction: Reproduction<RecordedRun>, recorded: RunRecord): Reproduction<RecordedRun> {
    const dueUs = mainFinding(recorded)?.atUs ?? recorded.statistics.simulatedUs;
    const judged = (run: RecordedRun): RecordedRun => {
      if (run.verdict !== 'violation' || run.findings.some(reproduction.isSame)) return run;
      const finding = must(mainFinding({findings: [...run.findings]}), 'the run has failed');
      const other = this.bySymptom.get(exactSymptomOf(finding)) ?? {run, finding, runCount: 0};
      other.runCount++;
      this.bySymptom.set(exactSymptomOf(finding), other);
      const hasLasted = run.record.statistics.simulatedUs >= dueUs;
      return {...run, findings: [], verdict: hasLasted ? 'ok' : 'unknown'};
    };
    return {...reproduction, run: async (seed, isShifted) => (await reproduction.run(seed, isShifted)).map(judged)};
  }
}

/** The recorded failure can end each run before the other one would show. Without one of its faults, it does not. */
function variantsOf(recorded: RunRecord, place: string): RunRecord[] {
  if (isCasePlan(recorded.plan)) return [recorded];
  const plan = parseRecordedPlan(recorded.plan, place);
  const fewer = plan.faults.slice(0, FAULTS_TRIED).map((fault) => plan.faults.filter((one) => one !== fault));
  return [recorded, ...fewer.map((faults) => ({...recorded, plan: {...plan, faults}}))];
}

/** Does a run of the recorded programs have this failure too? Throws InputError. */
export async function isOldFailure({run, finding}: OtherFailure, recorded: RunRecord, place: string): Promise<boolean> {
  const runner = await runnerOf(recorded, place, {runsCode: true});
  for (const variant of variantsOf(recorded, place))
    for (let at = 0; at < SEED_COUNT; at++) {
      const {findings = []} = (await runner.run(run.seed + at, variant)) ?? {};
      if (findings.some((one) => one.kind === 'violation' && exactSymptomOf(one) === exactSymptomOf(finding)))
        return true;
    }
  return false;
}
