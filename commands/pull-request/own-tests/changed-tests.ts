// commands/pull-request/own-tests/changed-tests.ts: the Go tests that a change has added or edited.

import {existsSync} from 'node:fs';
import {join, posix} from 'node:path';
import {namesIn, readText} from '../../../base/host/files.ts';
import {askGit} from '../../../base/host/git.ts';
import type {Change} from '../change.ts';
import {type Declaration, declarationsOf} from '../go-source.ts';

export interface GoTest {
  /** The folder of its package, from the root of the checkout. */
  readonly folder: string;
  readonly name: string;
}

export const isTestFile = (file: string): boolean => file.endsWith('_test.go');

/** Undefined: it is no test. A fuzz test runs with its seeds. */
export const testNameOf = ({keyword, isMethod, names: [name = '']}: Declaration): string | undefined =>
  keyword === 'func' && !isMethod && name !== 'TestMain' && /^(?:Test|Fuzz)(?!\p{Ll})/u.test(name) ? name : undefined;

const textOf = ({tokens}: Declaration): string => tokens.join(' ');

/** The tests that use this declaration, also through others. */
function testsUsing(used: Declaration, all: readonly Declaration[]): string[] {
  const users = new Set([used]);
  for (const {names} of users)
    for (const one of all) if (names.some((name) => name !== '_' && one.tokens.includes(name))) users.add(one);
  return [...users].flatMap((one) => testNameOf(one) ?? []);
}

/**
 * `before`: the declarations of the changed files, as they were. A changed table or helper stands for the tests that use it,
 * unless one of those has changed itself.
 */
export function changedAmong(
  changed: readonly Declaration[],
  before: readonly Declaration[],
  all: readonly Declaration[],
): string[] {
  const old = new Set(before.map(textOf));
  const edited = changed.filter((one) => !old.has(textOf(one)));
  const own = edited.flatMap((one) => testNameOf(one) ?? []);
  const users = edited.map((one) => testsUsing(one, all)).filter((names) => !names.some((name) => own.includes(name)));
  return [...new Set([...own, ...users.flat()])];
}

/** `tree`: a checkout with the change. */
export function changedTestsIn(tree: string, {root, base, files}: Pick<Change, 'root' | 'base' | 'files'>): GoTest[] {
  const now = (file: string): Declaration[] =>
    existsSync(join(tree, file)) ? declarationsOf(readText(join(tree, file))) : [];
  const changed = files.filter((file) => isTestFile(file) && !/(^|\/)(testdata|vendor)\//.test(file));
  const before = changed.flatMap((file) => declarationsOf(askGit(root, ['show', `${base}:${file}`]) ?? ''));
  return [...Map.groupBy(changed, (file) => posix.dirname(file))].flatMap(([folder, own]) => {
    const names = existsSync(join(tree, folder)) ? namesIn(join(tree, folder)).filter(isTestFile) : [];
    const all = names.flatMap((name) => now(posix.join(folder, name)));
    return changedAmong(own.flatMap(now), before, all).map((name) => ({folder, name}));
  });
}
