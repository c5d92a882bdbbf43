// The data of a page is small, safe inside HTML, and identical when read back.
import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {Random} from '../../base/random.ts';
import {escapeJson, fillTemplate} from '../page-template.ts';
import {drawRecord, put, recordOf, staleRead} from '../testing/sample-record.ts';
import {decodePageData, encodePageData, PACKED_SIZE_MAX, pageDataOf} from './page-data.ts';
import {runView} from './view-model.ts';

test.each([
  ['a violation', staleRead()],
  ['nothing', recordOf()],
  [
    'a drawn run',
    drawRecord({
      seed: 2,
      operationCount: 500,
      clientCount: 7,
      keyCount: 5,
      meanUs: 4_000,
      valueSize: 12,
      withFaults: true,
      withViolation: true,
    }),
  ],
])('operations come back as they went in: %s', (_name, record) => {
  const view = runView(record);
  const {columns, textOf} = decodePageData(encodePageData(view));
  const {count, ...given} = view.operations;
  expect(columns.count).toBe(count);
  for (const [name, column] of Object.entries(given)) {
    expect(Array.from(columns[name as keyof typeof given])).toEqual(Array.from(column as ArrayLike<number>));
  }
  expect(view.texts.map((_, at) => `${textOf(at).request}\t${textOf(at).outcome}`)).toEqual(view.texts);
});

const nasty = '</script><script>alert(1)</script><!-- \u2028\u2029 $& $1 etcdsim-place-of-data';

test('nothing in the data can leave its element', () => {
  const page = fillTemplate(
    '<title>etcdsim-place-of-title</title><pre>etcdsim-place-of-text</pre><script>etcdsim-place-of-data</script>',
    {
      title: nasty,
      text: nasty,
      data: {nasty},
    },
  );
  expect(page.match(/<\/?script/g)).toEqual(['<script', '</script']);
  expect(page).not.toMatch(/<!--/);
  const json = /<script>(.*)<\/script>/s.exec(page)?.[1] ?? '';
  expect(json).not.toMatch(/[<\u2028\u2029]/);
  expect(JSON.parse(json)).toEqual({nasty});
  expect(page).toContain('<title>&lt;/script&gt;');
});

test('a template without a placeholder is an error', () => {
  expect(() => fillTemplate('<title>etcdsim-place-of-title</title>', {title: '', text: '', data: 0})).toThrow(
    /has no etcdsim-place-of/,
  );
});

test('escaped JSON reads back equal', async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), (value) => {
      expect(JSON.parse(escapeJson(value))).toEqual(JSON.parse(JSON.stringify(value)));
    }),
    {seed: 3, numRuns: 100},
  );
});

test('values too large for a page are cut, and the page says so; those of a finding stay whole', () => {
  const random = Random.fromSeed(8).stream('noise');
  const values = Array.from({length: 17_000}, () =>
    String.fromCharCode(...Array.from({length: 250}, () => 33 + random.below(90))),
  );
  const operations = Array.from({length: 17_000}, (_, at) =>
    put(at, at % 10, [at * 10, at * 10 + 90], 'k', values[at] ?? '', at + 2),
  );
  const record = recordOf({operations, findings: [{check: 'c', kind: 'violation', message: 'm', operations: [7]}]});
  const data = pageDataOf(record);
  expect(data.columns.length + data.texts.length).toBeLessThanOrEqual(PACKED_SIZE_MAX);
  expect(data.head.valueSizeMax).toBeGreaterThan(0);
  const {textOf} = decodePageData(data);
  expect(textOf(6).request).toMatch(/…\(250 bytes\)$/);
  expect(textOf(7).request).toBe(`put k = ${values[7]}`);
});
