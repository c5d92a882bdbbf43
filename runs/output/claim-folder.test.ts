// One campaign at a time has an output folder, and no other campaign mixes with it or destroys it.
import {existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, utimesSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {lockFolder} from '../../base/host/folder-lock.ts';
import type {CampaignSpec} from '../spec.ts';
import {claimCampaignFolder, requireNoCampaign} from './claim-folder.ts';
import {writeManifest} from './manifest.ts';

const newFolder = () => mkdtempSync(join(tmpdir(), 'etcdsim-'));
const specWith =
  (changes: Partial<CampaignSpec> = {}) =>
  (keptId: string | undefined): CampaignSpec => ({
    ...{id: keptId ?? 'new', code: '1.0.0', targets: [{scenario: 'swarm'}], cases: [], binaries: [], overrides: []},
    ...{seeds: {first: 1}, shard: {index: 1, count: 1}, limits: {stopAfter: 10}},
    ...changes,
  });

test('an unfinished campaign continues with its id and its time, also with other limits', () => {
  const out = newFolder();
  const {file} = claimCampaignFolder(out, specWith({id: 'first'}));
  writeManifest(out, {...file, seconds: 7, ended: 'interrupted'});
  writeFileSync(join(out, 'index.html.123.part'), '');
  writeFileSync(join(out, 'mine.1.part'), '');
  const again = claimCampaignFolder(out, specWith({limits: {stopAfter: 1}}));
  expect(again).toEqual({isContinued: true, file: {...file, seconds: 7, spec: {...file.spec, limits: {stopAfter: 1}}}});
  expect(readdirSync(out)).toEqual(['campaign.json', 'mine.1.part']);
  expect(() => requireNoCampaign(out)).toThrow('belongs to `etcdsim campaign`');
});

test.each([
  [{code: '1.0.1'}, 'etcdsim (1.0.0)'],
  [{id: 'other'}, '--id (new)'],
  [{targets: [{scenario: 'swarm', release: '3.5.16'}]}, 'scenarios or releases'],
  [{cases: [{name: 'a.case.ts', hash: '1'}]}, 'contents of cases'],
  [{binaries: [{release: '3.5.16', hash: '1'}]}, 'binaries'],
  [{plant: 'stale-read'}, 'settings'],
  [{seeds: {first: 2}}, 'seeds'],
  [{shard: {index: 1, count: 2}}, '--shard (1/1)'],
])('a campaign with %j does not take the folder of an unfinished one', (changes, difference) => {
  const out = newFolder();
  claimCampaignFolder(out, specWith());
  const before = readFileSync(join(out, 'campaign.json'), 'utf8');
  expect(() => claimCampaignFolder(out, specWith(changes))).toThrow(
    `unfinished campaign that differs in ${difference};`,
  );
  expect(readFileSync(join(out, 'campaign.json'), 'utf8')).toBe(before);
});

test("a finished campaign is moved aside whole, and the user's files stay", () => {
  const out = newFolder();
  const {file} = claimCampaignFolder(out, specWith({id: 'first'}));
  writeManifest(out, {...file, ended: 'time'});
  mkdirSync(join(out, 'causes/14370'), {recursive: true});
  for (const name of ['junit.xml', 'results.jsonl', 'notes.txt']) writeFileSync(join(out, name), '');
  const {file: next, movedTo = ''} = claimCampaignFolder(out, specWith());
  expect([next.spec.id, readdirSync(out)]).toEqual(['new', ['campaign.json', 'earlier', 'notes.txt']]);
  expect(readdirSync(movedTo)).toEqual(['campaign.json', 'causes', 'junit.xml', 'results.jsonl']);
});

test.each([
  ['results.jsonl', '', 'has results.jsonl of another command'],
  ['campaign.json', '{"format":"etcdsim-campaign","formatVersion":2}', 'a newer etcdsim wrote it'],
  ['campaign.json', 'null', 'not the file of a campaign'],
])('a folder with %s %j is rejected', (name, text, message) => {
  const out = newFolder();
  writeFileSync(join(out, name), text);
  expect(() => claimCampaignFolder(out, specWith())).toThrow(message);
  expect([readdirSync(out), readFileSync(join(out, name), 'utf8')]).toEqual([[name], text]);
});

test('the lock has one holder, and a later process with the same id is not that one', async () => {
  const out = newFolder();
  const release = await lockFolder(out);
  await expect(lockFolder(out)).rejects.toThrow(`another campaign is running there (process ${process.pid} on`);
  const holder = JSON.parse(readFileSync(join(out, readdirSync(out).join()), 'utf8'));
  release();
  if (existsSync('/proc/self/stat')) writeFileSync(join(out, '.lock-1'), JSON.stringify({...holder, started: '1'}));
  (await lockFolder(out))();
  expect(readdirSync(out)).toEqual([]);
});

test('the lock of another machine holds while it is touched', async () => {
  const out = newFolder();
  const path = join(out, '.lock-1');
  writeFileSync(path, JSON.stringify({host: 'far', place: 'far', pid: 1}));
  let seconds = 0;
  const timer = setInterval(() => utimesSync(path, 0, seconds++), 20);
  await expect(lockFolder(out).finally(() => clearInterval(timer))).rejects.toThrow('process 1 on far');
  (await lockFolder(out, 150))();
  expect(readdirSync(out)).toEqual([]);
});
