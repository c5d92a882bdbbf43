// `etcdsim diagnose` on logs as people have them.
import {mkdirSync, mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {gzipSync} from 'node:zlib';
import * as fc from 'fast-check';
import {afterAll, afterEach, expect, test, vi} from 'vitest';
import {allPhrases, BUG_TRAITS, readSignatures} from '../../commands/diagnose/signatures.ts';
import {TROUBLES} from '../../commands/diagnose/troubles.ts';
import {PhraseSearch} from '../../deployment/examination/logs/phrase-search.ts';
import {squeezed} from '../../deployment/examination/logs/squeezed.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {diagnoseCommand} from './diagnose-command.ts';
import {diagnosisLines, diagnosisOf} from './diagnosis.ts';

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
const LINES = [START, USUAL, FATAL];
const NEWEST_FIRST = LINES.map((line, at) => line.replace('00Z', `0${at}Z`)).toReversed();
const eachLine = (change) => LOG.replace(/.+/g, change);

test.each([
  ['as etcd writes it', LOG],
  ['through journalctl', eachLine((line) => `Jan 01 00:00:00 node etcd[7]: ${line}`)],
  ['through Compose, in colour', eachLine((line) => `\x1b[36metcd-1  |\x1b[0m ${line}`)],
  ["in Docker's JSON", eachLine((line) => JSON.stringify({log: `${line}\n`, stream: 'stderr'}))],
  ["in a collector's array", JSON.stringify(LINES.map((message) => ({host: 'a', message})))],
  ["in one string of a collector's JSON", JSON.stringify({log: LOG})],
  ['as a collector has parsed it', JSON.stringify({entries: LINES.map((line) => ({jsonPayload: JSON.parse(line)}))})],
  ["in Loki's JSON, the newest first", JSON.stringify({values: NEWEST_FIRST.map((line) => ['1', line])}, undefined, 2)],
  ['cut off', LOG.slice(10, -2)],
  ['with the line ends of Windows, in UTF-16', Buffer.from(`\ufeff${LOG.replaceAll('\n', '\r\n')}`, 'utf16le')],
  ['gzipped', gzipSync(LOG)],
  ['gzipped and cut off', gzipSync(LOG).subarray(0, -8)],
])('a log %s', async (_, content) => {
  const {releases, causes} = await diagnosed([saved(content)]);
  expect(releases).toEqual(['3.5.16']);
  expect(causes).toMatchObject([{id: 'already-bootstrapped', certainty: 'likely', lines: [{number: 3, count: 1}]}]);
});

const cutAt = (width) => LOG.replace(new RegExp(`.{${width}}(?!\n)`, 'g'), '$&\n');
const inColour = (line) => JSON.stringify(JSON.parse(line), undefined, 2).replace(/"[^"]*"/g, '\x1b[0;32m$&\x1b[0m');

test.each([
  ...[40, 47, 61, 80].map((width) => [`cut at column ${width}`, cutAt(width)]),
  ['wrapped at words', LOG.replace(/(.{30,}?) /g, '$1\n')],
  ['with CR as its line end', LOG.replaceAll('\n', '\r')],
  ['with no-break spaces', LOG.replaceAll(' ', '\u00a0')],
  ['with typographic quotes', LOG.replace(/"([^"]*)"/g, '“$1”')],
  ['through jq -C', eachLine(inColour)],
])('a pasted log %s', async (_, content) => {
  const {releases, causes, stories} = await diagnosed([saved(content)]);
  expect([releases, causes]).toMatchObject([['3.5.16'], [{id: 'already-bootstrapped', certainty: 'likely'}]]);
  expect(stories[0].processes).toMatchObject([{end: {how: 'fatal', text: expect.stringMatching(/8e9e05c5/)}}]);
});

const SIGNAL = json('info', 'received signal; shutting down', {signal: 'terminated'});
const READY = json('info', 'ready to serve client requests');
const sync = (took) => json('warn', 'slow fdatasync', {took});
const ofLines = (...lines) => [saved(lines.flat().join('\n'))];

test.each([
  "[WARNING] Deprecated '--logger=capnslog' flag is set; use '--logger=zap' flag instead",
  'flag provided but not defined: -log-format',
  'invalid value "soon" for flag -heartbeat-interval: parse error',
])('the first line of the next process is no part of an exit: %s', async (first) => {
  const start = '2026-01-01 00:00:00.000001 I | etcdmain: etcd Version: 3.4.23';
  const words = 'etcdmain: error listing data dir: /var/lib/etcd';
  const exit = `2026-01-01 00:00:00.000002 C | ${words}`;
  const {stories, causes} = await diagnosed(ofLines(start, exit, first, start));
  expect(stories[0].processes[0].end.text).toBe(words);
  expect(causes.flatMap(({lines}) => lines.map(({text}) => text))).toContain(exit);
});

const [OLD_URL, NEW_URL] = ['http://192.0.2.1:2380', 'http://192.0.2.9:2380'];
const listedAs = (verb, prefix, url) =>
  json('info', `${verb} member`, {'local-member-id': 'a1', [`${prefix}-id`]: 'a1', [`${prefix}-urls`]: [url]});
const MOVED = [
  json('info', 'starting an etcd server', {'etcd-version': '3.5.16', 'initial-advertise-peer-urls': [NEW_URL]}),
  listedAs('recovered/added', 'recovered-remote-peer', OLD_URL),
];
const MOVED_ON_3_4 = [
  'etcdmain: etcd Version: 3.4.23',
  `embed: initial advertise peer URLs = ${NEW_URL}`,
  'etcdserver: restarting member a1 in cluster c1 at commit index 7',
  `etcdserver/membership: added member a1 [${OLD_URL}] to cluster c1`,
].map((words) => `2026-01-01 00:00:00.000001 I | ${words}`);

test.each([
  ['another peer URL than in its list', MOVED, ['changed-address']],
  ['the same on 3.4', MOVED_ON_3_4, ['changed-address']],
  ['a list that was corrected', [MOVED, listedAs('updated', 'updated-remote-peer', NEW_URL)], []],
  ['a quorum all the same', [MOVED, READY], []],
])('a member that starts with %s', async (_, lines, ids) => {
  expect(await idsFor(ofLines(...lines))).toEqual(ids);
});

test('the advice about the v2 API names an etcdutl that reads the WAL', async () => {
  const text = await printed(['panic: detected disallowed v2 WAL for stage --v2-deprecation=write-only']);
  expect(text).toMatch(/check\s+v2store`\s+\(3\.5\.32/);
});

test('each process is told with its end, and a loop is one item', async () => {
  const panic = [json('panic', 'something new', {error: 'a "reason"'}), 'panic: something new'];
  const loop = Array.from({length: 500}, () => [START, ...panic]).flat();
  const log = ofLines(START, READY, sync('1.5s'), sync('1m2s'), sync('900ms'), SIGNAL, START, loop, START, READY);
  expect((await diagnosed(log)).stories[0].processes).toMatchObject([
    {hasServed: true, stalls: [{took: '1m2s', seconds: 62, number: 4}], end: {how: 'signal', text: 'SIGTERM'}},
    {start: {number: 7}, count: 1},
    {count: 1, end: {how: 'panic'}},
    {count: 499, end: {how: 'panic', text: 'something new: a "reason"'}},
    {hasServed: true},
  ]);
  expect(await printed(log)).toMatch(/by SIGTERM.*without an end.*498 more times.*log ends.*No known cause/s);
});

test('a story has a limited size, and keeps an exit that occurs once', async () => {
  const turns = Array.from({length: 50}, () => [START, SIGNAL, START, FATAL]).flat();
  const {stories} = await diagnosed(ofLines(turns, START, json('fatal', 'only once'), turns));
  expect(stories[0]).toMatchObject({processes: {length: 20}, omittedCount: 181});
  expect(stories[0].processes.map(({end}) => end.text)).toContain('only once');
});

test('the members in one log have their own stories', async () => {
  const {stories} = await diagnosed(ofLines(`a-1 | ${START}`, `b-1 | ${START}`, `a-1 | ${FATAL}`, `b-1 | ${SIGNAL}`));
  expect(stories.map(({member, processes}) => [member, processes.map(({end}) => end.how)])).toEqual([
    ['a-1', ['fatal']],
    ['b-1', ['signal']],
  ]);
});

test('the journal has no levels up to 3.4, so the line before an exit is quoted', async () => {
  const lines = [
    'etcd[7]: etcd Version: 3.3.25',
    'etcd[7]: a reason',
    'systemd[1]: etcd.service: Main process exited, code=exited',
  ];
  expect(await printed(ofLines(lines.map((line) => `Jan 01 00:00:00 node ${line}`)))).toMatch(
    /started 3.3.25.*after: a reason/s,
  );
});

test('only an exit at the line makes a cause likely', async () => {
  const error = 'listen tcp 127.0.0.1:2380: bind: address already in use';
  const certainty = async (...lines) => (await diagnosed(ofLines(...lines))).causes[0].certainty;
  expect(await certainty(json('fatal', 'discovery failed', {error}))).toBe('likely');
  expect(await certainty(json('warn', 'failed', {error}), json('fatal', 'something else'))).toBe('possible');
});

test('a cause comes before what follows from it, unless it is later', async () => {
  const full = (ts) => json('warn', 'failed to save', {ts, error: 'write: no space left on device'});
  const damaged = json('fatal', 'failed to read WAL, cannot be repaired', {error: 'walpb: crc mismatch'});
  expect((await diagnosed(ofLines(full('2025-12-31T23:00:00Z'), damaged))).causes).toMatchObject([
    {id: 'disk-full'},
    {id: 'damaged-wal', follows: 'disk-full'},
  ]);
  expect((await idsFor(ofLines(damaged, full('2026-01-02T00:00:00Z'))))[0]).toBe('damaged-wal');
});

const opening = (error) => [json('panic', 'failed to open database', {error}), 'panic: failed to open database'];
const ELECTION = json('info', '1a2b is starting a new election at term 2');

test.each([
  ['slow-disk', [sync('20s'), json('warn', 'failed to apply request', {error: 'lease not found'}), SIGNAL]],
  ['stopped-from-outside', [START, READY, json('warn', 'apply request took too long', {took: '120ms'}), SIGNAL]],
  [undefined, [START, SIGNAL, START, READY]],
  ['no-quorum', [ELECTION, ELECTION, SIGNAL]],
  [undefined, [ELECTION, json('info', 'raft.node: 1a2b elected leader 1a2b at term 3')]],
  [undefined, [json('warn', 'failed', {error: 'dial tcp [::1]:2380: connect: cannot assign requested address'})]],
  ['locked-database', [START, json('info', 'db file is flocked by another process, or taking too long')]],
  ['unfit-file-system', opening('errno 524')],
  ['data-directory', opening('open /data/member/snap/db: permission denied')],
  ['20494', [json('error', 'failed to update storage version', {error: 'missing confstate information'})]],
  ['change-rejected', ['Error: etcdserver: unhealthy cluster']],
  [
    'changed-address',
    ['INFO[0005] Failed to test data store connection: this server is a not a member of the etcd cluster.'],
  ],
  ['unknown-host', ['etcd 01:02:03.04 ERROR ==> Headless service domain does not have an IP per initial member']],
])('the first cause is %s (%#)', async (id, lines) => expect((await idsFor(ofLines(lines)))[0]).toBe(id));

const OPENED = json('info', 'opened backend db', {took: '4s'});
const KILLED = 'systemd[1]: etcd.service: Main process exited, code=killed, status=15/TERM';
const thrice = (...lines) => [...lines, ...lines, ...lines];

test.each([
  [['killed-while-starting'], [...thrice(START, OPENED), START]],
  [['killed-while-starting'], thrice(START, OPENED, KILLED)],
  [
    ['no-quorum', 'killed-while-starting'],
    [...thrice(START, ELECTION), START],
  ],
  [[], thrice(START, OPENED)],
  [[], [...thrice(START, READY), START]],
  [['already-bootstrapped'], [...thrice(START, FATAL), START]],
])('starts that follow each other have the causes %j (%#)', async (ids, lines) =>
  expect(await idsFor(ofLines(lines))).toEqual(ids),
);

const IGNORED = json('info', 'loaded server configuration, other configuration command line flags will be ignored');
const NO_SPACE = json('warn', 'alarm raised', {alarm: 'NOSPACE'});

test.each([
  [
    ['--quota-backend-bytes=6442450944', '--config-file', '/a.yml'],
    ['ignored-flags', 'quota'],
  ],
  [
    ['--config-file=/a.yml', '-quota-backend-bytes', '6442450944'],
    ['ignored-flags', 'quota'],
  ],
  [
    ['--name', 'm1', '--config-file', '/a.yml'],
    ['quota', 'ignored-flags'],
  ],
  [
    ['--config-file', '/a.yml', '--name=m1'],
    ['quota', 'ignored-flags'],
  ],
  [['--config-file', '/a.yml'], ['quota']],
  [['--config-file=/a.yml'], ['quota']],
  [['--quota-backend-bytes=6442450944'], ['quota']],
])('a full database of etcd %j has the causes %j', async (args, ids) => {
  const running = json('info', 'Running: ', {args: ['/usr/bin/etcd', ...args]});
  expect(await idsFor(ofLines(IGNORED, running, START, READY, NO_SPACE))).toEqual(ids);
});

const slow = (took) => json('warn', 'apply request took too long', {took, prefix: 'read-only range '});
const ALONE = json('info', 'started as single-node; fast-forwarding election ticks');
const NEW_PEER = json('info', 'starting remote peer', {'remote-peer-id': '1a2b'});

test.each([
  [true, [slow('7.1s')]],
  [false, [slow('117.9ms')]],
  [false, ['2020-01-01 00:00:00.0 W | etcdserver: read-only range request "k" took too long (117.9ms) to execute']],
  [false, [ALONE, slow('7.1s'), ELECTION]],
  [true, [ALONE, NEW_PEER, slow('7.1s'), ELECTION]],
])('it is %s that a lost quorum fits (%#)', async (fits, lines) =>
  expect((await idsFor(ofLines(lines))).includes('no-quorum')).toBe(fits),
);

test('only lines that quote a log are longer than 120 characters', async () => {
  const {stories} = await diagnosed(ofLines(START, START, json('fatal', 'something new')));
  const all = [
    ...[...TROUBLES.keys()].map((id) => ['ordinary', id]),
    ...[...KNOWN_BUGS.keys()].map((id) => ['bug', id]),
  ];
  const causes = all.map(([kind, id]) => ({kind, id, certainty: 'possible', lines: []}));
  const releases = Array.from({length: 20}, (_, patch) => `3.5.${patch}`);
  const lines = [
    diagnosisOf({releases, lineCount: 1, stories}, causes),
    diagnosisOf({releases, lineCount: 1, stories: []}, []),
  ].flatMap(diagnosisLines);
  expect(lines.join('\n')).toMatch(/without an end.*No known cause.*known bug.*Nothing known fits/s);
  expect(lines.filter(({length}) => length > 120)).toEqual([]);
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
  [() => [saved(Buffer.from('28b52ffd2400616263646566', 'hex'))], {}, 'zstdcat'],
  [() => [saved(gzipSync(`${'m1.log'.padEnd(257, '\0')}ustar`))], {}, 'is an archive'],
  [() => [join(mkdirSync(join(root, 'm1/member/wal'), {recursive: true}))], {}, 'etcdsim recover'],
  [() => ['a message'], {release: '3.5'}, 'with its patch'],
  [() => [], {reproduce: 'other'}, 'use one of'],
  [() => [], {reproduce: 'quota'}, 'add --binary'],
])('bad input is named (%#)', (words, given, message) =>
  expect(diagnoseCommand(words(), given)).rejects.toThrow(message),
);

test('the signatures are those of the present causes', () => {
  const {troubles, bugs} = readSignatures();
  expect(Object.keys(troubles)).toEqual([...TROUBLES].flatMap(([id, {provocations}]) => (provocations ? id : [])));
  const effects = [...TROUBLES.values(), ...Object.values(BUG_TRAITS)].flatMap(({leadsTo = []}) => leadsTo);
  expect(effects.filter((id) => !TROUBLES.has(id) && !KNOWN_BUGS.has(id))).toEqual([]);
  expect(Object.keys({...bugs, ...BUG_TRAITS}).filter((id) => !KNOWN_BUGS.has(id))).toEqual([]);
});

test('the search finds each occurrence of each phrase once', async () => {
  const phrases = allPhrases(readSignatures());
  const search = new PhraseSearch(phrases);
  const forms = phrases.map(squeezed);
  const part = fc.oneof(fc.constantFrom(...phrases), fc.stringMatching(/^[a-z ]{0,12}$/));
  const property = fc.property(fc.array(part), (parts) => {
    const text = squeezed(parts.join(''));
    const found = [];
    search.each(Buffer.from(text), (phrase, at) => found.push(`${at} ${phrase}`));
    const expected = [...text].flatMap((_, at) =>
      phrases.filter((_, i) => text.startsWith(forms[i], at)).map((one) => `${at} ${one}`),
    );
    expect(found.sort()).toEqual(expected.sort());
  });
  await fc.assert(property, {numRuns: 50});
});

test('an exit that the next start has got past comes after the exit of that start', async () => {
  const start = json('info', 'starting an etcd server', {'etcd-version': '3.6.18'});
  const error = 'detected disallowed custom content in v2store for stage --v2-deprecation=write-only';
  const log = ['flag provided but not defined: -enable-v2', start, json('fatal', 'discovery failed', {error})];
  expect(await idsFor([saved(log.join('\n'))])).toEqual(['v2-data', 'unknown-flag']);
});

test('a forced start whose database is ahead of the WAL is not blamed on the disk (#22655)', async () => {
  const line = json('fatal', 'discovery failed', {
    error: 'adjusted commit index 81 exceeds the last WAL entry index 50',
  });
  expect(await idsFor([saved(`${line}\n`)])).toEqual(['forced-beyond-wal']);
});

test('before the fix of #22655, the panic is blamed on a forced start only if the log shows one', async () => {
  const forced = json('info', 'forcing restart member', {'commit-index': 52});
  const panic = 'panic: 8e9e05c52164694d state.commit 83 is out of range [0, 52]';
  const idsOf = (...lines) => idsFor([saved(`${lines.join('\n')}\n`)], {release: '3.7.3'});
  expect(await idsOf(forced, panic)).toEqual(['forced-beyond-wal']);
  expect(await idsOf(panic)).toEqual(['damaged-wal']);
});
