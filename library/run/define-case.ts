// library/run/define-case.ts: a case: a cluster, what is done to it, and what must hold.

import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {MEMBERS_MAX} from '../../cluster/setup/limits.ts';
import {ALL_RELEASES} from '../../server-core/release/released.ts';
import type {Case, CaseBody, CaseOptions, ClusterOptions} from '../api/case.ts';
import {isInRange, releasesIn} from '../file/release-range.ts';
import {exemptionsOfCase} from './case-exemptions.ts';
import {throughOf} from './case-intermediary.ts';
import {checkName} from './names.ts';

/** A case that a file exports by default, for `etcdsim run`, `bisect` and sweep(). Throws InputError for options that cannot be used. */
export function defineCase(title: string, options: CaseOptions, run: CaseBody): Case {
  // Types are not checked when a case loads. Without this, the mistake would fail in the run, as a violation.
  if (typeof options !== 'object' || options === null || typeof run !== 'function')
    throw new InputError("defineCase takes three arguments; write defineCase('title', {}, async ({client}) => {…})");
  // Here, so that every output has the title on one line and without commands for a terminal.
  const shown = printable(String(title).trim());
  checkOptions(options, shown);
  return {kind: 'etcdsim-case', title: shown, options, run};
}

/** The release that a case runs with when none is given: its own, or the newest one in which it makes sense. */
export function defaultRelease({title, options}: Case): NonNullable<ClusterOptions['release']> {
  if (options.release !== undefined) return options.release;
  return releasesIn(options.appliesTo ?? ALL_RELEASES, `${title}: appliesTo`).at(-1) ?? '';
}

const OPTIONS: Readonly<Record<keyof CaseOptions, true>> = {
  members: true,
  release: true,
  flags: true,
  through: true,
  seed: true,
  directory: true,
  binary: true,
  files: true,
  date: true,
  etcd: true,
  appliesTo: true,
  brokenIn: true,
  brokenAs: true,
  notSimulated: true,
  accept: true,
  endsBroken: true,
  exemptions: true,
};

/** Options that only etcdsim's own code passes. No message suggests them. */
const INTERNAL_OPTIONS = ['engine', 'defects', 'fixes', 'data', 'deployment', 'site', 'isBare'];

/** Rejects options that do not exist or that no cluster can have. */
export function checkOptions(options: CaseOptions, place: string): void {
  for (const name of Object.keys(options))
    if (!INTERNAL_OPTIONS.includes(name)) checkName(name, Object.keys(OPTIONS), `${place}: there is no option`);
  const {members = 3, appliesTo, brokenIn, endsBroken} = options;
  if (!Number.isInteger(members) || members < 1 || members > MEMBERS_MAX) {
    throw new InputError(`${place}: members: ${members} is not supported; use 1 to ${MEMBERS_MAX}`);
  }
  if (endsBroken !== undefined && (typeof endsBroken !== 'string' || endsBroken.trim() === '')) {
    throw new InputError(`${place}: endsBroken: write the reason, such as 'm2 runs with the data of another cluster'`);
  }
  exemptionsOfCase(options, place);
  throughOf(options, place);
  if (appliesTo !== undefined) releasesIn(appliesTo, `${place}: appliesTo`);
  if (brokenIn !== undefined) releasesIn(brokenIn, `${place}: brokenIn`);
}

/** Releases of a range in which the case makes sense. */
export function releasesFor({options, title}: Case, range?: string): string[] {
  const possible = releasesIn(options.appliesTo ?? ALL_RELEASES, `${title}: appliesTo`);
  if (range === undefined) return possible;
  const wanted = new Set(releasesIn(range, '--releases'));
  return possible.filter((release) => wanted.has(release));
}

/** Why this release does not behave as real etcd, if the case says so. */
export function whyNotSimulated({options: {notSimulated}, title}: Case, release: string): string | undefined {
  if (notSimulated === undefined) return undefined;
  const {releases, why} = notSimulated;
  return isInRange(release, releases, `${title}: notSimulated`) ? why : undefined;
}

/** Is this value a case? Cases may come from another copy of the package. */
export const isCase = (value: unknown): value is Case =>
  typeof value === 'object' && value !== null && (value as {kind?: unknown}).kind === 'etcdsim-case';
