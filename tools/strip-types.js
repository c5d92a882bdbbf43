// tools/strip-types.js: a module hook with which tools/prepare.js runs the build on a Node that does not load TypeScript.
import {readFileSync} from 'node:fs';
import {transformSync} from '@swc/wasm-typescript';

/** @type {import('node:module').LoadHook} */
export const load = (url, context, next) => {
  if (!url.endsWith('.ts')) return next(url, context);
  const {code} = transformSync(readFileSync(new URL(url), 'utf8'), {mode: 'strip-only'});
  return {format: 'module', source: code, shortCircuit: true};
};
