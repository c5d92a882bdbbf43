// Different runs get different folders; the same run gets its folder again.
import {existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {basename, join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {campaignLinks, claimFolder, releaseFolder, runFolder, withOwnPlanFile} from './run-folder.ts';

const RUN = {scenario: 'a/case.yaml', seed: 1, plan: {a: 1, b: 2}, digest: '01', verdict: 'ok', findings: []} as const;

function newOut() {
  const out = mkdtempSync(join(tmpdir(), 'etcdsim-folders-'));
  onTestFinished(() => rmSync(out, {recursive: true}));
  return {out, claim: (run) => basename(claimFolder({wanted: runFolder(out, run)}, run))};
}

test('a claim holds before any file is written, and only the same run shares it', () => {
  const {claim} = newOut();
  const runs = [
    {},
    {scenario: 'b/case.yaml'},
    {plan: {a: 2}},
    {digest: '02'},
    {overrides: [{path: 'etcd:3.5.16', value: 'etcd'}]},
    {verdict: 'violation', findings: [{check: 'durability', message: 'lost'}]},
    {plant: 'stale-read'},
  ].map((change) => ({...RUN, ...change}));
  const folders = runs.map(claim);
  expect([folders[0], new Set(folders).size]).toEqual(['case-1', runs.length]);
  expect(runs.map(claim)).toEqual(folders);
  expect(claim({...RUN, scenario: './a/case.yaml', plan: {b: 2, a: 1}})).toBe('case-1');
});

test.each([
  [{'run.json': JSON.stringify(RUN)}, true],
  [{'notes.txt': ''}, true],
  [{'run.json': JSON.stringify({...RUN, digest: '02'})}, false],
  [{'run.json': '{"cut off'}, false],
  [{'run.json': JSON.stringify(RUN), 'small.json': '{}'}, false],
  [{'error.txt': ''}, false],
])('a folder without a claim that has %j is used: %s', (files, isUsed) => {
  const {out, claim} = newOut();
  mkdirSync(join(out, 'case-1'));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(out, 'case-1', name), text);
  expect(claim(RUN) === 'case-1').toBe(isUsed);
});

test('names keep their letters, and fit the file system', () => {
  const {claim} = newOut();
  expect(['租约.yaml', '选举.yaml'].map((scenario) => claim({...RUN, scenario}))).toEqual(['租约-1', '选举-1']);
  expect(claim({...RUN, scenario: `${'租'.repeat(83)}.yaml`})).toBe(`${'租'.repeat(60)}-1`);
});

test('only a folder without files is released', () => {
  const {out, claim} = newOut();
  const folders = [1, 2].map((seed) => join(out, claim({...RUN, seed})));
  writeFileSync(join(out, 'case-2/error.txt'), '');
  for (const folder of folders) releaseFolder(folder);
  expect(folders.map((folder) => existsSync(folder))).toEqual([false, true]);
});

test('a guided run names the record in the folder that it got', () => {
  expect(withOwnPlanFile([{path: 'plan:o/s-1/run.json', value: 1}], 'o/s-1', 'o/s-1-ab')).toEqual([
    {path: 'plan:o/s-1-ab/run.json', value: 1},
  ]);
});

test('only the page of a cause in a campaign links to one', () => {
  const {out} = newOut();
  const folder = join(out, 'causes', 'a');
  expect(campaignLinks(folder)).toEqual([]);
  writeFileSync(join(out, 'campaign.json'), '{}');
  expect(campaignLinks(folder)).toEqual([{label: 'campaign', href: '../../index.html'}]);
});
