// Go programs as they are: servers with replicas, TLS, etcd on localhost, and tests under `go test -exec`.
import {spawnSync} from 'node:child_process';
import {cpSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test, vi} from 'vitest';
import {buildGo} from '../../base/testing/go-build.ts';
import {findGo, findRealBinaries} from '../../base/testing/outside.ts';
import {ONLY_FOR_MEMBERS} from '../../cluster/control/faults/fault-scope.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {writeCertificate} from '../../cluster/engines/real/certificate.ts';
import {onBuilds, overridesFor} from '../../history/engine.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import {runCaseFile} from '../../library/file/run-file.ts';
import {FAULT_KINDS} from '../../library/run/faults.ts';
import {runCase} from '../../library/run/simulate.ts';
import {newFolder} from '../testing/campaigns.ts';

const ROOT = join(import.meta.dirname, '../..');
const ETCDSIM = join(ROOT, 'bin/etcdsim');
const go = findGo();
const binary = findRealBinaries().get('3.5.16');
const cwd = newFolder();
/** For a very busy machine. */
vi.setConfig({testTimeout: 600_000, hookTimeout: 600_000});
afterAll(() => rmSync(cwd, {recursive: true, force: true}));

const etcdsim = (...args: string[]) => spawnSync(ETCDSIM, args, {cwd, encoding: 'utf8'});

describe.runIf(go !== undefined && binary !== undefined)('a Go program', () => {
  const ONE = ['--binary', binary, '--members', '1', '--seed', '1', '--no-explain'];
  const CALM = [...ONE, '--set', 'faults=[]'];

  function run(...args: string[]) {
    const {status, stdout, stderr} = etcdsim('run', 'clients', '--json', ...args);
    return {status, stderr, record: stdout === '' ? undefined : decodeRunRecord(stdout, 'the output')};
  }

  beforeAll(() => {
    cpSync(join(ROOT, 'docs/examples/programs'), cwd, {recursive: true});
    buildGo(go, cwd, ['build', '-o', 'candidate/candidate', './candidate']);
    buildGo(go, join(ROOT, 'cluster/engines/binary/testing'), ['build', '-o', join(cwd, 'needs'), 'needs.go']);
  });

  test('the case of docs/programs.md finds two leaders, and one if they ask etcd', async () => {
    const overrides = overridesFor(onBuilds(findBuilds([{path: binary, place: 'the test'}])));
    const {findings} = await runCaseFile(join(cwd, 'election.case.mjs'), {seed: 1, overrides});
    expect(findings).toMatchObject([
      {message: expect.stringContaining('not always true: there is at most one leader')},
    ]);
    const env = {...process.env, FIXED: '1'};
    const fixed = spawnSync(ETCDSIM, ['run', 'election.case.mjs', '--binary', binary], {cwd, env, encoding: 'utf8'});
    expect([fixed.status, fixed.stdout]).toEqual([0, expect.stringContaining(': ok')]);
  });

  test('every fault can aim at a replica, or is refused as one for members', async () => {
    const required = {function: {name: 'main.main'}, failpoint: {name: 'raftBeforeSave'}};
    const {failure, findings} = await runCase({members: 1, binary, directory: cwd}, async ({cluster}) => {
      const replica = cluster.exec(['candidate/candidate'], {name: 'a', mayFail: true});
      await cluster.eventually(async () => (await replica.http(8080, '/leader')).body === 'true');
      for (const kind of Object.keys(FAULT_KINDS)) {
        const fault = cluster.fault({kind, ...required[kind], on: replica, for: '200ms'});
        if (ONLY_FOR_MEMBERS.includes(kind)) await expect(fault).rejects.toThrow('only for members');
        else await fault;
        await cluster.sleep('300ms');
      }
      await cluster.eventually(async () => (await replica.http(8080, '/leader')).status === 200);
    });
    expect([failure, findings]).toEqual([undefined, []]);
  });

  test('replicas get their keys, start again after a kill, and may end by SIGTERM', () => {
    const kill = {kind: 'kill', atUs: 4e6, durationUs: 1e6, target: {who: 'lock-holder'}};
    const plan = ['--set', `faults=${JSON.stringify([kill])}`, '--for', '6s', '--twice'];
    const {status, record} = run(...ONE, ...plan, '--replicas', '2', '--put', 'a=1', '--', 'candidate/candidate');
    expect([status, record.findings]).toEqual([0, []]);
    expect(record.timeline.filter(({kind}) => kind === 'fault')).toMatchObject([
      {fault: 'kill', members: [expect.stringMatching(/^program-[12]$/)]},
    ]);
    expect(record.operations).toContainEqual(expect.objectContaining({request: {kind: 'put', key: 'a', value: '1'}}));
    expect(record.calls.filter(({method}) => method === 'Lease/LeaseGrant')).toHaveLength(3);
  });

  test('it finds etcd on localhost, and a port that leads nowhere is no failure of its own', () => {
    expect(run(...CALM, '--', './needs', 'local', '2379').status).toBe(0);
    expect(run(...CALM, '--local-ports', '7000', '--', './needs', 'local', '7000').status).toBe(0);
    expect(run(...CALM, '--', './needs', 'local', '7000')).toMatchObject({
      status: 2,
      stderr: expect.stringMatching(/without reaching etcd.*7000.*--local-ports/s),
    });
  });

  test('it gets its responses while a goroutine spins, which is named', () => {
    const {status, record} = run(...CALM, '--', './needs', 'spin');
    expect([status, record.program.output]).toEqual([0, expect.stringMatching(/main\.main\.func\d keeps looping/)]);
  });

  test('with TLS it needs its client certificate, and the output says what is not checked', () => {
    writeCertificate(cwd, 'etcd', ['localhost', '127.0.0.1', '0.0.0.0']);
    const members = ['--cert-file', 'etcd.crt', '--key-file', 'etcd.key', '--trusted-ca-file', 'etcd.crt'];
    const given = [...CALM, ...members, '--file', 'etcd.crt', '--file', 'etcd.key', '--', './needs', 'tls'];
    const {status, stderr, record} = run('--twice', ...given, 'with-certificate');
    expect([status, record.program.output]).toEqual([0, 'https://localhost:2379/v3/kv/put 200 OK\n']);
    expect(stderr).toContain("TLS hides your program's requests");
    expect(record.leftOut.map(({name}) => name)).toEqual(expect.arrayContaining(['history', 'program-tls']));
    expect(run(...given, 'without').record.program.output).toContain('certificate');
    expect(run(...CALM, '--cert-file', 'etcd.crt', '--key-file', 'go.mod', '--', './needs').stderr).toContain(
      '--key-file go.mod: give the key of etcd.crt',
    );
  });

  test('under go test -exec it has its testdata, fails without any fault, and replays after Go has deleted it', () => {
    const folder = join(cwd, 'data');
    mkdirSync(join(folder, 'testdata'), {recursive: true});
    writeFileSync(join(folder, 'testdata/word'), 'from testdata');
    const source = `package data
import ("os"; "testing")
func TestWord(t *testing.T) { word, _ := os.ReadFile("testdata/word"); t.Fatal(string(word)) }`;
    writeFileSync(join(folder, 'data_test.go'), source);
    const env = {...process.env, CGO_ENABLED: '0', GOFLAGS: ''};
    const exec = [ETCDSIM, 'run', 'clients', '--binary', binary, '--members', '1', '--seeds', '1..5', '--'].join(' ');
    const words = ['test', '-trimpath', '-vet=off', '-exec', exec];
    const {status, stdout, stderr} = spawnSync(go, words, {cwd: folder, env, encoding: 'utf8'});
    expect([status, stdout + stderr]).toEqual([1, expect.stringMatching(/fails without any fault.*from testdata/s)]);
    const [path] = globSync(join(folder, 'etcdsim-out/**/clients-1/run.json'));
    const {digest} = decodeRunRecord(readFileSync(path, 'utf8'), path);
    expect(etcdsim('replay', path).stdout).toContain(`digest ${digest}, as recorded`);
  });
});
