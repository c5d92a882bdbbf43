// Go programs on the virtual clock, as a user meets them: the example of docs/programs.md, and programs with other needs.
import {spawnSync} from 'node:child_process';
import {readFileSync, renameSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test, vi} from 'vitest';
import {buildGo} from '../base/testing/go-build.ts';
import {findGo, findRealBinaries} from '../base/testing/outside.ts';
import {findBuilds} from '../cluster/binary/find-builds.ts';
import {inspectProgram} from '../cluster/binary/program-file.ts';
import {onBuilds} from '../history/engine.ts';
import {decodeRunRecord} from '../history/record-text.ts';
import {runCase} from '../library/run/simulate.ts';
import {planText, runStored} from '../scenarios/testing/plans.ts';
import {newFolder, resultsIn} from './testing/campaigns.ts';

const ROOT = join(import.meta.dirname, '..');
const go = findGo();
const binary = findRealBinaries().get('3.5.16');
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

describe.runIf(go !== undefined && binary !== undefined)('a Go program next to binaries', () => {
  const REAL = ['--binary', binary, '--no-explain'];
  const QUIET = ['--plan', 'plan.json', ...REAL, '--seed', '1'];

  /** In this process, which is cheaper than the command line. */
  function run(...command: string[]) {
    const program = inspectProgram({command, variables: {}, files: [], directory: cwd});
    const engine = onBuilds(findBuilds([{path: binary, place: 'the test'}]), undefined, program);
    return runStored(PLAN, {seed: 1, engine});
  }

  beforeAll(() => {
    buildGo(go, join(ROOT, 'docs/examples/programs'), ['test', '-c', '-vet=off', '-o', join(cwd, 'tickets.test')]);
    buildGo(go, join(ROOT, 'cluster/binary/testing'), ['build', '-o', join(cwd, 'needs'), 'needs.go']);
    writeFileSync(join(cwd, 'plan.json'), planText(PLAN));
    writeFileSync(join(cwd, 'value.txt'), btoa('from a file'));
  });

  test('a lock without fencing fails from a seed, replays with the file of its hash, and passes with fencing', () => {
    const search = ['clients', ...REAL, '--seeds', '1..20', '--jobs', '1', '--max-failures', '1'];
    expect(etcdsim('run', ...search, '--out', 'lock', '--', './tickets.test').status).toBe(1);
    const {folder, digest} = resultsIn(join(cwd, 'lock')).find(({verdict}) => verdict === 'violation');
    const path = join('lock', folder, 'run.json');
    const {findings, program, operations, timeline} = recordAt(path);
    expect(findings.map(({check}) => check)).toEqual(['program']);
    expect(program).toMatchObject({command: ['tickets.test'], exitCode: 1});
    expect(readFileSync(join(cwd, 'lock', folder, 'program.log'), 'utf8')).toContain('was given out twice');
    // One of its writes has been on its way for longer than a lease lasts, or the program was paused as long.
    const isLong = (fromUs: number, untilUs = 0): boolean => untilUs - fromUs >= 2_000_000;
    const writes = operations.filter(({client, request}) => client === 10_000 && request.kind === 'txn');
    expect(writes.length).toBeGreaterThan(2);
    const pauses = timeline.filter(({fault}) => fault === 'pause-client');
    expect([
      ...writes.map(({callUs, returnUs}) => isLong(callUs, returnUs)),
      ...pauses.map(({atUs, untilUs}) => isLong(atUs, untilUs)),
    ]).toContain(true);

    renameSync(join(cwd, 'tickets.test'), join(cwd, 'moved'));
    const missing = etcdsim('replay', path);
    expect([missing.status, missing.stderr]).toEqual([2, expect.stringContaining('tickets.test is missing')]);
    renameSync(join(cwd, 'moved'), join(cwd, 'tickets.test'));
    expect(etcdsim('replay', path).stdout).toContain(`digest ${digest}, as recorded`);

    const fenced = etcdsim('run', path, '--', './tickets.test', '-fence', `-duration=${program.endedUs}us`);
    expect([fenced.status, fenced.stdout]).toEqual([0, expect.stringContaining(': ok')]);
  });

  test('it gets its files and variables, its HTTP requests are in the history, it can mark a moment, and has stacks', () => {
    const given = ['--env', 'VALUE_FILE=value.txt', '--file', 'value.txt', '--', './needs', 'works'];
    const {status, stdout} = etcdsim('run', ...QUIET, '--out', 'works', ...given);
    expect([status, stdout]).toEqual([1, expect.stringContaining('exit code 7, after the mark "stored"')]);
    expect(stdout).toContain(`--env VALUE_FILE=value.txt --file value.txt -- ${cwd}/needs works`);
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
    ['quick', 'program-without-faults'],
  ])('the program `%s` passes, and the run has no result', (what, rule) => {
    expect(run('./needs', what)).toMatchObject({verdict: 'unknown', findings: [{rule}]});
  });

  test('without --binary it is pointed to serve', () => {
    const {status, stderr} = etcdsim('run', 'swarm', '--', './needs');
    expect([status, stderr]).toEqual([2, expect.stringMatching(/add --binary PATH.* serve --chaos clients/)]);
  });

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
