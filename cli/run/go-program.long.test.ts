// Go programs on the virtual clock, as a user meets them: the example of docs/programs.md, and programs with other needs.

import {spawnSync} from 'node:child_process';
import {cpSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test, vi} from 'vitest';
import {buildGo} from '../../base/testing/go-build.ts';
import {findGo, findKubernetes, findRealBinaries} from '../../base/testing/outside.ts';
import {isFullSweep} from '../../base/testing/sample.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {inspectProgram} from '../../cluster/engines/binary/program-file.ts';
import {playRecord} from '../../explain/repeat/repeat-record.ts';
import {onBuilds, overridesFor} from '../../history/engine.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import {runCaseFile} from '../../library/file/run-file.ts';
import {replayCase} from '../../library/journal/replay.ts';
import {runCase} from '../../library/run/simulate.ts';
import {planOf, runScenario} from '../../scenarios/run-scenario.ts';
import {allMembers} from '../../scenarios/search/draw.ts';
import {planText, runStored} from '../../scenarios/testing/plans.ts';
import {programOverrides, requireBinaryFor} from '../options/program-option.ts';
import {newFolder} from '../testing/campaigns.ts';

const ROOT = join(import.meta.dirname, '../..');
const go = findGo();
const binary = findRealBinaries().get('3.5.16');
const kubernetes = findKubernetes();
const cwd = newFolder();
/** For a very busy machine. */
vi.setConfig({testTimeout: 600_000, hookTimeout: 600_000});
afterAll(() => rmSync(cwd, {recursive: true, force: true}));

const etcdsim = (...args: string[]) => spawnSync(join(ROOT, 'bin/etcdsim'), args, {cwd, encoding: 'utf8'});
const recordAt = (path: string) => decodeRunRecord(readFileSync(join(cwd, path), 'utf8'), path);

/** One member, hardly any traffic, and a fault after most programs have ended. */
const PLAN = {
  scenario: 'quiet',
  cluster: {memberCount: 1, release: '3.5.16'},
  traffic: {clientCount: 1, watcherCount: 0, operationsPerSecond: 1, workloads: {}},
  safetyUs: 4_000_000,
  faults: [{kind: 'pause', atUs: 3_000_000, durationUs: 100_000, target: {who: 'leader'}}],
};

const LATE_WRITE = {
  kind: 'expire-leases',
  at: 'locked-write',
  afterHits: 1,
  atUs: 0,
  durationUs: 9e6,
  target: allMembers,
};

describe.runIf(go !== undefined && binary !== undefined)('a Go program next to binaries', () => {
  const REAL = ['--binary', binary, '--no-explain'];
  const QUIET = ['--plan', 'plan.json', ...REAL, '--seed', '1'];

  const builds = () => findBuilds([{path: binary, place: 'the test'}]);

  function engineWith(...command: string[]) {
    const program = inspectProgram({command, variables: {}, files: [], directory: cwd});
    return onBuilds(builds(), undefined, program);
  }

  /** In this process, which is cheaper than the command line. */
  const run = (...command: string[]) => runStored(PLAN, {seed: 1, engine: engineWith(...command)});

  beforeAll(() => {
    buildGo(go, join(ROOT, 'docs/examples/programs'), ['test', '-c', '-vet=off', '-o', join(cwd, 'tickets.test')]);
    buildGo(go, join(ROOT, 'cluster/engines/binary/testing'), ['build', '-o', join(cwd, 'needs'), 'needs.go']);
    writeFileSync(join(cwd, 'plan.json'), planText(PLAN));
    writeFileSync(join(cwd, 'value.txt'), btoa('from a file'));
  });

  test('the scenario clients finds the lock without fencing', () => {
    const overrides = overridesFor(engineWith('./tickets.test'));
    const seeds = Array.from({length: 20}, (_, index) => index + 1);
    const fails = (seed: number): boolean => {
      const {findings, program} = runScenario('clients', {seed, overrides});
      expect(findings.filter(({check}) => check !== 'program')).toEqual([]);
      return program.output.includes('was given out twice');
    };
    expect(seeds.some(fails)).toBe(true);
  });

  test('a Go that is newer than etcdsim is named once in the terminal, and in the record', () => {
    const text = readFileSync(join(cwd, 'needs'), 'latin1').replaceAll(/go1\.\d\d\b/g, 'go1.99');
    writeFileSync(join(cwd, 'future'), text, {encoding: 'latin1', mode: 0o755});
    const given = ['--env', 'VALUE_FILE=value.txt', '--file', 'value.txt', '--', './future', 'works'];
    const {stdout, stderr} = etcdsim('run', ...QUIET, '--out', 'newer', ...given);
    const notices = `${stdout}${stderr}`.match(/^In future \(go1\.99.*does not recognise this release of Go: .*/gm);
    expect(notices).toHaveLength(1);
    const {leftOut, timeline} = recordAt('newer/quiet-1/run.json');
    expect(leftOut).toContainEqual({kind: 'go', name: 'go-release'});
    expect(timeline.filter((event) => event.text === notices[0])).toHaveLength(1);
  });

  test('its late write replays with the file of its hash, and passes with fencing', () => {
    const plan = {...PLAN, safetyUs: 10_000_000, faults: [LATE_WRITE]};
    writeFileSync(join(cwd, 'late.json'), planText(plan));
    const first = etcdsim('run', 'late.json', ...REAL, '--seed', '1', '--out', 'lock', '--', './tickets.test');
    expect(first.status).toBe(1);
    const path = 'lock/quiet-1/run.json';
    const {findings, operations, calls, digest} = recordAt(path);
    expect(findings).toMatchObject([{check: 'program', expectation: 'exit code 1 in TestTicketsAreUnique'}]);
    expect(readFileSync(join(cwd, 'lock/quiet-1/program.log'), 'utf8')).toContain('was given out twice');
    const late = operations.filter(({request, callUs, returnUs}) => request.kind === 'txn' && returnUs - callUs > 2e6);
    expect(late).toMatchObject([{client: 10_000, outcome: {kind: 'ok'}}]);
    expect(calls.map(({method}) => method)).toContain('Lease/LeaseGrant');

    renameSync(join(cwd, 'tickets.test'), join(cwd, 'moved'));
    expect(() => playRecord(recordAt(path), path, {})).toThrow('tickets.test is missing');
    renameSync(join(cwd, 'moved'), join(cwd, 'tickets.test'));
    expect(etcdsim('replay', path).stdout).toContain(`digest ${digest}, as recorded`);

    const fenced = runStored(plan, {seed: 1, engine: engineWith('./tickets.test', '-fence', '-duration=8s')});
    expect([fenced.verdict, fenced.program.exitCode]).toEqual(['ok', 0]);
  });

  test('it gets its files and variables, its HTTP requests are in the history, it can mark a moment, and has stacks', () => {
    const given = ['--env', 'VALUE_FILE=value.txt', '--file', 'value.txt', '--', './needs', 'works'];
    const {status, stdout} = etcdsim('run', ...QUIET, '--out', 'works', ...given);
    expect([status, stdout]).toEqual([1, expect.stringContaining('exit code 7, after the mark "stored"')]);
    expect(stdout).toContain('--env VALUE_FILE=value.txt --file value.txt -- ./needs works');
    const {operations, program} = recordAt('works/quiet-1/run.json');
    expect(operations.filter(({client}) => client === 10_000)).toMatchObject([
      {request: {kind: 'put', key: 'a', value: 'from a file'}, outcome: {kind: 'ok'}},
    ]);
    expect(program.output).toBe('12:00 etcdsim: mark stored\nno newline\n');
    const moment = ['--stacks-at', `${program.endedUs - 100_000}us`];
    expect(etcdsim('logs', 'works/quiet-1/run.json', '--member', 'program', ...moment).stdout).toContain('time.Sleep');
  });

  test('one that hangs fails', () => {
    const {verdict, program} = run('./needs', 'hang');
    expect([verdict, program.signal]).toEqual(['violation', 'SIGTERM']);
    expect(program.output).toContain('still running 120 s after the last fault');
  });

  test.each([
    [['./needs', 'fork'], /needs cannot run on the virtual clock: it starts another process.* serve --chaos/],
    [['./needs', 'lookup'], /running docker is not supported.* serve --chaos/],
    [['/bin/true'], /it is not a Go program.* serve --chaos/],
  ])('%j is refused', (command, message) => {
    expect(() => run(...command)).toThrow(message);
  });

  test.each([
    ['nothing', 'program-without-requests'],
    ['version', 'program-without-requests'],
    ['quick', 'program-without-faults'],
  ])('the program `%s` passes, and the run has no result', (what, rule) => {
    expect(run('./needs', what)).toMatchObject({verdict: 'unknown', findings: [{rule}]});
  });

  test('without --binary it is pointed to serve', () => {
    const overrides = programOverrides({command: [join(cwd, 'needs')]});
    expect(() => requireBinaryFor(overrides)).toThrow(/add --binary PATH.* serve --chaos clients/);
  });

  test('random plans get no clients or flags that would disturb it', () => {
    const overrides = overridesFor(engineWith('./needs'));
    for (let seed = 1; seed <= 20; seed++) {
      const {traffic, cluster} = planOf('swarm', {seed, overrides});
      expect([traffic.workloads, traffic.weights.deleteRange, cluster.flags]).toEqual([{}, 0, {}]);
    }
  });

  test.runIf(isFullSweep && kubernetes !== undefined)(
    'the controller of docs/serve.md fails, and replays',
    async () => {
      cpSync(join(ROOT, 'docs/examples/kubernetes'), cwd, {recursive: true});
      buildGo(go, join(cwd, 'controller'), ['build', '-o', 'controller', 'main.go']);
      symlinkSync(join(kubernetes, 'kube-apiserver'), join(cwd, 'kube-apiserver'));
      const overrides = overridesFor(onBuilds(builds()));
      const record = await runCaseFile(join(cwd, 'controller.case.mjs'), {seed: 1, overrides});
      expect(record.findings.map(({check}) => check)).toEqual(['program']);
      expect(record.program.output).toMatch(/order \d+ has 2 ConfigMaps/);
      expect(record.operations.filter(({client}) => client === 10_000).length).toBeGreaterThan(100);
      expect(replayCase(record, 'the record', {}).fingerprint.digest).toBe(record.digest);
    },
  );

  test('a case starts, restarts and stops programs, and only an unexpected exit code fails it', async () => {
    const options = {members: 1, binary, directory: cwd};
    const inputs = {env: {VALUE_FILE: 'value.txt'}, files: ['value.txt']};
    const passed = await runCase(options, async ({cluster, client}) => {
      expect(await cluster.exec(['./needs', 'works'], {...inputs, mayFail: true}).exited()).toBe(7);
      const server = cluster.exec(['./needs', 'hang'], {name: 'server'});
      await cluster.eventually(async () => (await client.get('a')).kvs[0]?.value === '1');
      server.restart();
      await expect(server.exited({within: '1s'})).rejects.toThrow('did not exit');
    });
    expect([passed.failure, passed.findings]).toEqual([undefined, []]);
    expect(passed.evidence.operations.filter(({client}) => client >= 10_000)).toHaveLength(3);

    const failed = await runCase(options, async ({cluster}) => {
      await cluster.exec(['./needs', 'works'], inputs).exited();
    });
    expect([failed.verdict, failed.findings.map(({check}) => check)]).toEqual(['violation', ['program']]);
  });
});
