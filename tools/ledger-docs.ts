// tools/ledger-docs.ts: `npm run ledger` writes docs/releases.md, made from the ledger of changes. With `-- --add-minor` it adds the next
// minor to the sets of releases that reach the newest one; LEDGER_MINORS must not have the minor yet.
import {readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {describeReleases} from '../library/file/release-range.ts';
import type {Change} from '../server-core/release/ledger/change.ts';
import {releasesOfChange} from '../server-core/release/ledger/change.ts';
import {PARTLY_EXAMINED} from '../server-core/release/ledger/examined.ts';
import {LEDGER} from '../server-core/release/ledger/ledger.ts';
import {isIn, LEDGER_MINORS, V2_MINORS} from '../server-core/release/ledger/release-set.ts';
import {releasesOf} from '../server-core/release/released.ts';
import {ROOT, sourceFiles} from './source-files.ts';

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

/** The files that have sets of releases. */
const HAS_SETS =
  /^server-core\/(release\/(ledger\/(?!release-set).*|flags|failpoints|feature-gates)|api\/methods)\.ts$/;

/** The code with the next minor in every set of releases that has the last patches of the newest one. */
export function withNewMinor(code: string): string {
  const newest = LEDGER_MINORS.at(-1) ?? '';
  const next = newest.replace(/\d+$/, (minor) => String(Number(minor) + 1));
  return code.replace(/'((?:\d+\.[\d.+-]+, )*)(\d+\.[\d.+-]+)'/g, (all, before: string, last: string) => {
    if (last.startsWith(`${newest}.`) && last.endsWith('+')) return `'${before}${last}, ${next}'`;
    return last.split('-').at(-1) === newest ? `'${before}${last.split('-')[0]}-${next}'` : all;
  });
}

if (process.argv[1] === import.meta.filename) {
  if (process.argv.includes('--add-minor')) {
    for (const {path} of sourceFiles().filter((file) => HAS_SETS.test(file.path))) {
      if (path.endsWith('.test.ts')) continue;
      const code = readFileSync(join(ROOT, path), 'utf8');
      if (withNewMinor(code) !== code) writeFileSync(join(ROOT, path), withNewMinor(code));
    }
  } else writeFileSync(join(ROOT, 'docs/releases.md'), ledgerPage());
}
