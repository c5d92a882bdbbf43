import {expect, test} from 'vitest';
import {finding} from '../../history/findings/finding.ts';
import {FailureTrials} from './failure-trials.ts';

const ERROR = 'runtime error: invalid memory address or nil pointer dereference';

function crashIn(...names) {
  const frames = names.map((name, at) => `go.etcd.io/etcd/shelf.${name}(...)\n\tshelf.go:${names.length + at}`);
  const stack = `goroutine ${names.length} [running]:\n${frames.join('\n')}`;
  const exit = finding('member-exited', {member: 'm1', release: '3.7.5', error: ERROR, stack});
  return {finding: exit, record: {findings: [exit], timeline: []}, plan: {}};
}

test.each([
  [['read', 'scan', 'hash', 'checkLogin', '_Shelf_Hash_Handler'], true],
  [['read', 'scan', 'hash', '_Shelf_Range_Handler'], false],
  [['read', 'scan', 'compact', '_Shelf_Hash_Handler'], false],
])('a crash in %j stands for the original one: %s', (names, isSame) => {
  const trials = new FailureTrials(crashIn('read', 'scan', 'hash', '_Shelf_Hash_Handler'));
  expect(trials.failedRun({}, crashIn(...names).record) !== undefined).toBe(isSame);
});
