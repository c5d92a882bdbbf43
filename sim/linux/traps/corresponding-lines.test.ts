// Where a line is after its function was edited. Each word stands for a line, and `_` for one that calls nothing.
import {expect, test} from 'vitest';
import {possibleLines} from './corresponding-lines.ts';

const code = (text) => text.split(' ').map((word) => (word === '_' ? '' : word));
const BEFORE = code('Lock read Unlock _ RLock write RUnlock');

test.each([
  ['nothing has changed', 'Lock read Unlock _ RLock write RUnlock', [4]],
  ['four lines were added above', 'a b Lock c read d Unlock _ RLock write RUnlock', [8]],
  ['lines were removed above', 'read _ RLock write RUnlock', [2]],
  ['an equal line was added next to it', 'Lock read Unlock _ RLock RLock write RUnlock', [4, 5]],
  ['the line was edited', 'Lock read Unlock _ Lock write Unlock', [4]],
  ['the line was removed', 'Lock read Unlock _ write', [4]],
  ['the line was moved up', 'RLock Lock read Unlock _ write RUnlock', [5, 0]],
  ['it has moved into another function, with the line before it', 'Lock read Unlock helper write RUnlock', []],
  ['the function was rewritten', 'a b RLock c d', []],
])('%s', (_, after, lines) => {
  expect(possibleLines(BEFORE, 4, code(after))).toEqual(lines);
});
