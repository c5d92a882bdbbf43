// The last step of a night writes into the folders of the right causes, and gives nothing of a withheld one away.

import {mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {generateIdentity} from 'age-encryption';
import {expect, onTestFinished, test} from 'vitest';
import {encodeRunRecord} from '../../../history/record-text.ts';
import {Secret} from '../../../runs/secrecy/secret.ts';
import {parsePlan} from '../../../scenarios/plan/plan.ts';
import {runPlan} from '../../../scenarios/plan/run-plan.ts';
import {withReproductions} from './cause-folder.ts';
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

async function reproduce(causes, files, more = {}) {
  const out = mkdtempSync(join(tmpdir(), 'etcdsim-reproductions-'));
  onTestFinished(() => rmSync(out, {recursive: true}));
  for (const [name, content] of Object.entries(files)) writeFileSync(join(out, name), content);
  const warnings = [];
  const options = {out, seconds: 600, signal: new AbortController().signal, threadCount: 1, builds: []};
  await reproduceCauses(() => causes, {...options, warn: (line) => warnings.push(line), ...more});
  return {out, warnings, entries: withReproductions({causes}, out).causes};
}

test('a damaged record is a warning, and the other causes get their files and their entries', async () => {
  const causes = [cause('damaged', {record: 'damaged.json'}), cause('new'), cause('old', {status: 'open'})];
  const files = {'run.json': encodeRunRecord(record), 'damaged.json': '{'};
  const {out, warnings, entries} = await reproduce(causes, files);
  expect(warnings).toEqual([expect.stringMatching(/^warning: no reproduction of damaged: /)]);
  expect(readFileSync(join(out, 'causes/new/reproduce.sh'), 'utf8')).toContain('ctl m1 put a');
  expect(readFileSync(join(out, 'causes/new/bug-report.md'), 'utf8')).toContain('etcdsim replay ../../run.json');
  expect(entries.map(({reproduction}) => reproduction?.text)).toEqual([
    undefined,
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
  expect(readdirSync(folder).sort()).toEqual(['bug-report.md.age', 'reproduce.sh.age', 'reproduction_test.go.age']);
  const report = await secret.decrypt(readFileSync(join(folder, 'bug-report.md.age')));
  expect(report).toContain("This belongs to etcd's security contact");
});
