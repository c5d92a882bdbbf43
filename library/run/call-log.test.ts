import {expect, test} from 'vitest';
import {CallLog} from './call-log.ts';

const METHODS = {r: '/etcdserverpb.KV/Range', w: '/etcdserverpb.KV/Put'};

/** `r` and `w` begin a read and a write, and a digit ends the call with that place. */
async function racingAfter(steps) {
  const log = new CallLog(() => 0);
  const ends = [];
  for (const step of steps) {
    if (step in METHODS) {
      const {promise, resolve} = Promise.withResolvers();
      ends.push({resolve, made: log.made({method: METHODS[step]}, () => promise)});
    } else {
      ends[step].resolve({});
      await ends[step].made;
    }
  }
  return log.calls.map(({isRacing}) => Number(isRacing)).join('');
}

test.each([
  ['rr', '00'],
  ['w0w', '00'],
  ['wr', '11'],
  ['rrw', '111'],
  ['rr0w', '011'],
  ['rw1r', '110'],
])('after %s, the calls that race are %s', async (steps, wanted) => {
  expect(await racingAfter(steps)).toBe(wanted);
});

test('a new call looks at no other open call twice', () => {
  const log = new CallLog(() => 0);
  const open = () => log.made({method: METHODS.w}, () => new Promise(() => {}));
  open();
  open();
  Object.freeze(log.calls[0]);
  open();
  expect(log.calls.map(({isRacing}) => isRacing)).toEqual([true, true, true]);
});
