// runs/bisect/history.ts: what a bisection reads from the history of a repository. It changes and fetches nothing.
import {askGit, git} from '../../base/host/git.ts';
import {InputError} from '../../base/input-error.ts';

export const UNSHALLOW = 'this clone is shallow: run `git fetch --unshallow`, or set `fetch-depth: 0` in the workflow';

export interface Checkout {
  /** The top of the checkout, and the way from there to the current folder. */
  readonly root: string;
  readonly prefix: string;
}

/** Throws InputError. */
export function checkoutAt(folder: string): Checkout {
  try {
    return {root: git(folder, ['rev-parse', '--show-toplevel']), prefix: git(folder, ['rev-parse', '--show-prefix'])};
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw new InputError(`--build needs a git checkout of etcd as the current folder; ${error.message}`);
  }
}

export const commitOf = (repository: string, ref: string): string | undefined =>
  askGit(repository, ['rev-parse', '--verify', '--quiet', '--end-of-options', `${ref}^{commit}`]);

export const isShallowClone = (repository: string): boolean =>
  git(repository, ['rev-parse', '--is-shallow-repository']) === 'true';

export interface CommitRange {
  readonly from: string;
  readonly to: string;
}

/** Returns the hashes. Throws InputError. */
export function requireRange(repository: string, range: CommitRange): CommitRange {
  const hashOf = (ref: string): string => {
    const commit = commitOf(repository, ref);
    if (commit !== undefined) return commit;
    throw new InputError(`${repository} has no commit ${ref}; ${isShallowClone(repository) ? UNSHALLOW : 'fetch it'}`);
  };
  const [from, to] = [hashOf(range.from), hashOf(range.to)];
  if (git(repository, ['rev-list', '--max-count=1', to, '--not', from, '--']) === '')
    throw new InputError(`${range.from}..${range.to} has no commit; the older one comes first`);
  return {from, to};
}

const wordsOf = (text: string): string[] => text.split(/\s+/).filter(Boolean);

/** The oldest commits of a shallow clone have none. */
export const parentsOf = (repository: string, commit: string): string[] =>
  wordsOf(git(repository, ['rev-parse', `${commit}^@`]));

/**
 * The first parents that lead to `tip`, oldest first. The line begins with the commit at which it leaves the ancestors
 * of `known`, or else with one that has no parent.
 */
export function lineTo(repository: string, tip: string, known: readonly string[]): string[] {
  const own = wordsOf(git(repository, ['rev-list', '--first-parent', '--reverse', tip, '--not', ...known, '--']));
  const [oldest] = own;
  return oldest === undefined ? [tip] : [...parentsOf(repository, oldest).slice(0, 1), ...own];
}

/**
 * The last commit that `head` shares with an earlier release: where the newest release has branched off, or on the
 * branch of a release its last tag. Undefined: the clone has no such tag, or lacks the commits since then.
 */
export function branchPointOf(repository: string, head: string): string | undefined {
  const tags = wordsOf(git(repository, ['tag', '--no-column', '--list', 'v*', '--no-contains', head]));
  const releases = tags.filter((tag) => /^v\d+\.\d+\.\d+$/.test(tag)).map((tag) => `refs/tags/${tag}`);
  return releases.length === 0 ? undefined : askGit(repository, ['merge-base', head, ...releases]);
}

/** A commit is its own ancestor. False also if the repository lacks one of them. */
export const isAncestor = (repository: string, older: string, newer: string): boolean =>
  askGit(repository, ['merge-base', '--is-ancestor', '--end-of-options', older, newer]) !== undefined;
