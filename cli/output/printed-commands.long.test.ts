// Commands that are printed to be pasted work as printed: in the folder where they were printed, in a checkout and with a package.

import {spawnSync} from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import {tmpdir} from 'node:os';
import {delimiter, dirname, join} from 'node:path';
import {beforeAll, describe, expect, test} from 'vitest';
import {isFullSweep, sampled} from '../../base/testing/sample.ts';
import {seedThatFinds} from '../../scenarios/testing/plans.ts';
import {nameIn, withProgramName} from '../program-name.ts';
import {SHORT_OPTIONS, SHORT_PLAN, seedOfShortOptions, seedOfShortPlan} from '../testing/stale-read.ts';

const ROOT = join(import.meta.dirname, '../..');
const PROGRAM = join(ROOT, 'bin/etcdsim');
const folder = realpathSync(mkdtempSync(join(tmpdir(), 'etcdsim-')));
/** The environment of a user's shell: this test may have been started by npm. */
const ENV = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('npm_')));

interface Shell {
  readonly cwd: string;
  readonly env?: Readonly<Record<string, string | undefined>>;
}

/** Runs a line in a POSIX shell. */
function sh(line: string, {cwd, env = ENV}: Shell) {
  const {status, stdout, stderr} = spawnSync('sh', ['-c', line], {cwd, env: {...env, NO_COLOR: '1'}, encoding: 'utf8'});
  return {status, stdout, stderr};
}

/** The printed commands, without the words before them. */
function printedCommands(text: string, program: string): string[] {
  return text.split('\n').flatMap((line) => {
    const at = line.indexOf(`${program} `);
    return at === -1 ? [] : [line.slice(at)];
  });
}

/** The command as a user would repeat it, but faster. */
const withoutExplanation = (line: string) => (/ run /.test(line) ? `${line} --no-explain` : line);

const digestOf = (text: string) => /^digest (\w+)/m.exec(text)?.[1];

describe('in a checkout', () => {
  const odd = join(folder, "it's a folder");

  beforeAll(() => {
    mkdirSync(odd);
    writeFileSync(join(odd, 'own plan.json'), SHORT_PLAN);
  });

  test.each(
    sampled(
      [
        [
          'a value in JSON',
          `healthy --plant stale-read ${SHORT_OPTIONS} --set 'cluster.flags={}' --set traffic.keyCount=2`,
          () => seedOfShortOptions({path: 'cluster.flags', value: {}}, {path: 'traffic.keyCount', value: 2}),
        ],
        ['a path with spaces', `--plant stale-read --plan 'own plan.json'`, seedOfShortPlan],
        [
          'a replay of the record',
          'power-loss --plant ack-before-fsync --members 1 --for 4s',
          () =>
            seedThatFinds('ack-before-fsync', 'power-loss', [
              {path: 'cluster.memberCount', value: 1},
              {path: 'safetyUs', value: 4_000_000},
            ]),
        ],
      ],
      1,
    ),
  )('%s', (_name, command, seed) => {
    const first = sh(`${PROGRAM} run ${command} --seed ${seed()} --no-explain --out 'my runs'`, {cwd: odd});
    expect([first.status, first.stderr]).toEqual([1, '']);
    const printed = printedCommands(first.stdout, PROGRAM);
    expect(printed.length).toBe(command.includes('ack-before-fsync') ? 2 : 1);
    for (const line of printed) {
      const again = sh(withoutExplanation(line), {cwd: odd});
      expect([line, again.stderr, again.status]).toEqual([line, '', 1]);
      if (!line.includes('--until-event')) expect(digestOf(again.stdout)).toBe(digestOf(first.stdout));
    }
  });
});

test.runIf(isFullSweep)(
  'npm start finds the bug of the README, and then prints commands for the release of the user',
  () => {
    const cwd = join(folder, 'start');
    mkdirSync(cwd);
    const {status, stdout} = sh(`${PROGRAM} demo`, {cwd});
    expect([status, stdout]).toEqual([0, expect.stringMatching(/Known bug: etcd #14370.*\nProof: [\s\S]*Now try/)]);
    const [replay = '', _original, ...next] = printedCommands(stdout, PROGRAM);
    expect(sh(replay, {cwd}).status).toBe(1);
    const small = next.map((line) =>
      line
        .replace(/--seeds \S+/, '--seed 1 --for 5s')
        .replace(/ upgrade .*/, '$& --members 1 --cluster-history fresh --use plain --was none'),
    );
    expect(small.map((line) => sh(line, {cwd}).status)).toEqual([0, 0]);
  },
);

describe('with an installed package', () => {
  const user = join(folder, 'user');
  const modules = join(user, 'node_modules');
  const bin = join(modules, '.bin');
  let seed = 0;

  beforeAll(() => {
    // As npm installs it, without the network: the packed files, and links to the dependencies that package.json names.
    mkdirSync(bin, {recursive: true});
    writeFileSync(join(user, 'package.json'), '{"private": true}');
    const packed = sh(`npm pack --silent --pack-destination '${user}'`, {cwd: ROOT});
    expect([packed.status, packed.stderr]).toEqual([0, '']);
    const unpacked = sh('tar -xzf etcdsim-*.tgz && mv package node_modules/etcdsim', {cwd: user});
    expect(unpacked.status).toBe(0);
    const {dependencies} = JSON.parse(readFileSync(join(modules, 'etcdsim/package.json'), 'utf8'));
    for (const name of Object.keys(dependencies)) {
      mkdirSync(dirname(join(modules, name)), {recursive: true});
      symlinkSync(realpathSync(join(ROOT, 'node_modules', name)), join(modules, name));
    }
    symlinkSync('../etcdsim/bin/etcdsim.js', join(bin, 'etcdsim'));
    seed = seedOfShortOptions();
  });

  test.each([
    ['npx --no-install etcdsim', ENV],
    ['etcdsim', {...ENV, PATH: `${bin}${delimiter}${ENV['PATH']}`}],
  ])('%s', (program, env) => {
    const command = `${program} run healthy --seed ${seed} --plant stale-read ${SHORT_OPTIONS}`;
    const first = sh(`${command} --no-explain`, {cwd: user, env});
    expect([first.status, first.stderr]).toEqual([1, '']);
    const printed = printedCommands(first.stdout, program);
    expect(printed).toEqual([command]);
    const again = sh(withoutExplanation(printed[0] ?? ''), {cwd: user, env});
    expect(digestOf(again.stdout)).toBe(digestOf(first.stdout));
    expect(sh(`${program} run --help`, {cwd: user, env}).stdout).toContain(`Example: ${program} run swarm`);
  });

  test('the explanation of a failed run has its page, and its commands work', () => {
    const {status, stdout} = sh(`npx --no-install etcdsim explain etcdsim-out/healthy-${seed}-stale-read/run.json`, {
      cwd: user,
    });
    expect([status, stdout.startsWith('FAILED  ')]).toEqual([1, true]);
    expect(readFileSync(join(user, `etcdsim-out/healthy-${seed}-stale-read/index.html`), 'utf8')).toContain('</html>');
    const [replay = '', original = ''] = printedCommands(stdout, 'npx --no-install etcdsim');
    expect([replay, original]).toEqual([expect.stringContaining('replay '), expect.stringContaining(' run healthy ')]);
    expect([sh(replay, {cwd: user}).status, sh(withoutExplanation(original), {cwd: user}).status]).toEqual([1, 1]);
  });

  test('a case imports the package by its name', () => {
    const body = "async ({client}) => void (await client.put('a', '1'))";
    const code = `import {defineCase} from 'etcdsim';\nexport default defineCase('a put', {members: 1}, ${body});\n`;
    writeFileSync(join(user, 'put.case.mjs'), code);
    const {status, stdout, stderr} = sh('npx --no-install etcdsim run put.case.mjs', {cwd: user});
    expect([status, stderr]).toEqual([0, '']);
    expect(stdout).toMatch(/^put\.case\.mjs seed 1: ok, /);
  });

  test('the examples for users run, and the types of the library are complete', () => {
    cpSync(join(ROOT, 'docs/examples'), join(user, 'examples'), {recursive: true});
    for (const name of ['vitest', 'fast-check', '@types']) {
      if (!existsSync(join(modules, name)))
        symlinkSync(realpathSync(join(ROOT, 'node_modules', name)), join(modules, name));
    }
    // `any` would make the marked lines correct, and the marks an error.
    const typed = `import {type CaseRun, simulate} from 'etcdsim';
      const run: CaseRun = await simulate({members: 1}, async ({cluster, client}) => {
        const watched = await client.watch('a').next();
        // @ts-expect-error: a cluster
        const a: number = cluster;
        // @ts-expect-error: a key, or undefined
        const b: symbol = (await client.get('a')).kvs[0];
        // @ts-expect-error: a lease
        const c: symbol = (await client.leaseGrant({ttl: 5})).id;
        // @ts-expect-error: an event
        const d: symbol = watched.value;
        // @ts-expect-error: there is no such option
        await client.get('a', {prefx: true});
      });
      // @ts-expect-error: a finding
      const e: symbol = run.findings[0];`;
    writeFileSync(join(user, 'typed.mts'), typed);
    const compilerOptions = {module: 'nodenext', target: 'es2022', strict: true, noEmit: true, types: ['node']};
    writeFileSync(
      join(user, 'tsconfig.json'),
      JSON.stringify({compilerOptions, include: ['typed.mts', 'examples/*.ts']}),
    );
    const checked = sh(`'${join(ROOT, 'node_modules/.bin/tsc')}'`, {cwd: user});
    expect([checked.status, checked.stdout]).toEqual([0, '']);
    const run = sh('node --test examples/node.test.mjs', {cwd: user});
    expect([run.status, run.stderr]).toEqual([0, '']);
  });
});

test.each([
  ['/src/etcdsim', '/src/etcdsim', 'bin/etcdsim'],
  ['/src/etcdsim', '/src/etcdsim/bin', './etcdsim'],
  ['/src/etcdsim', '/src/etcdsim/out/a', '../../bin/etcdsim'],
  ['/src/etcdsim', '/home/user/work', '/src/etcdsim/bin/etcdsim'],
  ['/my src/etcdsim', '/', "'my src/etcdsim/bin/etcdsim'"],
])('the checkout %s is started in %s with %s', (checkout, cwd, expected) => {
  expect(nameIn({checkout, folder: cwd, env: {}})).toBe(expected);
});

test('commands in messages get the name of the program, other mentions of etcdsim do not', () => {
  const text = 'run.txt: not an etcdsim run record';
  expect(withProgramName(text)).toBe(text);
  expect(withProgramName('reproduce: npx --no-install etcdsim run a.case.ts')).toBe(
    'reproduce: npx --no-install etcdsim run a.case.ts',
  );
  expect(withProgramName('try: etcdsim run healthy')).not.toContain(' etcdsim run');
});
