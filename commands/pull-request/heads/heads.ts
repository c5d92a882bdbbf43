// commands/pull-request/heads/heads.ts: the changes that `--heads` names, and each of them applied to the base.
// Guarantee: the user's repository is only read, and no file of a head is checked out here.

import {resolve} from 'node:path';
import {askGit, git, tryGit} from '../../../base/host/git.ts';
import {InputError} from '../../../base/input-error.ts';
import {printable} from '../../../base/printable.ts';
import {commitOf} from '../../../runs/bisect/history.ts';

export interface Head {
  /** As a reader knows it: `#22594`, or the name of its branch. */
  readonly label: string;
  readonly commit: string;
}

/** Where `git fetch` usually puts GitHub's refs/pull/N/head. */
const refsOfNumber = (number: string): string[] =>
  [`pull/${number}/head`, `pull/${number}`, `pr/${number}`].flatMap((name) =>
    ['refs', 'refs/remotes/upstream', 'refs/remotes/origin'].map((place) => `${place}/${name}`),
  );

/** `given`: the values of the option. A commit counts once. Throws InputError. */
export function headsIn(root: string, given: readonly string[]): Head[] {
  const names = given.flatMap((list) => list.split(/[\s,]+/)).filter(Boolean);
  if (names.length === 0) throw new InputError('--heads: the list is empty; name branches, commits or pull requests');
  const heads = names.map((name): Head => {
    const [, number] = /^#?(\d{1,6})$/.exec(name) ?? [];
    const refs = number === undefined ? [name] : refsOfNumber(number);
    const commit = refs
      .values()
      .map((ref) => commitOf(root, ref))
      .find(Boolean);
    if (commit !== undefined) return {label: number === undefined ? name : `#${number}`, commit};
    const advice =
      number === undefined ? 'fetch it first' : `fetch it with: git fetch origin refs/pull/${number}/head:${refs[0]}`;
    throw new InputError(`--heads ${printable(name)}: ${root} has no such commit; ${advice}`);
  });
  return heads.filter(({commit}, at) => heads.findIndex((other) => other.commit === commit) === at);
}

/** GitHub's keywords that close an issue. */
const CLOSES = /\b(?:fix(?:e[sd])?|close[sd]?|resolve[sd]?):? +(?:[\w./-]*#|https:\/\/\S+\/issues\/)(\d+)/gi;

export interface Described {
  /** Of its first commit. */
  readonly subject: string;
  /** The issues that its commits claim to fix, as `#123`. */
  readonly claims: readonly string[];
}

export function describeHead(root: string, base: string, {commit}: Head): Described {
  const range = ['--no-merges', '--no-show-signature', '--reverse', `${base}..${commit}`];
  const messages = git(root, ['log', '--format=%B', ...range]);
  const claims = [...messages.matchAll(CLOSES)].map(([, number]) => `#${number}`);
  return {subject: messages.split('\n', 1)[0] ?? '', claims: [...new Set(claims)]};
}

/** The folders with the objects of a repository, which can borrow those of others. */
export const objectsOf = (root: string): string[] => [
  resolve(root, git(root, ['rev-parse', '--git-path', 'objects'])),
  ...[...git(root, ['count-objects', '-v']).matchAll(/^alternate: (.*)$/gm)].map(([, path = '']) => path),
];

const AS_ETCDSIM = ['-c', 'user.name=etcdsim', '-c', 'user.email=etcdsim@localhost', '-c', 'commit.gpgSign=false'];

/**
 * Makes a repository whose HEAD is the base, with all of the head as one commit on it. So no line `Etcdsim-Accept` of a stranger
 * counts. Returns why that is not possible.
 */
export function cloneWith(root: string, folder: string, base: string, head?: Head): string | undefined {
  git(root, ['clone', '--quiet', '--shared', '--no-checkout', '--template=', root, folder]);
  const point = (commit: string): undefined => void git(folder, ['update-ref', '--no-deref', 'HEAD', commit]);
  if (head === undefined) return point(base);
  if (askGit(folder, ['merge-base', base, head.commit]) === undefined)
    return 'it has no commit in common with the base';
  const {status, stdout, stderr} = tryGit(folder, ['merge-tree', '--write-tree', '--name-only', base, head.commit]);
  const [tree = '', conflict] = stdout.toString().split('\n');
  if (status === 1 && conflict) return `it conflicts with the base in ${conflict}`;
  if (status !== 0)
    throw new InputError(`--heads: git merge-tree has failed for ${head.label}: ${stderr.toString().trim()}`);
  if (tree === git(folder, ['rev-parse', `${base}^{tree}`])) return 'the base has all of it already';
  return point(git(folder, [...AS_ETCDSIM, 'commit-tree', '-p', base, '-m', head.label, tree]));
}
