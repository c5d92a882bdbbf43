import {expect, test} from 'vitest';
import {Bench} from '../../../sim/testing/run-fibers.ts';
import {contradictingSizes} from './database-sizes.ts';

/** The last size stays. */
function detailsWith(...sizes) {
  const bench = new Bench();
  function* ask() {
    yield* [];
    return {dbSize: `${sizes.length > 1 ? sizes.shift() : sizes[0]}`, dbSizeInUse: '2'};
  }
  const site = {env: {clock: bench.clock}, waits: {patienceUs: 1_000_000}};
  return bench.finish(contradictingSizes({site, member: 'm1', ask})).map(({detail}) => detail);
}

test('the size in use may exceed the size while the database changes, but not for ever', () => {
  expect(detailsWith(1, 1, 2)).toEqual([]);
  expect(detailsWith(1)).toEqual(['dbSizeInUse']);
});
