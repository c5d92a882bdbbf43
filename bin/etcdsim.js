#!/usr/bin/env node
// bin/etcdsim.js: starts the command line. In an installed package there is plain JavaScript, and any Node >= 20 will do. In a
// checkout there is TypeScript, and Node must be able to strip types; bin/etcdsim and bin/etcdsim.cmd start this file with the
// Node that `npm ci` installed. No process is started here, so signals and exit codes reach the user unchanged.
import {existsSync} from 'node:fs';
import module from 'node:module';
import {join} from 'node:path';
import {fileURLToPath} from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));

if (!existsSync(join(root, 'cli', 'main.ts'))) {
  await (await import('../dist/main.js')).ended;
} else if (!existsSync(join(root, 'node_modules', 'commander'))) {
  fail(`run 'npm ci' in ${root} first`);
} else if (!process.features.typescript) {
  fail(
    `Node ${process.versions.node} cannot run this checkout; start it with ${join(root, 'bin', 'etcdsim')}, or use Node >= 22.18`,
  );
} else {
  // Types are stripped and code is compiled once, not at every start. Threads read the variable. Without write access Node continues.
  process.env.NODE_COMPILE_CACHE ??= join(root, 'node_modules', '.cache', 'etcdsim');
  module.enableCompileCache(process.env.NODE_COMPILE_CACHE);
  const {load} = await import('./checkout.js');
  await (await load(new URL('../cli/main.ts', import.meta.url).href)).ended;
}

/** @param {string} message */
function fail(message) {
  console.error(`etcdsim: ${message}`);
  process.exitCode = 2;
}
