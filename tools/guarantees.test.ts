// Every check has a title, a rule and a source for users, and no two rules have one name.

import {expect, test} from 'vitest';
import {ETCD_CHECKS} from '../history/findings/checks.ts';
import {RULES} from '../history/findings/rules.ts';
import {guaranteeOf} from '../reports/guarantees.ts';
import {sourceFiles} from './source-files.ts';

test('each check that can find a violation names a guarantee of etcd', () => {
  const checks = new Set(Object.values(RULES).flatMap(({check, kind}) => (kind === 'violation' ? [check] : [])));
  expect(checks.size).toBeGreaterThan(40);
  // A record without findings names no guarantee, and neither does the user's program or a difference from the model.
  // Experiments compare a build with its baseline or with itself. It is Go that forbids a data race.
  // The guarantee would tell what a withheld failure is.
  const ofExperiments = ['baseline-outcomes', 'sequential-outcomes'];
  expect([...checks].filter((check) => !(check in ETCD_CHECKS))).toEqual([
    'program',
    'data-race',
    'verdict',
    'withheld',
    'model',
    ...ofExperiments,
  ]);
});

test('no table of rules replaces a rule of another one', async () => {
  const paths = sourceFiles().flatMap(({path}) => (path.startsWith('history/findings/rules/') ? [path] : []));
  const modules: Record<string, object>[] = await Promise.all(paths.map((path) => import(`../${path}`)));
  const tables = modules.flatMap((one) => Object.entries(one).filter(([name]) => name.endsWith('_RULES')));
  expect(tables.length).toBeGreaterThan(10);
  const all: Record<string, unknown> = RULES;
  const replaced = tables.flatMap(([, table]) => Object.entries(table).filter(([name, rule]) => all[name] !== rule));
  expect(replaced.map(([name]) => name)).toEqual([]);
});

test('opposite failures of one check have titles of their own', () => {
  const titleOf = (rule) => guaranteeOf({rule, check: RULES[rule].check}).title;
  expect(titleOf('put-beyond-quota')).toBe('A put was accepted beyond the quota');
  for (const [one, opposite] of [
    ['rejected-despite-space', 'put-beyond-quota'],
    ['compacted-read-accepted', 'read-rejected-as-compacted'],
    ['wrong-request-accepted', 'right-request-rejected'],
    ['lease-ended-early', 'expired-lease-renewed'],
    ['watch-compacted-needlessly', 'compaction-not-reported'],
  ])
    expect(titleOf(one)).not.toBe(titleOf(opposite));
});

test.each(['watch-of-another-version', 'constructor'])(
  'the unknown check %s of a stored record has a title',
  (check) => {
    expect(guaranteeOf({check, rule: 'unrecognized'})).toMatchObject({title: 'A check failed', emphasis: 'failed'});
  },
);
