// The lists of running members are compared with each other.
import {expect, test} from 'vitest';
import {differencesOfLists} from './compare-lists.ts';

const a = {id: '1', name: 'a', isLearner: false, peerUrls: ['http://a:2380'], clientUrls: ['http://a:2379']};
const b = {...a, id: '2', name: 'b', peerUrls: ['http://b:2380']};

test.each([
  [[b, a], []],
  [[a], ['two does not list b']],
  [[a, {...b, name: ''}], ['two lists b without its name']],
  [[a, {...b, clientUrls: []}], ['two lists b without client URLs']],
  [[a, {...b, isLearner: true}], ['two lists the voter b as a learner']],
])('%j', (members, expected) => {
  expect(
    differencesOfLists([
      {url: 'one', members: [a, b]},
      {url: 'two', members},
    ]),
  ).toEqual(expected);
});
