// tools/site/main.ts: `npm run tool -- site` builds the manual as a site in out/site, with real reports. A dead link fails it.
// `--base /etcdsim/` is the path below which it is served. Any server for static files can show it.

import {spawnSync} from 'node:child_process';
import {existsSync, mkdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {parseArgs} from 'node:util';
import {InputError} from '../../base/input-error.ts';
import {isFullSweep} from '../../base/testing/sample.ts';
import {EXIT_OK, EXIT_VIOLATION} from '../../cli/exit-code.ts';
import {temporaryFolder} from '../../deployment/files/temporary-folder.ts';
import {manualPages, readIfThere} from '../docs/generated.ts';
import {deadLinks} from '../docs/links.ts';
import {runTool} from '../run-tool.ts';
import {SITE, sidebar, writePages} from './pages.ts';
import {makeReports} from './reports.ts';

const HERE = import.meta.dirname;
/** Below this package, so that the pages find Vue in its node_modules. */
const SOURCES = join(HERE, 'out');
const VITEPRESS = join(HERE, 'node_modules/vitepress');

const succeeds = (program: string, ...args: readonly string[]): boolean =>
  spawnSync(program, args, {cwd: HERE, stdio: 'inherit'}).status === EXIT_OK;

function hasVitePress(): boolean {
  const read = (folder: string) => JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  return existsSync(VITEPRESS) && read(VITEPRESS).version === read(HERE).devDependencies.vitepress;
}

function writeConfig(base: string): void {
  const values = [sidebar(), base].map((value) => JSON.stringify(value)).join(', ');
  mkdirSync(join(SOURCES, '.vitepress'));
  writeFileSync(
    join(SOURCES, '.vitepress/config.js'),
    `import {configOf} from '../../config.js';\nexport default configOf(${values});\n`,
  );
}

await runTool('site', async () => {
  const {base} = parseArgs({options: {base: {type: 'string', default: '/'}}}).values;
  if (!/^\/(?:[\w.-]+\/)*$/.test(base))
    throw new InputError(`--base ${base}: begin and end it with /, as in /etcdsim/`);
  // VitePress finds only missing pages, and no missing anchors.
  const dead = manualPages().flatMap((page) => deadLinks(page, readIfThere).map((link) => `${page.path}: ${link}`));
  for (const link of dead) console.error(`dead link in ${link}`);
  if (dead.length > 0) return EXIT_VIOLATION;
  if (!hasVitePress() && !succeeds('npm', 'ci', '--no-audit', '--no-fund')) return EXIT_VIOLATION;
  rmSync(SOURCES, {recursive: true, force: true});
  // They take most of the time, and the stage `pages` tests each kind.
  if (isFullSweep) makeReports(temporaryFolder(), join(SOURCES, 'public/reports'));
  writePages(SOURCES);
  writeConfig(base);
  if (!succeeds(process.execPath, join(VITEPRESS, 'bin/vitepress.js'), 'build', SOURCES, '--outDir', SITE))
    return EXIT_VIOLATION;
  console.log(`The site is in out/site. To read it: python3 -m http.server --bind 127.0.0.1 --directory out/site`);
  return EXIT_OK;
});
