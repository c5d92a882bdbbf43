// The order of the parts of a sentence about changed behaviour.
import {expect, test} from 'vitest';
import {sharedTexts} from './differential-words.ts';

const LONG = `after ${'a put, '.repeat(30)}and a read`;

test.each([
  ['after a put', 'A read, after a put: now fails'],
  [LONG, `A read: now fails; seen ${LONG}`],
])('the effect comes before a context only if that is long, case %#', (context, text) => {
  expect([...sharedTexts([{subject: 'a read', effect: 'now fails', context}]).values()]).toEqual([text]);
});
