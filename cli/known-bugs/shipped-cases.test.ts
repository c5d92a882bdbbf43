// The catalogue of known bugs: texts for operators, and a case that fails in exactly the affected releases.
// scenarios/cases.long.test.ts and `known-bugs verify` run the cases.

import {readFileSync} from 'node:fs';
import {basename} from 'node:path';
import {expect, test} from 'vitest';
import {must} from '../../base/assert.ts';
import {listedName} from '../../base/case-path.ts';
import {loadCases} from '../../library/file/load-case.ts';
import {describeReleases, releasesIn} from '../../library/file/release-range.ts';
import {releasesFor} from '../../library/run/define-case.ts';
import {
  bugId,
  caseOf,
  newestAffected,
  reportWithCase,
  shippedCaseFiles,
  withShippedCases,
} from '../../runs/shipped-cases.ts';
import {ALL_SCENARIOS} from '../../scenarios/catalog.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {NEWEST_36} from '../../server-core/release/testing/newest.ts';

const SHOWN = [...KNOWN_BUGS].flatMap(([id, bug]) => (bug.case === undefined ? [] : [[id, bug] as const]));

test.each(SHOWN)('the case of %s fails in the releases of the catalogue', async (id, {releases}) => {
  const one = must((await loadCases(caseOf(id)))[0], 'a file has a case', {id});
  const {brokenIn = ''} = one.options;
  const affected = new Set(releasesIn(releases, id));
  const broken = new Set(releasesIn(brokenIn, id));
  const within = (set: ReadonlySet<string>): string =>
    describeReleases(releasesFor(one).filter((release) => set.has(release)));
  expect(within(broken)).toBe(within(affected));
});

test.each([...KNOWN_BUGS])('%s says who is affected and what to do, in whole sentences', (_id, bug) => {
  for (const text of [bug.affects, bug.workaround, bug.story]) expect(text).toMatch(/^[A-Z0-9`].{15,}[.)]$/);
  expect(bug.title).not.toMatch(/\.$/);
  expect(bug.sources).toMatch(/#\d|CVE|GHSA|[0-9a-f]{9}|\.go/);
});

test('the newest release with a bug', () => {
  expect([newestAffected('18667'), newestAffected('19557')]).toEqual([NEWEST_36, '3.5.19']);
});

test.each([
  ['19557', ['kubeadm-learners-19557.case.ts']],
  ['#19557', ['kubeadm-learners-19557.case.ts']],
  ['#14370', ['sole-member-loses-write-14370.case.ts']],
  ['9339', ['revision-compactor-9339.case.ts']],
  ['14267', ['nospace-needs-disarm-14267.case.yaml']],
  ['#21263', ['two-upgrades-in-a-row.case.ts']],
  ['20221', ['progress-before-start-20221-progress.case.ts', 'watch-future-revision-20221-events.case.ts']],
  ['CVE-2023-32082', ['keys-of-lease-CVE-2023-32082.case.ts']],
  ['flannel#1', ['flannel.case.ts#1']],
  ['scenarios/cases/none.case.ts', ['none.case.ts']],
  ['swarm', ['swarm']],
  ['my.case.ts#2', ['my.case.ts#2']],
])('%s names the cases %j', (text, files) => {
  expect(withShippedCases([text]).map((path) => basename(path))).toEqual(files);
});

test('the name under which a shipped case is listed finds it, and is no name of a scenario', () => {
  const names = shippedCaseFiles().map(listedName);
  expect(withShippedCases(names)).toEqual(shippedCaseFiles());
  expect(ALL_SCENARIOS.filter(({name}) => names.includes(name))).toEqual([]);
});

test('every number in the tables of known bugs and public reports finds its case', () => {
  const page = readFileSync(new URL('../../docs/known-bugs.md', import.meta.url), 'utf8');
  const rows = [...page.matchAll(/^\| (?:`|\[#)(\d+)[`:,].*scenarios\/cases\/(.*?)\)/gm)];
  expect(rows.length).toBeGreaterThan(100);
  const lost = rows.filter(([, number, file]) => !withShippedCases([number]).some((path) => path.endsWith(file)));
  expect(lost.map(([, number]) => number)).toEqual([]);
});

test('a number leads to the known bug of its case, or to the case alone', async () => {
  expect(['#19557', '21263', '#13365'].map(bugId)).toEqual(['19557', 'v2-entries-in-3.7', 'downgrade-enabled-in-3.5']);
  expect(await reportWithCase('#9339')).toMatchObject({id: '9339', releases: '3.3.0-3.3.1'});
  expect(await reportWithCase('19557')).toBeUndefined();
  expect(() => bugId('20221')).toThrow(/choose one: .*20221-events/);
  expect(() => withShippedCases(['2026'])).toThrow("no known bug '2026'");
});
