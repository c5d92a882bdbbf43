// reports/campaign/guilty-commit.ts: the commit that has brought or fixed a failure, as data and in words.
import {z} from 'zod';
import {printable} from '../../base/printable.ts';
import {someOf} from '../format.ts';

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

/** As in `2bad5c98bb (pull request 22703), which updates …`. */
export function commitText({commit, subject, pullRequest, modules = []}: NamedCommit): string {
  const name = shortHash(commit) + (pullRequest === undefined ? '' : ` (pull request ${pullRequest})`);
  const updates = modules.map(({module, from, to}) => `${module} from ${from} to ${to}`);
  return printable(`${name}, "${subject}"${updates.length === 0 ? '' : `, which updates ${someOf(updates, 2)}`}`);
}
