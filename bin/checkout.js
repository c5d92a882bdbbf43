// bin/checkout.js: loads a program of a checkout. Node would search the disk for each of thousands of imports, and read package.json for it: a third
// of the start of each thread. An installed package is bundled, and does not have this file.
import module from 'node:module';
import {isMainThread} from 'node:worker_threads';

/** In older versions, module.registerHooks changes how CommonJS loads. */
const HOOKS_FROM = 25;

/** @param {string} url of a TypeScript file of the checkout */
export function load(url) {
  // Only what the program imports by itself: the files of users are found as always.
  const own = new Set([url]);
  if (Number.parseInt(process.versions.node, 10) >= HOOKS_FROM) {
    module.registerHooks({
      resolve(name, context, next) {
        if (!name.startsWith('.') || !name.endsWith('.ts') || !own.has(context.parentURL)) return next(name, context);
        const {href} = new URL(name, context.parentURL);
        own.add(href);
        return {url: href, format: 'module-typescript', shortCircuit: true};
      },
    });
  }
  return import(url);
}

// As the program of a thread (base/host/pool.ts).
if (!isMainThread) await load(process.argv[2]);
