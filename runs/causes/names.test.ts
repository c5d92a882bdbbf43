// Users' accept files and states contain these names.
import {expect, test} from 'vitest';
import {RULES} from '../../history/findings/rules.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {AcceptedFailures, parseAccepted} from '../results/accepted-failures.ts';
import {bug, STALE} from '../testing/fake-shards.ts';
import {isNameOfCure, isNameOfFinding, NAME_PATTERN, nameOfCure, nameOfFinding} from './names.ts';

const exit = (error: string) => ({check: 'panic', rule: 'member-exited', message: error, error}) as const;
const assertion = (message: string) => ({check: 'expectation', rule: 'case-failed', message}) as const;

test.each([
  [STALE, 'stale-read'],
  [exit('m2: tocommit(17) is out of range'), 'member-exited-member-tocommit-is-out-of-range'],
  [exit('m3: tocommit(4) is out of range'), 'member-exited-member-tocommit-is-out-of-range'],
  [exit('../../x\n<b>'), 'member-exited-x-b'],
  [assertion('expected 2, received 1 (lease.case.ts:12)'), 'case-my-lease-line-12'],
  [assertion('step 3 (get): answer.count is 1, expected 2'), 'case-my-lease-step-3'],
  [assertion('key 7 is missing'), 'case-my-lease-key-is-missing'],
])('%j is named %s', (finding, name) => {
  expect(nameOfFinding(finding, 'cases/My lease.case.ts')).toBe(name);
  expect(parseAccepted(`${name}  any text\r\n`, 'a.txt')).toEqual([name]);
});

test('errors that differ in a late or foreign word have different names', () => {
  const errors = [`${'word '.repeat(12)}a`, `${'word '.repeat(12)}b`, '租约', '选举'];
  const names = errors.map((error) => nameOfFinding(exit(error), 'swarm'));
  expect(new Set(names.filter((name) => NAME_PATTERN.test(name))).size).toBe(errors.length);
});

test('every rule and bug is a name, and of one kind only', () => {
  for (const name of [...Object.keys(RULES), ...KNOWN_BUGS.keys()])
    expect([name, NAME_PATTERN.test(name), isNameOfCure(name)]).toEqual([name, true, !isNameOfFinding(name)]);
});

test('a cause of two bugs has one name, which both numbers together accept', () => {
  const name = nameOfCure({cure: {...bug('').cure, ids: ['14370', '13766']}});
  const lists = [['14370'], ['14370', '13766'], [name]];
  expect([name, ...lists.map((lines) => new AcceptedFailures(lines).hasCause(name))]).toEqual([
    '13766+14370',
    false,
    true,
    true,
  ]);
});

test.each(['14730', 'stale-raed', '14370+1', 'abc123', 'Stale-Read'])('the line %s names nothing', (line) => {
  expect(() => parseAccepted(`# ours\n14370: old\n${line} why`, 'a.txt')).toThrow(
    'a.txt, line 3: not the number of a known bug',
  );
});

test("a bug's number accepts a run only with the result of an experiment, and no list accepts a deliberate defect", () => {
  const run = {verdict: 'violation', findings: [{...STALE, kind: 'violation'}], releases: ['3.4.20']} as const;
  const has = (lines: string[], changes = {}) => new AcceptedFailures(lines).has({...run, ...changes});
  expect([has([]), has([], {cause: '14370'}), has(['14370']), has(['14370'], {cause: '13766'})]).not.toContain(true);
  expect([has(['14370'], {cause: '14370'}), has(['stale-read']), has(['stale-read'], {plant: 'x'})]).toEqual([
    true,
    true,
    false,
  ]);
});
