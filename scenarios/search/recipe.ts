// scenarios/search/recipe.ts: how to draw a plan of the search again, with some of its parts drawn anew. The generator makes
// each such plan, so it obeys all constraints, which an edited plan would not.
import {z} from 'zod';
import type {Random} from '../../base/random.ts';
import {CLIENT_PACKAGES, INTERMEDIARIES} from '../../history/through.ts';

/** The parts, and how often each is chosen. The further down, the less of the first plan is left. */
const PARTS = {moves: 3, faults: 3, situations: 3, calls: 2, topics: 1} as const;

export type PlanPart = keyof typeof PARTS;

/** For each part that is drawn anew, the number from which it is drawn. */
export type Redrawn = Readonly<Partial<Record<PlanPart, number>>>;

const PART_NAMES = Object.keys(PARTS) as PlanPart[];

export const RECIPE_SCHEMA = z.object({
  seed: z.number(),
  /** It was drawn for one release, also if the campaign has an older one for upgrades. */
  hasOneRelease: z.literal(true).optional(),
  through: z.object({program: z.enum(INTERMEDIARIES), package: z.enum(CLIENT_PACKAGES).optional()}).optional(),
  /** Present: they have more clients at once than the one stretch in the plan of a seed. */
  stretchCount: z.int().min(1).max(10).optional(),
  redrawn: z.partialRecord(z.enum(PART_NAMES), z.number()).optional(),
});

export type Recipe = Readonly<z.infer<typeof RECIPE_SCHEMA>>;

/** The same cluster and client, with one or two other parts. */
export function variationOf(recipe: Recipe, random: Random): Recipe {
  const weighted = PART_NAMES.map((item) => ({item, weight: PARTS[item]}));
  const parts = Array.from({length: random.between(1, 2)}, () => random.pickWeighted(weighted));
  const redrawn = Object.fromEntries(parts.map((part) => [part, random.below(2 ** 31)]));
  return {...recipe, redrawn: {...recipe.redrawn, ...redrawn}};
}
