// The page of a failure in a browser: picture and explanation are connected in both directions.
import {expect, test} from 'vitest';
import {inChromium} from '../testing/browser.ts';
import {lostWrite} from '../testing/stories/lost-write.ts';
import {lostWriteOfOneMember} from '../testing/stories/one-member.ts';
import type {Story} from './story.ts';
import {renderStoryPage} from './story-page.ts';

inChromium((browser) => {
  const {complaints} = browser;
  const links = {replay: 'etcdsim replay small.json', places: [{label: 'original run', href: 'run.html'}]};
  const open = async (name: string, story: Story) => browser.open(name, await renderStoryPage(story, links));
  const find = (selector: string) => browser.page.locator(selector);
  const activeEvent = () => find('.events li.active .number').textContent();
  const cursor = () => find('.cursor text').textContent();
  /** What the page shows of an entry of a member's log. */
  const entry = (member: number, index: number) =>
    find('.members tbody tr')
      .nth(member)
      .locator('.entry')
      .nth(index - 1)
      .getAttribute('title');

  test('on a phone, the story comes before the picture', async () => {
    await browser.page.setViewportSize({width: 390, height: 800});
    await open('phone', lostWrite);
    const [story, picture] = [await find('.events').boundingBox(), await find('main > :first-child').boundingBox()];
    await browser.page.setViewportSize({width: 1280, height: 900});
    expect(story?.y).toBeLessThan(picture?.y ?? 0);
  });

  test('the page starts with what failed, and shows the first event at which something is broken', async () => {
    await open('start', lostWrite);
    expect(await find('h1').textContent()).toBe('An acknowledged write was lost');
    expect(await find('h1 strong').textContent()).toBe('lost');
    const facts = await find('.facts').textContent();
    for (const part of [
      '3.6.0',
      'ack-before-fsync',
      'power-loss seed 1',
      '7 faults → 1',
      'etcdsim replay small.json',
    ]) {
      expect(facts).toContain(part);
    }
    await expect.poll(activeEvent).toBe('3');
    expect(await find('.variants').textContent()).toContain('kill -9 instead of the power cut0 of 20 seeds');
    expect(await find('footer a').getAttribute('href')).toBe('run.html');
    expect(await find('footer').textContent()).toContain('the same failure with other requests');
    expect(complaints).toEqual([]);
  });

  test('an event of the list moves the cursor, and a number in the picture selects its event', async () => {
    await open('links', lostWrite);
    await find('.events li').nth(4).hover();
    await expect.poll(cursor).toBe('1.4500 s');
    expect(await find('.point.active').textContent()).toBe('5');
    expect(await entry(1, 9)).toBe('entry 9, lost, the write of c1');
    await find('.point').filter({hasText: '7'}).click();
    await expect.poll(activeEvent).toBe('7');
    await expect.poll(cursor).toBe('3.0654 s');
    expect(await entry(1, 9)).toBe('entry 9, term 3, written, not fsynced');
    expect(complaints).toEqual([]);
  });

  test('an action moves the cursor, an event marks its action, and the last lines of the log are text', async () => {
    const timedActions = [4, 6].map((at) => ({
      fromUs: lostWrite.events[at].atUs,
      toUs: lostWrite.events[at].atUs,
      kind: 'fault',
    }));
    const lastLines = {member: 'm1', lines: ['panic: <b>no file</b>']};
    await open('actions', {...lostWrite, actions: ['cluster', 'first', 'second'], timedActions, lastLines});
    await find('.actions button').first().click();
    await expect.poll(cursor).toBe('1.4500 s');
    await find('.point').filter({hasText: '7'}).click();
    await expect.poll(() => find('.actions [aria-current=true]').textContent()).toBe('second\n');
    expect(await browser.page.getByText(lastLines.lines[0]).isVisible()).toBe(true);
  });

  test('an action from before the picture keeps the rows of the members, and the hint names only keys that exist', async () => {
    const fromUs = lostWrite.picture.fromUs - 1;
    const events = [...lostWrite.events, ...Array(9).fill(lostWrite.events.at(-1))];
    const timedActions = [{fromUs, toUs: fromUs, kind: 'request'}];
    await open('early', {...lostWrite, events, actions: ['cluster', 'first'], timedActions});
    await find('.actions button').click();
    await expect.poll(() => find('.members tbody').textContent()).toContain('m1not shown before the picture begins');
    expect(await find('.keys').textContent()).toContain('1–9');
  });

  test('the cursor follows the mouse, and so do the events and the members', async () => {
    await open('mouse', lostWrite);
    const box = await find('.plot').boundingBox();
    const second = await find('.point').filter({hasText: '2'}).boundingBox();
    if (box === null || second === null) throw new Error('the page has a picture with numbers');
    await browser.page.mouse.move(second.x + 24, box.y + box.height - 50);
    await expect.poll(activeEvent).toBe('2');
    expect(await entry(1, 9)).toBe('entry 9, term 2, written, not fsynced, the write of c1');
    await browser.page.mouse.move(box.x + 2, box.y + box.height - 50);
    await expect.poll(() => find('.events li.active').count()).toBe(0);
    expect(await entry(1, 9)).toBe('entry 9');
    expect(complaints).toEqual([]);
  });

  test('keys: digits select events, arrows move to the next change, and screen readers hear it', async () => {
    await open('keys', lostWrite);
    const spoken = () => find('[role=status]').textContent();
    await browser.page.keyboard.press('1');
    await expect.poll(activeEvent).toBe('1');
    expect(await spoken()).toBe(
      '1.4365 s: event 1, Client c1 writes k0 = 0.1 through m3, which forwards it to the leader, m1.',
    );
    await browser.page.keyboard.press('ArrowRight');
    await expect.poll(activeEvent).toBe('2');
    await browser.page.keyboard.press('ArrowLeft');
    await expect.poll(activeEvent).toBe('1');
    await browser.page.keyboard.press('9');
    await expect.poll(activeEvent).toBe('1');
    expect(await find('.strips').getAttribute('aria-describedby')).toBe(await find('.events ol').getAttribute('id'));
    expect(complaints).toEqual([]);
  });

  test('the page follows the dark scheme of the system', async () => {
    await open('dark', lostWriteOfOneMember);
    const colour = () => browser.page.evaluate('getComputedStyle(document.querySelector(".card")).backgroundColor');
    const light = await colour();
    await browser.page.emulateMedia({colorScheme: 'dark'});
    const dark = await colour();
    await browser.page.emulateMedia({colorScheme: 'light'});
    expect(dark).not.toBe(light);
    expect(complaints).toEqual([]);
  });

  test('keys and values of users stay text', async () => {
    const nasty = '</script><img src=x onerror=alert(1)>';
    const [first, ...events] = lostWrite.events;
    if (first === undefined) throw new Error('the story has events');
    const [operation, ...operations] = lostWrite.picture.operations;
    if (operation === undefined) throw new Error('the story has requests');
    await open('nasty', {
      ...lostWrite,
      title: `The write of ${nasty} was lost`,
      events: [{...first, text: ['c1 writes ', {code: nasty}]}, ...events],
      picture: {...lostWrite.picture, operations: [{...operation, text: `put ${nasty} -> ok`}, ...operations]},
    });
    expect(await find('h1').textContent()).toBe(`The write of ${nasty} was lost`);
    expect(await find('.events code').first().textContent()).toBe(nasty);
    expect(await find('.operation title').first().textContent()).toContain(nasty);
    expect(await find('img').count()).toBe(0);
    expect(complaints).toEqual([]);
  });
});
