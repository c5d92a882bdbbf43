// The catalogue of known bugs: texts for operators, and a case that fails in exactly the affected releases.
// cluster/case/cases.long.test.ts runs the cases.
import {expect, test} from 'vitest';
import {must} from '../base/assert.ts';
import {releasesFor} from '../cluster/case/define-case.ts';
import {loadCases} from '../cluster/case/load-case.ts';
import {describeReleases, releasesIn} from '../cluster/case/release-range.ts';
import {KNOWN_BUGS} from '../scenarios/known-bugs/catalogue.ts';
import {caseOf, newestAffected} from './errata-cases.ts';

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
  expect([newestAffected('18667'), newestAffected('19557')]).toEqual(['3.6.14', '3.5.19']);
});
