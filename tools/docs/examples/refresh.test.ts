// A shown output must match in full, and a stale one is rewritten with its omissions. `|` separates lines here.
import {expect, test} from 'vitest';
import {refreshed} from './refresh.ts';
import {isShown} from './shown-output.ts';

test.each([
  ['a|…|d', 'a|b|c|d', true],
  ['a|…|b', 'a|b', true],
  ['3 runs (3.5) in … s', '3 runs (3.5) in 7.1 s', true],
  ['a|2.5 s of virtual time', 'a|2.6 s of virtual time', false],
  ['a', 'a|b', false],
  ['b|…', 'a|b', false],
  ['…|b|…|a|…', 'a|b', false],
  ['a … c', 'a b|b c', false],
  ['a.c', 'abc', false],
])('%j for %j: %s', (shown, printed, expected) => {
  expect(isShown(shown.split('|'), printed.split('|'))).toBe(expected);
});

test.each([
  ['numbers', 'head|swarm 10 4614 173.2 s|…', 'head|swarm 10 4782 167.2 s|more', 'head|swarm 10 4782 167.2 s|…', []],
  ['an omission in a line', '3 runs in … s on 3.6.0', '4 runs in 1.5 s on 3.7.5', '4 runs in … s on 3.7.5', []],
  ['an omission at the end', 'm1 exits on 3.6; …', 'm2 exits on 3.7; or else', 'm2 exits on 3.7; …', []],
  ['a shortened id', 'lease 37e9…0602 ends', 'lease 48aa…0703 ends', 'lease 48aa…0703 ends', []],
  ['a line between omissions', '…|wrote a file|…', 'x|wrote the file|y', '…|wrote the file|…', []],
  ['a new line', 'a|c|…', 'a|b|c|d', 'a|b|c|…', []],
  ['many new lines', 'a', 'a|1|2|3|4|5|6|7|8|9|10', 'a|1|2|3|4|5|6|7|8|…', []],
  ['a line that is gone', 'a|…|old words|…|d', 'a|b|c|d', 'a|…|d', ['old words']],
  ['nothing in common', '…|old words|…', 'b|c', 'b|c|…', ['old words']],
])('refreshed: %s', (_name, shown, printed, lines, lost) => {
  expect(refreshed(shown.split('|'), printed.split('|'))).toEqual({lines: lines.split('|'), lost});
  expect(isShown(lines.split('|'), printed.split('|'))).toBe(true);
});
