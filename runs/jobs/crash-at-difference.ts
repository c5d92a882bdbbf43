// runs/jobs/crash-at-difference.ts: turns a wrong stored state into a failure. It is only a difference from the
// model as long as its member runs, because the member's memory is right, and the next commit may repair the file.
// An added fault changes nothing before its time, so a kill at that moment leaves exactly that state.
import type {Fault} from '../../cluster/control/faults/fault-schema.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {type Plan, parsePlan, parseRecordedPlan} from '../../scenarios/plan/plan.ts';
import {validPlan} from '../../scenarios/plan/valid-plan.ts';

/** These steps fail if one request gets no answer, so a fault that was added to them would be a false alarm. */
const NEED_EVERY_ANSWER: readonly string[] = ['audit', 'damage-value', 'spend-revisions'];
const DOWN_US = 100_000;

const needsEveryAnswer = ({steps}: Plan): boolean => steps.some(({kind}) => NEED_EVERY_ANSWER.includes(kind));

/** `record`: a run of a plan. Undefined: it has failed already, no stored state was wrong, or its plan takes no fault. */
export function planWithCrash({verdict, differences = [], plan: recorded, timeline}: RunRecord): Plan | undefined {
  // A state that was read before a restart has had its crash.
  const isAtStart = ({member, atUs}: Finding): boolean =>
    timeline.some((event) => event.kind === 'start' && event.member === member && event.atUs === atUs);
  const wrong = differences.find((one) => one.rule === 'stored-state-differs' && !isAtStart(one));
  if (verdict !== 'ok' || wrong?.member === undefined || wrong.atUs === undefined) return undefined;
  const plan = parseRecordedPlan(recorded, 'its plan');
  if (needsEveryAnswer(plan)) return undefined;
  // No fault begins after the healing. What is still wrong at the end was probably wrong before it.
  const healedUs = timeline.find((event) => event.kind === 'phase' && event.phase === 'heal')?.atUs ?? plan.safetyUs;
  // The longer the member runs on that file, the more it has acknowledged.
  const atUs = Math.min(Math.max(wrong.atUs + 1, (wrong.untilUs ?? 0) - 1), healedUs - 1);
  const kill: Fault = {kind: 'kill', atUs, durationUs: DOWN_US, target: {who: 'named', names: [wrong.member]}};
  return validPlan({...plan, faults: [...plan.faults, kill]}, parsePlan);
}
