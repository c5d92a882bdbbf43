// tools/docs/main.ts: `npm run docs` writes all parts of the manual that are made from the code, and the JSON Schemas.
// `--examples [PAGE…]` first runs the examples of these pages, such as `README` or `campaigns`, or of all pages, and rewrites
// their outputs and pictures. `--all` does that for all pages, and also measures docs/upgrade-table.md.
// Exit code 1: a person must look at what the last lines name.
import {spawnSync} from 'node:child_process';
import {writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {parseArgs} from 'node:util';
import {InputError} from '../../base/input-error.ts';
import {EXIT_OK, EXIT_VIOLATION} from '../../cli/exit-code.ts';
import {runTool} from '../run-tool.ts';
import {ROOT, type SourceFile} from '../source-files.ts';
import {rerunExamples} from './examples/rerun.ts';
import {pageName, stepsOf} from './examples/steps.ts';
import {generatedFiles, manualPages, readFromRoot} from './generated.ts';

/** Without names, all pages that have something to execute. */
function pagesNamed(names: readonly string[]): SourceFile[] {
  const pages = manualPages().filter((page) => stepsOf([page]).length > 0);
  const [known, wanted] = [pages.map(({path}) => pageName(path)), names.map(pageName)];
  const unknown = wanted.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new InputError(`${unknown} has no example to run; use ${known.join(', ')}`);
  return pages.filter(({path}) => names.length === 0 || wanted.includes(pageName(path)));
}

function measureUpgrades(): string[] {
  const {status} = spawnSync(process.execPath, [join(ROOT, 'tools/upgrades.ts')], {stdio: 'inherit'});
  return status === EXIT_OK ? [] : [`npm run tool -- upgrades: exit code ${status}`];
}

await runTool('docs', async () => {
  const flag = {type: 'boolean', default: false} as const;
  const {values, positionals} = parseArgs({options: {examples: flag, all: flag}, allowPositionals: true});
  if (positionals.length > 0 && !values.examples) throw new InputError('names of pages need --examples');
  const problems = [
    ...(values.examples || values.all ? await rerunExamples(pagesNamed(positionals)) : []),
    ...(values.all ? measureUpgrades() : []),
  ];
  for (const {path, text} of await generatedFiles()) {
    if (readFromRoot(path) === text) continue;
    writeFileSync(join(ROOT, path), text);
    console.log(`wrote ${path}`);
  }
  for (const problem of problems) console.error(`\nTO CHECK  ${problem.trimEnd()}`);
  return problems.length === 0 ? EXIT_OK : EXIT_VIOLATION;
});
