// A campaign with threads that do what a test needs: each result is on disk when it is known, and failures of etcdsim
// stay apart.
import {spawnSync} from 'node:child_process';
import {existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {junitXml} from '../../reports/campaign/junit.ts';
import {ResultStore} from '../output/result-store.ts';
import {Stopper} from '../stopper.ts';
import {fakeResults} from '../testing/fake-shards.ts';
import type {Job} from './job.ts';
import {storeRuns} from './store-runs.ts';

const program = new URL('../testing/fake-worker.ts', import.meta.url);
const reproduce = ({scenario, seed}: {scenario: string; seed: number}) => `etcdsim run ${scenario} --seed ${seed}`;

async function run(runs: readonly (readonly [scenario: string, seed: number])[], out: string) {
  const warnings: string[] = [];
  const linesSeen: number[] = [];
  const store = new ResultStore({out, program: 'etcdsim', reproduce, warn: (line) => warnings.push(line)});
  const stopper = new Stopper();
  const jobs = runs.map(([scenario, seed]): Job => ({scenario, seed, overrides: [], twice: false, wantRecord: false}));
  const results = fakeResults([...runs.map(([scenario]) => scenario), 'not-started']);
  const end = await storeRuns({
    jobs,
    threadCount: 1,
    program,
    stopper,
    store,
    onResult: (line, details) => {
      results.add(line, details);
      linesSeen.push(existsSync(store.results) ? linesOf(store.results).length : 0);
    },
  });
  stopper.close();
  const report = results.report({...end, spec: results.options.spec});
  return {...end, report, runCount: results.tally.total('runCount'), store, warnings, linesSeen};
}

const newFolder = () => mkdtempSync(join(tmpdir(), 'etcdsim-'));
const linesOf = (path: string) => readFileSync(path, 'utf8').trimEnd().split('\n');

test('each result is saved before the next run starts', async () => {
  const out = newFolder();
  const {store, linesSeen, warnings} = await run(
    [
      ['ok', 1],
      ['violation', 2],
      ['throws', 3],
    ],
    out,
  );
  expect([linesSeen, warnings]).toEqual([[1, 2, 3], []]);
  expect(linesOf(store.results).map((line) => JSON.parse(line))).toEqual([
    {run: 'ok/1', verdict: 'ok', digest: '00000000000000ff', seconds: 0.25},
    {
      run: 'violation/2',
      verdict: 'violation',
      check: 'durability',
      rule: 'write-lost-at-end',
      message: 'write 2 was lost',
      reproduce: 'etcdsim run violation --seed 2',
      folder: 'violation-2',
      digest: '00000000000000ff',
      seconds: 0.25,
      findings: [{check: 'durability', rule: 'write-lost-at-end', message: 'write 2 was lost'}],
      eventCount: expect.any(Number),
    },
    expect.objectContaining({run: 'throws/3', verdict: 'error', message: 'TypeError: not a function'}),
  ]);
  expect(readdirSync(join(out, 'violation-2'))).toEqual(['.run', 'run.html', 'run.json']);
  expect(readFileSync(join(out, 'throws-3/error.txt'), 'utf8')).toMatch(
    /^etcdsim .*\netcdsim run throws --seed 3\n\nTypeError: not a function\n {4}at /,
  );
});

test('a scenario without a run is no pass, although all runs are ok', async () => {
  const {report} = await run([['ok', 1]], newFolder());
  expect(report.outcome).toBe('not-enough');
});

test('results are appended; a line that a crash cut off does not damage the next one', async () => {
  const out = newFolder();
  writeFileSync(join(out, 'results.jsonl'), '{"run":"ok/1"}\n{"run":"o');
  const {store} = await run([['ok', 3]], out);
  expect(linesOf(store.results)).toEqual(['{"run":"ok/1"}', '{"run":"o', expect.stringMatching(/^\{"run":"ok\/3"/)]);
});

test('if nothing can be written, there is one warning, and each finding as text', async () => {
  const file = join(newFolder(), 'file');
  writeFileSync(file, '');
  const {report, runCount, warnings} = await run(
    [
      ['violation', 1],
      ['ok', 2],
      ['violation', 3],
    ],
    join(file, 'out'),
  );
  expect(warnings).toEqual([
    `warning: a part of the path is not a folder: the results in ${join(file, 'out')} are incomplete`,
    'not saved: violation/1 violation: write 1 was lost',
    'not saved: violation/3 violation: write 3 was lost',
  ]);
  expect([report.outcome, runCount]).toEqual(['failed', 3]);
});

test('records stop at a total size; the lines continue', () => {
  const store = new ResultStore({out: newFolder(), program: 'etcdsim', reproduce, warn: () => {}, lengthMax: 1_500});
  const statistics = {seconds: 1, simulatedUs: 1, eventCount: 1, operationCount: 1, marks: {}};
  const found = {
    scenario: 'swarm',
    verdict: 'violation',
    findings: [],
    record: 'x'.repeat(1_000),
    ...statistics,
  } as const;
  const saved = [1, 2, 3].map((seed) => store.save({...found, seed}).saved?.record !== undefined);
  expect([saved, store.omittedCount, linesOf(store.results).length]).toEqual([[true, true, false], 1, 3]);
});

test('input that does not fit a seed ends the campaign and keeps the results', async () => {
  const {report, runCount, invalid, stoppedBy} = await run(
    [
      ['ok', 1],
      ['invalid', 2],
      ['ok', 3],
    ],
    newFolder(),
  );
  expect(report.outcome).toBe('interrupted');
  expect([runCount, invalid?.message, stoppedBy]).toEqual([1, 'invalid seed 2: no such fault', undefined]);
});

test('JUnit: failures, errors and scenarios without a run', async () => {
  const {report} = await run(
    [
      ['violation', 1],
      ['ok', 2],
      ['throws', 3],
    ],
    newFolder(),
  );
  const xml = junitXml(report);
  expect(xml).toContain('<testsuite name="violation" tests="14" failures="1" errors="0" skipped="0" time="0.250">');
  expect(xml).toMatch(
    /<failure type="durability" [^<]*\nwrite 1 was lost\netcdsim replay .*\netcdsim explain violation-1\/run.json\netcdsim run violation --seed 1<\/failure>/,
  );
  expect(xml).toMatch(/<testsuite name="throws" tests="14" failures="0" errors="1" skipped="0" time="\d+\.\d{3}">/);
  expect(xml).toContain('>seed 3: TypeError: not a function\netcdsim run throws --seed 3</error>');
  expect(xml).toContain('<testsuite name="ok" tests="14" failures="0" errors="0" skipped="0" time="0.250">');
  expect(xml).toMatch(/<testsuite name="not-started" tests="14" failures="0" errors="0" skipped="14"/);
});

test('200 failures with a record of 1 MB each fit into a heap of 100 MB', () => {
  const out = newFolder();
  const place = (file: string) => JSON.stringify(new URL(file, import.meta.url));
  const script = `
    const {storeRuns} = await import(${place('./store-runs.ts')});
    const {fakeResults} = await import(${place('../testing/fake-shards.ts')});
    const {ResultStore} = await import(${place('../output/result-store.ts')});
    const {Stopper} = await import(${place('../stopper.ts')});
    const jobs = Array.from({length: 200}, (_, seed) => ({scenario: 'violation', seed, overrides: []}));
    const store = new ResultStore({out: ${JSON.stringify(out)}, program: 'etcdsim', reproduce: () => '', warn: console.log});
    const program = new URL(${place('../testing/fake-worker.ts')});
    const stopper = new Stopper();
    const results = fakeResults(['violation']);
    await storeRuns({jobs, threadCount: 2, stopper, store, program, onResult: (line, run) => results.add(line, run)});
    stopper.close();
    console.log(results.tally.failureCount);`;
  const file = join(out, 'campaign.mjs');
  writeFileSync(file, script);
  const options = ['--disable-warning=ExperimentalWarning', '--max-old-space-size=100'];
  const {stdout, stderr} = spawnSync(process.execPath, [...options, file], {encoding: 'utf8'});
  expect([stdout, stderr]).toEqual(['200\n', '']);
  expect(linesOf(join(out, 'results.jsonl')).length).toBe(200);
  expect(readFileSync(join(out, 'violation-199/run.json')).length).toBe(1_000_000);
  rmSync(out, {recursive: true});
});
