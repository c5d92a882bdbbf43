// tools/bundle.ts: all programs of etcdsim and the library as one CommonJS file, which bin/load-bundle.js loads. One file, because Node spends more time on
// finding and linking a small module than on executing it. CommonJS, because only for that can V8 keep the compiled code on every Node.
// A module is still executed only when something imports it.
import {readdirSync, readFileSync} from 'node:fs';
import {isBuiltin} from 'node:module';
import {basename, isAbsolute, join} from 'node:path';
import {type Plugin, rolldown} from 'rolldown';
import {ROOT} from './source-files.ts';

/** Paths by name: the command line, the library, and the programs of threads and processes (workerNamed() in base/host/pool.ts). */
export const PROGRAMS: Readonly<Record<string, string>> = {
  main: join(ROOT, 'cli/main.ts'),
  index: join(ROOT, 'index.ts'),
  ...Object.fromEntries(
    ['commands', 'runs', 'explain', 'cli'].flatMap((folder) =>
      readdirSync(join(ROOT, folder), {recursive: true, encoding: 'utf8'})
        .filter((name) => name.endsWith('worker.ts') && !name.includes('testing'))
        .map((name) => [basename(name, '.ts'), join(ROOT, folder, name)]),
    ),
  ),
};

const ENTRY = '\0entry';
const OUTSIDE = '\0outside:';

/** `import('name')` and `createRequire(…)('name')`. The bundler follows neither, so they look in the user's node_modules. */
const LOADED_LATER = /(?:(?<!typeof )\bimport|\bcreateRequire\([^()]*\))\(\s*'([^.'][^']*)'/g;

/**
 * Node's modules and the dependencies of package.json stay outside. Packages among its devDependencies become part of the bundle.
 * A checkout has those in its node_modules too, so only this build can notice that users would lack one.
 */
function bundling(programs: typeof PROGRAMS): Plugin {
  const {dependencies, optionalDependencies} = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const installed = Object.keys({...dependencies, ...optionalDependencies});
  const usersHave = (id: string): boolean => isBuiltin(id) || installed.some((name) => `${id}/`.startsWith(`${name}/`));
  return {
    name: 'bundling',
    resolveId(id, importer) {
      if (id === ENTRY) return id;
      if (importer?.startsWith(OUTSIDE) === true) return {id, external: true};
      // Through a module of its own, because rolldown would require all external ones at the start.
      return usersHave(id) ? `${OUTSIDE}${id}.cjs` : null;
    },
    load(id) {
      if (id.startsWith(OUTSIDE)) return `module.exports = require('${id.slice(OUTSIDE.length, -'.cjs'.length)}');`;
      if (id !== ENTRY) return null;
      return Object.entries(programs)
        .map(([name, path]) => `exports[${JSON.stringify(name)}] = () => require(${JSON.stringify(path)});`)
        .join('\n');
    },
    transform(code, id) {
      if (!id.endsWith('.ts')) return null;
      for (const [, name = ''] of code.matchAll(LOADED_LATER))
        if (!usersHave(name)) this.error(`${id} loads ${name}, which users do not get; add it to "dependencies"`);
      // Code from V8's cache cannot use import(), so bin/load-bundle.js lends its own.
      return code.replace(/(?<!typeof )\bimport\((?!\s*'\.)/g, 'importOutside(');
    },
  };
}

export interface Bundle {
  readonly code: string;
  /** The paths of all files in it. */
  readonly sources: readonly string[];
}

export async function bundle(programs: typeof PROGRAMS, ...plugins: Plugin[]): Promise<Bundle> {
  const build = await rolldown({
    cwd: ROOT,
    input: ENTRY,
    platform: 'node',
    plugins: [...plugins, bundling(programs)],
    transform: {target: 'node26'},
    // Otherwise a package that is not even in the checkout would be left to the user.
    onLog: (level, log, handle) => handle(log.code === 'UNRESOLVED_IMPORT' ? 'error' : level, log),
  });
  const {output} = await build.generate({
    format: 'cjs',
    strict: true,
    codeSplitting: false,
    comments: false,
    // Names and lines stay, for stack traces. One character beyond Latin-1 would double the memory of the source in each thread.
    minify: {compress: false, mangle: false, codegen: {removeWhitespace: false, asciiOnly: true}},
    intro: "const importOutside = typeof lentImport === 'function' ? lentImport : (name) => import(name);",
  });
  await build.close();
  const [{code, moduleIds}] = output;
  return {code, sources: moduleIds.filter((id) => isAbsolute(id))};
}
