// The page of a campaign in Chromium. With ETCDSIM_SCREENSHOTS=FOLDER, it leaves pictures there.
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {renderCampaignPage} from '../bundle.ts';
import {inChromium} from '../testing/browser.ts';
import {MARKUP, NIGHT, reportWith, SAMPLE_COST, scenario} from './testing/sample-report.ts';
import {TEN_CAUSES} from './testing/ten-causes.ts';

/** Elements that reach beyond the screen or hide a part of their content, and texts of the chart that overlap. */
const CUT = `(() => {
  const cut = [...document.querySelectorAll('main *')].filter((one) => {
    const {left, right, width} = one.getBoundingClientRect();
    return width > 0 && (left < 0 || right > innerWidth || (one instanceof HTMLElement && one.scrollWidth > one.clientWidth + 1));
  });
  const texts = [...document.querySelectorAll('svg text')].map((one) => [one, one.getBoundingClientRect()]);
  const meets = (a, b) => a !== b && a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
  const covered = texts.filter(([, a]) => texts.some(([, b]) => meets(a, b))).map(([one]) => one);
  return [...cut, ...covered].map((one) => one.outerHTML.slice(0, 80));
})()`;

inChromium((browser) => {
  const show = async (report, width = 1280, name = 'campaign') => {
    await browser.page.setViewportSize({width, height: 900});
    await browser.open(name, await renderCampaignPage(report));
  };
  const texts = (selector) => browser.page.locator(selector).allTextContents();
  const unfold = () =>
    browser.page.evaluate("document.querySelectorAll('details').forEach((one) => { one.open = true; })");

  test.each([1280, 360])('a cost has its plot and its code, at a width of %i', async (width) => {
    await show({...NIGHT, cost: SAMPLE_COST}, width);
    expect(await texts('.cost b')).toEqual(['WARNING: 54 times, now grows with the revisions', '-50 %']);
    expect(await browser.page.locator('.plot').getAttribute('aria-label')).toContain('build 30.0 kB, 100 kB, 380 kB');
    expect((await texts('.cost .note'))[0]).toContain('mvcc/events.go:7');
    expect(await browser.page.evaluate(CUT)).toEqual([]);
  });

  test('what changed comes first, then the nights, then the trust', async () => {
    await show(NIGHT);
    expect(await texts('h1, .tag, h2')).toEqual([
      '1 new cause in 3,388 runs',
      'NEW',
      'OPEN',
      'RESOLVED',
      'What was not tested',
      'Nights',
      'What ran',
      'Can it be trusted?',
    ]);
    expect(await browser.page.locator('h3 a').getAttribute('href')).toBe('causes/14370/index.html');
    expect(await texts('.history p')).toEqual([
      'first seen tonight',
      '14 of 14 nights, first 4 December',
      '9 of 14 nights, last 12 December',
    ]);
    expect(await browser.page.locator('.cause').last().locator('rect:not(.none)').count()).toBe(9);
    expect((await texts('.trust > div')).join('\n')).toContain('found after 1 run\n');
    expect((await texts('.cause')).join('\n')).toContain('Known bug: etcd #14370, fixed in');
  });

  test('the header leads to what was not tested, where the largest gap comes first', async () => {
    const missed = (count) => Array.from({length: count}, (_, line) => ({file: 'a.go', line}));
    const branches = [
      {name: 'auth', count: 4, notReached: missed(1)},
      {name: 'wal', count: 4, notReached: missed(3)},
    ];
    await show({...NIGHT, trust: {...NIGHT.trust, branches}});
    await browser.page.getByRole('link', {name: 'What was not tested'}).click();
    expect(await texts(':target summary')).toContain('coverage points never reached: 2 of 79');
    expect((await texts(':target li')).join('\n')).toMatch(/wal: 1 of 4.*\nauth: 3 of 4[\s\S]*disk: full/);
  });

  test.each([
    [390, 'light', 'rgb(246, 247, 249)'],
    [390, 'dark', 'rgb(16, 19, 24)'],
    [1280, 'light', 'rgb(246, 247, 249)'],
    [1280, 'dark', 'rgb(16, 19, 24)'],
  ])('it is whole at %i px, %s', async (width, colorScheme, background) => {
    await browser.page.emulateMedia({colorScheme});
    await show(NIGHT, width);
    await browser.page.locator('.nights rect').first().waitFor();
    const folder = process.env['ETCDSIM_SCREENSHOTS'];
    if (folder)
      await browser.page.screenshot({path: join(folder, `campaign-${width}-${colorScheme}.png`), fullPage: true});
    await unfold();
    expect(await browser.page.evaluate(CUT)).toEqual([]);
    expect(await browser.page.evaluate('getComputedStyle(document.documentElement).backgroundColor')).toBe(background);
  });

  test('ten causes of a binary fit on one screen, and a click shows the commands of one', async () => {
    await browser.page.emulateMedia({colorScheme: 'light'});
    await show(TEN_CAUSES);
    const folder = process.env['ETCDSIM_SCREENSHOTS'];
    if (folder) await browser.page.screenshot({path: join(folder, 'campaign-ten-causes.png')});
    const {y, height} = await browser.page.locator('.cause').nth(9).boundingBox();
    expect(y + height).toBeLessThanOrEqual(900);
    await browser.page.locator('.cause > details > summary').first().click();
    expect(await texts('.cause .command code:visible')).toEqual(
      ['replay', 'debug', '--bisect'].map((word) => expect.stringContaining(word)),
    );
    await unfold();
    expect(await browser.page.evaluate(CUT)).toEqual([]);
  });

  test('an interrupted first night says so, and shows the scenarios without a run first', async () => {
    const scenarios = Array.from({length: 27}, (_, at) => scenario(`s${at}`, at === 20 ? 0 : 1));
    await show({...NIGHT, outcome: 'interrupted', causes: [], scenarios, nights: NIGHT.nights.slice(-1)}, 390);
    expect(await texts('h1 .warn, h2')).toEqual([
      'INTERRUPTED',
      'What was not tested',
      'What ran',
      'Can it be trusted?',
    ]);
    expect((await texts('tbody th')).slice(0, 2)).toEqual(['s20', 's0']);
    await browser.page.getByText('Show all 27 scenarios').click();
    expect(await texts('tbody th')).toHaveLength(27);
  });

  test('the causes can be filtered by severity and by text', async () => {
    const causes = TEN_CAUSES.causes.map((one, at) => ({...one, severity: at < 3 ? 'data' : 'minor'}));
    await show({...TEN_CAUSES, causes}, 1280);
    const shown = browser.page.locator('.cause:visible');
    expect(await shown.count()).toBe(10);
    await browser.page.getByLabel('minor (7)').uncheck();
    expect(await shown.count()).toBe(3);
    await browser.page.getByLabel('Filter by text').fill('snapshot FILE');
    expect(await shown.locator('h3').allTextContents()).toEqual([causes[1].title]);
  });

  test('the filter ignores commands and survives Back, and the causes can be sorted', async () => {
    const causes = TEN_CAUSES.causes.map((one, at) => ({
      ...one,
      command: 'etcdsim replay folded',
      severity: at === 9 ? 'data' : 'minor',
      status: at === 9 ? 'open' : 'new',
    }));
    await show({...TEN_CAUSES, causes}, 1280);
    const {page} = browser;
    const titles = () => page.locator('.cause:visible h3').allTextContents();
    expect((await titles())[0]).not.toBe(causes[9].title);
    await page.getByLabel('Order').selectOption('by severity');
    expect((await titles())[0]).toBe(causes[9].title);
    await page.getByLabel('Filter by text').fill('folded');
    expect(await titles()).toEqual([]);
    await page.getByLabel('Filter by text').fill('');
    await page.getByLabel('minor (9)').uncheck();
    await show(NIGHT, 1280, 'other');
    await page.goBack();
    await expect.poll(titles).toEqual([causes[9].title]);
  });

  test("users' text stays text, however long it is, and links stay in the folder", async () => {
    for (const text of [MARKUP, 'javascript:alert(1)', `//host.test/${'x'.repeat(300)}`]) {
      await show(reportWith(text), 390);
      await unfold();
      expect(await texts('h3')).toEqual([text]);
      expect(await browser.page.evaluate(CUT)).toEqual([]);
      const links = await browser.page.evaluate('[...document.links].map(({href}) => href)');
      expect(links.map((href) => href.startsWith(new URL('.', browser.page.url()).href))).toEqual(Array(5).fill(true));
    }
    expect(browser.complaints).toEqual([]);
  });
});
