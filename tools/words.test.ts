// The word list finds what it is for, and leaves correct English and code alone.
import {describe, expect, test} from 'vitest';
import {proseOf} from './prose.ts';
import {proseFiles} from './source-files.ts';
import {ETCD_MESSAGES, WORD_LIST} from './word-list.ts';
import {checkProse, checkWords} from './words.ts';

const found = (text: string, path = 'sim/a.ts', messages: readonly string[] = []) =>
  checkWords({path, text}, messages).map(({line, message}) => `${line} ${message.split("'")[1]}`);

test('no file has a word of the list', () => {
  const findings = checkProse(proseFiles());
  expect(findings.map(({file, line, message}) => `${file}:${line}: ${message}`)).toEqual([]);
});

describe('words are found', () => {
  test.each([
    ['in line comments', 'x; // what clients were told', ['1 told']],
    ['in block comments', '/** Wakes\n * everybody. */', ['2 everybody']],
    ['over a line break of a comment', '// The job ends of\n  // itself.', ['1 ends of itself']],
    ['in strings', "throw new InputError('its minor is not played');", ['1 played']],
    ['in templates, before and after a hole', '`told ${a({b: `anew`})} nobody x`', ['1 told', '1 anew', '1 nobody']],
    ['in a template inside a hole', "`${a ? 'was told' : `${b} by then`} x`", ['1 told', '1 by then']],
    ['after a regular expression with quotes', "x.replace(/['\"`]/g, ''); // told", ['1 told']],
    ['after a division', 'const half = a / 2; // told, or a / b', ['1 told']],
    ['at the start of a sentence', '// Nobody listens.', ['1 Nobody']],
  ])('%s', (_name, text, want) => expect(found(text)).toEqual(want));

  test('in Markdown and in the text of a page', () => {
    expect(found('# Runs\n\nwhat clients were\ntold', 'docs/a.md')).toEqual(['4 told']);
    expect(found('<p title="x">told</p><script>"told x"</script>', 'reports/page/a.html')).toEqual(['1 told']);
  });
});

describe('not reported:', () => {
  test.each([
    ['identifiers and short strings', "const told = nobody['founders']; f(told, 'beside');"],
    ['names in comments', '// `told` is set by toldBy(), see live/told.ts, server-core/errata/ and --plant; asks_for'],
    ['a replica that lags', '// The follower lags behind, is far behind the leader, or is 20 entries behind.'],
    ['leftovers', '// Leaves no temporary file behind.'],
    ['a refused connection', '// connection refused; the connection was refused'],
    ['a question', '// Is there a leader? There are so many keys that they do not fit.'],
    ['a role', '// The order plays no role.'],
    ['a choice', '// It may or may not take effect.'],
  ])('%s', (_name, text) => expect(found(text)).toEqual([]));
});

test('messages of etcd are quotations: nothing in them is reported, everything around them is', () => {
  const text = "// told 'the member may not be\n// promoted', told";
  expect(found(text, 'sim/a.ts', ['member may not be promoted'])).toEqual(['1 told', '2 told']);
});

test('every listed message of etcd is quoted somewhere, and needs to be listed', () => {
  const prose = proseFiles()
    .filter(({path}) => path !== 'tools/word-list.ts')
    .map(({path, text}) => proseOf(path, text).replace(/\s+/g, ' '))
    .join('\n');
  for (const message of ETCD_MESSAGES) {
    expect(prose, message).toContain(message);
    expect(found(`// ${message}`), message).not.toEqual([]);
  }
});

test('every rule has a replacement that passes itself', () => {
  for (const {words, instead} of WORD_LIST) expect(found(`// ${instead.replace(/"[^"]*"/g, '')}`), words).toEqual([]);
});
