// runs/state/stored-plans.ts: the plans that a campaign on binaries keeps for the next one, because each was
// the first to execute some functions or branches. They are a file of their own in the state, since they change every night.

import {existsSync} from 'node:fs';
import {join} from 'node:path';
import {z} from 'zod';
import {writeText} from '../../base/host/files.ts';
import {readVersioned} from '../../base/host/versioned-file.ts';
import {type Plan, parsePlan} from '../../scenarios/plan/plan.ts';
import {RECIPE_SCHEMA, type Recipe} from '../../scenarios/search/recipe.ts';

const FORMAT = {format: 'etcdsim-plans', formatVersion: 1} as const;
const FILE = 'plans.json';
const PLANS_MAX = 300;

export interface StoredPlan {
  readonly scenario: string;
  readonly plan: Plan;
  /** Those of which it has been the first to execute a part. Names survive an edit, which the places of branches do not. */
  readonly functions: readonly string[];
  readonly recipe?: Recipe | undefined;
}

const schema = z.object({
  plans: z.array(
    z.object({
      scenario: z.string(),
      plan: z.unknown(),
      functions: z.array(z.string()),
      recipe: RECIPE_SCHEMA.optional(),
    }),
  ),
});

/** Throws InputError. */
export function readStoredPlans(folder: string): StoredPlan[] {
  const path = join(folder, FILE);
  if (!existsSync(path)) return [];
  const {plans} = readVersioned(path, FORMAT, schema, 'restore it, or remove it to begin without earlier plans');
  return plans.map((one) => ({...one, plan: parsePlan(one.plan, path)}));
}

/** Adds the plans of a night. An earlier one stays if it has a function that those do not reach. Throws InputError. */
export function storePlans(folder: string, tonight: readonly StoredPlan[]): void {
  if (tonight.length === 0) return;
  const reached = new Set(tonight.flatMap(({functions}) => functions));
  const earlier = readStoredPlans(folder)
    .map((one) => ({...one, functions: one.functions.filter((name) => !reached.has(name))}))
    .filter(({functions}) => functions.length > 0);
  const plans = [...tonight, ...earlier].map((one) => JSON.stringify(one));
  const head = JSON.stringify(FORMAT).slice(0, -1);
  writeText(join(folder, FILE), `${head},"plans":[\n${plans.slice(0, PLANS_MAX).join(',\n')}\n]}\n`);
}
