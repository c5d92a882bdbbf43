// A campaign with threads that do what a test needs: how it ends, and what its folder says then.

import {appendFileSync, mkdtempSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, test, vi} from 'vitest';
import {firstLine} from '../../reports/campaign/words.ts';
import {readFound} from '../../runs/causes/found.ts';
import {claimCampaignFolder} from '../../runs/output/claim-folder.ts';
import {readManifest} from '../../runs/output/manifest.ts';
import {AcceptedFailures} from '../../runs/results/accepted-failures.ts';
import {CampaignResults} from '../../runs/results/campaign-results.ts';
import type {CampaignSpec} from '../../runs/spec.ts';
import {readState} from '../../runs/state/state.ts';
import {Stopper} from '../../runs/stopper.ts';
import {fakeFile, fakeSpec, STALE, writeShard} from '../../runs/testing/fake-shards.ts';
import {type CampaignLog, Coordinator} from './coordinator.ts';

const newFolder = () => mkdtempSync(join(tmpdir(), 'etcdsim-'));
const runsIn = (out: string) => readFileSync(join(out, 'results.jsonl'), 'utf8').match(/(?<=^\{"run":")[^"]+/gm);

interface Wanted extends Partial<CampaignSpec> {
  readonly out?: string;
  readonly hasSelfCheck?: boolean;
  readonly seconds?: () => number;
  readonly onLog?: (stopper: Stopper) => Partial<CampaignLog>;
}

async function campaign(
  scenarios: string[],
  {out = newFolder(), hasSelfCheck, seconds = () => 1, onLog, ...changes}: Wanted = {},
) {
  const spec: CampaignSpec = {
    ...{
      id: 'a',
      code: '1.0.0',
      targets: scenarios.map((scenario) => ({scenario})),
      cases: [],
      binaries: [],
      overrides: [],
    },
    ...{seeds: {first: 1, last: 3}, shard: {index: 1, count: 1}, limits: {stopAfter: 10}, ...changes},
  };
  const claimed = claimCampaignFolder(out, () => spec);
  const selfCheck = hasSelfCheck === true ? {} : {selfCheck: {plant: 'stale-read', isFound: true, runCount: 1}};
  const stateFolder = join(out, 'state');
  const common = {out, local: {}, state: readState(stateFolder), accepted: new AcceptedFailures()};
  const results = new CampaignResults({
    ...common,
    spec,
    stateFolder,
    saved: [readFound(out)],
    program: 'etcdsim',
    command: 'etcdsim campaign',
    failOn: 'any',
  });
  const stopper = new Stopper({timeMs: spec.limits.timeMs, graceAfterLimitMs: 0});
  const names = ['continued', 'selfCheck', 'replays', 'cause', 'explaining', 'progress', 'stopped'];
  const log = {...Object.fromEntries(names.map((name) => [name, vi.fn()])), ...onLog?.(stopper)} as CampaignLog;
  const warn = vi.fn();
  const report = await new Coordinator({
    ...{...claimed, ...common, results, stopper, log, warn, seconds, threadCount: 1, reproduce: () => 'etcdsim run'},
    file: {...claimed.file, ...selfCheck},
    program: new URL('../../runs/testing/fake-worker.ts', import.meta.url),
  })
    .run()
    .finally(() => stopper.close());
  return {
    line: firstLine(report),
    ended: readManifest(out)?.ended,
    nights: readState(stateFolder).nights,
    out,
    log,
    warn,
  };
}

test('a self-check that finds nothing ends the campaign, and is no night', async () => {
  expect(await campaign(['ok'], {hasSelfCheck: true})).toMatchObject({
    line: 'ETCDSIM FAILED  deliberate defect not found in 20 runs: do not trust this result; 1 of 1 scenario did not run; please report this to etcdsim',
    ended: 'self-check',
    nights: [],
  });
});

test('the time limit ends a thread that never answers, and a scenario without a run is no pass', async () => {
  expect(await campaign(['hangs'], {limits: {stopAfter: 10, timeMs: 300}})).toMatchObject({
    line: 'NOT ENOUGH  0 runs in 1 second; 1 of 1 scenario did not run; 100 % of the time went to the start: raise --time',
    ended: 'time',
  });
});

test.each([
  [undefined, 'search/2'],
  [3_600_000, 'ok/1'],
])('after 40 minutes of a limit of %s ms, the second run is %s', async (timeMs, second) => {
  const {out} = await campaign(['search', 'ok'], {seconds: () => 2_400, limits: {stopAfter: 10, timeMs}});
  expect(runsIn(out)?.slice(0, 2)).toEqual(['search/1', second]);
});

test('--min-runs', async () => {
  const withMinimum = async (minRuns: number) => (await campaign(['ok'], {limits: {stopAfter: 10, minRuns}})).line;
  expect(await withMinimum(3)).toBe('PASSED  3 runs, no failure');
  expect(await withMinimum(4)).toMatch(/^NOT ENOUGH {2}3 runs in 1 second; --min-runs requires 4; .*raise --time$/);
});

test('input that does not fit a seed keeps the results, and the campaign stays unfinished', async () => {
  const out = newFolder();
  await expect(campaign(['ok', 'invalid'], {out})).rejects.toThrow('invalid seed 1: no such fault');
  expect([runsIn(out), readManifest(out)?.ended]).toEqual([['ok/1'], 'interrupted']);
  expect(readFileSync(join(out, 'summary.md'), 'utf8')).toContain('INTERRUPTED');
});

test('a continuation makes exactly the missing runs: after gaps, a damaged line and a torn one', async () => {
  const out = newFolder();
  const wanted = {out, seeds: {first: 1, last: 5}};
  const line = (seed: number) => JSON.stringify({run: `ok/${seed}`, verdict: 'ok', seconds: 1});
  const interrupt = (stopper: Stopper) => {
    vi.spyOn(stopper, 'isInterrupted', 'get').mockReturnValue(true);
    stopper.stopRuns('SIGINT');
    return {};
  };
  expect(await campaign(['ok'], {...wanted, onLog: interrupt})).toMatchObject({ended: 'interrupted', nights: []});
  appendFileSync(join(out, 'results.jsonl'), `${line(4)}\n\0\0\0\n${line(2)}\n${line(5)}`);
  const {line: first, log, warn} = await campaign(['ok'], wanted);
  expect([first, runsIn(out)]).toEqual(['PASSED  5 runs, no failure', ['ok/4', 'ok/2', 'ok/1', 'ok/3', 'ok/5']]);
  expect(log.continued).toHaveBeenCalledWith(2);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('damaged lines: 1')]]);
});

test('a continuation keeps a failure whose line was lost, and the folder says how many runs it has', async () => {
  const out = newFolder();
  const spec = fakeSpec({targets: [{scenario: 'ok'}], seeds: {first: 1, last: 3}});
  const findingOf = (seed: number) => (seed === 2 ? STALE : undefined);
  writeShard(out, fakeFile(spec, {ended: undefined}), {findingOf});
  rmSync(join(out, 'results.jsonl'));
  expect((await campaign([], {...spec, out})).line).toMatch(/^FAILED/);
  expect([runsIn(out), readManifest(out)?.runCount]).toEqual([['ok/2', 'ok/1', 'ok/3'], 3]);
});

test('while it runs, the reports are written again every minute, and say that it has not ended', async () => {
  const out = newFolder();
  let [now, seen] = [0, ''];
  const progress = (stopper: Stopper) => () => {
    seen = readFileSync(join(out, 'summary.md'), 'utf8');
    if (/INTERRUPTED {2}after [1-9]/.test(seen)) stopper.stopRuns('--time');
  };
  await campaign(['ok'], {
    out,
    seeds: {first: 1},
    seconds: () => (now += 61),
    onLog: (stopper) => ({progress: progress(stopper)}),
  });
  expect(seen).toMatch(/INTERRUPTED.*after [1-9][\d,]* runs?; run the same command/);
});

test('progress comes every minute', async () => {
  let now = 0;
  const minutes: number[] = [];
  const onLog = (stopper: Stopper) => ({
    progress: () => minutes.push(Math.floor(now / 60)) === 3 && stopper.stopRuns('--time'),
  });
  await campaign(['ok'], {seeds: {first: 1}, seconds: () => (now += 20), onLog});
  expect(minutes.slice(0, 3)).toEqual([1, 2, 3]);
});
