#!/usr/bin/env node
// bin/etcdsim.js: starts the command line: the plain JavaScript of an installed package, or the TypeScript of a checkout.
// No process is started here, so signals and exit codes reach the user unchanged.
import {existsSync} from 'node:fs';
import module from 'node:module';
import {join} from 'node:path';
import {fileURLToPath} from 'node:url';

const NODE_MIN = 26;
const root = fileURLToPath(new URL('..', import.meta.url));

if (Number.parseInt(process.versions.node, 10) < NODE_MIN) {
  fail(`Node ${process.versions.node} is too old; install Node ${NODE_MIN} or newer`);
} else if (!existsSync(join(root, 'cli', 'main.ts'))) {
  await (await import('../dist/main.js')).ended;
} else if (!existsSync(join(root, 'node_modules', 'commander'))) {
  fail(`run 'npm ci' in ${root} first`);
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
