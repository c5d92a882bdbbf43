// `upgrade --out` in a browser.
import {mkdtempSync, readdirSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {pathToFileURL} from 'node:url';
import {afterAll, beforeAll, expect, test} from 'vitest';
import {PROPERTIES, usualIn} from '../../../deployment/steps/setting.ts';
import {stepsOf} from '../../../deployment/steps/steps.ts';
import {failureOf} from '../../../deployment/steps/walk.ts';
import {inChromium} from '../../../reports/testing/browser.ts';
import type {UpgradeAnswer} from '../answer.ts';
import {answerDocument} from '../document/answer-document.ts';
import {pagePath, writePage} from './write-page.ts';

const NAME = '</script><img src=x onerror=alert(1)>';
const SECRET = 'very-secret';

/** Of the user's data, which no run can use: the explanation must find a cluster of its own. */
async function answerOnData(): Promise<UpgradeAnswer> {
  const setting = {...usualIn({}), past: 'promoted-learner'} as const;
  const bare = {route: [{release: '3.5.16'}, {release: '3.6.14'}], by: 'in-place', flags: {}} as const;
  const failure = await failureOf({...bare, setting});
  const member = {id: '1', name: NAME, isLearner: false, isStoredAsLearner: true, peerUrls: [], clientUrls: []};
  const facts = {sources: ['data-dir'], cannotShow: [], members: [member]};
  const route = [{release: '3.5.16'}, {release: '3.5.33', snapshot: true}, {release: '3.6.14'}];
  const way = {setting: usualIn({}), seed: 1, failure, deciding: PROPERTIES, conditions: [], similar: []};
  const problem = {
    cause: {ids: ['19557'], isProven: true, ways: [way]},
    what: `${NAME} exits`,
    workaround: {advice: 'Upgrade to 3.5.33 first', route},
  };
  const upgrade = {...bare, facts, flags: {'initial-cluster-token': SECRET}, data: [{value: SECRET}]};
  const counts = {allowed: {}, settings: {all: 1, run: 1, ok: 0}, undecided: [], runCount: 2};
  return {
    safety: 'not-safe',
    upgrade,
    facts,
    problems: [problem],
    recommended: route,
    steps: stepsOf(route, bare),
    ...counts,
  };
}

inChromium((browser) => {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-upgrade-page-'));
  const path = pagePath(join(folder, 'change #1.html'));
  const find = (selector: string) => browser.page.locator(selector);
  beforeAll(async () => {
    const answer = await answerOnData();
    await writePage(path, answer, answerDocument(answer));
  });
  afterAll(() => rmSync(folder, {recursive: true}));

  test('the page has verdict, routes and steps, and leads to the failure and back', async () => {
    await browser.page.goto(pathToFileURL(path).href);
    expect(await find('h1').textContent()).toBe('3.5.16 → 3.6.14: not safe');
    expect(await find('.route .release').allTextContents()).toEqual(['3.5.16', '3.6.14', '3.5.16', '3.5.33', '3.6.14']);
    expect(await find('.move.bad').allTextContents()).toEqual(['fails']);
    expect(await find('.move.good').count()).toBe(2);
    expect(await find('.steps h3').count()).toBe(9);
    expect(await find('.steps').textContent()).toContain(`Members: ${NAME}.`);
    expect(await find('.steps pre + button').count()).toBe(await find('.steps pre.commands').count());
    expect(await find('.steps pre.commands .by-hand, .steps pre.manual + button').count()).toBe(0);
    expect(await find('.steps pre.manual').count()).toBeGreaterThan(0);
    expect(await find('img').count()).toBe(0);
    await browser.page.getByText('Show the failure').click();
    await expect.poll(() => find('.events').textContent()).toContain('as if it had never started');
    expect(await find('.events').textContent()).not.toContain('exits');
    expect(await find('.facts').textContent()).not.toContain('possibly');
    await browser.page.getByRole('link', {name: 'the upgrade'}).click();
    await expect.poll(() => find('.steps').count()).toBe(1);
    expect(browser.complaints).toEqual([]);
  });

  test('no file has a secret', () => {
    const files = readdirSync(folder);
    expect(files).toHaveLength(2);
    for (const file of files) expect(readFileSync(join(folder, file), 'utf8')).not.toContain(SECRET);
  });

  test('at 390 px and in the dark, all of it is visible', async () => {
    const {page} = browser;
    await page.setViewportSize({width: 390, height: 800});
    await page.emulateMedia({colorScheme: 'dark'});
    await page.goto(pathToFileURL(path).href);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
    expect(await page.evaluate('getComputedStyle(document.documentElement).backgroundColor')).toBe('rgb(16, 19, 24)');
    const boxes = await Promise.all((await find('.routes rect').all()).map((rect) => rect.boundingBox()));
    expect(boxes).toHaveLength(8);
    for (const [i, a] of boxes.entries()) {
      expect(a.x >= 16 && a.x + a.width <= 374).toBe(true);
      const covers = (b) => a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;
      expect(boxes.slice(0, i).filter(covers)).toEqual([]);
    }
  });
});
