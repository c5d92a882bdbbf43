// runs/bisect/track-record.ts: the text of docs/track-record.md: in which releases the case of each known
// bug fails, and how.
import {basename} from 'node:path';
import {CODE_VERSION} from '../../base/code-version.ts';
import {describeReleases} from '../../library/file/release-range.ts';
import type {BisectResult} from './bisect-cases.ts';

/** The page for a complete verification. */
export function trackRecordPage(results: readonly BisectResult[]): string {
  return [
    '# Track record',
    '',
    `Known bugs of etcd, the releases in which etcdsim ${CODE_VERSION} shows each, and how its case fails there. It passes in all others.`,
    'Written by `bin/etcdsim known-bugs verify --all --write`; do not edit.',
    '',
    '| case | fails in | failure |',
    '|---|---|---|',
    ...results.map(row),
    '',
    'Reproduce one: `bin/etcdsim known-bugs find <bug>`. Explain one: `bin/etcdsim known-bugs show <bug>`.',
    '',
  ].join('\n');
}

function row({title, path, rows}: BisectResult): string {
  const broken = rows.filter(({outcome}) => outcome.verdict !== 'ok');
  const releases = describeReleases(broken.flatMap((one) => one.releases));
  const reason = broken[0]?.outcome.reason ?? '-';
  return `| [${title}](../scenarios/cases/${basename(path)}) | ${releases || '-'} | ${reason.replaceAll('|', '\\|')} |`;
}
