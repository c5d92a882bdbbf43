// library/file/case-hooks.ts: Node's module hooks for the code of cases. With them a case loads in the same way in
// projects of every module type, inside node_modules, and where etcdsim is not installed next to it.
import {existsSync} from 'node:fs';
import type {LoadHookSync, ResolveHookSync} from 'node:module';
import {createRequire} from 'node:module';
import {fileURLToPath} from 'node:url';
import {readText} from '../../base/host/text-file.ts';

const IS_CHECKOUT = import.meta.url.endsWith('.ts');
const LIBRARY = new URL(IS_CHECKOUT ? '../../index.ts' : './index.js', import.meta.url).href;
/** The code of etcdsim itself, which Node loads without help. */
const OWN = new URL(IS_CHECKOUT ? '../../' : './', import.meta.url).href;

const TYPESCRIPT = /^file:.*\.m?ts$/;
const USERS_JAVASCRIPT = /^file:(?!.*\/node_modules\/).*\.js$/;
const MODULE_SYNTAX = /^(?:import\s+[\w{*'"]|export\s+(?:default|const|let|function|async|class|\{|\*))/m;

/** 'etcdsim' is the copy that runs the case. TypeScript may name its neighbours as tsc allows: './a', './a.js' or './a.ts'. */
export const resolve: ResolveHookSync = (name, context, next) => {
  if (name === 'etcdsim') return {url: LIBRARY, shortCircuit: true};
  const {parentURL = ''} = context;
  if (!name.startsWith('.') || !TYPESCRIPT.test(parentURL)) return next(name, context);
  const meant = [`${name}.ts`, `${name}.js`, `${name}/index.ts`, name, name.replace(/js$/, 'ts')];
  return next(meant.find((one) => existsSync(new URL(one, parentURL))) ?? name, context);
};

/** A file with `import` or `export` is a module, whatever the nearest package.json says. */
export const load: LoadHookSync = (url, context, next) => {
  const isTypeScript = TYPESCRIPT.test(url);
  if (url.startsWith(OWN) || !(isTypeScript || USERS_JAVASCRIPT.test(url))) return next(url, context);
  const path = fileURLToPath(url);
  const text = readText(path);
  if (!isTypeScript && !MODULE_SYNTAX.test(text)) return next(url, context);
  return {format: 'module', source: isTypeScript ? withoutTypes(text, path) : text, shortCircuit: true};
};

/** What swc throws. */
interface Refusal {
  readonly code?: string;
  readonly message?: string;
  readonly startLine?: number;
}

/** Types become spaces, as in Node itself, so lines and columns stay. Enums and the like need new code, with a source map. */
function withoutTypes(text: string, filename: string): string {
  const {transformSync} = createRequire(import.meta.url)(
    '@swc/wasm-typescript',
  ) as typeof import('@swc/wasm-typescript');
  try {
    try {
      return transformSync(text, {mode: 'strip-only', filename}).code;
    } catch (error) {
      if ((error as Refusal).code !== 'UnsupportedSyntax') throw error;
      const {code, map = ''} = transformSync(text, {mode: 'transform', filename, sourceMap: true});
      return `${code}\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(map).toString('base64')}`;
    }
  } catch (error) {
    const {message = String(error), startLine} = error as Refusal;
    throw new SyntaxError(`${message} (${filename}${startLine === undefined ? '' : `:${startLine}`})`);
  }
}
