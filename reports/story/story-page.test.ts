// The page of a failure as a file: self-contained, small, equal for equal stories.
import {expect, test} from 'vitest';
import {largeStory} from '../testing/stories/large-story.ts';
import {lostWrite} from '../testing/stories/lost-write.ts';
import {renderStoryPage} from './story-page.ts';

test('the page loads nothing, and shows the events without JavaScript too', async () => {
  const page = await renderStoryPage(lostWrite, {places: [{label: 'plan', href: 'plan.json'}]});
  expect(page).toContain('<title>An acknowledged write was lost</title>');
  expect(page).toContain("default-src 'none'");
  expect(page).not.toMatch(/<(script|link|img|iframe)[^>]*\s(src|href)="(?!data:)/);
  expect(page).not.toMatch(/@import|url\((?!#|['"]?data:|['"]?#)/);
  expect(page).not.toMatch(/etcdsim-place-of/);
  expect(/<noscript>(.*?)<\/noscript>/s.exec(page)?.[1]).toContain(
    '2. m1 appends it as entry 9 and sends it to m2 and m3.',
  );
  expect(await renderStoryPage(lostWrite, {places: [{label: 'plan', href: 'plan.json'}]})).toBe(page);
});

test('at most 300 KB, with 9 lanes, 150 messages and 60 requests', async () => {
  expect(Buffer.byteLength(await renderStoryPage(largeStory(), {places: []}))).toBeLessThanOrEqual(300_000);
});
