// reports/campaign/guilty-commit.ts: the commit that has brought or fixed a failure, as data and in words.
import {z} from 'zod';
import {printable} from '../../base/printable.ts';
import {counted} from '../format.ts';

const MODULE_UPDATE = z.object({module: z.string(), from: z.string(), to: z.string()});

const HASH = z.string().regex(/^[0-9a-f]{40,64}$/);

const NAMED_COMMIT = z.object({
  commit: HASH,
  subject: z.string(),
  /** Its number, if the merge names it. */
  pullRequest: z.number().optional(),
  /** The dependencies that it updates, the likeliest first. */
  modules: z.array(MODULE_UPDATE).optional(),
});

/** What a night knows about the commit of a regression. */
export const BISECTED = NAMED_COMMIT.partial().extend({
  /** Without a commit: it is one of `from..to`. */
  range: z.object({from: HASH, to: HASH}).optional(),
  /** Without a full stop. */
  whyNoCommit: z.string().optional(),
});

export type Bisected = z.infer<typeof BISECTED>;
export type ModuleUpdate = z.infer<typeof MODULE_UPDATE>;
export type NamedCommit = z.infer<typeof NAMED_COMMIT>;

export const shortHash = (commit: string): string => commit.slice(0, 10);

const requestText = (pullRequest: number | undefined): string =>
  pullRequest === undefined ? '' : ` (pull request ${pullRequest})`;

export const commitsText = (from: string, to: string, pullRequest: number | undefined): string =>
  `${shortHash(from)}..${shortHash(to)}${requestText(pullRequest)}`;

/** As in `2bad5c98bb (pull request 22703), which updates …`. */
export function commitText({commit, subject, pullRequest, modules = []}: NamedCommit): string {
  const name = shortHash(commit) + requestText(pullRequest);
  const [first, ...others] = modules;
  if (first === undefined) return printable(`${name}, "${subject}"`);
  // The subject of an update only repeats its module and versions.
  const title = subject.includes(first.module) ? '' : `, "${subject}"`;
  const more = others.length === 0 ? '' : `, and ${counted(others.length, 'other module')}`;
  return printable(`${name}${title}, which updates ${first.module} from ${first.from} to ${first.to}${more}`);
}
