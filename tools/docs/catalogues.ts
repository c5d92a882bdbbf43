// tools/docs/catalogues.ts: tables and counts of what the code lists: scenarios, checks, deliberate defects, known bugs, changes of etcd.

import {readdirSync} from 'node:fs';
import {join} from 'node:path';
import {must} from '../../base/assert.ts';
import {PLANTS} from '../../cluster/plants.ts';
import {ETCD_CHECKS} from '../../history/findings/checks.ts';
import type {Case} from '../../library/api/case.ts';
import {loadCases} from '../../library/file/load-case.ts';
import {describeReleases, releasesIn} from '../../library/file/release-range.ts';
import {releasesFor} from '../../library/run/define-case.ts';
import {
  ALL_SCENARIOS,
  BINARY_SCENARIOS,
  KNOWN_PROBLEMS,
  PROGRAM_SCENARIOS,
  SCENARIOS,
} from '../../scenarios/catalog.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import type {KnownBug} from '../../scenarios/known-bugs/known-bug.ts';
import type {Scenario} from '../../scenarios/scenario.ts';
import type {Change} from '../../server-core/release/ledger/change.ts';
import {LEDGER} from '../../server-core/release/ledger/ledger.ts';
import {spelledOut} from '../../server-core/release/ledger/release-set.ts';
import {ROOT} from '../source-files.ts';
import {code, plain, type Sections, tableOf} from './markdown.ts';

const CASES = 'scenarios/cases';

interface CaseInFile {
  readonly file: string;
  readonly one: Case;
}

/** The sections of docs/scenarios.md, checks.md and known-bugs.md, and counts for all pages. */
export async function catalogueSections(): Promise<Sections> {
  const changes = Object.values<Readonly<Record<string, Change>>>(LEDGER).flatMap((part) => Object.values(part));
  const bugs = [...KNOWN_BUGS.values()];
  const cases = await allCases();
  const shown = new Set(bugs.map((bug) => bug.case));
  const reports = cases.filter(({file, one}) => /#\d/.test(one.title) && !shown.has(stemOf(file)));
  return {
    scenarios: scenarioTable([...SCENARIOS, ...BINARY_SCENARIOS, ...PROGRAM_SCENARIOS]),
    'known-problems': scenarioTable(KNOWN_PROBLEMS),
    'deliberate-defects': tableOf(
      ['name', 'what goes wrong', 'scenario that finds it'],
      PLANTS.map(({name, summary, scenario}) => [code(name), plain(summary), code(scenario)]),
    ),
    'checks-of-clients': checkTable(true),
    'checks-of-members': checkTable(false),
    'known-bugs': tableOf(
      ['id', 'what goes wrong', 'releases', 'case'],
      [...KNOWN_BUGS].map(([id, bug]) => [code(id), plain(bug.title), releasesOf(bug), caseCell(id, bug, cases)]),
    ),
    'other-reports': tableOf(
      ['report', 'its case fails in'],
      reports.map(({file, one}) => [
        `[${plain(one.title)}](../${CASES}/${file})`,
        spelledOut(one.options.brokenIn ?? 'no release'),
      ]),
    ),
    'scenario-count': ALL_SCENARIOS.length,
    'check-count': Object.keys(ETCD_CHECKS).length,
    'known-bug-count': bugs.length,
    'shown-bug-count': bugs.filter((bug) => bug.case !== undefined).length,
    'change-count': changes.length,
    'simulated-change-count': changes.filter(({notSimulated}) => notSimulated === undefined).length,
  };
}

async function allCases(): Promise<CaseInFile[]> {
  const files = readdirSync(join(ROOT, CASES)).filter((name) => name.includes('.case.'));
  const loaded = files
    .sort()
    .map(async (file) => (await loadCases(join(ROOT, CASES, file))).map((one) => ({file, one})));
  return (await Promise.all(loaded)).flat();
}

const stemOf = (file: string): string => file.replace(/\.case\.\w+$/, '');

const scenarioTable = (scenarios: readonly Scenario[]): string[] =>
  tableOf(
    ['scenario', 'what happens', 'what must hold'],
    scenarios.map(({name, summary, promise, knownProblem: known}) => [
      code(name),
      plain(summary) +
        (known === undefined ? '' : plain(`. Problem: ${known.problem}. Workaround: ${known.workaround}`)),
      plain(promise),
    ]),
  );

const checkTable = (isForClients: boolean): string[] =>
  tableOf(
    ['check', 'what etcd guarantees', 'source', 'needs'],
    Object.entries(ETCD_CHECKS)
      .filter(([, {harm}]) => (harm !== 'hidden') === isForClients)
      .map(([name, {guarantee, source, needs}]) => [code(name), plain(guarantee), plain(source), needs]),
  );

const releasesOf = ({releases, isOpen, isByDesign}: KnownBug): string =>
  releases + (isByDesign ? '; by design' : isOpen ? '; not fixed' : '');

/** A case can need a feature that only some of the affected releases have. Then the cell names these. */
function caseCell(id: string, bug: KnownBug, cases: readonly CaseInFile[]): string {
  if (bug.case === undefined) return plain(`none: ${bug.notShown}`);
  const found = cases.find(({file}) => stemOf(file) === bug.case);
  const {file, one} = must(found, 'the case of a known bug exists', {id});
  const {brokenIn, notSimulated} = one.options;
  const broken = brokenIn === undefined ? [] : releasesIn(brokenIn, id);
  const wrong = notSimulated === undefined ? [] : releasesIn(notSimulated.releases, id);
  const failing = describeReleases(releasesFor(one).filter((name) => broken.includes(name) && !wrong.includes(name)));
  const isWhole = failing === describeReleases(releasesIn(bug.releases, id));
  // Users search the page for the number of a report, which is not always the id.
  const numbers = (one.title.match(/#\d+/g) ?? []).filter((number) => !id.startsWith(number.slice(1)));
  return `[${['case', ...numbers].join(' ')}](../${CASES}/${file})${isWhole ? '' : `, fails in ${failing}`}`;
}
