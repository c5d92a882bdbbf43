import {expect, test} from 'vitest';
import {delveOptionsOf} from './delve.ts';

test.each([
  ['--headless --listen :2345', 'use --listen 127.0.0.1:2345'],
  ['--headless --listen=0.0.0.0:80', 'use --listen 127.0.0.1:80'],
  ['--headless -l 127.0.0.1.example.com:80', 'must listen on loopback'],
  ['--headless -l[::]:80', 'must listen on loopback'],
  ['--backend=native', 'the record decides how the binary runs'],
  ['--init missing.txt', '--init missing.txt: no such file'],
  [`--headless --init ${import.meta.filename}`, 'give it to `dlv connect`'],
])('%s is refused', (words, message) => {
  expect(() => delveOptionsOf(words.split(' '))).toThrow(message);
});

test('all other arguments reach Delve', () => {
  expect(delveOptionsOf(['--log', '-l', 'localhost:1', '--headless=true', '--accept-multiclient'])).toEqual({
    isHeadless: true,
    init: undefined,
    others: ['--log', '--listen=localhost:1', '--headless=true', '--accept-multiclient'],
  });
});
