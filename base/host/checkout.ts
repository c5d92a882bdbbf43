// base/host/checkout.ts: the root of the Go project that a folder belongs to.
import {existsSync} from 'node:fs';
import {dirname, join} from 'node:path';

/** The folder itself comes first. */
export function ancestorsOf(folder: string): string[] {
  return dirname(folder) === folder ? [folder] : [folder, ...ancestorsOf(dirname(folder))];
}

/** `folder`: an absolute path. A source archive has no .git, so its outermost module counts. */
export function checkoutAround(folder: string): string | undefined {
  const all = ancestorsOf(folder);
  return all.find((one) => existsSync(join(one, '.git'))) ?? all.findLast((one) => existsSync(join(one, 'go.mod')));
}
