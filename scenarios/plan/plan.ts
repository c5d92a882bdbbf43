// scenarios/plan/plan.ts: reads a plan. Defaults are filled in, and all mistakes are reported at once, each with its place.
import {InputError} from '../../base/input-error.ts';
import {FIRST_ISSUE, issuesFor} from '../../base/parse-memory.ts';
import type {Problem} from '../../cluster/setup/problems.ts';
import {inputSchemaOf, problemsOf} from '../../cluster/setup/problems.ts';
import {isTestPlan} from '../go-test/stress-plan.ts';
import {newPlanProblems, settingProblems} from './plan-checks.ts';
import type {Plan} from './plan-schema.ts';
import {PLAN_VERSION, planSchema} from './plan-schema.ts';

export {REGISTRY_READY_US} from './plan-checks.ts';
export type {Plan} from './plan-schema.ts';
export {initialNames, oldestReleaseOf, planSchema, releasesOf} from './plan-schema.ts';

/** Returns the complete plan. Throws an InputError with all mistakes; `place` (a file, or an option) begins its message. */
export const parsePlan = (json: unknown, place: string): Plan => parse(json, place, newPlanProblems);

/** As parsePlan(), for the plan of a run record: that run has taken place, so its plan may exceed the limits of a new one. */
export const parseRecordedPlan = (json: unknown, place: string): Plan => parse(json, place, settingProblems);

function parse(json: unknown, place: string, check: (plan: Partial<Plan>) => Problem[]): Plan {
  checkVersion(json, place);
  const first = planSchema.safeParse(json, FIRST_ISSUE);
  const result = first.success ? first : planSchema.safeParse(json, issuesFor(json));
  const wrong = result.success ? [] : problemsOf(result.error.issues, inputSchemaOf(planSchema), json);
  const problems = [...wrong, ...check(result.success ? result.data : correctSections(json))];
  if (result.success && problems.length === 0) return result.data;
  throw new InputError(messageOf(problems, place));
}

/** A file of another kind gets one message, not a list of everything that a plan has. */
function checkVersion(json: unknown, place: string): void {
  const isObject = typeof json === 'object' && json !== null && !Array.isArray(json);
  if (!isObject) throw new InputError(`${place}: not an etcdsim plan: it must be an object {…}`);
  if (isTestPlan(json))
    throw new InputError(`${place}: this run is a Go test without a cluster; use replay, logs, debug or stress --plan`);
  if (!('planVersion' in json)) throw new InputError(`${place}: not an etcdsim plan: "planVersion" is missing`);
  if (json.planVersion === PLAN_VERSION) return;
  const version = JSON.stringify(json.planVersion);
  throw new InputError(`${place}: planVersion ${version} is not supported; use ${PLAN_VERSION}`);
}

/** The sections that fit the schema, with their defaults. */
function correctSections(json: unknown): Partial<Plan> {
  const given = json as Readonly<Record<string, unknown>>;
  const sections = Object.entries(planSchema.shape).flatMap(([name, schema]) => {
    const result = schema.safeParse(given[name], FIRST_ISSUE);
    return result.success ? [[name, result.data]] : [];
  });
  return Object.fromEntries(sections) as Partial<Plan>;
}

/** One line for one mistake; for several, a line each. */
function messageOf(problems: readonly Problem[], place: string): string {
  const lines = problems.map(({at, message}) => (at === '' ? message : `${at}: ${message}`));
  if (lines.length === 1) return `${place}: ${lines[0]}`;
  return `${place}: ${lines.length} mistakes in the plan:${lines.map((line) => `\n  ${line}`).join('')}`;
}
