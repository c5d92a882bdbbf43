// reports/campaign/guilty-commit.ts: the commit that has brought or fixed a failure, as data and in words.
import {z} from 'zod';

const MODULE_UPDATE = z.object({module: z.string(), from: z.string(), to: z.string()});

const NAMED_COMMIT = z.object({
  commit: z.string().regex(/^[0-9a-f]{40,64}$/),
  subject: z.string(),
  /** Its number, if the merge names it. */
  pullRequest: z.number().optional(),
  /** The dependencies that it updates, the likeliest first. */
  modules: z.array(MODULE_UPDATE).optional(),
});

export type ModuleUpdate = z.infer<typeof MODULE_UPDATE>;
export type NamedCommit = z.infer<typeof NAMED_COMMIT>;

export const shortHash = (commit: string): string => commit.slice(0, 10);
