// The last step of a night writes into the folders of the right causes, and gives nothing of a withheld one away.

import {hash} from 'node:crypto';
import {cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {generateIdentity} from 'age-encryption';
import {expect, onTestFinished, test, vi} from 'vitest';
import {replaySentence} from '../../../explain/bug-report/markdown.ts';
import {encodeRunRecord} from '../../../history/record-text.ts';
import {confirmationText} from '../../../reports/confirmation.ts';
import {Secret} from '../../../runs/secrecy/secret.ts';
import {changeState} from '../../../runs/state/state.ts';
import {parsePlan} from '../../../scenarios/plan/plan.ts';
import {runPlan} from '../../../scenarios/plan/run-plan.ts';
import {withReproductions, writeReproduction} from './cause-folder.ts';
import {NightReproductions} from './night-reproductions.ts';
import {reproduceCauses} from './reproduce-causes.ts';

const put = {op: 'call', rpc: 'KV/Put', request: {key: 'a', value: 'v'.repeat(100)}};
const {record} = runPlan(
  parsePlan({
    planVersion: 1,
    cluster: {memberCount: 1, release: '3.6.14'},
    traffic: {clientCount: 1, operationsPerSecond: 0.001, watcherCount: 0, leaseHolderCount: 0},
    safetyUs: 3_500_000,
    requests: [{atUs: 3_000_000, target: {who: 'leader'}, calls: [put]}],
  }),
  {seed: 1, plant: 'reject-small-requests'},
);

const cause = (name, more = {}) => ({name, status: 'new', severity: 'data', record: 'run.json', ...more});

function newFolder() {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-reproductions-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  return folder;
}

/** The end of one night. */
async function reproduce(causes, files, {stateFolder, mayExecuteState = true, ...more} = {}) {
  const out = newFolder();
  for (const [name, content] of Object.entries(files)) writeFileSync(join(out, name), content);
  const warnings = [];
  const warn = (line) => warnings.push(line);
  const reproductions = new NightReproductions({out, stateFolder, mayExecuteState, warn});
  const limits = {seconds: 600, signal: new AbortController().signal, threadCount: 1};
  await reproduceCauses(() => causes, {...limits, out, reproductions, builds: [], earlierBuilds: [], warn, ...more});
  reproductions.saveAll(causes, true);
  await reproductions.keep(causes, {spec: {shard: {count: 1}}});
  return {out, warnings, entries: withReproductions({causes}, {out, program: 'etcdsim'}).causes};
}

test('a cause without a turn has the reason and the command', async () => {
  const {out, entries} = await reproduce([cause('late')], {}, {seconds: 0});
  expect(entries[0].reproduction).toEqual({
    text: 'There is no script yet, because the night had no time left for it',
    isConfirmed: false,
    command: `etcdsim bug-report ${out}/run.json`,
  });
});

test('a later night runs a kept script on its own build, and the state forgets it with its cause', async () => {
  const stateFolder = newFolder();
  const kept = join(stateFolder, 'reproductions/old');
  const confirmation = {untried: 'the night had no time left'};
  const script = {isHeavy: false, versions: {etcd: '3.8.0'}};
  writeReproduction(kept, {
    progress: {turnCount: 1, confirmation, recordName: 'gone.json', script},
    files: {
      'reproduce.sh': 'exit 1',
      'bug-report.md': `${confirmationText(confirmation)}. ${replaySentence('gone.json')}`,
    },
  });
  const file = join(newFolder(), 'etcd');
  writeFileSync(file, 'a build');
  vi.stubEnv('ETCDSIM_BINARIES', file);
  onTestFinished(() => vi.unstubAllEnvs());
  const builds = [{file, sha256: hash('sha256', 'a build'), version: '3.8.0'}];
  // A search warns that the record is missing.
  const copy = newFolder();
  cpSync(stateFolder, copy, {recursive: true});
  const unnamed = await reproduce([cause('old')], {}, {stateFolder: copy, mayExecuteState: false, builds});
  expect([unnamed.warnings.length, unnamed.entries[0].reproduction.text]).toEqual([1, confirmationText(confirmation)]);
  const {out, warnings, entries} = await reproduce([cause('old')], {}, {stateFolder, builds});
  const text = 'Confirmed on a real server, 10 of 10 times';
  expect([warnings, entries[0].reproduction.text]).toEqual([[], text]);
  expect(readFileSync(join(out, 'causes/old/bug-report.md'), 'utf8')).toBe(
    `${text}. ${replaySentence('../../run.json')}`,
  );
  const third = await reproduce([cause('old')], {}, {stateFolder});
  expect([third.warnings, third.entries[0].reproduction.text]).toEqual([[], text]);
  const facts = {formerNames: [], check: 'panic', severity: 'data', trials: [], findingNames: [], symptoms: []};
  const old = {name: 'old', ...facts, releases: [], certainty: 'unknown', isExplained: false};
  changeState(stateFolder, (state) => ({...state, causes: [old]}));
  await reproduce([], {}, {stateFolder});
  expect(readdirSync(join(stateFolder, 'reproductions'))).toEqual(['old']);
  await reproduce([cause('old', {status: 'resolved'})], {}, {stateFolder});
  expect(readdirSync(join(stateFolder, 'reproductions'))).toEqual([]);
});

test('a damaged record is a warning, and the other causes get their files and their entries', async () => {
  const causes = [cause('damaged', {record: 'damaged.json'}), cause('new'), cause('old', {status: 'open'})];
  const files = {'run.json': encodeRunRecord(record), 'damaged.json': '{'};
  const {out, warnings, entries} = await reproduce(causes, files);
  expect(warnings).toEqual([expect.stringMatching(/^warning: no reproduction of damaged: /)]);
  expect(readFileSync(join(out, 'causes/new/reproduce.sh'), 'utf8')).toContain('ctl m1 put a');
  expect(readFileSync(join(out, 'causes/new/bug-report.md'), 'utf8')).toContain('etcdsim replay ../../run.json');
  expect(entries.map(({reproduction}) => reproduction?.text)).toEqual([
    'There is no script yet, because an error has ended the search for its steps',
    'Not tried on a real server, because the run has used the model and no binary',
    'Not tried on a real server, because the run has used the model and no binary',
  ]);
  expect(entries[1].reproduction.command).toBe(`bash ${out}/causes/new/reproduce.sh`);
});

test('a withheld cause has only encrypted files, whose names tell nothing', async () => {
  const secret = Secret.in({ETCDSIM_SECRET: await generateIdentity()});
  const findings = record.findings.map((one) => ({...one, needsNoCertificate: true}));
  const files = {'run.json.age': await secret.encrypt(encodeRunRecord({...record, findings}))};
  const causes = [cause('withheld.abc', {record: undefined, withheld: {record: 'run.json.age'}})];
  const {out, warnings, entries} = await reproduce(causes, files, {secret});
  const folder = join(out, 'causes/withheld.abc');
  expect([warnings, entries]).toEqual([[], causes]);
  expect(readdirSync(folder).sort()).toEqual([
    'bug-report.md.age',
    'reproduce.sh.age',
    'reproduction.json',
    'reproduction_test.go.age',
  ]);
  expect(readFileSync(join(folder, 'reproduction.json'), 'utf8')).toMatch(/"formatVersion":1,"turnCount":1}$/m);
  const report = await secret.decrypt(readFileSync(join(folder, 'bug-report.md.age')));
  expect(report).toContain("This belongs to etcd's security contact");
});
