// Searching or rewriting serialized JSON is found, and printing, comparing and copying it are not.
import {expect, test} from 'vitest';
import {jsonSearches} from './json-searches.ts';

test.each([
  ["JSON.stringify(plan.faults).includes('power-off')", 1],
  ['/Put|Delete/.test(JSON.stringify(call))', 1],
  ["const whole = isOne ? one : JSON.stringify(all);\nif (whole.includes('x')) stop();", 1],
  ['JSON.parse(JSON.stringify(plan), (_, part) => replaced.get(part) ?? part)', 1],
  ['JSON.parse(JSON.stringify(plan, replacer))', 1],
  ["JSON.parse(JSON.stringify(plan).replaceAll('m2', 'm1'))", 1],
  ['JSON.parse(JSON.stringify(plan))', 0],
  ['JSON.stringify(got) === JSON.stringify(expected)', 0],
  ["console.log(JSON.stringify(page).replaceAll('<', '&lt;'))", 0],
  ["function a() { const text = JSON.stringify(plan); }\nconst b = (text) => text.includes('x');", 0],
])('%s', (text, count) => {
  expect(jsonSearches({path: 'explain/a.ts', text})).toHaveLength(count);
});
