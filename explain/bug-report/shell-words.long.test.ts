// bash gives a program exactly the bytes of each word.

import {execFileSync} from 'node:child_process';
import {expect, test} from 'vitest';
import {bytesWord} from './shell-words.ts';

test('every byte but zero, and what a shell would execute', () => {
  const every = String.fromCharCode(...Array.from({length: 255}, (_, at) => at + 1));
  const texts = [every, '', "it's", '$(echo x) `echo y` $HOME', '\\x41\\', '*', '~', '\u0001f', 'a\n'];
  const printed = execFileSync('bash', ['-c', `printf '%s\\0' ${texts.map(bytesWord).join(' ')}`], {
    encoding: 'latin1',
  });
  expect(printed.split('\0').slice(0, -1)).toEqual(texts);
});
