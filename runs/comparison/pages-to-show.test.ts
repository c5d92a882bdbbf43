// Which runs of a campaign get a page with both builds, and what the report does with it. The runs are made up.
import {mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {copyFound} from '../../commands/campaign/merge/copy-files.ts';
import {ShardFiles} from '../../commands/campaign/merge/shard-files.ts';
import {signatureOf} from '../../history/findings/same-failure.ts';
import {finalLines} from '../../reports/campaign/terminal.ts';
import {firstLine} from '../../reports/campaign/words.ts';
import {AcceptedFailures} from '../results/accepted-failures.ts';
import {CampaignResults} from '../results/campaign-results.ts';
import {NO_STATE} from '../state/state.ts';
import {fakeFile, fakeLines, fakeSpec, STALE} from '../testing/fake-shards.ts';

const BUILD = {sha256: 'ab'.repeat(32), version: '3.4.20'};
const SPEC = fakeSpec({baseline: {build: BUILD, release: '3.4.20', replaces: '3.4.20', changed: ['wal.Save']}});
const DIFFERENCE = {kind: 'KV/Range kvs.lease', text: 'the lease differs', atUs: 5};
const NAMES = ['stale-read', 'changed-kv-range-kvs-lease'];

function newFolder() {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-show-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  return folder;
}

/** Seed 1 fails, and seed 2 passes with changed behaviour. */
function campaign({verdict = 'new', answer = {kind: 'show'}, saved = undefined} = {}) {
  const results = new CampaignResults({
    ...{out: newFolder(), spec: SPEC, failOn: 'new', state: NO_STATE, program: 'etcdsim', command: '', saved},
    ...{accepted: new AcceptedFailures(), local: {baseline: {...BUILD, file: 'etcd'}}},
  });
  const twins = [{verdicts: {[signatureOf(STALE)]: verdict}}, {effect: 'behaviour', difference: DIFFERENCE}];
  for (const [at, line] of [...fakeLines(SPEC, (seed) => (seed === 1 ? STALE : undefined))].entries())
    results.add({...line, twin: twins[at]});
  const tasks = [];
  for (let task = results.causes.take(60); task !== undefined; task = results.causes.take(60)) {
    if (task.kind === 'show') tasks.push(task);
    results.causes.finish(task, task.kind === 'show' ? answer : undefined);
  }
  const report = results.report(fakeFile(SPEC));
  const text = finalLines(report, 'out/index.html').join('\n');
  return {tasks, report, text, found: results.causes.found};
}

test('a new cause and a kind of changed behaviour get one page each, which the final text names', () => {
  const {tasks, text} = campaign();
  expect(tasks).toMatchObject([
    {name: NAMES[0], run: {job: {seed: 1}}},
    {name: NAMES[1], run: {job: {seed: 2, wantRecord: true}}, known: DIFFERENCE},
  ]);
  for (const name of NAMES) expect(text).toContain(`Both builds side by side: out/both-builds/${name}.html`);
});

test('an old cause gets none', () => {
  expect(campaign({verdict: 'old'}).tasks.map(({name}) => name)).toEqual([NAMES[1]]);
});

test('a page that cannot be made is tried once, has no link, and changes no verdict', () => {
  const {tasks, report, text} = campaign({answer: {kind: 'none', why: 'the disk is full'}});
  expect([tasks.length, firstLine(report)]).toEqual([2, firstLine(campaign().report)]);
  expect(text).not.toContain('both-builds');
});

test('a continuation and a merge keep the pages', () => {
  const {found, text} = campaign();
  expect(campaign({saved: [found]})).toMatchObject({tasks: [], text});

  const [shard, out] = [newFolder(), newFolder()];
  const copied = () => copyFound(new ShardFiles(shard, out, new Set()), found, new Set());
  expect(copied().shown).toBeUndefined();
  mkdirSync(join(shard, 'both-builds'));
  writeFileSync(join(shard, 'both-builds/stale-read.html'), '');
  expect(copied().shown).toEqual(NAMES);
  expect(readdirSync(join(out, 'both-builds'))).toEqual(['stale-read.html']);
});
