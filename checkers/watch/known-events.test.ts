import {expect, test} from 'vitest';
import {KnownEvents} from './known-events.ts';

test('events out of order are a mistake of the checker, because a search would miss them', () => {
  const at = (modRevision) => ({key: 'a', modRevision});
  expect(new KnownEvents([at(2), at(3)]).at('a', 3)).toEqual(at(3));
  expect(() => new KnownEvents([at(3), at(2)])).toThrow('not in the order of their revisions');
});
