// Which findings of one run are separate failures.
import {expect, test} from 'vitest';
import {failuresAmong} from './counted-findings.ts';
import {RULES} from './findings/rules.ts';

const findings = (more) =>
  ['event-missed', 'revision-of-two-writes'].map((rule) => ({rule, check: RULES[rule].check, message: '', ...more}));

test('each rule that is broken through a client is a failure of its own', () => {
  expect(failuresAmong(findings({program: 'clientv3'}))).toHaveLength(2);
});

test('what a client sees only on another system is one failure', () => {
  expect(failuresAmong(findings({program: 'clientv3', system: 'strict-disk'}))).toHaveLength(1);
});
