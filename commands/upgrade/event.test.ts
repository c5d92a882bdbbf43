// The sentence about a failed upgrade speaks of members in general, but keeps the values that it quotes.
import {expect, test} from 'vitest';
import {eventOf} from './event.ts';

test('names in quotes and URLs stay', () => {
  const failure = {stage: 0, message: 'm1 (3.6.18) has the name "m2" at http://m2:2379, unlike m3'};
  expect(eventOf({setting: {}, failure}, [{release: '3.6.18'}])).toBe(
    'a member on 3.6.18 has the name "m2" at http://m2:2379, unlike another one',
  );
});
