// The types of the package: users see the types of library/api/ and what index.ts exports, each with its documentation.
import {expect, test} from 'vitest';
import {declarations} from './declarations.ts';

const published = declarations();

test('no type of the implementation is published', () => {
  const exported = [...(published.get('library/index.ts') ?? '').matchAll(/from "(.*?)"/g)];
  const named = exported.map(([, path = '']) => new URL(path, 'file:///library/').pathname.slice(1));
  expect([...published.keys()].sort()).toEqual(
    ['index.ts', 'commands/serve/api.ts', 'library/index.ts', ...named].sort(),
  );
});

/** An exported function or class, or a method. */
const DOCUMENTED = /^(?:export declare |\t\w+(?:<.*>)?\()/;

test('every function and method has its documentation', () => {
  const missing = [...published].flatMap(([path, code]) => {
    const lines = code.split('\n');
    return lines
      .filter((line, i) => DOCUMENTED.test(line) && !line.startsWith('\tconstructor(') && !lines[i - 1]?.endsWith('*/'))
      .map((line) => `${path}: ${line.trim()}`);
  });
  expect(missing).toEqual([]);
});
