// The reason of an exit, from logs of real servers (original lines, shortened) and from messages of simulated ones.
import {expect, test} from 'vitest';
import {isDiskExit, lastWordsIn, reasonIn, reasonOfExit} from './last-words.ts';

const CANNOT = 'cluster cannot be downgraded (current version: 3.3.25 is lower than determined cluster version: 3.4).';

test.each([
  [`2026-11-21 10:10:48.073332 C | etcdserver/membership: ${CANNOT}`, CANNOT],
  [`apply: ServerEnded: ${CANNOT}`, CANNOT],
  [
    '2026-11-21 10:10:54.7 C | etcdmain: incompatible with current running cluster',
    'incompatible with current running cluster',
  ],
  ['main: ServerEnded: incompatible with current running cluster', 'incompatible with current running cluster'],
  [
    '{"level":"fatal","msg":"invalid downgrade; server version is lower","current-server-version":"3.5.16"}',
    'invalid downgrade; server version is lower',
  ],
  [
    '{"level":"fatal","msg":"discovery failed","error":"version \\"3.7.0\\" is not supported","stacktrace":"go.etcd',
    'version "3.7.0" is not supported',
  ],
  [
    'panic: detected disallowed v2 WAL for stage --v2-deprecation=write-only',
    'detected disallowed v2 WAL for stage --v2-deprecation=write-only',
  ],
  [
    '{"level":"panic","msg":"execute job failed","job":"server_applyAll","panic":"unmarshal should never fail"}',
    'unmarshal should never fail',
  ],
  ['2026/12/25 03:36:48 etcd: discovery: size key not found', 'discovery: size key not found'],
  ['something else', 'something else'],
])('%s', (line, reason) => expect(reasonIn(line)).toBe(reason));

test('the reason is the first fatal line, not the stack after it or warnings before it', () => {
  const panic = '{"level":"panic","msg":"detected disallowed v2 WAL","method":"QGET"}';
  const log = ['{"level":"warn","msg":"slow"}', panic, 'panic: later', 'goroutine 1 [running]:'].join('\n');
  expect(lastWordsIn(log)).toBe(panic);
  expect(lastWordsIn('one\ntwo\n')).toBe('two');
  // The usage text follows.
  expect(lastWordsIn('flag provided but not defined: -x\nUsage:\n  etcd')).toBe('flag provided but not defined: -x');
  expect(lastWordsIn('')).toBe('');
});

const SURVIVED = '{"level":"warn","msg":"failed to purge","error":"input/output error"}\n';
const NIL = 'panic: runtime error: invalid memory address or nil pointer dereference';

test.each([
  ['{"level":"fatal","msg":"failed to save Raft hard state","error":"no space left on device"}', true, true],
  ['panic: tocommit(7) is out of range', true, false],
  [NIL, true, false],
  ['panic: assignment to entry in nil map', false, false],
  ['SIGBUS: bus error', false, false],
  ['{"level":"panic","msg":"execute job failed","panic":"runtime error: index out of range"}', false, false],
  ['panic: cannot write: input/output error', true, true],
  [NIL, false, false],
  ['{"level":"fatal","msg":"discovery failed","error":"snap: no available snapshot"}', false, true],
])('after a disk error, is %s its result? It has served: %s', (words, hasServed, expected) => {
  expect(isDiskExit(SURVIVED + words, hasServed)).toBe(expected);
});

test('a signal without last words is a crash, whatever was logged before it', () => {
  expect([reasonOfExit(SURVIVED, 'signal 11'), isDiskExit(SURVIVED, true, 'signal 11')]).toEqual(['signal 11', false]);
  expect(reasonOfExit('panic: no WAL', 'signal 6')).toBe('no WAL');
});
