// tools/build.ts: `npm run build`: plain JavaScript in dist/, with the library's types, the pages' templates and
// .proto files next to it.
import {readdirSync, readFileSync} from 'node:fs';
import {cp, writeFile} from 'node:fs/promises';
import {createRequire} from 'node:module';
import {join} from 'node:path';
import {build} from 'rolldown';
import {must} from '../base/assert.ts';
import {COMMIT_FILE, commitIn} from '../explain/repeat/code-commit.ts';
import {writeTemplates} from '../reports/build-template.ts';
import {bundle, PROGRAMS} from './bundle.ts';
import {writeDeclarations} from './declarations.ts';
import {ROOT} from './source-files.ts';

const DIST = join(ROOT, 'dist');
const BUNDLE = 'etcdsim.cjs';

const programText = (name: string): string => `import {fileURLToPath} from 'node:url';
import {loadBundle} from '../bin/load-bundle.js';

export const {ended} = loadBundle(fileURLToPath(new URL('${BUNDLE}', import.meta.url)), '${name}');
`;

/** With require(), because a test runner such as jest must load the library into the context of the test. */
const libraryText = (names: readonly string[]): string => `import {createRequire} from 'node:module';

export const {${names.join(', ')}} = createRequire(import.meta.url)('./${BUNDLE}').index();
`;

/** The licences of the packages that these files belong to. */
function licencesText(sources: readonly string[]): string {
  const folders = new Set(
    sources.flatMap((path) => /^.*node_modules[/\\](@[^/\\]+[/\\])?[^/\\]+/.exec(path)?.[0] ?? []),
  );
  const texts = [...folders].sort().map((folder) => {
    const read = (file: string): string => readFileSync(join(folder, file), 'utf8');
    const {name, version, license} = JSON.parse(read('package.json'));
    const file = readdirSync(folder).find((one) => /^licen[cs]e/i.test(one));
    const text = file === undefined ? /^#* *licen[cs]e\b.*/ims.exec(read('README.md'))?.[0] : read(file);
    return `==== ${name} ${version} (${license})\n\n${must(text, 'a bundled package has a licence', {name}).trim()}\n`;
  });
  return [`${BUNDLE} contains these packages.\n`, ...texts].join('\n');
}

// The hooks are imported only when a case is loaded, and need nothing else.
await build({
  cwd: ROOT,
  input: 'library/file/case-hooks.ts',
  platform: 'node',
  transform: {target: 'node26'},
  output: {dir: DIST, format: 'esm', cleanDir: true},
});
const {code, sources} = await bundle(PROGRAMS);
await writeFile(join(DIST, BUNDLE), code);
await writeFile(join(DIST, 'LICENSES.txt'), licencesText(sources));
const exported = Object.keys(createRequire(import.meta.url)(join(DIST, BUNDLE)).index());
for (const name of Object.keys(PROGRAMS))
  await writeFile(join(DIST, `${name}.js`), name === 'index' ? libraryText(exported) : programText(name));
await writeTemplates(DIST);
await writeFile(join(DIST, COMMIT_FILE), commitIn(ROOT));
await cp(join(ROOT, 'cluster/protocol/proto'), join(DIST, 'proto'), {recursive: true});
writeDeclarations(join(DIST, 'types'));
// Node lets CommonJS require a module. tsc with `module: node16` does not allow that, and wants declarations that are CommonJS.
writeDeclarations(join(DIST, 'types-require'));
await writeFile(join(DIST, 'types-require/package.json'), '{"type": "commonjs"}\n');
