// YAML and JSON as people write them, and documents above the limits.
import {expect, test} from 'vitest';
import {parseJson} from './parse-json.ts';
import {parseYaml, parseYamlDocuments} from './parse-yaml.ts';

test('an anchor can have many aliases', () => {
  expect(parseYaml(`- &a {k: v}\n${'- *a\n'.repeat(5_000)}`, 'f')).toEqual(Array(5_001).fill({k: 'v'}));
});

test('merge keys: own fields count first, then the first source', () => {
  const text = 'a: &a {x: 1, y: 1}\nb: &b {y: 2, z: 2, w: 2}\nc: {x: 3, <<: [*a, *b], w: 3, "<<": 4}';
  expect(parseYaml(text, 'f')).toHaveProperty('c', {x: 3, y: 1, z: 2, w: 3, '<<': 4});
});

test('empty documents do not count', () => {
  expect(parseYamlDocuments('---\n# none\n---\na: 1\n---\n', 'f')).toEqual([{a: 1}]);
});

test('names stay as they were typed', () => {
  expect(Object.keys(parseYaml('007: a\n3.10: b\n__proto__: c', 'f') as object)).toEqual(['007', '3.10', '__proto__']);
});

const bomb = Array.from({length: 10}, (_, i) => `a${i + 1}: &a${i + 1} [${Array(9).fill(`*a${i}`)}]`).join('\n');
const deep = (count: number) => '['.repeat(count) + ']'.repeat(count);

test.each([
  [`a0: &a0 x\n${bomb}`, 'f: line 8: aliases expand to more than the limit of 5,000,000 values'],
  ['a: &a [*a]', 'f: line 1: the alias *a is inside its own anchor'],
  ['a: 1\nkey: *x', 'f: line 2: there is no anchor &x before this line; use quotes for a string: "*x"'],
  ['a: 1\na: 2', 'f: line 2: a is given twice'],
  ['<<: 3', 'f: line 1: << takes an object'],
  ['a: {{name}}', 'f: line 1: a name cannot be a list or an object'],
  ['a: 1\n---\na: 2', 'f: has 2 documents'],
  ['a:\n\tb: 1', 'f: line 2: not YAML: Tabs'],
  [deep(601), 'f: line 1: nested deeper than the limit of 600 levels'],
  [deep(20_000), 'f: line 1: nested deeper than the limit of 600 levels'],
  [`a: &a ${deep(400)}\nb: ${deep(400).replace('[]', '[*a]')}`, 'f: line 2: nested deeper'],
])('YAML that cannot be used: %#', (text, message) => {
  expect(() => parseYaml(text, 'f')).toThrow(message);
});

test('both formats take the deepest value, and JSON names the line of a mistake', () => {
  expect(parseYaml(deep(600), 'f')).toEqual(parseJson(deep(600), 'f'));
  expect(() => parseJson(deep(601), 'f')).toThrow('f: nested deeper than the limit of 600 levels');
  expect(() => parseJson('{\n"a": 1,\n}', 'f')).toThrow(/^f: not JSON: line 3: /);
});

test.each([
  ['// a plan\n{}', 1],
  ['{\n"a": "NaN // x",\n"b": NaN,\n"c": 1\n}', 3],
  ['{"a": [\n1,\n\n/* two */ 2]}', 4],
  ['[true,\n1,\n]', 3],
])('JSON names the line of an unexpected token: %j', (text, line) => {
  expect(() => parseJson(text, 'f')).toThrow(`f: not JSON: line ${line}: `);
});

test('a no-break space is named', () => {
  expect(() => parseYaml('a: 1\nb:\u00a02\nc: 3\n', 'f')).toThrow(
    'f: line 2: not YAML: this line has a no-break space (U+00A0)',
  );
});
