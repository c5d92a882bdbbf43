// `etcdsim stress` on a small Go package, as `go test -exec` starts it.
import {spawnSync} from 'node:child_process';
import {cpSync, existsSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {delimiter, dirname, join} from 'node:path';
import * as fc from 'fast-check';
import {afterAll, beforeAll, describe, expect, test, vi} from 'vitest';
import {buildGo} from '../../base/testing/go-build.ts';
import {findDelve, findGo} from '../../base/testing/outside.ts';
import {chosenTests} from '../../commands/stress/chosen-tests.ts';
import {programIn} from '../../history/overrides.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import {runTest} from '../../scenarios/go-test/run-test.ts';
import {newFolder} from '../testing/campaigns.ts';

const ETCDSIM = join(import.meta.dirname, '../../bin/etcdsim');
const [go, delve] = [findGo(), findDelve()];
const root = newFolder();
const cwd = join(root, 'queue');
vi.setConfig({testTimeout: 600_000, hookTimeout: 600_000});
afterAll(() => rmSync(root, {recursive: true, force: true}));

function run(program: string, args: string[], input = '') {
  const PATH = [dirname(go), dirname(delve), process.env.PATH].join(delimiter);
  const env = {
    ...process.env,
    PATH,
    CGO_ENABLED: '0',
    GOFLAGS: '-trimpath -vet=off',
    TERM: 'dumb',
    XDG_CONFIG_HOME: root,
  };
  return spawnSync(program, args, {cwd, env, input, encoding: 'utf8'});
}

describe.runIf(go !== undefined && delve !== undefined)('stress', () => {
  let printed = '';
  const commandOf = (name: string, label: string, text = printed) =>
    new RegExp(`^FLAKY  ${name} [^]*?^ +${label} +(.*)`, 'm').exec(text)[1];
  const recordOf = (name: string) => new RegExp(`replay (\\S+/${name}-\\d+/run.json)`).exec(printed)[1];

  beforeAll(() => {
    cpSync(join(import.meta.dirname, 'testing/jobs'), root, {recursive: true});
    printed = run(go, ['test', '-exec', `${ETCDSIM} stress --seeds 1..24 --jobs 1`]).stdout;
    buildGo(go, cwd, ['test', '-c', '-vet=off', '-o', 'queue.test']);
  });

  test('each test gets its own answer', () => {
    expect(printed).toMatch(
      /^FLAKY {2}TestImpatient fails if one goroutine is 1[012] ms late at queue.go:9 \(\S*Double\S*\)\n +queue_test.go:17: no answer$/m,
    );
    expect(printed).toMatch(
      /^FAILS {2}TestPanics fails without any delay, .*\n +queue_test.go:\d+: panic: .* nil map$/m,
    );
    expect(printed).toContain(
      'NOT TESTED  it starts another process: TestProcess\nSKIPPED  needs a network: TestSkips\n',
    );
    expect(printed).toMatch(/^FAILED {2}\d of 6 tests, in 106 runs with delays of at most 500 ms each/m);
    expect(printed).not.toContain('TestPatient');
    expect(printed).toContain('exit status 1');
  });

  test('a test reads its fixtures without changing them, and its record replays without them', () => {
    const fixture = join(root, 'fixtures/greeting.txt');
    expect([printed, existsSync(fixture)]).toEqual([expect.stringContaining('read "hello\\n" in 2: <nil>'), true]);
    rmSync(fixture);
    const {status, stdout} = run(ETCDSIM, ['replay', recordOf('TestFixture')]);
    expect([status, stdout]).toEqual([
      1,
      expect.stringMatching(/TestFixture failed at .*hello.*\ndigest \w+, as recorded/),
    ]);
  });

  test('check does not claim to have checked a history', () => {
    expect(run(ETCDSIM, ['check', recordOf('TestFixture')]).stdout).toContain('  checked: nothing\n');
  });

  test.each([
    ['TestSlowSync', {syncUs: 6_000}, 'the sync is slow'],
    ['TestSlowSocket', {socketUs: 6_000}, 'the write is slow'],
  ])('%s fails with %j', (goTest, slow, message) => {
    const {plan, overrides} = decodeRunRecord(readFileSync(recordOf('TestFixture'), 'utf8'), '');
    const program = {...programIn(overrides), args: [`-test.run=${goTest}`, '-test.v']};
    const resultWith = (more) => runTest({program, plan: {...plan, goTest, ...more}, seed: 1}).result;
    expect([resultWith({}), resultWith(slow)]).toMatchObject([{kind: 'passed'}, {failure: {message}}]);
  });

  test('the printed commands lead to the delay in Delve', () => {
    const rebuilt = run('sh', ['-c', commandOf('TestImpatient', 'debug')]).stdout;
    const {status, stdout} = run('sh', ['-c', commandOf('TestImpatient', 'debug', rebuilt)], 'print value\n');
    expect([status, stdout]).toEqual([
      0,
      expect.stringMatching(/about to be held[\s\S]*=> *9:\t\t\tresult <- 2 \* value/),
    ]);
  });

  test('the same delays find the failure after its lines have moved, and pass on a fix', () => {
    const edit = (name: string, from: string, to: string) =>
      writeFileSync(join(cwd, name), readFileSync(join(cwd, name), 'utf8').replace(from, to));
    const tryFix = () =>
      run('sh', ['-c', commandOf('TestImpatient', 'try a fix').replace('--plan', '--jobs 1 --seeds 1..6 --plan')]);
    edit('queue.go', 'result <- 2 * value', 'close(make(chan int))\nresult <- 2 * value');
    edit('queue_test.go', 'func TestImpatient', '\nfunc TestImpatient');
    expect(tryFix().stdout).toMatch(/^FLAKY {2}TestImpatient .*\n +queue_test.go:18: no answer/);
    edit('queue_test.go', '10 * time.Millisecond', 'time.Minute');
    const {status, stdout} = tryFix();
    expect([status, stdout]).toEqual([
      0,
      expect.stringMatching(/^PASSED {2}1 test in 6 runs with the recorded delays/),
    ]);
  });

  const goTest = (...args) => run(go, ['test', '-exec', `${ETCDSIM} stress --seeds 1..2 --jobs 1`, ...args, '../...']);

  test('with -json, each test and subtest of a list of packages ends as it does under go test', () => {
    const args = ['-json', '-run', 'TestA$|TestB$/ok|Skips|Quotes'];
    const eventsOf = ({stdout}) =>
      stdout
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line));
    const stepsOf = (events) =>
      events.flatMap(({Action, Package, Test}) => (Action === 'output' ? [] : `${Package} ${Test} ${Action}`)).sort();
    const events = eventsOf(goTest(...args));
    expect(stepsOf(events)).toEqual(stepsOf(eventsOf(run(go, ['test', ...args, '../...']))));
    expect(events.find(({Output}) => Output?.includes('FAILS  TestA/bad '))?.Test).toBe('TestA/bad');
  });

  test('"ok" hides neither a package without tests, nor a test that cannot run', () => {
    expect(goTest('-run', 'TestPatient')).toMatchObject({
      status: 0,
      stdout: expect.stringMatching(/names\t.*\[no tests to run\]/),
    });
    expect(goTest('-run', 'TestPatient|TestProcess')).toMatchObject({
      status: 1,
      stdout: expect.stringContaining('NOT TESTED'),
    });
  });

  test('any pattern chooses the tests and subtests that it does under go test', async () => {
    buildGo(go, cwd, ['test', '-c', '-vet=off', '-o', 'names.test', '../names']);
    expect(run(ETCDSIM, ['stress', '--jobs', '1', '--', './names.test', '-test.run=TestB$/none']).status).toBe(3);
    const linesOf = (...args) => run('./names.test', args).stdout.split('\n');
    const namesOf = (pattern) =>
      linesOf('-test.v', `-test.run=${pattern}`).filter((line) => line.startsWith('=== RUN'));
    const part = fc.constantFrom(
      '/',
      '/',
      '|',
      '|',
      'A',
      'B$',
      'ok',
      'bad',
      'A B',
      '(A|ok)',
      '[(/|A]',
      '\\|',
      ']',
      '(?i)b',
      '.*',
    );
    await fc.assert(
      fc.property(fc.array(part, {maxLength: 7}), async (parts) => {
        const chosen = await chosenTests(parts.join(''), async (expression) => linesOf(`-test.list=${expression}`));
        expect([...chosen.values()].flatMap(namesOf).sort()).toEqual(namesOf(parts.join('')).sort());
      }),
    );
  });

  test.each([
    [['--', './queue.test', '-test.run', 'Skips|Process'], 3, /all tests were skipped, or could not be tested/],
    [['--', './queue.test', '-test.run=Nothing'], 3, /no test matches Nothing/],
    [['--', './queue.test', '-typo'], 2, /flag provided but not defined: -typo/],
    [[], 2, /stress needs a test binary/],
  ])('%j is not green', (args, code, message) => {
    const {status, stdout, stderr} = run(ETCDSIM, ['stress', '--jobs', '1', ...args]);
    expect([status, stderr]).toEqual([code, expect.stringMatching(message)]);
    expect(stdout).not.toContain('PASSED');
  });
});
