// The page of `recover` in Chromium.
import {readFileSync} from 'node:fs';
import {expect, test} from 'vitest';
import {printable} from '../../base/printable.ts';
import {renderRecoveryPage} from '../bundle.ts';
import {MARKUP} from '../campaign/testing/sample-report.ts';
import {inChromium} from '../testing/browser.ts';
import {SAMPLE_ANSWER} from './testing/sample-answer.ts';

inChromium((browser) => {
  const find = (selector) => browser.page.locator(selector);

  test('on a phone, each row has its bar, 3 lost entries show, a step is copied whole, and markup stays text', async () => {
    const {page} = browser;
    await page.setViewportSize({width: 390, height: 800});
    const script = {name: 'steps.sh', lines: ['#!/bin/bash', MARKUP], preparation: ['Pull the image.'], hasNext: false};
    const html = await renderRecoveryPage(SAMPLE_ANSWER, script);
    expect(html).toMatch(/<noscript><pre>WRITES MAY BE LOST\.[^<]+step 1 &amp;&amp;\n +finish<\/pre>/);
    await browser.open('recover', html);
    expect(await find('h1').textContent()).toBe('WRITES MAY BE LOST.');
    expect(await find('.track').count()).toBe(8);
    expect((await find('.part.lost').first().boundingBox()).width).toBeGreaterThan(10);
    expect(await find('.input h3').nth(2).textContent()).toBe(printable(MARKUP));
    expect(await find('img').count()).toBe(0);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
    expect(await find('.script .preparation').getByText('Pull the image.').isVisible()).toBe(true);
    const [download] = await Promise.all([page.waitForEvent('download'), find('.script a').click()]);
    expect(download.suggestedFilename()).toBe('steps.sh');
    expect(readFileSync(await download.path(), 'utf8')).toBe(`#!/bin/bash\n${MARKUP.toWellFormed()}\n`);
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    expect(await find('.block button:visible').count()).toBe(0);
    await find('.steps summary').click();
    await find('.block button').last().click();
    await expect.poll(() => page.evaluate('navigator.clipboard.readText()')).toBe('step 1 &&\n  finish\n');
    expect(browser.complaints).toEqual([]);
  });

  test('after a failed rehearsal, the warning comes first and there are no steps', async () => {
    const rehearsal = {works: false, failure: 'm1 exits'};
    const failed = {...SAMPLE_ANSWER, verdict: 'none-found', chosen: undefined, rehearsal, steps: 'No steps.'} as const;
    await browser.open('failed', await renderRecoveryPage(failed));
    expect(await find('.summary p').first().textContent()).toMatch(/^The recovery has failed.*m1 exits/);
    expect(await find('.steps, .badge').count()).toBe(0);
    expect(browser.complaints).toEqual([]);
  });
});
