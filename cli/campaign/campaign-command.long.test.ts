// `etcdsim campaign` as a CI job meets it: killed, interrupted, started twice, and stopped by its first cause.
import {appendFileSync, existsSync, readdirSync, readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {readManifest} from '../../runs/output/manifest.ts';
import {LOST_WRITE, planText} from '../../scenarios/testing/plans.ts';
import {CHEAP_RUNS, expectEachResultOnce, newFolder, resultsIn, startEtcdsim} from '../testing/campaigns.ts';

test('after kill -9 at random times, the folder has every result exactly once', async () => {
  const afterKill = (out: string) => appendFileSync(join(out, 'results.jsonl'), '{"run":"healthy/1","verd');
  const stdout = await expectEachResultOnce({cwd: newFolder(), afterKill});
  expect(stdout).toMatch(/^\d\d:\d\d {2}continuing after [\d,]+ runs?$/m);
}, 1_800_000);

test('a second campaign is kept out; Ctrl-C is no pass, and the same command continues with the same seeds', async () => {
  const cwd = newFolder();
  const out = join(cwd, 'out');
  const start = (...more: string[]) =>
    startEtcdsim(['campaign', ...CHEAP_RUNS, '--jobs', '1', '--out', 'out', ...more], cwd);
  const first = start();
  await first.until(() => resultsIn(out).length > 0);
  expect(await start().end()).toMatchObject({
    code: 2,
    stdout: '',
    stderr: expect.stringContaining('another campaign is running'),
  });
  first.child.kill('SIGINT');
  const {code, stdout} = await first.end();
  const {length} = resultsIn(out);
  expect(code).toBe(3);
  expect(stdout).toMatch(
    /^1 thread · 10 minutes · id \w+ · etcdsim .*\n\d\d:\d\d {2}self-check: deliberate defect found after 1 run\n/,
  );
  expect(stdout).toMatch(/\nINTERRUPTED {2}after [\d,]+ runs?; run the same command to continue\n/);
  expect(readFileSync(join(out, 'junit.xml'), 'utf8')).toMatch(/<(error|failure) /);
  const id = readManifest(out)?.spec.id;
  // The first attempt has used that time.
  const last = await start('--time', '1s', '--json').end();
  expect([last.code, JSON.parse(last.stdout).outcome, resultsIn(out).length]).toEqual([0, 'passed', length]);
  expect(readManifest(out)).toMatchObject({spec: {id}, ended: 'time'});
  expect(readdirSync(out).filter((name) => name.startsWith('.'))).toEqual([]);
});

test('a cause is printed and reported when it is found, --stop-after ends the runs, and SIGTERM its explanation', async () => {
  const cwd = newFolder();
  const out = join(cwd, 'out');
  writeFileSync(join(cwd, 'lost.json'), planText(LOST_WRITE));
  const {child, until, end} = startEtcdsim(
    ['campaign', 'lost.json', '--id', '1', '--stop-after', '1', '--jobs', '1', '--out', 'out'],
    cwd,
  );
  const summary = join(out, 'summary.md');
  await until(
    ({stdout}) =>
      stdout.includes('explaining 1 of 1') && existsSync(summary) && readFileSync(summary, 'utf8').includes('#14370'),
  );
  child.kill('SIGTERM');
  const {code, stdout, stderr} = await end();
  expect([code, stderr]).toEqual([1, '']);
  expect(stdout).toMatch(/^\d\d:\d\d {2}NEW {2}.*\n {12}.* · power-loss seed \d+\n {12}.* replay .*run\.json$/m);
  expect(stdout).toMatch(
    /\nFAILED {2}1 cause in \d runs?\n[\s\S]*etcd #14370, fixed in 3\.4\.21[\s\S]* replay .*run\.json/,
  );
  // Another run can begin, and fail, before the cause of the first one is known.
  const {folder} = resultsIn(out).find(({verdict}) => verdict === 'violation');
  expect(existsSync(join(out, folder, 'run.json'))).toBe(true);
});
