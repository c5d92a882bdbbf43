// commands/campaign/guide/vary-script.ts: variations of a plan whose scenario has its own faults and steps. On binaries,
// a variation also gets faults at functions that its parent has reached.

import type {Random} from '../../../base/random.ts';
import {engineOf, offers} from '../../../history/engine.ts';
import {planFileIn} from '../../../history/overrides.ts';
import {ALL_SCENARIOS} from '../../../scenarios/catalog.ts';
import {type Plan, parsePlan} from '../../../scenarios/plan/plan.ts';
import {validPlan} from '../../../scenarios/plan/valid-plan.ts';
import {changedPlan, withFunctionFaults} from '../../../scenarios/search/change-plan.ts';
import {withBusyWorkloads} from '../../../scenarios/search/draw-workloads.ts';
import {needsEveryAnswer} from '../runs/crash-at-difference.ts';
import type {Job} from '../runs/job.ts';

export interface KnownFunctions {
  /** Those that differ from the baseline. */
  readonly changed: ReadonlySet<string>;
  /** Those that any run has executed. */
  readonly reached: readonly string[];
  /** Those for which the parent was kept. */
  readonly own: readonly string[];
}

/** `mvcc.(*store).Compact` has the neighbours that begin with `mvcc.(*store).`, and `mvcc.New` those of `mvcc.`. */
const ownerOf = (name: string): string => /^[^.]*\.(?:\([^)]*\)\.)?/.exec(name)?.[0] ?? name;

/** False if the scenario or the user has chosen the clients. */
function takesAnyWorkloads({scenario, overrides}: Job): boolean {
  const isChosen =
    planFileIn(overrides) !== undefined || overrides.some(({path}) => /^traffic($|\.workloads)/.test(path));
  return !isChosen && ALL_SCENARIOS.some(({name, hasPlainTraffic}) => name === scenario && hasPlainTraffic !== true);
}

/** Groups of functions that are equally likely to get a fault. */
function placesOf({changed, reached, own}: KnownFunctions): (readonly string[])[] {
  const owners = new Set([...changed].map(ownerOf));
  const around = reached.filter((name) => owners.has(ownerOf(name)));
  const groups = [own.filter((name) => changed.has(name)), around, own];
  return groups.filter((group) => group.length > 0);
}

/** `other` is of the same scenario. Undefined: no variation fits. */
export function variedScript(
  job: Job,
  parent: Plan,
  other: Plan,
  known: KnownFunctions,
  random: Random,
): Plan | undefined {
  if (!offers(engineOf(job), 'functions')) return changedPlan(parent, other, random);
  if (needsEveryAnswer(parent)) return undefined;
  const plain = {...parent, faults: parent.faults.filter(({kind}) => kind !== 'function')};
  const changed = (random.below(2) === 0 ? changedPlan(plain, other, random) : undefined) ?? plain;
  const plan = changed.steps.length === 0 && takesAnyWorkloads(job) ? withBusyWorkloads(changed, random) : changed;
  const varied = withFunctionFaults(plan, placesOf(known), random);
  // Some plans must have no faults, and an invalid one would end the campaign.
  return validPlan(varied, parsePlan) === undefined ? undefined : varied;
}
