// A failed case runs again with one difference.
import {fileURLToPath} from 'node:url';
import {expect, test} from 'vitest';
import {runCaseFile} from '../../library/file/run-file.ts';
import {repeatableOf} from './record-repeatable.ts';

test('a case shows nothing in a release to which it does not apply', async () => {
  const path = fileURLToPath(new URL('../../scenarios/cases/flannel-partition.case.ts', import.meta.url));
  const record = await runCaseFile(path, {seed: 1, release: '3.5.16', overrides: undefined});
  const run = await repeatableOf(record, 'the record');
  expect(await run.endingOf({move: {from: '3.5.16', to: '3.6.0'}}, 0)).toBe('impossible');
});
