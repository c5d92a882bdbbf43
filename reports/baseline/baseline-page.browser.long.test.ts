// The page with both builds in Chromium.
import {expect, test} from 'vitest';
import {renderBaselinePage} from '../bundle.ts';
import {MARKUP} from '../campaign/testing/sample-report.ts';
import {inChromium} from '../testing/browser.ts';

const REQUEST = {atUs: 100, member: 'm1', method: 'KV/Put', request: MARKUP};
const PAGE = {
  ...{scenario: MARKUP, seed: 1, builds: {own: '3.6.14', baseline: '3.6.13'}, atUs: 910, untilUs: 1_000_910},
  ...{sharedCount: 1, shared: [{...REQUEST, number: 1, result: MARKUP}], pending: [REQUEST]},
  difference: {
    ...{subject: MARKUP, member: 'm1', sentUs: 900, atUs: 910, field: 'kvs[0].value', omittedCount: 0},
    rows: [
      {field: 'kvs[0].key', own: '"a"', baseline: '"a"', isMarked: false},
      {field: 'kvs[0].value', own: MARKUP, isMarked: true},
    ],
  },
  code: {
    ...{fromUs: 0, isOfDiff: true},
    lines: [{atUs: 905, member: 'm1', file: MARKUP, line: 7, function: 'mvcc.put', text: MARKUP}],
  },
};

inChromium((browser) => {
  const texts = (selector) => browser.page.locator(selector).allTextContents();

  test('the field that differs is marked on both sides, and markup stays text', async () => {
    await browser.page.setViewportSize({width: 390, height: 900});
    await browser.open('both-builds', await renderBaselinePage(PAGE));
    expect(await texts('.differs th, mark')).toEqual(['kvs[0].value', MARKUP, 'nothing']);
    expect(await texts('.shared td:last-child')).toEqual([MARKUP, 'sent, no response yet']);
    expect(await texts('.lines td')).toEqual([
      '0.000905 sduring the request',
      'm1',
      `${MARKUP}:7${MARKUP}`,
      'mvcc.put',
    ]);
    expect(await browser.page.evaluate('document.documentElement.scrollWidth')).toBe(390);
    expect(browser.complaints).toEqual([]);
  });

  test('builds that part in timing have no sides', async () => {
    const parted = {...PAGE, difference: undefined, parting: {atUs: 910, member: 'm2'}, code: undefined};
    await browser.open('parted', await renderBaselinePage(parted));
    expect(await texts('h1, .sides')).toEqual(['The builds part in timing at 0.000910 s, before any result differs']);
    expect(browser.complaints).toEqual([]);
  });
});
