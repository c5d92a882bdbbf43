// `campaign merge` with shards whose runs are made up.
import {appendFileSync, existsSync, readFileSync, rmSync, truncateSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {writeText} from '../../base/host/files.ts';
import {fillTemplate} from '../../reports/page-template.ts';
import {shellWord} from '../../reports/reproduce.ts';
import {readFound, writeFound} from '../../runs/causes/found.ts';
import {readState} from '../../runs/state/state.ts';
import {bug, fakeFile, fakeSpec, STALE, writeShard} from '../../runs/testing/fake-shards.ts';
import {newFolder, resultsIn} from '../testing/campaigns.ts';
import {etcdsim} from '../testing/stored.ts';

const TEMPLATE = readFileSync(new URL('../../reports/page/story/index.html', import.meta.url), 'utf8');

function newNight() {
  const root = newFolder();
  onTestFinished(() => rmSync(root, {recursive: true}));
  const at = (...names: string[]) => join(root, ...names);
  const shard = (index: number, {name = `shard-${index}`, spec = {}, file = {}, ...runs} = {}) => {
    writeShard(at(name), fakeFile(fakeSpec({shard: {index, count: 3}, ...spec}), file), runs);
    return at(name);
  };
  const merge = (...args: string[]) =>
    etcdsim('campaign', 'merge', '--out', at('out'), '--state', at('state'), ...args);
  return {at, shard, merge};
}

const FAILING = {findingOf: (seed: number) => (seed <= 6 ? STALE : undefined)};

test('one cause is one entry, also if one shard has explained it and another had no time', async () => {
  const {at, shard, merge} = newNight();
  const known = {...FAILING, diagnosis: bug('14370')};
  const shards = [shard(1, known), shard(2, FAILING), shard(3, known)];
  const found = readFound(shards[2]);
  const lines = ["replay  etcdsim replay 'my out/causes/14370/small.json'"];
  found.causes[0].explanation = {folder: 'causes/14370', title: 'A write was lost', lines, faults: 1, operations: 18};
  writeFound(shards[2], found);
  writeFileSync(at('shard-3/causes/14370/index.html'), 'the page');
  for (const _ of [1, 2]) {
    const {status, stdout, stderr} = await merge(...shards, '--fail-on', 'new', '--json');
    expect([status, stderr]).toEqual([1, expect.stringContaining('3 of 3 shards. 30 runs, 6 failures, 1 cause.')]);
    expect(JSON.parse(stdout).causes).toMatchObject([
      {
        ...{name: '14370', status: 'new', title: 'A write was lost', page: 'causes/14370/index.html'},
        scenarios: [{scenario: 'swarm', runCount: 6}],
        detail: expect.stringContaining('No experiment has confirmed 2 runs that look like it'),
        lines: [`replay  etcdsim replay ${at('out/causes/14370/small.json')}`],
      },
    ]);
  }
  expect([readFileSync(at('out/causes/14370/index.html'), 'utf8'), resultsIn(at('out')).length]).toEqual([
    'the page',
    30,
  ]);
  expect(readState(at('state')).nights).toMatchObject([{runCount: 30, causes: {14370: 6}}]);
  writeFileSync(at('accept.txt'), '14370 we know\n');
  expect((await merge(...shards, '--accept', at('accept.txt'))).stdout).toContain('UNDECIDED  2 failed runs look like');
  expect(
    (await merge(shards[0], shard(2, {...known, name: 'b'}), shards[2], '--accept', at('accept.txt'))).status,
  ).toBe(0);
});

test('the number of a bug does not accept the runs that 0.6.0 has attributed to it', async () => {
  const {at, shard, merge} = newNight();
  const shards = [1, 2, 3].map((index) => shard(index, {...FAILING, diagnosis: bug('14370'), spec: {code: '0.6.0'}}));
  writeFileSync(at('accept.txt'), '14370\n');
  const {status, stdout} = await merge(...shards, '--accept', at('accept.txt'));
  expect([status, stdout]).toEqual([3, expect.stringContaining('0.6.0 has attributed runs to 14370')]);
});

test('all commands of a merged report lead to its own files, also those on pages and in records', async () => {
  const {at, shard, merge} = newNight();
  const folder = shard(1, {...FAILING, diagnosis: bug('14370')});
  const [small, run] = ["it's/1/causes/14370/small.json", "it's/1/runs/search-9/run.json"];
  const commands = (record: string, plan: string) => [
    `etcdsim replay ${shellWord(record)} --trace`,
    `etcdsim run --plan ${shellWord(plan)} --seed 9`,
    'put /runs/of-a-user/key',
  ];
  const page = (lines: string[]) =>
    fillTemplate(TEMPLATE, {title: 'A write was lost', data: {links: lines}, text: lines.join('\n')});
  const record = (plan: string) => JSON.stringify({overrides: [{path: `plan:${plan}`}]});
  const found = readFound(folder);
  const binary = {
    model: [],
    events: [],
    debug: `etcdsim debug ${shellWord(small)}`,
    bisect: `etcdsim run --plan ${shellWord(small)} --bisect`,
  };
  found.causes[0].explanation = {folder: 'causes/14370', title: '', lines: [], faults: 1, operations: 2, binary};
  found.causes[0].runs[0].reproduce = commands(small, run)[1];
  writeFound(folder, found);
  writeText(join(folder, 'causes/14370/index.html'), page(commands(small, run)));
  writeText(join(folder, 'causes/14370/small.json'), record(small));
  writeText(join(folder, 'runs/search-9/run.json'), record(run));
  const {stdout} = await merge(folder, '--json');
  const [newSmall, newRun] = [at('out/causes/14370/small.json'), at('out/runs/search-9/run.json')];
  expect(readFileSync(at('out/causes/14370/index.html'), 'utf8')).toBe(page(commands(newSmall, newRun)));
  expect([newSmall, newRun].map((path) => readFileSync(path, 'utf8'))).toEqual([record(newSmall), record(newRun)]);
  expect(JSON.parse(stdout).causes[0].binary.bisect).toBe(`etcdsim run --plan ${newSmall} --bisect`);
  expect(JSON.parse(stdout).causes[0].binary.debug).toBe(`etcdsim debug ${newSmall}`);
  for (const name of ['index.html', 'summary.md', 'junit.xml', 'causes.json'])
    expect(readFileSync(at('out', name), 'utf8')).not.toMatch(/s\/1\/(causes|runs)/);
});

const changed = (folder: string, name: string, change: (path: string) => void) => {
  change(join(folder, name));
  return folder;
};

const without = (run: string) => (path: string) =>
  writeFileSync(path, readFileSync(path, 'utf8').replace(new RegExp(`^.*"${run}".*\n`, 'm'), ''));

const BY_TIME = {ended: 'time', runCount: 10};
/** As etcdsim 0.2.0 wrote it. */
const OLD_BY_TIME = {ended: 'time'};

test.each([BY_TIME, OLD_BY_TIME])(
  'a failure whose line is lost fails the merge, and enters the state: %j',
  async (file) => {
    const {at, shard, merge} = newNight();
    const findingOf = (seed: number) => (seed === 9 ? STALE : undefined);
    const lossy = changed(shard(3, {file, findingOf, diagnosis: bug('14370')}), 'results.jsonl', without('swarm/9'));
    const shards = [shard(1), shard(2), lossy];
    expect(await merge(...shards)).toMatchObject({
      status: 1,
      stdout: expect.stringContaining('FAILED  1 cause in 30 runs'),
    });
    expect(readFileSync(at('out/junit.xml'), 'utf8')).toContain('<failure ');
    expect(readState(at('state')).nights).toMatchObject([{causes: {14370: 1}}]);
    // Other lines can be lost too, so accepting the cause does not make it a pass.
    writeFileSync(at('accept.txt'), '14370');
    expect((await merge(...shards, '--accept', at('accept.txt'))).status).toBe(3);
  },
);

test('the first line counts the scenarios that did not run or were skipped, and --require-all demands the former', async () => {
  const {shard, merge} = newNight();
  const targets = [{scenario: 'swarm'}, {scenario: 'healthy'}];
  const spec = {targets, skipped: ['power-loss'], seeds: {first: 1, last: 1}, shard: {index: 1, count: 1}};
  const short = changed(shard(1, {spec, file: {ended: 'time', runCount: 1}}), 'results.jsonl', without('healthy/1'));
  const untried = '; 1 of 2 scenarios did not run; 1 scenario skipped';
  const shortage = `NOT ENOUGH  1 run in 60 seconds${untried}; raise --time, or name fewer scenarios\n`;
  for (const [args, status, text] of [
    [['--min-runs', '1'], 0, `PASSED  1 run, no failure${untried}\n`],
    [['--min-runs', '1', '--require-all'], 3, shortage],
    [[], 3, shortage],
  ])
    expect(await merge(short, ...args)).toMatchObject({status, stdout: expect.stringContaining(text)});
});

test.each([
  [(shard) => [shard(3)], 0, 'PASSED  30 runs, no failure'],
  [(shard) => [shard(3), '--min-runs', '31'], 3, '--min-runs requires 31'],
  [() => [], 3, '2 of 3 shards; shard 3 is missing. 20 runs'],
  [(shard) => [shard(3), shard(3, {name: 'again'})], 0, '3 of 3 shards; given twice: shard 3. 30 runs'],
  [(shard) => [shard(3), shard(3, {name: 'again', ...FAILING})], 1, 'FAILED  2 of 30 runs'],
  [(shard) => [changed(shard(3, {file: BY_TIME}), 'results.jsonl', without('swarm/30'))], 3, 'it has 9 of its 10 runs'],
  [
    (shard) => [changed(shard(3, {file: OLD_BY_TIME}), 'results.jsonl', (path) => truncateSync(path, 300))],
    3,
    'damaged',
  ],
  [(shard) => [shard(3, {file: OLD_BY_TIME})], 0, 'The number of runs is not stored in'],
  [(shard) => [shard(3, {file: {replayCount: 1}})], 3, 'its causes.json lacks 1 replay'],
  [(shard) => [shard(3, {file: {ended: undefined}})], 3, 'INTERRUPTED  shard 3 did not run to the end'],
  [(shard) => [shard(3, {spec: {id: 'yesterday'}})], 3, 'shard-3 is of another campaign: it differs in its id'],
  [(shard) => [shard(3), shard(1, {name: 'x', spec: {code: 'old'}})], 3, 'it differs in the version of etcdsim'],
  [(shard) => [shard(3, {file: {selfCheck: {plant: 'x', isFound: false, runCount: 20}}})], 4, 'do not trust'],
  [(shard) => [changed(shard(3), 'results.jsonl', (path) => truncateSync(path, 300))], 3, 'of its 10 runs'],
  [(shard) => [changed(shard(3, {file: {ended: 'time'}}), 'results.jsonl', rmSync)], 3, 'shard-3 has no run'],
  [(shard) => [changed(shard(3), 'causes.json', (path) => appendFileSync(path, 'x'))], 3, 'causes.json: damaged'],
  [(shard) => [changed(shard(3), 'campaign.json', rmSync)], 3, 'shard-3 has no campaign.json'],
])('shards 1 and 2 with others: %#', async (others, code, text) => {
  const {shard, merge} = newNight();
  const {status, stdout} = await merge(shard(1), shard(2), ...others(shard));
  expect([status, stdout]).toEqual([code, expect.stringContaining(text)]);
});

test('what cannot be merged gets one message, and nothing is written', async () => {
  const {at, shard, merge} = newNight();
  const [first, other] = [shard(1), shard(2, {spec: {id: 'yesterday'}})];
  const before = resultsIn(first);
  for (const [args, message] of [
    [[at('shards/*')], 'no such folder'],
    [[at('')], 'has no campaign.json'],
    [[first, other], 'is of another campaign than'],
    [[first, '--out', first], 'merge into another folder'],
    [[first, '--seeds', '1..5'], '--seeds is for the shards'],
  ]) {
    const {status, stderr} = await merge(...args);
    expect([status, stderr]).toEqual([2, expect.stringContaining(message)]);
  }
  expect([existsSync(at('out')), resultsIn(first)]).toEqual([false, before]);
  await merge(first);
  expect((await merge(at('out'), '--out', at('twice'))).stderr).toContain('is the result of a merge');
});
