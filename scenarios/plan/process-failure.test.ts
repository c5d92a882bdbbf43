// A mistake of this project is an error wherever it happens: never a violation of etcd, and never a pass.
import {afterEach, expect, test, vi} from 'vitest';
import {sleepUs} from '../../base/env/fiber.ts';
import {ProgramPanic} from '../../base/env/program-panic.ts';
import {RequestGenerator} from '../../cluster/clients/traffic/traffic-client.ts';
import {TesterPrograms} from '../../cluster/control/members/process-failure.ts';
import {SimulatedCluster} from '../../cluster/engines/simulated/simulated-cluster.ts';
import {Operator} from '../../cluster/operator/operator.ts';
import {verdictOf, verdictOfAll} from '../../history/verdict.ts';
import {Watcher} from '../../server-core/client/watcher.ts';
import {WriteTxn} from '../../server-core/mvcc/write-txn.ts';
import {runScenario} from '../run-scenario.ts';

afterEach(() => vi.restoreAllMocks());

const throws = (error: Error) => () => {
  throw error;
};
const watched = [{path: 'traffic.watcherCount', value: 1}];

test.each([
  [
    'a member',
    'm',
    () => vi.spyOn(WriteTxn.prototype, 'deleteRange').mockImplementation(throws(new TypeError('test'))),
  ],
  [
    'a member, RangeError',
    'm',
    () => vi.spyOn(WriteTxn.prototype, 'end').mockImplementation(throws(new RangeError('test'))),
  ],
  [
    'a client',
    'c',
    () => vi.spyOn(RequestGenerator.prototype, 'next').mockImplementation(throws(new TypeError('test'))),
  ],
  ['a watcher', 'w', () => vi.spyOn(Watcher.prototype, 'watch').mockImplementation(throws(new TypeError('test')))],
])('a TypeError in %s is an error of the tester', (_where, host, breakIt) => {
  breakIt();
  const {verdict, findings} = runScenario('healthy', {seed: 1, overrides: watched});
  expect(verdict).toBe('error');
  expect(findings.map(({kind}) => kind)).toEqual(['error']);
  expect(findings[0]?.message).toMatch(new RegExp(`^the program on ${host}\\d failed: .*(Type|Range)Error: test`));
  expect(findings[0]?.stack).toContain('Error: test');
});

test('a TypeError in the operator is an error of the tester', () => {
  // biome-ignore lint/correctness/useYield: a fiber that fails before its first wait
  vi.spyOn(Operator.prototype, 'run').mockImplementation(function* () {
    throw new TypeError('test');
  });
  const {verdict, findings} = runScenario('rolling-upgrade', {seed: 1});
  expect([verdict, findings[0]?.message]).toEqual(['error', 'the program on operator failed: main: TypeError: test']);
});

test('a client that stops early is an error, although it did not crash', () => {
  let isOver = false;
  const port = new SimulatedCluster({seed: 1});
  const testers = new TesterPrograms({port, mayEnd: () => isOver});
  for (const host of ['c1', 'c2', 'operator']) {
    if (host !== 'operator') testers.expectToLast(host);
    port.program(host, 'client', (env) => sleepUs(env.clock, host === 'c2' ? 2_000 : 1_000));
  }
  port.sim.runUntil(1_500);
  isOver = true;
  port.sim.runUntil(10_000);
  expect(testers.findings).toMatchObject([
    {kind: 'error', message: 'the client on c1 stopped before the end of the run'},
  ]);
});

test('a panic that the real program has too is a violation', () => {
  vi.spyOn(WriteTxn.prototype, 'end').mockImplementation(throws(new ProgramPanic('test')));
  const {verdict, findings} = runScenario('healthy', {seed: 1});
  expect(verdict).toBe('violation');
  expect(findings[0]).toMatchObject({
    check: 'panic',
    message: expect.stringMatching(/^m\d exited unexpectedly: .*test$/),
  });
});

test('in one run an error decides, over several runs a violation', () => {
  const finding = (kind: 'violation' | 'unknown' | 'error') => ({check: 'c', message: 'm', kind});
  expect(verdictOf([finding('unknown'), finding('violation'), finding('error')])).toBe('error');
  expect(verdictOf([finding('unknown'), finding('violation')])).toBe('violation');
  expect(verdictOf([finding('unknown')])).toBe('unknown');
  expect(verdictOf([])).toBe('ok');
  expect(verdictOfAll(['ok', 'unknown', 'error', 'violation'])).toBe('violation');
  expect(verdictOfAll(['ok', 'unknown', 'error'])).toBe('error');
  expect(verdictOfAll(['ok', 'unknown'])).toBe('unknown');
  expect(verdictOfAll(['ok'])).toBe('ok');
});
