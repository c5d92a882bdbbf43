// base/testing/setup.ts: runs before each test file. Property tests draw the same inputs every time, so that a commit does not fail by chance.
import module, {type ResolveHookSync} from 'node:module';
import * as fc from 'fast-check';
import {expect, inject} from 'vitest';

declare module 'vitest' {
  interface ProvidedContext {
    /** The seed of fast-check; see vitest.config.ts. */
    propertySeed: number;
  }
}

fc.configureGlobal({seed: inject('propertySeed')});

// Quick tests share a process, in which this file runs for each of them.
const PREPARED = Symbol.for('etcdsim: prepared for tests');
if (!(PREPARED in globalThis)) {
  Object.assign(globalThis, {[PREPARED]: true});
  // Cases import the package by its name, as a user's do.
  const library = new URL('../../index.ts', import.meta.url).href;
  const resolve: ResolveHookSync = (name, context, next) =>
    name === 'etcdsim' ? {url: library, shortCircuit: true} : next(name, context);
  module.registerHooks({resolve});
  // toEqual() takes each byte as a property, and needs seconds for a few files.
  expect.addEqualityTesters([
    (a: unknown, b: unknown) =>
      a instanceof Uint8Array && b instanceof Uint8Array && a.constructor === b.constructor
        ? Buffer.compare(a, b) === 0
        : undefined,
  ]);
}
