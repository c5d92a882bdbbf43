// A case that is written wrongly is invalid input, and never a violation.
import {expect, test} from 'vitest';
import {InputError} from '../../base/input-error.ts';
import {defineCase} from './define-case.ts';

const body = async () => {};

test.each([
  ['without a title', [{members: 1}, body]],
  ['without options', ['a case', body]],
  ['without code', ['a case', {}]],
])('a case %s is rejected', (_, given) => {
  expect(() => defineCase(...given)).toThrow(InputError);
  expect(() => defineCase(...given)).toThrow('defineCase takes three arguments');
});
