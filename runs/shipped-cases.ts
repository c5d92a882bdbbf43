// runs/shipped-cases.ts: known bugs and the cases that come with etcdsim, by the id or number that a user
// types.

import {existsSync, readdirSync, readFileSync} from 'node:fs';
import {basename, join, relative} from 'node:path';
import {must} from '../base/assert.ts';
import {listedName} from '../base/case-path.ts';
import {InputError} from '../base/input-error.ts';
import {loadCases} from '../library/file/load-case.ts';
import {SHIPPED_CASES_FOLDER, shippedPlanFile} from '../library/file/named-case.ts';
import {releasesIn} from '../library/file/release-range.ts';
import {KNOWN_BUGS} from '../scenarios/known-bugs/catalogue.ts';
import type {KnownBug} from '../scenarios/known-bugs/known-bug.ts';
import {type Change, idsOf as idsOfChange} from '../server-core/release/ledger/change.ts';
import {spelledOut} from '../server-core/release/ledger/release-set.ts';
import {ALL_CHANGES} from '../server-core/release/released.ts';

const CASE_FILE = /\.case\.(ts|yaml)$/;
const TITLE = /defineCase\(\s*(['"`]).*?(?<!\\)\1|^title:.*/gm;
const NUMBER = /^#?\d+$/;

const pathOf = (file: string): string => relative('.', join(SHIPPED_CASES_FOLDER, file));

/** The paths of all files with cases, relative to the current folder. */
export const shippedCaseFiles = (): string[] =>
  readdirSync(SHIPPED_CASES_FOLDER)
    .filter((file) => CASE_FILE.test(file))
    .sort()
    .map(pathOf);

/** The files that have the number in their name or title. */
function filesNumbered(text: string): string[] {
  if (!NUMBER.test(text)) return [];
  const number = text.replace('#', '');
  const inName = new RegExp(`(?<!CVE-.*)-${number}[-.]\\D`);
  const inTitle = new RegExp(`#${number}\\b`);
  const titlesIn = (file: string) => readFileSync(join(SHIPPED_CASES_FOLDER, file), 'utf8').match(TITLE)?.join() ?? '';
  const files = readdirSync(SHIPPED_CASES_FOLDER).filter((file) => CASE_FILE.test(file));
  return files.filter((file) => inName.test(file) || inTitle.test(titlesIn(file))).sort();
}

/**
 * The known bugs that the user means: the one with this id, with or without '#', or those whose case has this number.
 */
function idsOf(text: string): string[] {
  const id = text.replace(/^#/, '');
  if (KNOWN_BUGS.has(id)) return [id];
  const files = filesNumbered(text);
  return [...KNOWN_BUGS].filter(([, bug]) => files.includes(`${bug.case}.case.ts`)).map(([one]) => one);
}

/** Undefined: the text names a bug or a case, or nothing at all. Otherwise the bugs that cite this issue, and the changes between releases that the model has for it. */
export function mentionsOf(
  text: string,
): {readonly bugs: readonly string[]; readonly changes: readonly Change[]} | undefined {
  if (idsOf(text).length + filesNumbered(text).length > 0) return undefined;
  const id = text.replace(/^#/, '');
  const cites = (sources: string): boolean => sources.split(/[\s;,]+/).includes(NUMBER.test(id) ? `#${id}` : id);
  const bugs = [...KNOWN_BUGS].flatMap(([one, {sources}]) => (/^(?:CVE-|\d)/.test(id) && cites(sources) ? [one] : []));
  const changes = ALL_CHANGES.filter((change) => idsOfChange(change).includes(id));
  return bugs.length + changes.length === 0 ? undefined : {bugs, changes};
}

/** The id of the bug that the user named. InputError if there is none, or several. */
export function bugId(text: string): string {
  const ids = idsOf(text);
  if (ids.length > 1) throw new InputError(`'${text}' is several known bugs; choose one: ${ids.join(', ')}`);
  if (ids[0] !== undefined) return ids[0];
  const similar = [...KNOWN_BUGS.keys()].filter((one) => one.startsWith(text.replace(/^#/, '').slice(0, 3)));
  const hint = similar.length === 0 ? '`known-bugs` lists all' : `similar ids: ${similar.join(', ')}`;
  throw new InputError(`no known bug '${text}'; ${hint}`);
}

/** The bug that the user named; an unknown id is an InputError that names similar ones. */
export function knownBug(id: string): KnownBug {
  return must(KNOWN_BUGS.get(bugId(id)), 'an id has its bug', {id});
}

/** The paths of the cases of a report that has no entry among the known bugs; none if it has one. */
function casesWithoutEntry(text: string): string[] {
  return idsOf(text).length === 0 ? filesNumbered(text).map(pathOf) : [];
}

/** The path of the case that shows a bug, relative to the current folder. InputError if there is none. */
export function caseOf(id: string): string {
  const {case: file, notShown} = knownBug(id);
  if (file === undefined) throw new InputError(`${id} has no case: ${notShown}`);
  return pathOf(`${file}.case.ts`);
}

/** The path of the plan that shows the bug on binaries, relative to the current folder. */
export const planOf = ({onBinaries}: KnownBug): string | undefined =>
  onBinaries && relative('.', shippedPlanFile(onBinaries.plan));

/** The paths of all cases that an id or a number names. InputError if there is none. */
export function casesOf(text: string): string[] {
  const own = KNOWN_BUGS.get(text.replace(/^#/, ''))?.case;
  const files = own === undefined ? filesNumbered(text) : [];
  return files.length > 0 ? files.map(pathOf) : [caseOf(text)];
}

/**
 * Arguments of `run` and `bisect`, in which a bug's id or number, the name of a shipped case, or `scenarios/cases/FILE`
 * becomes the path of the case.
 */
export function withShippedCases(names: readonly string[]): string[] {
  return names.flatMap((name) => {
    const bug = KNOWN_BUGS.get(name.replace(/^#/, ''));
    const plan = bug === undefined || bug.case !== undefined ? undefined : planOf(bug);
    if (plan !== undefined) return [plan];
    if (NUMBER.test(name) || bug !== undefined) return casesOf(name);
    const [, given = name, number = ''] = /^(.*)(#\d+)$/.exec(name) ?? [];
    const isMeant = (path: string): boolean => [listedName(path), `scenarios/cases/${basename(path)}`].includes(given);
    const path = existsSync(given) ? undefined : shippedCaseFiles().find(isMeant);
    return [path === undefined ? name : path + number];
  });
}

/** The newest release that has the bug. */
export function newestAffected(id: string): string {
  return must(releasesIn(knownBug(id).releases, id).at(-1), 'no release has the bug', {id});
}

/** A public report that has a case, but no entry among the known bugs. With the names of the fields of a known bug. */
export interface ReportWithCase {
  readonly id: string;
  readonly title: string;
  /** Where the case fails; '' if nowhere. */
  readonly releases: string;
  readonly path: string;
}

/** Undefined if the text names a known bug, or nothing. */
export async function reportWithCase(text: string): Promise<ReportWithCase | undefined> {
  const [path] = casesWithoutEntry(text);
  const [one] = path === undefined ? [] : await loadCases(path);
  if (path === undefined || one === undefined) return undefined;
  return {id: text.replace('#', ''), title: one.title, releases: spelledOut(one.options.brokenIn ?? ''), path};
}

/** The newest release in which the case fails, as an option of `run`. */
export function newestFailing({id, releases}: ReportWithCase): {readonly release?: string} {
  const release = releases === '' ? undefined : releasesIn(releases, id).at(-1);
  return release === undefined ? {} : {release};
}
