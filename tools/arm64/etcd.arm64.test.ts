// The installed package with real etcd on two emulated arm64 computers, and records that go there and back.
import {execFileSync, spawnSync} from 'node:child_process';
import {createHash} from 'node:crypto';
import {cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {findArm64Machine, findCurrentBinaries} from '../../base/testing/outside.ts';
import {withoutCalls} from '../../sim/linux/testing/changed-program.ts';
import {stopsOf} from '../bench/stops.ts';
import {ROOT} from '../source-files.ts';
import {installForArm64, WITH_ETCDSIM} from './testing/installed.ts';
import {NEW_MACHINE, OLD_MACHINE, runInMachine} from './testing/machine.ts';
import {writeGuest} from './testing/programs.ts';

const parts = findArm64Machine('all');
const ours = findCurrentBinaries().get('3.7.5');
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-etcd-'));
afterAll(() => rmSync(folder, {recursive: true, force: true}));
const at = (...names: string[]) => join(folder, ...names);
const here = (...args: string[]) => spawnSync(join(ROOT, 'bin/etcdsim'), args, {cwd: folder, encoding: 'utf8'});

const SWARM = 'etcdsim run swarm --seeds 1..5 --twice --binary etcd --out out/swarm';
const HEALTHY = 'healthy --for 1s --members 1';
const DURING = {atUs: 200_000, durationUs: 800_000, target: {who: 'all'}, oneIn: 1, pick: 1};
const IN_FUNCTIONS = JSON.stringify([
  {
    kind: 'function',
    name: 'txn.*',
    how: 'kill',
    delayUs: 50_000,
    afterHits: 1,
    ...DURING,
    atUs: 600_000,
  },
  {kind: 'stalls', at: 'locks', delayUs: 5_000, ...DURING, oneIn: 4},
]);
const OF_OLD = {
  swarm: SWARM,
  download: `ETCDSIM_MIRROR=http://127.0.0.1:8080 etcdsim run ${HEALTHY} --binary 3.7.5 --seed 1 --out out/download`,
  image: 'etcdsim run healthy --binary quay.io/coreos/etcd:v3.7.5',
  model: 'etcdsim replay given/model/swarm-1/run.json',
  other: 'etcdsim replay given/race/causes/*/small.json',
  racy: 'etcdsim run --plan given/race/causes/*/small.json --binary racy --seeds 1..2 --bisect',
  clean: 'etcdsim run --plan given/race/causes/*/small.json --binary etcd --seeds 1..2 --bisect',
  stops: 'cp stops.cjs node_modules/etcdsim/dist && node node_modules/etcdsim/dist/stops.cjs etcd',
};
const OF_NEW = {
  swarm: SWARM,
  campaign: `etcdsim campaign ${HEALTHY} --seeds 1..1 --binary racy --baseline etcd --fail-on changed-behaviour`,
  program: `etcdsim run ${HEALTHY} --binary etcd --seed 1 --twice -- etcd/etcdctl put a b`,
  faults: `etcdsim run ${HEALTHY} --binary etcd --seed 1 --twice --set 'faults=${IN_FUNCTIONS}' --out out/faults`,
  linked: `etcdsim run ${HEALTHY} --binary linked --seed 1 --twice`,
};

/** A write no longer holds the watchers' lock. */
function writeRacy(etcd: string, to: string): void {
  mkdirSync(to);
  const changed = withoutCalls(etcd, 'mvcc.(*watchableStoreTxnWrite).End', /^sync\.\(\*RWMutex\)\.(Unl|L)ock$/);
  writeFileSync(join(to, 'etcd'), changed, {mode: 0o755});
}

function writeMirror(): void {
  const [name, release] = ['etcd-v3.7.5-linux-arm64', at('mirror/v3.7.5')];
  mkdirSync(release, {recursive: true});
  cpSync(join(parts, '3.7.5/etcd'), at(name, 'etcd'));
  execFileSync('tar', ['-czf', join(release, `${name}.tar.gz`), name], {cwd: folder});
  const hash = createHash('sha256').update(readFileSync(join(release, `${name}.tar.gz`)));
  writeFileSync(join(release, 'SHA256SUMS'), `${hash.digest('hex')}  ${name}.tar.gz\n`);
}

function recordHere(): void {
  expect(here('run', 'swarm', '--seed', '1', '--members', '1', '--out', 'given/model').status).toBe(0);
  writeRacy(join(ours, 'etcd'), at('our-racy'));
  const builds = ['--binary', 'our-racy', '--baseline', ours];
  expect(here('campaign', 'experiments', '--seeds', '1..1', ...builds, '--out', 'given/race').status).toBe(1);
}

describe.runIf(parts !== undefined && ours !== undefined)('on arm64', () => {
  const read = ({kernel}, name) => readFileSync(at(kernel, name), 'utf8');
  const resultOf = (machine, name) => ({
    text: read(machine, `${name}.txt`),
    code: Number(read(machine, `${name}.code`)),
  });
  const ended = (code, text) => ({code, text: expect.stringMatching(text)});

  beforeAll(async () => {
    recordHere();
    writeMirror();
    writeRacy(join(parts, '3.7.5/etcd'), at('racy'));
    await writeGuest('count-stops.ts', at('stops.cjs'));
    const files = {
      node_modules: installForArm64(at('project')),
      etcd: join(parts, '3.7.5'),
      linked: join(parts, '3.4.23'),
      ...Object.fromEntries(['racy', 'mirror', 'given', 'stops.cjs'].map((name) => [name, at(name)])),
    };
    const start = (machine, commands) => {
      const lines = Object.entries(commands).map(
        ([name, line]) => `(${line}) >out/${name}.txt 2>&1; echo $? >out/${name}.code`,
      );
      const script = [WITH_ETCDSIM, 'httpd -p 127.0.0.1:8080 -h mirror', 'set +e', ...lines].join('\n');
      return runInMachine(parts, machine, {files, script, out: at(machine.kernel)});
    };
    await Promise.all([start(OLD_MACHINE, OF_OLD), start(NEW_MACHINE, OF_NEW)]);
  });

  test('five seeds of swarm each give one digest, twice on both computers', () => {
    const [old, current] = [OLD_MACHINE, NEW_MACHINE].map((machine) => {
      expect(resultOf(machine, 'swarm')).toEqual(ended(0, /5 runs/));
      return read(machine, 'swarm/results.jsonl').match(/"digest":"\w+"/g);
    });
    expect(new Set(old).size).toBe(5);
    expect(current).toEqual(old);
  });

  test('a release and an image are those for arm64', () => {
    expect(resultOf(OLD_MACHINE, 'download')).toEqual(ended(0, /linux-arm64\.tar\.gz.*binaries-arm64/s));
    expect(resultOf(OLD_MACHINE, 'image')).toEqual(ended(2, /--platform linux\/arm64/));
  });

  test('a record of the model replays there, and one of a binary says why it cannot', () => {
    expect(resultOf(OLD_MACHINE, 'model')).toEqual(ended(0, /, as recorded/));
    expect(resultOf(OLD_MACHINE, 'other')).toEqual(ended(2, /for x86-64, and this computer has arm64.*try its plan/));
  });

  test('a record from there opens here, and the command that it offers works', () => {
    const record = join(OLD_MACHINE.kernel, 'download/healthy-1/run.json');
    expect(here('report', record, '--out', 'page.html').status).toBe(0);
    const {status, stderr} = here('replay', record);
    expect([status, stderr]).toEqual([2, expect.stringContaining(`run ${record} --binary 3.7.5 --seeds 1..20`)]);
    expect(here('run', record, '--binary', ours, '--seeds', '1..2').status).toBe(0);
  });

  test('the plan of a race that was found here holds a goroutine there, and fails only without the lock', () => {
    expect(['racy', 'clean'].map((name) => resultOf(OLD_MACHINE, name))).toMatchObject([{code: 1}, {code: 0}]);
  });

  test("a campaign's self-check finds its lost write, and two builds are compared and make the same run", () => {
    const lines =
      /1 function differs.*self-check: deliberate defect found.*1 is identical on the baseline.*executed: 1 of 1/s;
    expect(resultOf(NEW_MACHINE, 'campaign')).toEqual(ended(0, lines));
  });

  test.each(['program', 'faults', 'linked'])('%s repeats', (name) => {
    expect(resultOf(NEW_MACHINE, name)).toEqual(ended(0, /healthy seed 1: ok/));
  });

  test('goroutines of etcd stall at locks, and it is killed at a function', () => {
    const notes = JSON.parse(read(NEW_MACHINE, 'faults/healthy-1/run.json')).timeline.flatMap(({about}) => about ?? []);
    expect(notes.find(({kind}) => kind === 'stalls').stalls.length).toBeGreaterThan(10);
    expect(notes).toContainEqual(
      expect.objectContaining({kind: 'function-hit', name: expect.stringMatching(/^txn\./)}),
    );
  });

  test('the plan of the benchmarks needs at most twice as many stops as here', () => {
    const [there, own] = [Number(read(OLD_MACHINE, 'stops.txt')), stopsOf(ours)];
    console.log(`stops: ${there} on arm64, ${own} here`);
    expect(there).toBeGreaterThan(own / 2);
    expect(there).toBeLessThanOrEqual(2 * own);
  });
});
