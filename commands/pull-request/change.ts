// commands/pull-request/change.ts: the change in the user's checkout: its base, its files and its commit messages.
// Guarantee: the files, the index and the branches of the checkout are only read.
import {cpSync, existsSync, mkdtempDisposableSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join, resolve} from 'node:path';
import {readText} from '../../base/host/files.ts';
import {askGit, git, gitBytes} from '../../base/host/git.ts';
import {InputError} from '../../base/input-error.ts';
import {GIT_DIFF_FORMAT} from '../../runs/baseline/change/source-diff.ts';
import {type Checkout, checkoutAt, commitOf, isShallowClone, UNSHALLOW} from '../../runs/bisect/history.ts';
import type {CiJob} from './ci-job.ts';
import {differsOnlyInComments, isNoCode} from './code-files.ts';

export interface Change extends Checkout {
  /** The hashes of both commits. */
  readonly base: string;
  readonly head: string;
  /** For messages: what the base was taken from. */
  readonly source: string;
  /** These two compare the base with the files as they are now. */
  readonly files: readonly string[];
  readonly diff: Buffer;
  /** A patch for `head`; empty if everything is committed. */
  readonly uncommitted: Buffer;
  readonly commits: readonly {readonly hash: string; readonly message: string}[];
  /** The clone lacks older commits, so `commits` can be incomplete. */
  readonly isShallow: boolean;
}

/** In a fork, the project's own remote is usually `upstream`, and the default branch of `origin` is out of date. */
const REMOTES = ['upstream', 'origin'];
const DEFAULT_BRANCHES = REMOTES.flatMap((remote) => [`${remote}/HEAD`, `${remote}/main`, `${remote}/master`]).concat(
  'main',
  'master',
);

/** Other untracked files are mostly reports, builds and notes. */
const NEW_SOURCES = [
  '*.go',
  '*.s',
  '*.c',
  '*.h',
  '*go.mod',
  '*go.sum',
  '*go.work',
  ':(exclude,glob)**/node_modules/**',
];

/** Can it change the programs that are tested? `command`: the user's build command. */
export function hasCode({root, base, files}: Pick<Change, 'root' | 'base' | 'files'>, command?: string): boolean {
  const isOfComments = (file: string): boolean => {
    const path = join(root, file);
    const before = file.endsWith('.go') && existsSync(path) ? askGit(root, ['show', `${base}:${file}`]) : undefined;
    return before !== undefined && differsOnlyInComments(before, readText(path));
  };
  return files.some((file) => !isNoCode(file, command) && !isOfComments(file));
}

/** `given`: the value of --base. Throws InputError. */
export function readChange(folder: string, given: string | undefined, ci: CiJob): Change {
  const {root, prefix} = checkoutAt(folder);
  const head = commitOf(root, 'HEAD');
  if (head === undefined) throw new InputError(`${root} has no commit; run this command in a checkout of etcd`);
  const isShallow = isShallowClone(root);
  const {ref, source} = targetOf(root, given, ci);
  const target = commitOf(root, ref);
  const base = target && askGit(root, ['merge-base', target, head]);
  if (base === undefined) {
    const problem = target === undefined ? `there is no commit ${ref}` : 'it has no commit in common with HEAD';
    const solution = isShallow ? UNSHALLOW : 'fetch it, or name the branch that your change is for with --base';
    throw new InputError(`${source}: ${problem}; ${solution}`);
  }
  const log = git(root, ['log', '-z', '--no-show-signature', '--format=%h %B', `${base}..${head}`]).split('\0');
  const commits = log.filter(Boolean).map((one) => {
    const end = one.indexOf(' ');
    return {hash: one.slice(0, end), message: one.slice(end + 1)};
  });
  return {root, prefix, base, head, source, commits, isShallow, ...differences(root, base, head)};
}

function targetOf(root: string, given: string | undefined, {base, head}: CiJob): NonNullable<CiJob['base']> {
  if (given !== undefined) {
    // A clone has a local branch only for what was checked out.
    const names = [given, ...REMOTES.map((remote) => `${remote}/${given}`)];
    return {ref: names.find((name) => commitOf(root, name) !== undefined) ?? given, source: `--base ${given}`};
  }
  // GitHub checks out a merge into the newest commit of the target branch, which can be newer than that of the event.
  if (base !== undefined)
    return head !== undefined && commitOf(root, 'HEAD^2') === head ? {...base, ref: 'HEAD^1'} : base;
  const main = DEFAULT_BRANCHES.find((name) => commitOf(root, name) !== undefined);
  if (main === undefined)
    throw new InputError(`${root} has no default branch; name the branch that your change is for with --base`);
  const ref = nearestOf(root, [main, ...releaseBranches(root)]);
  return {ref, source: ref};
}

/** Those of one remote. A local one can be the change itself. */
function releaseBranches(root: string): string[] {
  const ofRemote = (remote: string): string =>
    git(root, ['for-each-ref', '--format=%(refname:short)', `refs/remotes/${remote}/release-[0-9].[0-9]`]);
  return REMOTES.map(ofRemote).find(Boolean)?.split('\n') ?? [];
}

/** The first of those to which HEAD adds the fewest commits, so a backport is compared with its release. */
function nearestOf(root: string, refs: readonly string[]): string {
  const counts = refs.map((ref) =>
    Number(askGit(root, ['rev-list', '--count', `${ref}..HEAD`]) ?? Number.POSITIVE_INFINITY),
  );
  return refs[counts.indexOf(Math.min(...counts))] as string;
}

/** A diff shows new files only if the index knows them, so they are added to a copy of it. */
function differences(root: string, base: string, head: string): Pick<Change, 'files' | 'diff' | 'uncommitted'> {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'etcdsim-index-'));
  const folder = temporary.path;
  const index = join(folder, 'index');
  cpSync(resolve(root, git(root, ['rev-parse', '--git-path', 'index'])), index, {preserveTimestamps: true});
  const input = gitBytes(root, ['ls-files', '-z', '--others', '--exclude-standard', '--', ...NEW_SOURCES]);
  if (input.length > 0)
    git(root, ['add', '--intent-to-add', '--pathspec-from-file=-', '--pathspec-file-nul'], {index, input});
  const diffOf = (...args: string[]): Buffer => gitBytes(root, ['diff', ...GIT_DIFF_FORMAT, ...args, '--'], {index});
  return {
    files: diffOf('--name-only', '--no-renames', '-z', base).toString().split('\0').filter(Boolean),
    diff: diffOf(base),
    uncommitted: diffOf('--binary', '--no-renames', head),
  };
}
