// Flags that a release on the way rejects: the change that helps comes from the table of flags, and it was tried.
import {expect, test} from 'vitest';
import {answerUpgrade} from '../../commands/upgrade/answer.ts';
import {flagAdvice} from '../../commands/upgrade/words.ts';
import type {UserFlags} from './flags.ts';
import {flagStep, flagsOnRoute, requireFlags, uncheckedFlags} from './flags.ts';
import type {Allowed} from './setting.ts';

const adviceFor = (from: string, to: string, flags: UserFlags): string | undefined => {
  requireFlags(from, flags);
  const step = flagStep(from, to, flags);
  return step === undefined ? undefined : flagAdvice(step);
};

test.each<[string, string, UserFlags, string | undefined]>([
  ['3.5.16', '3.6.14', {'enable-v2': 'true', 'pre-vote': 'true'}, 'Remove --enable-v2'],
  ['3.5.16', '3.6.14', {'experimental-initial-corrupt-check': 'true'}, undefined],
  ['3.5.16', '3.6.14', {'v2-deprecation': 'not-yet'}, 'Remove --v2-deprecation=not-yet'],
  [
    '3.6.14',
    '3.7.1',
    {discovery: 'http://d', 'experimental-corrupt-check-time': '1h'},
    'Remove --discovery, and use --corrupt-check-time=1h instead of --experimental-corrupt-check-time',
  ],
  [
    '3.6.14',
    '3.7.1',
    {'experimental-initial-corrupt-check': 'true'},
    'Use --feature-gates=InitialCorruptCheck=true instead of --experimental-initial-corrupt-check',
  ],
  [
    '3.4.23',
    '3.5.33',
    {debug: 'true', logger: 'capnslog'},
    'Remove --logger=capnslog, and use --log-level=debug instead of --debug',
  ],
  ['3.4.23', '3.5.33', {debug: 'true', 'log-level': 'debug'}, 'Remove --debug'],
  ['3.3.25', '3.4.45', {'ca-file': '/ca'}, 'Use --trusted-ca-file=/ca --client-cert-auth=true instead of --ca-file'],
  // Downgrades.
  [
    '3.7.1',
    '3.6.14',
    {'feature-gates': 'FastLeaseKeepAlive=true,CompactHashCheck=true'},
    'Use --feature-gates=CompactHashCheck=true instead of --feature-gates=FastLeaseKeepAlive=true,CompactHashCheck=true',
  ],
  [
    '3.6.14',
    '3.5.33',
    {'max-learners': '2', 'feature-gates': 'CompactHashCheck=true'},
    'Remove --max-learners, and use --experimental-compact-hash-check-enabled=true instead of --feature-gates',
  ],
])('%s -> %s with %j', (from, to, flags, advice) => {
  expect(adviceFor(from, to, flags)).toBe(
    advice === undefined ? undefined : `${advice} before a member starts with ${to}`,
  );
});

test('flags that are not simulated reach only the releases that reject them', () => {
  const flags = {
    'experimental-enable-v2v3': '/v2',
    'cert-file': '/c',
    name: 'etcd-0',
    'snapshot-count': '10000',
    'pre-vote': 'true',
  };
  const route = ['3.5.16', '3.6.14'];
  const kept = {'3.5.16:pre-vote': 'true', '3.6.14:pre-vote': 'true'};
  expect(flagsOnRoute(route, flags, false)).toEqual(kept);
  expect(flagsOnRoute(route, flags, true)).toEqual({...kept, '3.6.14:experimental-enable-v2v3': '/v2'});
  expect(uncheckedFlags('3.5.16', flags)).toEqual(['--experimental-enable-v2v3', '--cert-file']);
});

test.each<[UserFlags, string]>([
  [{debug: 'true'}, '--flags: etcd 3.5.16 does not start with them: flag provided but not defined: -debug'],
  [{'enable-v3': 'true'}, 'the nearest is --enable-v2'],
  [{proxy: 'on'}, 'with --proxy=on, the process is a proxy and no member'],
])('flags with which no member of 3.5.16 runs: %j', (flags, message) => {
  expect(() => requireFlags('3.5.16', flags)).toThrow(message);
});

const ONE: Allowed = {
  members: ['1'],
  past: ['fresh'],
  use: ['plain'],
  first: ['follower'],
  trouble: ['none'],
  writes: ['many'],
};

test('a member exits because of a flag, and starts without it; other problems are found, too', async () => {
  const flags = {'experimental-corrupt-check-time': '1h'};
  const route = ['3.6.14', '3.7.1'].map((release) => ({release}));
  const options = {allowed: ONE, seeds: 1, onRun: () => undefined};
  const answer = await answerUpgrade({route, by: 'in-place', flags}, options);
  expect(answer.safety).toBe('not-safe');
  expect(answer.problems).toHaveLength(1);
  expect(answer.problems[0]).toMatchObject({
    what: 'the first member on 3.7.1 exits with "flag provided but not defined: -experimental-corrupt-check-time"',
    workaround: {
      advice:
        'Use --corrupt-check-time=1h instead of --experimental-corrupt-check-time before a member starts with 3.7.1',
    },
  });
  expect(answer.recommended).toEqual(route);
  const later = await answerUpgrade(
    {route: [{release: '3.5.33'}, ...route], by: 'in-place', flags: {'enable-v2': 'true'}},
    {...options, allowed: {...ONE, writes: ['few']}},
  );
  expect(later.problems.map(({what}) => what.replace(/.* exits with /, ''))).toEqual([
    '"flag provided but not defined: -enable-v2"',
    '"detected disallowed v2 WAL for stage --v2-deprecation=write-only"',
  ]);
});

test.each([
  [{'max-concurrent-streams': '10'}, 'undecided', ['--max-concurrent-streams']],
  [
    {'cert-file': 'a', 'listen-metrics-urls': 'http://0.0.0.0:1', 'grpc-keepalive-timeout': '20s'},
    'no-problem-found',
    [],
  ],
])('a flag that matters and is not simulated leaves the answer open: %j', async (flags, safety, unsimulatedFlags) => {
  const route = ['3.6.13', '3.6.14'].map((release) => ({release}));
  const options = {allowed: {...ONE, writes: ['few' as const]}, seeds: 1, onRun: () => undefined};
  expect(await answerUpgrade({route, by: 'in-place', flags}, options)).toMatchObject({safety, unsimulatedFlags});
});
