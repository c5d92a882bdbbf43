// Matching on the sentence of a finding is found, and other uses of a message are not.
import {expect, test} from 'vitest';
import {sentenceReaders} from './sentence-readers.ts';

test.each([
  ["finding.message.startsWith('two writes')", 1],
  ['WATCH.exec(finding.message)', 1],
  ['const {message} = finding;\nreturn WAITED.test(message);', 1],
  ["findings.filter(({message}) => message.includes('resumes'))", 1],
  ['console.log(finding.message)', 0],
  ["const {message} = finding;\nif (error.message.includes('no leader')) return message;", 0],
  ["const {message} = error;\nmessage.includes('no leader')", 0],
])('%s', (text, count) => {
  expect(sentenceReaders({path: 'explain/a.ts', text})).toHaveLength(count);
  expect(sentenceReaders({path: 'history/legacy/a.ts', text})).toEqual([]);
});
