// tools/ledger-docs.ts: `npm run ledger` writes docs/releases.md, made from the ledger of changes. With `-- --add-minor` it adds a column for a
// new minor to every set of releases in the code; LEDGER_MINORS must not have the minor yet.
import {readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {describeReleases} from '../library/case/release-range.ts';
import type {Change} from '../server-core/release/ledger/change.ts';
import {releasesOfChange} from '../server-core/release/ledger/change.ts';
import {isIn, LEDGER_MINORS, V2_MINORS} from '../server-core/release/ledger/columns.ts';
import {LEDGER} from '../server-core/release/ledger/ledger.ts';
import {releasesOf} from '../server-core/release/released.ts';
import {ROOT, sourceFiles} from './source-files.ts';

const HEAD = [
  '# Releases',
  '',
  "What clients and operators can observe of etcd's changes from 3.0.0 on, and whether the simulated releases show it.",
  'Made from `server-core/release/ledger/` by `npm run docs`; do not edit. How to add a change: [new-minor.md](new-minor.md).',
  '',
  'All simulated releases use the raft library of 3.6. Its known bugs in older releases have switches of their own.',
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

/** The code with one more column in every set of releases: the state of the last patch so far. */
export function withNewMinor(code: string): string {
  const columns = new RegExp(`'((?:(?:[-\\d,]+ ){4}\\| )?(?:[-\\d,]+ ){${LEDGER_MINORS.length - 1}})([-\\d,]+)'`, 'g');
  // An open range, such as 14 or 2-5,9, contains the last patch.
  return code.replace(columns, (_all, before: string, last: string) => {
    const isOpen = /(?:^|,)\d+$/.test(last);
    return `'${before}${last} ${isOpen ? '0' : '-'}'`;
  });
}

if (process.argv[1] === import.meta.filename) {
  if (process.argv.includes('--add-minor')) {
    for (const {path} of sourceFiles().filter((file) => /^server-core\/(release|api)\//.test(file.path))) {
      if (path.endsWith('.test.ts')) continue;
      const code = readFileSync(join(ROOT, path), 'utf8');
      if (withNewMinor(code) !== code) writeFileSync(join(ROOT, path), withNewMinor(code));
    }
  } else writeFileSync(join(ROOT, 'docs/releases.md'), ledgerPage());
}
