// tools/build.ts: `npm run build`: plain JavaScript for Node >= 20 in dist/, with the library's types, the pages' templates and
// .proto files next to it.
import {readdirSync} from 'node:fs';
import {cp, writeFile} from 'node:fs/promises';
import {basename, isAbsolute, join} from 'node:path';
import {build} from 'rolldown';
import {COMMIT_FILE, commitIn} from '../campaign/code-commit.ts';
import {caseOf} from '../cli/errata-cases.ts';
import {writeTemplates} from '../reports/build-template.ts';
import {KNOWN_BUGS} from '../scenarios/known-bugs/catalogue.ts';
import {writeDeclarations} from './declarations.ts';
import {ROOT} from './source-files.ts';

const DIST = join(ROOT, 'dist');

/** The cases of known bugs, as files of their own: `known-bugs find` and `verify` load them like a user's. */
const knownBugs = Object.fromEntries(
  [...KNOWN_BUGS]
    .filter(([, bug]) => bug.case !== undefined)
    .map(([id]) => join(ROOT, 'scenarios/cases', basename(caseOf(id))))
    .map((path) => [`cases/${basename(path, '.ts')}`, path]),
);

/** The programs of threads, see workerNamed() in campaign/pool.ts. */
const workers = Object.fromEntries(
  ['campaign', 'campaign/upgrade', 'cli'].flatMap((folder) =>
    readdirSync(join(ROOT, folder))
      .filter((name) => name.endsWith('worker.ts'))
      .map((name) => [basename(name, '.ts'), `${folder}/${name}`]),
  ),
);

await build({
  cwd: ROOT,
  // Threads have files of their own; index is what the code of a case imports.
  input: {
    main: 'cli/main.ts',
    ...workers,
    index: 'cluster/index.ts',
    ...knownBugs,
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
