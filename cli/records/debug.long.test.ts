// `etcdsim debug` with the real Delve, through its terminal and through DAP.
import {copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {delimiter, dirname, join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test, vi} from 'vitest';
import {buildGo} from '../../base/testing/go-build.ts';
import {findCurrentBinaries, findDelve, findGo, findRealBinaries} from '../../base/testing/outside.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {inspectProgram} from '../../cluster/engines/binary/program-file.ts';
import {findSources} from '../../commands/debug/sources.ts';
import {withCommit} from '../../explain/repeat/code-commit.ts';
import {MODEL, onBuilds, overridesFor} from '../../history/engine.ts';
import {encodeRunRecord} from '../../history/record-text.ts';
import {runStored} from '../../scenarios/testing/plans.ts';
import {tableOf} from '../../sim/linux/executable/go-table.ts';
import {newFolder, startEtcdsim} from '../testing/campaigns.ts';
import {dapClient} from './testing/dap-client.ts';
import {randomCommands} from './testing/random-commands.ts';

const [go, delve] = [findGo(), findDelve()];
const [current, stripped] = [findCurrentBinaries().get('3.7.5'), findRealBinaries().get('3.5.16')];
const cwd = newFolder();
const temporary = join(cwd, 'tmp');
vi.setConfig({testTimeout: 600_000, hookTimeout: 600_000});
afterAll(() => rmSync(cwd, {recursive: true, force: true}));

const SOURCE = join(import.meta.dirname, 'testing/tally.go');
const lineOf = (text: string) =>
  readFileSync(SOURCE, 'utf8')
    .split('\n')
    .findIndex((line) => line.includes(text)) + 1;
const PUT = 'mvcc.(*storeTxnWrite).put';
const HOLD = {kind: 'function', how: 'stall', delayUs: 100_000, oneIn: 1, pick: 0};
const m1 = {who: 'named', names: ['m1']};
const planOn = (release: string, faults: object[] = []) => ({
  scenario: 'quiet',
  cluster: {memberCount: 1, release},
  traffic: {clientCount: 1, watcherCount: 0, operationsPerSecond: 20, workloads: {}},
  safetyUs: 3_000_000,
  faults,
});

function save(name: string, plan: object, engine: object) {
  const record = runStored(plan, {seed: 1, engine, overrides: overridesFor(engine)});
  writeFileSync(join(cwd, name), encodeRunRecord(withCommit(record)));
  return record;
}

function start(args: string[], env = {}) {
  const PATH = [dirname(delve), dirname(go), process.env.PATH].join(delimiter);
  return startEtcdsim(['debug', ...args], cwd, {PATH, TERM: 'dumb', TMPDIR: temporary, XDG_CONFIG_HOME: cwd, ...env});
}

function debug(args: string[], commands: string[] = [], env = {}) {
  const {child, end} = start(args, env);
  child.stdin.end(commands.map((line) => `${line}\n`).join(''));
  return end();
}

/** All descendants of the command have its variable, except for the members, which the kernel ends with the replay. */
const leftBehind = () => [
  ...readdirSync(temporary),
  ...readdirSync('/proc').filter((pid) => {
    try {
      return readFileSync(`/proc/${pid}/environ`, 'latin1').includes(`TMPDIR=${temporary}\0`);
    } catch {
      return false;
    }
  }),
];

describe.runIf([go, delve, current, stripped].every(Boolean))('debug', () => {
  let [etcd, panic] = [];

  beforeAll(() => {
    mkdirSync(temporary);
    copyFileSync(SOURCE, join(cwd, 'main.go'));
    writeFileSync(join(cwd, 'go.mod'), 'module example.com/tally\n\ngo 1.22\n');
    buildGo(go, cwd, ['build', '-gcflags=-N -l', '-o', 'tally', '.']);
    const [withDwarf, without] = [current, stripped].map((path) => findBuilds([{path, place: 'the test'}]));
    const withProgram = (...command: string[]) =>
      onBuilds(without, undefined, inspectProgram({command, variables: {}, files: [], directory: cwd}));
    const faults = [
      {...HOLD, name: PUT, afterHits: 2, atUs: 1_000_000, durationUs: 500_000, target: m1},
      {kind: 'kill', atUs: 2_000_000, durationUs: 500_000, target: m1},
    ];
    etcd = save('etcd.json', planOn('3.7.5', faults), onBuilds(withDwarf));
    panic = save('panic.json', planOn('3.5.16'), withProgram('./tally'));
    save('busy.json', planOn('3.5.16'), withProgram('./tally', 'busy'));
    save('model.json', planOn('3.5.16'), MODEL);
  });

  test('etcd keeps its run under breakpoints and steps, through a hold and a kill', async () => {
    const hold = etcd.timeline.find(({about}) => about?.kind === 'function-hit');
    const {code, stdout} = await debug(
      ['etcd.json', '--at', '1s'],
      [
        ...[`break ${PUT}`, 'continue', 'continue', 'print string(key)', 'list', 'clearall'],
        ...randomCommands(1, 6),
        'continue',
      ],
    );
    const [, heldAt] = [...stdout.matchAll(/\[m1 at ([\d.]+)s\]/g)].map(([, seconds]) => Math.round(seconds * 1e6));
    expect(stdout).toContain('m1 is stopped at 1.000000s.');
    expect(heldAt - hold.atUs).toBeGreaterThanOrEqual(100_000);
    expect(stdout).toMatch(/"k\d+"/);
    // From Go's cache of modules, although it was built with -trimpath.
    expect(stdout).toMatch(/=> *\d+:\tfunc \(tw \*storeTxnWrite\) put/);
    expect(stdout.match(/^> \[b\d+\]/gm).length).toBeGreaterThan(2);
    expect(stdout).toMatch(
      /m1 was killed at 2\.\d+s\. To go on in its next process: restart --member m1 --at 2\.5\d+s/,
    );
    expect([code, stdout.split('\n').at(-2)]).toEqual([0, `digest ${etcd.digest}, as recorded`]);
    expect(leftBehind()).toEqual([]);
  });

  test('a program stops at its panic, and restart goes back to trace and to watch', async () => {
    writeFileSync(
      join(cwd, 'my commands'),
      'print index\nset index = 0\ncall add(nil, 0)\njump main.add\nprint index\n',
    );
    const add = `main.go:${lineOf('total +=')}`;
    const {code, stdout} = await debug(
      ['panic.json', '--', '--init', 'my commands'],
      [
        'restart --at 1h',
        `restart --at ${panic.program.endedUs - 350_000}us`,
        ...[`trace added ${add}`, 'condition added index > 0', 'on added print total', 'break main.add', 'continue'],
        ...['clear 2', 'watch -w total', 'continue', 'print total', 'clear total', 'continue', 'continue'],
      ],
    );
    expect(stdout).toMatch(/^program is stopped at [\d.]+s, where it fails\./);
    expect(stdout).toMatch(
      /=> *\d+:\t\ttotal \+= amounts\[index\]\n[\s\S]*\n3\n(A recorded run cannot be changed.*\n){3}3\n/,
    );
    expect(stdout).toMatch(
      /restart: --at 3600\.000000s: program is down at that time; it runs from .*\n.*where it fails/,
    );
    expect(stdout).toMatch(/> watchpoint on \[total\] [\s\S]*\(dlv\) 3\n/);
    expect(stdout.match(/total: \d+/g)).toEqual(['total: 3', 'total: 8', 'total: 15']);
    expect(stdout).toMatch(/program has exited with an error at [\d.]+s, and does not start again/);
    expect([code, stdout.split('\n').at(-2)]).toEqual([0, `digest ${panic.digest}, as recorded`]);
  });

  test('an editor attaches, can change nothing, and pauses the run', async () => {
    const session = start(['busy.json', '--at', `${panic.program.endedUs - 350_000}us`, '--', '--headless']);
    let printed = '';
    await session.until(({stdout}) => {
      printed = stdout;
      return /listening at: .*\n/.test(stdout);
    });
    const editor = dapClient(Number(/listening at: 127\.0\.0\.1:(\d+)/.exec(printed)[1]));
    const substitutePath = JSON.parse(/"substitutePath": (.*)/.exec(printed)[1]);
    const path = join(cwd, 'main.go');
    await editor.request('initialize', {
      adapterID: 'go',
      pathFormat: 'path',
      linesStartAt1: true,
      columnsStartAt1: true,
    });
    await editor.request('attach', {mode: 'remote', substitutePath});
    await editor.request('setBreakpoints', {source: {path}, breakpoints: [{line: lineOf('total +=')}]});
    await editor.request('configurationDone');
    const {threadId} = await editor.event('stopped');
    const [top] = (await editor.request('stackTrace', {threadId})).body.stackFrames;
    expect(top).toMatchObject({name: 'main.add', line: lineOf('total +='), source: {path}});

    const evaluate = (expression: string) => editor.request('evaluate', {expression, frameId: top.id, context: 'repl'});
    const [locals] = (await editor.request('scopes', {frameId: top.id})).body.scopes;
    const changed = await editor.request('setVariable', {...locals, name: 'index', value: '1'});
    for (const refused of [changed, await evaluate('call add(amounts, 1)')])
      expect(refused.body.error.format).toContain('a recorded run cannot be changed');
    expect((await evaluate('*(*float64)(0x700000000000) > 0.1')).body.result).toBe('true');

    // It then reports each round, so it cannot end before the pause arrives.
    const logged = {line: lineOf('os.Getuid'), logMessage: 'round {round}'};
    await editor.request('setBreakpoints', {source: {path}, breakpoints: [logged]});
    await editor.request('continue', {threadId});
    await editor.request('pause', {threadId});
    expect((await editor.event('stopped')).reason).toBe('pause');
    await editor.request('disconnect');
    editor.close();
    const {code, stdout} = await session.end();
    expect([code, stdout]).toEqual([0, expect.stringMatching(/\[program at [\d.]+s\]\n[\s\S]*, as recorded\n$/)]);
  });

  test('Ctrl-C stops the run, and kill -9 leaves nothing behind', async () => {
    const {child, until, end} = start(['busy.json', '--at', `${panic.program.endedUs - 350_000}us`]);
    const slow = [`break slow main.go:${lineOf('os.Getuid')}`, 'condition slow round < 0', 'continue'];
    child.stdin.write(`${slow.join('\n')}\n`);
    await until(({stdout}) => stdout.split('(dlv)').length > slow.length);
    // A terminal sends it to the whole group. Delve ignores one that comes before it has continued.
    const pids = leftBehind().filter((pid) => /^\d+$/.test(pid));
    const dlv = pids.find((pid) => readFileSync(`/proc/${pid}/comm`, 'utf8') === 'dlv\n');
    const timer = setInterval(() => [child.pid, Number(dlv)].map((pid) => process.kill(pid, 'SIGINT')), 200);
    await until(({stdout}) => /\[program at [\d.]+s\]/.test(stdout)).finally(() => clearInterval(timer));
    child.kill('SIGKILL');
    await end();
    await vi.waitFor(() => expect(leftBehind()).toEqual([]), {timeout: 60_000});
  });

  test('a checkout with other lines is noticed', () => {
    const warning = () => findSources(tableOf(join(cwd, 'tally')), [cwd]).warning;
    expect(warning()).toBeUndefined();
    writeFileSync(join(cwd, 'main.go'), `\n${readFileSync(SOURCE, 'utf8')}`);
    expect(warning()).toMatch(/wrong lines of .*main\.go\.$/);
  });

  test.each([
    [['model.json'], /a run of the model.*: \S+ run --plan model.json --binary BUILD --seeds 1..20\n$/],
    [['panic.json', '--member', 'm1'], /etcd has no DWARF, which Delve needs/],
    [['etcd.json', '--at', '2.2s'], /m1 is down at that time; it runs from 0.\d+s to 2.\d+s and from 2.5\d+s to/],
    [
      ['panic.json'],
      /dlv is not on the PATH; install it with/,
      {PATH: `${dirname(process.execPath)}:/usr/bin:/bin`, GOPATH: cwd, GOBIN: ''},
    ],
  ])('%j is refused', async (args, message, env = {}) => {
    const {code, stdout, stderr} = await debug(args, [], env);
    expect([code, stdout, stderr]).toEqual([2, '', expect.stringMatching(message)]);
    expect(leftBehind()).toEqual([]);
  });
});
