import {describeReleases} from '../library/file/release-range.ts';
import type {Change} from '../server-core/release/ledger/change.ts';
import {releasesOfChange} from '../server-core/release/ledger/change.ts';
import {PARTLY_EXAMINED} from '../server-core/release/ledger/examined.ts';
import {LEDGER} from '../server-core/release/ledger/ledger.ts';
import {isIn, LEDGER_MINORS, V2_MINORS} from '../server-core/release/ledger/release-set.ts';
import {releasesOf} from '../server-core/release/released.ts';

const HEAD = [
  '# Releases',
  '',
  "What clients and operators can observe of etcd's changes from 3.0.0 on, and whether the simulated releases show it.",
  '<!-- Made from server-core/release/ledger/ by `npm run docs`; do not edit. See docs/contributors/new-minor.md. -->',
  '',
  'All simulated releases use the raft library of 3.6. Its known bugs in older releases have switches of their own.',
  '',
  'Of some releases, not all changes were examined. `bisect` and `known-bugs` say so; their JSON has it in `partlyExamined`.',
  ...PARTLY_EXAMINED.map(({releases, only}) => `- **${releases}**: only ${only}`),
  '',
  '| part | simulated | not simulated |',
  '|---|---:|---:|',
];

/** The whole page. */
export function ledgerPage(): string {
  const parts = Object.entries<Readonly<Record<string, Change>>>(LEDGER);
  const rowOf = (name: string, changes: readonly Change[]): string => {
    const missing = changes.filter(({notSimulated}) => notSimulated !== undefined).length;
    return `| ${name} | ${changes.length - missing} | ${missing} |`;
  };
  return [
    ...HEAD,
    ...parts.map(([name, table]) => rowOf(name, Object.values(table))),
    rowOf(
      '**all**',
      parts.flatMap(([, table]) => Object.values(table)),
    ),
    ...parts.flatMap(([name, table]) => [
      '',
      `## ${name}`,
      ...Object.entries(table).map(([id, change]) => lineOf(id, change)),
    ]),
    '',
  ].join('\n');
}

function lineOf(name: string, change: Change): string {
  const among = (minors: readonly string[]) =>
    minors.flatMap(releasesOf).filter((release) => isIn(releasesOfChange(change), release));
  // Older releases are named only if no newer one has the change.
  const releases = among(LEDGER_MINORS).length > 0 ? among(LEDGER_MINORS) : among(['0.4', ...V2_MINORS]);
  const {what, ids, where, notSimulated, bugIn} = change;
  const state = notSimulated === undefined ? `\`${name}\`` : `not simulated: ${notSimulated}`;
  const kind = bugIn === undefined ? '' : 'bug in ';
  return `- **${kind}${describeReleases(releases)}**: ${what} (${ids}; ${where}; ${state})`;
}
