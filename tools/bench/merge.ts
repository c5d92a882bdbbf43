// tools/bench/merge.ts: `node tools/bench/merge.ts [RUNS [ONE_IN]]`: time and memory of `campaign merge` for a million results in 16 shards, of which one in
// 100 has failed. The goal is 500 MB.
import {spawnSync} from 'node:child_process';
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {bug, fakeFile, fakeSpec, STALE, writeShard} from '../../commands/campaign/testing/fake-shards.ts';
import {ROOT} from '../source-files.ts';

const SHARDS = 16;
const MB_MAX = 500;
const [runCount = 1_000_000, oneIn = 100] = process.argv.slice(2).map(Number);
/** Prints what the process of the merge has used, when it ends. */
const USAGE =
  'data:text/javascript,process.on("exit",()=>console.error("usage",JSON.stringify(process.resourceUsage())))';

const cwd = mkdtempSync(join(tmpdir(), 'etcdsim-merge-'));
try {
  const folders = Array.from({length: SHARDS}, (_, at) => {
    const spec = fakeSpec({seeds: {first: 1, last: runCount}, shard: {index: at + 1, count: SHARDS}});
    const findingOf = (seed: number) => (Math.floor(seed / SHARDS) % oneIn === 0 ? STALE : undefined);
    writeShard(join(cwd, `shard-${at + 1}`), fakeFile(spec), {findingOf, diagnosis: bug('14370')});
    return `shard-${at + 1}`;
  });
  const startedMs = performance.now();
  const args = ['--import', USAGE, join(ROOT, 'cli/main.ts'), 'campaign', 'merge', ...folders, '--out', 'report'];
  const {stdout, stderr, status} = spawnSync(process.execPath, args, {cwd, encoding: 'utf8'});
  const seconds = (performance.now() - startedMs) / 1000;
  const usage = /^usage (.*)$/m.exec(stderr)?.[1];
  if (status !== 1 || usage === undefined || !stdout.includes(`${runCount.toLocaleString('en')} runs`))
    throw new Error(`the merge ended with ${status}:\n${stdout}${stderr}`);
  const {maxRSS, userCPUTime, systemCPUTime} = JSON.parse(usage) as NodeJS.ResourceUsage;
  const mb = Math.round(maxRSS / 1000);
  console.log(stdout.split('\n')[0]);
  console.log(`${seconds.toFixed(1)} s (CPU: ${((userCPUTime + systemCPUTime) / 1e6).toFixed(1)} s)`);
  console.log(`${mb} MB at most; goal: ${MB_MAX} MB`);
  process.exitCode = mb < MB_MAX ? 0 : 1;
} finally {
  rmSync(cwd, {recursive: true, force: true});
}
