// bin/load-bundle.js: loads the file that tools/bundle.ts has made. The first start of each program keeps the code that V8 has compiled for it next to
// that file, for every later process and thread. Node's own cache of code lacks the functions that are compiled after loading.
// Guarantee: a cache that is missing, damaged, of other code or not writable costs only time.
import {subscribe} from 'node:diagnostics_channel';
import {
  accessSync,
  constants,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import Module, {createRequire} from 'node:module';
import {basename, dirname, join} from 'node:path';
import {cachedDataVersionTag} from 'node:v8';
import {Script} from 'node:vm';
import {threadId} from 'node:worker_threads';
import {crc32} from 'node:zlib';

const CHECKSUM_SIZE = 4;
const EXIT_INPUT = 2;
/** Later, V8 may have dropped the code that is needed only at the start. */
const KEEP_AFTER_MS = 2_000;
/** Of all caches of a bundle. That is room for about ten commands and kinds of threads. */
const CACHES_SIZE_MAX = 64 * 2 ** 20;

/**
 * Executes a program of the bundle, once.
 * @param {string} path
 * @param {string} program
 * @returns {Record<string, unknown>} its exports
 */
export function loadBundle(path, program) {
  const require = createRequire(path);
  if (require.cache[path] === undefined) {
    const script = compile(path, `${path}.${nameOfUse(program)}-${process.arch}-${cachedDataVersionTag()}.cache`);
    // Where require() finds it, so that a case gets the library of the code that runs it.
    const module = Object.assign(new Module(path), {filename: path, loaded: true});
    require.cache[path] = module;
    script.runInThisContext()(module.exports, require, path, dirname(path), (name) => import(name));
  }
  return require(path)[program]();
}

/**
 * A cache has only the code that its first start has executed, so each command has its own, and the help has another.
 * @param {string} program
 */
function nameOfUse(program) {
  if (program !== 'main') return program;
  const words = process.argv.slice(2);
  const isHelp = words.some((word) => /^(-h|--help|--help-all)$/.test(word));
  return !isHelp && /^[a-z][a-z-]{0,20}$/.test(words[0] ?? '') ? `main-${words[0]}` : program;
}

/**
 * @param {string} path
 * @param {string} cache
 */
function compile(path, cache) {
  const bytes = readFileSync(path);
  const source = `(function (exports, require, __filename, __dirname, lentImport) {${bytes}\n})`;
  // V8 compares only the length of the source, and trusts the bytes of the cache.
  const ofSource = crc32(bytes);
  const cachedData = attempt(() => {
    const kept = readFileSync(cache);
    const code = kept.subarray(CHECKSUM_SIZE);
    return kept.readUInt32LE() === crc32(code, ofSource) ? code : undefined;
  });
  const script = new Script(source, {filename: path, cachedData});
  if (cachedData === undefined || script.cachedDataRejected) {
    let isKept = false;
    const keepOnce = () => {
      // After a mistake in the input, little code has run.
      if (!isKept && process.exitCode !== EXIT_INPUT)
        attempt(() => {
          keep(script, cache, ofSource);
          removeLeastUsed(path);
        });
      isKept = true;
    };
    process.on('exit', keepOnce);
    setTimeout(keepOnce, KEEP_AFTER_MS).unref();
    // A thread of a pool is ended without notice (base/host/pool-worker.ts).
    subscribe('etcdsim:answer', keepOnce);
  } else {
    // Many file systems do not record when a file was read.
    attempt(() => utimesSync(cache, new Date(), new Date()));
  }
  return script;
}

/**
 * @param {Script} script
 * @param {string} cache
 * @param {number} ofSource
 */
function keep(script, cache, ofSource) {
  accessSync(dirname(cache), constants.W_OK);
  const code = script.createCachedData();
  const checksum = Buffer.alloc(CHECKSUM_SIZE);
  checksum.writeUInt32LE(crc32(code, ofSource));
  // Another process may read or write the cache at the same time.
  const part = `${cache}.${process.pid}-${threadId}`;
  try {
    writeFileSync(part, Buffer.concat([checksum, code]));
    renameSync(part, cache);
  } finally {
    rmSync(part, {force: true});
  }
}

/** @param {string} path of the bundle */
function removeLeastUsed(path) {
  const caches = readdirSync(dirname(path))
    .filter((name) => name.startsWith(`${basename(path)}.`) && name.endsWith('.cache'))
    .map((name) => join(dirname(path), name))
    .map((file) => ({file, stats: statSync(file)}))
    .sort((a, b) => b.stats.mtimeMs - a.stats.mtimeMs);
  let size = 0;
  for (const {file, stats} of caches) {
    size += stats.size;
    if (size > CACHES_SIZE_MAX) rmSync(file, {force: true});
  }
}

/**
 * @template T
 * @param {() => T} act
 * @returns {T | undefined} undefined if it fails
 */
function attempt(act) {
  try {
    return act();
  } catch {
    return undefined;
  }
}
