import {expect, test} from 'vitest';
import {fillTemplate} from './page-template.ts';

test('a zero byte in a key leaves the page a text, which an explanation can read and link', () => {
  const template = 'etcdsim-place-of-title|etcdsim-place-of-text|etcdsim-place-of-data';
  expect(fillTemplate(template, {title: 'a', text: 'put a\0\nok', data: 'a\0'})).toBe('a|put a\\x00\nok|"a\\u0000"');
});
