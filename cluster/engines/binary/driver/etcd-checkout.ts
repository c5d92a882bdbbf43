// cluster/engines/binary/driver/etcd-checkout.ts: the checkout of etcd in which a binary lies, and whether it is still the
// source of that binary.
import {existsSync, readFileSync, realpathSync, statSync} from 'node:fs';
import {dirname, join, relative} from 'node:path';
import {ancestorsOf} from '../../../../base/host/checkout.ts';
import {tryGit} from '../../../../base/host/git.ts';
import type {Build} from '../../../../history/overrides.ts';

const VERSION_FILE = 'api/version/version.go';

const isCheckout = (folder: string): boolean =>
  ['server/go.mod', 'client/v3/go.mod', VERSION_FILE].every((name) => existsSync(join(folder, name)));

/** A link into a checkout counts, and so does a link in a checkout to a file elsewhere. */
export const checkoutOf = (etcd: string): string | undefined =>
  [dirname(realpathSync(etcd)), realpathSync(dirname(etcd))].flatMap(ancestorsOf).find(isCheckout);

/** As in 3.8.0-alpha.0. */
export const versionOfCheckout = (checkout: string): string | undefined =>
  /^\s*Version\s*=\s*"([^"]+)"/m.exec(readFileSync(join(checkout, VERSION_FILE), 'utf8'))?.[1];

/** How the driver's source files differ from those that the binary was built from. Undefined: no difference is seen. */
export function changeSinceBuild(
  {file, commit}: Pick<Build, 'file' | 'commit'>,
  checkout: string,
  inputs: readonly string[],
): string | undefined {
  const names = inputs.map((path) => relative(checkout, path)).filter((name) => !name.startsWith('..'));
  const ask = (...args: string[]): string[] => {
    const {status, stdout} = tryGit(checkout, args);
    return status === 0 ? stdout.toString().split('\0') : [];
  };
  const changedSince = (...commits: string[]): string[] => {
    const changed = new Set(ask('diff', '--name-only', '--no-renames', '--relative', '-z', ...commits, '--'));
    return names.filter((name) => changed.has(name));
  };
  // The commit is only what the binary says, so it must not be taken for an option.
  const isKnown = commit !== undefined && /^[\da-f]+$/.test(commit) && ask('cat-file', '-e', commit).length > 0;
  // A fresh clone is newer than a binary of its commit, so times count only for files that differ from that commit.
  const builtMs = statSync(file).mtimeMs;
  const name = (isKnown ? changedSince(commit) : names).find((one) => statSync(join(checkout, one)).mtimeMs > builtMs);
  if (name !== undefined) return `${join(checkout, name)} has changed since ${file} was built`;
  const [committed] = isKnown ? changedSince(commit, 'HEAD') : [];
  return committed && `${join(checkout, committed)} has changed since commit ${commit}, from which ${file} was built`;
}
