// Pages of failures on a phone: each label is whole and readable, and the legend is that of the picture.
import {expect, test} from 'vitest';
import {renderStoryPage} from '../../reports/story/story-page.ts';
import {inChromium} from '../../reports/testing/browser.ts';
import {failedUpgrade} from '../../reports/testing/stories/failed-upgrade.ts';
import {largeStory} from '../../reports/testing/stories/large-story.ts';
import {OLD_PEER_URL, REJECTED_WATCH, STALE_READ, storyAbout} from '../testing/pictured-failures.ts';

const WIDTH = 390;

/** Runs in the page: each visible text of the picture that is not inside its drawing and the screen, or that touches another one. */
const BAD_LABELS = `(() => {
  const labels = [...document.querySelectorAll('.strips text')]
    .map((text) => ({words: text.textContent, box: text.getBoundingClientRect(), frame: text.ownerSVGElement.getBoundingClientRect()}))
    .filter(({box}) => box.width > 0);
  return labels.flatMap(({words, box, frame}, at) => [
    ...(box.left < frame.left - 0.5 || box.right > Math.min(frame.right, ${WIDTH}) + 0.5 || box.top < frame.top || box.bottom > frame.bottom + 0.5 ? [words + ' is cut'] : []),
    ...labels.slice(at + 1)
      .filter(({box: other}) => box.left < other.right - 0.5 && other.left < box.right - 0.5 && box.top < other.bottom - 1 && other.top < box.bottom - 1)
      .map((other) => words + ' covers ' + other.words),
  ]);
})()`;

/** Runs in the page: the kinds of parts in the picture, or in its legend. */
const stylesIn = (
  selector: string,
) => `[...new Set([...document.querySelectorAll('${selector} g:is(.point, .operation, .message, .role, .release, .fault, .cut):not(.text)')].map(({classList: has}) => {
  const fate = ['lost', 'waiting', 'late'].find((one) => has.contains(one));
  return fate ?? [...has].filter((one) => one !== 'active' && one !== 'delivered' && (one !== 'other' || has.contains('message'))).join(' ');
}))].sort()`;

inChromium((browser) => {
  const stories = {
    'stale read': () => storyAbout(STALE_READ),
    'old peer URL': () => storyAbout(OLD_PEER_URL),
    'rejected watch': () => storyAbout(REJECTED_WATCH),
    upgrade: () => failedUpgrade,
    large: largeStory,
  };
  test.each(Object.entries(stories))('%s: at 390 px no label is cut or covers another one', async (name, make) => {
    const {page} = browser;
    const story = make();
    await page.setViewportSize({width: WIDTH, height: 800});
    await browser.open(name, await renderStoryPage(story, {places: []}));
    expect(await page.evaluate(BAD_LABELS)).toEqual([]);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(WIDTH);
    expect(new Set(await page.locator('.strips .point').allTextContents()).size).toBe(story.events.length);
    // No label of the failure is omitted or shortened to make room.
    const failing = story.picture.operations.findLast(({event}) => event !== undefined && story.events[event]?.isBad);
    const labels = (await page.locator('.strips .text text').allTextContents()).join(' ');
    if (name !== 'upgrade' && name !== 'large') expect(labels).toContain(failing?.text);
    expect(await page.evaluate(stylesIn('.legend'))).toEqual(await page.evaluate(stylesIn('.strips')));
    expect(await page.locator('.variants').count()).toBe(story.variants.length > 1 ? 1 : 0);
    expect(browser.complaints).toEqual([]);
  });
});
