// The pages of runs and campaigns in a browser: no errors, and all controls work.
import {expect, test, vi} from 'vitest';
import type {RunRecord} from '../../history/run-record.ts';
import {linkExplanation, renderRunPage} from '../bundle.ts';
import {inChromium} from '../testing/browser.ts';
import {drawRecord, recordOf, staleRead} from '../testing/sample-record.ts';
import {upgradeRecord, upgradeSteps} from '../testing/upgrade-record.ts';

inChromium((browser) => {
  const {open, complaints} = browser;
  const openRun = async (name: string, record: RunRecord) => open(name, await renderRunPage(record));
  const axis = () => browser.page.locator('.axis .tick text').allTextContents();

  /** The chart is drawn in the frame after a change. Until then, its elements have their old boxes. */
  const drawn = () =>
    browser.page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));

  /** Leaves the failure on which the page opens. */
  async function showWholeRun(): Promise<void> {
    await browser.page.keyboard.press('Escape');
    await browser.page.keyboard.press('0');
    await drawn();
  }

  const violation = drawRecord({
    seed: 17,
    operationCount: 1_500,
    clientCount: 5,
    keyCount: 6,
    meanUs: 9_000,
    valueSize: 8,
    withFaults: true,
    withViolation: true,
  });

  test('the page opens on the first error, with its operation and the order', async () => {
    await openRun('violation', violation);
    const [finding] = violation.findings;
    await expect
      .poll(() => browser.page.locator('.selected h2').textContent())
      .toContain(`Operation #${finding?.operations?.[0]}`);
    await expect.poll(axis).not.toContain('0.5 s');
    expect(await browser.page.locator('.findings li.active').textContent()).toContain('linearizability');
    expect(await browser.page.locator('.order-table tr.blocked').textContent()).toContain('does not fit next');
    expect(await browser.page.locator('.order-blocked').count()).toBe(1);
    expect(await browser.page.locator('.overlay .order-step').count()).toBeGreaterThan(3);
    expect(complaints).toEqual([]);
  });

  test('keys: e for the first error, n and p for the others, 0 for the whole run, j for the next operation', async () => {
    await openRun('keys', violation);
    await expect.poll(() => browser.page.locator('.counter').textContent()).toBe('1 / 3');
    await browser.page.keyboard.press('n');
    await expect.poll(() => browser.page.locator('.findings li.active').textContent()).toContain('durability');
    await browser.page.keyboard.press('p');
    await browser.page.keyboard.press('p');
    await expect.poll(() => browser.page.locator('.counter').textContent()).toBe('3 / 3');
    await browser.page.keyboard.press('e');
    await expect.poll(() => browser.page.locator('.counter').textContent()).toBe('1 / 3');
    const before = await browser.page.locator('.selected h2').textContent();
    await browser.page.keyboard.press('j');
    await expect.poll(() => browser.page.locator('.selected h2').textContent()).not.toBe(before);
    await browser.page.keyboard.press('0');
    await expect.poll(axis).toContain('0.5 s');
    expect(complaints).toEqual([]);
  });

  test('the command that serves a moment follows the pointer, and returns to the selection', async () => {
    const {page} = browser;
    await open('serve', await renderRunPage(violation, {program: 'etcdsim', record: 'my runs/run.json'}));
    await showWholeRun();
    const command = page.locator('.serve-command code');
    const seconds = async () => {
      const [, time] =
        /^etcdsim serve 'my runs\/run.json' --at (\d+\.\d{6})s$/.exec(`${await command.textContent()}`) ?? [];
      return Number(time);
    };
    await page.locator('.axis .tick text', {hasText: /^0.5 s$/}).hover({force: true});
    await expect.poll(seconds).toBeCloseTo(0.5, 1);
    await page.locator('#jump').click();
    const failed = violation.operations.find(({id}) => id === violation.findings[0]?.operations?.[0]);
    const selectedSeconds = Number(failed?.returnUs) / 1e6;
    await expect.poll(seconds).toBe(selectedSeconds);
    await page.locator('.axis .tick text').first().hover({force: true});
    await expect.poll(seconds).not.toBe(selectedSeconds);
    await command.hover();
    await expect.poll(seconds).toBe(selectedSeconds);
    expect(complaints).toEqual([]);
  });

  const upgrade = async () => {
    const page = await renderRunPage(upgradeRecord(), undefined, upgradeSteps);
    await open('upgrade', linkExplanation(page, 'index.html'));
    await showWholeRun();
  };
  const selected = () => browser.page.locator('.selected').textContent();

  test('an upgrade: steps, watches, releases; the first error shows the member and what happened before', async () => {
    await upgrade();
    await expect.poll(() => browser.page.locator('.steps text').allTextContents()).toContain('add m4');
    expect(await browser.page.locator('.releases .newest').count()).toBe(1);
    expect(await browser.page.locator('.chart .watch .break').count()).toBe(1);
    expect(await browser.page.locator('a.explanation').getAttribute('href')).toBe('index.html');
    await browser.page.keyboard.press('e');
    await expect.poll(selected).toContain('m3 · 9.000000 s');
    expect(await selected()).toContain('not running');
    expect(await browser.page.locator('.before').textContent()).toContain('operator: replace-binary m3 by 3.6.14');
    await drawn();
    const flag = await browser.page.locator('.flag path').first().boundingBox();
    const chart = await browser.page.locator('.chart').boundingBox();
    if (flag === null || chart === null) throw new Error('the finding has a flag');
    expect(flag.x + flag.width).toBeLessThan(chart.x + chart.width - 20); // not cut at the end of the run
    expect(complaints).toEqual([]);
  });

  test('a click on a member shows its state at that time', async () => {
    await upgrade();
    // A lane that is being drawn again has no box.
    const lane = await vi.waitUntil(() => browser.page.locator('.members .member').nth(2).boundingBox(), 30_000);
    await browser.page.mouse.click(lane.x + (lane.width * 7.5) / 9, lane.y + 12);
    await expect.poll(selected).toMatch(/m3 · 7\.\d+ s.*follower.*last log index10.*commit index9.*release3\.5\.19/);
    expect(await selected()).toContain('m2 voter, m3 voter, m4 learner');
    await browser.page.keyboard.press('m');
    await expect.poll(selected).toMatch(/m4 · 7\.\d+ s.*learner/);
    expect(complaints).toEqual([]);
  });

  test('unusual events: kinds that occurred once come first', async () => {
    await upgrade();
    const titles: string[] = [];
    for (let step = 0; step < 6; step++) {
      await browser.page.keyboard.press('r');
      titles.push((await browser.page.locator('.selected h2').textContent())?.split(' · ')[0] ?? '');
    }
    expect(titles).toEqual([
      'Interrupted watch',
      'Restart',
      'Snapshot installed',
      'Unexpected exit',
      'Member list change',
      'Member list change',
    ]);
    expect(complaints).toEqual([]);
  });

  test('messages: the page says for which time it has them, and a button shows them', async () => {
    await upgrade();
    const note = browser.page.locator('.message-note');
    await expect.poll(() => note.textContent()).toContain('from 7.000000 s to 7.002000 s');
    await note.locator('button').click();
    await expect.poll(() => browser.page.locator('.message text').allTextContents()).toContain('entry 10');
    expect(await browser.page.locator('.message.lost').count()).toBe(1);
    await openRun('no-messages', upgradeRecord());
    expect(await note.textContent()).toContain('etcdsim report run.json');
    expect(complaints).toEqual([]);
  });

  test('on a narrow screen every finding can be reached without a scroll bar of its own', async () => {
    await browser.page.setViewportSize({width: 480, height: 900});
    const message = 'a long message that needs several lines on such a screen, as those about lost writes do. '.repeat(
      3,
    );
    const findings = [1, 2, 3].map((at) => ({check: `check-${at}`, kind: 'violation' as const, atUs: at, message}));
    await openRun('narrow', recordOf({findings}));
    const list = await browser.page.locator('.findings ol').boundingBox();
    const last = await browser.page.locator('.findings li').last().boundingBox();
    const width = await browser.page.evaluate('document.documentElement.scrollWidth');
    await browser.page.setViewportSize({width: 1280, height: 900});
    if (list === null || last === null) throw new Error('there are findings');
    expect(last.y + last.height).toBeLessThanOrEqual(list.y + list.height + 1);
    expect(width).toBe(480);
  });

  test('hovering shows request, response, member and time; a click selects', async () => {
    await openRun('hover', staleRead());
    await browser.page.keyboard.press('e');
    await expect.poll(() => browser.page.locator('.overlay .order-step').count()).toBe(3);
    await browser.page.keyboard.press('Escape');
    await drawn();
    const box = await browser.page.locator('canvas').boundingBox();
    const first = await browser.page.locator('.overlay .order-step circle').first().boundingBox();
    if (box === null || first === null) throw new Error('the picture has a canvas and marks on it');
    // Next to the mark of the first step, on the bar of put k = a.
    await browser.page.mouse.move(first.x + 40, box.y + 8);
    await expect.poll(() => browser.page.locator('.tip').textContent()).toContain('put k = a');
    const tip = await browser.page.locator('.tip').textContent();
    for (const part of ['stored', 'client 0', 'm1', 'revision 2', '4.00 ms']) expect(tip).toContain(part);
    await browser.page.mouse.click(first.x + 40, box.y + 8);
    await expect.poll(() => browser.page.locator('.selected h2').textContent()).toContain('Operation #0');
    expect(complaints).toEqual([]);
  });

  test('wheel and drag move the picture, filters show how many operations pass', async () => {
    await openRun('move', violation);
    await showWholeRun();
    await expect.poll(axis).toContain('0.5 s');
    const before = await axis();
    const box = await browser.page.locator('.chart').boundingBox();
    if (box === null) throw new Error('the page has a chart');
    await browser.page.mouse.move(box.x + 500, box.y + 8);
    await browser.page.mouse.wheel(0, -600);
    await expect.poll(axis).not.toEqual(before);
    const zoomed = await axis();
    await browser.page.mouse.move(box.x + 500, box.y + 120);
    await browser.page.mouse.down();
    await browser.page.mouse.move(box.x + 300, box.y + 120, {steps: 3});
    await browser.page.mouse.up();
    await expect.poll(axis).not.toEqual(zoomed);
    await browser.page.locator('#filter-kind').selectOption('delete');
    await expect.poll(() => browser.page.locator('.count').textContent()).toMatch(/^\d+ of 1,500 operations$/);
    await browser.page.locator('#filter-client').selectOption('2');
    await expect.poll(() => browser.page.locator('.lane-names div').count()).toBe(1);
    expect(complaints).toEqual([]);
  });

  test.each(['light', 'dark'] as const)('a run without operations, in %s', async (colorScheme) => {
    await browser.page.emulateMedia({colorScheme});
    await openRun(`empty-${colorScheme}`, recordOf({members: [], releases: [], timeline: []}));
    expect(await browser.page.locator('.empty').textContent()).toContain('no client operations');
    expect(await browser.page.locator('#jump').isDisabled()).toBe(true);
    for (const key of ['e', 'n', 'j', '0', '+', 'ArrowLeft']) await browser.page.keyboard.press(key);
    expect(complaints).toEqual([]);
  });

  test('100,000 operations: every bar can be found, and jumping works', async () => {
    const record = drawRecord({
      seed: 1,
      operationCount: 100_000,
      clientCount: 100,
      keyCount: 12,
      meanUs: 9_000,
      valueSize: 8,
      withFaults: true,
      withViolation: true,
    });
    await openRun('big', record);
    await browser.page.keyboard.press('e');
    await expect
      .poll(() => browser.page.locator('.selected h2').textContent())
      .toContain(`Operation #${record.findings[0]?.operations?.[0]}`);
    await expect.poll(() => browser.page.locator('.order-blocked').count()).toBe(1);
    expect(complaints).toEqual([]);
  });
});
