// tools/build.ts: `npm run build`: plain JavaScript for Node >= 20 in dist/, with the library's types, the pages' templates and
// .proto files next to it.
import {readdirSync} from 'node:fs';
import {cp, writeFile} from 'node:fs/promises';
import {basename, isAbsolute, join} from 'node:path';
import {build} from 'rolldown';
import {COMMIT_FILE, commitIn} from '../explain/repeat/code-commit.ts';
import {writeTemplates} from '../reports/build-template.ts';
import {writeDeclarations} from './declarations.ts';
import {ROOT} from './source-files.ts';

const DIST = join(ROOT, 'dist');

/** The programs of threads, see workerNamed() in base/host/pool.ts. */
const workers = Object.fromEntries(
  ['commands', 'runs', 'explain', 'cli'].flatMap((folder) =>
    readdirSync(join(ROOT, folder), {recursive: true, encoding: 'utf8'})
      .filter((name) => name.endsWith('worker.ts') && !name.includes('testing'))
      .map((name) => [basename(name, '.ts'), `${folder}/${name}`]),
  ),
);

await build({
  cwd: ROOT,
  // Threads and module hooks have files of their own; index is what the code of a case imports.
  input: {
    main: 'cli/main.ts',
    ...workers,
    index: 'index.ts',
    'case-hooks': 'library/file/case-hooks.ts',
  },
  platform: 'node',
  // Dependencies are installed with the package.
  external: (id) => !id.startsWith('.') && !isAbsolute(id),
  transform: {target: 'node20'},
  output: {dir: DIST, format: 'esm', cleanDir: true},
});
await writeTemplates(DIST);
await writeFile(join(DIST, COMMIT_FILE), commitIn(ROOT));
await cp(join(ROOT, 'cluster/proto'), join(DIST, 'proto'), {recursive: true});
writeDeclarations(join(DIST, 'types'));
// Node lets CommonJS require a module. tsc with `module: node16` does not allow that, and wants declarations that are CommonJS.
writeDeclarations(join(DIST, 'types-require'));
await writeFile(join(DIST, 'types-require/package.json'), '{"type": "commonjs"}\n');
