// `etcdsim known-bugs` as users see it: output, exit codes, errors, and the page that a verification writes.

import {mkdtempSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterEach, expect, test, vi} from 'vitest';
import {InputError} from '../../base/input-error.ts';
import {encodeRunRecord} from '../../history/record-text.ts';
import type {BisectRow} from '../../library/file/bisect.ts';
import {runCaseFile} from '../../library/file/run-file.ts';
import {trackRecordPage} from '../../runs/bisect/track-record.ts';
import {caseOf} from '../../runs/shipped-cases.ts';
import {idsOf} from '../../server-core/release/ledger/change.ts';
import {ALL_CHANGES} from '../../server-core/release/released.ts';
import {knownBugsCauseCommand} from './known-bugs-cause.ts';
import {knownBugsFindCommand} from './known-bugs-find.ts';
import {knownBugsCommand, knownBugsShowCommand} from './known-bugs-list.ts';
import {knownBugsVerifyCommand, missingActs} from './known-bugs-verify.ts';

/** Plans and cases take it from the record. */
const RELEASE = {path: 'cluster.release', value: '3.5.7'};

let lines: string[] = [];

async function run(command: () => number | Promise<number>): Promise<{readonly code: number; readonly text: string}> {
  lines = [];
  const log = vi.spyOn(console, 'log').mockImplementation((line: string) => {
    lines.push(line);
  });
  const code = await command();
  log.mockRestore();
  return {code, text: lines.join('\n')};
}

const errorOf = async (command: () => unknown): Promise<string> => {
  try {
    await command();
  } catch (error) {
    if (error instanceof InputError) return error.message;
    throw error;
  }
  return 'no error';
};

afterEach(() => {
  vi.restoreAllMocks();
});

test('the list names the bugs with their releases, all or those of one release', async () => {
  const {code, text} = await run(() => knownBugsCommand({}));
  expect(code).toBe(0);
  expect(text).toMatch(/^15271 {2,}A watch repeats old events after its member has received a snapshot$/m);
  expect(text).toContain('3.5.0-3.5.7');
  const idsOf = async (release: string): Promise<string[]> =>
    JSON.parse((await run(() => knownBugsCommand({json: true, release}))).text).map(({id}: {id: string}) => id);
  expect(await idsOf('3.5.7')).toContain('15271');
  expect(await idsOf('3.5.8')).not.toContain('15271');
});

test('the list and an explanation say which releases were examined only in part', async () => {
  const listOf = async (given) => (await run(() => knownBugsCommand(given))).text;
  expect(await listOf({release: '3.0.5'})).toMatch(/may lack bugs of them:\n {2}3\.0\.5: only the changelogs, .*$/);
  expect(await listOf({})).toMatch(
    /\n {2}0\.4-2\.3: only .*\n {2}3\.0-3\.1: only .*\n {2}3\.2-3\.3: only .*\n {2}3\.5\.34\+, .*$/,
  );
  expect(await listOf({release: '3.5.7'})).not.toContain('were examined');
  const firstOf = async (release) => JSON.parse(await listOf({release, json: true}))[0].partlyExamined;
  expect([await firstOf('3.0.5'), await firstOf('3.5.7')]).toMatchObject([[{releases: '3.0.5'}], []]);
  expect((await run(() => knownBugsShowCommand('7192', {}))).text).toContain('examined    3.0.0-3.0.16: only ');
});

test('verify and bisect say which of the releases that pass were examined only in part', async () => {
  const verify = async (json) =>
    (await run(() => knownBugsVerifyCommand(['7192'], {releases: '3.0.16, 3.0.17, 3.4.0', jobs: '1', json}))).text;
  expect(await verify(false)).toMatch(/may fail where these pass:\n {2}3\.0\.17: only the changelogs, .*$/);
  expect(JSON.parse(await verify(true))[0].partlyExamined).toMatchObject([{releases: '3.0.17'}]);
});

test('an explanation says who is affected, what to do, and which case shows it', async () => {
  const {code, text} = await run(() => knownBugsShowCommand('20418', {}));
  expect(code).toBe(0);
  expect(text).toContain('releases    3.4.20-3.4.41, 3.5.0-3.5.27, 3.6.0-3.6.8');
  expect(text).toContain('what to do  Upgrade to 3.4.42, 3.5.28, 3.6.9 or newer.');
  expect(text).toContain('case        scenarios/cases/late-read-index-20418.case.ts');
  for (const line of text.split('\n')) expect(line.length).toBeLessThanOrEqual(100);
});

test('every issue that the ledger cites can be shown', async () => {
  const numbers = new Set(ALL_CHANGES.flatMap(idsOf).filter((id) => /^\d{3,5}$/.test(id)));
  expect(numbers.size).toBeGreaterThan(100);
  for (const id of numbers) {
    const {text} = await run(() => knownBugsShowCommand(id, {})).catch((error) => ({text: error.message}));
    expect(text).not.toContain('no known bug');
  }
});

test('the cause of a failed run is found by repeating it with single bugs fixed', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'));
  const path = join(folder, 'run.json');
  const record = await runCaseFile(caseOf('15271'), {seed: 1, release: '3.5.7', overrides: [RELEASE]});
  writeFileSync(path, encodeRunRecord(record));
  const {code, text} = await run(() => knownBugsCauseCommand(path, {}));
  expect([code, text]).toEqual([
    0,
    expect.stringMatching(
      /^known bug 15271: .*\n\d+ runs with different seeds: ([6-9]|10) fail in this way, none with the fix$/,
    ),
  ]);
});

test('verify shows where a bug is, and writes it into the track record', async () => {
  const {code, text} = await run(() => knownBugsVerifyCommand(['14370'], {releases: '3.5.4, 3.5.5'}));
  expect(code).toBe(0);
  expect(text).toMatch(/ {2}fails {3}3\.5\.4: linearizability: .*\n {2}passes {2}3\.5\.5$/);
  const {text: json} = await run(() => knownBugsVerifyCommand(['14370'], {releases: '3.5.4, 3.5.5', json: true}));
  const [result] = JSON.parse(json);
  expect(result.rows.map(({acted}: BisectRow) => acted)).toEqual([['14370'], undefined]);
  expect(missingActs([{...result, rows: [{...result.rows[0], acted: []}]}])).toEqual(['14370']);
  const page = trackRecordPage(JSON.parse(json));
  expect(page).toMatch(
    /\| \[#14370: .*\]\(\.\.\/scenarios\/cases\/.*-14370\.case\.ts\) \| 3\.5\.4 \| linearizability: /,
  );
});

test.each([
  [() => knownBugsShowCommand('1', {}), "no known bug '1'; similar ids: 10"],
  [
    () => knownBugsFindCommand('18089', {release: '3.5.99'}),
    "--release: this etcdsim has no etcd release '3.5.99'; the nearest is",
  ],
  [() => knownBugsFindCommand('18089', {release: '2.3.8'}), 'etcd 2.3.8 has no v3 API'],
  [() => knownBugsFindCommand('18089', {seeds: '9..1'}), '--seeds 9..1: the last seed is below the first'],
  [() => knownBugsVerifyCommand([], {}), 'no bug given: pass ids (see `etcdsim known-bugs`) or --all'],
  [() => knownBugsVerifyCommand(['18089'], {all: true}), 'not both'],
  [() => knownBugsVerifyCommand(['18089'], {write: true}), '--write needs --all'],
  [() => knownBugsVerifyCommand(['18089'], {releases: '9.9'}), '--releases'],
])('invalid input gives one line (%#)', async (command, text) => {
  expect(await errorOf(command)).toContain(text);
});
