// bin/checkout.js: loads a program of a checkout. Node would search the disk for each of thousands of imports, and read package.json for it: a third
// of the start of each thread. An installed package is bundled, and does not have this file.
import module from 'node:module';
import {fileURLToPath, pathToFileURL} from 'node:url';
import {isMainThread} from 'node:worker_threads';
import {BUNDLE, bundledPrograms} from './checkout-bundle.js';
import {loadBundle} from './load-bundle.js';

/** @param {string} url of a TypeScript file of the checkout */
export function load(url) {
  // Only what the program imports by itself: the files of users are found as always.
  const own = new Set([url]);
  if (!isObserved()) useBundleFor(url);
  module.registerHooks({
    resolve(name, context, next) {
      if (!name.startsWith('.') || !name.endsWith('.ts') || !own.has(context.parentURL)) return next(name, context);
      const {href} = new URL(name, context.parentURL);
      own.add(href);
      return {url: href, format: 'module-typescript', shortCircuit: true};
    },
  });
  return import(url);
}

/** A debugger or a profiler should show the sources. */
function isObserved() {
  return /--(inspect|cpu-prof|heap-prof|prof)\b/.test([...process.execArgv, process.env.NODE_OPTIONS].join(' '));
}

/**
 * If the bundle has this program, all its programs are taken from there. A case then gets the library of the code that runs it.
 * @param {string} url
 */
function useBundleFor(url) {
  const names = new Map(
    Object.entries(bundledPrograms() ?? {}).map(([name, path]) => [pathToFileURL(path).href, name]),
  );
  if (!names.has(url)) return;
  module.registerHooks({
    load(imported, context, next) {
      const name = names.get(imported);
      if (name === undefined) return next(imported, context);
      const source = `import {loadBundle} from ${JSON.stringify(new URL('load-bundle.js', import.meta.url))};
        export const {${Object.keys(loadBundle(BUNDLE, name))}} = loadBundle(${JSON.stringify(BUNDLE)}, '${name}');`;
      return {format: 'module', source, shortCircuit: true};
    },
  });
}

// As the program of a thread or of a process (starterOf() in base/host/running-worker.ts).
if (!isMainThread || process.argv[1] === fileURLToPath(import.meta.url)) await load(process.argv[2]);
