// explain/cause/needs.ts: what a run needs to fail: flags, an upgrade, and what the cluster has been through. The small run decides, because nothing can be
// removed from it.
import type {OperatorStepKind} from '../../history/operator-step.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {listed} from '../../reports/format.ts';
import {PAST_CONDITIONS, type PastName} from '../../reports/pasts.ts';
import {operatorSteps} from '../../reports/run/operator-steps.ts';
import {compareReleases, releaseOf, versionOf} from '../../server-core/release/release.ts';

/** Steps that show what a cluster has been through, the most particular one first. */
const PASTS: readonly (readonly [steps: readonly OperatorStepKind[], past: PastName])[] = [
  [['force-new-cluster'], 'forced-new'],
  [['snapshot-restore', 'restore'], 'restored'],
  [['promote'], 'promoted-learner'],
  [['replace-member', 'remove'], 'replaced-member'],
];

/** What cannot be removed from a small run. */
export interface Needed {
  /** Of the command line of all members. */
  readonly flags: Readonly<Record<string, string>>;
  /** False: some steps of the operator may have nothing to do with the failure. */
  readonly steps: boolean;
  /** The kinds of conditions (story/conditions.ts) of the runs that have shown the failure. A small run can have more, to fail with most seeds. */
  readonly failedUnder?: readonly (readonly string[])[];
}

export const flagWords = (flags: Needed['flags']): string[] =>
  Object.entries(flags).map(([name, value]) => `--${name.replace(/^[\d.]+:/, '')}=${value}`);

/**
 * Follows the title of a failure: ' with --snapshot-count=10', ' in an upgrade from 3.5.19 to 3.6.14 if a member joined as a learner'; '' if it needs
 * nothing particular.
 */
export function needsText(record: RunRecord, {flags, steps}: Needed, title: {readonly namesReleases: boolean}): string {
  const given = flagWords(flags);
  const withFlags = given.length === 0 ? '' : ` with ${listed(given)}`;
  const releases = new Set(record.timeline.flatMap((event) => (event.kind === 'start' ? [event.release ?? ''] : [])));
  if (releases.size < 2 || !steps) return withFlags;
  const taken = operatorSteps(record).map(({step}) => step.kind);
  const past = PASTS.find(([kinds]) => taken.some((kind) => kinds.includes(kind)))?.[1];
  const change = title.namesReleases ? '' : ` in ${changeText([...releases])}`;
  return `${withFlags}${change}${past === undefined ? '' : ` if ${PAST_CONDITIONS[past]}`}`;
}

/** 'an upgrade from 3.5.19 to 3.6.14' */
function changeText(releases: readonly string[]): string {
  const [first = '', last = ''] = [releases[0], releases.at(-1)];
  const order = compareReleases(releaseOf(first), releaseOf(last));
  if (versionOf(first) === versionOf(last)) return `a cluster with two builds of ${versionOf(last)}`;
  return `${order < 0 ? 'an upgrade' : 'a downgrade'} from ${first} to ${last}`;
}
