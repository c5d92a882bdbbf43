// tools/docs/catalogues.ts: tables and counts of what the code lists: scenarios, checks, deliberate defects, known bugs, changes of etcd.

import {readdirSync} from 'node:fs';
import {join} from 'node:path';
import {must} from '../../base/assert.ts';
import {HOLDERS} from '../../checkers/processes/holders.ts';
import {PLANTS} from '../../cluster/plants.ts';
import {ETCD_CHECKS} from '../../history/findings/checks.ts';
import type {Case} from '../../library/api/case.ts';
import {loadCases} from '../../library/file/load-case.ts';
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
import {exemptionTable} from './exemptions.ts';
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
    scenarios: scenarioTable([...SCENARIOS, ...BINARY_SCENARIOS, ...PROGRAM_SCENARIOS].filter((one) => !isAudit(one))),
    audits: tableOf(
      ['scenario', 'what must hold'],
      SCENARIOS.filter(isAudit).map(({name, promise}) => [code(name), plain(promise)]),
    ),
    'known-problems': scenarioTable(KNOWN_PROBLEMS),
    'deliberate-defects': tableOf(
      ['name', 'what goes wrong', 'scenario that finds it'],
      PLANTS.map(({name, summary, scenario}) => [code(name), plain(summary), code(scenario)]),
    ),
    'checks-of-clients': checkTable(true),
    'checks-of-members': checkTable(false),
    exemptions: exemptionTable(),
    holders: tableOf(
      ['holder', 'bound', 'source'],
      HOLDERS.map(({what, holds, bound: [count, per], source}) => [
        what,
        `${count.toLocaleString('en-US')} ${count === 1 ? holds.slice(0, -1) : holds} per ${per}`,
        source,
      ]),
    ),
    'known-bugs': tableOf(
      ['id', 'what goes wrong', 'releases'],
      [...KNOWN_BUGS].map(([id, bug]) => [code(id), titleCell(id, bug, cases), releasesOf(bug)]),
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

const isAudit = ({name}: Scenario): boolean => name.startsWith('audit-');

const scenarioTable = (scenarios: readonly Scenario[]): string[] =>
  tableOf(
    ['scenario', 'what happens'],
    scenarios.map(({name, summary, knownProblem: known}) => [
      code(name),
      plain(summary) +
        (known === undefined ? '' : plain(`. Problem: ${known.problem}. Workaround: ${known.workaround}`)),
    ]),
  );

const checkTable = (isForClients: boolean): string[] =>
  tableOf(
    ['check', 'what etcd guarantees', 'needs'],
    Object.entries(ETCD_CHECKS)
      .filter(([, {harm}]) => (harm !== 'hidden') === isForClients)
      .map(([name, {guarantee, needs}]) => [code(name), plain(guarantee), needs]),
  );

const releasesOf = ({releases, isOpen, isByDesign, mayBeOlder}: KnownBug): string =>
  (mayBeOlder ? 'at least ' : '') + releases + (isByDesign ? '; by design' : isOpen ? '; not fixed' : '');

/** The title links to the case of the bug, if it has one. */
function titleCell(id: string, bug: KnownBug, cases: readonly CaseInFile[]): string {
  if (bug.case === undefined)
    return bug.onBinaries === undefined
      ? plain(bug.title)
      : `[${plain(bug.title)}](../${CASES}/${bug.onBinaries.plan}.plan.json)`;
  const found = cases.find(({file}) => stemOf(file) === bug.case);
  const {file, one} = must(found, 'the case of a known bug exists', {id});
  // Users search the page for the number of a report, which is not always the id.
  const numbers = (one.title.match(/#\d+/g) ?? []).filter((number) => !id.startsWith(number.slice(1)));
  return `[${plain(bug.title)}](../${CASES}/${file})${numbers.length === 0 ? '' : ` (${numbers.join(', ')})`}`;
}
