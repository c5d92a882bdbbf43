// `etcdsim diagnose` on logs as people have them.
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {gzipSync} from 'node:zlib';
import * as fc from 'fast-check';
import {afterAll, afterEach, expect, test, vi} from 'vitest';
import {PhraseSearch} from '../../commands/diagnose/phrase-search.ts';
import {allPhrases, readSignatures} from '../../commands/diagnose/signatures.ts';
import {TROUBLES} from '../../commands/diagnose/troubles.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {diagnoseCommand} from './diagnose-command.ts';

const root = mkdtempSync(join(tmpdir(), 'etcdsim-diagnose-'));
afterAll(() => rmSync(root, {recursive: true}));
afterEach(() => vi.restoreAllMocks());
let fileCount = 0;

function saved(content) {
  const path = join(root, `${++fileCount}.log`);
  writeFileSync(path, content);
  return path;
}

async function printed(words, given = {}) {
  const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  expect(await diagnoseCommand(words, given)).toBe(0);
  return log.mock.lastCall[0];
}
const diagnosed = async (words, given = {}) => JSON.parse(await printed(words, {...given, json: true}));
const idsFor = async (words, given) => (await diagnosed(words, given)).causes.map(({id}) => id);

const json = (level, msg, fields = {}) => JSON.stringify({level, ts: '2026-01-01T00:00:00Z', msg, ...fields});
const START = json('info', 'starting an etcd server', {'etcd-version': '3.5.16'});
const USUAL = json('warn', 'lost TCP streaming connection with remote peer', {error: 'EOF'});
const FATAL = json('fatal', 'discovery failed', {error: 'member 8e9e05c52164694d has already been bootstrapped'});
const LOG = `${START}\n${USUAL}\n${FATAL}\n`;
const eachLine = (change) => LOG.replace(/.+/g, change);

test.each([
  ['as etcd writes it', LOG],
  ['through journalctl', eachLine((line) => `Jan 01 00:00:00 node etcd[7]: ${line}`)],
  ['through Compose, in colour', eachLine((line) => `\x1b[36metcd-1  |\x1b[0m ${line}`)],
  ["in Docker's JSON", eachLine((line) => JSON.stringify({log: `${line}\n`, stream: 'stderr'}))],
  ['cut off', LOG.slice(10, -2)],
  ['with the line ends of Windows, in UTF-16', Buffer.from(`\ufeff${LOG.replaceAll('\n', '\r\n')}`, 'utf16le')],
  ['gzipped', gzipSync(LOG)],
  ['gzipped and cut off', gzipSync(LOG).subarray(0, -8)],
])('a log %s', async (_, content) => {
  const {releases, causes} = await diagnosed([saved(content)]);
  expect(releases).toEqual(['3.5.16']);
  expect(causes).toMatchObject([{id: 'already-bootstrapped', certainty: 'likely', lines: [{number: 3, count: 1}]}]);
});

test('lines are found across the pieces of a stream, and in several files', async () => {
  const paths = [saved(`${START}\n`), saved(`${`${USUAL}\n${FATAL}\n`.repeat(20_000)}`)];
  const {causes, lineCount} = await diagnosed(paths);
  expect([lineCount, causes[0].lines]).toMatchObject([40_001, [{source: paths[1], number: 2, count: 20_000}]]);
});

test('what healthy clusters print is no evidence', async () => {
  expect(await printed([saved(`${START}\n${USUAL}\n`)])).toContain('Nothing known fits');
  expect(await idsFor(['open /etc/hosts: no such file or directory'])).toEqual([]);
});

test('a part of a message names its bug, unless the release rules that out', async () => {
  expect((await idsFor(['too many learner members']))[0]).toBe('19557');
  expect(await idsFor(['too many learner members'], {release: '3.4.23'})).toEqual(['open-learner']);
  expect(await printed(['too many learner members'])).toContain('known-bugs find 19557');
});

test('an error that healthy members log too counts only as a message', async () => {
  const error = 'etcdserver: unhealthy cluster';
  expect(await idsFor([saved(json('warn', 'leadership transfer failed', {error}))])).toEqual([]);
  expect((await idsFor([`Error: ${error}`]))[0]).toBe('change-rejected');
});

test('the reason for an exit comes before the slowness around it', async () => {
  const slow = ['apply request took too long', 'slow fdatasync', 'leader failed to send out heartbeat on time'];
  const log = [...slow.map((text) => json('warn', text)), '2020-01-01 00:00:00.0 C | etcdmain: walpb: crc mismatch'];
  expect((await idsFor([saved(log.join('\n'))])).slice(0, 2)).toEqual(['damaged-wal', 'slow-disk']);
});

test.each([
  [() => [join(root, 'missing.log')], {}, 'no such file'],
  [() => ['missing'], {}, 'no such file'],
  [() => [saved('')], {}, 'is empty'],
  [() => [saved(Buffer.alloc(4096))], {}, 'neither text nor gzip'],
  [() => ['a message'], {release: '3.5'}, 'with its patch'],
  [() => [], {reproduce: 'other'}, 'use one of'],
  [() => [], {reproduce: 'quota'}, 'add --binary'],
])('bad input is named (%#)', (words, given, message) =>
  expect(diagnoseCommand(words(), given)).rejects.toThrow(message),
);

test('the signatures are those of the present causes', () => {
  const {troubles, bugs} = readSignatures();
  expect(Object.keys(troubles)).toEqual([...TROUBLES.keys()]);
  expect(Object.keys(bugs).filter((id) => !KNOWN_BUGS.has(id))).toEqual([]);
});

test('the search finds each occurrence of each phrase once', () => {
  const phrases = allPhrases(readSignatures(), true);
  const search = new PhraseSearch(phrases);
  const part = fc.oneof(fc.constantFrom(...phrases), fc.stringMatching(/^[a-z ]{0,12}$/));
  const property = fc.property(fc.array(part), (parts) => {
    const text = parts.join('');
    const found = [];
    search.each(Buffer.from(text.toUpperCase()), (phrase, at) => found.push(`${at} ${phrase}`));
    const expected = [...text].flatMap((_, at) =>
      phrases.filter((one) => text.startsWith(one, at)).map((one) => `${at} ${one}`),
    );
    expect(found.sort()).toEqual(expected.sort());
  });
  fc.assert(property, {numRuns: 50});
});
