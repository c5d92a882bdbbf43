// The title of a cause tells it from the others.
import {expect, test} from 'vitest';
import {titleOf, withDistinctTitles} from './titles.ts';

const EXIT = {check: 'panic', rule: 'member-exited', error: 'bad crc'};
const NIL = 'runtime error: invalid memory address or nil pointer dereference';

test.each([
  [EXIT, undefined, 'A member exited: bad crc'],
  [EXIT, 'A member exited on its own after a power cut', 'A member exited: bad crc'],
  [EXIT, 'etcd 3.6.0 does not start', 'etcd 3.6.0 does not start: bad crc'],
  [
    {...EXIT, error: NIL, detail: 'shelf.lender.Renew'},
    undefined,
    'Panic in shelf.lender.Renew: nil pointer dereference',
  ],
  [{check: 'watch-reliable', rule: 'event-missed'}, 'A member exited on its own', 'A watch missed an event'],
  [{check: 'data-race', rule: 'data-race', expectation: 'a.F and a.G'}, undefined, 'Data race: a.F and a.G'],
  [{check: 'expectation', rule: 'case-failed', message: 'no\nkey'}, undefined, 'The case a.case.ts failed: no key'],
])('%j, told as %s', (finding, told, title) => {
  expect(titleOf(finding, 'a.case.ts', told)).toBe(title);
  expect(titleOf(finding, 'a.case.ts', title)).toBe(title);
});

test('equal titles end with their names, and none is cut for that', () => {
  const long = 'word '.repeat(30);
  const causes = [
    {name: 'a', title: long},
    {name: 'b', title: long},
    {name: 'c', title: `${long}c`},
  ];
  expect(withDistinctTitles(causes).map(({title}) => title)).toEqual([`${long} (a)`, `${long} (b)`, `${long}c`]);
});
