// Coverage in words.
import {expect, test} from 'vitest';
import {branchRow, changedText, packageLines} from './coverage-rows.ts';

const packages = [
  {name: 'lease', count: 3, neverRan: ['lease.(*lessor).Checkpoint']},
  {name: 'proxy', count: 2, neverRan: ['proxy.New', 'proxy.run']},
];

test('each package has a line, which names functions only if the package has run at all', () => {
  expect(packageLines({packages})).toEqual({
    text: '2 of 5',
    items: ['lease: 2 of 3; never ran: (*lessor).Checkpoint', 'proxy: 0 of 2'],
  });
});

test('changed functions that did not run, or were not measured, are named', () => {
  const changed = {count: 4, neverRan: ['lease.(*lessor).Checkpoint'], notMeasured: ['sort.Sort'], movedCount: 370};
  expect(changedText({packages, changed})).toBe(
    "3 of 4; not executed: lease.(*lessor).Checkpoint; not measured, in Go's own library or in assembly: sort.Sort; in 370 other functions, only offsets have moved",
  );
  expect(changedText({packages})).toBeUndefined();
});

test('the branches that were reached are counted by package, and the others have their places', () => {
  const at = (file, line) => ({file, line});
  const {text, items} = branchRow([
    {name: 'server/auth', count: 2, notReached: []},
    {name: 'server/lease', count: 7, notReached: [at('lease.go', 9), at('lessor.go', 20), at('lessor.go', 31)]},
  ]);
  expect(text).toBe('6 of 9 (66 %)');
  expect(items).toEqual([
    'server/auth: 2 of 2 (100 %)',
    'server/lease: 4 of 7 (57 %); not reached: lease.go:9; lessor.go:20, 31',
  ]);
});
