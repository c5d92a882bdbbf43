import {execFileSync} from 'node:child_process';
import {expect, test} from 'vitest';

function samplesWith(ETCDSIM_SAMPLE) {
  const script = `const {sampled} = await import('${import.meta.resolve('./sample.ts')}');
    console.log(JSON.stringify([1, 3, 9].map((count) => sampled([...'abcdefg'], count).join(''))));`;
  const options = {env: {ETCDSIM_SAMPLE}, encoding: 'utf8'};
  return JSON.parse(execFileSync(process.execPath, ['--input-type=module', '-e', script], options));
}

test('only the short form of CI leaves items out', () => {
  expect(samplesWith('1')).toEqual(['g', 'adg', 'abcdefg']);
  expect(samplesWith('')).toEqual(['abcdefg', 'abcdefg', 'abcdefg']);
});
