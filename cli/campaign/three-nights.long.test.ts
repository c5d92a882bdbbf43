// Three nights of shards with real runs, experiments, replays and merges. The shards work in this thread, because processes would take a minute.
import {writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {FolderQueue} from '../../commands/campaign/queue/folder-queue.ts';
import {doCauseTask} from '../../runs/causes/tasks.ts';
import {runJob} from '../../runs/jobs/run-job.ts';
import {jobOf} from '../../runs/local-files.ts';
import {writeManifest} from '../../runs/output/manifest.ts';
import {lineOf} from '../../runs/output/result-line.ts';
import {AcceptedFailures} from '../../runs/results/accepted-failures.ts';
import {CampaignResults} from '../../runs/results/campaign-results.ts';
import {readState} from '../../runs/state/state.ts';
import {fakeFile} from '../../runs/testing/fake-shards.ts';
import {LOST_WRITE, planText} from '../../scenarios/testing/plans.ts';
import {newFolder, resultsIn} from '../testing/campaigns.ts';
import {etcdsim} from '../testing/stored.ts';
import {wantedCampaign} from './campaign-spec.ts';

const root = newFolder();
const [plan, stateFolder] = [join(root, 'lost.json'), join(root, 'state')];
const runs: string[] = [];

async function shard(id: string, release: string, index: number): Promise<string> {
  const given = {id, release: [release], shard: `${index}/4`, realTime: [], set: [], stopAfter: '10'};
  const {specFor, local} = await wantedCampaign([plan], given, {});
  const [spec, out, state] = [specFor(undefined), join(root, id, `${index}`), readState(stateFolder)];
  const night = new CampaignResults({
    out,
    spec,
    local,
    state,
    stateFolder,
    accepted: new AcceptedFailures(),
    program: 'etcdsim',
  });
  const queue = await FolderQueue.open(out, spec, {reproduce: () => '', onLine: (line) => night.add(line)});
  const take = () => night.causes.take(600, {explains: false});
  const work = async () => {
    for (let task = take(); task !== undefined; task = take()) night.causes.finish(task, await doCauseTask(task));
  };
  await work();
  const [run] = (await queue.take()).runs;
  const result = await runJob(jobOf(spec, run, local));
  queue.add({line: {...lineOf(result), release}, record: result.record});
  await work();
  night.causes.save();
  const file = fakeFile(spec, {ended: 'time'});
  night.record(file);
  writeManifest(out, file);
  expect(readState(stateFolder), 'a shard only reads the state').toEqual(state);
  runs.push(...resultsIn(out).map(({run}) => run));
  return out;
}

async function nightOn(id: string, release: string, indexes: number[]) {
  const folders = [];
  for (const index of indexes) folders.push(await shard(id, release, index));
  // An explanation needs more time than this.
  const options = ['--state', stateFolder, '--fail-on', 'new', '--time', '10s', '--out', join(root, id, 'report')];
  const {status, stdout} = await etcdsim('campaign', 'merge', ...folders, ...options, '--json');
  const {causes, trust} = JSON.parse(stdout);
  return [status, causes.map((one) => `${one.status} ${one.name}`), trust.replays, trust.shards.missing];
}

test('a cause goes from new to open to resolved, and no seed repeats', async () => {
  const faults = [2, 3, 4].map((second) => ({...LOST_WRITE.faults[0], atUs: second * 1_000_000}));
  const traffic = {clientCount: 3, operationsPerSecond: 100};
  writeFileSync(plan, planText({...LOST_WRITE, faults, traffic, safetyUs: 4_500_000}));
  const replays = (passCount, failCount) => ({count: passCount + failCount, passCount, failCount});
  expect(await nightOn('first', '3.4.20', [1, 2, 3, 4])).toEqual([1, ['new 14370'], replays(0, 0), []]);
  const accepted = await etcdsim('known-bugs', 'accept', join(root, 'first', 'report'));
  expect(accepted.stdout).toMatch(/^14370 {2}# data: [^\n]+\n?$/);
  expect(await nightOn('second', '3.4.20', [1, 2, 4])).toEqual([3, ['open 14370'], replays(0, 1), [3]]);
  expect(await nightOn('third', '3.4.21', [1, 2, 3, 4])).toEqual([0, ['resolved 14370'], replays(1, 0), []]);
  expect([runs.length, new Set(runs).size]).toEqual([11, 11]);
}, 600_000);
