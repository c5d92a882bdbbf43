// bin/checkout-bundle.js: where the bundle of a checkout is kept (tools/bundle-checkout.ts), and whether it is that of the present sources.
import {readFileSync, statSync} from 'node:fs';
import {fileURLToPath} from 'node:url';

export const BUNDLE = fileURLToPath(new URL('../node_modules/.cache/etcdsim-bundle/etcdsim.cjs', import.meta.url));
export const CONTENTS = `${BUNDLE}.json`;

/**
 * Changes with every write to the file, also if a tool restores its time of modification.
 * @param {string} path
 */
export function stampOf(path) {
  const stats = statSync(path, {throwIfNoEntry: false});
  return `${stats?.ino} ${stats?.size} ${stats?.ctimeMs}`;
}

/** @returns {Record<string, string> | undefined} the paths of its programs by name; undefined: there is no bundle, or a file has changed since */
export function bundledPrograms() {
  try {
    const {bundle, programs, stamps} = JSON.parse(readFileSync(CONTENTS, 'utf8'));
    // A copy of the checkout, such as a mutant, has a link to the same node_modules.
    if (bundle !== BUNDLE) return undefined;
    return Object.keys(stamps).every((path) => stampOf(path) === stamps[path]) ? programs : undefined;
  } catch {
    return undefined;
  }
}
