// A recorded case shrinks to a small file that fails in the same way.

import {mkdtempSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {fileURLToPath} from 'node:url';
import {describe, expect, test} from 'vitest';
import {runCaseFile} from '../../library/file/run-file.ts';
import type {JournalEntry} from '../../library/journal/inputs.ts';
import {readCasePlan} from '../../library/journal/record.ts';
import {replayCase} from '../../library/journal/replay.ts';
import {UNLIMITED} from '../repeat/budget.ts';
import {caseStory} from '../story/case-story.ts';
import {keepEntries} from './shrink-journal.ts';
import {smallCaseOf} from './small-case.ts';

const LIMITS = {triesMax: 400, budget: UNLIMITED};
const caseFile = (name: string) => fileURLToPath(new URL(`../../scenarios/cases/${name}.case.ts`, import.meta.url));
const record = (name: string, release: string) =>
  runCaseFile(caseFile(name), {seed: undefined, release, overrides: undefined});

describe('a failing case', () => {
  test.each([
    ['member-update-mailto-9173', '3.5.16', 'failed NewURLs', ['memberAdd', 'memberUpdate']],
    ['kubeadm-learners-19557', '3.5.19', 'too many learner members', ['addMember', 'promote', 'memberAdd', 'restart']],
  ])('%s on %s: only the steps that matter stay', async (name, release, reason, verbs) => {
    const small = await smallCaseOf(await record(name, release), name, LIMITS);
    expect(small.finding.message).toContain(reason);
    expect(small.file.isVerified).toBe(true);
    const {text = ''} = small.file;
    const steps = text.slice(text.indexOf('steps:'));
    expect([...steps.matchAll(/^ {2}- (\w+):/gm)].map(([, verb]) => verb)).toEqual(verbs);
  });

  test('a call that is repeated until etcd accepts it counts as one step', async () => {
    const original = await record('kubeadm-learners-19557', '3.5.19');
    const {file, tries: trials} = await smallCaseOf(original, 'run.json', LIMITS);
    const path = join(mkdtempSync(join(tmpdir(), 'etcdsim-')), 'small.case.yaml');
    writeFileSync(path, file.text ?? '');
    const small = await runCaseFile(path, {seed: undefined, overrides: undefined});
    expect(small.calls?.filter(({method}) => method === 'Cluster/MemberAdd').length).toBeGreaterThan(10);
    const story = caseStory({original, small, known: undefined, isMinimal: true, trials, command: '', place: ''});
    expect([story?.original.steps, story?.small.steps]).toEqual([8, 6]);
  });

  test('needs the right members, users and moments: its file has them, and its record replays without the file', async () => {
    const original = await record('late-read-index-20418', '3.6.8');
    let tries = 0;
    const onTry = (count: number) => {
      tries = count;
    };
    const small = await smallCaseOf(original, 'run.json', {...LIMITS, causes: ['20418'], onTry});
    expect(tries).toBe(small.tries);
    // The comment at its start is about this run, not about the original one.
    expect(small.record.findings.map(({message}) => message)).toContain(small.finding.message);
    expect(small.file.isVerified).toBe(true);
    expect(small.file.text).toMatch(/kind: clog[\s\S]*from:\n\s+- m\d\n\s+for: \d+ms[\s\S]*on: m\d/);
    const {journal} = readCasePlan(small.record.plan, 'small');
    expect(journal.filter(({input}) => input.do === 'begin-fault').length).toBeLessThan(5);
    expect(replayCase(small.record, 'small', {}).sim.digest()).toBe(small.record.digest);
  });

  test('is not shrunk if the general checks find nothing in it', async () => {
    const failing = record('count-ignores-bounds-18267', '3.5.33');
    await expect(failing.then((run) => smallCaseOf(run, 'run.json', LIMITS))).rejects.toThrow(
      'shrink the case by hand',
    );
  });
});

test('without its maker an input is removed too, and the rest gets new numbers', () => {
  const input = (entry: JournalEntry['input']): JournalEntry => ({event: 5, atUs: 7, input: entry});
  const client = input({do: 'open-client', options: {endpoints: ['m1:2379'], requestTimeoutUs: 1}});
  const call = (index: number) => input({do: 'call', client: index, method: '/etcdserverpb.KV/Range', request: {}});
  const entries = [client, client, call(0), call(1)];
  const kept = keepEntries(entries, new Set([1, 2, 3]));
  expect(kept.map(({place, event}) => [place, event])).toEqual([
    [1, -1],
    [3, -1],
  ]);
  expect(kept[1]?.input).toMatchObject({do: 'call', client: 0});
  expect(keepEntries(entries, new Set([0, 1])).map(({event}) => event)).toEqual([5, 5]);
});
