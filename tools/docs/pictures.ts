// tools/docs/pictures.ts: `npm run pictures [-- NAME…]`: makes the screenshots of the manual. Each shows the page that a
// command of the README or of a guide writes.
import {spawnSync} from 'node:child_process';
import {mkdtempSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {chromium} from 'playwright-core';
import {InputError} from '../../base/input-error.ts';
import {findChromium} from '../../base/testing/outside.ts';
import {EXIT_OK, EXIT_VIOLATION} from '../../cli/exit-code.ts';
import {nameIn} from '../../cli/program-name.ts';
import {examplesIn} from '../readme-examples.ts';
import {runTool} from '../run-tool.ts';
import {ROOT} from '../source-files.ts';

interface Picture {
  readonly name: string;
  /** The page of the manual whose first failing command writes `page`. */
  readonly shownIn: string;
  readonly page: string;
  readonly height: number;
}

const PICTURES: readonly Picture[] = [
  {name: 'failure', shownIn: 'README.md', page: 'etcdsim-out/power-loss-31/index.html', height: 596},
  {name: 'campaign', shownIn: 'docs/nightly.md', page: 'report/index.html', height: 480},
  {name: 'upgrade', shownIn: 'docs/upgrade-guide.md', page: 'change.html', height: 620},
];
const WIDTH = 1200;

/** Runs the command in an empty folder, and returns its page as a user of the installed package would see it. */
function pageOf({shownIn, page}: Picture): string {
  const examples = examplesIn(readFileSync(join(ROOT, shownIn), 'utf8'));
  const {command = ''} = examples.find(({exitCode}) => exitCode === EXIT_VIOLATION) ?? {};
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-pictures-'));
  try {
    const program = nameIn({checkout: ROOT, folder, env: process.env});
    const {status, stderr} = spawnSync(command.replace('npx etcdsim', program), {cwd: folder, shell: true});
    if (status !== EXIT_VIOLATION) throw new Error(`${command}: exit code ${status}\n${stderr}`);
    return readFileSync(join(folder, page), 'utf8').replaceAll(program, 'npx etcdsim');
  } finally {
    rmSync(folder, {recursive: true, force: true});
  }
}

await runTool('pictures', async () => {
  const names = process.argv.slice(2);
  const unknown = names.find((name) => !PICTURES.some((picture) => picture.name === name));
  if (unknown !== undefined) throw new InputError(`${unknown}: use ${PICTURES.map(({name}) => name).join(', ')}`);
  const executablePath = findChromium();
  if (executablePath === undefined) throw new InputError('install Chromium first');
  const browser = await chromium.launch({executablePath});
  try {
    for (const picture of PICTURES.filter(({name}) => names.length === 0 || names.includes(name))) {
      const tab = await browser.newPage({viewport: {width: WIDTH, height: picture.height}, reducedMotion: 'reduce'});
      await tab.setContent(pageOf(picture));
      const path = `docs/pictures/${picture.name}.png`;
      await tab.screenshot({path: join(ROOT, path)});
      console.log(`wrote ${path}`);
    }
  } finally {
    await browser.close();
  }
  return EXIT_OK;
});
