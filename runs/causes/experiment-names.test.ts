// What the finding of an experiment is named by.
import {expect, test} from 'vitest';
import {HANGS} from '../../cluster/probes/experiments/outcome.ts';
import {finding} from '../../history/findings/finding.ts';
import {unexpectedOf} from '../baseline/experiments/comment.ts';
import {nameOfFinding} from './names.ts';

const READ = {do: 'requests', name: 'a read', calls: [{op: 'call', rpc: 'KV/Range'}]};
const HOLD = {member: 'm1', line: 'mvcc/index.go:7', hit: 1};

function nameOf(got: unknown, hold: typeof HOLD | undefined): string {
  const outcome = {[READ.name]: JSON.stringify(got)};
  const confirmed = {
    draft: {site: {member: 'm1', memberCount: 1, setting: []}, actions: [], moves: [READ], looks: 'restart', hold},
    result: {outcome, problems: [], stack: [{name: 'mvcc.put'}]},
    novelty: outcome,
    others: [{[READ.name]: JSON.stringify({count: 1})}],
    baselineLineCount: 0,
  };
  const {rule, ...facts} = unexpectedOf(confirmed as never, true);
  return nameOfFinding(finding(rule, facts), 'experiments');
}

test.each([
  ['new-outcome-mvcc-put.kv-range-count', {count: 2}, HOLD],
  ['new-outcome-mvcc-put.kv-range-result-no-response', HANGS, HOLD],
  ['new-outcome-kv-range-result.no-lease', {error: 'no lease 17'}, undefined],
  ['new-outcome-kv-range-count', {count: 2}, undefined],
])('an outcome is named %s', (name, got, hold) => {
  expect(nameOf(got, hold)).toBe(name);
});
