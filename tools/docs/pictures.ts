// tools/docs/pictures.ts: the screenshots of the manual. Each shows the page that an example of the README or of a guide writes.
import {existsSync, readFileSync} from 'node:fs';
import {join} from 'node:path';
import {chromium} from 'playwright-core';
import {findChromium} from '../../base/testing/outside.ts';
import {EXIT_VIOLATION} from '../../cli/exit-code.ts';
import {ROOT, type SourceFile} from '../source-files.ts';
import {commandsIn} from './examples/page-commands.ts';
import {exitCodeOf} from './examples/shown-output.ts';
import type {PageStep} from './examples/steps.ts';

export interface Picture {
  readonly name: string;
  /** The page of the manual whose first failing command writes `page`. */
  readonly shownIn: string;
  readonly page: string;
  readonly height: number;
}

const PICTURES: readonly Picture[] = [
  {name: 'failure', shownIn: 'README.md', page: 'etcdsim-out/power-loss-31/index.html', height: 712},
  {name: 'campaign', shownIn: 'docs/campaigns.md', page: 'report/index.html', height: 480},
  {name: 'upgrade', shownIn: 'docs/upgrades.md', page: 'change.html', height: 620},
];
const WIDTH = 1200;

/** The pictures of these pages that must be taken right after this step, because a later one can overwrite their file. */
export const picturesOf = (step: PageStep, pages: readonly SourceFile[]): Picture[] =>
  PICTURES.filter(({shownIn}) => {
    const commands = pages.filter(({path}) => path === shownIn).flatMap(commandsIn);
    return commands.find(({shown = []}) => exitCodeOf(shown) === EXIT_VIOLATION)?.command === step.command;
  });

/** Returns why there is no picture, if so. `asInstalled` gives the commands in the page the name that users see. */
export async function takePicture(
  {name, page, height}: Picture,
  folder: string,
  asInstalled: (html: string) => string,
): Promise<string | undefined> {
  const path = `docs/pictures/${name}.png`;
  if (!existsSync(join(folder, page))) return `${path} is unchanged, because the command has not written ${page}`;
  const executablePath = findChromium();
  if (executablePath === undefined) return `${path} is unchanged, because Chromium is missing`;
  const browser = await chromium.launch({executablePath});
  try {
    const tab = await browser.newPage({viewport: {width: WIDTH, height}, reducedMotion: 'reduce'});
    await tab.setContent(asInstalled(readFileSync(join(folder, page), 'utf8')));
    await tab.screenshot({path: join(ROOT, path)});
    console.log(`wrote ${path}`);
    return undefined;
  } finally {
    await browser.close();
  }
}
