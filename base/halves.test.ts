import {expect, test} from 'vitest';
import {type HalvesOptions, partsByHalves, withoutPart} from './halves.ts';

function shrunk(text: string, fails: (rest: string) => boolean, options: HalvesOptions = {}) {
  let list = [...text];
  const tried: string[] = [];
  for (const part of partsByHalves(() => list.length, options)) {
    tried.push(list.slice(part.start, part.end).join(''));
    if (fails(withoutPart(list, part).join(''))) list = withoutPart(list, part);
  }
  return {left: list.join(''), tried: tried.join(' ')};
}

test('halves come first, and single items last', () => {
  expect(shrunk('abcde', () => false).tried).toBe('cde ab de bc a e d c b a');
  expect(shrunk('abcde', () => false, {isEarliestFirst: true}).tried).toBe('abc de ab cd e a b c d e');
  expect(shrunk('', () => true).tried).toBe('');
});

test.each([false, true])('exactly what is needed stays; earliest first: %s', (isEarliestFirst) => {
  for (const needed of ['', 'a', 'k', 'cg', 'abjk', 'acegik'])
    expect(
      shrunk('abcdefghijk', (rest) => [...needed].every((one) => rest.includes(one)), {isEarliestFirst}).left,
    ).toBe(needed);
});

test('an item that only a removed one needed goes in the next pass', () => {
  const fails = (rest: string) => rest !== 'a';
  expect(shrunk('ab', fails).left).toBe('');
  expect(shrunk('ab', fails, {isOnePass: true}).left).toBe('b');
});

test('a limit ends the search', () => {
  let tries = 0;
  expect(shrunk('abcde', () => ++tries < 0, {isOver: () => tries >= 3}).tried).toBe('cde ab de');
});
