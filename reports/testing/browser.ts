// reports/testing/browser.ts: runs tests of pages in Chromium.

import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {pathToFileURL} from 'node:url';
import {type BrowserContext, chromium, type Page} from 'playwright-core';
import {afterAll, beforeAll, describe} from 'vitest';
import {findChromium} from '../../base/testing/outside.ts';

const FLAGS = [
  '--headless',
  '--disable-gpu',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

export interface TestBrowser {
  /** Only inside a test. */
  readonly page: Page;
  /** Messages of the console, errors, and requests to the network, of all pages. */
  readonly complaints: readonly string[];
  /** Writes a page to a file and opens it. */
  readonly open: (name: string, html: string) => Promise<void>;
}

/** Defines tests that use a browser. */
export function inChromium(tests: (browser: TestBrowser) => void): void {
  const executablePath = findChromium() ?? '';
  describe.runIf(executablePath !== '')('in Chromium', () => {
    const folder = mkdtempSync(join(tmpdir(), 'etcdsim-pages-'));
    const complaints: string[] = [];
    let context: BrowserContext | undefined;
    let page: Page | undefined;

    beforeAll(async () => {
      context = await chromium.launchPersistentContext(join(folder, 'profile'), {
        executablePath,
        args: FLAGS,
        headless: true,
        viewport: {width: 1280, height: 900},
        reducedMotion: 'reduce', // moves are at once: nothing waits for an animation
      });
      page = await context.newPage();
      page.on('console', (message) => complaints.push(`${message.type()}: ${message.text()}`));
      page.on('pageerror', (error) => complaints.push(error.message));
      page.on('request', (request) => {
        if (!/^(file|data):/.test(request.url())) complaints.push(`loads ${request.url()}`);
      });
    });

    afterAll(async () => {
      await context?.close();
      rmSync(folder, {recursive: true, force: true});
    });

    tests({
      complaints,
      get page() {
        if (page === undefined) throw new Error('the browser starts before the first test');
        return page;
      },
      open: async (name, html) => {
        const path = join(folder, `${name}.html`);
        writeFileSync(path, html);
        await page?.goto(pathToFileURL(path).href);
      },
    });
  });
}
